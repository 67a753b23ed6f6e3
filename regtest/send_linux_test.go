package regtest

import (
	"fmt"
	"os"
	"testing"
	"time"

	"cairn/chain"
	"cairn/test/testproc"
)

// BenchmarkSend measures the CPU time of many calls of Send on a new node, with that of the node and its blocks.
func BenchmarkSend(b *testing.B) {
	for _, calls := range []int{100, 1000} {
		b.Run(fmt.Sprint("block-per-20/", calls), func(b *testing.B) { benchmarkSend(b, Config{}, calls) })
		b.Run(fmt.Sprint("automine-6/", calls), func(b *testing.B) { benchmarkSend(b, Config{AutoMine: 6}, calls) })
	}
}

func benchmarkSend(b *testing.B, cfg Config, calls int) {
	var used time.Duration
	for b.Loop() {
		n := startWith(b, cfg)
		before := testproc.CPUTime(b, os.Getpid())
		for i := 1; i <= calls; i++ {
			send(b, n, chain.CRN)
			if cfg.AutoMine == 0 && i%20 == 0 {
				call[any](b, n.client, "generate", 1)
			}
		}
		used += testproc.CPUTime(b, os.Getpid()) - before
		if got := len(shopPayments(b, n)); got != calls {
			b.Fatalf("the shop has got %d payments, want %d", got, calls)
		}
		if err := n.Close(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(used.Seconds()*1000/float64(b.N), "cpu-ms")
}
