package node_test

import (
	"errors"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// side returns a branch from the genesis whose blocks differ from all others.
func (w *web) side(blocks int) (list []chain.CheckedBlock) {
	l := chaintest.Open(w.p)
	for range blocks {
		list = append(list, l.Add(chaintest.Plan{Name: "side", Gap: 1}))
	}
	return list
}

// One node has three blocks of a side branch, another one gets the fourth, which makes this
// branch the heaviest. Both must switch to it, whether a peer or a user sent the block.
func TestMissingAncestorsOfOrphanBlockAreFetchedFromPeers(t *testing.T) {
	for name, late := range map[string]bool{"its peer is there": false, "its peer comes later": true} {
		for _, own := range []bool{true, false} {
			w := spin(t, chaintest.Easy(), 2, 1)
			a, b := w.hosts[0], w.hosts[1]
			w.link(a, b)
			w.run(5000)
			for range 3 {
				a.mine(1)
				w.run(2000)
			}
			if late {
				w.cut(a, b)
			}
			side := w.side(4)
			for _, block := range side[:3] {
				a.take(a.n.Block(w.now, node.Self, block)) // gossip does not reach b
			}
			from := node.Self // as with submitblock, Stratum or our own miner
			if !own {
				from = a.name
			}
			b.take(b.n.Block(w.now, from, side[3]))
			if late {
				w.run(100_000)
				w.link(a, b)
			}
			w.run(100_000)
			if a.n.Best().Height != 4 || b.n.Best().Height != 4 {
				t.Errorf("%s, given by its own user: %v: they are at height %d and %d of 4", name, own, a.n.Best().Height, b.n.Best().Height)
			}
		}
	}
}

// The header and body of a side branch block may arrive before its announcement. The node must
// still relay the announcement, and only once, so that the nodes behind it learn about the block.
func TestAnnouncementIsRelayedOnceEvenIfBlockArrivedFirst(t *testing.T) {
	w := spin(t, chaintest.Easy(), 1, 1)
	n := w.hosts[0].n
	w.hosts[0].mine(3)
	side := w.side(1)[0]
	w.hosts[0].take(n.Headers(w.now+1, "x", []chain.Header{side.Header()}))
	w.hosts[0].take(n.Block(w.now+2, "x", side))
	if err := n.Foresee(w.now+3, side.Header()); err != nil {
		t.Errorf("foreseen: %v", err)
	}
	if out, err := n.Announced(w.now+3, "y", side.Announce()); err != nil || out.Disposition != node.Accept || len(out.Ask) > 0 {
		t.Errorf("the first announcement: %+v, %v", out, err)
	}
	if err := n.Foresee(w.now+4, side.Header()); !errors.Is(err, node.ErrKnown) {
		t.Errorf("foreseen once more: %v", err)
	}
	if out, err := n.Announced(w.now+4, "z", side.Announce()); err != nil || !errors.Is(out.Why, node.ErrKnown) {
		t.Errorf("the second announcement: %+v, %v", out, err)
	}
}

// Peers cannot make a node store blocks on branches with much less work than the best
// chain. Its own user can, and can extend such a branch until it is the best one.
func TestLocalUserCanExtendLowWorkBranch(t *testing.T) {
	const blocks = 300
	w := spin(t, chaintest.Easy(), 1, 1)
	h := w.hosts[0]
	h.mine(blocks)
	side := w.side(blocks + 1)
	if out := h.take(h.n.Block(w.now, "peer", side[0])); !errors.Is(out.Why, node.ErrWeak) {
		t.Errorf("a peer's: %v", out.Why)
	}
	more := h.n.FillSide()
	if out := h.take(h.n.Block(w.now, node.Self, side[0])); !errors.Is(out.Why, node.ErrWeak) {
		t.Errorf("our own user's on a full disk: %v", out.Why)
	}
	h.n.FreeSide(more)
	for i, b := range side {
		if out := h.take(h.n.Block(w.now, node.Self, b)); out.Disposition != node.Accept {
			t.Fatalf("our own user's block %d: %v", i+1, out.Why)
		}
	}
	if h.n.Best().Height != blocks+1 {
		t.Errorf("the node is at height %d of %d", h.n.Best().Height, blocks+1)
	}
}
