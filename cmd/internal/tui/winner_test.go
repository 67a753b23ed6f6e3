package tui

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"cairn/test/testfile"
)

type winnerCase struct {
	About, Cause string
	Finals       []struct {
		At          time.Duration // in ms
		Node, Block string
	}
}

// headline polls whenever a final block changes, and returns the headline of a later poll.
func (c *winnerCase) headline(t *testing.T) string {
	names := []string{"ann", "ben"}
	w := newWorld(t, true, names...)
	w.grow("g a1 a2")
	w.grow("g b1 b2")
	w.follow("a2", 0)
	w.follow("b2", 1)
	switchAt := w.now.Add(10 * time.Second)
	advance := func(to time.Duration) {
		if to >= 0 && w.now.Before(switchAt) {
			w.now = switchAt
			w.follow("a2", 1)
		}
		w.now = switchAt.Add(to)
	}
	for _, f := range c.Finals {
		advance(f.At * time.Millisecond)
		w.nodes[slices.Index(names, f.Node)].final = &w.block(f.Block).Height
		w.poll()
	}
	advance(10 * time.Second)
	return w.poll().Headline.Text
}

func TestWinCausePassesCasesSharedWithPage(t *testing.T) {
	var file struct{ Cases []winnerCase }
	if err := json.Unmarshal([]byte(testfile.Text(t, "testdata/winners.json")), &file); err != nil || len(file.Cases) == 0 {
		t.Fatal(err)
	}
	texts := map[string]string{
		"work":    "The branch with more work won, 2 harder blocks to 2.",
		"vote":    "The branch with the final block won, 2 blocks to 2.",
		"unknown": "The other branch won, 2 blocks to 2.",
	}
	for _, c := range file.Cases {
		if got := c.headline(t); got != texts[c.Cause] {
			t.Errorf("%s: %q, want %q", c.About, got, texts[c.Cause])
		}
	}
}
