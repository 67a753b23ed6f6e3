package judge

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/lab/scenario"
)

// The twin reads every claim as docs/scenarios.md defines it, by looking at each millisecond of a random run. It shares
// no code with the judge, and says only whether a claim is true, not whether chance explains that it is false.

const twinRecent = 15 * randomInterval

var twinWords = []string{
	"always", "after 40ms", "after 130ms", "at the end", "by 70ms", "before the cut",
	"during the cut", "within 25ms of the heal",
}

// twinStates contains the claims that are true or false at each moment.
var twinStates = map[string]func(w *randomRun, t int) bool{
	"LEFT is confirmed":               func(w *randomRun, t int) bool { return w.confirmed("LEFT", t) },
	"one of LEFT RIGHT is confirmed":  func(w *randomRun, t int) bool { return w.confirmed("LEFT", t) != w.confirmed("RIGHT", t) },
	"one of RIGHT OTHER is confirmed": func(w *randomRun, t int) bool { return w.confirmed("RIGHT", t) != w.confirmed("OTHER", t) },
	"OTHER is 2 deep on ann cat": func(w *randomRun, t int) bool {
		return w.onAll([]int{0, 2}, t, func(i int) bool { return w.snapshots[t].chains[i].depth("OTHER") >= 2 })
	},
	"LEFT is ruled out": func(w *randomRun, t int) bool {
		return w.onAll(w.honest(), t, func(i int) bool { return w.snapshots[t].chains[i].depth("LEFT") < 0 })
	},
	"OTHER is final": func(w *randomRun, t int) bool {
		return w.onAll(w.honest(), t, func(i int) bool { return w.snapshots[t].finals[i].depth("OTHER") > 0 })
	},
	"dan is convicted": func(w *randomRun, t int) bool {
		return w.onAll(w.honest(), t, func(i int) bool { return w.snapshots[t].convicts[i] })
	},
	"dan is banned":                    func(w *randomRun, t int) bool { return w.bans([]int{3}, 0, t+1) },
	"two conflicting blocks are final": (*randomRun).conflict,
}

// twinOnce lists the states for which `always` only selects the whole run.
var twinOnce = []string{"dan is banned", "dan is convicted", "two conflicting blocks are final"}

// twinEvents contains the claims about what happens from one time until before another.
var twinEvents = map[string]func(w *randomRun, from, to int) bool{
	"something 2 deep is undone": func(w *randomRun, from, to int) bool { return w.undone(2, from, to) },
	"nothing 2 deep is undone":   func(w *randomRun, from, to int) bool { return !w.undone(2, from, to) },
	"no honest node is banned":   func(w *randomRun, from, to int) bool { return !w.bans(w.honest(), from, to) },
	"nothing final is undone":    func(w *randomRun, from, to int) bool { return !w.conflict(to-1) && !w.leftFinal(from, to) },
	"each side grows":            (*randomRun).sidesGrow,
	"LEFT RIGHT are never both 2 deep": func(w *randomRun, from, to int) bool {
		return !w.everDeep("LEFT", 2, from, to) || !w.everDeep("RIGHT", 2, from, to)
	},
}

// twinShares contains the claims about dan's share of the best chain. They are told how many blocks are dan's, and for
// how many milliseconds it mined, each beside the total of all nodes.
var twinShares = map[string]func(own, blocks, mined, allMined int) bool{
	"dan earns more than its share": func(own, blocks, mined, allMined int) bool { return own*allMined > mined*blocks },
	"dan earns at most 5%":          func(own, blocks, _, _ int) bool { return 100*own <= 5*blocks },
	"dan earns at most 50%":         func(own, blocks, _, _ int) bool { return 100*own <= 50*blocks },
}

