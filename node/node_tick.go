package node

import (
	"cmp"
	"slices"

	"cairn/chain"
)

// tickEvery is the interval between calls to Tick, in milliseconds.
const tickEvery = 1000

// Tick does the work that depends on time: it accepts blocks whose timestamp has been reached, times out requests,
// expires old claims, and rebroadcasts the users' unconfirmed transactions. Call it about once a second.
func (n *Node) Tick(now chain.Time) (Outcome, error) {
	var out Outcome
	if err := n.blockchain.runPostponedReorg(now, &out); err != nil {
		return out, err
	}
	n.fetch.expire(now)
	isDue := func(a incomingBlock) bool { return n.blockchain.isHeaderTimeAllowed(now, a.header()) }
	for _, a := range n.fromFuture.takeMatching(isDue) {
		if err := n.retryBlock(now, a, &out); err != nil {
			return out, err
		}
	}
	n.reannounceAbandonedTips(now, &out)
	n.payments.pool.Expire(now)
	out.Relay = append(out.Relay, n.payments.pool.Due(now)...)
	err := n.fetch.requestDue(now, n.orphans.list, &out)
	return out, cmp.Or(err, n.Err())
}

// Due returns when Tick must be called next, if no other method is called before then. Drivers with many nodes can
// use it to call Tick less often. Claims may then expire up to a minute late.
func (n *Node) Due(now chain.Time) chain.Time {
	soon := now + tickEvery
	if !n.awaitsOnlyRetries() {
		return soon
	}
	retry := n.fetch.earliestRetry()
	if retry <= soon {
		return soon
	}
	due := min(retry, n.payments.pool.NextDue())
	if len(n.left) > 0 {
		due = min(due, n.left[0].due)
	}
	return max(min(due, n.fetch.nextDue(now)), soon)
}

// Settled reports whether the node has finished its initial sync and is not waiting for any block. If so, tip claims
// from peers affect only the result of Claims, until the node hears of a new block.
func (n *Node) Settled() bool {
	return len(n.blockchain.tree.heads) == 0 && len(n.orphans.list) == 0 && n.awaitsOnlyRetries()
}

// awaitsOnlyRetries is like Settled, but ignores missing bodies that are not being requested at the moment. It also
// ignores orphans from peers, whose parents Tick does not request.
func (n *Node) awaitsOnlyRetries() bool {
	ownOrphan := slices.ContainsFunc(n.orphans.list, func(a incomingBlock) bool { return a.from == Self })
	return len(n.fromFuture.list) == 0 && !ownOrphan && n.fetch.isIdle()
}

// SuspendPolls lets a simulator omit the periodic requests for mempools. Until ResumePolls, the claims of connected
// peers count as repeated, and Due returns only the times at which the node retries another request.
func (n *Node) SuspendPolls() { n.fetch.suspendPolls() }

// SuspendRetries lets a simulator omit the repeated requests for those missing bodies that no peer would send. Until
// ResumePolls, the node records these requests as failed without making them, and Due ignores them.
func (n *Node) SuspendRetries(unavailable func(block chain.Hash) bool) error {
	return n.fetch.suspendRetries(unavailable)
}

// ResumePolls ends the effect of SuspendPolls and SuspendRetries, if any. The next requests are due when they would
// have been without them.
func (n *Node) ResumePolls(now chain.Time) { n.fetch.resumePolls(now) }

const never chain.Time = 1 << 62
