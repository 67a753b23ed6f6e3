package activitylog

import (
	"cmp"
	"log/slog"
	"time"

	"cairn/node"
	"cairn/p2p"
)

// A printer decides which lines the log gets. It queues them until print is called, because the names of their senders
// are too costly to look up for each block of a sync. Blocks and payments have separate throttles, so that a load of
// payments hides no block.
type printer struct {
	log      *slog.Logger
	sync     summary // downloaded blocks, until the sync ends
	blocks   throttle
	payments throttle
	lines    []line
}

type line struct {
	message string
	attrs   []any
	senders []node.Peer // empty if they are unknown, or if the message implies them
}

func newPrinter(log *slog.Logger) *printer {
	return &printer{log: log, blocks: newThrottle(), payments: newThrottle()}
}

func (p *printer) addBlock(now time.Time, b tally) {
	if b.downloaded > 0 {
		p.sync.add(now, b)
		return
	}
	p.endSync(now)
	if p.blocks.admit(now, b) {
		p.queue(b, blockLine)
	}
}

// endSync treats the downloaded blocks as one item, so that a flood of short syncs is summed up too.
func (p *printer) endSync(now time.Time) {
	if blocks := p.sync.take(); blocks.count > 0 && p.blocks.admit(now, blocks) {
		p.queue(blocks, blockLine)
	}
}

func (p *printer) addPayment(now time.Time, tx tally) {
	if p.payments.admit(now, tx) {
		p.queue(tx, paymentLine)
	}
}

// addReorg adds a reorganisation, after the blocks that have led to it.
func (p *printer) addReorg(now time.Time, r *node.Reorg) {
	p.endSync(now)
	p.queue(p.blocks.held.take(), blockLine)
	attrs := []any{"undone", r.Depth(), "applied", r.Length(), "above", r.Fork.Height}
	p.lines = append(p.lines, line{message: "switched to another branch", attrs: attrs})
}

func (p *printer) addDueSummaries(now time.Time, isSyncing func() bool) {
	if p.sync.sum.count > 0 && (p.sync.isDue(now) || !isSyncing()) {
		p.endSync(now)
	}
	p.queue(p.payments.takeDue(now), paymentLine)
	p.queue(p.blocks.takeDue(now), blockLine)
}

func (p *printer) addAllSummaries(now time.Time) {
	p.endSync(now)
	p.queue(p.payments.held.take(), paymentLine)
	p.queue(p.blocks.held.take(), blockLine)
}

// queue adds the line for a tally, unless that is empty.
func (p *printer) queue(t tally, describe func(tally) line) {
	if t.count > 0 {
		p.lines = append(p.lines, describe(t))
	}
}

func (p *printer) hasLines() bool { return len(p.lines) > 0 }

// print logs the queued lines, given the names of nodes by their ids.
func (p *printer) print(names map[string]string) {
	for _, l := range p.lines {
		p.log.Info(l.message, append(l.attrs, senderAttrs(l.senders, names)...)...)
	}
	p.lines = nil
}

// senderAttrs describes the senders. Only a peer has the key "from", so no name can pose as the node's own user.
func senderAttrs(senders []node.Peer, names map[string]string) []any {
	switch {
	case len(senders) == 0:
		return nil
	case len(senders) > 1:
		return []any{"senders", len(senders)}
	case senders[0] == node.Self:
		return []any{"via", "rpc"}
	}
	id := p2p.Name(senders[0])
	return []any{"from", cmp.Or(names[id], id)}
}

func paymentLine(t tally) line {
	if t.count > 1 {
		return line{"new payments", []any{"count", t.count}, t.senders}
	}
	return line{"new payment", []any{"id", t.id}, t.senders}
}

func blockLine(t tally) line {
	switch {
	case t.count > 1:
		return blocksLine(t)
	case t.isOwn():
		return line{"found a block", []any{"height", t.height, "id", t.id.Short(), "txs", t.txs}, nil}
	case t.isOnSide():
		return line{"block on a side branch", []any{"height", t.height, "id", t.id}, t.senders}
	}
	return line{"new block", []any{"height", t.height, "id", t.id, "txs", t.txs}, t.senders}
}

func blocksLine(t tally) line {
	attrs := []any{"count", t.count, "height", t.height}
	switch {
	case t.isOwn():
		return line{"found blocks", attrs, nil}
	case t.isOnSide():
		return line{"blocks on a side branch", attrs, t.senders}
	case t.downloaded == t.count:
		return line{"synced blocks", attrs, t.senders}
	}
	return line{"new blocks", attrs, t.senders}
}
