package activitylog

import (
	"log/slog"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/p2p/netsync"
)

// maxDownloads limits Log.downloads, because a downloaded block may never be stored.
const maxDownloads = 1 << 14

// Names returns the names of nodes by their ids. It is called in the event loop.
type Names func(eventloop.View) map[string]string

// A Log follows a node's activity. Only the event loop may call its methods.
type Log struct {
	printer *printer
	names   Names

	stored    []tally                  // blocks that were stored since the last call of Update, one in each tally
	downloads map[chain.Hash]node.Peer // senders of downloaded blocks that are not stored yet
	poolSeq   uint64                   // number of the next change of the mempool
	reorgSeq  uint64                   // number of the next reorganisation
}

// New returns a log that writes to the given logger.
func New(log *slog.Logger, names Names) *Log {
	return &Log{printer: newPrinter(log), names: names, downloads: map[chain.Hash]node.Peer{}}
}

// Start skips the payments that the node has restored from disk.
func (l *Log) Start(v eventloop.View) { l.poolSeq = v.Pool().Seq() }

// Committed notes the blocks that a commit has stored for the first time.
func (l *Log) Committed(steps []node.Step) {
	for i := range steps {
		step := &steps[i]
		if len(step.Entries) == 0 || len(step.Bodies) == 0 { // the block was stored before, or is invalid
			continue
		}
		state := &step.Entries[0].State
		b := tally{count: 1, id: state.ID, height: state.Height, txs: len(step.Bodies[0].Txs())}
		if step.Tip != state.ID {
			b.side = 1
		}
		l.stored = append(l.stored, b)
	}
}

// Update logs the effects of a call of the sync protocol, which has returned the given actions. It also logs the
// summaries that are due, so it must be called about once a second even if nothing happens.
func (l *Log) Update(t eventloop.Turn, actions []netsync.Action) {
	p := l.printer
	now := time.Now()
	l.noteDownloads(actions)
	for _, b := range l.stored {
		p.addBlock(now, l.withSender(t.View(), b))
	}
	l.stored = l.stored[:0]
	l.addReorgs(t.View(), now)
	l.addPayments(t, now)
	p.addDueSummaries(now, func() bool {
		_, syncing := t.Node().Syncing()
		return syncing
	})
	l.print(t.View())
}

// Close logs the summaries that are not due yet.
func (l *Log) Close(v eventloop.View) {
	l.printer.addAllSummaries(time.Now())
	l.print(v)
}

func (l *Log) print(v eventloop.View) {
	if l.printer.hasLines() {
		l.printer.print(l.names(v))
	}
}

func (l *Log) noteDownloads(actions []netsync.Action) {
	for _, a := range actions {
		received, ok := a.(netsync.Received)
		if !ok {
			continue
		}
		if len(l.downloads) >= maxDownloads {
			clear(l.downloads)
		}
		for i := range received.Blocks {
			l.downloads[received.Blocks[i].ID()] = received.From
		}
	}
}

// withSender adds the peer from which a block was downloaded or, failing that, the first one that announced it. In a
// sync, the headers come from one peer, and the blocks from several.
func (l *Log) withSender(v eventloop.View, b tally) tally {
	if from, ok := l.downloads[b.id]; ok {
		delete(l.downloads, b.id)
		b.senders = []node.Peer{from}
		b.downloaded = 1
	} else if sight, ok := v.Chain().Sight(b.id); ok {
		b.senders = []node.Peer{sight.From}
	}
	return b
}

func (l *Log) addReorgs(v eventloop.View, now time.Time) {
	if v.Chain().ReorgStats().Count == l.reorgSeq {
		return
	}
	var reorgs []node.Reorg
	reorgs, l.reorgSeq = v.Chain().Reorgs(l.reorgSeq)
	for i := range reorgs {
		l.printer.addReorg(now, &reorgs[i])
	}
}

// addPayments adds the payments that the node has accepted for the first time. Others may return to the mempool, for
// example once their rival has left it.
func (l *Log) addPayments(t eventloop.Turn, now time.Time) {
	var changes []mempool.Change
	changes, l.poolSeq, _ = t.Node().Mempool().Since(l.poolSeq, 0)
	for i := range changes {
		c := &changes[i]
		if c.Reason != mempool.Added {
			continue
		}
		if sight, ok := t.Node().Sight(c.ID); ok && sight.Time == t.Now() {
			l.printer.addPayment(now, tally{count: 1, id: c.ID, senders: []node.Peer{sight.From}})
		}
	}
}
