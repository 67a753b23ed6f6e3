package daemon

import (
	"context"

	"cairn/daemon/internal/metrics"
	"cairn/rpc"
	"cairn/store"
)

// Logs enables and disables categories of debug messages in the log.
type Logs interface {
	Logged() map[string]bool
	SetLogged(part string, on bool) error
}

func (c controlBackend) SavePool(ctx context.Context) (path string, err error) {
	return c.d.cfg.Place, c.d.saver.Save(ctx)
}

func (c controlBackend) Refuses() error {
	if c.d.life.Err() != nil {
		return context.Cause(c.d.life)
	}
	return c.d.diskFullError()
}

func (c controlBackend) Due() *rpc.Due {
	s, ok := c.d.disk.(metrics.Flusher)
	if !ok {
		return nil
	}
	is := s.Due()
	return &rpc.Due{Blocks: is.Blocks, Bytes: is.Bytes, Flushes: is.Flushes, Failures: is.Failures, Seconds: is.Took.Seconds()}
}

func (c controlBackend) DiskBytes() int64 {
	switch s := c.d.disk.(type) {
	case metrics.Sizer:
		is := s.Stats()
		return is.TreeBytes + is.LogBytes
	case *store.Memory:
		return s.Size()
	}
	return 0
}

func (c controlBackend) Logged() map[string]bool {
	if c.d.cfg.Logs == nil {
		return map[string]bool{}
	}
	return c.d.cfg.Logs.Logged()
}

func (c controlBackend) SetLogged(part string, on bool) error {
	if c.d.cfg.Logs == nil {
		return rpc.Errorf(rpc.Misc, "this node's log cannot be changed while it runs: restart it with --log-level")
	}
	return c.d.cfg.Logs.SetLogged(part, on)
}
