package daemon

import (
	"cmp"
	"context"
	"fmt"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
)

// keyRuledOut is a store key. Its value lists the blocks that the operator has invalidated, as a concatenation of
// block ids.
const keyRuledOut = "daemon/ruled-out"

func loadRuledOutBlocks(get func(name string) ([]byte, bool, error)) ([]chain.Hash, error) {
	raw, _, err := get(keyRuledOut)
	if err != nil {
		return nil, err
	}
	var ids []chain.Hash
	for ; len(raw) >= len(chain.Hash{}); raw = raw[len(chain.Hash{}):] {
		ids = append(ids, chain.Hash(raw[:len(chain.Hash{})]))
	}
	return ids, nil
}

func (d *Daemon) saveRuledOutBlocks(ids []chain.Hash) error {
	var raw []byte // stays nil if there are no ids; storing nil deletes the value
	for _, id := range ids {
		raw = append(raw, id[:]...)
	}
	return d.cfg.Store.Put(keyRuledOut, raw)
}

func (nb nodeBackend) Moved() <-chan struct{} { return nb.d.Moved() }

// Invalidate marks a block as invalid. It also records this in the store, so that the block is still invalid after a
// restart.
func (nb nodeBackend) Invalidate(ctx context.Context, id chain.Hash) error {
	return nb.overrideBlockValidity(ctx, id, history.Invalidate, (*node.Node).Invalidate)
}

func (nb nodeBackend) Reconsider(ctx context.Context, id chain.Hash) error {
	return nb.overrideBlockValidity(ctx, id, history.Reconsider, (*node.Node).Reconsider)
}

// overrideBlockValidity calls f, which is Invalidate or Reconsider, on the node itself, even if the daemon simulates
// Byzantine behaviour. If the program crashes after the node has switched chains, but before saveRuledOutBlocks has
// saved the change, the next start returns to the previous chain. That is acceptable, because the caller has not yet
// been told that the change succeeded.
func (nb nodeBackend) overrideBlockValidity(
	ctx context.Context, id chain.Hash, order string, f func(*node.Node, chain.Time, chain.Hash) (node.Outcome, error),
) error {
	out, err := nb.d.callNodeInLoop(ctx, func(t eventloop.Turn) (node.Outcome, error) {
		n := t.Node()
		nb.d.cfg.Record.Order(order, id)
		out, err := f(n, t.Now(), id)
		if err == nil && out.Why == nil {
			err = nb.d.saveRuledOutBlocks(n.RuledOut())
		}
		return out, err
	})
	if err != nil {
		return err
	}
	if out.Why != nil {
		return fmt.Errorf("block %v: %w", id, out.Why)
	}
	return nil
}

// Prefer makes the given block the tip, as if the node had received it before competing blocks. It has no effect if
// another branch is heavier by at least half a block. The choice survives a restart, because the tip is stored on
// disk.
func (nb nodeBackend) Prefer(ctx context.Context, id chain.Hash) error {
	out, err := nb.d.callNodeInLoop(ctx, func(t eventloop.Turn) (node.Outcome, error) {
		nb.d.cfg.Record.Order(history.Prefer, id)
		return t.Node().Prefer(t.Now(), id)
	})
	return cmp.Or(err, out.Why)
}

// SubmitHeader processes a header as if a peer had sent it. If the node needs the block, it requests the block from
// its peers.
func (nb nodeBackend) SubmitHeader(ctx context.Context, h chain.Header) error {
	if err := chain.CheckHeader(nb.d.p, h); err != nil {
		return err
	}
	out, err := nb.d.callNodeInLoop(ctx, func(t eventloop.Turn) (node.Outcome, error) {
		return t.Behaviour().Headers(t.Now(), node.Self, []chain.Header{h})
	})
	return cmp.Or(err, out.Why)
}
