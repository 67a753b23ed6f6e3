package mutation_test

import (
	"cmp"
	"encoding/json"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testenv"
	"cairn/internal/testfile"
	"cairn/internal/testproc"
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

// overlay writes the patched sources, and the file that tells `go build -overlay` where they are.
func (b bug) overlay(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	patched := map[string]string{}
	for _, e := range b.edits {
		original, err := filepath.Abs(filepath.Join(root, e.file))
		if err != nil {
			t.Fatal(err)
		}
		text := testfile.Text(t, cmp.Or(patched[original], original))
		if n := strings.Count(text, e.old); n != 1 {
			t.Fatalf("bug %q: %s contains this text %d times, not once: adapt the bug to the current code\n%s", b.name, e.file, n, e.old)
		}
		patched[original] = filepath.Join(dir, strings.ReplaceAll(e.file, "/", "_"))
		testfile.Write(t, patched[original], strings.Replace(text, e.old, e.new, 1))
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
