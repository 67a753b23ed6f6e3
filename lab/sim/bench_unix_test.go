//go:build unix

package sim

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/lab/scenario"
)

// processorTime returns the processor time that this process has used. On a busy machine it is more meaningful than
// wall-clock time.
func processorTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func allocations() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Mallocs
}

// held returns the number of heap bytes in use.
func held() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// BenchmarkAcceptances counts how often nodes accept a block, per second and per second of processor time. Blocks
// come every 15 s on average, and each node has 8 links with delays of 50 to 100 ms. With GOMAXPROCS=1, the
// simulation uses a single core.
func BenchmarkAcceptances(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(200)) // as `cairn sim` does
	for _, c := range []struct{ nodes, blocks, payments int }{{100, 100, 0}, {1000, 100, 0}, {10_000, 20, 0}, {1000, 100, 10}} {
		b.Run(fmt.Sprintf("%dx%dx%d", c.nodes, c.blocks, c.payments), func(b *testing.B) {
			moves, events, used, took, allocated := uint64(0), uint64(0), time.Duration(0), time.Duration(0), allocations()
			for range b.N {
				before, begun, since := held(), processorTime(), time.Now()
				n := many(b, c.nodes, func(*Config) {})
				grow(b, n, c.blocks, c.payments)
				used, took = used+processorTime()-begun, took+time.Since(since)
				moves += n.Moves
				events += n.Events
				b.ReportMetric(float64(held()-before)/float64(c.nodes), "B/node")
				runtime.KeepAlive(n)
			}
			b.ReportMetric(float64(moves)/took.Seconds(), "acceptances/s")
			b.ReportMetric(float64(moves)/used.Seconds(), "acceptances/cpu-s")
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(events)/float64(moves), "events/acceptance")
			b.ReportMetric(float64(allocations()-allocated)/float64(moves), "allocs/acceptance")
		})
	}
}

// BenchmarkScenario compares the time and memory of simulations with constant delays, random delays and losses.
func BenchmarkScenario(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(200)) // as `cairn sim` does
	const pays = "every 1s from 10s until 4m node1 pays node2 0.001\n"
	for _, c := range [][2]string{
		{"constant", "links 50ms"},
		{"exponential", "links exponential 50ms"},
		{"loss", "links 50ms\nat 1s lose 5%"},
		{"loss and payments", pays + "links 50ms\nat 1s lose 5%"},
	} {
		b.Run(c[0], func(b *testing.B) {
			s := parse(b, "nodes 1000\nblocks every 15s\ntopology random 8\nuntil 5m\nexpect all agree\n"+c[1])
			for range b.N {
				before := held()
				if _, err := Play(b.Context().Err, s, Run{Seed: 1, Cores: runtime.GOMAXPROCS(0), AtEnd: func() {
					b.StopTimer()
					b.ReportMetric(float64(held()-before)/1000, "B/node")
					b.StartTimer()
				}}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// many returns a network without lost messages, whose nodes keep little history.
func many(t testing.TB, nodes int, change func(*Config)) *Network {
	return plain(t, nodes, func(cfg *Config) {
		cfg.Shape = scenario.Topology{Shape: scenario.Random, Links: 4}
		cfg.Links = scenario.Links{Delays: scenario.Uniform, Delay: 50 * time.Millisecond, Most: 100 * time.Millisecond}
		cfg.Lossless, cfg.Share, cfg.Cores = true, true, runtime.GOMAXPROCS(0)
		cfg.Limits = Limits{Window: 16, Sights: -1, PoolEvery: -1, ClaimEvery: 1 << 40, Changes: 16, Fates: 5000}
		cfg.Params.HalfLife = 1 << 31
		change(cfg)
	})
}

// grow runs the network until it has the given number of blocks, with the given number of payments per block. Each
// payer has its own node and spends the change of its last payment.
func grow(b *testing.B, n *Network, blocks, payments int) {
	const interval = 15_000
	n.Mine(blockWork * 1000 / interval)
	coins := n.cfg.Params.GenesisCoins().Created[:10]
	for i := 0; len(n.world.blocks) <= blocks; i++ {
		n.run(b, n.Now()+interval/chain.Time(max(payments, 1)))
		if payments == 0 || len(n.world.blocks) < 5 { // the genesis coins are not mature yet
			continue
		}
		k := i % len(coins)
		tx := chaintest.Pay(n.cfg.Params, coins[k], chaintest.Key(k), 1000,
			chain.Output{Value: chain.CRN / 100, To: coins[(k+1)%len(coins)].Owner})
		if err := n.Pay(k*len(n.hosts)/len(coins), tx); err != nil {
			b.Fatal(err)
		}
		coins[k] = tx.Out(tx.ID(), 1, 0)
	}
	n.run(b, n.Now()+2000)
}
