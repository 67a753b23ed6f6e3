package node_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
)

// tipAfter returns the tip of a new node that has received the named blocks.
func tipAfter(t *testing.T, p *chain.Params, g *graph, seed uint64, names ...string) string {
	t.Helper()
	now := startTime(p)
	n, err := node.New(now, node.Config{Params: p, Store: store.NewMemory(p), TieSeed: seed})
	for _, name := range names {
		if err == nil {
			_, err = n.Block(now, "peer", g.blocks[name])
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return g.name(n.Best().ID)
}

func TestRandomTiesGiveEachBranchTheSameChance(t *testing.T) {
	//	genesis ─┬─ a1 ── a2
	//	         ├─ b1
	//	         └─ c1
	p := chaintest.Easy()
	p.RandomTies = true
	g := draw(p)
	g.Fork("0", "a1", "a2")
	g.Fork("0", "b1")
	g.Fork("0", "c1")
	const nodes, fourSigma = 600, 46
	wins := map[string]int{}
	for seed := range uint64(nodes) {
		tip := tipAfter(t, p, g, seed, "a1", "b1", "c1")
		wins[tip]++
		if other := tipAfter(t, p, g, seed, "c1", "b1", "a1"); other != tip {
			t.Fatalf("seed %d: the tip is %s or %s, depending on the order of arrival", seed, tip, other)
		}
		if tip := tipAfter(t, p, g, seed, "a1", "a2", "b1"); tip != "a2" {
			t.Fatalf("seed %d: %s won against a longer branch", seed, tip)
		}
	}
	for _, name := range []string{"a1", "b1", "c1"} {
		if off := wins[name] - nodes/3; max(off, -off) > fourSigma {
			t.Errorf("%s won on %d of %d nodes", name, wins[name], nodes)
		}
	}
}
