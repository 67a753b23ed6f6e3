package store

import (
	"context"
	"fmt"
	"os"
	"time"
)

// GoneError is returned if the data folder was deleted or moved while its store was open.
type GoneError struct{ Dir string }

// Error describes the problem.
func (e *GoneError) Error() string {
	return fmt.Sprintf("the data folder %s is gone: it was deleted or moved while it was in use", e.Dir)
}

// folderCheckInterval is the interval at which a store checks whether its folder still exists.
const folderCheckInterval = time.Second

// heldFolder is the folder of an open database. It is kept open, so that no other folder can get the same inode
// number.
type heldFolder struct {
	path   string
	handle *os.File
	opened os.FileInfo
	gone   *GoneError // returned by checkStillAtPath if the folder is gone

	stopWatching func() // stops the goroutine of watchForRemoval; nil if it was not started
}

func holdFolder(dir, path string) (*heldFolder, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	opened, err := f.Stat()
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return &heldFolder{path: path, handle: f, opened: opened, gone: &GoneError{Dir: dir}}, nil
}

// checkStillAtPath returns a *GoneError if the folder is no longer at its path. Badger would not notice that: it would
// continue to write to deleted files, and create new files in any other folder at that path.
func (h *heldFolder) checkStillAtPath() error {
	now, err := os.Stat(h.path)
	if os.IsNotExist(err) || err == nil && !os.SameFile(h.opened, now) {
		return h.gone
	}
	return nil
}

// watchForRemoval starts a goroutine that calls report if the folder is gone. Without it, a store that writes
// nothing would not notice that.
func (h *heldFolder) watchForRemoval(report func(error)) {
	h.stopWatching = runInBackground(func(ctx context.Context) {
		tick := time.NewTicker(folderCheckInterval)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			if err := h.checkStillAtPath(); err != nil {
				report(err)
				return
			}
		}
	})
}

// release stops the goroutine of watchForRemoval, and closes the folder.
func (h *heldFolder) release() {
	if h.stopWatching != nil {
		h.stopWatching()
	}
	_ = h.handle.Close()
}
