package daemon

import (
	"context"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/p2p/netsync"
)

// callNodeInLoop runs f in the event loop, on behalf of the local user or a timer, and carries out the resulting
// actions.
func (d *Daemon) callNodeInLoop(ctx context.Context, f func(eventloop.Turn) (node.Outcome, error)) (out node.Outcome, err error) {
	if err := d.diskFullError(); err != nil {
		return node.Outcome{Disposition: node.Ignore, Why: err}, err
	}
	remaining, err := d.callInLoop(ctx, func(t eventloop.Turn) (actions []netsync.Action, err error) {
		out, actions, err = t.Sync().Do(t.Now(), func(node.Behaviour, chain.Time) (node.Outcome, error) { return f(t) })
		return actions, err
	})
	if err != nil {
		return node.Outcome{Disposition: node.Ignore, Why: err}, err
	}
	d.finishActions(remaining)
	return out, nil
}

// Act runs f in the event loop. f may change the Byzantine node.Behaviour that Config.Behaviour returned.
// The miner then gets a new template, because the previous one was built with the old behaviour.
func (d *Daemon) Act(f func(now chain.Time) (node.Outcome, error)) error {
	_, err := d.callNodeInLoop(d.life, func(t eventloop.Turn) (node.Outcome, error) { return f(t.Now()) })
	d.miner.Renew()
	return err
}
