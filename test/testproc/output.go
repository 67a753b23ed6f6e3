package testproc

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Result is the output and exit code of a command.
type Result struct {
	Code     int
	Out, Err string
}

// Expect fails the test unless the run has this exit code and printed all these texts.
func (r Result) Expect(t testing.TB, code int, words ...string) {
	t.Helper()
	if r.Code != code {
		t.Errorf("exit code %d, want %d", r.Code, code)
	}
	for _, w := range words {
		if !strings.Contains(r.Out+r.Err, w) {
			t.Errorf("the output lacks %q", w)
		}
	}
	if t.Failed() {
		t.Fatalf("stdout:\n%s\nstderr:\n%s", r.Out, r.Err)
	}
}

// ExpectAbsent fails the test if the run printed one of these texts.
func (r Result) ExpectAbsent(t testing.TB, words ...string) {
	t.Helper()
	for _, w := range words {
		if strings.Contains(r.Out+r.Err, w) {
			t.Errorf("the output contains %q:\n%s%s", w, r.Out, r.Err)
		}
	}
}

// ExpectEscaped fails the test if text from peers is printed without escaping.
func (r Result) ExpectEscaped(t testing.TB) {
	t.Helper()
	r.ExpectAbsent(t, "\x1b", "\u202e")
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
	user, password, _ = strings.Cut(strings.TrimSpace(readFile(t, filepath.Join(dir, ".cookie"))), ":")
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

// readFile repeats testfile.Text, whose flag must not reach the importers of cairntest.
func readFile(t testing.TB, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}
