package exercise

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// recorded returns the rows of the tables in testdata whose names match a pattern. The first cell of each row is its
// name, with the name of the file in front.
func recorded(t *testing.T, pattern string) (rows [][]string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	for _, file := range files {
		text := testfile.Text(t, file)
		for line := range strings.Lines(text) {
			if !strings.HasPrefix(line, "#") {
				rows = append(rows, strings.Split(filepath.Base(file)+"/"+strings.TrimSpace(line), "\t"))
			}
		}
	}
	return rows
}

// unpack decodes the run in a link.
func unpack[Run any](t *testing.T, link string) *Run {
	t.Helper()
	_, packed, _ := strings.Cut(link, "?run=")
	raw, err := base64.RawURLEncoding.DecodeString(packed)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	run := new(Run)
	if err := json.NewDecoder(z).Decode(run); err != nil {
		t.Fatal(err)
	}
	return run
}

// Links that students have handed in keep their marks in every later version. If this test fails, change the code, not
// the links. With -v, it also lists the links whose history has changed without changing the mark.
func TestSolutionsFromEarlierReleasesKeepTheirGrades(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for _, row := range recorded(t, "*.links") {
		name, want, link := row[0], Outcome(row[1]), row[2]
		if testing.Short() && want != Solved {
			continue // networks that stay cut take most of the time
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := unpack[Solution](t, link)
			r, err := Mark(s)
			if err != nil {
				t.Fatalf("the mark would change from %q to an error: %v", want, err)
			}
			if got, why := s.outcomeForResult(r); got != want {
				t.Errorf("the mark of %q would change from %q to %q: %s", s.Ref, want, got, cmp.Or(r.Why(), why))
			}
			if r.Hash != s.Hash {
				t.Log("the history has changed")
			}
		})
	}
}

func TestGradeExplainsWhyAttackFailed(t *testing.T) {
	want := map[string]string{
		"c85e8a79.links/undo-2-behind-1":            `COFFEE is ruled out" is not met: COFFEE was \d+ deep on \w+ at 30m0s$`,
		"c85e8a79.links/undo-2-published-too-early": `COFFEE is 2 deep on \w+" is not met: COFFEE was ruled out on \w+ at 30m0s$`,
	}
	for _, row := range recorded(t, "c85e8a79.links") {
		if pattern, found := want[row[0]]; found {
			s := unpack[Solution](t, row[2])
			if why := marks(t, s, false, "").Why(); !regexp.MustCompile(pattern).MatchString(why) {
				t.Errorf("%s: %s", row[0], why)
			}
			delete(want, row[0])
		}
	}
	if len(want) > 0 {
		t.Errorf("links are missing: %v", want)
	}
}

func TestEveryExerciseRevisionHasRecordedSolution(t *testing.T) {
	covered := map[string]bool{}
	for _, row := range recorded(t, "*.links") {
		s := unpack[Solution](t, row[2])
		e := open(t, s.Ref).Exercise
		covered[fmt.Sprint(e.Name, e.Revision, row[1])] = true
	}
	for _, e := range slices.Concat(All, superseded) {
		for _, outcome := range []string{"solved", "not solved"} {
			if !covered[fmt.Sprint(e.Name, e.Revision, outcome)] {
				t.Errorf("%s@%d: make a link in the page that is %s, and add it to testdata", e.Name, e.Revision, outcome)
			}
		}
	}
}

// frozen contains a hash of the first 200 instances of each revision. Add new revisions, but never change a value.
var frozen = map[string]string{
	"heal@1":    "1a506757454b4b7a",
	"undo-2@1":  "92686c4bd3a172dd",
	"undo-6@1":  "7f41ed1a9e9b5e5e",
	"safe@1":    "33e7452be5d53a64",
	"traitor@1": "d1a6a0c21f89094b",
	"traitor@2": "2685d155d7b59e69",
}

func TestPublishedExerciseRevisionsDoNotChange(t *testing.T) {
	for _, e := range slices.Concat(All, superseded) {
		name := fmt.Sprintf("%s@%d", e.Name, e.Revision)
		var instances []byte
		for try := range 200 {
			i := open(t, fmt.Sprintf("exercise %s %d Ada", name, try+1))
			instances = fmt.Appendln(instances, i.Seed, i.share, i.first, i.Start, i.Scenario.Text)
		}
		if got := fmt.Sprintf("%.8x", sha256.Sum256(instances)); got != frozen[name] {
			t.Errorf("%s has the hash %s instead of %q: a changed exercise needs a new revision (see superseded)", name, got, frozen[name])
		}
	}
}

// A shared link opens in every later version, with all of its actions. Its history may change, like that of any seed.
func TestShareLinksFromEarlierReleasesStillOpen(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, row := range recorded(t, "*.shares") {
		t.Run(row[0], func(t *testing.T) {
			run := unpack[struct {
				Scenario string
				Seed     uint64
				Acts     []sim.TimedEvent
				Until    int64
			}](t, row[1])
			live := begin(t, run.Scenario, run.Seed)
			for _, act := range run.Acts {
				pass(t, live, act.At)
				if err := live.Do(act.Text); err != nil {
					t.Errorf("%s: %v", act.Text, err)
				}
			}
			if err := live.Pass(run.Until); err != nil || live.Now() != run.Until {
				t.Errorf("the run stops at %d ms instead of %d ms: %v", live.Now(), run.Until, err)
			}
		})
	}
}

// begin starts the scenario or exercise that a link contains.
func begin(t *testing.T, text string, seed uint64) *sim.Live {
	t.Helper()
	if IsRef(text) {
		i := open(t, text)
		text, seed = i.Scenario.Text, i.Seed
	}
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	live, err := sim.NewLive(s, seed)
	if err != nil {
		t.Fatal(err)
	}
	return live
}

func pass(t *testing.T, live *sim.Live, until int64) {
	t.Helper()
	if err := live.Pass(until); err != nil {
		t.Fatal(err)
	}
}
