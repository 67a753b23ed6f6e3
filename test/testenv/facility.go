package testenv

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"
)

// strictVariable is the environment variable that turns the skips of Need into failures. make test-long sets it.
const strictVariable = "TEST_ALL_FACILITIES"

// Need ends the test if the probe of an optional facility has returned an error. The test is skipped, but fails under
// make test-long, which provides all facilities.
func Need(t testing.TB, facility string, probe error) {
	t.Helper()
	switch {
	case probe == nil:
	case os.Getenv(strictVariable) != "":
		t.Fatalf("make test-long needs %s: %v", facility, probe)
	default:
		t.Skipf("needs %s: %v", facility, probe)
	}
}

// SkipIfShort skips a test that is too slow for make test. make test-long runs it.
func SkipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("too slow for -short")
	}
}

// LacksAttribute is the attribute in which a skipped test names the facility that it lacks.
const LacksAttribute = "lacks"

// SkipWithout skips a test for lack of a facility that make test-long does not provide. test/testreport lists these.
func SkipWithout(t testing.TB, facility, detail string) {
	t.Helper()
	t.Attr(LacksAttribute, facility)
	t.Skipf("needs %s: %s", facility, detail)
}

// Root skips the test unless it runs as root.
func Root(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		SkipWithout(t, "root", "run it with sudo")
	}
}

// Probe runs a command that must succeed. Its error includes the command's output.
func Probe(c *exec.Cmd) error {
	out, err := c.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w %s", err, bytes.TrimSpace(out))
	}
	return nil
}

// A program is an optional program that tests run.
type program struct {
	probe func() error
	extra bool // whether it is too large for make test-long to install
}

// programs has a probe for each optional program. That a file exists proves nothing: macOS, Windows and version
// managers install placeholders that only print an error.
var programs = map[string]program{
	"awk":             {probe: once("awk", "BEGIN {}")},
	"bash":            {probe: once("bash", "-c", ":")},
	"curl":            {probe: once("curl", "--version")},
	"docker-compose":  {probe: once("docker-compose", "version"), extra: true},
	"git":             {probe: once("git", "--version")},
	"go":              {probe: once("go", "version")},
	"javac":           {probe: once("javac", "--release", "17", "-version"), extra: true},
	"make":            {probe: once("make", "--version")},
	"node":            {probe: once("node", "--version")},
	"promtool":        {probe: once("promtool", "--version")},
	"python3":         {probe: once("python3", "-S", "-c", "import hashlib")},
	"sh":              {probe: once("sh", "-c", ":")},
	"strace":          {probe: once("strace", "-o", os.DevNull, "true")},
	"systemd-analyze": {probe: once("systemd-analyze", "--version"), extra: true},
}

func once(name string, args ...string) func() error {
	return sync.OnceValue(func() error { return Probe(exec.Command(name, args...)) })
}

// Program ends the test, as Need does, unless an optional program works.
func Program(t testing.TB, name string) {
	t.Helper()
	p, known := programs[name]
	if !known {
		t.Fatalf("%s has no probe: add it to programs in test/testenv", name)
	}
	err := p.probe()
	if err != nil && p.extra {
		SkipWithout(t, name, err.Error())
	}
	Need(t, name, err)
}
