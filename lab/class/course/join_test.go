package course

import (
	"context"
	"math/rand/v2"
	"testing"

	"cairn/chain"
)

// viewNode is a Node that follows the best chain of a view.
type viewNode struct{ *view }

func (n viewNode) Tip() chain.Hash       { return n.best.id }
func (n viewNode) Payments() [][]byte    { return nil }
func (n viewNode) Submit(b *chain.Block) { n.add(n.tree.add(b.Bytes())) }
func (n viewNode) Pay(*chain.Tx)         {}

func (n viewNode) Block(id chain.Hash) []byte {
	if b := n.valid[id]; b != nil {
		return b.raw
	}
	return nil
}

func TestJoinCatchesUpWithLongChainAndUndoesItsOwnBlock(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const length = 1500
	random := rand.New(rand.NewPCG(1, 2))
	p, keys, err := randomNetwork(random, fixedDifficulty)
	if err != nil {
		t.Fatal(err)
	}
	p.Genesis.Header.Time, p.Genesis.Header.Bits = 1_700_000_000, p.Easiest // a joined node has the real time
	for target, _ := p.Easiest.Target(); !target.Met(p.Genesis.ID()); {
		p.Genesis.Header.Nonce++
	}
	if p, err = chain.NewParams(p); err != nil {
		t.Fatal(err)
	}
	peer := viewNode{newView(newTree(p))}
	grow := func(parent *block, n int) {
		for _, b := range newBuilder(peer.tree, random, keys...).buildBlocksOn(parent, n) {
			peer.add(b)
		}
	}
	grow(peer.best, length)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var end Progress
	f := Join(ctx, pythonNode.program(t), "ada", chain.Address{}, Peer{peer, "node1", p}, func(now Progress) {
		end = now
		switch {
		case now.Mined && peer.Tip() == now.Tip.ID && now.Tip.Height == length+1:
			grow(peer.best.parent, 2)
		case now.Mined || now.Undone > 0:
			stop()
		}
	})
	if f != nil || end.Undone != 1 || end.Tip.ID != peer.Tip() {
		t.Errorf("got %+v and the failure %+v", end, f)
	}
}
