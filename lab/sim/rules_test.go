package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/lab/judge"
)

func TestJudgeBlamesNoCorrectNodeUnderOtherRules(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many runs")
	}
	const head = "nodes ann ben cat eve\nlinks 400ms\nuntil 150s\nat 5s ann pays ben 1 as LETTER\nexpect all agree\n" +
		"expect LETTER is 2 deep on all\n"
	for _, rules := range []string{
		"ties random\nhalf-life 5 blocks\nevery 10s from 10s until 90s kill cat\nevery 10s from 12s until 92s start cat",
		"ties random\nat 0s turn eve selfish",
		"difficulty fixed\nat 0s hashrate 2%",
		"at 10s cut ann ben | cat eve\nat 40s hashrate 1%\nat 41s heal",
		"difficulty fixed\nat 100s hashrate 1000%",
		"half-life 1 block\nsubsidy 0.00000001\nat 0s turn eve censoring cat",
		"block-size 11kB full\nties random\nsubsidy 0.01\ntopology edges 0-1 1-2 2-3\nat 20s cut ann ben\nat 50s heal",
	} {
		for seed := range uint64(len(points(3, make([]int, 12)))) {
			for _, c := range playSeed(t, parse(t, head+rules), seed).Report.Checks {
				if c.Verdict == judge.Fail {
					t.Errorf("%s\nseed %d: %s: %s", rules, seed, c.Name, c.Detail)
				}
			}
		}
	}
}

// sizes returns the sizes of the blocks that the first node has stored.
func sizes(r *Result) (list []int) {
	for _, e := range r.Record[0] {
		if e.Prev != nil {
			list = append(list, len(e.Raw))
		}
	}
	return list
}

func TestBlockSizeLimitsBlocks(t *testing.T) {
	r := playSeed(t, parse(t, "nodes ann ben\nblock-size 11kB\nuntil 30s\nevery 1ms from 1s until 1200ms ann pays ben 1\n"), 1)
	if largest := slices.Max(sizes(r)); largest > 11_000 || largest < 10_000 || r.Report.Payments.InBlock != 201 {
		t.Errorf("the largest block has %d bytes; payments: %+v", largest, r.Report.Payments)
	}
}

func TestFullBlocksCrossEachLinkOnce(t *testing.T) {
	for _, size := range []int{11_000, 101_000} {
		text := "nodes 3\npower 1 0 0\ntopology edges 0-1 1-2\nlinks 0s rate 8Mbit/s\nblocks every 1m\nuntil 10m\n" +
			"block-size %dkB full\nsubsidy %de-8\n"
		r := playSeed(t, parse(t, fmt.Sprintf(text, size/1000, 3*size)), 1) // the lowest subsidy that Parse accepts
		if full := sizes(r)[r.Params.Maturity:]; slices.Min(full) < size-300 || slices.Max(full) > size {
			t.Errorf("limit %d: the blocks have %v bytes", size, full)
		}
		b := r.Report.Trace().Blocks[r.Params.Maturity+1]
		if took, want := b.Taken[2].Time-b.Found, int64(2*size/1000); took < want-2 || took > want+2 {
			t.Errorf("limit %d: a block took %d ms for two links, want %d", size, took, want)
		}
	}
}

// A node that left its private branch in a tie could put no payments into its next block.
func TestRandomTiesDoNotApplyToWithholdingMiner(t *testing.T) {
	r := playSeed(t, parse(t, "nodes ann eve\npower 2 1\nties random\nuntil 300s\nat 0s turn eve selfish\n"), 1)
	heights := map[chain.Hash]uint64{}
	for _, b := range r.Report.Trace().Blocks {
		heights[b.ID] = b.Height
	}
	for i, want := range []bool{true, false} {
		switched := false
		for _, e := range r.Record[i] {
			switched = switched || len(e.Undo) > 0 && heights[e.Undo[0]] == heights[e.Apply[len(e.Apply)-1]]
		}
		if switched != want {
			t.Errorf("node %d switched between branches of the same height: %v, want %v", i, switched, want)
		}
	}
}

func TestFitsAllowsForHashRateAndFullBlocks(t *testing.T) {
	for rules, want := range map[string]string{
		"at 1s hashrate 10000%":                   "",
		"at 1s hashrate 10000%\ndifficulty fixed": "about 200000 blocks",
		"block-size 100kB full":                   "at most 1000:",
	} {
		s := parse(t, "nodes 2\nuntil 2000 blocks\n"+rules)
		if err := Fits(s); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", rules, err, want)
		}
	}
}