func TestJudgeAgreesWithNaiveTwinOnRandomHistories(t *testing.T) {
	claims := slices.Concat(slices.Sorted(maps.Keys(twinStates)), slices.Sorted(maps.Keys(twinEvents)), []string{"all agree"})
	var expectations string
	for _, claim := range slices.Concat(claims, slices.Sorted(maps.Keys(twinShares))) {
		for _, when := range twinWords {
			expectations += "expect " + when + ": " + claim + "\n"
		}
	}
	p, seeds := chaintest.Retargeting(), uint64(1000)
	if testing.Short() {
		seeds = 40
	}
	p.Validators = &chain.Validators{Members: []chain.Validator{{Name: "ann"}, {Name: "ben"}, {Name: "cat"}, {Name: "dan"}}}
	payments, seen := randomPayments(p), map[string]map[bool]bool{}
	for seed := range seeds {
		w := newRandomRun(seed, p, payments)
		for _, check := range w.verdicts(t, seed, expectations) {
			when, claim, _ := strings.Cut(strings.TrimPrefix(check.Name, "expect "), ": ")
			periods := w.periods(when, claim)
			if twinShares[claim] != nil {
				if !w.explainsShare(check, claim, periods) {
					t.Fatalf("seed %d: the judge says %+v about %v\n%s", seed, check, periods, w.text)
				}
				continue
			}
			want := all(periods, func(p [2]int) bool { return w.isTrue(when, claim, p[0], p[1]) })
			got := check.Verdict == Pass
			if strings.HasPrefix(claim, "no") || strings.Contains(claim, "never") { // these are unknown if nothing put them to the test
				got = check.Verdict != Fail
			}
			if len(periods) > 0 && got != want || len(periods) == 0 && check.Verdict != Unknown {
				t.Fatalf("seed %d: %s is %v in %v, but the judge says %s: %s\n%s",
					seed, check.Name, want, periods, check.Verdict, check.Detail, w.text)
			}
			if seen[claim] == nil {
				seen[claim] = map[bool]bool{}
			}
			seen[claim][got] = true
		}
	}
	for _, claim := range claims {
		if len(seen[claim]) < 2 {
			t.Errorf("the runs did not make %q both true and false", claim)
		}
	}
}

func TestOutcomesAgreeWithNaiveTwinOnRandomHistories(t *testing.T) {
	p := chaintest.Retargeting()
	payments, fates := randomPayments(p), map[Fate]bool{}
	for seed := range uint64(200) {
		rr := newRandomRun(seed, p, payments)
		plan, err := scenario.Parse(rr.text)
		if err != nil {
			t.Fatal(err)
		}
		j := rr.newJudge(*plan, randomEnd)
		if _, err := j.Claims(); err != nil {
			t.Fatal(err)
		}
		j.lastTips = j.distinctLastTips()
		for _, got := range (&Report{judge: j}).Outcomes() {
			if want := rr.outcome(got); got != want {
				t.Fatalf("seed %d: got %+v, want %+v\n%s", seed, got, want, rr.text)
			}
			fates[got.Fate] = true
		}
	}
	if len(fates) != 3 {
		t.Errorf("the runs had only the fates %v", fates)
	}
}

// outcome returns o with the times, the undone depth and the fate that the snapshots show.
func (rr *randomRun) outcome(o Outcome) Outcome {
	o.InBlock, o.DeepOnFirst, o.DeepOnAll, o.UndoneDepth, o.Fate = Never, Never, Never, 0, Undecided
	for t := range randomEnd + 1 {
		if rr.everDeep(o.Name, 1, t, t+1) {
			o.InBlock = min(o.InBlock, int64(t))
		}
		if rr.everDeep(o.Name, 3, t, t+1) {
			o.DeepOnFirst = min(o.DeepOnFirst, int64(t))
		}
		if rr.confirmed(o.Name, t) {
			o.DeepOnAll = min(o.DeepOnAll, int64(t))
		}
	}
	switch {
	case rr.confirmed(o.Name, randomEnd):
		o.Fate = Confirmed
	case rr.onAll(rr.honest(), randomEnd, func(i int) bool { return rr.snapshots[randomEnd].chains[i].depth(o.Name) < 0 }):
		o.Fate = RuledOut
	}
	for _, i := range rr.honest() {
		o.UndoneDepth = max(o.UndoneDepth, rr.undoneDepth(o.Name, i))
	}
	return o
}

