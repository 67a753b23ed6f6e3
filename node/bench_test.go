package node_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// chainOf returns n connected headers.
func chainOf(p *chain.Params, n int) []chain.Header {
	hs := make([]chain.Header, n)
	at := p.GenesisState()
	for i := range hs {
		h := chain.Header{Version: 1, Prev: at.ID, Time: at.Time + 2, Bits: chain.NextBits(p, at)}
		hs[i], at = h, chaintest.After(p, at, &chain.Block{Header: h})
	}
	return hs
}

// learner returns a node that received headers in batches from a peer that claims the last one.
func learner(b testing.TB, p *chain.Params, hs []chain.Header) *node.Node {
	now := chain.Time(hs[len(hs)-1].Time) * 1000
	n, err := node.New(now, node.Config{Params: p, Store: store.NewMemory(p)})
	if err != nil {
		b.Fatal(err)
	}
	claim := node.TipClaim{Header: hs[len(hs)-1], Work: chain.NewWork(1 << 60), Counter: 1}
	if _, err := n.Hello(now, "peer", node.Hello{Genesis: p.GenesisID(), Time: now, Tip: claim}); err != nil {
		b.Fatal(err)
	}
	for batch := range slices.Chunk(hs, node.MaxHeaders) {
		if out, err := n.Headers(now, "peer", batch); err != nil || out.Disposition != node.Accept {
			b.Fatal(out.Why, err)
		}
	}
	if h, _ := n.Syncing(); h != uint64(len(hs)) {
		b.Fatalf("headers up to %d", h)
	}
	return n
}

// BenchmarkHeaders measures the time per header, which should not depend on their number.
func BenchmarkHeaders(b *testing.B) {
	p := chaintest.Retargeting()
	all := chainOf(p, 100_000)
	for _, n := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				learner(b, p, all[:n])
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/header")
		})
	}
}

// BenchmarkMemory measures the memory for a header whose body is missing.
func BenchmarkMemory(b *testing.B) {
	p := chaintest.Retargeting()
	all := chainOf(p, 50_000)
	for b.Loop() {
		before := testproc.LiveHeap()
		n := learner(b, p, all)
		after := testproc.LiveHeap()
		b.ReportMetric(float64(after-before)/float64(n.InMemory()), "bytes/header")
	}
}

// BenchmarkHeaderInFullTree measures a header for which there is no room, in a tree with many stored side branches. The
// time should not depend on their number.
func BenchmarkHeaderInFullTree(b *testing.B) {
	p := chaintest.Easy()
	for _, stale := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(stale), func(b *testing.B) {
			n := newLoneNode(b, p)
			for i := range stale {
				n.must(n.Block(n.now, "peer", newLine(p).grown(fmt.Sprint(i), 1, 0).blocks...))
			}
			n.must(n.Headers(n.now, "peer", chainOf(p, 2*stale)))
			n.Most(n.InMemory())
			refused := newLine(p).grown("refused", 1, 0).blocks[0].Announce()
			for b.Loop() {
				if out := n.must(n.Announced(n.now, "peer", refused)); out.Why != node.ErrFull {
					b.Fatal(out.Why)
				}
			}
		})
	}
}

// TestNodeStaysWithinLimitsUnderRandomPeerInput calls all methods in random order with arbitrary
// data from peers, and checks that the node stays within its limits.
func TestNodeStaysWithinLimitsUnderRandomPeerInput(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 4))
			s := newHarness(t, alternating(seed))
			s.slack = true
			names := append(s.grow(r, 60), "0")
			s.given = ids(s, names...)
			for range 400 {
				s.noise(r, names)
			}
			if s.n.Flying() > node.MaxInFlight+60 {
				t.Errorf("%d in flight", s.n.Flying())
			}
		})
	}
}

func (hn *harness) noise(r *rand.Rand, names []string) {
	hn.Helper()
	name := names[r.IntN(len(names)-1)]
	b := hn.blocks[name]
	peer := node.Peer("peer" + strconv.Itoa(r.IntN(4)))
	q := node.Request{Want: node.Want(1 + r.IntN(8)), IDs: ids(hn, name, names[r.IntN(len(names))]), Locator: ids(hn, name), Toward: b.ID()}
	switch r.IntN(14) {
	case 0, 1:
		hn.done(hn.n.Block(hn.now, peer, b))
	case 2:
		hn.done(hn.n.Announced(hn.now, peer, b.Announce()))
	case 3, 4:
		hn.done(hn.n.Headers(hn.now, peer, hn.headers(name, names[r.IntN(len(names)-1)])))
	case 5:
		hn.done(hn.n.Failed(hn.now, peer, q))
	case 6:
		hn.done(hn.n.Filled(hn.now, peer, b.ID(), nil))
	case 7:
		hn.done(hn.n.Broken(hn.now, peer, hn.falsehood(r), chain.BadSignature.Err()))
	case 8:
		hn.meet(peer, names[r.IntN(len(names))])
	case 9:
		hn.n.Left(hn.now, peer)
	case 10:
		hn.claims(peer, peer, name, r.Uint64())
	case 11:
		hn.answer(peer, q)
	case 12:
		hn.wait(chain.Time(r.IntN(100_000)))
	case 13:
		hn.done(hn.n.Broken(hn.now, peer, b.ID(), chain.Mutated.Err()))
	}
}

// falsehood returns the id of an invalid or unknown block, as an argument for Broken.
func (hn *harness) falsehood(r *rand.Rand) chain.Hash {
	list := slices.SortedFunc(maps.Keys(hn.wrong), chain.Hash.Compare)
	list = append(list, chain.SumHash(nil))
	return list[r.IntN(len(list))]
}
