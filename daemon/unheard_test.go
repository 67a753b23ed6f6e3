package daemon_test

import (
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/rpc"
)

func (tn *testNode) verdictOn(block chain.Hash) *rpc.Verdict { return tn.convergenceOf(block).Verdict }

func (v *virtual) awaitOutcome(on *testNode, block chain.Hash, want string) {
	v.Helper()
	v.within(time.Minute, "the verdict is "+want, func() bool { return on.verdictOn(block).Outcome == want })
}

func (v *virtual) wantNoVerdict(on *testNode, block chain.Hash, cause string) {
	v.Helper()
	if got := on.verdictOn(block); got.Outcome != verdict.NotYet || got.Risk != nil {
		v.Fatalf("the verdict is %+v", got)
	}
	if got := on.causeAtTimeout(block); got.Code != cause {
		v.Errorf("the cause is %+v, want %s", got, cause)
	}
}

// withStatedRates returns a network whose nodes state their hash rates, which are zero while their miners are off.
func withStatedRates(t *testing.T, p *chain.Params) *chain.Params {
	stating := *p
	stating.OnDemand = false
	stating.Spacing = 2
	stating.HalfLife = 60
	return checked(t, &stating)
}

// mineOnTime mines blocks at the network's interval.
func (tn *testNode) mineOnTime(blocks int) (first chain.Hash) {
	for i := range blocks {
		time.Sleep(time.Duration(tn.Params.Spacing) * time.Second)
		id := tn.generate(1)[0]
		if i == 0 {
			first = id
		}
	}
	return first
}

func TestVerdictAwaitsMissingValidatorThatDoesNotMine(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p, key := withValidator(t)
		v := newVirtual(t, withStatedRates(t, p))
		judge := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Votes, cfg.Validator = unusedVotes(t, key), key
			return cfg
		})
		shop := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Votes = t.TempDir()
			return cfg
		})
		linked(t, 1, judge, shop)
		time.Sleep(5 * time.Second)
		v.down.Store(true)
		time.Sleep(time.Minute)
		doomed := shop.mineOnTime(12)
		judge.mineOnTime(3)
		v.wantNoVerdict(shop, doomed, stall.PeerAway)

		v.down.Store(false)
		v.within(3*time.Minute, "the votes undo the heavier chain", sameTip(judge, shop))
		v.awaitOutcome(shop, doomed, verdict.RuledOut)
	})
}

func TestVerdictAwaitsMinerThatTheUserHasDisconnected(t *testing.T) {
	for cause, disconnect := range map[string]func(from *testNode, peer string) error{
		stall.Banned: func(from *testNode, peer string) error {
			return from.Backend.Network.Ban(peer, time.Now().Add(time.Hour))
		},
		stall.PeerAway: func(from *testNode, peer string) error { return from.Backend.Network.Disconnect(peer) },
	} {
		t.Run(cause, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, chain.Regtest())
				strong := v.join(nil)
				shop := v.join(dialling())
				friend := v.join(dialling(shop))
				shop.connect(strong)
				linked(t, 2, shop)
				v.awaitOutcome(shop, shop.generate(6)[0], verdict.Confirmed)
				time.Sleep(35 * time.Second) // the handovers have ended, and no claim is on its way
				if err := disconnect(shop, p2p.Name(strong.self)); err != nil {
					t.Fatal(err)
				}
				block := friend.generate(6)[0]
				time.Sleep(time.Minute)
				v.wantNoVerdict(shop, block, cause)
				dismiss(shop, "")
				v.awaitOutcome(shop, block, verdict.Confirmed)
			})
		})
	}
}

func TestVerdictAwaitsPeersWhileTheDiskIsFull(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var d disk
		v := newVirtual(t, chain.Regtest())
		shop := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.CheckDiskSpace = d.room
			return cfg
		})
		peer := v.join(nil)
		linked(t, 1, shop, peer)
		doomed := shop.generate(6)[0]
		v.awaitOutcome(shop, doomed, verdict.Confirmed)

		d.full.Store(true)
		peer.invalidate(doomed)
		time.Sleep(time.Minute) // so that the new blocks differ
		peer.generate(8)
		time.Sleep(time.Second)
		v.wantNoVerdict(shop, doomed, stall.DiskFull)

		d.full.Store(false)
		v.within(time.Minute, "the shop has caught up", func() bool { return shop.verdictOn(doomed).Outcome != verdict.NotYet })
		v.awaitOutcome(shop, doomed, verdict.RuledOut)
	})
}
