package daemon_test

import (
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/daemon"
	"cairn/p2p"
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
				v.stop(fast)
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

// stop shuts a node down in order, and takes it off the list of running nodes.
func (v *virtual) stop(n *testNode) {
	n.Close()
	v.nodes = slices.DeleteFunc(v.nodes, func(other *testNode) bool { return other == n })
}

// The shop has enough space, but the blocks never reach it:
//
//	miner ── hub ── shop
func TestFarewellHoldsWaitsBehindRelayWithFullDisk(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		var d disk
		hub := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.CheckDiskSpace = d.room
			return cfg
		})
		miner, shop := v.joinAs("miner", hub), v.joinAs("shop", hub)
		time.Sleep(15 * time.Second)
		block := shop.generate(2)[0]
		v.within(time.Minute, "all have the block", sameTip(hub, miner, shop))
		d.full.Store(true)
		miner.invalidate(block)
		time.Sleep(5 * time.Second) // so that the new blocks differ
		miner.generate(20)
		v.stop(miner)
		time.Sleep(2 * time.Second)
		d.full.Store(false)
		shop.generate(6)
		time.Sleep(time.Minute)
		v.wantNoVerdict(shop, block, stall.PeerAway)

		v.nodes = append(v.nodes, miner.restart())
		v.awaitOutcome(shop, block, verdict.RuledOut)
	})
}

// The miner stops before the shop has asked for its headers, or before it has their blocks.
func TestFarewellHoldsWaitsAfterBriefReturnOnSlowLink(t *testing.T) {
	for _, stay := range []time.Duration{0, 1500 * time.Millisecond} {
		t.Run(stay.String(), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, chain.Regtest())
				shop, miner := v.pair()
				miner.online(false)
				block := shop.generate(8)[0]
				time.Sleep(5 * time.Second) // so that the miner's blocks differ
				miner.generate(20)
				v.slow.Store(int64(500*time.Millisecond - linkDelay))
				miner.online(true)
				v.within(time.Minute, "the miner is back", func() bool { return len(shop.peers()) == 1 && len(miner.peers()) == 1 })
				time.Sleep(stay)
				v.stop(miner)
				for range 60 {
					if shop.confirms(block) {
						t.Fatalf("the shop confirms beside a heavier chain; its view of the miner is %+v", shop.opinionOf(miner))
					}
					time.Sleep(time.Second)
				}
			})
		})
	}
}

// The last block may be lost, and no other miner makes up for it.
func TestFarewellJustAfterABlockDelaysNoWait(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		hub := v.join(nil)
		miner, shop := v.joinAs("miner", hub), v.joinAs("shop", hub)
		time.Sleep(15 * time.Second)
		block := miner.generate(6)[0]
		v.within(time.Minute, "the shop confirms", func() bool { return shop.confirms(block) })
		miner.generate(1)
		v.stop(miner)
		time.Sleep(time.Second)
		v.within(15*time.Second, "both confirm", all(v.nodes, func(n *testNode) bool { return n.confirms(block) }))
	})
}

// Ann and bob have mined slowly at home, so their chain is higher than that of the class, but lighter. Ann hands bob's
// farewell over, and cat never gets its headers:
//
//	ann ── teacher ── cat
func TestFarewellWithYesterdaysLighterChainDelaysNoWait(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, quick(t))
		home := newClock(-24 * time.Hour)
		ann := v.join(home.drive)
		bob := v.join(home.drive)
		linked(t, 1, ann, bob)
		for range 20 {
			home.off.Add(int64(time.Minute)) // which halves the difficulty
			bob.generate(1)
			v.within(time.Minute, "ann has the block", sameTip(ann, bob))
		}
		homework := bob.tip()
		v.stop(bob)
		v.stop(ann)

		home.off.Store(0)
		teacher := v.joinAs("teacher")
		v.joinAs("cat", teacher)
		teacher.generate(8)
		time.Sleep(15 * time.Second) // on a new connection, cat would also fetch the teacher's side branches
		ann = ann.restart()
		v.nodes = append(v.nodes, ann)
		ann.connect(teacher)
		v.within(time.Minute, "ann has joined the class", sameTip(v.nodes...))
		time.Sleep(15 * time.Second)
		v.confirmOnAll(teacher)
		if ours := teacher.tip(); homework.Height <= ours.Height {
			t.Errorf("the chain %+v is not higher than %+v", homework, ours)
		}
	})
}

// confirmOnAll mines six blocks, and waits until all running nodes confirm the first.
func (v *virtual) confirmOnAll(miner *testNode) {
	v.Helper()
	block := miner.generate(6)[0]
	took := v.within(15*time.Second, "all confirm", all(v.nodes, func(n *testNode) bool { return n.confirms(block) }))
	v.Logf("all nodes confirm a block after %v", took)
}

// The others refuse the first block of the stuck node, and so lack its heavier chain:
//
//	stuck ── hub ── shop
func TestFarewellOfDismissedStuckNodeDelaysNoWait(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		hub := v.join(nil)
		stuck, shop := v.joinAs("stuck", hub), v.joinAs("shop", hub)
		time.Sleep(15 * time.Second)
		refused := stuck.generate(2)[1]
		v.within(time.Minute, "all have the block", sameTip(v.nodes...))
		hub.invalidate(refused)
		shop.invalidate(refused)
		stuck.generate(30)
		time.Sleep(15 * time.Second)
		for _, n := range []*testNode{hub, shop} {
			if len(dismiss(n, p2p.Name(stuck.self))) != 1 {
				t.Fatalf("not dismissed: %+v", n.opinionOf(stuck))
			}
		}
		v.stop(stuck)
		time.Sleep(time.Second)
		v.joinAs("newcomer", hub)
		v.confirmOnAll(hub)
	})
}

func TestFarewellOnInvalidatedBranchKeepsItsCause(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		miner, shop := v.pair()
		ids := miner.generate(2)
		v.within(15*time.Second, "the shop follows the miner", sameTip(miner, shop))
		shop.invalidate(ids[1])
		miner.generate(9)
		time.Sleep(5 * time.Second) // the shop refuses the headers
		v.stop(miner)
		time.Sleep(5 * time.Second)

		cause := shop.causeAtTimeout(ids[0])
		if cause.Code != stall.Invalidated || cause.Commands[0] != "cairn rpc reconsiderblock "+ids[1].String() {
			t.Errorf("%+v", cause)
		}
		if o := shop.opinionOf(miner); o == nil || o.Why != "unfetched" {
			t.Errorf("the miner no longer counts: %+v", o)
		}
		shop.reconsider(ids[1])
		if cause := shop.causeAtTimeout(ids[0]); cause.Variant != stall.NoSource {
			t.Errorf("after reconsiderblock: %+v", cause)
		}
	})
}
