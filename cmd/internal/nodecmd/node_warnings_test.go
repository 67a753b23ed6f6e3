package nodecmd

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/noderun"
)

// openTestLogs returns a node with logs in the given format, and what it writes to standard error after its first
// record, which the time zone may precede.
func openTestLogs(t *testing.T, format string) (*foreground, *noderun.Logs, *bytes.Buffer) {
	t.Helper()
	o, cmd, out := new(foreground), &cobra.Command{}, new(bytes.Buffer)
	cmd.SetErr(out)
	logs := o.openLogs(cmdutil.NewEnv(cmd), settings{isLogJSON: format == "json"})
	logs.Node().Info("first")
	out.Reset()
	return o, logs, out
}

func TestStartWarningsAreTheSameInBothLogFormats(t *testing.T) {
	for _, format := range []string{"text", "json"} {
		o, logs, out := openTestLogs(t, format)
		logs.Node().Info("opened")
		logs.Node().Warn("a file is damaged", "copy", "x", "err", errors.New("too short"))
		o.warnings.take()
		logs.Node().Warn("too late")
		want := []string{"a file is damaged (copy: x; too short)"}
		if got := o.warnings.take(); !slices.Equal(got, want) || strings.Count(out.String(), "\n") != 3 {
			t.Errorf("%s: %q; the log has %q", format, got, out)
		}
	}
}

// Text from peers is also escaped in logs, in both formats.
func TestLogsEscapeControlCharacters(t *testing.T) {
	for _, format := range []string{"text", "json"} {
		_, l, out := openTestLogs(t, format)
		l.Node().Warn("a peer says "+cmdtest.Hostile+"\u009b1m", "agent", cmdtest.Hostile, cmdtest.Hostile, "x\r")
		if s := out.String(); strings.ContainsAny(s, "\x1b\u202e\u009b\r") || strings.Count(s, "\n") != 1 {
			t.Errorf("%q", s)
		}
	}
}

func TestLogsKeepNamesInJSONWhateverTheLocale(t *testing.T) {
	t.Setenv("LC_ALL", "de_DE.ISO-8859-1")
	for format, want := range map[string]string{"text": "ann's", "json": "ann’s"} {
		_, l, out := openTestLogs(t, format)
		l.Node().Info("new block", "from", "ann’s")
		var shown strings.Builder
		if err := printLog(&cmdutil.Env{Out: &shown}, out.String()); err != nil || !strings.Contains(shown.String(), want) {
			t.Errorf("%s: %q is shown as %q: %v", format, out, shown.String(), err)
		}
	}
}

func TestStartWarnsOnceOfOtherRules(t *testing.T) {
	const rules, damaged = "halving is 2 there, and 100 here", "a file is damaged"
	want := []string{damaged, "ann has other rules: " + rules + "; all nodes need the same network file"}
	for _, logged := range [][]string{{damaged}, {"a peer has other rules (peer: ANN; rules: " + rules + ")", damaged}} {
		r := startResult{Warnings: logged, Tried: []triedPeer{{Peer: "ann", id: "ANN", otherRules: rules}, {Peer: "ben", id: "BEN"}}}
		r.warnOfOtherRules()
		if !slices.Equal(r.Warnings, want) {
			t.Errorf("warns %q", r.Warnings)
		}
	}
}
