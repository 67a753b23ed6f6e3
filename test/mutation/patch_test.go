package mutation_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	defer cairntest.Clean()
	testenv.Run(m)
}

// root is the root of the module.
const root = "../.."

// edit replaces a text in a source file. The text must occur exactly once.
type edit struct{ file, old, new string }

// A bug is compiled into a copy of the program. The source tree is not modified.
type bug struct {
	name  string
	edits []edit
}

// overlay returns the result of writeOverlay for the patched sources.
func (b bug) overlay(t *testing.T) string {
	t.Helper()
	sources := map[string]string{}
	for _, e := range b.edits {
		original, err := filepath.Abs(filepath.Join(root, e.file))
		if err != nil {
			t.Fatal(err)
		}
		text := cmp.Or(sources[original], testfile.Text(t, original))
		if n := strings.Count(text, e.old); n != 1 {
			t.Fatalf("bug %q: %s contains this text %d times, not once: adapt the bug to the current code\n%s", b.name, e.file, n, e.old)
		}
		sources[original] = strings.Replace(text, e.old, e.new, 1)
	}
	return writeOverlay(t, sources)
}

// writeOverlay writes the sources that replace the files with the given absolute paths. It returns the file that tells
// `go build -overlay` where they are.
func writeOverlay(t *testing.T, sources map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	patched := map[string]string{}
	for original, text := range sources {
		patched[original] = filepath.Join(dir, fmt.Sprint(len(patched), "_", filepath.Base(original)))
		testfile.Write(t, patched[original], text)
	}
	list, err := json.Marshal(map[string]any{"Replace": patched})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "overlay.json")
	testfile.Write(t, path, string(list))
	return path
}

// Packages that bugs are built into.
const (
	simulator = "cairn/test/mutation/testdata/simulate"
	wholeNode = "cairn/cmd/cairn"
)

// build builds a program with the bug in it.
func (b bug) build(t *testing.T, program string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "program")
	testproc.Output(t, exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-overlay", b.overlay(t), "-o", path, program))
	return path
}

// The other tests run rarely, so this one keeps the bugs up to date with the code.
func TestInjectedBugsStillCompile(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	all := slices.Clone(simulatorBugs)
	for _, b := range faultyNodes {
		all = append(all, b.bug)
	}
	for _, b := range all {
		args := []string{"build", "-trimpath", "-overlay", b.overlay(t)}
		for _, e := range b.edits {
			args = append(args, "cairn/"+path.Dir(e.file))
		}
		if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil {
			t.Errorf("bug %q does not build: adapt it to the current code: %v\n%s", b.name, err, out)
		}
	}
}

// A missingRule is an edit that removes a rule, and the test that must then fail. The test is in the package of the
// edited file.
type missingRule struct {
	rule, test string
	edit
}

// checkRules checks that the edits still fit the code. If run is true, it also checks that their tests fail.
func checkRules(t *testing.T, rules []missingRule, run bool) {
	for _, m := range rules {
		t.Run(m.rule, func(t *testing.T) {
			overlay := bug{m.rule, []edit{m.edit}}.overlay(t)
			if !run {
				return
			}
			out, _ := exec.CommandContext(t.Context(), "go", "test", "-trimpath", "-vet=off", "-overlay",
				overlay, "-run", m.test, "cairn/"+path.Dir(m.file)).CombinedOutput()
			if !strings.Contains(string(out), "--- FAIL: ") {
				t.Errorf("%s does not fail:\n%s", m.test, out)
			}
		})
	}
}
