package judge

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// Trace combines the histories of a run into one timeline, from which the web page draws the run. Times are in Unix
// milliseconds. Fields that refer to a node or block contain its index in Nodes or Blocks.
type Trace struct {
	Params   *chain.Params
	Plan     *scenario.Scenario // the scenario; nil if the histories are not from a lab
	Zero     int64              // start of the scenario
	End      int64
	Nodes    []TracedNode
	Blocks   []TracedBlock // the genesis block, followed by all other blocks in the order in which they were found
	Moves    []Move        // changes of the nodes' tips, sorted by time
	Payments []Payment     // payments in mempools and blocks, sorted by time
	Events   []Event       // events that the lab executed, sorted by time
	Cuts     []Event
	Finality []FinalityChange // sorted by node, and then by time
}

// FinalityChange is a node's record of a final block, a stall, a conflict or a conviction.
type FinalityChange struct {
	history.Entry
	Node int
}

// TracedNode is a node in a Trace.
type TracedNode struct {
	Name    string
	Address chain.Address // address that receives the rewards for the node's blocks; zero if unknown
	Up      bool          // whether the node is running at the end of the run
}

// TracedBlock is a block on any branch.
type TracedBlock struct {
	ID     chain.Hash
	Prev   chain.Hash
	Height uint64
	Found  int64        // when the first node stored the block
	Finder int          // index of the node that found the block; −1 if unknown
	Best   bool         // whether the block is on the best chain at the end of the run
	Bits   chain.Bits   // the block's target
	Reward chain.Amount // subsidy and fees that the coinbase pays
	Txs    []chain.Hash
	Taken  []Arrival // when each node stored the block

	Invalid error // the rule that the block or one of its ancestors breaks; nil if it is valid

	BestIfPublished bool // like Best, if the Byzantine nodes published the branches that they withhold at the end
}

// Arrival says when a node stored a block, or accepted a payment.
type Arrival struct {
	Node int
	Time int64
}

// Move says that a node changed its tip or went down.
type Move struct {
	Time  int64
	Node  int
	Block int // index of the new tip; −1 if the node went down
}

// Payment is a payment that was in the mempool of a node or in a block.
type Payment struct {
	Tx    *chain.Tx
	ID    chain.Hash
	Name  string // name of the payment in the scenario; empty if it has none
	Probe bool   // whether the lab submitted the payment to measure the availability of a node
	Seen  int64  // when the first node accepted the payment
	Via   int    // index of the node to which the payment was submitted; −1 if unknown
	From  int    // index of the node whose coins the payment spends; −1 if unknown
	Taken []Arrival

	Rewards [][]chain.Hash // for each block reward that the payment spends, the blocks that contain the reward
}

// Event is an event that the lab executed. Text is its line in the scenario. Until is when its effect ended; it is
// only set for partitions.
type Event struct {
	Time, Until int64
	Text        string
}

// Trace returns the timeline of the run.
func (r *Report) Trace() *Trace {
	j := r.judge
	t := &Trace{Params: j.tree.params, Plan: j.plan, Zero: j.zero, End: j.end}
	for _, n := range j.nodes {
		t.Nodes = append(t.Nodes, TracedNode{Name: n.name, Address: n.address, Up: n.runningAt(j.end)})
	}
	places := j.addBlocksToTrace(t)
	for i, n := range j.nodes {
		t.Moves = append(t.Moves, n.tipChangesForTrace(i, places)...)
		for _, r := range n.list {
			switch r.Kind {
			case history.Final, history.Stall, history.Conflict, history.Convicted:
				t.Finality = append(t.Finality, FinalityChange{r, i})
			}
		}
	}
	slices.SortStableFunc(t.Moves, func(a, b Move) int { return cmp.Compare(a.Time, b.Time) })
	j.addPaymentsToTrace(t)
	for _, e := range j.events {
		t.Events = append(t.Events, Event{Time: e.time, Text: e.Text})
	}
	for _, c := range j.cuts {
		t.Cuts = append(t.Cuts, Event{Time: c.from, Until: c.to, Text: c.event.Text})
	}
	return t
}

