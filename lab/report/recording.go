package report

import (
	"encoding/json"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/rpc"
)

// These limits keep a report small enough for any browser. If a run is too long, the report omits its beginning.
const (
	maxBytes    = 6 << 20
	maxPayments = 300
	riskDepth   = 60
)

// recording is the data that the page in a report draws. On a node, the page gets its data from the node instead (see
// web/src/sources/replaySource.ts).
type recording struct {
	Timeline rpc.Timeline   `json:"timeline"`
	Txs      []payment      `json:"txs"`
	Answers  map[string]any `json:"answers"`
	Run      run            `json:"run"`
}

type payment struct {
	rpc.TxDepths
	Tx   *rpc.Tx    `json:"tx"`
	Via  int        `json:"via"`  // index of the node to which the payment was submitted
	Took [][2]int64 `json:"took"` // for each other node that received the payment, its index and the time

	Rewards [][]chain.Hash `json:"rewards,omitempty"` // see judge.Payment
}

// run is the part of a recording that no single node knows, such as exact times, and how each block spread from
// node to node.
type run struct {
	summary
	Zero    int64   `json:"zero"`
	Left    int     `json:"left_out"` // number of nodes that the page does not draw
	Best    int     `json:"blocks"`   // number of blocks on the best chain
	Others  string  `json:"others"`   // one sentence about the nodes whose scores are omitted; "" if there are none
	Cuts    []event `json:"cuts"`
	Events  []event `json:"events"`
	Finders []int   `json:"finders"` // for each block, the index of the node that found it; −1 if the node is unknown or not drawn
	// for each block, the expected number of hashes that it took, so that the page can compare branches
	Works   []float64             `json:"works"`
	Counts  []int                 `json:"counts"`            // for each block, the number of all its payments
	Invalid map[chain.Hash]string `json:"invalid,omitempty"` // for each invalid block, the rule that it breaks
	// arrivals of blocks at nodes, each with the number of the block, the index of the node and the time
	Took [][3]int64 `json:"took,omitempty"`

	TimeToConfirm string `json:"time_to_confirm,omitempty"` // see judge.Tally.TimeToConfirm

	Validators []string         `json:"validators,omitempty"`
	Finality   []finalityChange `json:"finality,omitempty"`
}

// finalityChange contains the fields of a node's record about finality.
type finalityChange struct {
	At     int64        `json:"at"`
	Node   int          `json:"node"`
	Kind   history.Kind `json:"kind"`
	Block  *chain.Hash  `json:"hash,omitempty"`
	Height uint64       `json:"height,omitempty"`
	Who    string       `json:"who,omitempty"`
	Why    string       `json:"why,omitempty"`
}

type event struct {
	At    int64  `json:"at"`
	Until int64  `json:"until,omitempty"`
	Text  string `json:"text"`
}

// draw returns the recording of a run as JSON. If it would exceed maxBytes, draw omits the beginning of the run.
func draw(t *judge.Trace, about summary, timeToConfirm string) ([]byte, error) {
	all := len(t.Nodes)
	brief := about.Summarise()
	t = selectNodes(t, brief.Scores)
	short := about.Short // abbreviates long lists of node names
	about.Report = brief.Report
	for from := int64(0); ; {
		r := record(t, about, short, from)
		r.Run.Left, r.Run.Best, r.Run.Others = all-len(t.Nodes), brief.Blocks, brief.Others
		r.Run.TimeToConfirm = timeToConfirm
		text, err := json.Marshal(r)
		if err != nil || len(text) <= maxBytes {
			return text, err
		}
		if from >= t.End {
			return nil, fmt.Errorf("the report would have %d bytes: the scenario is too long for a report", len(text))
		}
		from = max(from, t.Blocks[0].Found, t.Zero)
		from += (t.End - from + 1) / 2
	}
}

