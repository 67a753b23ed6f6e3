// Package labtest runs the commands of cairn lab for tests and, on Linux, creates computers in network namespaces.
package labtest

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"testing"

	"cairn/lab/judge"
)

// Run runs a command whose exit code is a verdict, and returns its standard output.
func Run(t *testing.T, program string, args ...string) []byte {
	t.Helper()
	c := exec.CommandContext(t.Context(), program, args...)
	c.Env = append(os.Environ(), "HOME="+t.TempDir())
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	var exit *exec.ExitError
	if err != nil && (!errors.As(err, &exit) || exit.ExitCode() > judge.Unknown.ExitCode()) {
		t.Fatalf("%v: %v\n%s", args, err, stderr.String())
	}
	return out
}

// Report runs such a command with --json, and returns the judge's report.
func Report(t *testing.T, program string, args ...string) *judge.Report {
	t.Helper()
	out := Run(t, program, append(args, "--json")...)
	r := new(judge.Report)
	if err := json.Unmarshal(out, r); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return r
}
