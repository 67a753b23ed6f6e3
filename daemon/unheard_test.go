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

// fullShop is a node with one peer, and with a block that both have confirmed before the node's disk became full.
type fullShop struct {
	*virtual
	disk       disk
	shop, peer *testNode
	block      chain.Hash
}

func newFullShop(t *testing.T, p *chain.Params) *fullShop {
	s := &fullShop{virtual: newVirtual(t, p)}
	s.shop = s.join(func(cfg daemon.Config) daemon.Config {
		cfg.CheckDiskSpace = s.disk.room
		return cfg
	})
	s.peer = s.join(nil)
	linked(t, 1, s.shop, s.peer)
	s.block = s.shop.mineOnTime(6)
	s.awaitOutcome(s.shop, s.block, verdict.Confirmed)
	s.disk.full.Store(true)
	return s
}

// undoBlock lets the peer mine a better chain without the block.
func (s *fullShop) undoBlock() {
	s.peer.invalidate(s.block)
	time.Sleep(time.Minute) // so that the new blocks differ
	s.peer.mineOnTime(20)
	time.Sleep(time.Second)
}

func TestVerdictAwaitsChainThatAStoppedPeerSentToAFullDisk(t *testing.T) {
	for _, restart := range []string{"never", "while full", "afterwards"} {
		t.Run("restart "+restart, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				s := newFullShop(t, chain.Regtest())
				s.undoBlock()
				s.peer.Close()
				time.Sleep(100 * time.Millisecond)
				if restart == "while full" {
					s.shop = s.shop.restart()
				}
				s.disk.full.Store(false)
				time.Sleep(2 * time.Second)
				if restart == "afterwards" {
					s.shop = s.shop.restart()
				}
				s.nodes = []*testNode{s.shop}
				s.shop.generate(2)
				time.Sleep(time.Minute)
				s.wantNoVerdict(s.shop, s.block, stall.PeerAway)

				dismiss(s.shop, "")
				s.nodes[0] = s.shop.restart() // the census from the time without space is obsolete
				s.awaitOutcome(s.nodes[0], s.block, verdict.Confirmed)
			})
		})
	}
}

func TestVerdictAwaitsChainThatAVanishedPeerSentToAFullDisk(t *testing.T) {
	for name, p := range map[string]*chain.Params{"unknown rate": chain.Regtest(), "idle": withStatedRates(t, chain.Regtest())} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				s := newFullShop(t, p)
				s.undoBlock()
				s.down.Store(true)
				time.Sleep(time.Minute)
				s.disk.full.Store(false)
				time.Sleep(time.Minute)
				if got := s.shop.verdictOn(s.block); got.Outcome != verdict.NotYet {
					t.Errorf("the verdict is %+v", got)
				}
			})
		})
	}
}

func TestCauseBlamesNoPeerOnceTheDiskHasRoomAgain(t *testing.T) {
	for _, full := range []time.Duration{3 * time.Second, 2 * time.Minute} {
		inBubble(t, func(t *testing.T) {
			s := newFullShop(t, chain.Regtest())
			time.Sleep(full)
			s.peer.generate(1)
			time.Sleep(time.Second)
			s.disk.full.Store(false)
			for range 400 {
				if c := s.shop.causeAtTimeout(s.block); len(c.Peers) > 0 {
					t.Fatalf("after %v without space, the cause is %+v", full, c)
				}
				time.Sleep(50 * time.Millisecond)
			}
			s.awaitOutcome(s.shop, s.block, verdict.Confirmed)
		})
	}
}

func TestVerdictAwaitsPeersWhileTheDiskIsFull(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		s := newFullShop(t, chain.Regtest())
		s.undoBlock()
		s.wantNoVerdict(s.shop, s.block, stall.DiskFull)

		s.disk.full.Store(false)
		s.within(time.Minute, "the shop has caught up", func() bool { return s.shop.verdictOn(s.block).Outcome != verdict.NotYet })
		s.awaitOutcome(s.shop, s.block, verdict.RuledOut)
	})
}
