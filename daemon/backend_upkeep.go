package daemon

import (
	"context"

	"cairn/rpc"
)

// Logs enables and disables categories of debug messages in the log.
type Logs interface {
	DebugLogs() map[string]bool
	SetDebugLog(part string, on bool) error
}

func (c controlBackend) SavePool(ctx context.Context) (path string, err error) {
	return c.d.cfg.DataDir, c.d.saver.Save(ctx)
}

func (c controlBackend) Refuses() error {
	if c.d.life.Err() != nil {
		return context.Cause(c.d.life)
	}
	return c.d.diskFullError()
}

func (c controlBackend) FlushStats() rpc.Due {
	s := c.d.disk.FlushStats()
	return rpc.Due{Blocks: s.Blocks, Bytes: s.Bytes, Flushes: s.Flushes, Failures: s.Failures, Seconds: s.Took.Seconds()}
}

func (c controlBackend) DiskBytes() int64 { return c.d.disk.Size() }

func (c controlBackend) DebugLogs() map[string]bool {
	if c.d.cfg.Logs == nil {
		return map[string]bool{}
	}
	return c.d.cfg.Logs.DebugLogs()
}

func (c controlBackend) SetDebugLog(part string, on bool) error {
	if c.d.cfg.Logs == nil {
		return rpc.Errorf(rpc.Misc, "this node's log cannot be changed while it runs: restart it with --log-level")
	}
	return c.d.cfg.Logs.SetDebugLog(part, on)
}
