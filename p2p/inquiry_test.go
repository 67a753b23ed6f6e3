package p2p

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-msgio"

	"cairn/chain"
	"cairn/node"
)

func withParams(p *chain.Params) Config {
	cfg := dev()
	cfg.Params = p
	return cfg
}

func TestFetchNetworkNeedsNoGenesis(t *testing.T) {
	inviter := startPeer(t, withParams(chain.Dev()))
	if p, _, err := FetchNetwork(t.Context(), inviter.addrWithoutID()); err != nil || p.GenesisID() != chain.Dev().GenesisID() {
		t.Errorf("got %v, %v", p, err)
	}
	expectNone(t, inviter.joined)

	other := startPeer(t, dev())
	if _, _, err := FetchNetwork(t.Context(), other.addrWithoutID()); !errors.Is(err, ErrNotSupported) {
		t.Errorf("a node without the protocol: %v", err)
	}
}

func TestFetchNetworkRefusesBadAnswers(t *testing.T) {
	for answer, problem := range map[string]string{
		strings.Repeat(" ", maxNetworkFile+1): "at most 65536",
		`{"name": "../club"}`:                 "its name must be",
		"<html>":                              "network file",
	} {
		stranger := bare(t, loopback)
		stranger.SetStreamHandler(rulesProtocol, func(s network.Stream) {
			_ = msgio.NewVarintWriter(s).WriteMsg([]byte(answer))
			_ = s.Close()
		})
		_, _, err := FetchNetwork(t.Context(), stranger.Addrs()[0].String())
		mustFail(t, err, problem)
	}
}

func TestFetchNetworkEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	silent := bare(t, loopback)
	silent.SetStreamHandler(rulesProtocol, func(network.Stream) { cancel() })
	if _, _, err := FetchNetwork(ctx, silent.Addrs()[0].String()); err == nil {
		t.Error("got a network from a silent node")
	}
}

func TestFetchTipUsesTheSyncProtocol(t *testing.T) {
	inviter := startPeer(t, dev())
	inviter.answers(func(context.Context, node.Peer, node.Request) (node.Answer, error) {
		return node.Answer{Hello: node.Hello{Tip: node.TipClaim{Header: chain.Dev().Genesis.Header, Height: 7}}}, nil
	})
	tip, sender, err := FetchTip(t.Context(), inviter.addrWithoutID(), chain.Dev())
	if err != nil || tip.Height != 7 || sender != Name(inviter.ID()) {
		t.Errorf("got %v from %s, %v", tip, sender, err)
	}
	expectNone(t, inviter.joined)
	if _, _, err := FetchTip(t.Context(), inviter.addrWithoutID(), chain.Regtest()); !errors.Is(err, ErrNotSupported) {
		t.Errorf("a node of another network: %v", err)
	}
}

func TestCompareRulesNamesTheHalving(t *testing.T) {
	edited, harmless := chain.Dev(), chain.Dev()
	edited.Halving = 100
	harmless.Halving, harmless.Ahead, harmless.Ports.RPC = harmless.HalvingInterval(), 1, 1
	a := startPeer(t, withParams(chain.Dev()))
	for p, want := range map[*chain.Params]string{edited: "halving is 100 there, and 2102400 here", harmless: "", nil: ""} {
		b := startPeer(t, withParams(p))
		link(t, a, b)
		eventually(t, "the rules are compared", func() bool { return !a.AwaitsRules(b.ID()) })
		if got := a.OtherRules(b.ID()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
