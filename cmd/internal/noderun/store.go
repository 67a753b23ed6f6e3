package noderun

import (
	"cmp"
	"context"
	"log/slog"

	"cairn/chain"
	"cairn/cmd/internal/compactors"
	"cairn/internal/datadir"
	"cairn/store"
)

// StoreConfig returns the configuration of the database in a data directory. The database is not created beside files
// that are neither Cairn's nor among the given ones.
func StoreConfig(dir string, p *chain.Params, log *slog.Logger, given ...string) store.Config {
	return store.Config{
		Dir: dir, Params: p, PauseCompactors: compactors.Pause,
		Beside: datadir.Expected(dir, given...),
		Log: func(level slog.Level, text string) {
			log.Log(context.Background(), level, text, "of", "database")
		},
	}
}

// diskSpaceCheck returns the daemon's CheckDiskSpace. On a network with validators, it also covers the folder of the
// votes, because a node that fails to write them exits.
func diskSpaceCheck(db *store.Badger, p *chain.Params, votes string) func() error {
	if p.Validators == nil {
		return db.Room
	}
	return func() error { return cmp.Or(db.Room(), store.RoomForFiles(votes)) }
}
