package noderun

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"time"
)

// Log categories. The log level of each can be set separately.
const (
	logNode     = "node"
	logP2P      = "p2p"
	logRPC      = "rpc"
	logDatabase = "database"
)

// Logs provides a logger for each log category. All loggers write to the same stream.
type Logs struct {
	all   slog.Handler // writes records of any level; the loggers drop those below their own level
	usual slog.Level   // level of all categories at the start
	parts map[string]*slog.LevelVar

	asJSON bool
}

// NewLogs returns logs that write text or JSON to w, from the given level on. Each record also goes to the other
// handlers that accept its level.
func NewLogs(w io.Writer, level slog.Level, asJSON bool, others ...slog.Handler) *Logs {
	l := &Logs{usual: level, parts: map[string]*slog.LevelVar{}, asJSON: asJSON}
	l.all = l.newHandler(w)
	if !asJSON { // JSON has the offset in each record
		l.all = withTimeZone(l.all)
	}
	l.all = slog.NewMultiHandler(append(others, l.all)...)
	for _, part := range []string{logNode, logP2P, logRPC, logDatabase} {
		l.parts[part] = new(slog.LevelVar)
		l.parts[part].Set(l.usual)
	}
	return l
}

func (l *Logs) newHandler(w io.Writer) slog.Handler {
	if l.asJSON {
		return slog.NewJSONHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug})
	}
	return NewTextHandler(w, slog.LevelDebug)
}

// Preface returns the lines with which the log continues in a new file, or after it has dropped some lines. It does not
// use the loggers, so their writer may call it.
func (l *Logs) Preface(dropped int) []byte {
	var lines bytes.Buffer
	h := l.newHandler(&lines)
	if !l.asJSON {
		_ = h.Handle(context.Background(), timeZoneRecord(time.Now())) // a buffer accepts everything
	}
	if dropped > 0 {
		warnOfDropped(slog.New(h), dropped)
	}
	return lines.Bytes()
}

// WarnOfDropped logs how many lines the log lacks.
func (l *Logs) WarnOfDropped(lines int) { warnOfDropped(l.Node(), lines) }

func warnOfDropped(to *slog.Logger, lines int) {
	to.Warn("log lines were dropped, because they could not be written", "lines", lines)
}

// Node returns the logger for the node itself.
func (l *Logs) Node() *slog.Logger { return l.logger(logNode) }

// logger returns the logger for a log category.
func (l *Logs) logger(part string) *slog.Logger {
	return slog.New(leveled{l.all, l.parts[part]})
}

// redirectStandardLog makes Go's standard log write debug messages to the given logger. libp2p's libraries for QUIC and
// mDNS use the standard log for warnings that rarely concern this node.
func redirectStandardLog(to *slog.Logger) {
	log.SetFlags(0)
	log.SetOutput(slog.NewLogLogger(to.Handler(), slog.LevelDebug).Writer())
}

// DebugLogs reports for each log category whether its debug messages are enabled.
func (l *Logs) DebugLogs() map[string]bool {
	on := map[string]bool{}
	for part, level := range l.parts {
		on[part] = level.Level() <= slog.LevelDebug
	}
	return on
}

// SetDebugLog enables or disables the debug messages of a log category.
func (l *Logs) SetDebugLog(part string, on bool) error {
	level, ok := l.parts[part]
	switch {
	case !ok:
		return fmt.Errorf("unknown log category %q", part)
	case on:
		level.Set(slog.LevelDebug)
	default:
		level.Set(max(l.usual, slog.LevelInfo))
	}
	return nil
}

// leveled is a slog.Handler that drops records below the level of a log category.
type leveled struct {
	slog.Handler
	level *slog.LevelVar
}

func (lv leveled) Enabled(_ context.Context, l slog.Level) bool { return l >= lv.level.Level() }

func (lv leveled) WithAttrs(attrs []slog.Attr) slog.Handler {
	return leveled{lv.Handler.WithAttrs(attrs), lv.level}
}

func (lv leveled) WithGroup(name string) slog.Handler {
	return leveled{lv.Handler.WithGroup(name), lv.level}
}