func (j *Judge) addBlocksToTrace(t *Trace) map[*block]int {
	list := slices.DeleteFunc(slices.Concat([]*block{j.tree.genesis}, j.tree.found), func(b *block) bool { return !b.reachesGenesis() })
	best := j.bestTipAt(j.end)
	published := best
	for _, n := range j.nodes {
		if tip := j.withheldTip(n, j.end); tip != nil && tip.state.Beats(published.state) {
			published = tip
		}
	}
	places := map[*block]int{}
	for i, b := range list {
		places[b] = i
		t.Blocks = append(t.Blocks, TracedBlock{
			ID: b.id, Prev: b.header.Prev, Height: b.height, Found: b.found, Finder: j.finderIndex(b),
			Best: best.branchContains(b), Bits: b.header.Bits, Reward: b.reward, Txs: b.txs, BestIfPublished: published.branchContains(b),
			Invalid: b.invalid,
		})
	}
	t.Blocks[0].Found = int64(j.tree.genesis.header.Time) * 1000
	for i, n := range j.nodes {
		for b, at := range n.storedBlocks(j.tree) {
			taken := &t.Blocks[places[b]].Taken
			*taken = append(*taken, Arrival{i, at})
		}
	}
	return places
}

// tipChangesForTrace returns the changes of the node's tip, and the times at which the lab stopped the node. place is
// the node's index in Trace.Nodes.
func (n *node) tipChangesForTrace(place int, blocks map[*block]int) (moves []Move) {
	for _, t := range n.tips {
		moves = append(moves, Move{t.time, place, blocks[t.block]})
	}
	for _, s := range n.process {
		if s.value == scenario.Stopped {
			moves = append(moves, Move{s.from, place, -1})
		}
	}
	return moves
}

// addPaymentsToTrace adds to t all payments that were in a mempool or in a block.
func (j *Judge) addPaymentsToTrace(t *Trace) {
	found := map[chain.Hash]*Payment{}
	see := func(tx *chain.Tx, at int64) *Payment {
		id := tx.ID()
		if found[id] == nil {
			found[id] = &Payment{Tx: tx, ID: id, Seen: at, Via: -1, From: -1, Rewards: j.tree.spentRewards(id)}
		}
		found[id].Seen = min(found[id].Seen, at)
		return found[id]
	}
	for _, n := range j.nodes {
		for _, r := range n.list {
			if r.Kind != history.Pool || len(r.Raw) == 0 {
				continue
			}
			if tx, err := chain.DecodeTx(r.Raw); err == nil {
				see(tx, r.Time)
			}
		}
	}
	for _, b := range j.tree.blocks {
		if body, err := chain.DecodeBlock(b.raw); err == nil && b.reachesGenesis() {
			for _, tx := range body.Txs {
				see(tx, b.found)
			}
		}
	}
	places := map[string]int{}
	for i, n := range j.nodes {
		places[n.name] = i
	}
	place := func(name string) int {
		if i, known := places[name]; known {
			return i
		}
		return -1
	}
	for _, r := range j.lab.list {
		if r.Kind != history.Pay || r.ID == nil || found[*r.ID] == nil {
			continue
		}
		p := found[*r.ID]
		p.Name, p.Probe, p.Seen = r.Name, r.Probe, min(p.Seen, r.Time)
		p.Via, p.From = place(r.Via), place(r.From)
	}
	for i, n := range j.nodes {
		for _, r := range n.list {
			if r.Kind == history.Pool && r.Why == "added" && r.ID != nil && found[*r.ID] != nil {
				found[*r.ID].Taken = append(found[*r.ID].Taken, Arrival{i, r.Time})
			}
		}
	}
	for _, p := range found {
		t.Payments = append(t.Payments, *p)
	}
	slices.SortFunc(t.Payments, func(a, b Payment) int { return cmp.Or(cmp.Compare(a.Seen, b.Seen), a.ID.Compare(b.ID)) })
}
