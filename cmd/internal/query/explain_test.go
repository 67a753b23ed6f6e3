package query

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/rpc"
)

// TestExplainDescribesUncommonOutcomes covers the sentences that do not occur after a healed split.
func TestExplainDescribesUncommonOutcomes(t *testing.T) {
	a, b := chain.Hash{0xaa}, chain.Hash{0xbb}
	duel := &rpc.Duel{
		Fork: rpc.BlockName{ID: a, Height: 7}, Ours: rpc.BlockName{Height: 8},
		Other: rpc.BlockName{Height: 9}, OurWork: chain.NewWork(1), OtherWork: chain.NewWork(1),
	}
	heavier := *duel
	heavier.OtherWork = chain.NewWork(123_456_789)
	const forgotten = "This node no longer knows when it first received it: that was before its last start, or long ago."
	const parts = " after block …000000aa at height 7, where the two diverge, " +
		"the best chain has 1 block with 1 hash of work, and the side branch 2 blocks with "
	for what, c := range map[string]struct {
		story rpc.Story
		want  []string
	}{
		"pushed out": {
			rpc.Story{ID: &b, Kind: rpc.KindTx, Depth: new(int64), Left: &rpc.StoryFate{At: 1000, TxFate: rpc.TxFate{Fate: "evicted"}}},
			[]string{
				"Transaction " + b.String() + ".", forgotten, "No block that this node knows contains it.",
				"It left the mempool at 00:00:01.000 on 1970-01-01 UTC. It was evicted from the full mempool by transactions with higher fees.",
			},
		},
		"replaced": {
			rpc.Story{ID: &b, Kind: rpc.KindTx, Depth: new(int64), Left: &rpc.StoryFate{TxFate: rpc.TxFate{Fate: "replaced", By: &a}}},
			[]string{
				"Transaction " + b.String() + ".", forgotten, "No block that this node knows contains it.",
				"It left the mempool at 00:00:00.000 on 1970-01-01 UTC. It was replaced by …000000aa, which spends the same coin with a higher fee.",
			},
		},
		"as heavy": {
			rpc.Story{ID: &b, Kind: rpc.KindBlock, Blocks: []rpc.StoryBlock{{ID: b, Height: 8, Status: "valid-headers", Duel: duel}}},
			[]string{"Block " + b.String() + " at height 8.", forgotten, "It is on a side branch, which was never this node's best chain:" +
				parts + "1 hash. The work is equal, so the branch that the node received first stays the best chain."},
		},
		"on its way": {
			rpc.Story{ID: &b, Kind: rpc.KindBlock, Blocks: []rpc.StoryBlock{{ID: b, Height: 8, Status: "headers-only", Duel: &heavier}}},
			[]string{"Block " + b.String() + " at height 8.", forgotten, "It is on a side branch, of which this node has only headers:" +
				parts + "123.5 million hashes. The side branch has more work, and wins once the node has received and validated all its blocks."},
		},
		"false": {
			rpc.Story{ID: &b, Kind: rpc.KindBlock, Blocks: []rpc.StoryBlock{{ID: b, Height: 8, Status: "invalid", Duel: duel}}},
			[]string{
				"Block " + b.String() + " at height 8.", forgotten,
				"It is invalid, whatever its work: it or one of its ancestors breaks a rule, or was marked invalid by the node's operator.",
			},
		},
		"by hand": {
			rpc.Story{
				Kind: rpc.KindFork, Tip: rpc.BlockName{ID: a, Height: 7},
				Reorgs: []rpc.StoryReorg{{Undone: 2, Txs: 1, To: rpc.BlockName{ID: a, Height: 7}}},
			},
			[]string{
				"At 00:00:00.000 on 1970-01-01 UTC this node went back 2 blocks to …000000aa at height 7, " +
					"because its operator marked the branch invalid.",
				"It undid 1 transaction; `cairn explain TXID` explains what happened to each.",
				"There are no side branches. The best chain ends with block …000000aa at height 7.",
			},
		},
		"settled again": {
			rpc.Story{ID: &b, Kind: rpc.KindTx, Reorgs: []rpc.StoryReorg{{
				Undone: 1, Applied: 1, LostWork: chain.NewWork(2),
				WonWork: chain.NewWork(1), Lost: true, Fate: &rpc.TxFate{Fate: "confirmed", Block: &a},
			}}},
			[]string{
				"Transaction " + b.String() + ".", forgotten, "No block that this node knows contains it.",
				"At 00:00:00.000 on 1970-01-01 UTC a reorganisation undid 1 block after block …00000000 at height 0: " +
					"1 block with 1 hash of work replaced 1 block with 2 hashes, because the node's operator marked the branch with more work invalid.",
				"That removed its block from the best chain. Block …000000aa of the new branch confirmed it again.",
			},
		},
	} {
		if got := narrate(&c.story); !slices.Equal(got, c.want) {
			t.Errorf("%s:\n%q\nwant\n%q", what, got, c.want)
		}
	}
}
