package activitylog

import (
	"cmp"
	"log/slog"
	"slices"
	"time"

	"cairn/daemon/internal/ownblocks"
	"cairn/node"
	"cairn/p2p"
)

// A printer decides which lines the log gets. It queues them until print is called, because the names of their senders
// are too costly to look up for each block of a sync. Payments and each kind of block have separate throttles, so that
// a load of one hides none of the others.
type printer struct {
	log      *slog.Logger
	blocks   []*stream // one for each kind
	payments throttle
	lines    []line
}

// A stream holds back the blocks of one kind.
type stream struct {
	kind
	throttle
	sync summary // downloaded blocks, until the sync ends
}

type line struct {
	message string
	attrs   []any
	senders []node.Peer // empty if they are unknown, or if the message implies them
}

func newPrinter(log *slog.Logger) *printer {
	p := &printer{log: log, payments: newThrottle()}
	// This is the order in which a fork has them: our branch, the other one, and the block with which that wins.
	for _, k := range []kind{{isOwn: true}, {isOwn: true, isOnSide: true}, {isOnSide: true}, {}} {
		p.blocks = append(p.blocks, &stream{kind: k, throttle: newThrottle()})
	}
	return p
}

func (p *printer) addBlock(now time.Time, b tally) {
	s := p.blocks[slices.IndexFunc(p.blocks, func(s *stream) bool { return s.kind == b.kind })]
	if b.downloaded > 0 {
		s.sync.add(now, b)
		return
	}
	for _, earlier := range p.blocks {
		p.endSync(now, earlier)
	}
	if s.admit(now, b) {
		p.queue(b, blockLine)
	}
}

// endSync treats the downloaded blocks as one item, so that a flood of short syncs is summed up too.
func (p *printer) endSync(now time.Time, s *stream) {
	if blocks := s.sync.take(); blocks.count > 0 && s.admit(now, blocks) {
		p.queue(blocks, blockLine)
	}
}

func (p *printer) addPayment(now time.Time, tx tally) {
	if p.payments.admit(now, tx) {
		p.queue(tx, paymentLine)
	}
}

func (p *printer) addReorg(now time.Time, r *node.Reorg) {
	p.addMove(now, "switched to another branch", "undone", r.Depth(), "applied", r.Length(), "above", r.Fork.Height)
}

// addRestored adds stored blocks that have joined the best chain without a reorganisation.
func (p *printer) addRestored(now time.Time, blocks tally) {
	if blocks.count > 0 {
		p.addMove(now, "restored blocks", "count", blocks.count, "height", blocks.height)
	}
}

func (p *printer) addOwnMoves(now time.Time, own ownblocks.Changes) {
	if own.Undone > 0 {
		p.addMove(now, "own blocks went stale", "count", own.Undone)
	}
	if own.Restored > 0 {
		p.addMove(now, "own blocks are no longer stale", "count", own.Restored)
	}
}

// addMove adds a line about blocks that have joined or left the best chain, after the lines about their arrival.
func (p *printer) addMove(now time.Time, message string, attrs ...any) {
	p.addBlockSummaries(now)
	p.lines = append(p.lines, line{message: message, attrs: attrs})
}

func (p *printer) addDueSummaries(now time.Time, isSyncing func() bool) {
	p.queue(p.payments.takeDue(now), paymentLine)
	for _, s := range p.blocks {
		if s.sync.sum.count > 0 && (s.sync.isDue(now) || !isSyncing()) {
			p.endSync(now, s)
		}
		p.queue(s.takeDue(now), blockLine)
	}
}

func (p *printer) addAllSummaries(now time.Time) {
	p.queue(p.payments.held.take(), paymentLine)
	p.addBlockSummaries(now)
}

func (p *printer) addBlockSummaries(now time.Time) {
	for _, s := range p.blocks {
		p.endSync(now, s)
		p.queue(s.held.take(), blockLine)
	}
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
	l := line{blockMessage(t), []any{"count", t.count, "height", t.height}, t.senders}
	if t.count == 1 {
		l.attrs = []any{"height", t.height, "id", t.id}
		if !t.isOnSide {
			l.attrs = append(l.attrs, "txs", t.txs)
		}
	}
	if t.worker != "" {
		l.attrs = append(l.attrs, "worker", t.worker)
	}
	return l
}

func blockMessage(t tally) string {
	one, several := "new block", "new blocks"
	switch {
	case t.isOwn && t.isOnSide:
		one, several = "found a stale block", "found stale blocks"
	case t.isOwn:
		one, several = "found a block", "found blocks"
	case t.isOnSide:
		one, several = "block on a side branch", "blocks on a side branch"
	case t.downloaded == t.count:
		several = "synced blocks"
	}
	if t.count == 1 {
		return one
	}
	return several
}