// record returns the recording of the part of a run that begins at the given time. The function short abbreviates the
// texts of events.
func record(t *judge.Trace, about summary, short func(string) string, from int64) *recording {
	r := &recording{
		Timeline: rpc.Timeline{
			Whole: true, Now: t.End, Labels: map[string]string{}, Blocks: []rpc.TimelineBlock{},
			Moves: []rpc.TimelineMove{}, Txs: []rpc.TimelineTx{},
		},
		Run: run{
			summary: about, Zero: t.Zero, Cuts: events(t.Cuts, short, from), Events: events(t.Events, short, from),
			Invalid: map[chain.Hash]string{},
		},
		Txs: []payment{},
	}
	for _, n := range t.Nodes {
		r.Timeline.Nodes = append(r.Timeline.Nodes,
			rpc.TimelineNode{ID: n.Name, Agent: "cairn(" + n.Name + ")", Connected: n.Up, Counted: true})
		if n.Address != (chain.Address{}) {
			r.Timeline.Labels[t.Params.FormatAddress(n.Address)] = n.Name
		}
	}
	places := r.addBlocks(t, from)
	r.addTipChanges(t, places, from)
	r.addPayments(t, from)
	r.addFinality(t, from)
	r.addRPCResponses(t)
	return r
}

func events(list []judge.Event, short func(string) string, from int64) []event {
	shown := []event{}
	for _, e := range list {
		if max(e.Time, e.Until) >= from {
			shown = append(shown, event{e.Time, e.Until, short(e.Text)})
		}
	}
	return shown
}

// addBlocks adds blocks to the recording, which begins at the given time: the blocks that were found since then, and
// older ones that were a node's tip at that time. It returns the number of each block in the recording, by its index
// in t.Blocks.
func (r *recording) addBlocks(t *judge.Trace, from int64) map[int]int64 {
	places := map[int]int64{}
	stood := tipsAt(t, from)
	for i := range t.Blocks {
		b := &t.Blocks[i]
		if b.Found < from && !slices.Contains(stood, i) {
			continue
		}
		places[i] = int64(len(r.Timeline.Blocks))
		r.Timeline.Blocks = append(r.Timeline.Blocks,
			rpc.TimelineBlock{ID: b.ID, Prev: b.Prev, Height: b.Height, Time: uint32(b.Found / 1000), Seen: b.Found})
		r.Run.Finders = append(r.Run.Finders, b.Finder)
		r.Run.Counts = append(r.Run.Counts, len(b.Txs))
		work, _ := b.Bits.Work().Big().Float64() // rounding does not matter
		r.Run.Works = append(r.Run.Works, work)
		if b.Invalid != nil {
			r.Run.Invalid[b.ID] = b.Invalid.Error()
		}
		for _, a := range b.Taken {
			if a.Node != b.Finder && a.Time >= from {
				r.Run.Took = append(r.Run.Took, [3]int64{places[i], int64(a.Node), a.Time})
			}
		}
	}
	return places
}

// tipsAt returns, for each node, the index of the block that was its tip at the given time, or −1 if it had none.
func tipsAt(t *judge.Trace, at int64) []int {
	stood := slices.Repeat([]int{-1}, len(t.Nodes))
	for _, m := range t.Moves {
		if m.Time < at {
			stood[m.Node] = m.Block
		}
	}
	return stood
}

func (r *recording) addTipChanges(t *judge.Trace, places map[int]int64, from int64) {
	add := func(at int64, node, block int) {
		number, known := places[block]
		if !known {
			number = -1
		}
		r.Timeline.Moves = append(r.Timeline.Moves, rpc.TimelineMove{at, int64(node), number})
	}
	if from > 0 {
		for node, block := range tipsAt(t, from) {
			add(from, node, block)
		}
	}
	for _, m := range t.Moves {
		if m.Time >= from {
			add(m.Time, m.Node, m.Block)
		}
	}
}

