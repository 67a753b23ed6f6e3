// Package notekeeper keeps the note of package chainnote up to date while a database is open for writing. Every program
// that adds blocks to a data directory uses it.
package notekeeper

import (
	"context"
	"log/slog"
	"time"

	"cairn/chain"
	"cairn/internal/chainnote"
	"cairn/store"
)

// noteEvery is the shortest time between two updates of a running node's note.
const noteEvery = time.Second

// Owner is the part of a localnode.Node that relates a data directory to the user's others.
type Owner interface {
	IsInClass(chainnote.Note) bool // reports whether the node, with the given note, belongs to a class
	HasOthers() bool               // reports whether the user has other nodes
	AnnounceChange()               // makes the user's running nodes read the note
}

// unlisted is the owner of a directory whose program does not know the user's nodes.
type unlisted struct{}

func (unlisted) IsInClass(n chainnote.Note) bool { return n.Class }
func (unlisted) HasOthers() bool                 { return true }
func (unlisted) AnnounceChange()                 {}

// Config configures a Keeper.
type Config struct {
	Dir        string       // data directory
	Owner      Owner        // may be nil
	MakesClass bool         // whether this start makes the chain that of a class
	Log        *slog.Logger // nil disables logging
}

// A Keeper keeps one note. It is not safe for concurrent use.
type Keeper struct {
	cfg  Config
	db   *store.Badger
	last chainnote.Note // as last written

	isBehind bool // whether the last read or write has failed
}

// newKeeper writes nothing. A chain that has been a class's remains so, whatever the flags of this start, because its
// node still finds the class in its address book.
func newKeeper(cfg Config, db *store.Badger) (*Keeper, error) {
	if cfg.Owner == nil {
		cfg.Owner = unlisted{}
	}
	k := &Keeper{cfg: cfg, db: db}
	before, _ := chainnote.Read(cfg.Dir)
	note, err := k.read()
	k.last = note
	k.last.Class = cfg.MakesClass || note.Height > 0 && cfg.Owner.IsInClass(before)
	return k, err
}

// Open notes that a chain may grow, and so must be called before a block is added.
func Open(cfg Config, db *store.Badger) *Keeper {
	k, _ := newKeeper(cfg, db) // the caller reports a database that cannot be read
	k.write(k.last)
	return k
}

// read returns the last note with the present best chain.
func (k *Keeper) read() (note chainnote.Note, err error) {
	r, err := k.db.Reader()
	if err != nil {
		return note, err
	}
	defer r.Close()
	tip, err := r.Tip()
	if err != nil {
		return note, err
	}
	note, err = chainnote.Of(tip.State, r.At)
	note.Class, note.Mining = k.last.Class, k.last.Mining
	return note, err
}

func (k *Keeper) write(note chainnote.Note) {
	err := note.Write(k.cfg.Dir)
	k.report(err)
	k.isBehind = err != nil
	k.cfg.Owner.AnnounceChange()
}

// Follow updates the note until ctx ends. moved is the method of a daemon, which must not be closed before that.
func (k *Keeper) Follow(ctx context.Context, moved func() <-chan struct{}) {
	for running := true; running; {
		next := moved()
		k.update()
		pause := noteEvery
		if k.last.Height == 0 && !k.isBehind { // the user's next command may already need block 1
			pause = 0
		}
		running = waitFor(ctx, time.After(pause)) && (k.isBehind || waitFor(ctx, next))
	}
}

func (k *Keeper) update() {
	note, err := k.read()
	if err == nil && (note != k.last || k.isBehind) {
		err = note.Update(k.cfg.Dir)
	}
	k.report(err)
	if k.isBehind = err != nil; k.isBehind {
		return
	}
	if note.First != k.last.First { // it decides which nodes may connect
		k.cfg.Owner.AnnounceChange()
	}
	k.last = note
}

// waitFor reports whether an event has happened before ctx ended.
func waitFor[T any](ctx context.Context, event <-chan T) bool {
	select {
	case <-ctx.Done():
		return false
	case <-event:
		return true
	}
}

// SetMining records for Close whether the node's miner is on.
func (k *Keeper) SetMining(on bool) { k.last.Mining = on }

// Close notes the chain with which the node stops. The database must still be open, so that no other process has it.
func (k *Keeper) Close() {
	note, err := k.read()
	pending, _ := store.ReadPendingReorg(k.db) // read has failed too
	if err != nil || pending != nil {
		return // the note stays a lower bound; in a long reorganisation, the next start chooses the chain
	}
	if k.cfg.Owner.HasOthers() { // a node that is created later learns the blocks from this one
		k.report(chainnote.WriteIDs(k.cfg.Dir, note.Height, k.db.At))
	}
	k.write(stopped(note))
}

func stopped(note chainnote.Note) chainnote.Note {
	note.Stopped, note.StoppedAt = true, chain.Time(time.Now().UnixMilli())
	return note
}

func (k *Keeper) report(err error) {
	if err != nil && k.cfg.Log != nil {
		k.cfg.Log.Debug("your other nodes cannot see this node's chain", "err", err)
	}
}
