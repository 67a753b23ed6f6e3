package census

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node"
)

// Blocks with the work 256, 1,024 and 4,096.
const easy, medium, hard chain.Bits = 0x2000ffff, 0x1f3fffff, 0x1f0fffff

// weighedChain is a chain whose blocks have different difficulties.
type weighedChain struct {
	states []chain.State
	lowest uint64 // lowest height that has been read
}

func chainWith(bits ...chain.Bits) *weighedChain {
	c := &weighedChain{lowest: math.MaxUint64}
	var work chain.Work
	for height, b := range bits {
		work = work.Plus(b.Work())
		c.states = append(c.states, chain.State{ID: chain.Hash{byte(height)}, Height: uint64(height), Work: work, Bits: b})
	}
	return c
}

func (c *weighedChain) tip() chain.State { return c.states[len(c.states)-1] }

func (c *weighedChain) Ancestor(_ chain.Hash, height uint64) (chain.Hash, bool) {
	c.lowest = min(c.lowest, height)
	return c.states[height].ID, true
}

func (c *weighedChain) Entry(id chain.Hash) (node.Entry, bool) {
	return node.Entry{State: c.states[id[0]]}, true
}

func TestWorkHeightIsTheNearestOnOurChain(t *testing.T) {
	const same = -1
	ours := chainWith(easy, easy, hard, easy, medium) // has the work 256, 512, 4,608, 4,864 and 5,888
	for name, c := range map[string]struct {
		height, work uint64
		want         int64
	}{
		"our tip":                    {4, 5888, same},
		"a block of our chain":       {3, 4864, same},
		"the genesis block":          {0, 256, same},
		"a slightly heavier tie":     {4, 5888 + 511, same},
		"a slightly lighter tie":     {4, 5888 - 511, same},
		"two blocks like our tip":    {6, 5888 + 2048, same},
		"unknown work":               {9, 0, same},
		"half a block more":          {4, 5888 + 512, 5},
		"long and light":             {99, 2000, 1},
		"long, and nearer to 2":      {99, 3000, 2},
		"short and heavy":            {1, 4864, 3},
		"short, and heavier than us": {1, 5888 + 3072, 7},
		"less than a genesis block":  {9, 1, 0},
		"any work that a peer names": {9, math.MaxUint64, 4 + math.MaxUint32},
	} {
		r := Record{Height: c.height, Work: chain.NewWork(c.work)}
		got := int64(same)
		if height := r.WorkHeight(ours, ours.tip()); height != nil {
			got = int64(*height)
		}
		if got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestWorkHeightReadsNoOldBlocksForARecentTip(t *testing.T) {
	ours := chainWith(slices.Repeat([]chain.Bits{easy}, 200)...)
	r := Record{Height: 196, Work: ours.states[196].Work}
	if got := r.WorkHeight(ours, ours.tip()); got != nil || ours.lowest < 190 {
		t.Errorf("got %v, after reading height %d", got, ours.lowest)
	}
}

func TestWorkHeightMatchesLinearSearchOnRandomChains(t *testing.T) {
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	for range 100 {
		bits := make([]chain.Bits, 1+random.IntN(40))
		for i := range bits {
			bits[i] = []chain.Bits{easy, medium, hard}[random.IntN(3)]
		}
		ours := chainWith(bits...)
		work := 1 + random.Int64N(2*ours.tip().Work.Big().Int64())
		continued := chainWith(append(bits, slices.Repeat(bits[len(bits)-1:], 700)...)...)
		distance := func(s chain.State) int64 { return max(s.Work.Big().Int64()-work, work-s.Work.Big().Int64()) }
		nearest := slices.MinFunc(continued.states, func(a, b chain.State) int { return cmp.Compare(distance(a), distance(b)) })
		r := Record{Height: math.MaxUint64, Work: chain.NewWork(uint64(work))}
		if got := *r.WorkHeight(ours, ours.tip()); distance(continued.states[got]) != distance(nearest) {
			t.Fatalf("seed %d: the work %d on %v is at height %d, want %d", seed, work, bits, got, nearest.Height)
		}
	}
}
