package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// querier is what can be asked of a store, and of one snapshot of it.
type querier interface {
	Tip() (node.Entry, error)
	Entry(chain.Hash) (node.Entry, error)
	At(height uint64) (chain.Hash, error)
	Recent(n int) ([]node.Entry, error)
	Heavier(than chain.Work) ([]node.Entry, error)
	Body(chain.Hash) (chain.CheckedBlock, error)
	Diff(chain.CheckedBlock) (chain.Diff, error)
	Coins([]chain.OutPoint) ([]*chain.Coin, error)
	TxBlocks(chain.Hash) ([]chain.Hash, error)
	Spenders(chain.OutPoint) ([]chain.Hash, error)
	Owned(chain.Address) ([]chain.Coin, error)
	History(a chain.Address, below Place, most int) ([]HistoryItem, error)
	BodyBytes(chain.Hash) ([]byte, error)
	SetInfo(context.Context) (SetInfo, error)
	Get(name string) ([]byte, bool, error)
}

// testStore is what both stores are.
type testStore interface {
	querier
	Commit(...node.Step) error
	Put(name string, value []byte) error
	Reader() (*Reader, error)
	Close() error
}

var (
	_ testStore = (*Badger)(nil)
	_ testStore = (*Memory)(nil)
	_ querier   = (*Reader)(nil)
)

// modelBlock is a block of a model, with the state of the chain that ends in it.
type modelBlock struct {
	entry  node.Entry
	body   chain.CheckedBlock
	diff   chain.Diff
	coins  chain.Coins // after it
	parent *modelBlock // nil for the genesis
}

func (b *modelBlock) id() chain.Hash { return b.entry.State.ID }

// model is a naive twin of a store: every block in one map, everything asked for
// recomputed from bodies. Its steps lead a store through the same changes.
type model struct {
	p      *chain.Params
	rnd    *rand.Rand
	stones map[chain.Hash]*modelBlock
	order  []*modelBlock // as stored
	tip    *modelBlock
	txs    []chain.CheckedTx // ever made, to be put on several branches
}

func newModel(p *chain.Params, seed uint64) *model {
	body, err := chain.DecodeTrusted(p.GenesisID(), p.Genesis.Bytes())
	if err != nil {
		panic(err)
	}
	g := &modelBlock{
		entry: node.Entry{Header: body.Header(), State: p.GenesisState(), Status: node.Complete},
		body:  body, diff: p.GenesisCoins(), coins: coinsOf(p.GenesisCoins()),
	}
	w := &model{p: p, rnd: rand.New(rand.NewPCG(seed, 1)), stones: map[chain.Hash]*modelBlock{}, tip: g}
	w.keep(g)
	return w
}

func (m *model) keep(s *modelBlock) {
	m.stones[s.id()] = s
	m.order = append(m.order, s)
}

// connect applies the consensus rules to a body on top of parent.
func (m *model) connect(parent *modelBlock, body chain.CheckedBlock) (*modelBlock, error) {
	state, diff, err := chain.Connect(m.p, parent.entry.State, body, parent.coins.Find(body.Needs()))
	if err != nil {
		return nil, err
	}
	s := &modelBlock{
		entry: node.Entry{Header: body.Header(), State: state, Status: node.Complete},
		body:  body, diff: diff, coins: maps.Clone(parent.coins), parent: parent,
	}
	s.coins.Apply(diff)
	return s, nil
}

// grow makes a block on parent with transactions old and new.
func (m *model) grow(parent *modelBlock) *modelBlock {
	scratch := maps.Clone(parent.coins)
	height := parent.entry.State.Height + 1
	var txs []chain.CheckedTx
	for _, t := range m.txs[max(0, len(m.txs)-4):] { // what other branches hold
		if m.spend(scratch, t.Tx(), height) {
			txs = append(txs, t)
		}
	}
	for range m.rnd.IntN(4) {
		if t, ok := m.payment(scratch, height); ok && m.spend(scratch, t.Tx(), height) {
			m.txs, txs = append(m.txs, t), append(txs, t)
		}
	}
	plan := chaintest.Plan{Pay: m.anyone(), Name: string(rune('a' + m.rnd.IntN(26)))}
	for _, t := range txs {
		plan.Txs = append(plan.Txs, t.Tx())
	}
	b := chaintest.Block(m.p, parent.entry.State, plan)
	body, err := chain.CheckBlock(m.p, b.Header, b.Coinbase, txs)
	if err != nil {
		panic(err)
	}
	if known := m.stones[body.ID()]; known != nil {
		return known
	}
	s, err := m.connect(parent, body)
	if err != nil {
		panic(err)
	}
	return s
}

