//go:build unix

package makefile_test

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

// newTreeForSteps returns a tree whose PATH has the programs that tools/scripts/steps.sh needs.
func newTreeForSteps(t *testing.T) tree {
	t.Helper()
	w := newTree(t)
	w.provide("cat", "grep", "mktemp", "tail", "tee")
	w.write(filepath.Join(w.path, "nice"), "#!/bin/sh\nshift 2\nexec \"$@\"\n") // the real one would let other tests starve the steps
	return w
}

func TestStepsContinueAfterFailure(t *testing.T) {
	for _, option := range []string{"--with", "--beside"} {
		t.Run(option, func(t *testing.T) { checkStepsContinue(t, option) })
	}
}

func checkStepsContinue(t *testing.T, option string) {
	for _, failing := range []string{"none", "first", "second", "aside"} {
		w := newTreeForSteps(t)
		w.write(filepath.Join(w.dir, "Makefile"), "first second third aside last:\n\t@echo output of $@; [ $@ != "+failing+" ]\n")
		out, err := w.run("tools/scripts/steps.sh", "first", "second", "third", option, "aside", "last")
		if (err == nil) != (failing == "none") {
			t.Errorf("failing step %s: the result is %v\n%s", failing, err, out)
		}
		_, table, _ := strings.Cut(out, "\nstep ")
		for _, step := range []string{"first", "second", "third", "aside", "last"} {
			result := "ok"
			if step == failing {
				result = "FAILED"
			}
			row := regexp.MustCompile(`(?m)^` + step + ` +` + result + ` +\d+ s +\d+ s$`)
			if !row.MatchString(table) || !strings.Contains(out, "output of "+step) {
				t.Errorf("failing step %s: want the output of %s, and the result %s\n%s", failing, step, result, out)
			}
		}
	}
}

func TestStepsContinueAfterKilledStep(t *testing.T) {
	w := newTreeForSteps(t)
	w.write(filepath.Join(w.dir, "Makefile"), "killed:\n\t@kill -KILL $$PPID\nlast:\n")
	out, err := w.run("tools/scripts/steps.sh", "killed", "last")
	if err == nil || !regexp.MustCompile(`(?m)^killed +FAILED .*\nlast +ok `).MatchString(out) {
		t.Errorf("the result is %v\n%s", err, out)
	}
}

// The step in the foreground ends only after the test has read the other one's failure.
func TestStepsPrintBackgroundFailureAtOnce(t *testing.T) {
	w := newTreeForSteps(t)
	w.write(filepath.Join(w.dir, "Makefile"), "first:\nslow:\n\t@read -r line\naside:\n\t@echo its finding; false\n")
	ctx, cancel := context.WithTimeout(t.Context(), testproc.Patience)
	defer cancel()
	c := w.command("tools/scripts/steps.sh", "first", "slow", "--beside", "aside")
	input, errIn := c.StdinPipe()
	output, errOut := c.StdoutPipe()
	if err := errors.Join(errIn, errOut, c.Start()); err != nil {
		t.Fatal(err)
	}
	context.AfterFunc(ctx, func() { _ = input.Close() })
	isPrinted := false
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if lines.Text() == "its finding" {
			isPrinted = ctx.Err() == nil
			cancel()
		}
	}
	if err := c.Wait(); err == nil || !isPrinted {
		t.Errorf("the result is %v; the finding was printed in time: %v", err, isPrinted)
	}
}

// testedPackages builds targets with a go command that lists the given packages, and returns those that it had to test.
func (tr tree) testedPackages(packages []string, targets ...string) []string {
	tr.Helper()
	tr.write(filepath.Join(tr.path, "go"), `#!/bin/sh
[ "$*" != 'list ./...' ] || printf '%s\n' `+strings.Join(packages, " ")+`
[ "$1" != test ] || echo "$*" >>tested
`)
	for _, target := range targets {
		tr.make(target)
	}
	tested := strings.Fields(testfile.Text(tr, tr.dir, "tested"))
	tested = slices.DeleteFunc(tested, func(word string) bool { return !strings.HasPrefix(word, "cairn/") })
	return slices.Sorted(slices.Values(tested))
}

