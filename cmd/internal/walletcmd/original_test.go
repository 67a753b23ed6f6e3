package walletcmd

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/node/mempool"
)

// wantDrops checks that `cairn cancel` and `cairn bump` name exactly the given payments.
func (n *network) wantDrops(original *chain.Tx, dropped ...*chain.Tx) {
	n.Helper()
	var want []chain.Hash
	for _, tx := range dropped {
		want = append(want, tx.ID())
	}
	slices.SortFunc(want, chain.Hash.Compare)
	for _, command := range []string{"cancel", "bump"} {
		got := result[replacementResult](n, command, original.ID().String(), "--dry-run").Drops
		slices.SortFunc(got, chain.Hash.Compare)
		if !slices.Equal(got, want) {
			n.Errorf("%s drops %v, want %v", command, got, want)
		}
	}
}

// A reorganisation returns a chain of payments, of which the mempool has room for all but the last three.
func TestBumpAndCancelNameHeldPaymentsThatTheyDrop(t *testing.T) {
	const pooled = mempool.DefaultMaxAncestors
	u := newForkUser(t, 1)
	fork := u.block(u.address()).ID() // its reward pays the higher fees
	txs := u.payChain(pooled + 3)
	u.overtake(fork, nil)
	for _, i := range []int{0, pooled - 1, pooled} {
		u.wantDrops(txs[i], txs[i+1:]...)
	}
	u.use("bump", txs[pooled-1].ID().String()).Expect(t, cmdutil.ExitOK, txs[pooled+2].ID().String())
}

// The child also spends the reward of a stale block, so the node keeps it, but does not list it.
func TestBumpAndCancelNameHeldPaymentWithMissingCoin(t *testing.T) {
	n := newNetwork(t)
	n.mine(n.address())
	parent := n.pay(deliver, "10")
	stale := n.mine(n.address())
	child := n.pay(deliver, "60")
	call[any](n, "invalidateblock", stale.ID())
	n.wantDrops(parent, child)
}

func TestBumpAndCancelDoNotNameReplacedPayments(t *testing.T) {
	n := newNetwork(t)
	n.mine(n.address())
	parent, child := n.pay(deliver, "10"), n.pay(deliver, "5")
	n.pay(deliver, "1")
	_, bumped := n.spend(deliver, "bump", child.ID().String())
	n.wantDrops(parent, bumped)
}