func (m *model) anyone() chain.Address { return chaintest.Address(m.rnd.IntN(10)) }

// spend applies t to coins if it may be spent there.
func (m *model) spend(coins chain.Coins, t *chain.Tx, height uint64) bool {
	for i := range t.Inputs {
		c, ok := coins[t.Inputs[i].Prev]
		if !ok || !m.p.Mature(c, height) {
			return false
		}
	}
	for i := range t.Inputs {
		delete(coins, t.Inputs[i].Prev)
	}
	for _, c := range chaintest.Outs(t, height) {
		coins[c.OutPoint] = c
	}
	return true
}

// payment spends a random mature coin. It reports false if there is none.
func (m *model) payment(coins chain.Coins, height uint64) (chain.CheckedTx, bool) {
	list := slices.DeleteFunc(sortedCoins(coins), func(c chain.Coin) bool { return !m.p.Mature(c, height) || c.Value < 100 })
	if len(list) == 0 {
		return chain.CheckedTx{}, false
	}
	return signedPayment(m.p, list[m.rnd.IntN(len(list))], m.anyone(), m.anyone()), true
}

// signedPayments caches the results of signedPayment. Many tests replay a seed, and would otherwise spend much of their
// time on the same signatures.
var signedPayments sync.Map

// signedPayment returns a transaction that pays a third of a coin to one address, and a quarter to another.
func signedPayment(p *chain.Params, c chain.Coin, first, second chain.Address) chain.CheckedTx {
	key := [...]any{p.GenesisID(), c.OutPoint, first, second}
	if tx, ok := signedPayments.Load(key); ok {
		return tx.(chain.CheckedTx)
	}
	owner := chaintest.Key(slices.Index(chain.Prefunded(), c.Owner))
	outs := []chain.Output{{Value: c.Value / 3, To: first}, {Value: c.Value / 4, To: second}}
	tx := chaintest.CheckTx(p, chaintest.Pay(p, c, owner, 10, outs...))
	signedPayments.Store(key, tx)
	return tx
}

func sortedCoins(coins chain.Coins) []chain.Coin {
	return slices.SortedFunc(maps.Values(coins), func(a, b chain.Coin) int { return a.OutPoint.Compare(b.OutPoint) })
}

func arrival(s *modelBlock) ([]node.Entry, []chain.CheckedBlock) {
	return []node.Entry{s.entry}, []chain.CheckedBlock{s.body}
}

// asNewTip returns the step that stores b and connects it to the tip.
func (b *modelBlock) asNewTip() node.Step {
	step := node.Step{Tip: b.id(), Diff: b.diff}
	step.Entries, step.Bodies = arrival(b)
	return step
}

// extend puts s, which the store has not seen, on the tip.
func (m *model) extend(s *modelBlock) node.Step {
	m.keep(s)
	m.tip = s
	return s.asNewTip()
}

// aside stores s, which the store has not seen, on a side branch.
func (m *model) aside(s *modelBlock) node.Step {
	step := node.Step{Tip: m.tip.id()}
	step.Entries, step.Bodies = arrival(s)
	m.keep(s)
	return step
}

// reorganise returns the steps from the tip to a stored block, one for each block.
func (m *model) reorganise(to *modelBlock) (steps []node.Step) {
	for !m.below(m.tip, to) {
		steps = append(steps, node.Step{Tip: m.tip.parent.id(), Undo: true, Diff: m.tip.diff.Inverse()})
		m.tip = m.tip.parent
	}
	var path []*modelBlock
	for s := to; s != m.tip; s = s.parent {
		path = append(path, s)
	}
	for _, s := range slices.Backward(path) {
		steps = append(steps, node.Step{Tip: s.id(), Diff: s.diff})
	}
	m.tip = to
	return steps
}

