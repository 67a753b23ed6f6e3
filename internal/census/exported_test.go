package census

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/internal/neighbour"
	"cairn/node"
)

func converted(n LocalNode) []folder {
	return slices.Collect(ListOf(map[node.Peer]LocalNode{"ann": n}, func(p node.Peer) string { return string(p) }).All())
}

func TestListOfGivesEachFolderOneStateAndOneRelation(t *testing.T) {
	for _, c := range []struct {
		LocalNode
		state    neighbour.State
		relation neighbour.Relation
	}{
		{LocalNode{}, neighbour.Killed, neighbour.Unrelated},
		{LocalNode{Running: true, Linked: true}, neighbour.Running, neighbour.Linked},
		{LocalNode{Running: true, Stopped: true, Apart: true}, neighbour.Stopped, neighbour.Apart},
		{LocalNode{Copies: []LocalNode{{}}}, neighbour.Killed, neighbour.Copy},
	} {
		all := converted(c.LocalNode)
		if f := all[0]; f.PeerID != "ann" || f.State != c.state || f.Relation != c.relation || len(all) != 1+len(c.Copies) {
			t.Errorf("%+v becomes %+v", c.LocalNode, all)
		}
	}
}

func TestListOfAcceptsBothWaysToDescribeBlocks(t *testing.T) {
	type blockAtFunc = func(uint64) (chain.Hash, error)
	at := func(height uint64) (chain.Hash, error) {
		if height > 50 {
			return chain.Hash{}, errors.New("no such block")
		}
		return chain.Hash{byte(height)}, nil
	}
	sharing := func(height uint64) LocalNode {
		return LocalNode{SharedHeight: func(uint64, blockAtFunc) uint64 { return height }}
	}
	for i, c := range []struct {
		LocalNode
		want neighbour.Blocks
	}{
		{LocalNode{}, nil},
		{LocalNode{Blocks: func(uint64, blockAtFunc) neighbour.Blocks { return neighbour.Blocks{3: {9}} }}, neighbour.Blocks{3: {9}}},
		{sharing(40), neighbour.Blocks{40: {40}}},
		{sharing(51), nil},
	} {
		if got := converted(c.LocalNode)[0].Blocks(50, at); !maps.Equal(got, c.want) {
			t.Errorf("case %d: the blocks are %v", i, got)
		}
	}
}
