// Package cairntest holds the helpers of tests that run the program: it builds the program, runs commands and
// background processes, waits for conditions, and measures processes.
package cairntest

import (
	"bufio"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"cairn/cmd/internal/mmaphook"
	"cairn/lab"
)

// ProgramFlag is the value of -program.
var ProgramFlag = flag.String("program", "", "test this `FILE` instead of a program built from the sources")

// workshop is the directory with the built program, or "" before the build.
var workshop string

var built = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "cairn-test-")
	if err != nil {
		return "", err
	}
	workshop = dir
	path := filepath.Join(dir, "cairn")
	out, err := exec.Command("go", "build", "-trimpath", "-o", path, "cairn/cmd/cairn").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build: %w: %s", err, out)
	}
	return path, nil
})

// Program builds the program once for all tests of a package, unless -program names one, and returns its
// absolute path. The package's TestMain calls Clean after the tests.
func Program(t testing.TB) string {
	t.Helper()
	path, err := filepath.Abs(*ProgramFlag)
	if *ProgramFlag == "" {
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

// given contains all ports that FreePort has returned.
var given sync.Map

// FreePort returns a loopback port that is currently free, and a different one in each call.
func FreePort(t testing.TB) string {
	t.Helper()
	for {
		ports, err := lab.FreePorts(1)
		if err != nil {
			t.Fatal(err)
		}
		if _, taken := given.LoadOrStore(ports[0], true); !taken {
			return strconv.Itoa(ports[0])
		}
	}
}

// InstallMmapHook calls mmaphook.Install, which packages outside cmd cannot import.
func InstallMmapHook(before func(fd int)) { mmaphook.Install(before) }

// ReadFile returns the contents of a file, and ends the test if it cannot.
func ReadFile(t testing.TB, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// WriteFile writes a file, and ends the test if it cannot.
func WriteFile(t testing.TB, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Decode parses a text as one JSON value.
func Decode[T any](t testing.TB, text string) (v T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v in %q", err, text)
	}
	return v
}

// Cookie returns the RPC credentials of the node that runs in a data directory.
func Cookie(t testing.TB, dir string) (user, password string) {
	t.Helper()
	user, password, _ = strings.Cut(strings.TrimSpace(ReadFile(t, filepath.Join(dir, ".cookie"))), ":")
	return user, password
}

// Events yields the name and the data of each event in a node's event stream, until the stream ends.
func Events(stream io.Reader) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		name, lines := "", bufio.NewScanner(stream)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			if next, ok := strings.CutPrefix(lines.Text(), "event: "); ok {
				name = next
			}
			if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok && !yield(name, []byte(data)) {
				return
			}
		}
	}
}

// Median returns the middle value, or the greater of the two in the middle.
func Median[T cmp.Ordered](list []T) T { return slices.Sorted(slices.Values(list))[len(list)/2] }
