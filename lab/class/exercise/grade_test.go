package exercise

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"cairn/lab/sim"
	"cairn/test/testenv"
)

func never() error { return nil }

// checked returns a solution of the exercise `safe`, with the result that the page adds to it. Ada's correct depth is
// 8.
func checked(t *testing.T, depth int) Solution {
	t.Helper()
	s := Solution{Ref: "exercise safe@1 1 Ada", Answer: Answer{Depth: depth}, Version: "0.4.0-1a2b3c4d"}
	r, err := Mark(&s)
	if err != nil {
		t.Fatal(err)
	}
	s.Solved, s.Hash, s.Seal = r.Solved, r.Hash, r.Seal
	return s
}

func TestGradeDistinguishesRightWrongAndAlteredSolutions(t *testing.T) {
	testenv.SkipIfShort(t)
	right, wrong := checked(t, 8), checked(t, 1)
	otherSimulator := func(solved bool) func(*Solution) {
		return func(s *Solution) { s.Solved, s.Hash, s.Seal = solved, "0123", s.checksum(solved, "0123") }
	}
	for _, c := range []struct {
		name   string
		s      Solution
		change func(*Solution)
		want   Outcome
		why    string
	}{
		{"right", right, func(*Solution) {}, Solved, ""},
		{"wrong", wrong, func(*Solution) {}, NotSolved, `the condition "1 deep is safe enough" is not met: `},
		{"other name", right, func(s *Solution) { s.Ref += "m" }, Tampered, "were changed"},
		{"other answer", wrong, func(s *Solution) { s.Answer = right.Answer }, Tampered, "were changed"},
		{"other actions", right, func(s *Solution) { s.Acts = []sim.TimedEvent{{At: 1, Text: "heal"}} }, Tampered, "were changed"},
		{"other result and version", wrong, func(s *Solution) { s.Solved, s.Version = true, "0.1.0" }, Tampered, "were changed"},
		{"other result, no seal", wrong, func(s *Solution) { s.Solved, s.Seal = true, "" }, Tampered, "claims another result"},
		{"result removed", right, func(s *Solution) { s.Solved, s.Hash, s.Seal = false, "", "" }, Solved, "did not press Check"},
		{"right answer that the page rejected", right, func(s *Solution) {
			s.Solved, s.Seal = false, s.checksum(false, s.Hash)
		}, Solved, "did not accept"},
		{"right answer that the page rejected, no seal", right, func(s *Solution) { s.Solved, s.Seal = false, "" }, Solved, "did not accept"},
		{"other simulator, same result", right, otherSimulator(true), Solved, "another history"},
		{"other simulator, solved there", wrong, otherSimulator(true), Uncheckable, "with cairn 0.4.0-1a2b3c4d"},
		{"other simulator, solved here", right, otherSimulator(false), Uncheckable, "with cairn 0.4.0-1a2b3c4d"},
		{"other simulator, no seal", wrong, func(s *Solution) {
			s.Solved, s.Hash, s.Seal = true, "0123", ""
		}, Uncheckable, "does not repeat"},
		{"newer version", wrong, func(s *Solution) { s.Version, s.Seal = "0.10.0", "of another kind" }, Uncheckable, "with cairn 0.10.0"},
		{"newer exercise", wrong, func(s *Solution) {
			s.Version, s.Ref = "1.0.0", "exercise mine@1 1 Ada"
		}, Uncheckable, "with cairn 1.0.0"},
		{"newer revision", wrong, func(s *Solution) { s.Ref = "exercise safe@99 1 Ada" }, Uncheckable, "the exercise is newer"},
		{"unknown exercise", wrong, func(s *Solution) { s.Ref = "exercise mine 1 Ada" }, Unreadable, "unknown exercise"},
		{"no exercise", wrong, func(s *Solution) { s.Ref = "nodes ann" }, Unreadable, "no exercise"},
	} {
		c.change(&c.s)
		if got, why := Grade(&c.s, "0.4.0-1a2b3c4d", never); got != c.want || !strings.Contains(why, c.why) || c.why == "" && why != "" {
			t.Errorf("%s: %s, %q; want %s, %q", c.name, got, why, c.want, c.why)
		}
	}
	if got, why := Grade(&right, "0.4.0", func() error { return errors.New("too slow") }); got != Uncheckable || why != "too slow" {
		t.Errorf("a run that was stopped: %s, %q", got, why)
	}
}

func TestOpenSupportsOldExerciseRevisions(t *testing.T) {
	all, old := All, superseded
	t.Cleanup(func() { All, superseded = all, old })
	before := open(t, "exercise safe 1 Ada")

	All = slices.Clone(All)
	e, err := Find("safe")
	if err != nil {
		t.Fatal(err)
	}
	superseded = append(slices.Clone(old), *e)
	e.Revision, e.shares = 99, []int64{33}

	for ref, share := range map[string]int64{
		"exercise safe 1 Ada": before.share, "exercise safe@1 1 Ada": before.share,
		"exercise safe@99 1 Ada": 33,
	} {
		if i := open(t, ref); i.share != share || i.Seed != before.Seed {
			t.Errorf("%s: share %d and seed %d, want %d and %d", ref, i.share, i.Seed, share, before.Seed)
		}
	}
}

func TestStudentNameLimitCountsCharactersNotBytes(t *testing.T) {
	for _, letter := range []string{"A", "ก", "𠮷"} {
		name := strings.Repeat(letter, maxStudent)
		if r, err := ParseRef("exercise safe 1 " + name); err != nil || r.Student != name {
			t.Errorf("%s: %v", letter, err)
		}
	}
}
