package tui

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/internal/testfile"
)

type headlineCase struct {
	Lab                  bool
	Cut, Branches, Nodes []string
	Distant              []string
	Off                  bool
	Payments             []struct{ From, To, Coin, Block string }
	Text                 string
}

func (c *headlineCase) world(t *testing.T) *world {
	var names []string
	var cut []int
	for i, n := range c.Nodes {
		if names = append(names, strings.Fields(n)[0]); slices.Contains(c.Cut, names[i]) {
			cut = append(cut, i)
		}
	}
	w := newWorld(t, c.Lab, names...)
	for _, n := range w.nodes {
		n.distant = slices.Contains(c.Distant, n.name)
	}
	w.nodes[0].off = c.Off
	for _, b := range c.Branches {
		w.grow(b)
	}
	for i, p := range c.Payments {
		w.pay(fmt.Sprint("payment ", i), p.From, p.To, p.Coin, 5).blocks = []chain.Hash{cmdtest.ID(p.Block)}
	}
	for i, n := range c.Nodes {
		for _, tip := range strings.Fields(n)[1:] {
			w.now = w.now.Add(time.Second)
			w.follow(tip, i)
		}
	}
	w.cut(cut...)
	return w
}

func TestHeadlinePassesCasesSharedWithPage(t *testing.T) {
	var file struct{ Cases []headlineCase }
	if err := json.Unmarshal([]byte(testfile.Text(t, "testdata/headlines.json")), &file); err != nil || len(file.Cases) == 0 {
		t.Fatal(err)
	}
	for _, c := range file.Cases {
		if got := c.world(t).poll().Headline.Text; got != c.Text {
			t.Errorf("%v: %q, want %q", c.Nodes, got, c.Text)
		}
	}
}

func TestHeadlineClaimsNoSplitIfLinkBetweenTipsIsUnknown(t *testing.T) {
	w := newWorld(t, false, "ann", "ben")
	w.grow("g 1 2")
	w.tree.addBlock(block{ID: cmdtest.ID("far"), Prev: cmdtest.ID("unknown"), Height: 900})
	w.follow("2", 0)
	w.follow("far", 1)
	if h := w.poll().Headline; h.Text != "ben is at block 900 and ann is at block 2." || !strings.Contains(h.Detail, "not known") {
		t.Errorf("%+v", h)
	}
	checkFits(t, w.screen(80, 24))
}

func TestHeadlinePrefersUndonePaymentToSilentPeer(t *testing.T) {
	w := story(t, false, 4, healed)
	w.follow("-", 1)
	if h := w.poll().Headline; !strings.HasSuffix(h.Text, "is undone.") || !strings.Contains(h.Detail, "Nothing is heard of node2") {
		t.Errorf("%+v", h)
	}
}

func TestHeadlineForgetsReorganisation(t *testing.T) {
	w := story(t, true, 3, healed)
	w.mine(25, "", 0, 1, 2)
	if h := w.poll().Headline.Text; !strings.HasPrefix(h, "All 3 nodes agree") {
		t.Error(h)
	}
}
