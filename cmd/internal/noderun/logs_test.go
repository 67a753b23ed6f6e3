package noderun

import (
	"bytes"
	"log"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"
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

func TestTextLogStatesTimeZoneAtStartAndWhenItChanges(t *testing.T) {
	l, out := bufferedLogs(slog.LevelInfo, false)
	h := l.Node().With("part", 1).Handler()
	for i, offset := range []int{7200, 7200, 3600} {
		at := time.Date(2027, 10, 31, 0, 58+i, 0, 0, time.UTC).In(time.FixedZone("", offset))
		if err := h.Handle(t.Context(), slog.NewRecord(at, slog.LevelInfo, "tick", 0)); err != nil {
			t.Fatal(err)
		}
	}
	const want = `2027-10-31 02:58:00 time zone utc_offset=+02:00
2027-10-31 02:58:00 tick part=1
2027-10-31 02:59:00 tick part=1
2027-10-31 02:00:00 time zone utc_offset=+01:00
2027-10-31 02:00:00 tick part=1
`
	if out.String() != want {
		t.Errorf("the log says:\n%s", out)
	}
}

func TestPrefaceHasTheFormatOfTheLog(t *testing.T) {
	for _, c := range []struct {
		asJSON  bool
		dropped int
		want    string
	}{
		{false, 0, `.{19} time zone utc_offset=[-+]\d\d:\d\d\n`},
		{false, 3, `.* time zone .*\n.* WARN log lines were dropped.* lines=3\n`},
		{true, 0, ``},
		{true, 3, `\{.*"msg":"log lines were dropped.*"lines":3\}\n`},
	} {
		l, out := bufferedLogs(slog.LevelInfo, c.asJSON)
		if got := l.Preface(c.dropped); !regexp.MustCompile("^"+c.want+"$").Match(got) || out.Len() > 0 {
			t.Errorf("%+v: the preface is %q, and the log has %q", c, got, out)
		}
	}
}
