package daemon

import (
	"fmt"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/node"
)

// drawnNode is a node whose blocks are named by the path to them: "aab" has height 3, and is a rival of "aaa". A block
// H has ten times the work of any other.
type drawnNode struct {
	tip     string
	claim   node.Claim
	syncing bool
}

func drawnBlock(path string) chain.State {
	s := chain.State{Height: uint64(len(path)), Bits: chain.Regtest().Easiest}
	s.Work = s.Bits.Work().Times(s.Height + 9*uint64(strings.Count(path, "H")))
	copy(s.ID[:], path)
	return s
}

func (n *drawnNode) Best() chain.State               { return drawnBlock(n.tip) }
func (n *drawnNode) Progress() (node.Progress, bool) { return node.Progress{}, n.syncing }
func (n *drawnNode) Claims() []node.Claim            { return []node.Claim{n.claim} }

func (n *drawnNode) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	path := strings.TrimRight(string(tip[:]), "\x00")
	if height > uint64(len(path)) {
		return chain.Hash{}, false
	}
	return drawnBlock(path[:height]).ID, true
}

func (n *drawnNode) hear(now chain.Time, path string) {
	s := drawnBlock(path)
	n.claim = node.Claim{ID: s.ID, Made: now}
	n.claim.Height, n.claim.Work, n.claim.Header.Bits = s.Height, s.Work, s.Bits
}

// Each step is "our tip/the peer's tip", ten seconds after the one before. "-" means that no new claim has arrived.
func TestProgressWatchMeasuresLag(t *testing.T) {
	for name, c := range map[string]struct{ steps, want string }{
		"on our tip":               {"a/a a/a aa/aa", "0 false"},
		"always one block late":    {"aa/a aaa/aa aaaa/aaa", "0 false"},
		"ahead on our chain":       {"a/aa a/aaa a/aaaa", "0 false"},
		"in a tie":                 {"aa/ab aa/ab aa/ab", "0 false"},
		"stuck":                    {"aa/a aaa/a aaaa/a", "20 false"},
		"on a lighter branch":      {"aaa/b aaaa/bb aaaaa/bbb", "20 false"},
		"on a heavier branch":      {"a/bb a/bbb a/bbbb", "20 false"},
		"catching up":              {"aaaaa/a aaaaa/aa aaaaa/aaa", "20 true"},
		"catching up after a fall": {"HHH/bbbbb HHH/H", "10 true"},
		"no longer catching up":    {"aaaaa/a aaaaa/aa aaaaa/aa aaaaa/aa aaaaa/aa", "40 false"},
		"its next claim is late":   {"aa/a aaa/- aaaa/-", "0 false"},
		"back after a silence":     {"aa/a aa/- aa/- aa/- aa/a", "0 false"},
		"back after a short cut":   {"aa/a aaa/- aaaa/abbbb", "0 false"},
		"we have changed branches": {"aa/a aa/a abb/a", "0 false"},
	} {
		w, n, now := progressWatch{}, &drawnNode{}, chain.Time(0)
		for step := range strings.FieldsSeq(c.steps) {
			now += 10_000
			ours, theirs, _ := strings.Cut(step, "/")
			n.tip = ours
			if theirs != "-" {
				n.hear(now, theirs)
			}
			w.observe(now, n)
		}
		lag, gaining := w.lagOf(now, &n.claim)
		if got := fmt.Sprint(lag.Seconds(), gaining); got != c.want {
			t.Errorf("%s: lag and gaining are %s, want %s", name, got, c.want)
		}
	}
}

func TestProgressWatchTimesBlocksAndDownloads(t *testing.T) {
	var w progressWatch
	w.observe(1000, &drawnNode{tip: "aaa", syncing: true})
	w.observe(2000, &drawnNode{tip: "aaaa"})
	w.observe(3000, &drawnNode{tip: "aaaaaa", syncing: true})
	w.observe(4000, &drawnNode{tip: "aaaaaa", syncing: true})
	if w.tipSince != 3000 || w.syncSince != 3000 || w.blocksSince(0) != 3 || w.blocksSince(2000) != 2 {
		t.Errorf("%+v", w)
	}
}

func TestProgressWatchDatesAStoredTipByItsTimestamp(t *testing.T) {
	const start = 200_000
	for name, c := range map[string]struct {
		tips []chain.State
		want chain.Time
	}{
		"a stored tip":         {[]chain.State{{ID: chain.Hash{1}, Height: 5, Time: 80}}, 80_000},
		"a tip in the future":  {[]chain.State{{ID: chain.Hash{1}, Height: 5, Time: 900}}, start},
		"the genesis block":    {[]chain.State{{ID: chain.Hash{1}, Time: 80}}, start},
		"a tip that came late": {[]chain.State{{ID: chain.Hash{1}, Height: 5, Time: 80}, {ID: chain.Hash{2}, Height: 6, Time: 90}}, start},
	} {
		var w progressWatch
		for _, tip := range c.tips {
			w.observeTip(start, tip)
		}
		if w.tipFound != c.want || w.tipSince != start {
			t.Errorf("%s: found at %d, want %d; followed since %d", name, w.tipFound, c.want, w.tipSince)
		}
	}
}

func TestProgressWatchLetsNewSettingsSettle(t *testing.T) {
	var w progressWatch
	for _, step := range []struct {
		now      chain.Time
		settings settings
		settling bool
	}{
		{1_000, settings{}, true},
		{10_999, settings{}, true},
		{11_000, settings{}, false},
		{20_000, settings{limit: 5}, true},
		{25_000, settings{limit: 5}, true},
		{30_000, settings{limit: 5}, false},
		{31_000, settings{mining: true}, true},
		{40_000, settings{mining: true}, true},
		{41_000, settings{mining: true}, false},
		{160_000, settings{mining: true}, true}, // after a suspension
		{161_000, settings{}, true},
		{170_000, settings{}, true},
		{171_000, settings{}, false},
		{300_000, settings{}, true}, // likewise without a miner
	} {
		if got := w.observeSettings(step.now, step.settings); got != step.settling {
			t.Errorf("%+v: got %v", step, got)
		}
	}
}
