package course

import (
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
)

// recorder records a node's history for the judge, from which the report is drawn.
type recorder struct {
	name    string
	tip     *block
	entries []history.Entry
	stored  map[*block]bool
}

func newRecorder(name string, genesis *block, now chain.Time) recorder {
	r := recorder{name: name, tip: genesis, stored: map[*block]bool{genesis: true}}
	r.appendEntry(now, &history.Record{Kind: history.Start, Version: history.Version, Node: name, Peer: name, Tip: &genesis.id})
	return r
}

func (r *recorder) appendEntry(now chain.Time, record *history.Record) {
	r.entries = append(r.entries, history.Entry{Time: int64(now), Record: record})
}

// recordBlock records a connected block and its ancestors.
func (r *recorder) recordBlock(b *block, now chain.Time) {
	if r.stored[b] {
		return
	}
	r.recordBlock(b.parent, now)
	r.stored[b] = true
	raw := b.raw
	if _, err := chain.DecodeBlock(raw); err != nil { // the judge would not draw the block, so give it only the header
		raw = (&chain.Block{Header: b.header, Coinbase: &chain.Coinbase{Height: b.state.Height}}).Bytes()
	}
	r.appendEntry(now, &history.Record{Kind: history.Block, ID: &b.id, Prev: &b.header.Prev, Raw: raw})
}

// recordNewTip records a new tip, which must be connected.
func (r *recorder) recordNewTip(to *block, now chain.Time) {
	if to == r.tip {
		return
	}
	record := &history.Record{Kind: history.Tip}
	_, undo, apply := fork(r.tip, to)
	for _, b := range slices.Backward(undo) {
		record.Undo = append(record.Undo, b.id)
	}
	r.recordBlock(to, now)
	for _, b := range apply {
		record.Apply = append(record.Apply, b.id)
	}
	r.tip = to
	r.appendEntry(now, record)
}
