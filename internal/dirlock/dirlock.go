// Package dirlock ensures that only one process at a time uses a directory.
//
// The operating system locks a file in the directory, and releases the lock when the process ends, even if it is
// killed. A file that only contains a process id would not be reliable: once the process has ended, another process
// may get the same id.
package dirlock

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"cairn/internal/filelock"
	"cairn/internal/oserr"
	"cairn/internal/owner"
)

// File is the name of the lock file. It contains the id of the process that holds the lock.
const File = ".lock"

// LockedError is returned by Acquire if another process has locked the directory.
type LockedError struct {
	PID int // id of the process that holds the lock; 0 if it is unknown
	Dir string
}

// Error returns a message that names the process and suggests what to do.
func (e *LockedError) Error() string {
	who := "another process"
	if e.PID != 0 {
		who = fmt.Sprintf("process %d", e.PID)
	}
	return fmt.Sprintf("%s holds the data folder %s: stop it, or choose another folder", who, e.Dir)
}

// Lock is the lock on a directory. The operating system releases it when the lock file is closed, so a lock file that
// remains after a crash does not prevent a restart.
type Lock struct{ file *os.File }

// Acquire locks a directory, and creates the directory if necessary. It returns a *LockedError if another process
// holds the lock.
func Acquire(dir string) (*Lock, error) {
	if err := owner.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("make the data folder: %w", err)
	}
	name := filepath.Join(dir, File)
	f, err := filelock.TryLock(name, 0o600)
	for ; errors.Is(err, filelock.ErrLocked); f, err = filelock.TryLock(name, 0o600) {
		if pid, held := Holder(dir); held {
			return nil, &LockedError{PID: pid, Dir: dir}
		}
		time.Sleep(time.Millisecond) // no process holds the lock, but a concurrent call of Holder has locked the file for a moment: try again
	}
	if err != nil {
		return nil, fmt.Errorf("lock the data folder: %w", err)
	}
	l := &Lock{f}
	if err := l.writePID(strconv.Itoa(os.Getpid()) + "\n"); err != nil && !oserr.Is(err, syscall.ENOSPC) {
		_ = f.Close()
		return nil, fmt.Errorf("lock the data folder: %w", err)
	}
	return l, nil
}

func (l *Lock) writePID(text string) error {
	if err := l.file.Truncate(0); err != nil {
		return err
	}
	_, err := l.file.WriteAt([]byte(text), 0)
	return err
}

// Holder reports whether a process has locked the directory. pid is the id of that process, or 0 if it is unknown.
func Holder(dir string) (pid int, held bool) {
	name := filepath.Join(dir, File)
	if !filelock.Held(name) {
		return 0, false
	}
	return readPID(name), true
}

func readPID(name string) int {
	f, err := os.Open(name)
	if err != nil {
		return 0
	}
	defer f.Close()
	text, _ := io.ReadAll(io.LimitReader(f, 20))
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return pid
}

// Release releases the lock. The lock file is emptied, but not deleted: another process could lock it just before the
// deletion. Further calls do nothing.
func (l *Lock) Release() error {
	if l == nil || l.file == nil {
		return nil
	}
	_ = l.writePID("")
	f := l.file
	l.file = nil
	return f.Close()
}
