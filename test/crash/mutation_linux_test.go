//go:build linux && amd64

package crash_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"text/tabwriter"

	"cairn/test/testenv"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

var mutateFlag = flag.Bool("mutate", false, "apply known bugs to copies of the source tree, and report which tests detect them")

// suites lists the tests that are run against each mutation.
var suites = []struct{ name, args string }{
	{"kill", "./test/crash -run ^TestKillLoses -rounds 64"},
	{"failing calls", "./test/crash -run ^TestDiskErrors -faults 40"},
	{"store", "./store"},
	{"node", "./node"},
}

// This test applies each patch of testdata/mutations to a copy of the source tree. The kill test must detect every one
// of them. The report shows which other tests do.
func TestCrashTestsDetectMutations(t *testing.T) {
	bugs, err := filepath.Abs("testdata/mutations")
	if err != nil {
		t.Fatal(err)
	}
	list, err := filepath.Glob(filepath.Join(bugs, "*.patch"))
	if err != nil || len(list) == 0 {
		t.Fatalf("no bugs: %v", err)
	}
	testenv.Program(t, "git")
	root := filepath.Join(bugs, "../../../..")
	for _, bug := range list {
		c := exec.CommandContext(t.Context(), "git", "apply", "--check", bug)
		c.Dir = root
		c.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(root)) // an archive may be inside another repository
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%s no longer applies: add its bug to the code by hand, and save it with git diff\n%s", bug, out)
		}
	}
	if !*mutateFlag {
		t.Skip("the patches apply; testing them takes minutes: make mutation-store")
	}
	canTrace(t)
	runSuites(t, root, list)
}

func runSuites(t *testing.T, root string, bugs []string) {
	t.Helper()
	out := testpeer.Printed(t, "mutations.txt")
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, bug := range bugs {
		tree := copyTree(t, root, bug)
		for _, s := range suites {
			what, found := runSuite(t, tree, s.args)
			fmt.Fprintf(w, "%s\t%s\t%s\n", strings.TrimSuffix(filepath.Base(bug), ".patch"), s.name, what)
			if s.name == "kill" && !found {
				t.Errorf("%s is not found by the kill loop", bug)
			}
		}
	}
	_ = w.Flush()
}

// copyTree returns a copy of the source tree with a patch applied.
func copyTree(t *testing.T, root, bug string) string {
	t.Helper()
	tree := t.TempDir()
	for name := range strings.SplitSeq(strings.Trim(command(t, root, "git", "ls-files", "-z"), "\x00"), "\x00") {
		if err := copySparse(filepath.Join(tree, name), filepath.Join(root, name)); err != nil {
			t.Fatal(err)
		}
	}
	command(t, tree, "git", "apply", bug)
	return tree
}

func command(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	c := exec.CommandContext(t.Context(), name, args...)
	c.Dir = dir
	return strings.TrimSpace(testproc.Output(t, c))
}

// progress matches the lines that tests log while they pass.
var progress = regexp.MustCompile("^(killed while|call #|# calls in the workload|round #)")

// runSuite runs tests in a source tree, and returns their first failure.
func runSuite(t *testing.T, tree, args string) (what string, found bool) {
	t.Helper()
	c := exec.CommandContext(t.Context(), "go", append([]string{"test", "-count=1"}, strings.Fields(args)...)...)
	c.Dir = tree
	out, err := c.CombinedOutput()
	if err == nil {
		return "finds nothing", false
	}
	for line := range strings.Lines(string(out)) {
		if line = strings.TrimSpace(line); strings.Contains(line, "_test.go:") {
			_, said, _ := strings.Cut(line, ": ")
			said = numbers.ReplaceAllString(said, "#")
			if !progress.MatchString(said) {
				return "finds it: " + said[:min(len(said), 110)], true
			}
		}
	}
	t.Fatalf("go test %s: %v\n%s", args, err, testpeer.Tail(string(out)))
	return "", false
}