// undoneDepth returns the greatest depth that a payment has had in a block that a node then gave up, except in a wipe.
func (rr *randomRun) undoneDepth(name string, node int) (most int64) {
	var holder branch // the chain up to the block with the payment
	reached := 0
	for _, s := range rr.snapshots {
		now := s.chains[node]
		if !now.contains(holder) {
			if !s.wiped[node] {
				most = max(most, int64(reached))
			}
			holder, reached = nil, 0
		}
		if depth := now.depth(name); depth > 0 {
			holder, reached = now[:len(now)-depth+1], max(reached, depth)
		}
	}
	return most
}

// verdicts returns the judge's verdicts on the whole run. It checks that those which the judge gives at a random moment
// of the run are open, or pass or fail as they finally do.
func (rr *randomRun) verdicts(t *testing.T, seed uint64, expectations string) []Check {
	t.Helper()
	plan, err := scenario.Parse(rr.text + expectations)
	if err != nil {
		t.Fatal(err)
	}
	final, err := rr.judgeAt(*plan, randomEnd)
	if err != nil {
		t.Fatal(err)
	}
	now := 1 + rr.r.IntN(randomEnd-1)
	early, err := rr.judgeAt(*plan, now)
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range early {
		// until the end, a user could still have made one
		noCut := plan.Claims[i].Span == scenario.BeforeCut && !strings.Contains(rr.text, "cut")
		if c.Verdict != Open && !noCut && (c.Verdict == Pass) != (final[i].Verdict == Pass) {
			t.Fatalf("seed %d: at %d ms %+v, but in the end %+v\n%s", seed, now, c, final[i], rr.text)
		}
	}
	return final
}

func all[T any](list []T, is func(T) bool) bool {
	return !slices.ContainsFunc(list, func(v T) bool { return !is(v) })
}

// times returns the milliseconds from one time until before another.
func times(from, to int) (list []int) {
	for t := from; t < to; t++ {
		list = append(list, t)
	}
	return list
}

// periods returns the first and last millisecond of each period that a time word selects.
func (rr *randomRun) periods(when, claim string) (list [][2]int) {
	switch when {
	case "always":
		return [][2]int{{0, randomEnd}}
	case "after 40ms":
		return [][2]int{{40, randomEnd}}
	case "after 130ms":
		return [][2]int{{130, randomEnd}}
	case "by 70ms":
		return [][2]int{{0, 70}}
	case "at the end":
		if claim == "all agree" || claim == "each side grows" {
			return [][2]int{{randomEnd - twinRecent, randomEnd}}
		}
		return [][2]int{{0, randomEnd}}
	}
	for t, s := range rr.snapshots {
		switch {
		case when == "before the cut" && s.sides != nil:
			return [][2]int{{0, t}}
		case when == "during the cut" && s.sides != nil:
			list = append(list, [2]int{t, rr.healedAfter(t)})
		case when == "within 25ms of the heal" && s.healed:
			list = append(list, [2]int{t, min(t+25, randomEnd)})
		}
	}
	return list
}

func (rr *randomRun) healedAfter(t int) int {
	for t < randomEnd && !rr.snapshots[t].healed {
		t++
	}
	return t
}

func (rr *randomRun) isTrue(when, claim string, from, to int) bool {
	throughout := when == "always" || strings.HasPrefix(when, "after")
	holds := func(t int) bool { return twinStates[claim](rr, t) }
	switch {
	case twinEvents[claim] != nil:
		return twinEvents[claim](rr, from, to)
	case claim == "all agree" && throughout:
		endsSplit := func(t int) bool { return (t == to || rr.snapshots[t+1].changed) && rr.split(t) }
		return rr.advances(from) && !slices.ContainsFunc(times(from, to+1), endsSplit) && rr.agree(max(from, to-twinRecent), to)
	case claim == "all agree":
		return rr.agree(from, to) && (when != "at the end" || !rr.split(to))
	case when == "at the end":
		return holds(to)
	case throughout && (when != "always" || !slices.Contains(twinOnce, claim)):
		return all(times(from, to+1), holds)
	}
	return slices.ContainsFunc(times(from, to+1), holds)
}

