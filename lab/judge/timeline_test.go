package judge_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/test/testenv"
)

var names = []string{"ann", "ben", "cat", "dan"}

var (
	miningEvents = []string{"power A N", "hashrate N0%", "stop A", "kill A B", "start A B", "pause A", "resume A B", "wipe A"}
	otherEvents  = []string{
		"cut A", "cut A | B", "cut A | B | C D", "cut A > B", "cut A B > all", "lose N0%", "lose N0% A > B C", "slow A > B by N00ms",
		"heal", "heal A", "heal A | B", "heal A B | C D", "skew A by +Ns", "skew A by 0s", "turn A selfish", "turn A honest",
	}
)

// randomScenario returns a scenario with a random event of the given forms at the start of each of its periods.
func randomScenario(seed uint64, forms []string, periods, seconds int) string {
	r := rand.New(rand.NewPCG(seed, 0))
	text := fmt.Sprintf("nodes ann ben cat dan\ndifficulty fixed\nuntil %ds\nat 0s stop all\nat 0s start all\n", periods*seconds)
	for k := range periods {
		n := r.Perm(len(names))
		fill := strings.NewReplacer("A", names[n[0]], "B", names[n[1]], "C", names[n[2]], "D", names[n[3]], "N", fmt.Sprint(1+r.IntN(9)))
		text += fmt.Sprintf("at %ds %s\n", k*seconds, fill.Replace(forms[r.IntN(len(forms))]))
	}
	return text
}

