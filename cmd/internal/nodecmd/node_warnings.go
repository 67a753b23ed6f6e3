package nodecmd

import (
	"context"
	"log/slog"
	"strings"
	"sync"

	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// startWarnings is a log handler that collects the warnings and errors of a node until it has started, as sentences
// for the user. It is safe for concurrent use.
type startWarnings struct {
	mu    sync.Mutex // guards the fields below
	lines []string
	taken bool
}

func (*startWarnings) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn
}

// WithAttrs and WithGroup drop a logger's context, which only helps to search a log.
func (s *startWarnings) WithAttrs([]slog.Attr) slog.Handler { return s }
func (s *startWarnings) WithGroup(string) slog.Handler      { return s }

func (s *startWarnings) Handle(_ context.Context, r slog.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.taken {
		s.lines = append(s.lines, rpc.Clean(describeRecord(r)))
	}
	return nil
}

// describeRecord returns a record's message, followed by its attributes in parentheses. An error needs no label.
func describeRecord(r slog.Record) string {
	var details []string
	r.Attrs(func(a slog.Attr) bool {
		_, isError := a.Value.Any().(error)
		details = append(details, valuetext.Unless(isError, a.Key+": ")+a.Value.String())
		return true
	})
	return r.Message + valuetext.Unless(details == nil, " ("+strings.Join(details, "; ")+")")
}

// take returns the warnings, and ends their collection.
func (s *startWarnings) take() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken = true
	return s.lines
}
