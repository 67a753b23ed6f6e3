package daemon_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/converge/verdict"
	"cairn/daemon"
	"cairn/node"
	"cairn/node/timeouts"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/test/testenv"
)

// star is a hub and two leaves, which know each other only through the hub.
type star struct {
	*virtual
	hub, ann, bob *testNode
}

func inStar(t *testing.T, p *chain.Params, test func(*star)) {
	inBubble(t, func(t *testing.T) {
		s := &star{virtual: newVirtual(t, p)}
		s.hub = s.join(nil)
		s.ann, s.bob = s.join(dialling(s.hub)), s.join(dialling(s.hub))
		time.Sleep(15 * time.Second)
		s.confirm(s.hub, 6, s.hub, s.ann, s.bob)
		test(s)
	})
}

func (s *star) verdict(on *testNode, block chain.Hash) (v verdict.Verdict) {
	if a, err := on.Node.BlockAgreement(block); err == nil {
		v = *a.Verdict
	}
	return v
}

// confirm mines blocks, and waits until the given nodes call the first one confirmed, with a risk.
func (s *star) confirm(miner *testNode, blocks int, on ...*testNode) chain.Hash {
	s.Helper()
	block := miner.generate(blocks)[0]
	for range 40 {
		time.Sleep(time.Second)
		if all(on, func(n *testNode) bool {
			v := s.verdict(n, block)
			return v.Outcome == verdict.Confirmed && v.Risk != nil
		})() {
			return block
		}
	}
	s.Fatalf("the last verdict is %+v", s.verdict(on[len(on)-1], block))
	return block
}

func TestSilentNodeCountsWithItsLastDepth(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, chain.Regtest(), func(s *star) {
		old := s.confirm(s.hub, 10, s.hub, s.ann, s.bob)
		s.bob.online(false)
		time.Sleep(2 * time.Minute)
		recent := s.hub.generate(10)[0]
		s.ann = s.ann.restart()
		s.nodes[1] = s.ann
		time.Sleep(10 * time.Second)
		for _, on := range []*testNode{s.hub, s.ann} {
			if v := s.verdict(on, old); v.Outcome != verdict.Confirmed || v.Risk == nil {
				t.Errorf("a block that the silent node has: %+v", v)
			}
			if v := s.verdict(on, recent); v.Outcome != verdict.NotYet || v.Risk != nil {
				t.Errorf("a block that it lacks: %+v", v)
			}
		}
	})
}

func TestReturningNodeLearnsWhoHasLeft(t *testing.T) {
	inStar(t, chain.Regtest(), func(s *star) {
		s.ann.Close()
		s.bob.Close()
		time.Sleep(time.Minute)
		s.nodes[1] = s.ann.restart()
		s.confirm(s.hub, 6, s.nodes[1])
	})
}

func TestGoodbyeOfNamedPeerHoldsAcrossRestart(t *testing.T) {
	inStar(t, chain.Regtest(), func(s *star) {
		cat := s.join(dialling(s.hub, s.ann))
		s.confirm(s.hub, 6, cat)
		s.bob.Close()
		s.hub.Close()
		s.confirm(s.ann, 6, s.ann, cat)
		s.nodes[3] = cat.restart()
		s.confirm(s.ann, 6, s.nodes[3])
	})
}

func TestStuckDistantNodeCanBeDismissed(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, chain.Regtest(), func(s *star) {
		refused := s.confirm(s.hub, 6, s.bob)
		if err := s.bob.Node.Invalidate(context.Background(), refused); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		name := p2p.Name(s.bob.self)
		if v := s.verdict(s.ann, refused); !strings.Contains(v.Doubt, name) || !slices.Equal(dismiss(s.ann, name), []string{name}) {
			t.Fatalf("not named, or not dismissed: %+v", v)
		}
		time.Sleep(time.Minute)
		s.confirm(s.hub, 6, s.ann)
	})
}

func TestAbsentNodeThatDoesNotMineCostsNothing(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, chain.Dev(), func(s *star) {
		s.bob.Daemon.Network().SetActive(false) // without notice, like a pulled cable
		block := s.confirm(s.hub, 6, s.hub, s.ann)
		if v := s.verdict(s.ann, block); v.Needed != 0 || !strings.HasSuffix(v.Away, "is away, but was not mining when last heard") {
			t.Errorf("%+v", v)
		}
		s.hub.Daemon.Network().SetActive(false) // its blocks were generated on request, so its rate is unknown
		time.Sleep(time.Minute)
		a, _ := s.ann.Node.BlockAgreement(s.ann.generate(10)[0])
		if v := a.Verdict; v.Outcome != verdict.NotYet || v.Risk != nil {
			t.Errorf("without the hub: %+v", v)
		}
		if bob := a.Facts(rpc.Clean).Distant[0]; bob.MinPace == 0 || bob.MinPace >= bob.Pace {
			t.Errorf("the growth of the chain is not measured: %+v", bob)
		}
	})
}

// statingRates returns a network whose nodes state their hash rates, and whose blocks take almost no work.
func statingRates() *chain.Params {
	p := chain.Regtest()
	p.OnDemand = false
	p.Spacing, p.HalfLife = 2, 60
	return p
}

// wantNoRisk mines blocks, and checks that the given nodes give the first one no risk, also once the others are silent.
func (s *star) wantNoRisk(miner *testNode, on ...*testNode) chain.Hash {
	s.Helper()
	block := miner.generate(10)[0]
	for range 7 {
		time.Sleep(5 * time.Second)
		for _, n := range on {
			if v := s.verdict(n, block); v.Outcome != verdict.NotYet || v.Risk != nil {
				s.Fatalf("%+v", v)
			}
		}
	}
	return block
}

