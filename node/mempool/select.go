package mempool

import (
	"container/heap"
	"math"
	"slices"

	"cairn/chain"
)

// maxMisses is the number of consecutive packages that may fail to fit into the block before Select stops. The block
// is then nearly full (as in Bitcoin Core).
const maxMisses = 1000

// Select returns transactions for a block, with at most maxBytes in total, parents before children. It repeatedly
// selects the package with the highest fee rate, which consists of a transaction and its ancestors that are not
// selected yet. This way, a child can pay for its parents. If two packages have the same rate, the transaction with
// the lower id wins.
func (p *Pool) Select(maxBytes int) []chain.CheckedTx {
	return txs(p.selectForBlock(maxBytes, len(p.entries)))
}

// IDs returns the ids of transactions in the order of Select, so that a peer with an empty mempool gets the most
// valuable ones first. The parameter most is the maximum number of ids.
func (p *Pool) IDs(most int) []chain.Hash {
	list := p.selectForBlock(math.MaxInt, most)
	return ids(list[:max(0, min(most, len(list)))])
}

func (p *Pool) selectForBlock(maxBytes, most int) (chosen []*entry) {
	q, room := p.blockCandidates(), maxBytes
	for misses := 0; q.Len() > 0 && len(chosen) < most && misses < maxMisses; {
		e := q.popTop()
		if e.unpicked.Bytes > maxBytes { // no sign of a full block: its ancestors must be mined first
			continue
		}
		if e.unpicked.Bytes > room {
			misses++
			continue
		}
		misses = 0
		room -= e.unpicked.Bytes
		chosen = append(chosen, p.pickWithAncestors(q, e)...)
	}
	return chosen
}

func (p *Pool) blockCandidates() *queue {
	q := &queue{which: byMining, before: minedBefore, list: make([]*entry, 0, len(p.entries))}
	for _, e := range p.entries {
		e.unpicked, e.picked = e.ancestors, false
		q.Push(e)
	}
	heap.Init(q)
	return q
}

// pickWithAncestors selects e and its ancestors, and subtracts them from the packages of their descendants. If a
// descendant's package did not fit before, it may fit now, so it becomes a candidate again.
func (p *Pool) pickWithAncestors(q *queue, e *entry) []*entry {
	pack := append(p.reachableEntries(e.parents, parentsOf), e)
	pack = slices.DeleteFunc(pack, func(a *entry) bool { return a.picked })
	slices.SortFunc(pack, parentsFirst)
	for _, a := range pack {
		a.picked = true
		q.remove(a)
	}
	for _, a := range pack {
		for _, d := range p.reachableEntries(a.children, childrenOf) {
			if !d.picked {
				d.unpicked = d.unpicked.minus(single(a.tx))
				q.pushOrFix(d)
			}
		}
	}
	return pack
}
