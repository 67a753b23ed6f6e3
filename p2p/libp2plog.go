package p2p

import (
	"context"
	"log/slog"
	"sync"

	"github.com/libp2p/go-libp2p/gologshim"
)

// setLogOnce ensures that libp2p's logger is set only once, because it is global to the process.
var setLogOnce sync.Once

// libp2pLogger returns a logger that writes libp2p's warnings at debug level, because they rarely concern this node.
func libp2pLogger(l *slog.Logger) *slog.Logger {
	h := debugHandler{l.Handler()}
	setLogOnce.Do(func() { gologshim.SetDefaultHandler(h) })
	return slog.New(h)
}

// debugHandler logs warnings and errors at debug level, and drops the rest.
type debugHandler struct{ slog.Handler }

func (h debugHandler) Enabled(ctx context.Context, l slog.Level) bool {
	return l >= slog.LevelWarn && h.Handler.Enabled(ctx, slog.LevelDebug)
}

func (h debugHandler) Handle(ctx context.Context, r slog.Record) error {
	r.Level = slog.LevelDebug
	return h.Handler.Handle(ctx, r)
}

func (h debugHandler) WithAttrs(as []slog.Attr) slog.Handler {
	return debugHandler{h.Handler.WithAttrs(as)}
}

func (h debugHandler) WithGroup(name string) slog.Handler {
	return debugHandler{h.Handler.WithGroup(name)}
}
