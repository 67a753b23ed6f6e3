package daemon

import (
	"context"
	"errors"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/p2p/netsync"
)

// Answer returns the answer to a peer's request. It reads from disk outside the event loop, so the loop does not have
// to wait for the disk.
func (d *Daemon) Answer(ctx context.Context, from node.Peer, q node.Request) (node.Answer, error) {
	if txs, shared := d.blockTxsFromMemory(ctx, from, q); shared {
		return node.Answer{Txs: txs}, nil
	}
	var a node.Answer
	_, err := d.callInLoop(ctx, func(t eventloop.Turn) (_ []netsync.Action, err error) {
		a, err = t.Sync().Answer(t.Now(), from, q)
		return nil, err
	})
	if err == nil && a.After > 0 && !chansync.Sleep(d.life, time.Duration(a.After)*time.Millisecond) {
		err = ErrStopped
	}
	if err == nil && a.Way != (node.BlockRange{}) {
		err = d.readHeaders(ctx, &a)
	}
	if err != nil || len(a.Load) == 0 {
		return a, err
	}
	bodies, err := d.loadBodies(ctx, a.Load)
	if err != nil {
		return node.Answer{}, err
	}
	if err := a.Fill(q.Want, bodies); err != nil {
		d.trackUnreadableBody(a.Load[0], err)
		return node.Answer{}, err
	}
	if netsync.Many(q) && len(bodies) > 0 {
		d.cacheBlock(ctx, bodies[0])
		if txs, shared := d.blockTxsFromMemory(ctx, from, q); shared {
			a.Txs = txs
		}
	}
	return a, nil
}

// blockTxsFromMemory answers a request for transactions of a block without reading from disk. That is possible if the
// node is downloading the block, or has served it recently. It works even during a commit, so peers that download the
// same block need not wait for the disk.
func (d *Daemon) blockTxsFromMemory(ctx context.Context, from node.Peer, q node.Request) (txs []*chain.Tx, shared bool) {
	if q.Want != node.WantTxs {
		return nil, false
	}
	reply := make(chan []*chain.Tx, 1)
	err := d.loop.LookContext(ctx, func(v eventloop.View) {
		var actions []netsync.Action
		actions, shared = v.Peers().Share(v.Now(), from, q, func(txs []*chain.Tx) { reply <- txs })
		d.startActions(v, actions)
	})
	if err != nil || !shared {
		return nil, false
	}
	select {
	case txs = <-reply:
	case <-ctx.Done():
	case <-d.life.Done():
	}
	return txs, true
}

// cacheBlock keeps a block in memory, because other peers will probably request its transactions as well.
func (d *Daemon) cacheBlock(ctx context.Context, raw chain.RawBlock) {
	if b, err := chain.DecodeBlock(raw); err == nil {
		_ = d.loop.LookContext(ctx, func(v eventloop.View) { v.Peers().Keep(b) })
	}
}

// readHeaders adds to an answer those headers that are no longer in memory and must be read from disk.
func (d *Daemon) readHeaders(ctx context.Context, a *node.Answer) error {
	if err := d.readSlots.Acquire(ctx); err != nil {
		return err
	}
	defer d.readSlots.Release()
	now, err := d.cfg.Store.Reader()
	if err != nil {
		return err
	}
	defer now.Close()
	if err = a.Follow(now.Entry); err != nil {
		d.fail(err) // a stored block without stored ancestors means that the store is damaged
	}
	return err
}

// loadBodies reads block bodies from disk until their total size reaches node.MaxBodyBytes. It skips invalid and
// unreadable blocks.
func (d *Daemon) loadBodies(ctx context.Context, ids []chain.Hash) (bodies []chain.RawBlock, err error) {
	if err := d.readSlots.Acquire(ctx); err != nil {
		return nil, err
	}
	defer d.readSlots.Release()
	size := 0
	for _, id := range ids {
		if size >= node.MaxBodyBytes {
			break
		}
		raw, err := d.cfg.Store.BodyBytes(id)
		if errors.Is(err, node.ErrUnknown) {
			continue
		}
		d.trackUnreadableBody(id, err)
		if err != nil {
			continue
		}
		bodies = append(bodies, raw)
		size += len(raw)
	}
	return bodies, nil // even if the peer has cancelled its request: it is charged for the size of the answer
}
