// Package cairntest holds the helpers of tests that run the program.
package cairntest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"testing"

	"cairn/cmd/internal/mmaphook"
	"cairn/test/testproc"
)

// workshop is the directory with the built program, or "" before the build.
var workshop string

var built = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "cairn-test-")
	if err != nil {
		return "", err
	}
	workshop = dir
	path := filepath.Join(dir, "cairn")
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	out, err := exec.Command("go", "build", "-trimpath", "-ldflags=-w", "-o", path, "cairn/cmd/cairn").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build: %w: %s", err, out)
	}
	return path, nil
})

// Program builds the program once for all tests of a package, unless Cairn's own tests name one with -program,
// and returns its absolute path. The package's TestMain calls Clean after the tests.
func Program(t testing.TB) string {
	t.Helper()
	path, err := filepath.Abs(testproc.Program)
	if testproc.Program == "" {
		path, err = built()
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Clean removes the program that Program built.
func Clean() {
	if workshop != "" {
		_ = os.RemoveAll(workshop)
	}
}

// reservations keeps the reservations of FreePort from being garbage collected.
var reservations sync.Map

// FreePort returns a loopback port that is currently free, and a different one in each call. No lab and no other caller
// gets that port while this process runs. Prefer port 0 unless a peer must know the port beforehand.
func FreePort(t testing.TB) string {
	t.Helper()
	r := testproc.Reserve(t, 1)
	reservations.Store(r.Port, r)
	return strconv.Itoa(r.Port)
}

// InstallMmapHook calls mmaphook.Install, which packages outside cmd cannot import.
func InstallMmapHook(before func(fd int)) { mmaphook.Install(before) }
