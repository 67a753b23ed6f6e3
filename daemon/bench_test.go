package daemon

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/btcsuite/btcd/btcec/v2/schnorr"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/metrics"
)

// payments returns n payments, at most 2500, each of which spends one coin.
func payments(p *chain.Params, n int) (txs []*chain.Tx) {
	for i := 0; len(txs) < n; i++ {
		outs := make([]chain.Output, min(250, n-len(txs)))
		for j := range outs {
			outs[j] = chain.Output{Value: chain.CRN, To: chaintest.Address(0)}
		}
		from := chaintest.Pay(p, chaintest.Funds(p, i), chaintest.Key(i), 0, outs...)
		for _, c := range chaintest.Outs(from, 1)[:len(outs)] {
			txs = append(txs, chaintest.Pay(p, c, chaintest.Key(0), 0))
		}
	}
	return txs
}

// BenchmarkCheckTxs checks the payments of a block on all cores. It also reports the ratio to btcec verifying the
// same signatures on as many cores.
func BenchmarkCheckTxs(b *testing.B) {
	p := chain.Regtest()
	txs := payments(p, 1000)
	d := &allCores{p: p, life: b.Context(), slots: make(chansync.Semaphore, runtime.GOMAXPROCS(0)), metrics: metrics.New()}
	verify := rawVerifier(b, p, txs)
	verify()
	var ours, raw time.Duration
	for b.Loop() {
		begin := time.Now()
		if _, err := d.checkTxsInParallel(chain.Names(txs)); err != nil {
			b.Fatal(err)
		}
		middle := time.Now()
		verify()
		ours += middle.Sub(begin)
		raw += time.Since(middle)
	}
	b.ReportMetric(float64(raw)/float64(ours), "of-raw-btcec")
	b.ReportMetric(float64(b.N*len(txs))/ours.Seconds(), "txs/s")
}

// rawVerifier verifies prepared digests with btcec alone.
func rawVerifier(b *testing.B, p *chain.Params, txs []*chain.Tx) func() {
	b.Helper()
	type signed struct {
		digest [32]byte
		sig    *schnorr.Signature
		key    [32]byte
	}
	list := make([]signed, len(txs))
	for i, tx := range txs {
		sig, err := schnorr.ParseSignature(tx.Inputs[0].Sig[:])
		if err != nil {
			b.Fatal(err)
		}
		list[i] = signed{tx.SigHash(p.GenesisID()), sig, tx.Inputs[0].Owner}
	}
	cores := runtime.GOMAXPROCS(0)
	return func() {
		var g sync.WaitGroup
		for part := range cores {
			g.Go(func() {
				for i := part; i < len(list); i += cores {
					key, err := schnorr.ParsePubKey(list[i].key[:])
					if err != nil || !list[i].sig.Verify(list[i].digest[:], key) {
						b.Error("a valid signature was rejected")
					}
				}
			})
		}
		g.Wait()
	}
}