// below tells whether a is s or an ancestor of s.
func (m *model) below(a, s *modelBlock) bool {
	for s != nil && s.entry.State.Height > a.entry.State.Height {
		s = s.parent
	}
	return s == a
}

// condemn marks a stored block outside the best chain as invalid.
func (m *model) condemn(s *modelBlock) node.Step {
	s.entry.Status = node.Condemned
	return node.Step{Tip: m.tip.id(), Condemned: []chain.Hash{s.id()}}
}

// some returns a random complete block among the last few, optionally outside the best chain.
func (m *model) some(off bool) *modelBlock {
	list := slices.DeleteFunc(slices.Clone(m.order[max(0, len(m.order)-12):]), func(s *modelBlock) bool {
		return s.entry.Status == node.Condemned || s.parent == nil || off && m.below(s, m.tip)
	})
	if len(list) == 0 {
		return nil
	}
	return list[m.rnd.IntN(len(list))]
}

// act does one random thing and gives the steps of it.
func (m *model) act() []node.Step {
	switch n := m.rnd.IntN(10); {
	case n < 3: // a branch
		if s := m.some(false); s != nil {
			if child := m.grow(s); m.stones[child.id()] == nil {
				return []node.Step{m.aside(child)}
			}
		}
	case n < 6:
		if s := m.some(true); s != nil {
			return m.reorganise(s)
		}
	case n < 7:
		if s := m.some(true); s != nil && !m.parent(s) {
			return []node.Step{m.condemn(s)}
		}
	}
	s := m.grow(m.tip)
	switch {
	case m.stones[s.id()] == nil:
		return []node.Step{m.extend(s)}
	case s.entry.Status == node.Complete:
		return m.reorganise(s)
	}
	return nil
}

// parent tells whether anything builds on s.
func (m *model) parent(s *modelBlock) bool {
	return slices.ContainsFunc(m.order, func(o *modelBlock) bool { return o.parent == s })
}

func (m *model) best() (chain []*modelBlock) {
	for s := m.tip; s != nil; s = s.parent {
		chain = append(chain, s)
	}
	slices.Reverse(chain)
	return chain
}

// compare asks the store everything and holds each answer against the naive one.
func (m *model) compare(t *testing.T, s querier) {
	t.Helper()
	m.compareEntries(t, s)
	m.compareCoins(t, s)
	m.compareHistory(t, s)
	m.compareIndexes(t, s)
	if t.Failed() {
		t.FailNow()
	}
}

func (m *model) compareEntries(t *testing.T, s querier) {
	t.Helper()
	tip, err := s.Tip()
	equal(t, "tip", tip, m.tip.entry, err)
	for _, o := range m.order {
		e, err := s.Entry(o.id())
		equal(t, "entry", e, o.entry, err)
		raw, err := s.BodyBytes(o.id())
		body, err2 := s.Body(o.id())
		if o.entry.Status == node.Condemned {
			unknown(t, "condemned body", err)
			unknown(t, "condemned body", err2)
			continue
		}
		equal(t, "body bytes", string(raw), string(o.body.Block().Bytes()), err)
		equal(t, "body", body.ID(), o.id(), err2)
		_, err = s.Diff(o.body)
		if !m.below(o, m.tip) {
			unknown(t, "diff off the best chain", err)
		}
	}
	for i, o := range m.best() {
		id, err := s.At(uint64(i))
		equal(t, "id at height", id, o.id(), err)
		d, err := s.Diff(o.body)
		equalDiff(t, d, o.diff, err)
	}
	_, err = s.At(m.tip.entry.State.Height + 1)
	unknown(t, "above the tip", err)
	m.compareRecent(t, s)
}

