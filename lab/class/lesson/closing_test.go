package lesson

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/test/testproc"
)

func scoreOf(t *testing.T, c *Chapter, k Case, seed uint64) Score {
	t.Helper()
	e, err := NewExperiment(c, k, seed)
	var score *Score
	for err == nil && score == nil {
		score, err = e.Advance()
	}
	if err != nil {
		t.Fatalf("%+v with the seed %d: %v", k, seed, err)
	}
	return *score
}

// observe returns the choice of a closing question that describes the runs of a case, or NoChoice.
func observe(t *testing.T, c *Chapter, k Case) int {
	var wins int
	var sums [2]int
	for seed := range uint64(c.Closing.Runs) {
		s := scoreOf(t, c, k, seed)
		sums[0], sums[1] = sums[0]+s.Counts[0], sums[1]+s.Counts[1]
		if s.Won {
			wins++
		}
	}
	t.Logf("%+v: %d wins, counts %v", k, wins, sums)
	frequency := slices.IndexFunc([]int{3, 16, 20}, func(most int) bool { return wins <= most })
	switch c {
	case Mine:
		mean := float64(sums[0]) / tallyRuns
		return slices.IndexFunc([]float64{16, 256, 4096}, func(choice float64) bool { return math.Abs(mean/choice-1) < 0.5 })
	case Split:
		return nearlyAlways - frequency
	case Generals:
		return 1 - wins
	case Final:
		return slices.Index([][2]int{{customers, customers}, {customers, 0}, {0, 0}}, sums)
	case Traitors:
		return min(1, sums[0]) + min(1, sums[1])
	}
	return frequency
}

// If a change of the simulator makes this test fail, give the case's script another Seed. The answers must not change.
func TestClosingRunsShowTheRecordedAnswers(t *testing.T) {
	for _, c := range Chapters {
		if c.Closing.Runs == 0 {
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			cases := c.Closing.Cases
			if testing.Short() {
				cases = cases[:1]
			}
			for _, p := range cases {
				got := observe(t, c, p.Case)
				if got != p.Answer {
					t.Errorf("%+v shows the choice %d, but the answer is %d", p.Case, got, p.Answer)
				}
			}
		})
	}
}

func TestClosingAnswersOfDeepFollowFromTheory(t *testing.T) {
	for _, p := range Deep.Closing.Cases {
		safe := 1 + slices.IndexFunc(Risks(int64(p.Case.Share), 30), func(risk float64) bool { return risk <= mostRisk })
		for student := range uint64(len(shares)) {
			got := slices.Index([]bool{0 < safe && safe < SafeDepth(student), safe > SafeDepth(student), safe == 0}, true)
			if got != p.Answer {
				t.Errorf("against %d %%, the safe depth is %d, which is not the choice %d", p.Case.Share, safe, p.Answer)
			}
		}
	}
}

// Students' marks depend on these answers. If this test fails, change the code, not the answers.
func TestResultsKeepTheirAnswers(t *testing.T) {
	var got string
	for _, student := range []uint64{0, 1, 2, 3, 4, 5, 77, math.MaxUint32} {
		for _, r := range (&Work{Student: student}).Results() {
			got += fmt.Sprint(r.Answer)
		}
		got += " "
	}
	const want = "21100010 12201200 12211001 22200212 11110212 22112200 22110022 10201220 "
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestResultsIgnoreChoicesThatDoNotExist(t *testing.T) {
	text := fmt.Sprintf(`{"student": 7, "chapters": {"mine": {"firstBet": 1, "closing": %d}, "forge": {"firstBet": 2, "closing": -1},
		"split": {"done": true, "closing": 3, "right": true}}}`, Mine.ProblemOf(7).Answer)
	w := testproc.Decode[Work](t, text)
	results := w.Results()
	if results[0].FirstBet != 1 || !results[0].Right() {
		t.Errorf("the first result is %+v, want the bet 1 and a right answer", results[0])
	}
	for _, r := range results[1:] {
		if r.FirstBet != NoChoice || r.Closing != NoChoice || r.Right() {
			t.Errorf("%s: got %+v, want no choices", r.Chapter.Name, r)
		}
	}
}

// Neither chance, nor a fixed position, nor the answers of one classmate give a class of 100 more than half of its
// marks.
func TestResultsDoNotRewardGuessing(t *testing.T) {
	chance := rand.New(rand.NewPCG(1, 2))
	strategies := map[string]func(c *Chapter) int{
		"at random": func(c *Chapter) int { return chance.IntN(len(c.Closing.Choices)) },
		"first":     func(*Chapter) int { return 0 },
		"second":    func(*Chapter) int { return 1 },
		"third":     func(*Chapter) int { return 2 },
		"copied":    func(c *Chapter) int { return c.ProblemOf(12345).Answer },
	}
	const students = 100
	for name, choose := range strategies {
		right := 0
		for student := range uint64(students) {
			w := Work{Student: student * 40_000_003, Chapters: map[string]Progress{}}
			for _, c := range Chapters {
				w.Chapters[c.Name] = Progress{Done: true, Closing: new(choose(c))}
			}
			right += len(slices.DeleteFunc(w.Results(), func(r Result) bool { return !r.Right() }))
		}
		t.Logf("%s: %d of %d", name, right, students*len(Chapters))
		if right > students*len(Chapters)/2 {
			t.Errorf("%s: %d of %d answers are right", name, right, students*len(Chapters))
		}
	}
}

// The page lets the student choose the traitors among seven validators, as long as each side keeps an honest one.
func TestTraitorsWinExactlyIfBothSidesHaveAQuorum(t *testing.T) {
	const validators, quorum = 7, 5
	interval := 5
	if testing.Short() {
		interval = 31
	}
	for set := 0; set < 1<<validators; set += interval {
		k := Case{Validators: validators}
		for seat := range validators {
			if set>>seat&1 == 1 {
				k.Traitors = append(k.Traitors, seat)
			}
		}
		left, right, traitors := sidesOf(k)
		if len(left) == 0 {
			continue
		}
		s := scoreOf(t, Traitors, k, uint64(set))
		if s.Counts[0] > 0 != (len(left)+len(traitors) >= quorum) || s.Counts[1] > 0 != (len(right)+len(traitors) >= quorum) {
			t.Errorf("with the traitors %v, the score is %+v", traitors, s)
		}
	}
}
