package lab_test

import (
	"context"
	"encoding/json"
	"flag"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/lab/judge"
	"cairn/test/lab/labtest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	flag.Parse()
	if err := flag.Set("test.parallel", "3"); err != nil { // scenarios mostly wait
		panic(err)
	}
	defer cairntest.Clean()
	testenv.Run(m)
}

// eachScenario runs a parallel subtest for each scenario in testdata.
func eachScenario(t *testing.T, test func(t *testing.T, file string)) {
	files, err := filepath.Glob("testdata/*.scenario")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".scenario"), func(t *testing.T) {
			t.Parallel()
			test(t, file)
		})
	}
}

// Whether a deadline is met depends on the miners' luck, which only the simulator takes from a seed.
func TestScenariosMeetDeadlinesInSimulator(t *testing.T) {
	eachScenario(t, func(t *testing.T, file string) {
		testproc.Output(t, testproc.Command(t.Context(), t.TempDir(), cairntest.Program(t), "sim", "run", file, "--seeds", "1..5"))
	})
}

// never is a deadline that no test reaches.
const never = "1h"

var (
	deadline = regexp.MustCompile(`(?m)^(until +|expect +by +)\w+`)
	// The judge decides on agreement only at the end of a period, so the test waits for one tip instead.
	agreement = regexp.MustCompile(`(?m)^expect .*all agree$`)
)

// withoutDeadlines writes a copy of a scenario that gives its expectations any time, and returns its path.
func withoutDeadlines(t *testing.T, file string) string {
	text := deadline.ReplaceAllString(testfile.Text(t, file), "${1}"+never)
	path := filepath.Join(t.TempDir(), filepath.Base(file))
	testfile.Write(t, path, agreement.ReplaceAllString(text, ""))
	return path
}

// awaited returns the checks that pass once something has happened: the effect of a fault, or an expected state.
func awaited(r *judge.Report) (checks []judge.Check) {
	for _, c := range r.Checks {
		if isAboutInterruptedPayment(r, c) {
			continue
		}
		if strings.HasPrefix(c.Name, "fault: ") || strings.Contains(c.Name, " "+never) {
			checks = append(checks, c)
		}
	}
	return checks
}

// killedAt has the time, in milliseconds, at which killed.scenario kills the node of each of its payments.
var killedAt = map[string]int64{"FIRST": 1600, "SECOND": 10600}

// isAboutInterruptedPayment reports whether a check concerns a payment whose node was killed before it had answered,
// which can happen on a busy computer. A payment that failed before the kill has no such excuse.
func isAboutInterruptedPayment(r *judge.Report, c judge.Check) bool {
	return slices.ContainsFunc(r.Idle, func(e judge.IdleEvent) bool {
		_, payment, _ := strings.Cut(e.Event, " as ")
		kill, isKilled := killedAt[payment]
		return isKilled && e.At >= kill && strings.Contains(c.Name, payment)
	})
}

// This test runs the scenarios with real processes, disks and connections, until all that they expect has happened and
// the nodes agree. The judge's rules must hold.
func TestScenariosPassOnRealNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in real time")
	}
	eachScenario(t, func(t *testing.T, file string) {
		l := runningLab{t, filepath.Join(t.TempDir(), "lab")}
		run := testproc.Background(t, l.command("run", withoutDeadlines(t, file), "--dir", l.dir))
		run.Until("the scenario has its result", l.isDecided)
		run.Until("all nodes have the same tip", l.hasOneTip)
		testproc.Output(t, l.command("down", "--dir", l.dir))
		run.Wait()
		r := labtest.Report(t, cairntest.Program(t), "lab", "judge", l.dir)
		for _, c := range r.Checks {
			mustPass := slices.Contains(awaited(r), c) || strings.HasPrefix(c.Name, "rule: ")
			if c.Verdict == judge.Fail || mustPass && c.Verdict != judge.Pass {
				t.Errorf("%s: %s: %s", c.Verdict, c.Name, c.Detail)
			}
		}
	})
}

type runningLab struct {
	t   *testing.T
	dir string
}

func (l runningLab) command(args ...string) *exec.Cmd {
	return testproc.Command(context.Background(), filepath.Dir(l.dir), cairntest.Program(l.t), append([]string{"lab"}, args...)...)
}

// ask decodes the output of a command, and returns false if it has none, as while the lab starts.
func (l runningLab) ask(result any, args ...string) bool {
	time.Sleep(time.Second) // each call reads all histories, so the usual polling would take a whole core
	return json.Unmarshal([]byte(testproc.Try(l.t, l.command(append(args, "--json")...)).Out), result) == nil
}

// isDecided reports whether all awaited checks have their verdict.
func (l runningLab) isDecided() bool {
	var r judge.Report
	if !l.ask(&r, "judge", l.dir) {
		return false
	}
	checks := awaited(&r)
	return len(checks) > 0 && !slices.ContainsFunc(checks, func(c judge.Check) bool { return c.Verdict == judge.Open })
}

func (l runningLab) hasOneTip() bool {
	var status struct{ Nodes []struct{ Tip, Error string } }
	if !l.ask(&status, "status", "--dir", l.dir) {
		return false
	}
	distinct := slices.Compact(status.Nodes)
	return len(distinct) == 1 && distinct[0].Error == ""
}
