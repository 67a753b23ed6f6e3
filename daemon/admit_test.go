package daemon_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/store"
)

// manyPayments confirms n coins on a node, and returns a payment from each.
func manyPayments(a *testNode, n int) (txs []*chain.Tx) {
	outs := slices.Repeat([]chain.Output{{Value: chain.CRN, To: chaintest.Address(1)}}, n)
	split := chaintest.Pay(a.Params, chaintest.Funds(a.Params, 0), chaintest.Key(0), 100_000, outs...)
	a.submit(split)
	a.generate(1)
	for _, coin := range chaintest.Outs(split, 1)[:n] {
		txs = append(txs, payAll(a.Params, coin, 1, 1000, 2))
	}
	return txs
}

func forge(tx *chain.Tx) *chain.Tx {
	forged := &chain.Tx{Inputs: slices.Clone(tx.Inputs), Outputs: tx.Outputs}
	forged.Inputs[0].Sig[63] ^= 1
	return forged
}

func (tn *testNode) submitAll(txs []*chain.Tx) []error {
	return tn.Node.SubmitTxs(tn.t.Context(), txs)
}

func TestGroupOfPaymentsHasSameResultsAsSingleCalls(t *testing.T) {
	p := chain.Regtest()
	parent, cheap, dear := pay(p, 0, 1000, 1), pay(p, 2, 1000, 1), pay(p, 2, 9000, 3)
	child := payAll(p, chaintest.Outs(parent, 0)[0], 1, 1000, 5)
	txs := []*chain.Tx{
		child, parent, child, parent, cheap, cheap, dear, cheap, forge(pay(p, 3, 1000, 1)), pay(p, 3, 1000, 1), {}, pay(p, 4, 0, 1),
	}
	accepted := []bool{false, true, true, true, true, true, true, false, false, true, false, false}
	single, grouped := start(t, p), start(t, p)
	for i, got := range grouped.submitAll(txs) {
		want := single.submitTx(t.Context(), txs[i])
		if fmt.Sprint(got) != fmt.Sprint(want) || accepted[i] != (got == nil) {
			t.Errorf("payment %d: %v in a group, and %v alone", i, got, want)
		}
	}
	for i, tx := range txs {
		if owns(grouped, tx) != owns(single, tx) {
			t.Errorf("the mempools differ in payment %d", i)
		}
	}
}

// limitedStore fails the writes of the user's payments once a number of them has succeeded.
type limitedStore struct {
	daemon.Store
	left *atomic.Int64
}

var errNoMoreWrites = errors.New("no more writes")

func (s limitedStore) Put(name string, value []byte) error {
	if strings.HasPrefix(name, "daemon/own/") && s.left.Add(-1) < 0 {
		return errNoMoreWrites
	}
	return s.Store.Put(name, value)
}

// A group needs two writes, and the second one fails.
func TestGroupOfPaymentsIsAcknowledgedAsFarAsItIsOnDisk(t *testing.T) {
	p := chain.Regtest()
	disk := limitedStore{store.NewMemory(p), new(atomic.Int64)}
	disk.left.Store(2) // one is for the coins
	a := startOn(t, p, disk)
	txs := manyPayments(a, 200)
	errs := a.submitAll(txs)
	if errs[100] != nil || !errors.Is(errs[199], errNoMoreWrites) {
		t.Fatalf("the payments of the first write: %v; of the second: %v", errs[100], errs[199])
	}
	restarted := startOn(t, p, disk) // the first node has not written the mempool's file, as after a crash
	for i, tx := range txs {
		if owns(restarted, tx) != (errs[i] == nil) {
			t.Errorf("payment %d: on disk %v, but the answer was %v", i, owns(restarted, tx), errs[i])
		}
	}
}

// Package p2p blames the sender of each message with the verdict node.Reject.
func TestForgedPaymentsAmongConcurrentOnesFailAlone(t *testing.T) {
	a := start(t, chain.Regtest())
	var all sync.WaitGroup
	for i, tx := range manyPayments(a, 200) {
		all.Go(func() {
			from, want, kind := node.Peer("honest"), node.Accept, chain.Kind("")
			if i%25 == 7 {
				from, want, kind, tx = "forger", node.Reject, chain.BadSignature, forge(tx)
			}
			if i%2 == 0 {
				if got := a.GossipTx(t.Context(), from, tx); got != want {
					t.Errorf("payment %d from the %s peer: verdict %v", i, from, got)
				}
			} else if err := a.submitTx(t.Context(), tx); chain.KindOf(err) != kind {
				t.Errorf("payment %d from the %s user: %v", i, from, err)
			}
			e, pooled := a.Node.PoolTx(tx.ID())
			if pooled != (want == node.Accept) || pooled && e.Own != (i%2 == 1) {
				t.Errorf("payment %d: in the mempool %v, own %v", i, pooled, e.Own)
			}
		})
	}
	all.Wait()
}
