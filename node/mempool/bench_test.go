package mempool_test

import (
	"sync"
	"testing"

	"cairn/chain"
	"cairn/node/mempool"
	"cairn/test/testproc"
)

const benchTxs = 50_000

// many returns transactions with different fee rates. Three in ten
// spend an output of the previous one, so that there are packages.
var many = sync.OnceValue(func() []chain.CheckedTx {
	list := make([]chain.CheckedTx, benchTxs)
	for i := range list {
		c := coin(uint32(i))
		if i%10 > 6 {
			c = out(list[i-1], 1)
		}
		list[i] = pay(chain.Amount(300+i*7919%5000), 2, c)
	}
	return list
})

func full(b *testing.B) *mempool.Pool {
	b.Helper()
	p := mempool.New(mempool.Config{})
	add(b, p, many()...)
	return p
}

// BenchmarkAdd adds transactions to a pool with up to 50,000.
func BenchmarkAdd(b *testing.B) {
	list := many()
	var p *mempool.Pool
	for i := 0; b.Loop(); i++ {
		if i%benchTxs == 0 {
			p = mempool.New(mempool.Config{})
		}
		if _, err := p.Add(0, list[i%benchTxs], false); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkAddToAFullPool adds transactions to a full pool, which evicts others each time.
func BenchmarkAddToAFullPool(b *testing.B) {
	list := many()
	p := mempool.New(mempool.Config{MaxBytes: 5_000_000})
	for i := 0; b.Loop(); i++ {
		_, err := p.Add(0, list[i%benchTxs], false)
		switch chain.KindOf(err) {
		case "", mempool.Full, mempool.LowPoolFee, mempool.Known:
		default:
			b.Fatal(err)
		}
	}
}

// BenchmarkMemoryOfAFullPool measures the memory of a pool that is filled up to MaxBytes.
func BenchmarkMemoryOfAFullPool(b *testing.B) {
	for b.Loop() {
		before := testproc.LiveHeap()
		p := mempool.New(mempool.Config{})
		for i, full := uint32(0), false; !full; i++ {
			_, err := p.Add(0, pay(1000, 2, coin(i)), false)
			if full = err != nil; full && chain.KindOf(err) != mempool.Full {
				b.Fatal(err)
			}
		}
		after := testproc.LiveHeap()
		b.ReportMetric(float64(after-before)/1e6, "MB-held")
		b.ReportMetric(float64(p.Bytes())/1e6, "MB-encoded")
		b.ReportMetric(float64(p.Len()), "transactions")
	}
}

// BenchmarkSelect fills a block of the maximum size on dev, and one on main, from a pool of 50,000.
func BenchmarkSelect(b *testing.B) {
	for name, room := range map[string]int{"250kB": 250_000, "1MB": 1_000_000} {
		b.Run(name, func(b *testing.B) {
			p := full(b)
			for b.Loop() {
				p.Select(room)
			}
		})
	}
}

// BenchmarkUndo confirms a block of 220 kB from a pool of 50,000,
// disconnects it and returns its transactions to the pool.
func BenchmarkUndo(b *testing.B) {
	p := full(b)
	one := block("one", p.Select(220_000)...)
	b.ReportMetric(float64(len(one.Txs())), "txs")
	for b.Loop() {
		p.Confirm(one)
		p.Undo(one)
		p.Settle(0, anyone)
	}
}

// BenchmarkConfirm confirms 50,000 transactions in blocks of 400.
func BenchmarkConfirm(b *testing.B) {
	var blocks []chain.CheckedBlock
	for i := 0; i+400 <= benchTxs; i += 400 {
		blocks = append(blocks, block("drain", many()[i:i+400]...))
	}
	for b.Loop() {
		b.StopTimer()
		p := full(b)
		b.StartTimer()
		for _, c := range blocks {
			p.Confirm(c)
		}
		if p.Len() != 0 {
			b.Fatalf("%d are still in the pool", p.Len())
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*benchTxs), "ns/tx")
}
