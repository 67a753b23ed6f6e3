package load_test

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testpeer"
	"cairn/test/testproc"
	"cairn/wallet"
)

// measureUndoneChains lists a chain of payments that a reorganisation has undone: while the node holds them, and once
// a rival of the first is confirmed.
//
// On an Intel Xeon at 2 GHz, the history of 300 payments takes 0.56 s of CPU time, and that of 3,000 takes 5.1 s.
func measureUndoneChains(g *growth, n *preloadedNode, size int) {
	fork, first := n.ledger.State, chaintest.Funds(n.p, 0)
	n.submitAndConfirm(n.chainedPayments(size))
	history := func(fate string) {
		file := func(round int) string { return fmt.Sprint(fate, round) } // a new wallet has no cache
		for round := range growthRounds {
			n.restore(file(round), wallet.PrefundedMnemonic)
		}
		g.add(n, "wallet history (CPU time), so many chained payments are "+fate, size, func(round int) (cost, error) {
			return n.commandCPU(runToEnd, "wallet", "history", "--wallet", n.beside(file(round)))
		})
	}
	tip := n.growBranch(fork, int(n.ledger.State.Height)+1)
	history("held")
	n.growBranch(tip, 1, chaintest.Pay(n.p, first, chaintest.Key(0), 2*testpeer.Fee))
	history("undone by a rival")
}

// chainedPayments returns payments from the first prefunded coin. Each spends the change of the previous one.
func (n *preloadedNode) chainedPayments(count int) (txs []*chain.Tx) {
	out := chain.Output{Value: coinValue / 10, To: n.stranger()}
	for coin := chaintest.Funds(n.p, 0); len(txs) < count; coin = chaintest.Outs(txs[len(txs)-1], 0)[1] {
		txs = append(txs, chaintest.Pay(n.p, coin, chaintest.Key(0), testpeer.Fee, out))
	}
	return txs
}

// submitAndConfirm makes chained payments as the node's user, with a block before the mempool's limit of ancestors.
func (n *preloadedNode) submitAndConfirm(txs []*chain.Tx) {
	const perBlock = 20
	for part := range slices.Chunk(txs, perBlock) {
		if err := n.submit(part); err != nil {
			n.T.Fatal(err)
		}
		n.confirm(part...)
	}
}

// measureLongFork queries a payment that combines the first rewards of a long, abandoned branch. The number of rewards
// grows with the branch, to 60 of 2,500 blocks. Each block has arrived alone, so the node's timeline has many tips.
//
// On an Intel Xeon at 2 GHz, `cairn tx` takes 35 ms of CPU time below 250 blocks, and 58 ms below 2,500.
func measureLongFork(g *growth, n *preloadedNode, size int) {
	genesis := n.ledger.State
	payment := &chain.Tx{Outputs: []chain.Output{{To: n.stranger()}}}
	for height := 1; height <= size; height++ {
		b := n.ledger.Add(chaintest.Plan{Pay: chaintest.Address(0)}).Block()
		testproc.Ask[any](n, "submitblock", testpeer.Hex(b))
		if len(payment.Inputs) < size*60/2500 {
			c := b.Coinbase.Out(b.Coinbase.ID(), 0)
			payment.Inputs = append(payment.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
			payment.Outputs[0].Value += c.Value - testpeer.Fee
		}
	}
	testproc.Ask[any](n, "sendrawtransaction", testpeer.Hex(chaintest.Sign(n.p, payment, chaintest.Key(0))))
	n.growBranch(genesis, size+10)
	g.add(n, "tx (CPU time), it spends rewards of so many undone blocks", size, func(int) (cost, error) {
		return n.commandCPU(runToEnd, "tx", payment.ID().String())
	})
}

// stranger returns an address that no wallet of these tests owns.
func (n *preloadedNode) stranger() chain.Address { return walletAddress(n.T, mnemonic(n.T, 99)) }

// growBranch submits blocks on top of any block, and returns the last. The first one contains txs.
func (n *preloadedNode) growBranch(tip chain.State, blocks int, txs ...*chain.Tx) chain.State {
	n.T.Helper()
	miner := n.stranger()
	for range blocks {
		b := chaintest.Next(n.p, tip, miner, txs...)
		testproc.Ask[any](n, "submitblock", testpeer.Hex(b))
		tip = chaintest.After(n.p, tip, b)
		txs = nil
	}
	return tip
}
