package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

// check runs another program, and returns its output. It skips the test if the program does not work.
func check(t *testing.T, program string, args ...string) string {
	t.Helper()
	testenv.Program(t, program)
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, out)
	}
	return string(out)
}

func TestServicePassesSystemd(t *testing.T) {
	text := testfile.Text(t, "../docs/cairn.service")
	unit := filepath.Join(t.TempDir(), "cairn.service")
	installed := strings.Replace(text, "\nExecStart=cairn ", "\nExecStart=true ", 1) // systemd checks that the program exists
	if err := os.WriteFile(unit, []byte(installed), 0o644); err != nil {
		t.Fatal(err)
	}
	if out := check(t, "systemd-analyze", "verify", unit); strings.Contains(out, "cairn.service") { // an unknown key is only a warning
		t.Error(out)
	}
	if !strings.Contains(check(t, "systemd-analyze", "--help"), "--offline") {
		testenv.SkipWithout(t, "systemd-analyze", "before version 250, it cannot rate the security of a file")
	}
	check(t, "systemd-analyze", "security", "--offline=true", "--threshold=25", unit) // an exposure of 2.5 out of 10
}

func TestComposeFilePassesCompose(t *testing.T) {
	if out := check(t, "docker-compose", "-f", "compose.yaml", "config", "--quiet"); out != "" {
		t.Error(out)
	}
}
