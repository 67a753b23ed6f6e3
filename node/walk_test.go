package node

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/converge"
	"cairn/test/testenv"
)

// countingStore is a store that only has entries, and counts its reads.
type countingStore struct {
	Store
	p     *chain.Params
	all   map[chain.Hash]Entry
	best  []chain.Hash
	reads int
}

func (c *countingStore) Entry(id chain.Hash) (Entry, error) {
	c.reads++
	if e, ok := c.all[id]; ok {
		return e, nil
	}
	return Entry{}, ErrUnknown
}

func (c *countingStore) At(height uint64) (chain.Hash, error) {
	c.reads++
	if height < uint64(len(c.best)) {
		return c.best[height], nil
	}
	return chain.Hash{}, ErrUnknown
}

func settle(p *chain.Params) *countingStore {
	s := p.GenesisState()
	first := Entry{Header: p.Genesis.Header, State: s, Status: Complete}
	return &countingStore{p: p, all: map[chain.Hash]Entry{s.ID: first}, best: []chain.Hash{s.ID}}
}

// grow adds blocks on top of on. It returns their ids, starting with on.
func (c *countingStore) grow(on chain.Hash, blocks int) []chain.Hash {
	ids := []chain.Hash{on}
	for range blocks {
		parent := c.all[ids[len(ids)-1]]
		h := chain.Header{Prev: parent.State.ID}
		binary.LittleEndian.PutUint64(h.Root[:], uint64(len(c.all)))
		s := parent.State
		s.ID, s.Height = h.ID(), s.Height+1
		c.all[s.ID] = Entry{Header: h, State: s, Status: Complete}
		ids = append(ids, s.ID)
	}
	return ids
}

func (c *countingStore) node() *Node {
	tip := storedEntry(c.all[c.best[len(c.best)-1]], false)
	return &Node{blockchain: blockchain{p: c.p, tree: newTree(c, maxSkips), tip: tip}}
}

// A long side branch is stored on disk. Requests for its blocks may read only a
// limited number of entries each, and after a few requests, each gets an answer.
func TestSideBranchRequestsCauseBoundedStoreReads(t *testing.T) {
	l := settle(chain.Regtest())
	l.best = l.grow(l.best[0], 60_000)
	side := l.grow(l.best[10], 50_000)
	n := l.node()
	questions := 0
	ask := func(most int, toward chain.Hash, locator ...chain.Hash) []chain.Header {
		t.Helper()
		questions++
		l.reads = 0
		way, hs, err := n.blockchain.headersAfter(locator, toward)
		if err != nil {
			t.Fatal(err)
		}
		if l.reads > most {
			t.Errorf("request %d reads %d entries, allowed %d", questions, l.reads, most)
		}
		a := Answer{Way: way, Headers: hs}
		if err := a.Follow(l.Entry); err != nil {
			t.Fatal(err)
		}
		return a.Headers
	}
	const first, later = 4 * maxWalk, 1000
	end := side[len(side)-1]
	for len(ask(first, end, l.best[60_000])) == 0 { // the peer knows our best chain
		if questions > 5 {
			t.Fatalf("no answer after %d requests", questions)
		}
	}
	ask(first, end, l.best[5])
	for _, c := range []struct {
		toward  chain.Hash
		locator []chain.Hash
		want    []chain.Hash
	}{
		{end, []chain.Hash{l.best[30_000], l.best[5]}, append(slices.Clone(l.best[6:11]), side[1:MaxHeaders-4]...)},
		{end, []chain.Hash{l.best[40_000], side[30_000], side[7]}, side[30_001:][:MaxHeaders]},
		{end, []chain.Hash{side[49_990], side[7]}, side[49_991:]},
		{side[31_234], []chain.Hash{side[40_000], side[30_000]}, side[30_001:31_235]},
		{side[20_000], nil, append(slices.Clone(l.best[1:11]), side[1:MaxHeaders-9]...)},
		{l.best[50_000], []chain.Hash{side[49_000], l.best[9]}, l.best[10:][:MaxHeaders]},
	} {
		var got []chain.Hash
		for _, h := range ask(later, c.toward, c.locator...) {
			got = append(got, h.ID())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("request %d: %d headers, want %d", questions, len(got), len(c.want))
		}
	}
}

