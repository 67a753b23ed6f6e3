package daemon

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/node"
	"cairn/p2p/netsync"
)

// maxGroup is the number of signatures at which a group is full. In larger groups, a signature is hardly cheaper.
const maxGroup = 256

// admission is one caller's request to add payments to the mempool.
type admission struct {
	from    node.Peer
	txs     []*chain.Tx
	results []admitted  // one for each payment; nil until the group has been admitted
	taken   atomic.Bool // set when the payments enter the event loop, or when the caller gives up, whichever happens first
}

// admitted is the result for one payment.
type admitted struct {
	tx      chain.CheckedTx
	out     node.Outcome
	actions []netsync.Action // actions that the caller must carry out
	kept    bool             // whether the node keeps the payment outside the mempool
}

// group is a list of admissions that are processed together.
type group struct {
	members    []*admission
	signatures int
	grown      chan struct{} // signals that the group no longer has to wait for further members
	done       chan struct{} // closed when the first member has processed or abandoned the group
}

// groupQueue forms groups of the admissions that arrive while an earlier group is processed, and processes one group
// at a time. It has no goroutine: the first member of a group does the work for all. A caller after a quiet time
// therefore waits for nothing, and the queue never holds more than its callers, whose numbers packages rpc and p2p
// limit.
type groupQueue struct {
	// process sets the results of the members, except for those that have given up. If it returns an error, it has set
	// none.
	process func(context.Context, []*admission) error

	// linger is how long after a group the next one waits for further members. Without it,
	// groups would stay small as long as the node keeps up.
	linger time.Duration

	// closedLoop is set if callers usually wait for one result before they send the next payment. A group then waits
	// only for as many members as there were callers.
	closedLoop bool

	turn chansync.Semaphore // held while a group lingers or is processed

	mu      sync.Mutex
	open    *group    // the group that new admissions join; nil if there is none; guarded by mu, like the fields below
	callers int       // estimated number of callers that overlap
	ended   time.Time // when the last group ended
}

// admitPayments processes payments as part of a group, and returns a result for each. An error means that ctx has ended
// or the node has stopped.
func (q *groupQueue) admitPayments(ctx context.Context, from node.Peer, txs []*chain.Tx) ([]admitted, error) {
	for ctx.Err() == nil {
		a := &admission{from: from, txs: txs}
		g, first := q.join(a)
		if first {
			err := q.awaitTurnAndProcess(ctx, g)
			return a.results, err
		}
		select {
		case <-g.done:
		case <-ctx.Done():
			if !a.taken.Swap(true) {
				return nil, context.Cause(ctx)
			}
			<-g.done
		}
		if a.results != nil { // otherwise the first member has given up or panicked, and the others form a new group
			return a.results, nil
		}
	}
	return nil, context.Cause(ctx)
}

// join adds an admission to the open group, and reports whether it is the first member.
func (q *groupQueue) join(a *admission) (g *group, first bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	first = q.open == nil
	if first {
		q.open = &group{grown: make(chan struct{}, 1), done: make(chan struct{})}
	}
	g = q.open
	g.members = append(g.members, a)
	for _, tx := range a.txs {
		g.signatures += max(1, len(tx.Inputs))
	}
	if g.signatures >= maxGroup {
		q.open = nil
	}
	if q.isGroupComplete(g) {
		chansync.Signal(g.grown)
	}
	return g, first
}

// isGroupComplete reports whether a group need not wait for further members. The caller must hold mu.
func (q *groupQueue) isGroupComplete(g *group) bool {
	return g != q.open || q.closedLoop && len(g.members) >= q.callers
}

// awaitTurnAndProcess waits for the group's turn, and processes it.
func (q *groupQueue) awaitTurnAndProcess(ctx context.Context, g *group) error {
	defer close(g.done)
	if err := q.turn.Acquire(ctx); err != nil {
		q.closeGroup(g)
		return err
	}
	defer q.endTurn(g)
	for rest := q.remainingWait(g); rest > 0; rest = q.remainingWait(g) {
		select {
		case <-g.grown:
		case <-time.After(rest):
		}
	}
	q.closeGroup(g)
	return q.process(ctx, g.members)
}

// remainingWait returns how much longer a group waits for further members.
func (q *groupQueue) remainingWait(g *group) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isGroupComplete(g) {
		return 0
	}
	return q.linger - time.Since(q.ended)
}

// closeGroup stops further admissions from joining a group.
func (q *groupQueue) closeGroup(g *group) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.open == g {
		q.open = nil
	}
}

// endTurn lets the next group begin, and estimates the number of callers from those that are present. Unless there is
// only one, the estimate falls slowly, because the others may just be late.
func (q *groupQueue) endTurn(g *group) {
	q.mu.Lock()
	defer q.mu.Unlock()
	present := len(g.members)
	if q.open != nil {
		present += len(q.open.members)
	}
	if present > 1 {
		present = max(present, q.callers-1-q.callers/16)
	}
	q.callers, q.ended = present, time.Now()
	q.turn.Release()
}
