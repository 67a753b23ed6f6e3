package load_test

import (
	"slices"
	"syscall"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

// measureConfirmedAncestry asks about the last of many chained payments, while a peer has vanished on a stale block.
//
// On an Intel Xeon at 2 GHz, the node needs 8 ms of CPU time, both with 600 and with 6,000 payments.
func measureConfirmedAncestry(g *growth, n *preloadedNode, size int) {
	const calls, perBlock = 100, 10
	stale := n.growBranch(n.ledger.State, 1)
	peer := newPeer(n.T, n.Dir+"-stale", "regtest", "--peer", n.Address())
	peer.Start()
	hasStalePeer := func() bool {
		peers := testproc.Ask[rpc.ConvergenceInfo](n, "getconvergence", stale.ID).Peers
		return len(peers) == 1 && peers[0].Counted && peers[0].Height == stale.Height
	}
	testproc.Until(n.T, "the peer has announced the block", hasStalePeer)
	peer.Stop(syscall.SIGKILL)
	txs := n.chainedPayments(size)
	for part := range slices.Chunk(txs, perBlock) {
		n.confirm(part...)
	}
	const what = "100 getconvergence (CPU time) beside a stale peer, so many confirmed ancestors"
	g.add(n, what, size, func(int) (cost, error) {
		before := testproc.CPUTime(n.T, n.PID())
		c, err := n.timed(func() error {
			for range calls {
				testproc.Ask[any](n, "getconvergence", txs[size-1].ID())
			}
			return nil
		})
		c.time = testproc.CPUTime(n.T, n.PID()) - before
		return c, err
	})
	if !hasStalePeer() {
		n.T.Fatal("the peer no longer counts")
	}
}

// measureForgetting starts a node whose user's chained payments have a deeply buried rival.
//
// On an Intel Xeon at 2 GHz, that takes 0.2 s of CPU time with 100 payments, and 0.9 s with 1,000.
func measureForgetting(g *growth, n *preloadedNode, size int) {
	fork := n.ledger.State
	spend := func(key int, fee chain.Amount) *chain.Tx {
		return chaintest.Pay(n.p, chaintest.Funds(n.p, key), chaintest.Key(key), fee)
	}
	oldest := spend(1, testpeer.Fee) // the node forgets it last, and no block contains it
	testproc.Ask[any](n, "sendrawtransaction", testpeer.Hex(oldest))
	n.submitAndConfirm(n.chainedPayments(size))
	n.growBranch(fork, int(n.ledger.State.Height)+deep, spend(0, 2*testpeer.Fee), spend(1, 2*testpeer.Fee))
	c, err := n.restart(0)
	n.Process.Until("the node forgets the oldest payment", func() bool {
		n.awaitRest(restTime)
		return n.Call("getconvergence", nil, oldest.ID()) != nil
	})
	c.time = testproc.CPUTime(n.T, n.PID())
	g.add(n, "node start (CPU time), it forgets so many undone payments", size, func(int) (cost, error) { return c, err }) // happens only once
}
