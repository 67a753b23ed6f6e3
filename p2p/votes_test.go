package p2p

import (
	"context"
	"errors"
	"slices"
	"testing"

	"cairn/node"
)

// voter is a peer on a network with validators. It accepts all votes.
type voter struct {
	testPeer
	votes chan heard[string]
}

type voteHandler struct {
	*testHandler
	votes chan heard[string]
}

func (h voteHandler) GossipVotes(_ context.Context, from node.Peer, raw []byte) node.Disposition {
	h.votes <- heard[string]{from, string(raw)}
	return node.Accept
}

func startVoter(t *testing.T) voter {
	t.Helper()
	cfg, h := dev(), voteHandler{newTestHandler(), make(chan heard[string], 16)}
	cfg.Validators = true
	return voter{testPeer{startNetwork(t, cfg, h), h.testHandler}, h.votes}
}

// a — b — c
func TestVotesAreRelayedWhetherPublishedOrSent(t *testing.T) {
	a, b, c := startVoter(t), startVoter(t), startVoter(t)
	link(t, a.testPeer, b.testPeer)
	link(t, b.testPeer, c.testPeer)
	if err := a.PublishVotes([]byte("to all")); err != nil {
		t.Fatal(err)
	}
	expect(t, b.votes, heard[string]{a.ID(), "to all"})
	expect(t, c.votes, heard[string]{b.ID(), "to all"})

	if err := a.SendVotes(t.Context(), b.ID(), []byte("to b")); err != nil {
		t.Fatal(err)
	}
	expect(t, b.votes, heard[string]{a.ID(), "to b"})
	expect(t, c.votes, heard[string]{b.ID(), "to b"})
}

func TestVotesThatAreTooLongAreAFault(t *testing.T) {
	for name, send := range map[string]func(from, to voter, raw []byte){
		"published": func(from, _ voter, raw []byte) { _ = from.PublishVotes(raw) },
		"sent":      func(from, to voter, raw []byte) { _ = from.SendVotes(t.Context(), to.ID(), raw) },
	} {
		t.Run(name, func(t *testing.T) {
			a, b := startVoter(t), startVoter(t)
			link(t, a.testPeer, b.testPeer)
			send(a, b, make([]byte, maxGossipVotes+1))
			eventually(t, "the sender is blamed", func() bool { return b.misbehaviour.faultScore(a.host.ID()) < 0 })
			expectNone(t, b.votes)
		})
	}
}

func TestVotesAreRequestedWithTheSyncProtocol(t *testing.T) {
	a, b := startVoter(t), startVoter(t)
	link(t, a.testPeer, b.testPeer)
	b.answers(func(context.Context, node.Peer, node.Request) (node.Answer, error) {
		return node.Answer{Votes: []byte("missed")}, nil
	})
	if got, err := a.Ask(t.Context(), b.ID(), node.Request{Want: node.WantVotes}, nil); err != nil || string(got.Votes) != "missed" {
		t.Errorf("%q, %v", got.Votes, err)
	}
}

func TestVotersRefuseAPeerThatIgnoresVotes(t *testing.T) {
	cfg := dev()
	cfg.Pace.Stranger = 1
	a, old := startVoter(t), startPeer(t, cfg)
	addPersistent(t, old, a.Addrs()[0])
	eventually(t, "the peer learns that it is of no use", func() bool {
		return slices.ContainsFunc(old.PersistentPeers(), func(p PersistentPeer) bool {
			return errors.Is(p.Trouble, ErrNoSync) || errors.Is(p.Trouble, ErrOtherNetwork)
		})
	})
	expectNone(t, a.joined)
}
