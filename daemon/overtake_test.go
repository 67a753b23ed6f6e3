package daemon_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/daemon"
	"cairn/node"
	"cairn/node/timeouts"
	"cairn/p2p"
	"cairn/test/testenv"
)

// reportLoser receives no reports by gossip, as on a link whose mesh does not exist yet.
type reportLoser struct{ *daemon.Daemon }

func (reportLoser) GossipReport(context.Context, node.Peer, []byte) node.Disposition {
	return node.Ignore
}

func (v *virtual) joinLosingReports() *testNode {
	return v.join(func(cfg daemon.Config) daemon.Config {
		cfg.Open = func(ctx context.Context, c p2p.Config, h p2p.Handler) (*p2p.Network, error) {
			return v.open(ctx, c, reportLoser{h.(*daemon.Daemon)})
		}
		return dialling()(cfg)
	})
}

// wantDoubt follows the verdict on a block for some seconds. It must never call it safe, and must end with a doubt
// that contains the given text.
func (tn *testNode) wantDoubt(block chain.Hash, text string) {
	tn.t.Helper()
	var v verdict.Verdict
	for range 500 {
		if a, err := tn.Node.BlockAgreement(block); err == nil {
			v = *a.Verdict
		}
		if v.Met || v.Risk != nil && *v.Risk < 0.001 {
			tn.t.Fatalf("the verdict is %+v", v)
		}
		time.Sleep(10 * time.Millisecond)
	}
	if !strings.Contains(v.Doubt, text) {
		tn.t.Errorf("the doubt lacks %q: %+v", text, v)
	}
}

// Only ann knows that the miner is missing. The bridge meets her after it has answered the gate's requests for reports,
// and its gossip of reports is lost. The shop is the gate, or has long been connected to it.
//
//	miner ╌╌ ann ── bridge ── gate ── shop
func TestBlocksDoNotOvertakeReportsOnNewLinks(t *testing.T) {
	for name, c := range map[string]struct{ hasGate, minesLater bool }{
		"downloaded blocks":               {},
		"downloaded blocks behind a gate": {hasGate: true},
		"gossiped blocks":                 {minesLater: true},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, chain.Regtest())
				miner, ann := v.pair()
				gate := v.joinLosingReports()
				shop := gate
				if c.hasGate {
					shop = v.joinAs("shop", gate)
				}
				time.Sleep(time.Duration(timeouts.ClaimFresh+timeouts.Claim) * time.Millisecond)
				miner.online(false)
				var blocks []chain.Hash
				if !c.minesLater {
					blocks = ann.generate(8)
				}
				bridge := v.joinAs("bridge", gate)
				time.Sleep(5 * time.Second)
				bridge.connect(ann)
				if c.minesLater {
					time.Sleep(5 * time.Second)
					for range 8 {
						blocks = append(blocks, ann.generate(1)...)
						time.Sleep(20 * time.Millisecond) // the blocks arrive in order, so that no headers are needed
					}
				}
				shop.wantDoubt(blocks[0], p2p.Name(miner.self))
			})
		})
	}
}

func TestPostponedBranchHoldsVerdictUntilItIsOvertaken(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		v := newVirtual(t, p)
		shop := v.join(nil)
		early := v.join(newClock(time.Duration(p.Ahead)*time.Second + 5*time.Minute).drive)
		linked(t, 1, shop, early)
		shared := shop.generate(6)[0]
		v.within(time.Minute, "both have the shared blocks", sameTip(shop, early))
		early.generate(9)
		time.Sleep(5 * time.Second)
		early.Close()
		isConfirmed := func(block chain.Hash) bool { return shop.convergenceOf(block).Verdict.Outcome == verdict.Confirmed }
		v.within(time.Minute, "a block of both branches is confirmed", func() bool { return isConfirmed(shared) })

		block := shop.generate(6)[0]
		shop.wantDoubt(block, "postponed")
		shop.generate(3)
		if !isConfirmed(block) {
			t.Error("a postponed branch without more work holds the verdict")
		}
		time.Sleep(6 * time.Minute)
		if !isConfirmed(block) {
			t.Error("the block was undone")
		}
	})
}

// In a class of twelve, many links join no mesh, so that a rule that waits for gossip would hold up all verdicts.
func TestNewLinksInFullClassHoldVerdictsOnlyBriefly(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		for range 12 {
			v.join(dialling(v.nodes...))
		}
		linked(t, 11, v.nodes...)
		teacher := v.nodes[0]
		block := teacher.generate(6)[0]
		isConfirmed := func() bool { return teacher.convergenceOf(block).Verdict.Outcome == verdict.Confirmed }
		v.within(time.Minute, "the block is confirmed", isConfirmed)
		heldDuring := func(span time.Duration) (held time.Duration) {
			const step = 50 * time.Millisecond
			for range span / step {
				time.Sleep(step)
				if !isConfirmed() {
					held += step
				}
			}
			return held
		}

		v.join(dialling(v.nodes...))
		byNewcomer := heldDuring(6 * time.Second)
		var byMembers time.Duration
		block = teacher.generate(6)[0]
		for i := range 10 { // each of two members reconnects every 2 s
			teacher.Daemon.Network().Reconnect(v.nodes[10+i%2].self)
			byMembers += heldDuring(time.Second)
		}
		t.Logf("a newcomer holds the verdict for %v, and reconnecting members for %v of 10s", byNewcomer, byMembers)
		if byNewcomer > 3*time.Second || byMembers > 5*time.Second {
			t.Error("that is too long")
		}
	})
}