// explainsShare reports whether a verdict on a share fits the periods. Chance makes most of these verdicts unknown, so
// the figures in the explanation must be right too.
func (rr *randomRun) explainsShare(c Check, claim string, periods [][2]int) bool {
	holds, explained := true, len(periods) == 0 && c.Verdict == Unknown
	for _, p := range periods {
		own, blocks := rr.earned(p[0], p[1])
		mined, allMined := rr.mined([]int{3}, p[0], p[1]), rr.mined([]int{0, 1, 2, 3}, p[0], p[1])
		says := "no block was found"
		if blocks > 0 {
			says = fmt.Sprintf("dan has %d of %d blocks, with %v%% of",
				own, blocks, math.Round(float64(100*mined)/float64(max(1, allMined))))
		}
		holds, explained = holds && twinShares[claim](own, blocks, mined, allMined), explained || strings.HasPrefix(c.Detail, says)
	}
	return explained && (c.Verdict == Unknown || holds == (c.Verdict == Pass))
}

// earned counts dan's blocks, and all blocks, that a period added to the longest chain of an honest node.
func (rr *randomRun) earned(from, to int) (own, blocks int) {
	chains := rr.snapshots[to].chains
	for _, b := range chains[slices.MaxFunc(rr.honest(), func(a, b int) int { return len(chains[a]) - len(chains[b]) })] {
		if b.time >= from {
			blocks++
			if b.finder == 3 {
				own++
			}
		}
	}
	return own, blocks
}

// mined returns for how many milliseconds in total the nodes ran, from one time until before another.
func (rr *randomRun) mined(nodes []int, from, to int) (sum int) {
	for _, s := range rr.snapshots[from:to] {
		for _, i := range nodes {
			if !s.stopped[i] {
				sum++
			}
		}
	}
	return sum
}

func (rr *randomRun) honest() []int {
	return slices.DeleteFunc([]int{0, 1, 2, 3}, func(i int) bool { return i == rr.traitor })
}

func (rr *randomRun) running(t int) []int {
	return slices.DeleteFunc(rr.honest(), func(i int) bool { return rr.snapshots[t].stopped[i] })
}

// onAll reports whether something is true of those of the nodes that are honest, and run at the time or later.
func (rr *randomRun) onAll(nodes []int, t int, is func(node int) bool) bool {
	nodes = slices.DeleteFunc(nodes, func(i int) bool {
		return i == rr.traitor || all(rr.snapshots[t:], func(later snapshot) bool { return later.stopped[i] })
	})
	return len(nodes) > 0 && all(nodes, is)
}

func (rr *randomRun) confirmed(name string, t int) bool {
	return rr.onAll(rr.honest(), t, func(i int) bool { return rr.snapshots[t].chains[i].depth(name) >= 3 })
}

// ever reports whether something is true of an honest node, from one time until before another.
func (rr *randomRun) ever(from, to int, is func(node, t int) bool) bool {
	return slices.ContainsFunc(rr.honest(), func(i int) bool {
		return slices.ContainsFunc(times(from, to), func(t int) bool { return is(i, t) })
	})
}

func (rr *randomRun) everDeep(name string, depth, from, to int) bool {
	return rr.ever(from, to, func(i, t int) bool { return rr.snapshots[t].chains[i].depth(name) >= depth })
}

func (rr *randomRun) bans(victims []int, from, to int) bool {
	return rr.ever(from, to, func(i, t int) bool {
		return slices.ContainsFunc(victims, func(v int) bool { return rr.snapshots[t].bans[i][v] })
	})
}

