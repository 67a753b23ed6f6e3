package lab_test

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testenv"
	"cairn/internal/testproc"
	"cairn/lab/judge"
	"cairn/test/lab/labtest"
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

// This test runs short scenarios with real processes, disks and connections. The judge's rules must always hold. A
// scenario's expectations depend on chance, so it may run twice.
func TestScenariosPassOnRealNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in real time")
	}
	files, err := filepath.Glob("testdata/*.scenario")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".scenario"), func(t *testing.T) {
			t.Parallel()
			if r := play(t, file); r.Verdict != judge.Pass {
				t.Log("running it again")
				if r = play(t, file); r.Verdict != judge.Pass {
					t.Errorf("%s twice", r.Verdict)
				}
			}
		})
	}
}

// play runs a scenario once, and ends the test if a rule is violated.
func play(t *testing.T, file string) *judge.Report {
	t.Helper()
	r := labtest.Report(t, cairntest.Program(t), "lab", "run", file, "--dir", filepath.Join(t.TempDir(), "lab"))
	for _, c := range r.Checks {
		if c.Verdict != judge.Pass {
			t.Logf("%s: %s: %s", c.Verdict, c.Name, c.Detail)
		}
	}
	for _, c := range r.Checks {
		if c.Verdict == judge.Fail && strings.HasPrefix(c.Name, "rule: ") {
			t.Fatal("a rule is violated")
		}
	}
	return r
}
