package daemon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/p2p/netsync"
	"cairn/store"
)

// Payments enter the mempool in groups, and a lone payment is a group of one. A group needs one batch of signatures,
// one turn of the event loop and, if the payments are the user's own, one write to disk. Gossip has its own queue, so
// that it never waits for that write, and a flood from peers does not delay the user.
//
// After a first payment, further ones are collected for up to these times, or until the group is full. Own payments are
// collected only while several calls are in progress.
const (
	gossipLinger = 50 * time.Millisecond
	ownLinger    = 5 * time.Millisecond
)

func (d *Daemon) initAdmissionQueues() {
	d.gossiped = &groupQueue{process: d.admitPeerPayments, linger: gossipLinger, turn: make(chansync.Semaphore, 1)}
	d.submitted = &groupQueue{process: d.admitOwnPayments, linger: ownLinger, closedLoop: true, turn: make(chansync.Semaphore, 1)}
}

// GossipTx checks a transaction that a peer published by gossip, and passes it to the node: it waits until
// admitPeerPayments has done both for a whole group. During the initial sync, GossipTx ignores all transactions.
func (d *Daemon) GossipTx(ctx context.Context, from node.Peer, tx *chain.Tx) node.Disposition {
	if d.initialSync.Load() {
		return node.Ignore
	}
	results, err := d.gossiped.admitPayments(ctx, from, []*chain.Tx{tx})
	if err != nil {
		return node.Ignore
	}
	return d.recordGossipDisposition("transaction", tx.ID(), from, results[0].out)
}

// setInitialSync records whether the initial sync is running. When it ends, the node requests the transactions that
// GossipTx has dropped.
func (d *Daemon) setInitialSync(running bool) {
	wasRunning := d.initialSync.Swap(running)
	if wasRunning && !running {
		for p := range d.net.Agents() {
			d.Missed(p)
		}
	}
}

// SubmitTxs waits until admitOwnPayments has processed the payments and written them to disk, and publishes the
// accepted ones. Each caller publishes its own, so that waiting for the rate limit does not delay the next group. With
// Config.AutoMine, it also waits for the attempt to mine the blocks that confirm them.
func (nb nodeBackend) SubmitTxs(ctx context.Context, txs []*chain.Tx) []error {
	results, err := nb.d.submitted.admitPayments(ctx, node.Self, txs)
	if err != nil {
		return slices.Repeat([]error{err}, len(txs))
	}
	errs := make([]error, len(txs))
	var ofAccepted, ofRefused []netsync.Action
	for i, r := range results {
		if r.out.Disposition == node.Accept {
			nb.d.cfg.Record.Ack(r.tx.ID())
			ofAccepted = append(ofAccepted, r.actions...)
		} else {
			errs[i] = r.out.Why
			ofRefused = append(ofRefused, r.actions...)
		}
	}
	remaining := nb.d.publishNow(ofAccepted, "a transaction was not published; it will be resent later")
	nb.d.finishActions(append(ofRefused, remaining...))
	if nb.d.auto != nil {
		nb.d.auto.Bury(ctx)
	}
	return errs
}

// admitPeerPayments processes a group of payments from peers.
func (d *Daemon) admitPeerPayments(ctx context.Context, members []*admission) error {
	results, _, err := d.admitPaymentGroup(ctx, members)
	if err != nil {
		return err
	}
	var actions []netsync.Action
	for _, r := range results {
		actions = append(actions, r.actions...)
	}
	d.finishActions(actions)
	handOut(members, results)
	return nil
}

// admitOwnPayments processes a group of the user's own payments. A payment's disposition is node.Accept only if it is
// on disk.
func (d *Daemon) admitOwnPayments(ctx context.Context, members []*admission) error {
	results, height, err := d.admitPaymentGroup(ctx, members)
	if err != nil {
		return err
	}
	for i, r := range results {
		if d.mayEnterMempoolLater(r) { // the node retries the payment, so the user need not
			results[i].out = node.Outcome{Disposition: node.Accept}
		}
	}
	d.saveAccepted(results, height)
	handOut(members, results)
	return nil
}

// mayEnterMempoolLater reports whether the node keeps a payment that the mempool has refused, and no transaction in
// the mempool or the best chain conflicts with it.
func (d *Daemon) mayEnterMempoolLater(r admitted) bool {
	if !r.kept {
		return false
	}
	_, ok := nodeBackend{backend{d: d}}.OwnTx(r.tx.ID()) // unlike Node.OwnTx, this omits payments that have a conflict
	return ok
}

