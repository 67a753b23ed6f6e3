package makefile_test

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// goForProgress is a fake go command, whose build names PACKAGES packages if it has -v. It then waits until the file
// shown contains the text AWAIT, prints ERROR, and exits with STATUS. Its list has 5 stale packages.
const goForProgress = `#!/bin/sh
case $1 in
list)
	: >listed
	printf 'x\nx\nx\nx\nx\n' ;;
build)
	i=0
	while [ "$2" = -v ] && [ $((i += 1)) -le "$PACKAGES" ]; do echo example.com/p$i >&2; done
	until [ -z "$AWAIT" ] || grep -qF "$AWAIT" shown; do
		[ $((i += 1)) -lt 3000 ] || exit 99
		sleep 0.02
	done
	printf "$ERROR" >&2
	exit "${STATUS-0}" ;;
esac
`

const compilerError = "# cairn/chain\nchain/a.go:1:2: too many values\n\thave (a\\\\b)\n"

func newProgressTree(t *testing.T) tree {
	w := newTree(t)
	w.provide("grep", "script", "sleep")
	w.write(filepath.Join(w.path, "go"), goForProgress)
	return w
}

// buildInTerminal runs build.sh with some variables, and returns what the terminal has received, and the exit code.
func (tr tree) buildInTerminal(variables string) (shown string, code int) {
	out, err := tr.run("script", "--quiet", "--return", "--flush", "--command", variables+" bash tools/scripts/build.sh bin/cairn", "shown")
	return strings.ReplaceAll(out, "\r\n", "\n"), tr.exitCode(err)
}

func (tr tree) exitCode(err error) int {
	tr.Helper()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	if err != nil {
		tr.Fatal(err)
	}
	return 0
}

// screen returns the text that remains visible after a terminal has received some output.
func screen(output string) string {
	lines := strings.Split(output, "\n")
	for i, line := range lines {
		visible := ""
		for part := range strings.SplitSeq(line, "\r") {
			visible = part + visible[min(len(part), len(visible)):]
		}
		lines[i] = strings.TrimRight(visible, " ")
	}
	return strings.Join(lines, "\n")
}

func TestBuildShowsProgressWhileCompiling(t *testing.T) {
	shown, code := newProgressTree(t).buildInTerminal("PACKAGES=27 AWAIT='package 27 of about 27'")
	for _, want := range []string{"\rcompiling package 1\r", "\rcompiling package 20 of about 25\r"} {
		if !strings.Contains(shown, want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	if code != 0 || screen(shown) != "" {
		t.Errorf("exit code %d, and the terminal has received %q", code, shown)
	}
}

func TestBuildKeepsErrorsAndExitCode(t *testing.T) {
	w, variables := newProgressTree(t), "PACKAGES=22 STATUS=3 ERROR='"+compilerError+"'"
	want := strings.ReplaceAll(compilerError, `\\`, `\`)
	if shown, code := w.buildInTerminal(variables); code != 3 || screen(shown) != want {
		t.Errorf("in a terminal: exit code %d and %q", code, shown)
	}
	if out, err := w.run("bash", "-c", variables+" bash tools/scripts/build.sh bin/cairn"); w.exitCode(err) != 3 || out != want {
		t.Errorf("in a pipe: %v and %q", err, out)
	}
}

func TestBuildWithNothingToDoIsSilentAndCountsNothing(t *testing.T) {
	w := newProgressTree(t)
	shown, code := w.buildInTerminal("PACKAGES=0")
	if listed, _ := filepath.Glob(filepath.Join(w.dir, "listed")); shown != "" || code != 0 || listed != nil {
		t.Errorf("exit code %d, output %q, and the traces of go list are %v", code, shown, listed)
	}
}
