package noderun

import (
	"bytes"
	"log"
	"log/slog"
	"strings"
	"testing"
)

func bufferedLogs(level slog.Level, asJSON bool) (*Logs, *bytes.Buffer) {
	out := new(bytes.Buffer)
	return NewLogs(out, level, asJSON), out
}

func TestLogLevelsCanBeSetPerComponent(t *testing.T) {
	l, out := bufferedLogs(slog.LevelInfo, false)
	net := l.logger(logP2P).With("peer", "x").WithGroup("of")
	net.Debug("unheard")
	if err := l.SetDebugLog(logP2P, true); err != nil {
		t.Fatal(err)
	}
	net.Debug("heard", "what", 1)
	l.logger(logNode).Debug("unheard as well")
	if err := l.SetDebugLog(logP2P, false); err != nil {
		t.Fatal(err)
	}
	net.Debug("unheard again")
	net.Info("said")
	got := out.String()
	if strings.Contains(got, "unheard") || !strings.Contains(got, " DEBUG heard peer=x of.what=1") || !strings.Contains(got, "said") {
		t.Errorf("the log says %q", got)
	}
	if on := l.DebugLogs(); on[logP2P] || len(on) != 4 {
		t.Errorf("logged: %v", on)
	}
	if err := l.SetDebugLog("gossip", true); err == nil {
		t.Error("a part that is none was set")
	}
}

// Warnings that libraries write to the standard log are debug messages.
func TestStandardLogOutputBecomesDebugMessages(t *testing.T) {
	defer log.SetOutput(log.Writer())
	defer log.SetFlags(log.Flags())
	for level, want := range map[slog.Level]string{slog.LevelInfo: "", slog.LevelDebug: " DEBUG a small buffer\n"} {
		l, out := bufferedLogs(level, false)
		redirectStandardLog(l.logger(logP2P))
		log.Print("a small buffer")
		if got := out.String(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("at level %s, the log says %q", level, got)
		}
	}
}
