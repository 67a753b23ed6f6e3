package windows

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	m.Run()
}

// command returns a command that runs the program, and kills it if it hangs.
func command(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	program := cairntest.Program(t)
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute) // not t.Context, because cleanups run commands too
	t.Cleanup(cancel)
	return exec.CommandContext(ctx, program, args...)
}

// run runs the program, which must succeed, and returns its standard output.
func run(t *testing.T, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	c := command(t, args...)
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("cairn %s: %v\n%s%s", strings.Join(args, " "), err, out, &stderr)
	}
	return string(out)
}

// wantFailure runs the program, which must fail and print the given advice.
func wantFailure(t *testing.T, advice string, args ...string) {
	t.Helper()
	if out, err := command(t, args...).CombinedOutput(); err == nil || !strings.Contains(string(out), advice) {
		t.Errorf("cairn %s: %v, want a failure with %q\n%s", strings.Join(args, " "), err, advice, out)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// tempDir is like t.TempDir, but does not fail the test if the folder remains: os.RemoveAll does not work under Wine 8.
func tempDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "cairn")
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}
