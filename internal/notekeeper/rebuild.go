package notekeeper

import (
	"path/filepath"
	"time"

	"cairn/internal/chainnote"
	"cairn/store"
)

// FinishRebuild calls r.Finish, which sets the old database aside together with its note, and notes the new chain.
func FinishRebuild(cfg Config, r *store.Rebuild, now time.Time, damaged bool) (aside string, err error) {
	before, _ := chainnote.Read(cfg.Dir)
	k, err := newKeeper(cfg, r.Store())
	if err != nil {
		return "", err
	}
	note := k.last
	note.Mining = before.Mining
	if pending, err := r.PendingReorg(); err == nil && pending == nil { // otherwise, the next start chooses the chain
		note = stopped(note)
	}
	if aside, err = r.Finish(now, damaged); err != nil {
		return aside, err
	}
	k.report(chainnote.RecoverIDs(cfg.Dir, filepath.Join(cfg.Dir, aside)))
	k.write(note)
	return aside, nil
}
