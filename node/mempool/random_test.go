package mempool_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node/mempool"
	"cairn/test/testenv"
)

// small is a configuration with such low limits that the test reaches each of them.
var small = mempool.Config{
	MaxBytes: 2400, MaxTxSize: 600, MinFeeRate: 1000, MaxAncestors: 4, MaxDescendants: 5, MaxFamily: 1100, Halving: 40,
	Expiry: 60, Republish: 10, RepublishMax: 40, Journal: 40, Memory: 1 << 20,
}

// harness is a chain, a pool, a naive model of the pool (twin) and a reader of its journal.
type harness struct {
	p      *mempool.Pool
	twin   *twin
	now    chain.Time
	blocks []chain.CheckedBlock
	made   []chain.CheckedTx // all transactions ever made, some are added again
	n      int               // number of blocks ever made

	seq  uint64
	seen map[chain.Hash]bool // transactions in the pool, according to the journal
}

func newHarness() *harness {
	return &harness{p: mempool.New(small), twin: newTwin(small), seen: map[chain.Hash]bool{}}
}

// coins returns the unspent coins of the chain.
func (h *harness) coins() (free []chain.OutPoint) {
	for i := range uint32(6) {
		free = append(free, coin(i))
	}
	for _, b := range h.blocks {
		free = append(free, chain.OutPoint{Tx: b.CoinbaseID()})
		for _, tx := range b.Txs() {
			free = applied(free, tx)
		}
	}
	return free
}

// applied returns the unspent coins after tx.
func applied(free []chain.OutPoint, tx chain.CheckedTx) []chain.OutPoint {
	return append(slices.DeleteFunc(free, func(o chain.OutPoint) bool { return spends(tx, o) }), outs(tx)...)
}

func spends(tx chain.CheckedTx, o chain.OutPoint) bool {
	return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return in.Prev == o })
}

var errNoCoin = chain.MissingCoin.Err()

// admit replaces chain.Admit, with the coins of the chain and the pool.
func (h *harness) admit(tx chain.CheckedTx) error {
	free := h.coins()
	for _, in := range tx.Tx().Inputs {
		if _, ok := h.p.Coin(in.Prev); !ok && !slices.Contains(free, in.Prev) {
			return errNoCoin
		}
	}
	return nil
}

// payees receive the outputs of random transactions, in turn.
var payees = []chain.Address{chaintest.Address(1), owner, chaintest.Address(2)}

// draw returns a random transaction that spends some of these coins.
func (h *harness) draw(t *rapid.T, from []chain.OutPoint) chain.CheckedTx {
	coins := rapid.SliceOfNDistinct(rapid.SampledFrom(from), 1, min(3, len(from)), rapid.ID).Draw(t, "coins")
	outs, memo := rapid.IntRange(1, 3).Draw(t, "outputs"), rapid.SampledFrom([]int{0, 0, 80}).Draw(t, "memo")
	size := chain.TxSize(len(coins), outs, memo)
	halves := rapid.IntRange(1, 12).Draw(t, "half rates")
	fee := chain.Amount((size*halves+1)/2 + rapid.IntRange(0, 1).Draw(t, "a grain"))
	tx := paying(payees, memo, fee, outs, coins...)
	h.made = append(h.made, tx)
	return tx
}

func (h *harness) add(t *rapid.T) {
	from := h.coins()
	for _, g := range h.twin.list {
		from = append(from, outs(g.tx)...)
	}
	var tx chain.CheckedTx
	if len(h.made) > 0 && rapid.IntRange(0, 4).Draw(t, "again") == 0 {
		tx = rapid.SampledFrom(h.made).Draw(t, "old")
	} else {
		tx = h.draw(t, from)
	}
	if h.admit(tx) != nil {
		return
	}
	own := rapid.IntRange(0, 3).Draw(t, "own") == 0
	replaced, err := h.p.Add(h.now, tx, own)
	want, kind := h.twin.add(h.now, tx, own)
	if (err == nil) != (kind == "") || chain.KindOf(err) != kind {
		t.Fatalf("Add returns %v, the naive model %q", err, kind)
	}
	sameTxs(t, "replaced", replaced, want)
}

func (h *harness) remove(t *rapid.T) {
	if len(h.twin.list) == 0 {
		return
	}
	g := rapid.SampledFrom(h.twin.list).Draw(t, "removed")
	got := h.p.Remove(g.id(), mempool.Dropped)
	sameTxs(t, "removed", got, h.twin.leave(h.twin.withDescendants(g), mempool.Fate{Reason: mempool.Dropped}))
}

func (h *harness) expire(t *rapid.T) {
	h.now += chain.Time(rapid.IntRange(1, 30).Draw(t, "later"))
	got := h.p.Expire(h.now)
	h.twin.decay(h.now)
	old := h.twin.where(func(g modelTx) bool { return g.added+small.Expiry < h.now && !h.twin.held(g) })
	if want := h.twin.leave(h.twin.withDescendants(old...), mempool.Fate{Reason: mempool.Expired}); len(got) != len(want) {
		t.Fatalf("%d expired, the naive model says %d", len(got), len(want))
	}
}

