package timeline

import (
	"slices"
	"sort"
	"sync"

	"cairn/chain"
)

// subtotalStep is the distance between the old blocks whose subtotals are kept, and the number of new ones that all
// keep theirs.
const subtotalStep = 256

// BestChain is a snapshot of the stored best chain.
type BestChain interface {
	At(height uint64) (chain.Hash, error)
	TxCount(block chain.Hash) (int, error)
}

// paymentCounter counts the payments on the best chain above a base block. Its subtotals outlive the records of their
// blocks, because a peer may be further behind than the timeline reaches.
type paymentCounter struct {
	mu        sync.Mutex // guards the fields below
	subtotals []subtotal // of one branch, by height; the first is the base
	added     int        // number of subtotals since they were last thinned out
}

// subtotal is the number of payments above the base, up to and including a block.
type subtotal struct {
	id       chain.Hash
	height   uint64
	payments int
}

// CountPayments returns the numbers of payments on the best chain up to a height, and from there up to its tip. The
// count begins with the oldest recorded block. It begins again if that block is undone, or if the chain has grown by
// more than keptBlocks since the last call.
func (tl *Timeline) CountPayments(best BestChain, tip chain.State, height uint64) (upTo, above int, err error) {
	p := &tl.counter
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.dropUndone(best, tip.Height); err != nil {
		return 0, 0, err
	}
	if len(p.subtotals) == 0 || p.last().height+keptBlocks < tip.Height {
		p.subtotals = []subtotal{tl.baseOf(tip)}
	}
	all, err := p.countUpTo(best, tip.Height)
	if err != nil {
		return 0, 0, err
	}
	upTo, err = p.countUpTo(best, height)
	p.thinOut()
	return upTo, all - upTo, err
}

// baseOf returns the newest block of a branch that is not recorded, or else the genesis block.
func (tl *Timeline) baseOf(tip chain.State) subtotal {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	base := subtotal{id: tip.ID, height: tip.Height}
	for b := tl.blockRecord(tip.ID); b != nil && base.height > 0; b = tl.blockRecord(b.Prev) {
		base = subtotal{id: b.Prev, height: base.height - 1}
	}
	return base
}

func (p *paymentCounter) last() subtotal { return p.subtotals[len(p.subtotals)-1] }

// after returns the index of the first subtotal above a height.
func (p *paymentCounter) after(height uint64) int {
	return sort.Search(len(p.subtotals), func(i int) bool { return p.subtotals[i].height > height })
}

// dropUndone removes the subtotals of the blocks that have left the best chain, which has the given height.
func (p *paymentCounter) dropUndone(best BestChain, height uint64) error {
	p.subtotals = p.subtotals[:p.after(height)]
	for len(p.subtotals) > 0 {
		if id, err := best.At(p.last().height); err != nil || id == p.last().id {
			return err
		}
		p.subtotals = p.subtotals[:len(p.subtotals)-1]
	}
	return nil
}

// countUpTo continues the count from the nearest subtotal.
func (p *paymentCounter) countUpTo(best BestChain, height uint64) (int, error) {
	i := p.after(height)
	if i == 0 {
		return 0, nil
	}
	sum := p.subtotals[i-1]
	for ; sum.height < height; i++ {
		id, err := best.At(sum.height + 1)
		if err != nil {
			return 0, err
		}
		txs, err := best.TxCount(id)
		if err != nil {
			return 0, err
		}
		sum = subtotal{id, sum.height + 1, sum.payments + txs - 1} // without the coinbase
		p.subtotals = slices.Insert(p.subtotals, i, sum)
		p.added++
	}
	return sum.payments, nil
}

func (p *paymentCounter) thinOut() {
	if p.added < 4*subtotalStep {
		return
	}
	p.added = 0
	base, top := p.subtotals[0].height, p.last().height
	p.subtotals = slices.DeleteFunc(p.subtotals, func(s subtotal) bool {
		return (s.height-base)%subtotalStep != 0 && s.height+subtotalStep < top
	})
}
