package daemon_test

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/store"
	"cairn/test/testenv"
)

// raws returns blocks in the form that a store or a file contains.
func raws(blocks ...*chain.Block) iter.Seq2[store.Raw, error] {
	return func(yield func(store.Raw, error) bool) {
		for _, b := range blocks {
			if !yield(store.Raw{ID: b.ID(), Bytes: b.Bytes()}, nil) {
				return
			}
		}
	}
}

// fork returns a chain of the given length with one payment per block, and a lighter branch that forks off in the
// middle.
func fork(p *chain.Params, n int) (best, side []*chain.Block) {
	l := chaintest.Open(p)
	purse := chaintest.Funds(p, 0)
	for i := range n {
		if i == n/2 {
			s := chaintest.Open(p)
			for _, b := range best {
				s.Connect(chaintest.Check(p, b))
			}
			for range n / 4 {
				side = append(side, s.Add(chaintest.Plan{Name: "side", Pay: chaintest.Address(1)}).Block())
			}
		}
		var txs []*chain.Tx
		if p.Mature(purse, uint64(i+1)) {
			txs = append(txs, chaintest.Pay(p, purse, chaintest.Key(0), 10, chain.Output{Value: 5, To: chaintest.Address(2)}))
			purse = chaintest.Outs(txs[0], uint64(i+1))[1]
		}
		best = append(best, l.Add(chaintest.Plan{Name: "best", Pay: chaintest.Address(1), Txs: txs}).Block())
	}
	return best, side
}