// A locator of the maximum length whose ids are all on another branch must not cost more.
func TestSideBranchLocatorsCauseBoundedStoreReads(t *testing.T) {
	l := settle(chain.Regtest())
	l.best = l.grow(l.best[0], 40_000)
	a, b := l.grow(l.best[1], 39_000), l.grow(l.best[1], 39_000)
	n := l.node()
	var astray []chain.Hash
	for i := range MaxLocator {
		astray = append(astray, b[len(b)-1-i*601])
	}
	for range 10 {
		l.reads = 0
		if _, _, err := n.blockchain.headersAfter(astray, a[len(a)-1]); err != nil {
			t.Fatal(err)
		}
		if most := 4 * maxWalk; l.reads > most {
			t.Errorf("%d reads, allowed %d", l.reads, most)
		}
	}
}

// Walks with cached skips must find the same blocks as walks from
// parent to parent, even if the skips are deleted again and again.
func TestAncestorLookupWithSkipCacheMatchesNaiveWalk(t *testing.T) {
	testenv.SkipIfShort(t)
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 1))
	l := settle(chain.Regtest())
	l.best = l.grow(l.best[0], 9000)
	all := slices.Clone(l.best)
	for range 6 {
		all = append(all, l.grow(all[r.IntN(len(all))], r.IntN(9000))[1:]...)
	}
	n := l.node()
	for i := range 400 {
		if i%100 == 99 {
			for j := range maxSkips - len(n.blockchain.tree.skips) {
				set(&n.blockchain.tree.skips, skip{length: uint64(j)}, chain.Hash{})
			}
		}
		from := l.all[all[r.IntN(len(all))]]
		height := r.Uint64N(from.State.Height + 2)
		want := from
		for want.State.Height > height {
			want = l.all[want.Header.Prev]
		}
		got, err := n.blockchain.tree.ancestor(storedEntry(from, false), height)
		if err != nil || got.id() != want.State.ID {
			t.Fatalf("seed %d: from %d to %d: %v", seed, from.State.Height, height, err)
		}
		if len(n.blockchain.tree.skips) > maxSkips {
			t.Fatalf("%d skips", len(n.blockchain.tree.skips))
		}
	}
}

func TestTowardForkFindsTheForkOfALongBranchInBoundedSteps(t *testing.T) {
	l := settle(chain.Regtest())
	l.best = l.grow(l.best[0], 5000)
	for _, fork := range []int{0, 64, 4095, 4096, 4999} {
		side := l.grow(l.best[fork], 20_000)
		n := l.node()
		search := func() (reads int) {
			at := chain.State{ID: side[len(side)-1]}
			for found := false; !found; reads += l.reads {
				var err error
				l.reads = 0
				if at, found, err = n.TowardFork(at.ID); err != nil || l.reads > 4*forkSteps {
					t.Fatalf("%d reads in one call; %v", l.reads, err)
				}
			}
			if at.ID != l.best[fork] {
				t.Fatalf("the fork is at height %d, not %d", fork, at.Height)
			}
			return reads
		}
		if first, second := search(), search(); second > first/10 {
			t.Errorf("the first search takes %d reads, the second %d", first, second)
		}
	}
}

// Every query of the status asks how far the best chain has advanced against the tip of each side branch.
func TestBlockAgainstReadsLittleOfALongBranch(t *testing.T) {
	testenv.SkipIfShort(t)
	l := settle(chain.Regtest())
	l.best = l.grow(l.best[0], 30_000)
	for _, fork := range []int{0, 1, 63, 64, 4095, 4096, 12_345} {
		for _, length := range []int{1, 2, 20_000, 50_000} {
			side := l.grow(l.best[fork], length)
			n := l.node()
			for range 2 { // the first search caches skips
				l.reads = 0
				if got := converge.BlockAgainst(n, n.blockchain.tip.id(), side[length]); got != int64(30_000-fork) {
					t.Errorf("%d blocks after height %d: %d blocks against them", length, fork, got)
				}
			}
			if l.reads > 1000 {
				t.Errorf("%d blocks after height %d: %d reads", length, fork, l.reads)
			}
		}
	}
}
