package reorglog

import (
	"log/slog"
	"slices"

	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/rpc"
)

// Store keeps the records.
type Store interface {
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
}

// A Log contains the node's recent reorganisations.
type Log struct {
	loop    *eventloop.Loop
	store   Store
	log     *slog.Logger
	records eventloop.Local[records]
}

// Open reads the records of earlier runs, and adds the reorganisations of the start, which have no events.
func Open(t eventloop.Turn, loop *eventloop.Loop, s Store, log *slog.Logger) (*Log, error) {
	l := &Log{loop: loop, store: s, log: log}
	if err := l.records.In(t.View()).load(s); err != nil {
		return nil, err
	}
	l.Write(l.Collect(t))
	return l, nil
}

// A Batch contains new reorganisations, whose records are not on disk yet.
type Batch struct {
	Reorgs      []node.Reorg
	gone, fresh []reorgRecord
}

// Collect records the reorganisations since the last call. The caller must pass the result to Write, before it
// publishes their events.
func (l *Log) Collect(t eventloop.Turn) (b Batch) {
	s := l.records.In(t.View())
	b.Reorgs, s.seq = t.Chain().Reorgs(s.seq)
	b.gone, b.fresh = s.addNew(b.Reorgs)
	return b
}

// Write warns of payments that the reorganisations have dropped, and writes their records to disk.
func (l *Log) Write(b Batch) {
	for _, r := range b.Reorgs {
		l.warnOfDropped(&r)
	}
	l.writeReorgs(b.gone, b.fresh)
}

// Checkpoint writes the reorganisations that Collect has not seen yet. After a crash, wallets find their undone
// payments through them.
func (l *Log) Checkpoint(t eventloop.Turn) {
	list := l.uncollected(t.View())
	_ = t.ServeLooksDuring(func() error {
		l.writeReorgs(list, list) // their slots may still contain older records
		return nil
	})
}

func (l *Log) uncollected(v eventloop.View) []reorgRecord {
	s := l.records.In(v)
	list, _ := v.Chain().Reorgs(s.seq)
	return s.preview(list)
}

// Records returns the reorganisations, oldest first, including those that Collect has not seen yet.
func (l *Log) Records() ([]rpc.ReorgRecord, error) {
	return eventloop.Read(l.loop, func(v eventloop.View) (list []rpc.ReorgRecord) {
		for _, r := range slices.Concat(l.records.In(v).list, l.uncollected(v)) {
			list = append(list, r.Reorg)
		}
		return list
	})
}

func (l *Log) warnOfDropped(r *node.Reorg) {
	if r.NoRoom > 0 {
		l.log.Warn("the old branch had more payments than the node can keep: `cairn wallet history` shows which of yours are undone",
			"dropped", r.NoRoom)
	}
}

// writeReorgs deletes old records from disk, and then writes new ones.
func (l *Log) writeReorgs(gone, fresh []reorgRecord) {
	for _, t := range gone {
		if err := t.deletePieces(l.store); err != nil {
			l.log.Warn("an old reorganisation was not deleted from disk", "err", err)
		}
	}
	for _, t := range fresh {
		if err := t.write(l.store); err != nil {
			l.log.Warn("a reorganisation was not written to disk", "err", err)
		}
	}
}