func TestSwitchedOffNodeHasUnknownRate(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, statingRates(), func(s *star) {
		s.bob.online(false)
		s.wantNoRisk(s.hub, s.hub, s.ann)

		s.bob.online(true)
		s.confirm(s.hub, 6, s.hub, s.ann, s.bob)
		s.bob.Daemon.Network().SetActive(false) // it has stated its rate again, so a pulled cable costs nothing
		s.confirm(s.hub, 6, s.hub, s.ann)
	})
}

// On a network without hash rates, only the announcement tells a chosen cut from a pulled cable.
func TestSwitchedOffNodeCountsWhileNoOtherMinerIsHeard(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, chain.Regtest(), func(s *star) {
		s.ann.Daemon.Network().SetActive(false)
		s.bob.online(false)
		block := s.hub.generate(6)[0]
		time.Sleep(time.Duration(timeouts.ClaimLife) * time.Millisecond)
		a, err := s.hub.Node.BlockAgreement(block)
		why := map[string]string{}
		for _, o := range a.Peers {
			why[o.Peer] = o.Why
		}
		if err != nil || why[p2p.Name(s.ann.self)] != "vanished" || why[p2p.Name(s.bob.self)] != "off" {
			t.Errorf("%+v, %v", a, err)
		}
	})
}

func TestSwitchedOffNodeWithdrawsItsRateDespiteRateLimit(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, statingRates(), func(s *star) {
		time.Sleep(20 * time.Second) // after a full burst, the hub drops reports for longest
		s.floodWithCards(s.bob, s.hub)
		s.bob.online(false)
		s.wantNoRisk(s.hub, s.hub)
	})
}

func TestSwitchedOffNodeTrustsNoRateUntilItHearsItAgain(t *testing.T) {
	inStar(t, statingRates(), func(s *star) {
		s.hub.online(false)
		block := s.wantNoRisk(s.hub, s.hub)
		s.down.Store(true)
		s.hub.online(true)
		if v := s.verdict(s.hub, block); v.Risk != nil {
			t.Errorf("before the peers are back: %+v", v)
		}
		s.down.Store(false)
		s.confirm(s.hub, 6, s.hub)
	})
}

func TestNewcomerLearnsOfSplitBeforeItShowsRisk(t *testing.T) {
	testenv.SkipIfShort(t)
	inStar(t, chain.Regtest(), func(s *star) {
		s.bob.online(false)
		block := s.hub.generate(12)[0]
		time.Sleep(time.Minute)
		cat := s.join(func(cfg daemon.Config) daemon.Config {
			cfg.Network.Agent = "cairn(cat)"
			return dialling(s.ann)(cfg)
		})
		for range 300 {
			if v := s.verdict(cat, block); v.Risk != nil || v.Outcome == verdict.Confirmed {
				t.Fatalf("%+v", v)
			}
			time.Sleep(10 * time.Millisecond)
		}
		if v := s.verdict(cat, block); !strings.Contains(v.Doubt, p2p.Name(s.bob.self)) {
			t.Errorf("the doubt does not name the missing node: %+v", v)
		}
		a, _ := s.hub.Node.BlockAgreement(block)
		if !slices.ContainsFunc(a.Peers, func(o rpc.Opinion) bool { return o.Distant && o.Agent == "cairn(cat)" }) {
			t.Errorf("the hub does not know the newcomer's name: %+v", a.Peers)
		}
	})
}

// floodWithCards delivers 50 new cards of one node to another, and returns how many of them it relays.
func (s *star) floodWithCards(author, to *testNode) (relayed int) {
	raw, _ := author.Daemon.Reports(context.Background())
	list, _ := census.DecodeReports(raw, 0)
	own := list[len(list)-1]
	for range 50 {
		own.Card.Counter++
		own.CardSig, _ = author.Daemon.Network().Sign("cairn/card", own.Card.Append(nil))
		if to.Daemon.GossipReport(context.Background(), s.hub.self, own.Append(nil, 0)) == node.Accept {
			relayed++
		}
	}
	return relayed
}

func TestGossipReportLimitsEachAuthor(t *testing.T) {
	inStar(t, chain.Regtest(), func(s *star) {
		if relayed := s.floodWithCards(s.bob, s.ann); relayed < 1 || relayed > 4 {
			t.Errorf("%d of 50 cards were relayed", relayed)
		}
	})
}

func TestGossipReportRejectsForgeries(t *testing.T) {
	inStar(t, chain.Regtest(), func(s *star) {
		raw, err := s.bob.Daemon.Reports(context.Background())
		list, _ := census.DecodeReports(raw, 0)
		if err != nil || len(list) != 3 {
			t.Fatalf("%d reports: %v", len(list), err)
		}
		farewell, idle := list[2], list[2]
		farewell.Claim = farewell.Claim.Farewell()
		idle.Card.Counter, idle.Card.Rate = idle.Card.Counter+1, new(uint64(0))
		for _, forged := range [][]byte{farewell.Append(nil, 0), idle.Append(nil, 0), raw, nil} {
			if got := s.ann.Daemon.GossipReport(context.Background(), s.hub.self, forged); got != node.Reject {
				t.Errorf("%x: %v", forged, got)
			}
		}
	})
}