// mine adds a block to the chain. It contains some of the candidates, which must
// be sorted parents first, and possibly a transaction that was never in the pool.
func (h *harness) mine(t *rapid.T, candidates []chain.CheckedTx) {
	free := h.coins()
	var chosen []chain.CheckedTx
	take := func(tx chain.CheckedTx) {
		for _, in := range tx.Tx().Inputs {
			if !slices.Contains(free, in.Prev) {
				return
			}
		}
		free = applied(free, tx)
		chosen = append(chosen, tx)
	}
	if len(free) > 0 && rapid.Bool().Draw(t, "an unknown transaction") {
		take(h.draw(t, free))
	}
	for _, tx := range candidates {
		if rapid.Bool().Draw(t, "mined") {
			take(tx)
		}
	}
	h.n++
	b := block(fmt.Sprint("block ", h.n), chosen...)
	h.blocks = append(h.blocks, b)
	h.p.Confirm(b)
	h.twin.confirm(b)
}

func (h *harness) grow(t *rapid.T) { h.mine(t, h.p.Select(1_000_000)) }

func (h *harness) reorganise(t *rapid.T) {
	n := rapid.IntRange(1, 3).Draw(t, "undone")
	if n > len(h.blocks) {
		return
	}
	undone := slices.Clone(h.blocks[len(h.blocks)-n:])
	h.blocks = h.blocks[:len(h.blocks)-n]
	var old []chain.CheckedTx
	for _, b := range undone {
		old = append(old, b.Txs()...)
	}
	slices.Reverse(undone)
	for _, b := range undone {
		h.p.Undo(b)
	}
	h.twin.undo(undone)
	for range rapid.IntRange(0, 2).Draw(t, "applied") {
		h.mine(t, slices.Concat(old, h.p.Select(1_000_000)))
	}
	got := h.p.Settle(h.now, h.admit)
	sameTxs(t, "back", got, h.twin.settle(h.now, h.twinAdmits))
}

func (h *harness) twinAdmits(tx chain.CheckedTx) error {
	free := h.coins()
	for _, in := range tx.Tx().Inputs {
		if _, ok := h.twin.find(in.Prev.Tx); !ok && !slices.Contains(free, in.Prev) {
			return errNoCoin
		}
	}
	return nil
}

func TestPoolMatchesNaiveModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newHarness()
		ops := []func(*rapid.T){w.add, w.add, w.add, w.add, w.add, w.add, w.grow, w.reorganise, w.remove, w.expire}
		for range rapid.IntRange(30, 60).Draw(t, "steps") {
			ops[rapid.IntRange(0, len(ops)-1).Draw(t, "step")](t)
			w.compare(t)
			w.invariants(t)
			w.read(t)
		}
	})
}

// compare compares the results of all methods with those of the naive model.
func (h *harness) compare(t *rapid.T) {
	sum := total(h.twin.list)
	if floor := max(h.twin.floor, uint64(small.MinFeeRate)); uint64(h.p.MinRate()) != floor {
		t.Fatalf("the minimum rate is %d, the naive model says %d", h.p.MinRate(), floor)
	}
	if h.p.Len() != sum.Count || h.p.Bytes() != sum.Bytes || h.p.Fees() != sum.Fee {
		t.Fatalf("%d in the pool, %d bytes, %v; the naive model says %v", h.p.Len(), h.p.Bytes(), h.p.Fees(), sum)
	}
	for _, g := range h.twin.list {
		e, ok := h.p.Get(g.id())
		if !ok || e.Time != g.added || e.Own != g.own {
			t.Fatalf("%v: %+v, the naive model says %+v", g.id(), e, g)
		}
		if up, down := total(h.twin.withAncestors(g)), total(h.twin.withDescendants(g)); e.Ancestors != up || e.Descendants != down {
			t.Fatalf("%v: up %v, down %v; the naive model says %v, %v", g.id(), e.Ancestors, e.Descendants, up, down)
		}
		if _, ended := h.p.Fate(g.id()); ended {
			t.Fatalf("%v is in the pool and has a fate", g.id())
		}
	}
	for id, want := range h.twin.fates {
		got, ok := h.p.Fate(id)
		same := got.Reason == want.Reason && got.By == want.By && got.Block == want.Block && got.Own == want.Own
		if !ok || !same || got.Time != want.Time || (want.Why != nil && !errors.Is(got.Why, want.Why)) {
			t.Fatalf("%v: fate %+v, the naive model says %+v", id, got, want)
		}
	}
	h.compareByAddress(t)
	room := rapid.IntRange(0, small.MaxBytes).Draw(t, "room")
	sameTxs(t, "selected", h.p.Select(room), h.twin.choose(room))
}

