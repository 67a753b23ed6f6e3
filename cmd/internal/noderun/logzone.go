package noderun

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

// zoneHandler states the time zone before the first record, and before each one whose offset from UTC has changed. The
// lines of a text log have no room for it.
type zoneHandler struct {
	slog.Handler
	stated *statedZone // shared with the handlers that WithAttrs and WithGroup return
}

type statedZone struct {
	plain slog.Handler // has no logger's attributes

	mu     sync.Mutex // held while a record is written, so that it follows its own zone
	offset string     // empty before the first record; guarded by mu
}

func withTimeZone(h slog.Handler) slog.Handler { return zoneHandler{h, &statedZone{plain: h}} }

func (h zoneHandler) Handle(ctx context.Context, r slog.Record) error {
	h.stated.mu.Lock()
	defer h.stated.mu.Unlock()
	if offset := utcOffset(r.Time); offset != h.stated.offset {
		h.stated.offset = offset
		_ = h.stated.plain.Handle(ctx, timeZoneRecord(r.Time)) // the writer counts the lines that it drops
	}
	return h.Handler.Handle(ctx, r)
}

func (h zoneHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return zoneHandler{h.Handler.WithAttrs(attrs), h.stated}
}

func (h zoneHandler) WithGroup(name string) slog.Handler {
	return zoneHandler{h.Handler.WithGroup(name), h.stated}
}

func timeZoneRecord(at time.Time) slog.Record {
	r := slog.NewRecord(at, slog.LevelInfo, "time zone", 0)
	r.Add("utc_offset", utcOffset(at))
	return r
}

func utcOffset(at time.Time) string { return at.Format("-07:00") }
