package daemon_test

import (
	"strings"
	"testing"
	"time"

	"cairn/converge/neighbour"
	"cairn/daemon"
	"cairn/p2p"
)

// joinedMiner starts a miner that has joined the inviter, and whose user also owns the given nodes.
func (v *virtual) joinedMiner(inviter *testNode, own ...*testNode) *testNode {
	var folders []neighbour.Folder
	for _, n := range own {
		folders = append(folders, neighbour.Folder{PeerID: p2p.Name(n.self), State: neighbour.Running})
	}
	list := neighbour.NewList(folders...)
	return v.join(func(cfg daemon.Config) daemon.Config {
		cfg.Inviter = inviter.addr()
		cfg.Folders = func() *neighbour.List { return list }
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
	if mines := after.Hashes > before.Hashes; mines != want || after.Alone == want || !after.On {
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
