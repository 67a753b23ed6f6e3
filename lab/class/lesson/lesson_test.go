package lesson

import (
	"math"
	"testing"
)

// failingStep returns the first step whose Holds is false with the given seed, or −1.
func failingStep(t *testing.T, c *Chapter, seed uint64) int {
	t.Helper()
	r, err := start(&c.Script, seed)
	for ; err == nil; err = r.Play() {
		if holds := c.Steps[r.Step].Holds; holds != nil && !holds(r) {
			return r.Step
		}
		if r.Last() {
			return -1
		}
	}
	t.Fatalf("seed %d: %v", seed, err)
	return 0
}

// A change of the simulator can change what a seed gives. The failure names a seed to use instead.
func TestSeedsGiveWhatTheChaptersSay(t *testing.T) {
	for _, c := range Chapters {
		if len(c.Steps) == 0 {
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			step := failingStep(t, c, c.Seed)
			if step < 0 {
				return
			}
			for seed := range uint64(1000) {
				if failingStep(t, c, seed) < 0 {
					t.Fatalf("step %d does not hold with the seed %d: use the seed %d", step, c.Seed, seed)
				}
			}
			t.Fatalf("step %d does not hold with the seed %d, and no seed below 1000 suits", step, c.Seed)
		})
	}
}

func TestAdvanceEndsAStepAtTheSameTimeAtAnySpeed(t *testing.T) {
	var hashes [2]string
	var ends [2]int64
	for i, interval := range []int64{7, math.MaxInt32} {
		r, err := Start(Split, 0, 1)
		for err == nil && !(r.Last() && r.Waiting) {
			if r.Waiting {
				err = r.Next()
			} else {
				err = r.Advance(r.Now() + interval)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
		hashes[i], ends[i] = r.Hash(), r.Now()
	}
	if hashes[0] != hashes[1] || ends[0] != ends[1] {
		t.Errorf("the runs end at %v ms with the histories %v", ends, hashes)
	}
}

func TestUndoCanBeWonInThreeAttempts(t *testing.T) {
	for student := range uint64(3) {
		if o, err := Attack(Undo, student, int(1+student%3)); err != nil || !o.Won {
			t.Errorf("student %d: the outcome is %+v, error %v", student, o, err)
		}
	}
}

// Undo says that about two attacks in ten win, and Six that fewer than one does.
func TestAttacksWinAsOftenAsTheChaptersSay(t *testing.T) {
	if testing.Short() {
		t.Skip("runs 200 attacks")
	}
	const attempts = 100
	for c, want := range map[*Chapter][2]int{Undo: {13, 28}, Six: {1, 9}} {
		wins := 0
		for attempt := range attempts {
			o, err := Attack(c, 0, 4+attempt)
			if err != nil {
				t.Fatal(err)
			}
			if o.Won {
				wins++
			}
		}
		t.Logf("%s: %d of %d", c.Name, wins, attempts)
		if wins < want[0] || wins > want[1] {
			t.Errorf("%s: %d of %d attacks won, want %d to %d", c.Name, wins, attempts, want[0], want[1])
		}
	}
}

func TestSafeDepthIsAChoiceForEveryShare(t *testing.T) {
	for student, want := range []int{4, 5, 6, 7, 8} {
		if got := SafeDepth(uint64(student)); got != want {
			t.Errorf("with %d %%, the safe depth is %d, want %d", Share(uint64(student)), got, want)
		}
	}
}

func TestRacesScoreEveryAttack(t *testing.T) {
	const depth = 2
	trial, err := Races(4, depth)
	if err != nil {
		t.Fatal(err)
	}
	wins := 0
	for _, s := range trial.Races {
		if s.Undone {
			wins++
		}
		if s.Undone != (s.Attacker > s.Public && s.Public >= depth) {
			t.Errorf("the score %+v does not explain the result", s)
		}
	}
	if len(trial.Races) != races || wins != trial.Wins || math.Abs(float64(wins)-races*trial.Risk) > 13 {
		t.Errorf("%d of %d races were won, Wins is %d, and the risk is %v", wins, len(trial.Races), trial.Wins, trial.Risk)
	}
}
