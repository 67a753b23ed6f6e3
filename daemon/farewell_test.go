package daemon_test

import (
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/daemon"
	"cairn/test/testenv"
)

// joinWithClock starts a node whose clock is off by the given time, and which dials only the given peers.
func (v *virtual) joinWithClock(off time.Duration, peers ...*testNode) *testNode {
	return v.join(func(cfg daemon.Config) daemon.Config { return newClock(off).drive(dialling(peers...)(cfg)) })
}

func (tn *testNode) confirms(block chain.Hash) bool {
	a, err := tn.Node.BlockAgreement(block)
	return err == nil && a.Verdict.Outcome == verdict.Confirmed
}

// Only the relay holds the blocks of the fast miner. The shop has either heard that miner, or joins after its goodbye:
//
//	fast ── relay ── shop
func TestFarewellFromTheFutureHoldsWaitsBehindRelay(t *testing.T) {
	for name, isLate := range map[string]bool{"listener": false, "newcomer": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, chain.Regtest())
				relay := v.joinAs("relay")
				fast := v.joinWithClock(8000*time.Second, relay)
				var shop *testNode
				if !isLate {
					shop = v.joinAs("shop", relay)
				}
				time.Sleep(15 * time.Second)
				fast.generate(9)
				time.Sleep(200 * time.Millisecond) // the blocks reach the relay
				fast.Close()
				v.nodes = slices.DeleteFunc(v.nodes, func(n *testNode) bool { return n == fast })
				if isLate {
					shop = v.joinAs("shop", relay)
				}
				time.Sleep(5 * time.Second)

				block := shop.generate(8)[0]
				time.Sleep(time.Minute)
				if o := shop.opinionOf(fast); shop.confirms(block) || o == nil || o.Why != "future" {
					t.Fatalf("the shop ignores nine blocks from the future; its view of their miner is %+v", o)
				}
				shop.generate(1)
				v.within(15*time.Second, "the shop confirms with as much work", func() bool { return shop.confirms(block) })
			})
		})
	}
}

// A jump in time halves the difficulty, so the fast miner's chain is the highest, although it is lighter.
func TestFarewellFromTheFutureWithLighterChainDelaysNoWait(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, quick(t))
		for i := range 11 {
			off := time.Duration(int64(i)*v.p.Ahead/11) * time.Second
			v.join(newClock(off).drive)
		}
		class := slices.Clone(v.nodes)
		miner := class[len(class)-1]
		v.meet()
		timeWait := func(when string) {
			block := miner.generate(6)[0]
			took := v.within(15*time.Second, "all confirm "+when, all(class, func(n *testNode) bool { return n.confirms(block) }))
			t.Logf("%s, all nodes confirm a block after %v", when, took)
		}
		timeWait("at first")

		fast := v.joinWithClock(5*time.Minute, class[0])
		v.within(time.Minute, "the fast miner has the chain", sameTip(fast, miner))
		time.Sleep(15 * time.Second)
		fast.generate(6)
		time.Sleep(time.Second)
		fast.generate(2) // it stops before it claims these
		theirs := fast.tip()
		fast.Close()
		timeWait("after the goodbye")
		if ours := miner.tip(); theirs.Height <= ours.Height || !ours.Beats(theirs) {
			t.Errorf("the chain %+v is not higher and lighter than %+v", theirs, ours)
		}
	})
}

// A student's link drops, returns too briefly for a new measurement, and drops again.
func TestPausedMinerKeepsItsStatedRate(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, hard(t))
		teacher := v.join(nil)
		rosa := v.joinedMiner(teacher)
		time.Sleep(30 * time.Second)
		v.down.Store(true)
		time.Sleep(time.Minute)
		v.down.Store(false)
		v.within(2*time.Minute, "rosa is back", func() bool { return len(rosa.peers()) > 0 })
		time.Sleep(2 * time.Second)
		v.down.Store(true)
		time.Sleep(time.Minute)
		if o := teacher.opinionOf(rosa); o == nil || o.Hashrate == nil || *o.Hashrate < 800 {
			t.Errorf("the teacher does not know that rosa mines 1,000 hashes a second: %+v", o)
		}
	})
}
