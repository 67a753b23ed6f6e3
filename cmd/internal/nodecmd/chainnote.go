package nodecmd

import (
	"context"
	"log/slog"

	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/notekeeper"
	"cairn/store"
)

// A chainNote keeps the note of a running node.
type chainNote struct{ keeper *notekeeper.Keeper }

func openChainNote(n localnode.Node, db *store.Badger, log *slog.Logger, makesClass bool) *chainNote {
	return &chainNote{notekeeper.Open(notekeeper.Config{Dir: n.Dir, Owner: n, MakesClass: makesClass, Log: log}, db)}
}

// follow updates the note until ctx ends. The daemon must not be closed before that.
func (c *chainNote) follow(ctx context.Context, d *daemon.Daemon) {
	c.keeper.Follow(ctx, d.Moved)
	c.keeper.SetMining(d.Backend().Node.MiningStatus().On)
}

func (c *chainNote) close() { c.keeper.Close() }