// somePackages has a package of each kind that the Makefile distinguishes, in order.
var somePackages = []string{
	"cairn/chain", "cairn/cmd/cairn", "cairn/cmd/cairnwasm", "cairn/cmd/internal/tui", "cairn/daemon", "cairn/internal/new",
	"cairn/lab", "cairn/lab/sim", "cairn/test/lab",
}

func TestShortTestsCoverEachUnitPackageWithOnlyGo(t *testing.T) {
	w := newTreeForSteps(t)
	want := slices.DeleteFunc(slices.Clone(somePackages), func(name string) bool { return name == "cairn/test/lab" })
	if got := w.testedPackages(somePackages, "test"); !slices.Equal(got, want) {
		t.Errorf("make test tests %v, want %v", got, want)
	}
	if !strings.Contains(testfile.Text(t, w.dir, "tested"), " ./test/cli ") {
		t.Error("make test runs no real nodes")
	}
}

// leftToLongTests matches the packages outside cmd whose tests run other programs. test/README.md names them.
var leftToLongTests = regexp.MustCompile(`^cairn/(lab/class/course|packaging|rpc/metrics|test)(/|$)`)

func TestCheckCoversEachUnitPackageOnce(t *testing.T) {
	packages := realPackages(t)
	tested := newTreeForSteps(t).testedPackages(packages, "check-commands", "check-unit")
	runs := map[string]int{}
	for _, name := range tested {
		runs[name]++
	}
	for _, name := range packages {
		want := 1
		if leftToLongTests.MatchString(name) {
			want = 0
		}
		if runs[name] != want {
			t.Errorf("make check tests %s %d times, want %d", name, runs[name], want)
		}
	}
}

// realPackages returns the packages of the repository.
func realPackages(t *testing.T) []string {
	t.Helper()
	c := exec.CommandContext(t.Context(), "go", "list", "./...")
	c.Dir = root
	out, err := c.Output()
	packages := strings.Fields(string(out))
	if err != nil || !slices.Contains(packages, "cairn/cmd/cairn") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	return packages
}

func TestPortableTestsCoverEachPackageWithOnlyGo(t *testing.T) {
	if got := newTreeForSteps(t).testedPackages(somePackages, "test-portable"); !slices.Equal(got, somePackages) {
		t.Errorf("make test-portable tests %v, want %v", got, somePackages)
	}
}

