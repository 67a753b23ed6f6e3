package load_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/rpc"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

const (
	trafficOwners = 5   // the traffic spends the last prefunded coins, and leaves the others to wallets
	trafficPieces = 800 // lanes of each prefunded coin
	trafficAmount = chain.CRN / 1000
	trafficTick   = 20 * time.Millisecond // payments that become due within one tick are submitted as a batch
)

// A traffic submits payments of one input and two outputs at a steady rate. Each node receives its own lanes, so a
// payment never arrives before its parent.
type traffic struct {
	p     *chain.Params
	peers []*peer
	lanes []testpeer.Lane
	keys  map[int]schnorr.PrivateKey

	mu   sync.Mutex
	sent map[chain.Hash]time.Time // when each acknowledged payment was submitted; guarded by mu
}

// newTraffic splits prefunded coins, and waits until all nodes have confirmed that. One of the nodes must be mining.
func newTraffic(p *chain.Params, peers ...*peer) *traffic {
	first := peers[0]
	first.T.Helper()
	payer, cuts := testpeer.NewPayer(p, trafficPieces)
	cuts = cuts[len(cuts)-trafficOwners:]
	f := &traffic{
		p: p, peers: peers, lanes: payer.Lanes[len(payer.Lanes)-trafficOwners*trafficPieces:],
		keys: map[int]schnorr.PrivateKey{}, sent: map[chain.Hash]time.Time{},
	}
	for l := range slices.Chunk(f.lanes, trafficPieces) {
		f.keys[l[0].Owner] = chaintest.Key(l[0].Owner)
	}
	testproc.Until(first.T, "the genesis coins are mature", func() bool { return testproc.Ask[uint64](first, "getblockcount") >= p.Maturity })
	payer.Fund(first.Node, cuts)
	if p.OnDemand {
		testproc.Ask[any](first, "generatetoaddress", len(cuts), p.FormatAddress(chaintest.Address(0)))
	}
	for _, to := range peers {
		for _, tx := range cuts {
			testproc.Until(first.T, "the coins are split", func() bool { return testproc.Ask[any](to, "gettxout", tx.ID(), 0, false) != nil })
		}
	}
	return f
}

// start begins to submit so many payments per second. stop ends that, and fails the test if a payment was refused.
func (tr *traffic) start(rate int) (stop func()) {
	t := tr.peers[0].T
	ctx, cancel := context.WithCancel(t.Context())
	began, errs := time.Now(), make([]error, len(tr.peers))
	var all sync.WaitGroup
	for i := range tr.peers {
		all.Go(func() { errs[i] = tr.feed(ctx, i, began, rate) })
	}
	stop = sync.OnceFunc(func() {
		cancel()
		all.Wait()
		if err := errors.Join(errs...); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}

// feed submits one node's share of the payments until ctx ends. The nodes take turns at the numbers of the payments.
func (tr *traffic) feed(ctx context.Context, node int, began time.Time, rate int) error {
	lanes := len(tr.lanes) - len(tr.lanes)%len(tr.peers)
	for next := node; ctx.Err() == nil; time.Sleep(trafficTick) {
		var txs []*chain.Tx
		for due := int(time.Since(began).Seconds() * float64(rate)); next < due && len(txs) < rpc.MaxBatch; next += len(tr.peers) {
			txs = append(txs, tr.pay(&tr.lanes[next%lanes]))
		}
		if err := tr.submit(tr.peers[node], txs); err != nil {
			return fmt.Errorf("%s: %w", tr.peers[node], err)
		}
	}
	return nil
}

// pay returns the next payment of a lane.
func (tr *traffic) pay(l *testpeer.Lane) *chain.Tx {
	tx := chaintest.Pay(tr.p, l.Coin, tr.keys[l.Owner], testpeer.Fee, chain.Output{Value: trafficAmount, To: l.Coin.Owner})
	l.Coin = chaintest.Outs(tx, 0)[1]
	return tx
}

func (tr *traffic) submit(to *peer, txs []*chain.Tx) error {
	if len(txs) == 0 {
		return nil
	}
	at := time.Now()
	if err := to.submit(txs); err != nil {
		return err
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for _, tx := range txs {
		tr.sent[tx.ID()] = at
	}
	return nil
}

// submit sends transactions in one request.
func (p *peer) submit(txs []*chain.Tx) error {
	calls := make([]rpc.BatchCall, len(txs))
	for i, tx := range txs {
		calls[i] = rpc.BatchCall{Method: "sendrawtransaction", Params: []any{testpeer.Hex(tx)}}
	}
	err := rpc.Dial(p.RPC, rpc.Cookie(filepath.Join(p.Dir, ".cookie"))).CallBatch(p.T.Context(), calls)
	for _, call := range calls {
		err = cmp.Or(err, call.Err)
	}
	return err
}
