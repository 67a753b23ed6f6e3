package deposit

import (
	"slices"

	"cairn/node"
)

// confirmedEnd returns the first height, not below from, whose block is not confirmed. A block confirms its ancestors,
// so the newest one that is deep enough usually decides, and otherwise a binary search.
func (p *pager) confirmedEnd(from uint64) (uint64, error) {
	tip, err := p.chain.Tip()
	if err != nil {
		return 0, err
	}
	blocks := tip.State.Height + 1
	low, high := from, blocks-min(blocks, p.Depth-1)
	for probe := high - 1; low < high; probe = low + (high-low)/2 {
		id, err := p.chain.At(probe)
		if err != nil {
			return 0, err
		}
		switch confirmed, err := p.Confirmed(id); {
		case err != nil:
			return 0, err
		case confirmed:
			low = probe + 1
		default:
			high = probe
		}
	}
	return low, nil
}

// heightsToRead returns the heights in [from, end) that may contain deposits, or enough of the first ones to end the
// page. It uses the index only if there are more blocks than addresses, because looking up an address costs about as
// much as reading a small block.
func (p *pager) heightsToRead(from, end uint64) (heights []uint64, err error) {
	if end-from > uint64(len(p.watched)) {
		return p.paidHeights(from, end)
	}
	for height := from; height < min(end, from+maxBlocks); height++ {
		heights = append(heights, height)
	}
	return heights, nil
}

// paidHeights returns the heights of the first payments in [from, end). Those at the height from may be in the ledger
// already, so it collects one more of the others than the page has room for.
func (p *pager) paidHeights(from, end uint64) ([]uint64, error) {
	var heights []uint64 // one for each payment, ascending
	visit := func(item node.HistoryItem) bool {
		if item.Height >= end {
			return false
		}
		if item.Received > 0 {
			i, _ := slices.BinarySearch(heights, item.Height)
			heights = slices.Insert(heights, i, item.Height)
		}
		if len(heights) > p.Limit {
			heights, end = heights[:p.Limit+1], heights[p.Limit]
		}
		return true
	}
	for a := range p.watched { // not Addresses, in which a duplicate would count its payments twice
		if err := p.chain.EachHistoryItem(a, from+1, visit); err != nil {
			return nil, err
		}
	}
	return append([]uint64{from}, slices.Compact(heights)...), nil
}
