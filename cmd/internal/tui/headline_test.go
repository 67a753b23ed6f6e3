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
	"cairn/rpc"
	"cairn/test/testfile"
)

type headlineCase struct {
	Lab                  bool
	Cut, Branches, Nodes []string
	Distant              []string
	Off                  bool
	Healed               struct {
		Cut []string
		At  int
	}
	Payments    []struct{ From, To, Coin, Block string }
	About, Text string
}

func (c *headlineCase) world(t *testing.T) *world { return c.play(t, func(*world) {}) }

// play builds the case's world, and calls eachSecond after the moves of each second.
func (c *headlineCase) play(t *testing.T, eachSecond func(*world)) *world {
	var names []string
	var tips [][]string
	for _, n := range c.Nodes {
		names, tips = append(names, strings.Fields(n)[0]), append(tips, strings.Fields(n)[1:])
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
		if p.From == rpc.OwnLabel { // otherwise the screen, unlike the page, calls the payer by the node's name
			w.nodes[0].nameless = true
		}
		w.pay(fmt.Sprint("payment ", i), p.From, p.To, p.Coin, 5).blocks = []chain.Hash{cmdtest.ID(p.Block)}
	}
	for second := range len(slices.MaxFunc(tips, func(a, b []string) int { return len(a) - len(b) })) {
		if c.Healed.Cut != nil && second == c.Healed.At {
			w.cut(indexesOf(c.Healed.Cut, names)...)
			w.cut()
		}
		for i := range tips {
			if second < len(tips[i]) {
				w.follow(tips[i][second], i)
			}
		}
		w.now = w.now.Add(time.Second)
		eachSecond(w)
	}
	w.cut(indexesOf(c.Cut, names)...)
	return w
}

func indexesOf(some, all []string) (indexes []int) {
	for _, name := range some {
		indexes = append(indexes, slices.Index(all, name))
	}
	return indexes
}

func TestHeadlinePassesCasesSharedWithPage(t *testing.T) {
	var file struct{ Cases []headlineCase }
	if err := json.Unmarshal([]byte(testfile.Text(t, "testdata/headlines.json")), &file); err != nil || len(file.Cases) == 0 {
		t.Fatal(err)
	}
	for _, c := range file.Cases {
		if got := c.world(t).poll().Headline.Text; got != c.Text {
			t.Errorf("%s %v: %q, want %q", c.About, c.Nodes, got, c.Text)
		}
		if got := c.play(t, func(w *world) { w.poll() }).poll().Headline.Text; got != c.Text {
			t.Errorf("%s %v, watched from the start: %q, want %q", c.About, c.Nodes, got, c.Text)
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