// saveAccepted writes the accepted payments to disk, in order. If a write fails, it replaces the results of the unsaved
// payments with the error. That also drops their actions, so SubmitTxs does not publish them.
func (d *Daemon) saveAccepted(results []admitted, height uint64) {
	var accepted []*admitted
	var txs []chain.CheckedTx
	for i, r := range results {
		if r.out.Disposition == node.Accept {
			accepted = append(accepted, &results[i])
			txs = append(txs, r.tx)
		}
	}
	saved, err := d.saver.SaveOwnPayments(txs, height)
	for _, unsaved := range accepted[saved:] {
		*unsaved = admitted{out: node.Outcome{Disposition: node.Ignore, Why: err}}
	}
}

// handOut gives each member of a group its part of the results.
func handOut(members []*admission, results []admitted) {
	for _, a := range members {
		a.results, results = results[:len(a.txs)], results[len(a.txs):]
	}
}

// admitPaymentGroup checks the payments of a group, and passes the valid ones to the node in order. It returns a result
// for each payment, and the height of the best chain.
func (d *Daemon) admitPaymentGroup(ctx context.Context, members []*admission) (results []admitted, height uint64, err error) {
	if d.life.Err() != nil {
		return nil, 0, ErrStopped
	}
	results = d.checkPaymentsStateless(members)
	_, err = d.callInLoop(ctx, func(t eventloop.Turn) ([]netsync.Action, error) {
		height = t.Node().Best().Height
		rest := results
		for _, a := range members {
			memberResults := rest[:len(a.txs)]
			rest = rest[len(a.txs):]
			if a.taken.Swap(true) {
				continue // the caller has given up
			}
			for i := range memberResults {
				if err := d.admitPayment(t, a.from, &memberResults[i]); err != nil {
					return nil, err
				}
			}
		}
		return nil, nil
	})
	return results, height, err
}

// checkPaymentsStateless checks the payments of a group against the rules that do not depend on the chain. For a valid
// payment, the result's out.Why is nil, and admitPayment sets the disposition later.
func (d *Daemon) checkPaymentsStateless(members []*admission) []admitted {
	var txs []*chain.Tx
	for _, a := range members {
		txs = append(txs, a.txs...)
	}
	began := time.Now()
	checked, errs := chain.CheckEach(d.p, txs)
	d.metrics.RecordCheckTime("transaction", began, len(txs))
	results := make([]admitted, len(txs))
	for i, err := range errs {
		results[i] = admitted{tx: checked[i], out: node.Refusal(err)} // only a placeholder if err is nil
	}
	return results
}

// admitPayment passes a payment to the node unless it is invalid, and completes its result.
func (d *Daemon) admitPayment(t eventloop.Turn, from node.Peer, r *admitted) (err error) {
	if r.out.Why != nil {
		return nil // checkPaymentsStateless has refused it
	}
	if from == node.Self {
		r.out, r.actions, err = t.Sync().SubmitTx(t.Now(), r.tx)
	} else {
		r.out, r.actions, err = t.Sync().JudgeTx(t.Now(), from, r.tx)
	}
	r.actions = d.startActions(t.View(), r.actions)
	if from != node.Self || r.out.Disposition == node.Accept {
		return err
	}
	// The mempool has refused a payment of our user, but the node may have it already.
	if t.Node().Mempool().Has(r.tx.ID()) { // the user repeats a payment, or submits one that a peer has sent
		r.out = node.Outcome{Disposition: node.Accept}
		return err
	}
	_, r.kept = t.Node().OwnTx(r.tx.ID())
	if _, full := errors.AsType[*store.FullError](r.out.Why); full { // unlike a failure to save it, this is a sure refusal
		r.out.Why = fmt.Errorf("%w: %w", node.ErrFull, r.out.Why)
	}
	return err
}

// resubmit submits a saved payment of the user again.
func (d *Daemon) resubmit(tx chain.CheckedTx) {
	d.callAndRunActions(func(t eventloop.Turn) ([]netsync.Action, error) {
		_, actions, err := t.Sync().Do(t.Now(), func(_ node.Behaviour, now chain.Time) (node.Outcome, error) {
			return t.Node().Resubmit(now, tx)
		})
		return actions, err
	})
}
