//go:build unix

package makefile_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cairn/test/testenv"
)

func TestSimulatorIsRebuiltWhenASourceChanges(t *testing.T) {
	built := filepath.Join(t.TempDir(), "simulator.bin")
	future := time.Now().Add(time.Hour)
	if err := errors.Join(os.WriteFile(built, nil, 0o644), os.Chtimes(built, future, future)); err != nil {
		t.Fatal(err)
	}
	for changed, want := range map[string]bool{
		"lab/scenario/builtin/partition.scenario": true,
		"internal/spelling/spelling.go":           true,
		"cmd/cairnwasm/build/main.go":             true,
		"cmd/cairnwasm/exports.go":                true,
		"go.sum":                                  true,
		"store/keys.go":                           false,
	} {
		out := makeInRepository(t, "--dry-run", "--what-if", changed, built)
		if got := strings.Contains(out, "go run"); got != want {
			t.Errorf("after a change to %s: rebuilt: %v, want %v\n%s", changed, got, want, out)
		}
	}
}

func TestCleanRemovesProgramAndSimulator(t *testing.T) {
	w := newTree(t)
	w.write(filepath.Join(w.dir, simulator), "")
	w.make("clean")
	for _, name := range []string{"bin", simulator} {
		if _, err := os.Stat(filepath.Join(w.dir, name)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s is left: %v", name, err)
		}
	}
}

// The simulator's files have the build tag wasip1, so a plain go vet skips them.
func TestLintVetsTheSimulator(t *testing.T) {
	out := makeInRepository(t, "--dry-run", "lint")
	found := regexp.MustCompile(`(?m)^GOOS=wasip1 GOARCH=wasm .*go vet .* (\S+)$`).FindStringSubmatch(out)
	if found == nil {
		t.Fatalf("make lint vets nothing for wasip1:\n%s", out)
	}
	if _, err := os.Stat(filepath.Join(root, found[1], "exports.go")); err != nil {
		t.Errorf("make lint vets another package: %v", err)
	}
}

func TestVersionDependsOnlyOnTheCommit(t *testing.T) {
	testenv.Program(t, "git")
	w := newTree(t)
	w.provide("git")
	w.installGo()
	check := func(when, want string) {
		t.Helper()
		w.outdateProgram()
		if program, out, err := w.install(); err != nil || !strings.Contains(program, "main.version="+want+" ") {
			t.Errorf("%s: want version %s, but %q was installed, %v\n%s", when, want, program, err, out)
		}
	}
	w.git("-C .. init -q")
	w.git("-C .. commit -q --allow-empty -m outer")
	check("a source archive inside another repository", "1.2.3")

	w.git("init -q")
	w.git("add .")
	w.git("commit -q -m first")
	w.git("config core.abbrev 12")
	check("an untagged commit", "1.2.3-"+w.git("rev-parse HEAD")[:8])

	w.git("tag v1.2.3")
	check("the tagged commit", "1.2.3")

	w.git("commit -q --allow-empty -m second")
	w.write(filepath.Join(w.dir, "untracked.go"), "")
	check("a later commit with a new file", "1.2.3-"+w.git("rev-parse HEAD")[:8]+"-dirty")
}