// The output of go test passes through another program, which must not hide a failure.
func TestPageIsLintedAgainAfterFailureChangeOrDeletion(t *testing.T) {
	w := newTreeForSteps(t)
	w.provide("mkdir", "mv", "touch")
	w.write(filepath.Join(w.dir, "tools", "scripts", "require.sh"), "#!/bin/sh\n")
	source, terms := filepath.Join(w.dir, "web", "src", "a.ts"), filepath.Join(w.dir, "lab", "terms", "terms.json")
	w.write(source, "")
	w.write(terms, "")
	lints := func(exitCode string) bool {
		w.write(filepath.Join(w.path, "npm"), "#!/bin/sh\necho linted\nexit "+exitCode+"\n")
		out, _ := w.run("make", "web-lint")
		return strings.Contains(out, "linted")
	}
	if !lints("1") || !lints("0") {
		t.Fatal("the linters do not run until they pass")
	}
	// File times can be coarser than the time between two commands.
	future := time.Now().Add(time.Hour)
	for _, changed := range []string{source, terms, filepath.Dir(source)} { // a deletion changes the folder
		if err := os.Chtimes(filepath.Join(w.dir, "bin", "web-lint.passed"), future, future); err != nil {
			t.Fatal(err)
		}
		if lints("0") {
			t.Error("the linters run without a change")
		}
		if err := os.Chtimes(changed, future, future.Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		if !lints("0") {
			t.Errorf("the linters ignore a change of %s", changed)
		}
		if err := os.Chtimes(changed, future, future); err != nil {
			t.Fatal(err)
		}
	}
}

func TestShortTestsFailIfGoTestFails(t *testing.T) {
	w := newTreeForSteps(t)
	w.write(filepath.Join(w.path, "go"), "#!/bin/sh\n[ \"$1\" != test ]\n")
	for _, step := range []string{"short-unit", "short-system"} {
		if out, err := w.run("make", step); err == nil {
			t.Errorf("%s passes:\n%s", step, out)
		}
	}
}

func TestLongTestsCoverEachShortenedPackageOnce(t *testing.T) {
	w := newTreeForSteps(t)
	w.write(filepath.Join(w.dir, "tools", "scripts", "require.sh"), "#!/bin/sh\n")
	for folder, text := range map[string]string{
		"chain": "testing.Short()", "lab/sim": "testing.Short()", "cmd/cairnwasm": "testenv.Need(t)", "cmd/cairn": "testenv.SkipIfShort(t)",
		"cmd/internal/query": "t.Skip()", "test/cli": "testing.Short()", "wallet": "", "node": "filepath.SkipDir", "test/docs": "",
	} {
		w.write(filepath.Join(w.dir, folder, "some_test.go"), text)
	}
	targets := []string{"e2e", "test-plain", "test-pure", "race"}
	want := slices.Sorted(slices.Values(append([]string{"cairn/cmd/internal/query", "cairn/test/cli"}, somePackages...)))
	withComplete := append(slices.Clone(want), "cairn/node", "cairn/wallet", "cairn/test/docs")
	if got := w.testedPackages(withComplete, targets...); !slices.Equal(got, want) {
		t.Errorf("%v test %v, want %v", targets, got, want)
	}
}

// No list in test/steps.mk names the package internal/new.
func TestRaceCoversEachPackageThatIsNoException(t *testing.T) {
	w := newTreeForSteps(t)
	w.write(filepath.Join(w.dir, "tools", "scripts", "require.sh"), "#!/bin/sh\n")
	want := []string{"cairn/cmd/internal/tui", "cairn/daemon", "cairn/internal/new", "cairn/lab"}
	if got := w.testedPackages(somePackages, "race"); !slices.Equal(got, want) {
		t.Errorf("make race tests %v, want %v", got, want)
	}
}

func TestContributingNamesEveryStepAndListOfRareTargets(t *testing.T) {
	guide := testfile.Text(t, root, "test/README.md")
	for _, word := range strings.Fields(makeInRepository(t, "--dry-run", "--old-file=go", "test", "check", "test-long")) {
		if regexp.MustCompile(`^[a-z][a-z0-9-]*$`).MatchString(word) && !strings.Contains(guide, "`"+word+"`") {
			t.Errorf("test/README.md does not name the step %s", word)
		}
	}
	for _, list := range []string{"help-checks", "help-measure"} {
		if !strings.Contains(guide, "`make "+list+"`") {
			t.Errorf("test/README.md does not name make %s", list)
		}
		if !strings.Contains(makeInRepository(t, list), "\n  make ") {
			t.Errorf("make %s lists nothing", list)
		}
	}
}

func TestWorkflowRunsEachLongStepOnce(t *testing.T) {
	_, line, _ := strings.Cut(makeInRepository(t, "--dry-run", "--old-file=go", "test-long"), " prepare ")
	want := strings.Fields(strings.Replace(line, "--beside", "", 1))
	var got []string
	workflow := testfile.Text(t, root, ".github/workflows/ci.yml")
	for _, found := range regexp.MustCompile(`(?m)^ +steps: (.+)$`).FindAllStringSubmatch(workflow, -1) {
		got = append(got, strings.Fields(found[1])...)
	}
	slices.Sort(got)
	slices.Sort(want)
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("the jobs run %v, but make test-long runs %v", got, want)
	}
}

// A test that make race skips would otherwise run nowhere.
func TestPlainStepRunsEachTestThatRaceSkips(t *testing.T) {
	commands := makeInRepository(t, "--dry-run", "race", "test-plain")
	skipped := regexp.MustCompile(`-skip ('\^Test\((.*)\)\$')`).FindStringSubmatch(commands)
	if skipped == nil {
		t.Fatalf("make race skips no tests:\n%s", commands)
	}
	_, folders, _ := strings.Cut(commands, "-run "+skipped[1])
	folders, _, _ = strings.Cut(folders, "\n")
	var sources strings.Builder
	for _, folder := range strings.Fields(folders) {
		files, _ := filepath.Glob(filepath.Join(root, folder, "*_test.go"))
		for _, file := range files {
			sources.WriteString(testfile.Text(t, file))
		}
	}
	for name := range strings.SplitSeq(skipped[2], "|") {
		if !strings.Contains(sources.String(), "\nfunc Test"+name+"(") {
			t.Errorf("Test%s is in none of the folders%s", name, folders)
		}
	}
}