func (m *model) compareRecent(t *testing.T, s querier) {
	t.Helper()
	var top uint64
	for _, o := range m.order {
		top = max(top, o.entry.State.Height)
	}
	for _, n := range []int{0, 1, 3, 1 << 30} {
		got, err := s.Recent(n)
		m.compareList(t, fmt.Sprint("recent ", n), got, err, func(e node.Entry) bool { return e.State.Height+uint64(n) > top })
	}
	for _, than := range []chain.Work{{}, m.order[len(m.order)/2].entry.State.Work, m.tip.entry.State.Work} {
		got, err := s.Heavier(than)
		m.compareList(t, fmt.Sprint("heavier than ", than), got, err, func(e node.Entry) bool { return e.State.Work.Cmp(than) > 0 })
	}
}

// compareList expects a list of all entries that match, in order of height.
func (m *model) compareList(t *testing.T, what string, got []node.Entry, err error, match func(node.Entry) bool) {
	t.Helper()
	if err != nil {
		t.Errorf("%s: %v", what, err)
	}
	seen := map[chain.Hash]node.Entry{}
	for i, e := range got {
		seen[e.State.ID] = e
		if i > 0 && got[i-1].State.Height > e.State.Height {
			t.Errorf("%s is not in order of height", what)
		}
	}
	want := map[chain.Hash]node.Entry{}
	for _, o := range m.order {
		if match(o.entry) {
			want[o.id()] = o.entry
		}
	}
	if !maps.Equal(seen, want) || len(got) != len(want) {
		t.Errorf("%s: got %d entries, want %d", what, len(got), len(want))
	}
}

func (m *model) compareCoins(t *testing.T, s querier) {
	t.Helper()
	coins := chain.Coins{} // replayed, not taken from the blocks
	var ever []chain.OutPoint
	var total chain.Amount
	for _, o := range m.best() {
		for _, c := range o.diff.Created {
			ever = append(ever, c.OutPoint)
		}
		coins.Apply(o.diff)
	}
	byOwner := map[chain.Address][]chain.Coin{}
	txs := map[chain.Hash]bool{}
	for _, c := range sortedCoins(coins) {
		txs[c.Tx] = true
		total += c.Value
		byOwner[c.Owner] = append(byOwner[c.Owner], c)
	}
	ever = append(ever, chain.OutPoint{Index: 7})
	got, err := s.Coins(ever)
	if err != nil || !reflect.DeepEqual(got, coins.Find(ever)) {
		t.Errorf("coins: got %v, want %v (%v)", got, coins, err)
	}
	for _, a := range chain.Prefunded() {
		list, err := s.Owned(a)
		if err != nil || !slices.Equal(list, byOwner[a]) {
			t.Errorf("coins of %v: got %v, want %v (%v)", a, list, byOwner[a], err)
		}
	}
	info, err := s.SetInfo(context.Background())
	equal(t, "total", info.Total, total, err)
	equal(t, "count", info.Coins, len(coins), err)
	equal(t, "transactions", info.Txs, len(txs), err)
	equal(t, "tip", info.Tip, m.tip.entry.State, err)
}

func (m *model) compareHistory(t *testing.T, s querier) {
	t.Helper()
	for _, a := range chain.Prefunded() {
		want := m.history(a)
		var got []HistoryItem
		below := node.Newest
		for {
			page, err := s.History(a, below, 3)
			if err != nil {
				t.Error(err)
			}
			got = append(got, page...)
			if len(page) < 3 {
				break
			}
			below = page[2].Place
		}
		if !slices.Equal(got, want) {
			t.Errorf("history of %v:\n got %v\nwant %v", a, got, want)
		}
	}
}

// history is what block after block says about one address, newest first.
func (m *model) history(a chain.Address) (items []HistoryItem) {
	for _, o := range m.best() {
		b := o.body.Block()
		for pos, id := range b.Leaves() {
			item := HistoryItem{Place: Place{Height: o.entry.State.Height, Position: uint32(pos)}, Tx: id}
			outs := b.Coinbase.Outputs
			if pos > 0 {
				outs = b.Txs[pos-1].Outputs
				for _, in := range b.Txs[pos-1].Inputs {
					if in.Owner == a {
						item.Spent += in.Value
					}
				}
			}
			for _, out := range outs {
				if out.To == a {
					item.Received += out.Value
				}
			}
			if item.Received+item.Spent > 0 {
				items = append(items, item)
			}
		}
	}
	slices.Reverse(items)
	return items
}

