package nodecmd

import (
	"log/slog"
	"strings"
	"sync"
)

// startWarnings collects the warnings and errors that a node logs until it has started. It is safe for concurrent use.
type startWarnings struct {
	mu    sync.Mutex // guards the fields below
	lines []string
	taken bool
}

// handler returns the log handler that collects them, each as its message and attributes.
func (s *startWarnings) handler() slog.Handler {
	dropTimeAndLevel := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey || a.Key == slog.LevelKey {
			return slog.Attr{}
		}
		return a
	}
	return slog.NewTextHandler(s, &slog.HandlerOptions{Level: slog.LevelWarn, ReplaceAttr: dropTimeAndLevel})
}

// Write receives one record from the handler.
func (s *startWarnings) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.taken {
		s.lines = append(s.lines, strings.TrimPrefix(strings.TrimSpace(string(line)), slog.MessageKey+"="))
	}
	return len(line), nil
}

// take returns the warnings, and ends their collection.
func (s *startWarnings) take() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken = true
	return s.lines
}
