package daemon

import (
	"context"

	"cairn/chain"
	"cairn/netsync"
	"cairn/node"
)

// callNodeInLoop runs f in the event loop, on behalf of the local user or a timer, and carries out the resulting
// actions.
func (d *Daemon) callNodeInLoop(
	ctx context.Context, f func(p node.Behaviour, now chain.Time) (node.Outcome, error),
) (out node.Outcome, err error) {
	if err := d.diskFullError(); err != nil {
		return node.Outcome{Verdict: node.Ignore, Why: err}, err
	}
	beside, err := d.callInLoop(ctx, func(m *netsync.Machine, now chain.Time) (actions []netsync.Action, err error) {
		out, actions, err = m.Do(now, f)
		return actions, err
	})
	if err != nil {
		return node.Outcome{Verdict: node.Ignore, Why: err}, err
	}
	d.finishActions(beside)
	return out, nil
}

// Act runs f in the event loop. f may change the Byzantine behaviour of the node.Behaviour that Config.Player returned.
// The miner then gets a new template, because the previous one was built with the old behaviour.
func (d *Daemon) Act(f func(now chain.Time) (node.Outcome, error)) error {
	_, err := d.callNodeInLoop(d.life, func(_ node.Behaviour, now chain.Time) (node.Outcome, error) { return f(now) })
	d.miner.Renew()
	return err
}

// signal wakes the goroutine that waits on c. If an earlier signal is still pending, signal does nothing.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// semaphore limits how many goroutines do something at the same time. Its capacity is the limit.
type semaphore chan struct{}

// acquire waits for a free slot. If ctx ends first, it returns the cause.
func (s semaphore) acquire(ctx context.Context) error {
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (s semaphore) release() { <-s }
