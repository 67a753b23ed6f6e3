package converge

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
)

// depthCases is testdata/depths.json, which the page's tests read too.
type depthCases struct {
	Blocks []struct {
		Name, Parent string
		Payments     []string
	}
	Payments map[string][]string
	Tips     []string
	Depths   map[string][]int64
}

func (c *depthCases) blocksWith(payment string) (list []chain.Hash) {
	for _, b := range c.Blocks {
		if slices.Contains(b.Payments, payment) {
			list = append(list, id(b.Name))
		}
	}
	return list
}

// conflicts returns the confirmed rivals of a payment and of its ancestors.
func (c *depthCases) conflicts(payment string) (list []Conflict) {
	for _, coin := range c.Payments[payment] {
		for other, coins := range c.Payments {
			if other == payment || !slices.Contains(coins, coin) {
				continue
			}
			for _, b := range c.blocksWith(other) {
				list = append(list, Conflict{Block: b, By: id(other)})
			}
		}
		list = append(list, c.conflicts(coin)...)
	}
	return list
}

// rewards returns the block of each reward that a payment or one of its ancestors spends.
func (c *depthCases) rewards(payment string) (list [][]chain.Hash) {
	for _, coin := range c.Payments[payment] {
		for _, b := range c.Blocks {
			if b.Name == coin {
				list = append(list, []chain.Hash{id(coin)})
			}
		}
		list = append(list, c.rewards(coin)...)
	}
	return list
}

func TestDepthMatchesTheCasesSharedWithThePage(t *testing.T) {
	var c depthCases
	if err := json.Unmarshal(testfile.Read(t, "testdata/depths.json"), &c); err != nil || len(c.Depths) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	tree := newTestTree()
	for _, b := range c.Blocks {
		tree.parent[b.Name] = b.Parent
	}
	for name, want := range c.Depths {
		for i, tip := range c.Tips {
			got := OfBlock(tree, id(tip), id(name))
			if c.Payments[name] != nil {
				got = OfTx(tree, id(tip), Where{Blocks: c.blocksWith(name), Conflicts: c.conflicts(name), Rewards: c.rewards(name)})
			}
			if !got.Known || got.N != want[i] {
				t.Errorf("%s at %s: depth %v, want %d", name, tip, got, want[i])
			}
		}
	}
}

func TestAgainstCountsFromTheFirstBlockThatExcludes(t *testing.T) {
	tree := newTestTree("a1 a2 a3 a4 a5", "a1 < b2 b3 b4 b5 b6 b7", "a3 < c4")
	reward := Where{Rewards: [][]chain.Hash{{id("b6")}}}
	for _, c := range []struct {
		name, tip string
		w         Where
		want      int64
	}{
		{"the deeper of two rivals", "a5", Where{Conflicts: []Conflict{{Block: id("a4")}, {Block: id("a2")}, {Block: id("b2")}}}, 4},
		{"a reward above the tip, on another branch", "a5", reward, 4},
		{"a reward that may still arrive", "b3", reward, 0},
		{"a reward on the branch", "b7", reward, 0},
		{"a reward in two blocks", "a5", Where{Rewards: [][]chain.Hash{{id("b4"), id("c4")}}}, 2},
	} {
		got, depth := TxAgainst(tree, id(c.tip), c.w), OfTx(tree, id(c.tip), c.w)
		if got != c.want || (depth.N == Off) != (c.want > 0) {
			t.Errorf("%s: against %d at depth %v, want %d", c.name, got, depth, c.want)
		}
	}
}

func TestBlockAgainstFindsAForkAtEveryHeight(t *testing.T) {
	const length = 9
	var trunk []string
	for height := 1; height <= length; height++ {
		trunk = append(trunk, fmt.Sprint("a", height))
	}
	for fork, parent := range append([]string{"root"}, trunk[:length-1]...) {
		side := strings.Fields("b c d e f g h i j k")
		tree := newTestTree(strings.Join(trunk, " "), parent+" < "+strings.Join(side, " "))
		for _, block := range side {
			if got := BlockAgainst(tree, id(trunk[length-1]), id(block)); got != int64(length-fork) {
				t.Errorf("block %s of a branch after %s: %d blocks against it", block, parent, got)
			}
		}
	}
}
