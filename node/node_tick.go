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
	n.fetch.expireTipClaims(now)
	n.fetch.failOverdueRequests(now)
	n.updateInitialSync(now)
	isDue := func(a incomingBlock) bool { return n.blockchain.isHeaderTimeAllowed(now, a.header()) }
	for _, a := range n.fromFuture.takeMatching(isDue) {
		if err := n.retryBlock(now, a, &out); err != nil {
			return out, err
		}
	}
	n.reannounceAbandonedTips(now, &out)
	n.payments.pool.Expire(now)
	out.Relay = append(out.Relay, n.payments.pool.Due(now)...)
	out.Ask = append(out.Ask, n.pollMempools(now)...)
	if now-n.parentsAskedAt > parentEvery {
		n.scheduleParentRequests(now)
	}
	if err := n.continueLongBranches(now, &out); err != nil {
		return out, err
	}
	if err := n.askClaimedHeaders(now, &out); err != nil {
		return out, err
	}
	if err := n.fetch.askSideBranchHeaders(now, &out); err != nil {
		return out, err
	}
	err := n.fetch.requestBodies(now, &out)
	return out, cmp.Or(err, n.blockchain.finalityStoreError())
}

// Due returns when Tick must be called next, if no other method is called before then. Drivers with many nodes can
// use it to call Tick less often. Claims may then expire up to a minute late.
func (n *Node) Due(now chain.Time) chain.Time {
	soon := now + tickEvery
	retry := n.nextBodyRetry(now)
	if retry <= soon {
		return soon
	}
	due := min(retry, n.payments.pool.NextDue())
	if len(n.left) > 0 {
		due = min(due, n.left[0].due)
	}
	return max(min(due, n.fetch.nextDue(now, n.blockchain.tip)), soon)
}

// nextBodyRetry returns when Tick will next request a body. It returns now if the node waits for anything but the end
// of a backoff.
func (n *Node) nextBodyRetry(now chain.Time) chain.Time {
	switch {
	case !n.awaitsOnlyRetries():
		return now
	case len(n.blockchain.tree.heads) == 0:
		return never
	}
	return n.fetch.earliestRetry()
}

// Settled reports whether the node has finished its initial sync and is not waiting for any block. If so, tip claims
// from peers affect only the result of Claims, until the node hears of a new block.
func (n *Node) Settled() bool {
	return len(n.blockchain.tree.heads) == 0 && len(n.orphans.list) == 0 && n.awaitsOnlyRetries()
}

// awaitsOnlyRetries is like Settled, but ignores missing bodies that are not being requested at the moment. It also
// ignores orphans from peers, whose parents Tick does not request.
func (n *Node) awaitsOnlyRetries() bool {
	pending := len(n.fromFuture.list) + len(n.fetch.longBranches)
	ownOrphan := slices.ContainsFunc(n.orphans.list, func(a incomingBlock) bool { return a.from == Self })
	return n.sync.done && pending == 0 && !ownOrphan && !n.fetch.awaitsBodies()
}

const never chain.Time = 1 << 62
