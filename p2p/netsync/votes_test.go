package netsync_test

import (
	"errors"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/node"
	"cairn/node/finality"
	"cairn/p2p/netsync"
)

type voteFiles map[string][]byte

func (f voteFiles) Get(key string) ([]byte, bool, error) { return f[key], f[key] != nil, nil }

func (f voteFiles) Put(key string, value []byte) error {
	f[key] = value
	return nil
}

// observer is a node on a network with two validators. It counts the signatures that it verifies.
type observer struct {
	*harness
	signers  []*finality.Signer
	budget   sharedBudget
	verified int
	full     error // the reason why the disk is full
}

func newObserver(t *testing.T) *observer {
	o := &observer{budget: sharedBudget{left: 1000}}
	p := *chaintest.Easy()
	p.Validators = &chain.Validators{Depth: 1, Epoch: 1000}
	keys := []*schnorr.PrivateKey{nil}
	for i, name := range []string{"ann", "ben"} {
		key, err := schnorr.NewPrivateKey([32]byte{31: byte(i + 1)})
		if err != nil {
			t.Fatal(err)
		}
		keys, p.Validators.Members = append(keys, &key), append(p.Validators.Members, chain.Validator{Name: name, Key: key.Public()})
	}
	var gadgets []*finality.Gadget
	for _, key := range keys {
		g, err := finality.Open(finality.New(&p), key, voteFiles{})
		if err != nil {
			t.Fatal(err)
		}
		gadgets = append(gadgets, g)
	}
	o.signers = []*finality.Signer{gadgets[1].Signer(), gadgets[2].Signer()}
	o.harness = newHarness(t, func(cfg *netsync.Config) {
		cfg.Finality, cfg.Budget = gadgets[0], &o.budget
		cfg.Full = func() error { return o.full }
		cfg.Verify = func(all []schnorr.Signed) int {
			o.verified += len(all)
			return schnorr.FirstFalse(all)
		}
	})
	return o
}

// proposal returns a proposal for the epoch that was current the given number of epochs ago.
func (o *observer) proposal(age uint64) *finality.Tally {
	o.Helper()
	epoch := o.signers[0].EpochAt(o.now) - age
	t, err := o.signers[o.signers[0].Leader(epoch)].Propose(finality.Link{Epoch: epoch, Length: 1})
	if err != nil {
		o.Fatal(err)
	}
	return t
}

func (o *observer) gossip(raw []byte) node.Disposition {
	o.Helper()
	votes, err := o.signers[0].Decode(raw)
	if err != nil {
		o.Fatal(err)
	}
	o.do(o.m.GossipVotes(o.now, &netsync.Message{From: "peer"}, votes))
	o.work()
	return take[netsync.Judged](o.harness)[0].Outcome.Disposition
}

func TestGossipVotesBoundsVerification(t *testing.T) {
	o := newObserver(t)
	fresh, stale := o.proposal(0), o.proposal(100)
	forged := finality.Encode(fresh)
	forged[len(forged)-1] ^= 1
	for _, c := range []struct {
		name               string
		raw                []byte
		disposition        node.Disposition
		verified, refunded int
	}{
		{"news", finality.Encode(fresh), node.Accept, 1, 1},
		{"the same again", finality.Encode(fresh), node.Ignore, 0, 0},
		{"a forgery", forged, node.Reject, 1, 0},
		{"an old proposal", finality.Encode(stale), node.Ignore, 1, 0},
		{"three links", finality.Encode(stale, stale, stale), node.Reject, 0, 0},
	} {
		o.verified, o.budget = 0, sharedBudget{left: 10}
		if got := o.gossip(c.raw); got != c.disposition || o.verified != c.verified || o.budget != (sharedBudget{10 - c.verified, c.refunded}) {
			t.Errorf("%s: disposition %d, %d verified, budget %+v", c.name, got, o.verified, o.budget)
		}
	}
	o.verified, o.budget = 0, sharedBudget{}
	if got := o.gossip(finality.Encode(stale)); got != node.Ignore || o.verified > 0 {
		t.Errorf("without a budget: disposition %d, %d verified", got, o.verified)
	}
}

func TestMachineRequestsMissedVotes(t *testing.T) {
	o := newObserver(t)
	o.do(o.m.Start(o.now))
	o.do(o.m.Met(o.now, "peer"))
	o.answer(take[*netsync.Ask](o.harness)[0], o.hello(), nil)
	requests := func() (list []*netsync.Ask) {
		for range 8 {
			o.pass(250)
			for _, a := range take[*netsync.Ask](o.harness) {
				if a.Request.Want == node.WantVotes {
					list = append(list, a)
				}
			}
		}
		if len(list) != 1 {
			t.Fatalf("%d requests are in flight", len(list))
		}
		return list
	}
	o.answer(requests()[0], node.Answer{}, netsync.ErrGone)
	a := requests()[0]
	o.answer(a, node.Answer{Votes: finality.Encode(o.proposal(0))}, nil)
	if o.gossip(finality.Encode(o.proposal(0))) != node.Ignore || len(take[netsync.Penalise](o.harness)) > 0 {
		t.Error("a valid answer was not merged")
	}
	forged := finality.Encode(o.proposal(1))
	forged[len(forged)-1] ^= 1
	o.answer(requests()[0], node.Answer{Votes: forged}, nil)
	o.answer(requests()[0], node.Answer{Votes: []byte{1}}, nil)
	if got := take[netsync.Penalise](o.harness); len(got) != 2 || !errors.Is(got[0].Why, finality.ErrSignature) {
		t.Errorf("a forged and a malformed answer led to %v", got)
	}
}

func TestMachineBlamesFullDiskForStall(t *testing.T) {
	o := newObserver(t)
	o.do(o.m.Start(o.now))
	for _, c := range []struct {
		full error
		want string
	}{{errors.New("no room"), "this node ignores votes, because its disk is full"}, {nil, "no proposal yet"}} {
		o.full = c.full
		o.pass(250)
		if got := take[netsync.FinalityChanged](o.harness); len(got) == 0 || got[len(got)-1].Why != c.want {
			t.Errorf("got %+v, want %q", got, c.want)
		}
	}
}