func parse(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func play(t *testing.T, text string, seed uint64) *judge.Report {
	t.Helper()
	r, err := sim.Play(t.Context().Err, parse(t, text), sim.Run{Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	return r.Report
}

func TestTimelineMatchesSimulatorsNodesAndLinks(t *testing.T) {
	testenv.SkipIfShort(t)
	const periods = 30
	for seed := range uint64(20) {
		text := randomScenario(seed, slices.Concat(miningEvents, otherEvents), periods, 1)
		report := play(t, text, seed)
		live, err := sim.NewLive(parse(t, text), seed)
		if err != nil {
			t.Fatal(err)
		}
		zero := report.Trace().Zero
		for at := int64(0); at < periods*1000; at += 1000 {
			if err := live.Pass(at); err != nil {
				t.Fatal(err)
			}
			if difference := compare(report, zero+at, live.News()); difference != "" {
				t.Fatalf("seed %d, at %d ms: %s\n%s", seed, at, difference, text)
			}
		}
	}
}

// compare describes a difference between the timeline and the simulator's state at a time, or returns "".
func compare(r *judge.Report, time int64, state *sim.Update) string {
	for i, n := range state.Nodes {
		if got, want := fmt.Sprint(r.NodeAt(i, time)), fmt.Sprint(n.Up, n.Paused, n.Skew, n.Behaviour != ""); got != want {
			return fmt.Sprintf("%s: up, paused, skew and Byzantine are %s, want %s", names[i], got, want)
		}
	}
	faulty := false
	for _, l := range state.Links {
		faulty = faulty || len(l.Ways) > 0
		for k, from := range l.Ends {
			var want sim.Direction
			if i := slices.IndexFunc(l.Ways, func(d sim.Direction) bool { return d.From == from }); i >= 0 {
				want = l.Ways[i]
			}
			blocked, lost, slow := r.LinkAt(int(from), int(l.Ends[1-k]), time)
			if blocked != (want.Cut || want.Lost == 100) || lost != int64(want.Lost%100) || slow != want.Slow {
				return fmt.Sprintf("link %v: blocked %v, %d%% lost, %d ms slower, want %+v", l.Ends, blocked, lost, slow, want)
			}
		}
	}
	if r.FaultyAt(time) != faulty {
		return fmt.Sprintf("a fault is in effect: %v, want %v", !faulty, faulty)
	}
	return ""
}

// At a fixed difficulty, the number of blocks that a node finds has a Poisson distribution around its hashes.
func TestTimelinePredictsBlocksOfEachMiner(t *testing.T) {
	testenv.SkipIfShort(t)
	const hashesPerBlock = 2000 * 1e6
	for seed := range uint64(8) {
		text := randomScenario(seed, miningEvents, 20, 200)
		report := play(t, text, seed)
		trace := report.Trace()
		for i, score := range report.Scores {
			want := float64(report.Hashes(i, trace.Zero, trace.End)) / hashesPerBlock
			if math.Abs(float64(score.Found)-want) > 4*math.Sqrt(want) {
				t.Errorf("seed %d: %s found %d blocks, want about %.0f\n%s", seed, score.Name, score.Found, want, text)
			}
		}
	}
}

func TestLastCheckOfScenario(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const (
		four    = "nodes ann ben cat dan;"
		selfish = "nodes ann eve;power 40 60;difficulty fixed;until 10m;at 0s turn eve selfish;"
		short   = four + "until 2m;at 20s cut ann ben | cat dan;at 30s heal;"
	)
	for _, c := range []struct {
		text  string
		seeds uint64
		never judge.Verdict
		says  string // in at least one run
	}{
		{
			"nodes ann ben eve;until 20m;at 10m power ann 20;expect eve earns more than its share", 3, judge.Pass,
			"with 19% of the hash rate",
		},
		{selfish + "expect eve earns at most 30%", 20, judge.Pass, "if eve published its withheld branch"},
		{selfish + "expect eve earns more than its share", 5, judge.Fail, "if eve published its withheld branch"},
		{short + "expect something 2 deep is undone", 40, judge.Fail, "one block was found in 10s, 2 were needed"},
		{short + "expect something 20 deep is undone", 1, judge.Pass, "in most runs"},
		{four + "until 2m;expect something 2 deep is undone", 1, judge.Unknown, "nothing 2 deep was undone"},
		{four + "until 2m;at 0s turn dan selfish;expect something 3 deep is undone", 5, judge.Fail, "dan causes by withholding blocks"},
		{four + "until 2m;links 500ms;expect something 2 deep is undone", 5, judge.Fail, "the delay of the links"},
		{
			four + "power 1 30 30 30;until 2m;at 5s stop ben cat dan;at 6s ann pays ann 1 as P;expect P is 2 deep on ann",
			5, judge.Fail, "3 were needed",
		},
	} {
		var details []string
		for seed := range c.seeds {
			checks := play(t, strings.ReplaceAll(c.text, ";", "\n"), seed+1).Checks
			last := checks[len(checks)-1]
			if last.Verdict == c.never {
				t.Errorf("%s, seed %d: %s: %s", c.text, seed+1, last.Verdict, last.Detail)
			}
			details = append(details, last.Detail)
		}
		if !strings.Contains(strings.Join(details, "\n"), c.says) {
			t.Errorf("%s: no run says %q: %q", c.text, c.says, details)
		}
	}
}

func TestScoreCountsWithheldBlocks(t *testing.T) {
	scores := play(t, "nodes ann eve\npower 10 90\ndifficulty fixed\nuntil 5m\nat 0s turn eve selfish", 3).Scores
	if ann, eve := scores[0], scores[1]; ann.Withheld != 0 || eve.Withheld < 100 || eve.Blocks+eve.Withheld != eve.Found {
		t.Errorf("%+v", scores)
	}
}

func TestHealAfterPartialHealIsIdle(t *testing.T) {
	for fault, idle := range map[string]int{"lose 30% ann > ben": 1, "cut ann | ben": 1, "lose 30%": 0, "cut ann": 0} {
		r := play(t, "nodes ann ben cat\nuntil 20s\nat 2s "+fault+"\nat 8s heal ann | ben\nat 12s heal", 1)
		if len(r.Idle) != idle || idle > 0 && r.Idle[0].Event != "heal" {
			t.Errorf("%s: %v", fault, r.Idle)
		}
	}
}

// Only ann, whom nobody hears, can undo anything before the heal. After it, either she does or the others do.
func TestCAPCountsEachSideOfOneWayCut(t *testing.T) {
	for _, seed := range []uint64{2, 16} {
		r := play(t, "nodes ann ben cat\nuntil 120s\nat 30s cut ann > all\nat 80s heal", seed)
		cut := r.CAP.Cuts[0]
		for i, side := range cut.Sides {
			if side.Served != 50 || side.EverUndone > r.Scores[i].EverUndone || (side.EverUndone > 0) != (i == 0) || cut.Deepest == 0 {
				t.Errorf("seed %d: %+v", seed, cut)
			}
		}
	}
}

func TestChildOfDoubleSpentPaymentIsRuledOut(t *testing.T) {
	const text = `nodes ann ben cat dan
power 1 1 10 10
purses 2
until 120s
at 5s cut ann ben | cat dan
at 6s ann pays ben 5 as PARENT
at 7s ann pays ben 1 as CHILD
at 8s ann pays cat 5 as RIVAL with the coin of PARENT via cat
at 40s heal
expect CHILD is ruled out`
	if r := play(t, text, 1); r.Verdict != judge.Pass {
		t.Errorf("%+v", r.Checks)
	}
	live, err := sim.NewLive(parse(t, text), 1)
	if err == nil {
		err = live.Pass(120_000)
	}
	if err != nil {
		t.Fatal(err)
	}
	if claims, err := live.Claims(); err != nil || claims[0].Verdict != judge.Pass {
		t.Errorf("in a live run: %+v, %v", claims, err)
	}
}

func TestLossIsMeasuredUntilItsReceiverLosesMore(t *testing.T) {
	checks := play(t, "nodes ann ben cat\nuntil 4m\nat 5s lose 20% ann > ben\nat 2m lose 90% cat > ben", 1).Checks
	if first := checks[len(checks)-2]; first.Verdict != judge.Pass {
		t.Errorf("%+v", first)
	}
}
