package recorder

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/history"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/store"
	"cairn/test/testfile"
)

// A node writes its history, is killed in the middle of a line, and continues the history after a restart.
func TestHistoryContinuesAfterCrash(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	p := chaintest.Easy()
	kept := store.NewMemory(p)
	start := func(waits ...chain.Hash) *Recorder {
		r, err := Open(path, "ann")
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Start("peer", p, kept, waits); err != nil {
			t.Fatal(err)
		}
		return r
	}
	first := start()
	l := chaintest.Open(p)
	commit := func(r *Recorder) chain.Hash {
		parent := l.State
		b := chaintest.Check(p, chaintest.Next(p, parent, chaintest.Address(1)))
		diff := l.Connect(b)
		step := node.Step{
			Entries: []node.Entry{{Header: b.Header(), State: l.State, Status: node.Complete}},
			Bodies:  []chain.CheckedBlock{b}, Tip: b.ID(), Diff: diff,
		}
		if err := kept.Commit(step); err != nil {
			t.Fatal(err)
		}
		r.Committed([]node.Step{step})
		return b.ID()
	}
	one := commit(first)
	tx := chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 9)
	first.Pool(&mempool.Change{ID: tx.ID(), Reason: mempool.Added}, func(chain.Hash) (chain.CheckedTx, bool) {
		return chaintest.CheckTx(p, tx), true
	})
	first.Ack(tx.ID())
	two := commit(nil) // on disk, but missing in the history because of the crash
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString(`{"k":"block","id":`); err != nil {
		t.Fatal(err)
	}
	f.Close()

	second := start(tx.ID())
	if err := second.Close(); err != nil {
		t.Fatal(err)
	}
	var kinds []history.Kind
	blocks := map[chain.Hash]int{}
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := history.Read(file, func(r *history.Record) error {
		kinds = append(kinds, r.Kind)
		if r.Kind == history.Block {
			blocks[*r.ID]++
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	want := []history.Kind{history.Start, history.Block, history.Tip, history.Pool, history.Ack, history.Start, history.Block, history.Stop}
	if !slices.Equal(kinds, want) || blocks[one] != 1 || blocks[two] != 1 {
		t.Fatalf("%v, want %v", kinds, want)
	}
}

func TestNilRecorderIsNoOp(t *testing.T) {
	var r *Recorder
	r.Ack(chain.Hash{})
	r.Committed(nil)
	if err := r.Close(); err != nil || r.Start("", nil, nil, nil) != nil {
		t.Error("a nil recorder returned an error")
	}
}

func TestOpenRejectsFilesThatAreNotHistories(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notes")
	for text, continued := range map[string]bool{
		"": true, `{"k`: true, `{"k":"start","t":1}` + "\n" + `{"k":"st`: true,
		"one line of my own": false,
	} {
		testfile.Write(t, path, text)
		r, err := Open(path, "node")
		if (err == nil) != continued {
			t.Errorf("%q: %v", text, err)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
		if left, err := os.ReadFile(path); err != nil || !continued && string(left) != text {
			t.Errorf("%q became %q, %v", text, left, err)
		}
	}
}

// A long reorganisation disconnects a2 and a1, and connects b1. It then returns to a1, and connects c2.
func TestHeldMovesAreRecordedAsTheirNetEffect(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	r, err := Open(path, "ann")
	if err != nil {
		t.Fatal(err)
	}
	root, a1, a2, b1, c2 := chain.Hash{1}, chain.Hash{2}, chain.Hash{3}, chain.Hash{4}, chain.Hash{5}
	r.tip, r.begun = a2, true
	r.HoldMoves()
	r.Committed([]node.Step{{Tip: a1, Undo: true}, {Tip: root, Undo: true}, {Tip: b1}})
	r.Committed([]node.Step{{Tip: root, Undo: true}, {Tip: a1}})
	r.Committed([]node.Step{{Tip: c2}})
	r.ReleaseMoves()
	if _, err := r.file.Seek(0, 0); err != nil {
		t.Fatal(err)
	}
	var moves [][]chain.Hash
	err = history.Read(r.file, func(line *history.Record) error {
		moves = append(moves, line.Undo, line.Apply)
		return nil
	})
	if err != nil || !slices.EqualFunc(moves, [][]chain.Hash{{a2}, {c2}}, slices.Equal) {
		t.Errorf("the moves are %v; %v", moves, err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
}
