//go:build unix

package makefile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// goForRun is a fake go command. Its programs append their build tags to the file started, and exit with LAB_STATUS. It
// builds the simulator only after a program has started, so a make run that waits for the simulator fails.
const goForRun = `#!/bin/sh
case $1 in
build)
	for word; do
		case $before in
		-tags) tags=$word ;;
		-o) printf '#!/bin/sh\necho "$* [%s]" >>started; exit $LAB_STATUS\n' "$tags" >"$word.new"
			chmod +x "$word.new"; mv "$word.new" "$word" ;;
		esac
		before=$word
	done ;;
run)
	tries=0
	until [ -e started ]; do
		[ $((tries += 1)) -lt 3000 ] || exit 1
		sleep 0.02
	done
	[ -z "$SIMULATOR_ERROR" ] || { echo "$SIMULATOR_ERROR"; exit 1; }
	: >"$3" ;;
esac
`

func newRunTree(t *testing.T) tree {
	w := newTree(t)
	w.provide("cat", "chmod", "mv", "nice", "sleep", "touch")
	w.write(filepath.Join(w.path, "go"), goForRun)
	w.write(filepath.Join(w.dir, filepath.Dir(simulator), "doc.go"), "")
	return w
}

func (tr tree) read(name string) string {
	tr.Helper()
	text, err := os.ReadFile(filepath.Join(tr.dir, name))
	if err != nil {
		tr.Fatal(err)
	}
	return string(text)
}

func TestRunStartsLabBeforeBuildingSimulator(t *testing.T) {
	w := newRunTree(t)
	for range 2 {
		w.make("run")
		if program := w.read("bin/cairn"); !strings.Contains(program, "[simulator]") {
			t.Errorf("make run leaves a program without the simulator:\n%s", program)
		}
	}
	if got, want := w.read("started"), "lab up []\nlab up [simulator]\n"; got != want {
		t.Errorf("started:\n%swant:\n%s", got, want)
	}
}

func TestRunCompletesProgramAfterLabFails(t *testing.T) {
	w := newRunTree(t)
	if out, err := w.run("make", "run", "LAB_STATUS=1"); err == nil || !strings.Contains(w.read("bin/cairn"), "[simulator]") {
		t.Errorf("want a failure and the complete program, got %v\n%s", err, out)
	}
}

func TestRunReportsFailedBuildOfSimulator(t *testing.T) {
	w := newRunTree(t)
	if out, err := w.run("make", "run", "SIMULATOR_ERROR=disk-full"); err == nil || !strings.Contains(out, "disk-full") {
		t.Fatalf("want the error of the build, got %v\n%s", err, out)
	}
	if program, out, err := w.install(); err != nil || !strings.Contains(program, "[simulator]") {
		t.Errorf("make install does not complete the program: %v\n%s\n%s", err, program, out)
	}
}
