package regtest

import (
	"os"
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testproc"
)

// BenchmarkAutoMine compares the CPU time, with the client's, of 1,000 payments that each get a block, and of a second
// without calls. The two nodes take turns, so that other load affects both alike.
//
// On an AMD EPYC, the payments take 1.0 s with AutoMine, and 1.3 s with a call of generate after each.
func BenchmarkAutoMine(b *testing.B) {
	payments := []*chain.Tx{payFunds(1, 9)}
	for len(payments) < 1000 {
		payments = append(payments, passOn(payments[len(payments)-1]))
	}
	used := map[string]time.Duration{}
	measure := func(name string, work func()) {
		before := testproc.CPUTime(b, os.Getpid())
		work()
		used[name] += testproc.CPUTime(b, os.Getpid()) - before
	}
	for b.Loop() {
		for name, cfg := range map[string]Config{"generate": {}, "automine": {AutoMine: 1}} {
			n := startWith(b, cfg)
			node := n.Client()
			measure(name+"-idle", func() { time.Sleep(time.Second) })
			measure(name, func() {
				for _, tx := range payments {
					call[any](b, node, "sendrawtransaction", rpc.Hex(tx.Bytes()))
					if cfg.AutoMine == 0 {
						call[any](b, node, "generate", 1)
					}
				}
			})
			if height := call[int](b, node, "getblockcount"); height != len(payments) {
				b.Fatalf("%s: the height is %d", name, height)
			}
			if err := n.Close(); err != nil {
				b.Fatal(err)
			}
		}
	}
	for name, t := range used {
		b.ReportMetric(t.Seconds()*1000/float64(b.N), name+"-cpu-ms")
	}
}