// compareByAddress compares the index by address with a search through all transactions.
func (h *harness) compareByAddress(t *rapid.T) {
	for _, a := range payees {
		var want []chain.CheckedTx
		for _, e := range h.p.All() {
			tx := e.Tx.Tx()
			spends := slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return in.Owner == a })
			if spends || slices.ContainsFunc(tx.Outputs, func(o chain.Output) bool { return o.To == a }) {
				want = append(want, e.Tx)
			}
		}
		var got []chain.CheckedTx
		for _, e := range h.p.ByAddress(a) {
			got = append(got, e.Tx)
		}
		sameTxs(t, "of an address", got, want)
	}
}

// invariants checks conditions that must hold after every step.
func (h *harness) invariants(t *rapid.T) {
	if h.p.Bytes() > small.MaxBytes {
		t.Fatalf("%d bytes", h.p.Bytes())
	}
	before, spender := map[chain.Hash]bool{}, map[chain.OutPoint]bool{}
	free := h.coins()
	for _, e := range h.p.All() {
		if e.Ancestors.Count > small.MaxAncestors || e.Descendants.Count > small.MaxDescendants ||
			max(e.Ancestors.Bytes, e.Descendants.Bytes) > small.MaxFamily {
			t.Fatalf("a package of %v up, %v down", e.Ancestors, e.Descendants)
		}
		for _, in := range e.Tx.Tx().Inputs {
			if spender[in.Prev] {
				t.Fatalf("%v is spent twice", in.Prev)
			}
			spender[in.Prev] = true
			if by, ok := h.p.Spender(in.Prev); !ok || by != e.Tx.ID() {
				t.Fatalf("%v is spent by %v", in.Prev, by)
			}
			if !before[in.Prev.Tx] && !slices.Contains(free, in.Prev) {
				t.Fatalf("%v is neither on the chain nor of an earlier parent", in.Prev)
			}
		}
		before[e.Tx.ID()] = true
	}
	n := rapid.IntRange(0, 10).Draw(t, "ids")
	best := h.p.Select(1 << 30)
	if len(best) != h.p.Len() {
		t.Fatalf("room for all, and %d of %d selected", len(best), h.p.Len())
	}
	for i, id := range h.p.IDs(n) {
		if i >= n || best[i].ID() != id {
			t.Fatalf("id %d of at most %d is %v", i, n, id)
		}
	}
}

// read reads the journal, sometimes too slowly to get every change.
func (h *harness) read(t *rapid.T) {
	for rapid.IntRange(0, 3).Draw(t, "read") > 0 {
		changes, next, gap := h.p.Since(h.seq, rapid.IntRange(0, 5).Draw(t, "most"))
		if late := h.p.Seq()-h.seq > uint64(small.Journal); gap != late {
			t.Fatalf("%d changes behind, gap %v", h.p.Seq()-h.seq, gap)
		}
		if gap {
			h.seen = map[chain.Hash]bool{}
			for _, e := range h.p.All() {
				h.seen[e.Tx.ID()] = true
			}
		}
		for _, c := range changes {
			h.seen[c.ID] = c.Reason == mempool.Added || c.Reason == mempool.Returned
		}
		if h.seq = next; h.seq < h.p.Seq() {
			continue
		}
		for id, waits := range h.seen {
			if waits != h.p.Has(id) {
				t.Fatalf("%v is in the pool: %v, according to the journal: %v", id, h.p.Has(id), waits)
			}
		}
	}
}

func sameTxs(t rapid.TB, what string, got, want []chain.CheckedTx) {
	t.Helper()
	same := slices.EqualFunc(got, want, func(a, b chain.CheckedTx) bool { return a.ID() == b.ID() })
	if !same {
		t.Fatalf("%s: %d transactions, want %d, or others, or another order", what, len(got), len(want))
	}
}

func TestPackageSelectionEarnsMoreFeesThanSingleSelection(t *testing.T) {
	testenv.SkipIfShort(t)
	var packages, simply chain.Amount
	worse := 0
	for seed := range 60 {
		w := rapid.Custom(func(t *rapid.T) *harness {
			w := newHarness()
			for range 25 {
				w.add(t)
			}
			return w
		}).Example(seed)
		var fees chain.Amount
		for _, tx := range w.p.Select(small.MaxBytes / 2) {
			fees += tx.Fee()
		}
		simple := w.twin.chooseSimply(small.MaxBytes / 2)
		packages, simply = packages+fees, simply+simple
		if fees < simple {
			worse++ // possible, because both methods only approximate the best selection
		}
	}
	t.Logf("packages earn %v, single transactions %v; worse in %d of 60", packages, simply, worse)
	if packages <= simply || worse > 15 {
		t.Errorf("packages earn %v, single transactions %v; worse in %d of 60", packages, simply, worse)
	}
}
