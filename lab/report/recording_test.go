package report

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/test/testenv"
)

const hostile = `</script><script>alert(1)</script><!--`

func TestUntrustedNamesAndMemosAreEscaped(t *testing.T) {
	tx := &chain.Tx{Inputs: make([]chain.Input, 1), Memo: []byte(hostile)}
	trace := &judge.Trace{
		Params: chaintest.Retargeting(), End: 5000, Nodes: []judge.TracedNode{{Name: "=1+1"}, {Name: hostile}},
		Blocks:   []judge.TracedBlock{{}, {Height: 1, Found: 1000, Finder: 0}, {Height: 2, Found: 2000, Finder: 1}},
		Payments: []judge.Payment{{Tx: tx, ID: tx.ID(), Name: "X", Via: -1, From: -1}},
	}
	text, err := draw(trace, summary{Report: new(judge.Report)}, "")
	if err != nil || bytes.ContainsRune(text, '<') || !bytes.Contains(text, []byte(`\u003c/script`)) {
		t.Errorf("a memo can end the recording: %v", err)
	}
	rows, err := csv.NewReader(bytes.NewReader(blocksTable(trace))).ReadAll()
	if err != nil || rows[1][4] != "'=1+1" || rows[2][4] != hostile {
		t.Errorf("%q, %v", rows, err)
	}
}

// The report of a long run starts later, with the nodes' tips at that time.
func TestReportOfLongRunOmitsOldestRecords(t *testing.T) {
	testenv.SkipIfShort(t)
	trace := &judge.Trace{Params: chaintest.Retargeting(), Nodes: make([]judge.TracedNode, 100), Blocks: []judge.TracedBlock{{}}}
	for i := 1; i < 18_000; i++ {
		b := judge.TracedBlock{ID: chain.Hash{byte(i), byte(i >> 8)}, Height: uint64(i), Found: int64(i) * 1000}
		for n := range trace.Nodes {
			b.Taken = append(b.Taken, judge.Arrival{Node: n, Time: b.Found})
			trace.Moves = append(trace.Moves, judge.Move{Time: b.Found, Node: n, Block: i})
		}
		trace.Blocks, trace.End = append(trace.Blocks, b), b.Found
	}
	text, err := draw(trace, summary{Report: new(judge.Report)}, "")
	if err != nil || len(text) > maxBytes || len(text) < maxBytes/4 {
		t.Fatalf("%d bytes, %v", len(text), err)
	}
	var r recording
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatal(err)
	}
	blocks, moves := r.Timeline.Blocks, r.Timeline.Moves
	if r.Run.Left != 88 || blocks[len(blocks)-1].Height != 17_999 || moves[0][2] != 0 || moves[0][0] <= blocks[0].Seen {
		t.Errorf("%d nodes are left out, the last block is %d, and the first move is %v",
			r.Run.Left, blocks[len(blocks)-1].Height, moves[0])
	}
}

// An event that affects all nodes does not displace the nodes of other events from the page.
func TestNetworkWideEventDoesNotHideNodesOfOtherEvents(t *testing.T) {
	s, err := scenario.Parse("nodes 100\nuntil 60s\nat 0s lose 10%\nat 5s turn node50 selfish\nat 6s cut node70\nat 7s stop all")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := affectedNodes(s), []int{0, 1, 2, 3, 49, 69}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestRecordKeepsTheStateOfFinalityAtItsStart(t *testing.T) {
	params := *chaintest.Retargeting()
	params.Validators = &chain.Validators{Members: []chain.Validator{{Name: "ann"}}}
	trace := &judge.Trace{Params: &params, Blocks: []judge.TracedBlock{{}}}
	for i, kind := range []history.Kind{history.Final, history.Final, history.Stall, history.Final, history.Final} {
		trace.Finality = append(trace.Finality,
			judge.FinalityChange{Entry: history.Entry{Time: int64(i), Record: &history.Record{Kind: kind}}})
	}
	var times []int64
	for _, c := range record(trace, summary{}, nil, 3).Run.Finality {
		times = append(times, c.At)
	}
	if want := []int64{1, 2, 3, 4}; !slices.Equal(times, want) {
		t.Errorf("the recording has the changes at %v, want %v", times, want)
	}
}