// addPayments adds up to maxPayments payments to the recording. Payments that have a name or are double-spent take
// precedence. It omits the payments that the lab makes during a partition to measure availability,
// because the table of partitions contains their number.
func (r *recording) addPayments(t *judge.Trace, from int64) {
	spent := map[chain.OutPoint]int{}
	for i := range t.Payments {
		for k := range t.Payments[i].Tx.Inputs {
			spent[t.Payments[i].Tx.Inputs[k].Prev]++
		}
	}
	var first, others []*judge.Payment
	for i := range t.Payments {
		p := &t.Payments[i]
		rival := slices.ContainsFunc(p.Tx.Inputs, func(in chain.Input) bool { return spent[in.Prev] > 1 })
		switch {
		case p.Name != "" || rival:
			first = append(first, p)
		case !p.Probe && p.Seen >= from:
			others = append(others, p)
		}
	}
	chosen := first[:min(maxPayments, len(first))]
	chosen = append(chosen[:len(chosen):len(chosen)], others[:min(maxPayments-len(chosen), len(others))]...)
	slices.SortStableFunc(chosen, func(a, b *judge.Payment) int { return int(a.Seen - b.Seen) })
	holds := map[chain.Hash][]chain.Hash{}
	for i := range t.Blocks {
		for _, id := range t.Blocks[i].Txs {
			holds[id] = append(holds[id], t.Blocks[i].ID)
		}
	}
	for _, p := range chosen {
		if p.From >= 0 { // label the address that made the payment with the name of its node
			r.Timeline.Labels[t.Params.FormatAddress(p.Tx.Inputs[0].Owner)] = t.Nodes[p.From].Name
		}
		r.Timeline.Txs = append(r.Timeline.Txs, rpc.TimelineTx{ID: p.ID, Seen: p.Seen})
		r.Txs = append(r.Txs, paid(t, p, holds[p.ID]))
	}
}

func paid(t *judge.Trace, p *judge.Payment, blocks []chain.Hash) payment {
	shown := payment{
		TxDepths: rpc.TxDepths{ID: p.ID, Seen: p.Seen, Blocks: blocks}, Tx: rpc.Describe(t.Params, p.Tx),
		Via: p.Via, Took: [][2]int64{}, Rewards: p.Rewards,
	}
	shown.Tx.Hex, shown.Tx.Blocks = nil, blocks
	for _, a := range p.Taken {
		if a.Node != p.Via {
			shown.Took = append(shown.Took, [2]int64{int64(a.Node), a.Time})
		}
	}
	return shown
}

// addFinality adds the validators, and the nodes' records about finality. Before the given time, it keeps only the
// last one of consecutive final blocks.
func (r *recording) addFinality(t *judge.Trace, from int64) {
	if t.Params.Validators == nil {
		return
	}
	for _, v := range t.Params.Validators.Members {
		r.Run.Validators = append(r.Run.Validators, v.Name)
	}
	for _, c := range t.Finality {
		change, list := finalityChange{c.Time, c.Node, c.Kind, c.ID, c.Height, c.Who, c.Why}, r.Run.Finality
		if n := len(list); n > 0 && c.Time < from && list[n-1].Node == c.Node && list[n-1].Kind == history.Final &&
			c.Kind == history.Final {
			list = list[:n-1]
		}
		r.Run.Finality = append(list, change)
	}
}

// addRPCResponses adds the responses to RPC calls that the page would otherwise send to a node.
func (r *recording) addRPCResponses(t *judge.Trace) {
	tip := new(judge.TracedBlock)
	for i := range t.Blocks {
		if b := &t.Blocks[i]; b.Best && b.Height >= tip.Height {
			tip = b
		}
	}
	r.Answers = map[string]any{
		"getstatus": map[string]any{
			"network": t.Params.Name, "version": r.Run.Version, "height": tip.Height, "tip": tip.ID, "warnings": []string{},
		},
		"getmininginfo":     map[string]any{},
		"getblockchaininfo": map[string]any{"spacing": t.Params.Spacing},
		"getrisk":           rpc.RiskCurves(riskDepth),
	}
}
