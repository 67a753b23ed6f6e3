package node

import (
	"slices"

	"cairn/chain"
)

// SuspendPolls lets a simulator omit the periodic requests for mempools. Until ResumePolls, the claims of connected
// peers count as repeated, and Due returns only the times at which the node retries another request.
func (n *Node) SuspendPolls() {
	if !n.fetch.suspended {
		n.fetch.suspended = true
		n.fetch.recheckPeers()
	}
}

// SuspendRetries lets a simulator omit the repeated requests for those missing bodies that no peer would send. Until
// ResumePolls, the node records these requests as failed without making them, and Due ignores them.
func (n *Node) SuspendRetries(unavailable func(block chain.Hash) bool) error {
	awaited, err := n.fetch.awaitedBodies()
	// after fewer failures, the next one may still change which bodies of the branch are requested
	n.fetch.omitted = slices.DeleteFunc(awaited, func(e *entry) bool { return e.failures <= severalTries || !unavailable(e.id()) })
	return err
}

// ResumePolls ends the effect of SuspendPolls and SuspendRetries, if any. The next requests are due when they would
// have been without them.
func (n *Node) ResumePolls(now chain.Time) {
	n.fetch.failOmittedRetries(now)
	n.fetch.omitted = nil
	if !n.fetch.suspended {
		return
	}
	n.fetch.suspended = false
	n.fetch.recheckPeers()
	for _, p := range n.fetch.peersByName() {
		if p.seen != 0 {
			p.seen = max(p.seen, now)
		}
		if p.nextPoolLook < now {
			p.nextPoolLook = now + n.cfg.PoolEvery - (now-p.nextPoolLook)%n.cfg.PoolEvery
		}
	}
}
