package node

import (
	"slices"

	"cairn/chain"
)

// incomingBlock is an announced block or a complete one.
type incomingBlock struct {
	from     Peer
	announce chain.CheckedAnnouncement
	body     *chain.CheckedBlock // the complete block; nil if it was only announced
}

func (b incomingBlock) header() chain.Header { return b.announce.Announcement().Header }
func (b incomingBlock) id() chain.Hash       { return b.announce.ID() }

// size returns approximately how much memory the block uses, in bytes.
func (b incomingBlock) size() int {
	if b.body != nil {
		return b.body.Size()
	}
	return chain.HeaderSize + chain.MaxCoinbase + len(chain.Hash{})*len(b.announce.Announcement().IDs)
}

// blockQueue holds blocks that cannot be added to the header tree yet, in order of arrival. One queue is for orphans,
// whose parent is unknown; another is for blocks whose timestamp is too far in the future.
type blockQueue struct {
	list  []incomingBlock
	bytes int
}

// add adds a block to the queue. While the queue is too full, add removes a block. The function evict returns the
// index of the block to remove.
func (q *blockQueue) add(a incomingBlock, evict func([]incomingBlock) int) {
	for i, old := range q.list {
		if old.id() != a.id() {
			continue
		}
		if old.body != nil || a.body == nil {
			return
		}
		q.removeAt(i)
		break
	}
	q.list = append(q.list, a)
	q.bytes += a.size()
	for len(q.list) > maxOrphans || q.bytes > maxOrphanBytes {
		q.removeAt(evict(q.list))
	}
}

func (q *blockQueue) find(id chain.Hash) (b incomingBlock, found bool) {
	i := slices.IndexFunc(q.list, func(a incomingBlock) bool { return a.id() == id })
	if i < 0 {
		return incomingBlock{}, false
	}
	return q.list[i], true
}

func (q *blockQueue) removeAt(i int) {
	q.bytes -= q.list[i].size()
	q.list = slices.Delete(q.list, i, i+1)
}

// takeMatching removes the matching blocks from the queue and returns them.
func (q *blockQueue) takeMatching(match func(incomingBlock) bool) (taken []incomingBlock) {
	q.list = slices.DeleteFunc(q.list, func(a incomingBlock) bool {
		if !match(a) {
			return false
		}
		taken = append(taken, a)
		q.bytes -= a.size()
		return true
	})
	return taken
}

// oldestOfBusiestPeer returns the index of the oldest block from the peer that sent the most blocks. A peer that
// floods the queue therefore evicts only its own blocks.
func oldestOfBusiestPeer(list []incomingBlock) int {
	count := map[Peer]int{}
	most := 0
	for _, a := range list {
		count[a.from]++
		most = max(most, count[a.from])
	}
	return slices.IndexFunc(list, func(a incomingBlock) bool { return count[a.from] == most })
}

// farthestInFuture returns the index of the block with the latest timestamp, which is evicted first. Blocks from
// honest miners are only slightly ahead of our clock.
func farthestInFuture(list []incomingBlock) int {
	last := 0
	for i, a := range list {
		if a.header().Time >= list[last].header().Time {
			last = i
		}
	}
	return last
}
