package cmdtest

import (
	"io"
	"strings"
	"testing"

	"cairn/test/testproc"
)

// RunOnTerminal runs the program on a terminal, against the fake node.
func (f *FakeNode) RunOnTerminal(t *testing.T, args ...string) Result {
	t.Helper()
	return RunOnTerminal(t, append([]string{"--data-dir", f.Dir}, args...)...)
}

// RunOnTerminal is like Run, but standard output is a terminal of 80 columns.
func RunOnTerminal(t *testing.T, args ...string) Result {
	t.Helper()
	keys, own, err := testproc.OpenPTY(80)
	if err != nil {
		t.Fatal(err)
	}
	defer keys.Close()
	shown := make(chan []byte, 1)
	go func() {
		text, _ := io.ReadAll(keys) // ends with an error when the program's side is closed
		shown <- text
	}()
	code, errs := execute(t, t.Context(), own, args)
	if err := own.Close(); err != nil {
		t.Fatal(err)
	}
	return Result{Code: code, Out: strings.ReplaceAll(string(<-shown), "\r\n", "\n"), Err: errs}
}
