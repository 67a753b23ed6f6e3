package activitylog

import (
	"log/slog"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/ownblocks"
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

	commits   commits
	downloads map[chain.Hash]node.Peer // senders of downloaded blocks that are not stored yet
	poolSeq   uint64                   // number of the next change of the mempool
	reorgSeq  uint64                   // number of the next reorganisation
}

// commits describes the commits since the last call of Update.
type commits struct {
	stored   []tally // blocks that were stored for the first time, one in each tally
	restored tally   // blocks that were stored before, and have joined the best chain
	hasUndo  bool    // whether a block has left the best chain
}

// New returns a log that writes to the given logger.
func New(log *slog.Logger, names Names) *Log {
	return &Log{printer: newPrinter(log), names: names, downloads: map[chain.Hash]node.Peer{}}
}

// Start logs the tip, and skips the payments that the node has restored from disk.
func (l *Log) Start(v eventloop.View) {
	tip := v.Chain().Best()
	l.printer.log.Info("loaded the chain", "height", tip.Height, "id", tip.ID)
	l.poolSeq = v.Pool().Seq()
}

// Committed notes the blocks that a commit has stored or moved.
func (l *Log) Committed(steps []node.Step) {
	for i := range steps {
		switch step := &steps[i]; {
		case len(step.Bodies) == 0: // it marks a block as invalid
		case step.Undo:
			l.commits.hasUndo = true
		case len(step.Entries) > 0:
			l.commits.stored = append(l.commits.stored, blockOf(step))
		default:
			l.commits.restored.add(blockOf(step))
		}
	}
}

func blockOf(step *node.Step) tally {
	b := &step.Bodies[0]
	return tally{count: 1, kind: kind{isOnSide: step.Tip != b.ID()}, id: b.ID(), height: b.Block().Coinbase.Height, txs: len(b.Txs())}
}

// Update logs the effects of a call of the sync protocol, which has returned the given actions, and has changed the own
// blocks as given. It also logs the summaries that are due, so it must be called about once a second even if nothing
// happens.
func (l *Log) Update(t eventloop.Turn, actions []netsync.Action, own ownblocks.Changes) {
	p := l.printer
	now := time.Now()
	l.noteDownloads(actions)
	for _, b := range l.commits.stored {
		p.addBlock(now, l.withOrigin(t.View(), b, own))
	}
	l.addReorgs(t.View(), now)
	if !l.commits.hasUndo { // otherwise, the reorganisation's line has counted them
		p.addRestored(now, l.commits.restored)
	}
	p.addOwnMoves(now, own)
	l.commits = commits{stored: l.commits.stored[:0]}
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

// withOrigin marks an own block. To any other, it adds the peer from which it was downloaded or, failing that, the
// first one that announced it. In a sync, the headers come from one peer, and the blocks from several.
func (l *Log) withOrigin(v eventloop.View, b tally, own ownblocks.Changes) tally {
	from, isDownloaded := l.downloads[b.id]
	delete(l.downloads, b.id)
	if origin, ok := own.Stored[b.id]; ok {
		b.isOwn = true
		b.worker = origin.Worker
	} else if isDownloaded {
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