func (m *model) compareIndexes(t *testing.T, s querier) {
	t.Helper()
	blocks, spenders := map[chain.Hash][]chain.Hash{}, map[chain.OutPoint][]chain.Hash{}
	for _, o := range m.order {
		b := o.body.Block()
		for pos, id := range b.Leaves() {
			blocks[id] = append(blocks[id], nil...)
			if o.entry.Status == node.Condemned {
				continue
			}
			blocks[id] = append(blocks[id], o.id())
			if pos > 0 {
				for _, in := range b.Txs[pos-1].Inputs {
					spenders[in.Prev] = append(spenders[in.Prev], id)
				}
			}
		}
	}
	for id, want := range blocks {
		got, err := s.TxBlocks(id)
		sameIDs(t, "blocks of a transaction", got, want, err)
	}
	for o, want := range spenders {
		got, err := s.Spenders(o)
		sameIDs(t, "spenders", got, want, err)
	}
}

func sameIDs(t *testing.T, what string, got, want []chain.Hash, err error) {
	t.Helper()
	slices.SortFunc(want, chain.Hash.Compare)
	if want = slices.Compact(want); err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v (%v)", what, got, want, err)
	}
}

func equalDiff(t *testing.T, got, want chain.Diff, err error) {
	t.Helper()
	if err != nil || !slices.Equal(got.Spent, want.Spent) || !slices.Equal(got.Created, want.Created) {
		t.Errorf("diff: got %v, want %v (%v)", got, want, err)
	}
}

func equal[T comparable](t *testing.T, what string, got, want T, err error) {
	t.Helper()
	if err != nil || got != want {
		t.Errorf("%s: got %v, want %v (%v)", what, got, want, err)
	}
}

// dump is every key of a disk with its value.
func dump(t testing.TB, d kvStore) map[string]string {
	t.Helper()
	return dumpOf(t, d.view)
}

// flushedKeys is every key of a store's disk, once nothing is unflushed.
func flushedKeys(t testing.TB, b *chainDB) map[string]string {
	t.Helper()
	if err := b.Settle(); err != nil {
		t.Fatal(err)
	}
	return dump(t, b.kv)
}

// visibleKeys is every key that a store tells of; the write-back cache is its own matter.
func visibleKeys(t testing.TB, b *chainDB) map[string]string {
	t.Helper()
	return visibleKeysOf(t, b.viewLatest)
}

func visibleKeysOf(t testing.TB, view func(func(snapshot) error) error) map[string]string {
	t.Helper()
	all := dumpOf(t, view)
	maps.DeleteFunc(all, func(key, _ string) bool { return isWriteBackKey(key) })
	return all
}

func isWriteBackKey(key string) bool {
	return key[0] == kindFlushed || key[0] == kindFlushTarget || key[0] == kindUnindexed
}

// tamper changes a store's disk behind its back.
func tamper(t testing.TB, b *chainDB, change *batch) {
	t.Helper()
	b.writing.Lock()
	defer b.writing.Unlock()
	if err := errors.Join(b.kv.write(change), b.refreshSnapshot()); err != nil {
		t.Fatal(err)
	}
}

func dumpOf(t testing.TB, view func(func(snapshot) error) error) map[string]string {
	t.Helper()
	all := map[string]string{}
	if err := view(func(s snapshot) error {
		for kind := range 256 {
			err := s.each(span{prefix: []byte{byte(kind)}}, func(key, value []byte) error {
				all[string(key)] = string(value)
				return nil
			})
			if err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

// sameDisks tells the first key in which two dumps differ.
func sameDisks(t *testing.T, got, want map[string]string) {
	t.Helper()
	keys := slices.SortedFunc(maps.Keys(got), cmp.Compare)
	for _, k := range append(keys, slices.Sorted(maps.Keys(want))...) {
		if g, there := got[k]; g != want[k] || there != has(want, k) {
			t.Fatalf("key %q: got %x (%v), want %x (%v)", k, g, there, want[k], has(want, k))
		}
	}
}

func has(m map[string]string, k string) bool {
	_, ok := m[k]
	return ok
}