// undone reports whether a block that was deep enough in the period later left a node's chain, other than by a wipe.
func (rr *randomRun) undone(depth, from, to int) bool {
	return rr.ever(from, to, func(i, t int) bool {
		before := rr.snapshots[t].chains[i]
		for later := t; later <= randomEnd && (later == t || !rr.snapshots[later].wiped[i]); later++ {
			if len(before)-len(before.common(rr.snapshots[later].chains[i])) >= depth {
				return true
			}
		}
		return false
	})
}

// conflict reports whether the final blocks of two honest nodes are on different branches.
func (rr *randomRun) conflict(t int) bool {
	finals := rr.snapshots[t].finals
	return !all(rr.honest(), func(a int) bool {
		return all(rr.honest(), func(b int) bool { return finals[a].contains(finals[b]) || finals[b].contains(finals[a]) })
	})
}

// leftFinal reports whether a node that had not been wiped moved to a chain without its final block.
func (rr *randomRun) leftFinal(from, to int) bool {
	return rr.ever(max(from, 1), to, func(i, t int) bool {
		before, now := &rr.snapshots[t-1], &rr.snapshots[t]
		moved := len(now.chains[i]) != len(before.chains[i])
		return moved && !now.chains[i].contains(before.finals[i]) && all(rr.snapshots[:t+1], func(s snapshot) bool { return !s.wiped[i] })
	})
}

func (rr *randomRun) sidesGrow(from, to int) (grown bool) {
	for t, s := range rr.snapshots {
		first, last := max(from, t), min(to, rr.healedAfter(t))
		if s.sides == nil || first >= last {
			continue
		}
		for side := range 2 {
			if !slices.ContainsFunc(rr.blocks, func(b *fakeBlock) bool {
				return s.sides[b.finder] == side && first <= b.time && b.time < last
			}) {
				return false
			}
		}
		grown = true
	}
	return grown
}

// shared returns the blocks that all running honest nodes have, and the length of their longest chain.
func (rr *randomRun) shared(t int) (shared branch, longest int) {
	for k, i := range rr.running(t) {
		own := rr.snapshots[t].chains[i]
		if k == 0 {
			shared = own
		}
		shared, longest = shared.common(own), max(longest, len(own))
	}
	return shared, longest
}

func (rr *randomRun) shareBlockSince(from, t int) bool {
	shared, _ := rr.shared(t)
	return slices.ContainsFunc(shared, func(b *fakeBlock) bool { return b.time >= from })
}

func (rr *randomRun) agree(from, t int) bool {
	return len(rr.running(t)) > 1 && rr.shareBlockSince(from, t)
}

// split reports whether two honest nodes have no path to each other, and a chain has three blocks that not all share.
func (rr *randomRun) split(t int) bool {
	shared, longest := rr.shared(t)
	if longest-len(shared) < 3 {
		return false
	}
	reached := rr.running(t)[:1]
	for k := 0; k < len(reached); k++ {
		for next := range randomNodes {
			if rr.linked(&rr.snapshots[t], reached[k], next) && !slices.Contains(reached, next) {
				reached = append(reached, next)
			}
		}
	}
	return !all(rr.running(t), func(i int) bool { return slices.Contains(reached, i) })
}

// advances reports whether the nodes come to share a newer block in time, from every moment on.
func (rr *randomRun) advances(since int) bool {
	return all(times(since, randomEnd), func(from int) bool {
		newer := slices.DeleteFunc(slices.Clone(rr.blocks), func(b *fakeBlock) bool { return b.time < from || b.finder == rr.traitor })
		if len(newer) < 3 {
			return true
		}
		deadline := max(from+twinRecent, newer[2].time+1)
		return deadline > randomEnd || slices.ContainsFunc(times(from, deadline+1), func(t int) bool { return rr.shareBlockSince(from, t) })
	})
}
