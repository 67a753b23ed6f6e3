package judge

import (
	"cmp"
	"io"
	"iter"
	"math"
	"slices"
	"sort"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// records is the history of a node or of the lab, in the order in which it was written.
type records struct {
	list   []history.Entry
	sorted bool // whether the records are sorted by time, which is not the case if the clock was set back
}

func newRecords(list []history.Entry) records {
	return records{list, slices.IsSortedFunc(list, func(a, b history.Entry) int { return cmp.Compare(a.Time, b.Time) })}
}

// read appends the records of a history.
func (r *records) read(from io.Reader) error {
	return history.Read(from, func(line *history.Record) error {
		r.list = append(r.list, history.Entry{Time: line.Time, Record: line})
		return nil
	})
}

// within returns the records that were written during a period. If the records are not sorted by time, it
// returns all of them, so callers must check the time of each record.
func (r *records) within(s span) []history.Entry {
	if !r.sorted {
		return r.list
	}
	return partDuring(r.list, s, func(e history.Entry) int64 { return e.Time })
}

// ofKind yields the records of the given kind that were written during a period.
func (r *records) ofKind(kind history.Kind, s span) iter.Seq[history.Entry] {
	return func(yield func(history.Entry) bool) {
		for _, e := range r.within(s) {
			if e.Kind == kind && s.has(e.Time) && !yield(e) {
				return
			}
		}
	}
}

// node is a node of the network, with its history and the data derived from the histories.
type node struct {
	name       string
	address    chain.Address // address that receives the rewards for the node's blocks
	honest     bool          // whether the node followed the protocol during the whole run
	willReturn bool          // whether a planned event will still start or resume the node
	records
	nodeConditions

	tips         []tip
	finals       []tip  // blocks that became final on the node
	uptimes      []span // from each start to the last record before the next stop or crash
	overriddenAt int64  // when a user first chose a branch for the node by hand; math.MaxInt64 if never
}

func newNode(name string, list []history.Entry) *node {
	return &node{name: name, honest: true, records: records{list: list}, nodeConditions: newNodeConditions(1)}
}

// tip is a block that became the tip of a node's best chain, or that was the tip when the node started.
type tip struct {
	time  int64
	block *block
	undo  []*block // blocks that the node disconnected, newest first
	start bool
}

// readHistory derives tips, finals and uptimes from the node's records. The blocks in t must already be linked to their
// parents.
func (n *node) readHistory(t *tree) {
	n.overriddenAt = math.MaxInt64
	for _, r := range n.list {
		switch r.Kind {
		case history.Final:
			if b := t.blocks[*r.ID]; b.reachesGenesis() {
				n.finals = append(n.finals, tip{time: r.Time, block: b})
			}
		case history.Order:
			n.overriddenAt = min(n.overriddenAt, r.Time)
		case history.Start:
			n.uptimes = append(n.uptimes, span{from: r.Time})
			if r.Tip != nil {
				if b := t.blocks[*r.Tip]; b.reachesGenesis() {
					n.tips = append(n.tips, tip{time: r.Time, block: b, start: true})
				}
			}
		case history.Tip:
			n.addTipChange(t, r)
		}
		if len(n.uptimes) > 0 {
			l := &n.uptimes[len(n.uptimes)-1]
			l.to = max(l.to, r.Time)
		}
	}
}

func (n *node) addTipChange(t *tree, r history.Entry) {
	move := tip{time: r.Time}
	for _, id := range r.Undo {
		if b := t.blocks[id]; b.reachesGenesis() {
			move.undo, move.block = append(move.undo, b), b.parent
		}
	}
	if len(r.Apply) > 0 {
		move.block = t.blocks[r.Apply[len(r.Apply)-1]]
	}
	if move.block.reachesGenesis() {
		n.tips = append(n.tips, move)
	}
}

// tipAt returns the tip of the node's best chain at the given time, or nil if the time is before the node's first
// start.
func (n *node) tipAt(time int64) *block {
	if i := n.tipIndexAfter(time); i > 0 {
		return n.tips[i-1].block
	}
	return nil
}

// tipsDuring yields the tips that the node had during a period, each with its part of the period. It skips a tip that
// was replaced within the same millisecond.
func (n *node) tipsDuring(s span) iter.Seq2[span, *block] {
	return func(yield func(span, *block) bool) {
		for i := max(n.tipIndexAfter(s.from)-1, 0); i < len(n.tips) && n.tips[i].time < s.to; i++ {
			part := span{max(s.from, n.tips[i].time), s.to}
			if i+1 < len(n.tips) {
				part.to = min(s.to, n.tips[i+1].time)
			}
			if part.from < part.to && !yield(part, n.tips[i].block) {
				return
			}
		}
	}
}

func (n *node) tipIndexAfter(time int64) int {
	return sort.Search(len(n.tips), func(i int) bool { return n.tips[i].time > time })
}

// haltedAt reports whether the lab had stopped or paused the node at the given time, or had not started it yet.
func (n *node) haltedAt(time int64) bool { return n.process.at(time) != scenario.Running }

// runningAt reports whether the node had begun its history, and was not halted at the given time.
func (n *node) runningAt(time int64) bool {
	return !n.haltedAt(time) && len(n.uptimes) > 0 && n.uptimes[0].from <= time
}

// leftForGoodSince returns the time since which the node is halted and not expected to return, because no planned event
// will start or resume it. It returns math.MaxInt64 for a node that stays.
func (n *node) leftForGoodSince() int64 {
	if last := n.process.last(); last.value != scenario.Running && !n.willReturn {
		return last.from
	}
	return math.MaxInt64
}

func (n *node) goneAt(time int64) bool { return n.leftForGoodSince() <= time }

// blocksHeardOf yields the ids of the blocks that the node stored during a period, or that peers announced to it.
func (n *node) blocksHeardOf(s span) iter.Seq[chain.Hash] {
	return func(yield func(chain.Hash) bool) {
		for _, r := range n.within(s) {
			if (r.Kind == history.Block || r.Kind == history.Heard) && r.ID != nil && s.has(r.Time) && !yield(*r.ID) {
				return
			}
		}
	}
}

func remainingNodes(nodes []*node, time int64) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n.goneAt(time) })
}

// storedBlocks returns each block that the node stored, with the time at which the node stored it for the first time.
func (n *node) storedBlocks(t *tree) map[*block]int64 {
	times := map[*block]int64{}
	for _, r := range n.list {
		if r.Kind == history.Block && r.ID != nil {
			if b := t.blocks[*r.ID]; b.reachesGenesis() {
				if _, twice := times[b]; !twice {
					times[b] = r.Time
				}
			}
		}
	}
	return times
}

// preferHonest returns the honest ones of the given nodes or, if there are none, all of them.
func preferHonest(nodes []*node) []*node {
	if honest := slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return !n.honest }); len(honest) > 0 {
		return honest
	}
	return nodes
}
