package miner

import (
	"bytes"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/test/testenv"
)

func mustJob(t testing.TB, b *chain.Block) *job {
	t.Helper()
	job, err := newJob(regtest, b)
	if err != nil {
		t.Fatal(err)
	}
	return job
}

// An extra nonce changes eight bytes of the coinbase, and the merkle root matches.
func TestExtraNonceChangesCoinbaseAndMerkleRoot(t *testing.T) {
	for txs := range 5 {
		b := template(parentID("a"), easy, "tag")
		b.Txs = b.Txs[:txs]
		before := b.Bytes()
		job := mustJob(t, b)
		h, cb := job.withExtraNonce(0x0102030405060708)
		if want := append([]byte{8, 7, 6, 5, 4, 3, 2, 1}, "tag"...); !bytes.Equal(cb.Extra, want) {
			t.Errorf("extra is %x", cb.Extra)
		}
		solved := &chain.Block{Header: h, Coinbase: cb, Txs: b.Txs}
		if err := chain.CheckRoot(h, solved.Leaves()); err != nil {
			t.Errorf("%d transactions: %v", txs, err)
		}
		if !bytes.Equal(b.Bytes(), before) {
			t.Error("the template was changed")
		}
	}
}

// The whole nonce space of a header is claimed once, in order, before the next extra nonce is used.
func TestNonceSpaceIsSearchedCompletely(t *testing.T) {
	m := newFakeNode(never).miner(t, 1, 0)
	job, d := mustJob(t, template(parentID("a"), never, "")), newSearcher(m, 2)
	const n = 1<<22 - 1 // not a divisor of the nonce space
	for range 2 {
		begin, _ := d.claimNonces(job, 0)
		root, at, sum := d.headers[0].Root, begin, uint64(0)
		for sum < nonceSpace {
			first, claimed := d.claimNonces(job, n)
			if first != at || d.headers[0].Root != root {
				t.Fatalf("after %d nonces at %d, expected %d of the same root", sum, first, at)
			}
			at += uint32(claimed)
			sum += claimed
		}
		if sum != nonceSpace || at != begin {
			t.Fatalf("claimed %d nonces", sum)
		}
		d.claimNonces(job, 0)
		if d.headers[0].Root == root {
			t.Fatal("the next space has the same root")
		}
	}
}

// No header and nonce is claimed twice, although many threads switch between jobs.
func TestThreadsNeverSearchSameNonceTwice(t *testing.T) {
	testenv.SkipIfShort(t)
	const threads, steps, space = 6, 400, 1000
	m := newFakeNode(never).miner(t, 1, 0)
	m.space = space
	jobs := []*job{
		mustJob(t, template(parentID("a"), never, "one")),
		mustJob(t, template(parentID("a"), never, "one")), // a template that was fetched twice
		mustJob(t, template(parentID("b"), never, "two")),
	}
	type try struct {
		root    chain.Hash
		version uint32
		nonce   uint32
	}
	var mu sync.Mutex
	tried := map[try]bool{}
	twice := 0
	var g sync.WaitGroup
	for thread := range threads {
		g.Go(func() {
			d := newSearcher(m, 1+thread%3)
			for i := range steps {
				first, n := d.claimNonces(jobs[(thread+i/9)%len(jobs)], 170)
				mu.Lock()
				for k := range n {
					for _, h := range d.headers {
						key := try{h.Root, h.Version, first + uint32(k)}
						if tried[key] {
							twice++
						}
						tried[key] = true
					}
				}
				mu.Unlock()
			}
		})
	}
	g.Wait()
	if twice > 0 {
		t.Errorf("%d of %d nonces were claimed more than once", twice, len(tried))
	}
	if len(tried) < threads*steps*100 {
		t.Errorf("only %d nonces were claimed", len(tried))
	}
}

// The search continues after the end of the nonce space, with further extra nonces.
func TestSearchContinuesWithNextExtraNonce(t *testing.T) {
	m := newFakeNode(never).miner(t, 2, 0)
	m.space = 2 // a block takes thousands of these nonce spaces on average
	begin := m.extra.Load()
	tmpl := template(parentID("a"), some, "tag")
	var furthest uint64
	for range 5 { // the chance that all five blocks are in the first nonce spaces is below 1e-12
		b := mustSolve(t, m, tmpl)
		furthest = max(furthest, extra(b)-begin)
	}
	if furthest < 4*5 {
		t.Errorf("the extra nonce grew by only %d", furthest)
	}
}

// Two miners with the same address get the same templates, but must not search the same blocks.
func TestMinersStartAtDifferentExtraNonces(t *testing.T) {
	a, b := newFakeNode(never).miner(t, 1, 0), newFakeNode(never).miner(t, 1, 0)
	// The chance of a smaller distance is one in 2³¹.
	if d := int64(a.extra.Load() - b.extra.Load()); -1<<32 < d && d < 1<<32 {
		t.Errorf("the extra nonces start only %d apart", d)
	}
}

// All headers of a family are searched, and a found block has the version of its header.
func TestFoundBlockHasVersionOfWinningHeader(t *testing.T) {
	m := newFakeNode(never).miner(t, 1, 0)
	m.width = 16
	tmpl := template(parentID("a"), some, "tag")
	d, job, versions := newSearcher(m, m.width), mustJob(t, tmpl), map[uint32]int{}
	// The chance that one of 16 versions is missing among 640 blocks is below 1e-16.
	for found := 0; found < 640; {
		b, _ := d.search(job, 4096)
		if b == nil {
			continue
		}
		found++
		mustProve(t, tmpl, b)
		versions[b.Header.Version]++
	}
	if len(versions) != m.width {
		t.Errorf("found blocks with versions %x, expected %d versions", versions, m.width)
	}
}

// If a template already sets rolling bits, the headers are still valid and distinct.
func TestHeadersStayDistinctIfTemplateSetsVersionBits(t *testing.T) {
	tmpl := template(parentID("a"), easy, "")
	tmpl.Header.Version |= chain.RollingBits
	d := newSearcher(newFakeNode(never).miner(t, 1, 0), 16)
	d.claimNonces(mustJob(t, tmpl), 1)
	versions := map[uint32]bool{}
	for _, h := range d.headers {
		if h.Version&^chain.RollingBits != chain.HeaderVersion {
			t.Errorf("version %08x", h.Version)
		}
		versions[h.Version] = true
	}
	if len(versions) != 16 {
		t.Errorf("%d versions", len(versions))
	}
}

// The counter includes the hashes of every header.
func TestHashCounterIncludesEverySearchedHeader(t *testing.T) {
	m := newFakeNode(never).miner(t, 1, 0)
	job := mustJob(t, template(parentID("a"), never, ""))
	for _, c := range []struct {
		wide    int
		n, want uint64
	}{{1, 1, 1}, {1, 1000, 1000}, {16, 1600, 1600}, {16, 1, 16}, {3, 1000, 999}} {
		before := m.hashes.Load()
		newSearcher(m, c.wide).search(job, c.n)
		if got := m.hashes.Load() - before; got != c.want {
			t.Errorf("asked for %d on %d headers: %d hashes, want %d", c.n, c.wide, got, c.want)
		}
	}
}
