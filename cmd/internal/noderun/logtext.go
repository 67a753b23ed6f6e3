package noderun

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/lmittmann/tint"

	"cairn/internal/nodename"
	"cairn/p2p"
	"cairn/rpc"
)

// NewTextHandler returns the handler that writes every log as text, from the given level on. A line has the local time,
// the level unless that is INFO, the message and the attributes.
func NewTextHandler(w io.Writer, level slog.Level) slog.Handler {
	return textHandler{tint.NewTextHandler(w, &tint.Options{Level: level, TimeFormat: time.DateTime, NoColor: true, ReplaceAttr: formatAttr})}
}

// textHandler abbreviates everyday lines, so that they fit a terminal. Lines of other levels keep their whole ids,
// because the node may not know the block or peer that they name, and then cannot complete a short id.
type textHandler struct{ slog.Handler }

func (h textHandler) Handle(ctx context.Context, r slog.Record) error {
	shown := slog.NewRecord(r.Time, r.Level, rpc.Clean(r.Message), r.PC) // tint would write a line break as it is
	r.Attrs(func(a slog.Attr) bool {
		if r.Level == slog.LevelInfo {
			a = abbreviate(a)
		}
		shown.AddAttrs(a)
		return true
	})
	return h.Handler.Handle(ctx, shown)
}

func (h textHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return textHandler{h.Handler.WithAttrs(attrs)}
}

func (h textHandler) WithGroup(name string) slog.Handler {
	return textHandler{h.Handler.WithGroup(name)}
}

// abbreviate returns an attribute in the short form that commands show and accept.
func abbreviate(a slog.Attr) slog.Attr {
	const idDigits = 8
	text := a.Value.String()
	switch a.Key {
	case "id":
		return slog.String(a.Key, "…"+text[max(0, len(text)-idDigits):])
	case "agent":
		if name := nodename.Shown(text); name != "" {
			return slog.String("name", name)
		}
	case "error":
		err, _ := a.Value.Any().(error)
		if cause := p2p.LikelyCause(err); cause != "" { // the rest repeats the address, and lists libp2p's attempts
			return slog.String("cause", cause)
		}
	case "worker":
		return slog.String(a.Key, shortLogin(text))
	case "from":
		return slog.String(a.Key, shortPeer(text))
	case "peer", "rpc": // an id, or the addresses of this node
		return slog.String(a.Key, strings.ReplaceAll(shortPeer(text), "127.0.0.1:", ""))
	}
	return a
}

// shortPeer abbreviates a peer's id, and returns any other text unchanged.
func shortPeer(text string) string {
	if _, err := p2p.ParsePeer(text); err != nil {
		return text
	}
	return nodename.ShortID(text)
}

// shortLogin abbreviates the address with which a Stratum login usually begins. It keeps the machine's name, which may
// follow a dot.
func shortLogin(login string) string {
	const kept = 6 // the length of an address's checksum
	owner, _, _ := strings.Cut(login, ".")
	letters := []rune(owner)
	if len(letters) <= nodename.MaxShown {
		return login
	}
	return "…" + string(letters[len(letters)-kept:]) + login[len(owner):]
}

// formatAttr spells out the level, and keeps unprintable text whole. tint would drop its escape codes, and everything
// after an invalid byte, but it quotes a byte slice.
func formatAttr(_ []string, a slog.Attr) slog.Attr {
	if kind := a.Value.Kind(); kind != slog.KindString && kind != slog.KindAny {
		return a
	}
	text := a.Value.String()
	switch level, isLevel := a.Value.Any().(slog.Level); {
	case isLevel && level == slog.LevelInfo:
		return slog.Attr{}
	case isLevel:
		return slog.String(a.Key, text)
	case rpc.Clean(text) != text:
		return slog.Any(a.Key, []byte(text))
	}
	return a
}
