package daemon

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/reorglog"
	"cairn/daemon/internal/savedpool"
	"cairn/daemon/recorder"
	"cairn/node"
	"cairn/store"
)

// offlineNode consists of those parts of a daemon that a reorganisation changes: the node, its saved payments, and its
// records of reorganisations. It writes them as a daemon does, so the next start also recovers from a crash.
type offlineNode struct {
	store  Store
	log    *slog.Logger
	loop   *eventloop.Loop
	saver  *savedpool.Saver
	reorgs *reorglog.Log
}

// offlinePeer is the sender of the saved payments that are not the user's.
const offlinePeer node.Peer = "offline"

// runOffline starts the node of a stopped daemon, lets move change its tip, and saves the consequences.
func runOffline(now chain.Time, c node.Config, s Store, move func(*node.Node) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	life, stop := context.WithCancel(context.Background())
	defer stop()
	o := &offlineNode{store: nonWaitingStore{s}, log: slog.New(slog.DiscardHandler)}
	if err := o.open(life, now, c); err != nil {
		return err
	}
	running.Go(o.loop.Run)
	return o.moveTip(now, move)
}

func (o *offlineNode) open(life context.Context, now chain.Time, c node.Config) error {
	o.loop = eventloop.New(life, eventloop.Config{
		Store: o.store, Clock: func() time.Time { return time.UnixMilli(int64(now)) }, CheckDiskSpace: func() error { return nil },
		Closing: life.Done(), Committed: func(time.Time) {}, Stored: func([]node.Step) {}, Record: (*recorder.Recorder)(nil), Log: o.log,
		Fail: func(error) {}, // moveTip returns the error
	})
	o.saver = savedpool.New(life, savedpool.Config{
		Params: c.Params, Store: o.store, Loop: o.loop, Resubmit: func(chain.CheckedTx) {}, Log: o.log,
		Conflicts: conflicts.NewFinder(c.Params, o.loop, func(eventloop.View) []chain.Hash { return nil }),
	})
	return o.loop.Open(eventloop.Machines{Node: c, Restore: o.restore, Checkpoint: o.checkpoint})
}

func (o *offlineNode) restore(t eventloop.Turn) (err error) {
	if err := o.saver.Load(t, offlinePeer); err != nil {
		return err
	}
	o.reorgs, err = reorglog.Open(t, o.loop, o.store, o.log)
	return err
}

func (o *offlineNode) checkpoint(t eventloop.Turn) {
	o.reorgs.Checkpoint(t)
	o.saver.Checkpoint(t)
}

// moveTip saves the mempool only after a reorganisation, because it lacks the saved payments whose coins are in blocks
// that have yet to be added.
func (o *offlineNode) moveTip(now chain.Time, move func(*node.Node) error) (err error) {
	var reorganised bool
	stopped := o.loop.Do(func(t eventloop.Turn) {
		if _, err = t.Node().Tick(now); err == nil { // a starting node leaves a long reorganisation to its first tick
			err = move(t.Node())
		}
		o.reorgs.Write(o.reorgs.Collect(t))
		reorganised = t.Node().ReorgStats().Count > 0
	})
	if err = cmp.Or(stopped, err); err != nil || !reorganised {
		return err
	}
	return o.saver.Flush()
}

// nonWaitingStore hides the type of a *store.FullError, so that the event loop fails instead of waiting for disk space.
type nonWaitingStore struct{ Store }

func (s nonWaitingStore) Commit(steps ...node.Step) error {
	return hideFullError(s.Store.Commit(steps...))
}

func (s nonWaitingStore) Put(name string, value []byte) error {
	return hideFullError(s.Store.Put(name, value))
}

func hideFullError(err error) error {
	if errors.As(err, new(*store.FullError)) {
		return errors.New(err.Error())
	}
	return err
}
