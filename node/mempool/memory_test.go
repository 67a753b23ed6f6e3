package mempool

import (
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// fateCache must give the same answers as a plain list, while fates are added and forgotten in random order.
func TestRemovedTransactionCacheMatchesNaiveList(t *testing.T) {
	p := chaintest.Easy()
	var txs []chain.CheckedTx
	for i := range 24 {
		memo := make([]byte, i)
		txs = append(txs, chaintest.CheckTx(p, chaintest.Sign(p, &chain.Tx{
			Inputs:  []chain.Input{{Prev: chain.OutPoint{Index: uint32(i)}, Value: 2, Owner: chaintest.Address(1)}},
			Outputs: []chain.Output{{Value: 1, To: chaintest.Address(2)}}, Memo: memo,
		}, chaintest.Key(1))))
	}
	r := rand.New(rand.NewPCG(1, 2))
	m := fateCache{most: 9 * txs[20].Size()}
	var list []Fate
	holes, longest, unasked := 0, 0, 0
	for step := range 20_000 {
		tx := txs[r.IntN(len(txs))]
		at := slices.IndexFunc(list, func(f Fate) bool { return f.Tx.ID() == tx.ID() })
		steady := step%2000 < 1000 && len(list) > 0 && tx.ID() == list[0].Tx.ID() // keep the oldest while others are forgotten
		switch {
		case steady || at >= 0 && step%2000 >= 1500: // then only add
		case at >= 0:
			m.deleteByID(tx.ID())
			list = slices.Delete(list, at, at+1)
		case step%2000 >= 1000 || len(list) < 3:
			f := Fate{Tx: tx, Time: chain.Time(step)}
			before, first := m.indexed, m.first
			m.put(f)
			if before == first && m.first > first {
				unasked++
			}
			list = append(list, f)
			for sizeOf(list) > m.most {
				list = list[1:]
			}
		default:
			m.deleteByID(tx.ID())
		}
		holes = max(holes, int(m.next-m.first)-len(list))
		longest = max(longest, len(m.ring))
		if step%2000 < 1500 || step%40 == 0 {
			same(t, &m, list, txs)
		}
	}
	if unasked == 0 {
		t.Error("no fate was discarded before the first look-up")
	}
	if holes < minRing/2 || longest <= minRing || longest > 2*len(txs) {
		t.Errorf("up to %d holes in a ring of up to %d", holes, longest)
	}
}

func sizeOf(list []Fate) (n int) {
	for _, f := range list {
		n += f.Tx.Size()
	}
	return n
}

func same(t *testing.T, m *fateCache, list []Fate, txs []chain.CheckedTx) {
	t.Helper()
	if m.bytes != sizeOf(list) || m.count() != len(list) {
		t.Fatalf("%d bytes of %d, want %d of %d", m.bytes, m.count(), sizeOf(list), len(list))
	}
	for _, tx := range txs {
		at := slices.IndexFunc(list, func(f Fate) bool { return f.Tx.ID() == tx.ID() })
		f, ok := m.get(tx.ID())
		if ok != (at >= 0) || ok && f.Time != list[at].Time {
			t.Fatalf("remembered: %v, at %d", ok, f.Time)
		}
	}
}
