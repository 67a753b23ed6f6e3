//go:build !windows

package filelock

import (
	"errors"
	"os"
	"syscall"

	"cairn/internal/owner"
)

// mode contains the flags for opening and locking a lock file. TryLock uses an exclusive lock. Held tries a shared
// lock, to find out whether another process holds the exclusive one.
type mode struct{ flags, lock int }

var (
	exclusive = mode{os.O_RDWR | os.O_CREATE, syscall.LOCK_EX}
	shared    = mode{os.O_RDONLY, syscall.LOCK_SH}
)

// open opens a lock file and locks it. If the file is already locked, the error wraps ErrLocked.
func open(name string, m mode, perm os.FileMode) (*os.File, error) {
	f, err := owner.OpenFile(name, m.flags, perm)
	if err != nil {
		return nil, err
	}
	if err := flock(f, m.lock); err != nil {
		_ = f.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			err = ErrLocked
		}
		return nil, &os.PathError{Op: "flock", Path: name, Err: err}
	}
	return f, nil
}

func flock(f *os.File, how int) error {
	for {
		err := syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)
		if !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
