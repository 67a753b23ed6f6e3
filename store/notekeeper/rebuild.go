package notekeeper

import (
	"path/filepath"

	"cairn/store/chainnote"
)

// FinishRebuild notes the chain of a rebuilt database. It calls finish, which closes that database, and sets the old
// one aside together with its note. isSettled is false if the next start chooses the chain.
func FinishRebuild(cfg Config, rebuilt Store, isSettled bool, finish func() (aside string, err error)) (aside string, err error) {
	k, err := newKeeper(cfg, rebuilt)
	if err != nil {
		return "", err
	}
	note := k.last
	if isSettled {
		note = stopped(note)
	}
	if err := chainnote.CopyMarkToRebuilt(cfg.Dir); err != nil { // before the swap, so that no crash loses the mark
		return "", err
	}
	if aside, err = finish(); err != nil {
		return aside, err
	}
	k.report(chainnote.RecoverIDs(cfg.Dir, filepath.Join(cfg.Dir, aside)))
	k.write(note)
	return aside, nil
}
