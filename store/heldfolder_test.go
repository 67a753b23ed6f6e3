//go:build !windows

package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"cairn/chain/chaintest"
)

// A store whose folder was moved, or moved and replaced, reports it while it is idle, refuses to
// write, and closes at once.
func TestMovedFolderIsDetected(t *testing.T) {
	for _, replaced := range []bool{false, true} {
		p, dir, aside := chaintest.Easy(), filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "aside")
		s := openBadger(t, p, dir)
		do(t, os.Rename(dir, aside))
		if replaced {
			do(t, os.MkdirAll(filepath.Join(dir, databaseFolder), 0o700))
		}
		<-s.Broken()
		for _, err := range []error{s.Why(), s.Put("name", []byte("value"))} {
			if gone := (*GoneError)(nil); !errors.As(err, &gone) || gone.Dir != dir {
				t.Errorf("replaced %v: it reports %v", replaced, err)
			}
		}
		do(t, s.Close()) // the error is known
		do(t, os.RemoveAll(dir))
		do(t, os.Rename(aside, dir))
		do(t, s.files.db.Close()) // Badger would retry until the process ends
	}
}
