// Package filelock locks files between processes. The operating system releases a lock when its file is closed, or
// when the process ends, even if it is killed.
//
// The lock is flock on Unix, and a sharing mode on Windows. Libraries use LockFileEx there, which would keep other
// processes from reading the file, and which earlier versions of package dirlock would not detect.
package filelock

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"
)

// ErrLocked is returned by TryLock if the file is already locked.
var ErrLocked = errors.New("the file is locked")

// retryInterval is the time between two attempts of Lock.
const retryInterval = 20 * time.Millisecond

// TryLock opens a file for reading and writing, and locks it. If necessary, it creates the file with the given
// permissions (before the umask). To release the lock, close the file.
func TryLock(name string, perm fs.FileMode) (*os.File, error) { return open(name, exclusive, perm) }

// Lock is like TryLock, but if the file is locked, it waits until the lock is released or ctx ends.
func Lock(ctx context.Context, name string, perm fs.FileMode) (*os.File, error) {
	for ctx.Err() == nil {
		if f, err := TryLock(name, perm); !errors.Is(err, ErrLocked) {
			return f, err
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryInterval):
		}
	}
	return nil, ctx.Err()
}

// Held reports whether a file is locked. To find out, it takes a shared lock for a moment, so a concurrent call of
// TryLock may fail.
func Held(name string) bool {
	f, err := open(name, shared, 0)
	if err == nil {
		_ = f.Close()
	}
	return errors.Is(err, ErrLocked)
}
