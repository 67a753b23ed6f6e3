package exercise

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"cairn/converge"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/test/testenv"
)

func open(t *testing.T, ref string) *Instance {
	t.Helper()
	i, err := Open(ref)
	if err != nil {
		t.Fatal(err)
	}
	return i
}

// marks marks a solution. It fails the test if the result is not the expected one. why is a part of Result.Why.
func marks(t *testing.T, s *Solution, solved bool, why string) *Result {
	t.Helper()
	r, err := Mark(s)
	if err != nil {
		t.Fatal(err)
	}
	if r.Solved != solved || !strings.Contains(r.Why(), why) {
		t.Errorf("%s: solved %t, %q; want %t, %q", s.Ref, r.Solved, r.Why(), solved, why)
	}
	return r
}

func TestNoExerciseHasMissingText(t *testing.T) {
	for i := range All {
		e := &All[i]
		for try := range 8 { // the variants of a scenario are chosen at random
			ref := Ref{Exercise: e.Name, Revision: e.Revision, Try: try + 1, Student: "Ada  Lovelace"}.String()
			in := open(t, ref)
			if in.Ref.String() != ref || in.Ref.Student != "Ada Lovelace" {
				t.Errorf("%q is read as %q", ref, in.Ref)
			}
			if strings.Contains(in.Task+in.Scenario.Text, "$") || in.Lesson == "" || in.Solution == "" {
				t.Errorf("%s: incomplete: %s\n%s", e.Name, in.Task, in.Scenario.Text)
			}
		}
	}
	for _, wrong := range []string{
		"exercise", "exercise heal 1", "exercise heal x Ada", "exercise heel 1 Ada",
		"exercise heal@0 1 Ada", "exercise heal@ 1 Ada", "exercise heal 1 " + strings.Repeat("A", 101),
	} {
		if _, err := Open(wrong); err == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
}

func TestPartitionExerciseAcceptsOnlyValidSolutions(t *testing.T) {
	testenv.SkipIfShort(t)
	i := open(t, "exercise heal 1 Ada")
	node := func(a scenario.Action) string {
		k := slices.IndexFunc(i.Scenario.Events, func(e scenario.Event) bool { return e.Action == a })
		return nodes[i.Scenario.Events[k].Nodes[0]]
	}
	heal, start, clock := sim.TimedEvent{At: 40_000, Text: "heal"}, sim.TimedEvent{At: 50_000, Text: "start " + node(scenario.Kill)},
		sim.TimedEvent{At: 60_000, Text: "skew " + node(scenario.Skew) + " by 0s"}
	s := func(acts ...sim.TimedEvent) *Solution { return &Solution{Ref: i.Ref.String(), Acts: acts} }
	marks(t, s(heal, start, clock), true, "")
	marks(t, s(heal, start), false, "clock is wrong by 10m0s")
	marks(t, s(heal, clock), false, "does not run")
	marks(t, s(start, clock), false, "all agree")
	marks(t, s(heal, start, clock, sim.TimedEvent{At: 61_000, Text: "heal"}), false, "at most 3 actions")
	if _, err := Mark(s(start, heal)); err == nil {
		t.Error("actions in the wrong order are accepted")
	}
	if _, err := Mark(s(sim.TimedEvent{At: 1, Text: "heal"})); err == nil {
		t.Error("an action before the start is accepted")
	}

	own := marks(t, s(heal, start, clock), true, "")
	copied := s(heal, start, clock)
	copied.Solved, copied.Hash = true, own.Hash
	if copied.Altered(own) {
		t.Error("a correct claim counts as altered")
	}
	copied.Ref = "exercise heal 1 Bob"
	if r, err := Mark(copied); err != nil || !copied.Altered(r) {
		t.Errorf("the solution of another student is not detected: %v", err)
	}
}

// attack plays the attacker: it publishes the secret branch once it is longer than the public one and the payment is
// deep enough, and gives up if the branch is too far behind.
func attack(t *testing.T, i *Instance, depth uint64) *Solution {
	t.Helper()
	l := begin(t, i.Ref.String(), 0)
	do := func(tool int) {
		for _, e := range i.Tools[tool].Events {
			if err := l.Do(e); err != nil {
				t.Fatal(err)
			}
		}
	}
	do(0)
	own := slices.Index(nodes, i.first)
	base := l.News().Nodes[own].Height
	for l.Now() < 1_700_000 {
		pass(t, l, l.Now()+2000)
		now := l.News().Nodes
		secret, public := now[own].Height, now[(own+1)%len(nodes)].Height
		if public > secret+6 || secret > public && public >= base+depth {
			break
		}
	}
	do(1)
	return &Solution{Ref: i.Ref.String(), Acts: l.Acts()}
}

func TestDoubleSpendExerciseCanBeWonAndLost(t *testing.T) {
	testenv.SkipIfShort(t)
	won, lost := false, false
	for try := 1; !won || !lost; try++ {
		i := open(t, Ref{Exercise: "undo-2", Try: try, Student: "Ada"}.String())
		s := attack(t, i, 2)
		r, err := Mark(s)
		switch {
		case err != nil || try > 50:
			t.Fatalf("attack %d: %v", try, err)
		case r.Solved:
			won = true
			if c := r.Checks[1]; c.Condition != "COFFEE is ruled out" {
				t.Errorf("the claim %q has the condition %q", c.Text, c.Condition)
			}
			s.Acts = append([]sim.TimedEvent{{At: 0, Text: "power " + i.first + " 900"}}, s.Acts...)
			marks(t, s, false, i.first+" cannot do this")
		default:
			lost = true
		}
	}
}

func TestDoubleSpendExerciseHintNamesTheMistake(t *testing.T) {
	i := open(t, "exercise undo-2 1 Ada")
	hide := func(at int64) []sim.TimedEvent {
		return []sim.TimedEvent{{At: at, Text: i.Tools[0].Events[0]}, {At: at, Text: i.Tools[0].Events[1]}}
	}
	solutions := map[string]*Solution{
		"before a block contains the coffee": {Ref: i.Ref.String(), Acts: append(hide(200_000), sim.TimedEvent{At: 210_000, Text: "heal"})},
		"Use the two buttons":                {Ref: i.Ref.String(), Acts: []sim.TimedEvent{{Text: "power ann 1"}}},
	}
	if !testing.Short() { // a network that stays cut takes long
		solutions["not published"] = &Solution{Ref: i.Ref.String(), Acts: hide(0)}
	}
	links := map[string]string{
		"c85e8a79.links/undo-2-behind-1":            "others’ branch won",
		"c85e8a79.links/undo-2-published-too-early": "Publish later",
	}
	for _, row := range recorded(t, "c85e8a79.links") {
		if hint, found := links[row[0]]; found {
			solutions[hint] = unpack[Solution](t, row[2])
		}
	}
	for want, s := range solutions {
		if got := marks(t, s, false, "").Hint; !strings.Contains(got, want) {
			t.Errorf("the hint is %q, want %q", got, want)
		}
	}
}

func TestSafeDepthExerciseAnswersMatchTheory(t *testing.T) {
	testenv.SkipIfShort(t)
	i := open(t, "exercise safe 1 Ada")
	right := map[int64]int{}
	for _, share := range i.shares {
		right[share], _ = converge.DepthFor(float64(share)/100, mostRisk)
	}
	s := &Solution{Ref: i.Ref.String(), Answer: Answer{Depth: right[i.share]}}
	marks(t, s, true, "")
	s.Answer.Depth++
	marks(t, s, false, "no smaller depth is")
	s.Answer.Depth -= 2
	marks(t, s, false, "payments were undone; in theory")
	s.Answer.Depth = 0
	marks(t, s, false, "answer with a number")
	if want := map[int64]int{10: 4, 12: 5, 15: 6, 18: 7, 20: 8}; !maps.Equal(right, want) {
		t.Errorf("the text of the solution says %v, the theory %v", want, right)
	}
}

func TestTraitorExerciseIsSolvedByNamingByzantineNode(t *testing.T) {
	testenv.SkipIfShort(t)
	paid, withheld := 0, 0
	for try := 1; paid == 0 || withheld == 0; try++ {
		i := open(t, Ref{Exercise: "traitor", Try: try, Student: "Ada"}.String())
		s := &Solution{Ref: i.Ref.String(), Answer: Answer{Node: " " + strings.ToUpper(i.first)}}
		twice := strings.Contains(i.Scenario.Text, "with the coin of")
		if twice {
			paid++
			s.Answer.Proof = "order4"
		} else {
			withheld++
			s.Answer.Proof = secretBlock(t, i)
		}
		marks(t, s, true, "")
		proof := s.Answer.Proof
		s.Answer.Proof = "ORDER1"
		marks(t, s, false, `"ORDER1 proves it" is not met: its coin was spent only once`)
		s.Answer = Answer{Node: nodes[(slices.Index(nodes, i.first)+1)%len(nodes)], Proof: proof}
		if r := marks(t, s, false, `is Byzantine" is not met: `+s.Answer.Node+" follows the rules"); r.Checks[2].Verdict != judge.Fail {
			t.Errorf("%s is accepted as evidence against an honest node", proof)
		}
		s.Acts = []sim.TimedEvent{{At: 300_000, Text: "heal"}}
		marks(t, s, false, "you only watched")
	}
}

// secretBlock returns the height of a block that its finder had for more than ten seconds before the other nodes.
func secretBlock(t *testing.T, i *Instance) string {
	t.Helper()
	l := begin(t, i.Ref.String(), 0)
	pass(t, l, 300_000)
	news := l.News()
	for _, b := range news.Blocks {
		first := news.Now
		for _, m := range news.Moves {
			hasStopped := m[2] < 0
			if !hasStopped && int(m[1]) != b.Finder && news.Blocks[m[2]].Height >= b.Height {
				first = min(first, m[0])
			}
		}
		if b.Finder >= 0 && first > b.Seen+10_000 {
			return fmt.Sprintf("block %02d", b.Height)
		}
	}
	t.Fatal("no node withheld a block")
	return ""
}

// At 300 s, the Byzantine node of student 4 is one block ahead, which would be the answer.
func TestTraitorExerciseOpensWhenAllAgree(t *testing.T) {
	testenv.SkipIfShort(t)
	later := 0
	for student := range 6 {
		i := open(t, fmt.Sprintf("exercise traitor@2 1 #%d", student))
		opening, err := i.Opening()
		if err != nil {
			t.Fatal(err)
		}
		if opening > i.Start {
			later++
		}
		live := begin(t, i.Ref.String(), 0)
		pass(t, live, opening)
		news := live.News()
		for node, n := range news.Nodes {
			if n.Height != news.Nodes[0].Height {
				t.Errorf("student %d: at %d ms, %s is at block %d, and ann at %d", student, opening, nodes[node], n.Height, news.Nodes[0].Height)
			}
		}
		if last := news.Moves[len(news.Moves)-1][0]; news.Now-last < calm {
			t.Errorf("student %d: a node changed its tip %d ms before the opening", student, news.Now-last)
		}
		secretBlock(t, i) // the evidence is in the past
	}
	if later == 0 {
		t.Error("no opening was delayed")
	}
}

func TestTraitorExerciseAcceptsBlockNumberInAnyLanguage(t *testing.T) {
	testenv.SkipIfShort(t)
	i := open(t, "exercise traitor@2 1 Ada")
	n := strings.TrimPrefix(secretBlock(t, i), "block ")
	arabic := strings.Map(func(digit rune) rune { return digit - '0' + '٠' }, n)
	for proof, solved := range map[string]bool{
		"bloque " + n: true, "el bloque n.º " + n + ".": true, "第" + n + "块": true, arabic: true,
		n + " o 999": false, "bloque": false, "order " + n: false,
	} {
		marks(t, &Solution{Ref: i.Ref.String(), Answer: Answer{Node: i.first, Proof: proof}}, solved, "")
	}
}

func TestTraitorExerciseTellsTimesFromBlockNumbers(t *testing.T) {
	testenv.SkipIfShort(t)
	i := open(t, "exercise traitor@2 1 Ada")
	n := strings.TrimPrefix(secretBlock(t, i), "block ")
	for proof, why := range map[string]string{
		"At 3:25, block " + n:                 "",
		"block " + n + ": 0:03:25":            "",
		fmt.Sprintf("block 999 at 3:%02s", n): `"block 999 proves it" is not met: no node withheld`,
		fmt.Sprintf("at 3:%02s", n):           "answer with one number",
		n + " or 999":                         "answer with one number",
		"the secret one":                      "answer with one number",
		"order 3 at 2:30":                     `"ORDER3 proves it" is not met: its coin was spent only once`,
	} {
		marks(t, &Solution{Ref: i.Ref.String(), Answer: Answer{Node: i.first, Proof: proof}}, why == "", why)
	}
}

func TestPartitionExerciseSaysThatRepairsCameTooLate(t *testing.T) {
	testenv.SkipIfShort(t)
	i := open(t, "exercise heal 1 Ada")
	crashed, skewed := i.Wording.Values["crashed"], i.Wording.Values["skewed"]
	repairs := []string{"heal", fmt.Sprint("start ", crashed), fmt.Sprint("skew ", skewed, " by 0s")}
	for _, c := range []struct {
		at      int64
		repairs []string
		hint    string
	}{
		{340_000, repairs, "too late"},
		{40_000, repairs[:1], "still broken"},
	} {
		s := &Solution{Ref: i.Ref.String()}
		for _, text := range c.repairs {
			s.Acts = append(s.Acts, sim.TimedEvent{At: c.at, Text: text})
		}
		if got := marks(t, s, false, "").Hint; !strings.Contains(got, c.hint) {
			t.Errorf("after %q at %d ms, the hint is %q, want %q", c.repairs, c.at, got, c.hint)
		}
	}
}
