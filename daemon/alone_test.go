package daemon_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/neighbour"
	"cairn/daemon"
	"cairn/p2p"
)

func foldersOf(own []*testNode) func() *neighbour.List {
	var folders []neighbour.Folder
	for _, n := range own {
		folders = append(folders, neighbour.Folder{PeerID: p2p.Name(n.self), State: neighbour.Running})
	}
	list := neighbour.NewList(folders...)
	return func() *neighbour.List { return list }
}

// joinedMiner starts a miner that has joined the inviter, and whose user also owns the given nodes.
func (v *virtual) joinedMiner(inviter *testNode, own ...*testNode) *testNode {
	return v.join(func(cfg daemon.Config) daemon.Config {
		cfg.Class = &daemon.Class{Inviter: inviter.addr(), SetMinedApart: func(bool) error { return nil }}
		cfg.Folders = foldersOf(own)
		cfg.Mine = true
		cfg.HashRate = 1000
		return cfg
	})
}

// expectMining watches the miner for a minute of virtual time, from shortly after the last change.
func (tn *testNode) expectMining(want bool, when string) {
	tn.t.Helper()
	time.Sleep(200 * time.Millisecond)
	before := tn.Node.MiningStatus()
	time.Sleep(time.Minute)
	after := tn.Node.MiningStatus()
	if mines := after.Hashes > before.Hashes; mines != want || after.NoClass == want || !after.On {
		tn.t.Errorf("%s: %d hashes in a minute, and the status %+v", when, after.Hashes-before.Hashes, after)
	}
}

func TestJoinedMinerPausesWhileAlone(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, hard(t))
		teacher := v.join(nil)
		rosa := v.joinedMiner(teacher)
		linked(t, 1, teacher, rosa)
		rosa.expectMining(true, "in class")

		v.down.Store(true)
		until(t, "rosa notices the loss", func() bool { return len(rosa.peers()) == 0 })
		rosa.expectMining(false, "at home")
		if log := rosa.log.String(); strings.Count(log, "mining is paused") != 1 || strings.Contains(log, "no template") {
			t.Errorf("rosa has logged:\n%s", log)
		}

		rosa.online(false)
		rosa.expectMining(true, "cut off on purpose")
		rosa.online(true)
		rosa.expectMining(false, "switched on again")

		v.down.Store(false)
		time.Sleep(time.Minute)
		linked(t, 1, teacher, rosa)
		rosa.expectMining(true, "back in class")
	})
}

// member starts a class's node that does not mine and dials no inviter. Its user also owns the given nodes.
func (v *virtual) member(setApart func(bool) error, own ...*testNode) *testNode {
	return v.join(func(cfg daemon.Config) daemon.Config {
		cfg.Class = &daemon.Class{Remote: true, SetMinedApart: setApart}
		cfg.Folders = foldersOf(own)
		return cfg
	})
}

func TestNodeThatHasJoinedItsUsersFirstNodeHearsTheClassThroughIt(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, hard(t))
		teacher := v.join(nil)
		first := v.member(nil)
		second := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Network.Peers = []string{first.addr()}
			cfg.Class = &daemon.Class{Inviter: first.addr(), Remote: true}
			cfg.Folders = foldersOf([]*testNode{first})
			return cfg
		})
		time.Sleep(time.Minute)
		if peers, hasNoClass := len(second.peers()), second.Node.MiningStatus().NoClass; peers != 1 || hasNoClass {
			t.Errorf("in class, it has %d peers, and is paused: %v", peers, hasNoClass)
		}
		teacher.online(false)
		time.Sleep(time.Minute)
		if !second.Node.MiningStatus().NoClass {
			t.Error("it is not paused although it hears only the first node")
		}
	})
}

func TestClassNodeDoesNotTakeAnotherProgramForItsClass(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, hard(t))
		small := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Network.Agent = "smallnode(sam)"
			return cfg
		})
		sam := v.member(nil)
		linked(t, 1, small, sam)
		time.Sleep(time.Minute)
		if _, err := sam.Work().Template(t.Context()); err == nil || !sam.Node.MiningStatus().NoClass {
			t.Errorf("beside smallnode, an external miner gets a template: %v", err)
		}
		linked(t, 2, small, sam, v.join(nil))
		until(t, "a classmate ends the pause", func() bool { return !sam.Node.MiningStatus().NoClass })
	})
}

func TestClassNodeAddsNoBlockUnlessItIsMarkedApart(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var isMarked atomic.Bool
		errDisk := errors.New("the disk is full")
		failure := errDisk
		sam := newVirtual(t, chain.Regtest()).member(func(apart bool) error {
			isMarked.Store(apart && failure == nil)
			return failure
		})
		generate := func() error {
			_, err := sam.Node.Generate(t.Context(), 1, chain.Address{}, 0)
			return err
		}
		if err := generate(); err == nil || !strings.Contains(err.Error(), "paused until a node of its network is connected") {
			t.Errorf("alone: %v", err)
		}
		sam.online(false)
		if err := generate(); !errors.Is(err, errDisk) {
			t.Errorf("without its mark: %v", err)
		}
		failure = nil
		if err := generate(); err != nil || !isMarked.Load() {
			t.Errorf("switched off: %v, and marked: %v", err, isMarked.Load())
		}
		sam.online(true)
		if isMarked.Load() {
			t.Error("the mark has outlasted the switch")
		}
	})
}

func TestJoinedMinerCountsOwnNodeOnlyAsInviter(t *testing.T) {
	for owner, minesOn := range map[string]bool{"a classmate": true, "the same user": false} {
		t.Run(owner, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, hard(t))
				inviter, other := v.join(nil), v.join(nil)
				own := []*testNode{inviter}
				if !minesOn {
					own = append(own, other)
				}
				rosa := v.joinedMiner(inviter, own...)
				linked(t, 2, inviter, other, rosa)
				rosa.expectMining(true, "with the inviter")
				inviter.Close()
				linked(t, 1, other, rosa)
				rosa.expectMining(minesOn, "without the inviter")
			})
		})
	}
}
