package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

func example(t *testing.T, name string) string {
	t.Helper()
	return testfile.Text(t, "../../docs/examples/"+name+".scenario")
}

// wantNear expects that a value is within four standard deviations of its mean.
func wantNear(t *testing.T, what string, got, mean, variance float64) {
	t.Helper()
	t.Logf("%s: %.4g, in theory %.4g ± %.2g", what, got, mean, math.Sqrt(variance))
	if math.Abs(got-mean) > 4*math.Sqrt(variance) {
		t.Errorf("%s is too far from the theory", what)
	}
}

// poisson returns the probability of exactly k events.
func poisson(k int, mean float64) float64 {
	logFactorial, _ := math.Lgamma(float64(k + 1))
	return math.Exp(float64(k)*math.Log(mean) - mean - logFactorial)
}

// erlang returns the probability that n blocks take at most the given number of block intervals.
func erlang(n int, intervals float64) float64 {
	p := 1.0
	for k := range n {
		p -= poisson(k, intervals)
	}
	return p
}

func TestTimeToConfirmHasErlangDistribution(t *testing.T) {
	testenv.SkipIfShort(t)
	const runs, interval = 100, 10
	table, points := swept(t, example(t, "confirmation"), runs, "confirmed _ deep=1,6")
	for i, depth := range []int{1, 6} {
		got := points[i].Numbers["payments.P.time_to_confirm_s"]
		if got.Runs != runs || got != points[i].Numbers["time_to_confirm_s"] {
			t.Errorf("depth %d: %+v, and of all payments %+v", depth, got, points[i].Numbers["time_to_confirm_s"])
		}
		wantNear(t, fmt.Sprint("mean at depth ", depth), got.Mean, float64(depth)*interval, float64(depth)*interval*interval/runs)
		for k, q := range quantiles {
			wantNear(t, fmt.Sprint("share below quantile at depth ", depth), erlang(depth, got.Quantiles[k]/interval), q, q*(1-q)/runs)
		}
	}
	if notes := table.Sections(points, []string{"time_to_confirm_s"})[0].Notes; len(notes) > 0 {
		t.Errorf("notes on runs that were long enough: %q", notes)
	}
}

// shopTheory returns the probabilities that a shop sees the given depth, and that it sees it and is cheated. Its side
// has the given share of the hash rate, in a cut of so many block intervals. After a tie, the next block decides.
func shopTheory(depth int, share, intervals float64) (sees, cheated float64) {
	const most = 60
	for own := range most {
		for other := range most {
			p, wins := poisson(own, share*intervals)*poisson(other, (1-share)*intervals), 0.0
			switch {
			case own > other:
				wins = 1
			case own == other:
				wins = share
			}
			if own >= depth {
				sees, cheated = sees+p, cheated+p*(1-wins)
			} else {
				sees += p * wins
			}
		}
	}
	return sees, cheated
}

func TestCheatedMatchesRaceOfTwoSides(t *testing.T) {
	testenv.SkipIfShort(t)
	const runs = 150
	_, points := swept(t, example(t, "shop"), runs, "confirmed _ deep=1,3,6")
	for i, depth := range []int{1, 3, 6} {
		got := points[i].Numbers["payments.P.cheated"]
		sees, cheated := shopTheory(depth, 0.3, 10)
		p, n := cheated/sees, float64(got.Runs)
		wantNear(t, fmt.Sprint("runs with a cell at depth ", depth), n, runs*sees, runs*sees*(1-sees))
		wantNear(t, fmt.Sprint("cheated at depth ", depth), got.Mean, p, p*(1-p)/n)
		if low, high := wilson(got.Mean, n); got.Low != low || got.High != high {
			t.Errorf("depth %d: %+v lacks Wilson's interval", depth, got)
		}
	}
}

// Only LATE is undecided at the end.
func TestSectionsWarnOfRunsThatEndTooEarly(t *testing.T) {
	const text = "nodes ann ben\nuntil 60s\nat 1s ann pays ben 1 as EARLY\nat 59s ann pays ben 1 as LATE\n"
	table, points := swept(t, text, 2)
	for name, warns := range map[string]bool{
		"time_to_confirm_s": true, "payments.LATE.time_to_confirm_s": true, "payments.LATE.cheated": true,
		"payments.EARLY.time_to_confirm_s": false, "payments.EARLY.cheated": false, "blocks": false,
	} {
		notes := strings.Join(table.Sections(points, []string{name})[0].Notes, " ")
		if (strings.Contains(notes, "In 2 of 2 runs") && strings.Contains(notes, "later `until`")) != warns {
			t.Errorf("%s: %q", name, notes)
		}
	}
	n := points[0].Numbers
	if n["payments_undecided"].Mean != 1 || n["payments_ruled_out"].Mean != 0 || n["payments.EARLY.cheated"].Runs != 2 {
		t.Errorf("%+v", n)
	}
}

func TestReadKeepsUserColumnThatIsResultOnlyInLaterVersions(t *testing.T) {
	for _, title := range []string{"time_to_confirm_s", "payments_undecided", "payments_ruled_out", "payments.P.cheated"} {
		for _, file := range []string{"0.3.0/race.csv", "0.4.0/race.csv"} {
			text := edit(saved(t, file), `^(0.*)$`, "$1,slow", "^(adversary.*)$", "$1,"+title)
			for _, text := range []string{text, strings.ReplaceAll(text, "cairn 0.4.0", "cairn 0.28.0")} {
				if table := read(t, text); slices.Contains(table.Numbers(), title) || written(t, table) != text {
					t.Errorf("%s with %s:\n%s", file, title, written(t, table))
				}
			}
		}
	}
}