// build adds blocks to a store, and moves to the heaviest branch.
func build(t *testing.T, p *chain.Params, s *store.Memory, blocks []*chain.Block) (tip chain.State, refused map[chain.Hash]error) {
	t.Helper()
	b, err := daemon.NewImportBuilder(chain.Time(blocks[len(blocks)-1].Header.Time)*1000, p, s, chain.Hash{})
	if err != nil {
		t.Fatal(err)
	}
	refused = map[chain.Hash]error{}
	err = daemon.Replay(context.Background(), p, raws(blocks...), func(raw store.Raw, c chain.CheckedBlock, broken error) error {
		if broken == nil {
			broken = b.Add(c)
		}
		if broken != nil {
			refused[raw.ID] = broken
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if tip, err = b.Settle(); err != nil {
		t.Fatal(err)
	}
	return tip, refused
}

// Whatever the order of the branches, the store ends on the heavier one and is valid.
func TestBuilderEndsOnTheHeaviestBranch(t *testing.T) {
	p := chaintest.Easy()
	best, side := fork(p, 40)
	want := best[len(best)-1].ID()
	fork := len(best) / 2
	for name, order := range map[string][]*chain.Block{
		"best first": slices.Concat(best, side),
		"side first": slices.Concat(best[:fork], side, best[fork:]),
		"twice":      slices.Concat(best, best, side, side),
	} {
		s := store.NewMemory(p)
		tip, refused := build(t, p, s, order)
		if tip.ID != want || len(refused) > 0 {
			t.Errorf("%s: it ends at height %d, refused %v", name, tip.Height, refused)
		}
		if e, err := s.Tip(); err != nil || e.State != tip {
			t.Errorf("%s: the store ends at %v (%v)", name, e.State, err)
		}
		for _, b := range slices.Concat(best, side) {
			if e, err := s.Entry(b.ID()); err != nil || e.Status != node.Complete {
				t.Errorf("%s: block %v: %v", name, b.ID(), err)
			}
		}
		soundStore(t, p, s)
	}
}

func soundStore(t *testing.T, p *chain.Params, s *store.Memory) {
	t.Helper()
	a := s.Audit()
	err := daemon.Replay(context.Background(), p, a.Blocks(), func(raw store.Raw, b chain.CheckedBlock, broken error) error {
		a.Hold(raw, b, broken)
		return nil
	})
	if err := errors.Join(err, a.Finish()); err != nil {
		t.Error(err)
	}
	if list, _ := a.Faults(); len(list) > 0 {
		t.Errorf("not sound: %v", list)
	}
}

// The tip moves to another branch as soon as that has more work.
func TestBuilderSwitchesToHeavierBranchImmediately(t *testing.T) {
	p := chaintest.Easy()
	best, _ := fork(p, 30)
	l := chaintest.Open(p)
	own := l.Grow(3, "own", chaintest.Address(5))
	s := store.NewMemory(p)
	b, err := daemon.NewImportBuilder(0, p, s, chain.Hash{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range own {
		if err := b.Add(c); err != nil {
			t.Fatal(err)
		}
	}
	for i, block := range best[:10] {
		if err := b.Add(chaintest.Check(p, block)); err != nil {
			t.Fatal(err)
		}
		if err := b.Flush(); err != nil {
			t.Fatal(err)
		}
		tip, err := s.Tip()
		if want := max(3, i+1); err != nil || tip.State.Height != uint64(want) || i >= 3 && tip.State.ID != block.ID() {
			t.Errorf("after %d blocks the tip is %v at height %d (%v)", i+1, tip.State.ID, tip.State.Height, err)
		}
	}
	soundStore(t, p, s)
}

// unevenBranches returns a branch that is higher than a starting node's window, and a much shorter one with more work.
func unevenBranches(p *chain.Params) (light, heavy []*chain.Block) {
	grow := func(blocks []*chain.Block, from chain.State, count int, gap int64) ([]*chain.Block, chain.State) {
		for range count {
			b := chaintest.Block(p, from, chaintest.Plan{Gap: gap})
			blocks, from = append(blocks, b), chaintest.After(p, from, b)
		}
		return blocks, from
	}
	light, end := grow(nil, p.GenesisState(), 25, 62)
	light, _ = grow(light, end, 2100, 0)
	heavy, _ = grow(nil, p.GenesisState(), 10, 0)
	return light, heavy
}

func TestBuilderSwitchesToShorterHeavierBranch(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	light, heavy := unevenBranches(p)
	want := heavy[len(heavy)-1].ID()
	s := store.NewMemory(p)
	build(t, p, s, light)
	interrupted := s.Clone()

	b, err := daemon.NewImportBuilder(0, p, s, chain.Hash{})
	for _, block := range heavy {
		err = cmp.Or(err, b.Add(chaintest.Check(p, block)))
	}
	err = cmp.Or(err, b.Flush())
	if tip, _ := s.Tip(); err != nil || tip.State.ID != want {
		t.Errorf("before Settle, the tip is at height %d: %v", tip.State.Height, err)
	}

	// An earlier import has stored the branch, but has not switched to it.
	for _, block := range heavy {
		e, _ := s.Entry(block.ID())
		step := node.Step{Tip: light[len(light)-1].ID(), Entries: []node.Entry{e}, Bodies: []chain.CheckedBlock{chaintest.Check(p, block)}}
		if err := interrupted.Commit(step); err != nil {
			t.Fatal(err)
		}
	}
	if tip, _ := build(t, p, interrupted, heavy); tip.ID != want {
		t.Errorf("a repeated import ends at height %d", tip.Height)
	}
}

// An invalid branch is detected when it would become the best chain.
func TestBuilderRejectsInvalidBranch(t *testing.T) {
	p := chaintest.Easy()
	best, side := fork(p, 12)
	stem := len(best) / 2
	side[1].Coinbase.Outputs[0].Value++
	bad := chaintest.Seal(p, side[1])
	tip, refused := build(t, p, store.NewMemory(p), slices.Concat(best[:stem+1], side[:1], []*chain.Block{bad}))
	if tip.ID != best[stem].ID() || !errors.Is(refused[bad.ID()], daemon.ErrNoParent) || len(refused) != 1 {
		t.Errorf("it ends at height %d, refused %v", tip.Height, refused)
	}
}

// An invalid block is rejected with its descendants, and the other blocks are accepted.
func TestBuilderRejectsInvalidBlockAndItsDescendants(t *testing.T) {
	p := chaintest.Easy()
	for name, c := range map[string]struct {
		spoil func(*chain.Block)
		kind  chain.Kind
	}{
		"a signature": {func(b *chain.Block) { b.Txs[0].Inputs[0].Sig[3] ^= 1 }, chain.BadSignature},
		"a reward":    {func(b *chain.Block) { b.Coinbase.Outputs[0].Value++ }, chain.BadReward},
	} {
		best, _ := fork(p, 12)
		chaintest.Seal(p, best[8])
		c.spoil(best[8])
		chaintest.Seal(p, best[8])
		for i := 9; i < 12; i++ {
			best[i].Header.Prev = best[i-1].ID()
			chaintest.Seal(p, best[i])
		}
		s := store.NewMemory(p)
		tip, refused := build(t, p, s, best)
		if tip.Height != 8 || len(refused) != 4 || chain.KindOf(refused[best[8].ID()]) != c.kind ||
			!errors.Is(refused[best[9].ID()], daemon.ErrNoParent) {
			t.Errorf("%s: it ends at height %d, refused %v", name, tip.Height, refused)
		}
		soundStore(t, p, s)
	}
}

// Replay keeps the order of the blocks. It ends with an error of the source or of take, or when ctx is cancelled.
func TestReplayKeepsBlockOrderAndStopsOnError(t *testing.T) {
	p := chaintest.Easy()
	best, _ := fork(p, 30)
	var got []chain.Hash
	err := daemon.Replay(context.Background(), p, raws(best...), func(raw store.Raw, _ chain.CheckedBlock, _ error) error {
		got = append(got, raw.ID)
		return nil
	})
	if err != nil || !slices.EqualFunc(got, best, func(id chain.Hash, b *chain.Block) bool { return id == b.ID() }) {
		t.Errorf("out of order: %v", err)
	}
	why := errors.New("enough")
	if err := daemon.Replay(context.Background(), p, raws(best...),
		func(store.Raw, chain.CheckedBlock, error) error { return why }); !errors.Is(err, why) {
		t.Errorf("the taker's error: %v", err)
	}
	broken := func(yield func(store.Raw, error) bool) { yield(store.Raw{}, why) }
	if err := daemon.Replay(context.Background(), p, broken, nil); !errors.Is(err, why) {
		t.Errorf("the source's error: %v", err)
	}
	gone, leave := context.WithCancel(context.Background())
	taken := 0
	err = daemon.Replay(gone, p, raws(best...), func(store.Raw, chain.CheckedBlock, error) error {
		if taken++; taken == 5 {
			leave()
		}
		return gone.Err()
	})
	if !errors.Is(err, context.Canceled) || taken != 5 {
		t.Errorf("after %d blocks: %v", taken, err)
	}
}

// The blocks behind an invalidated one are all heavier than the tip. Each must not cost a new fork choice.
func TestBuilderStoresBlocksBehindInvalidatedOneInBatches(t *testing.T) {
	p := chaintest.Easy()
	blocks := chaintest.Open(p).Grow(50, "best", chaintest.Address(1))
	invalidated, last := blocks[2].ID(), blocks[len(blocks)-1].ID()
	s := store.NewMemory(p)
	if err := s.Put("daemon/ruled-out", invalidated[:]); err != nil {
		t.Fatal(err)
	}
	b, err := daemon.NewImportBuilder(0, p, s, chain.Hash{})
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range blocks {
		if err := b.Add(block); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Entry(blocks[3].ID()); !errors.Is(err, node.ErrUnknown) {
		t.Errorf("a fork choice has written the child of the invalidated block (%v)", err)
	}
	if tip, err := b.Settle(); err != nil || tip.ID != blocks[1].ID() {
		t.Errorf("the tip has height %d (%v), want 2", tip.Height, err)
	}
	if _, err := s.Entry(last); err != nil {
		t.Errorf("the last block: %v", err)
	}
}
