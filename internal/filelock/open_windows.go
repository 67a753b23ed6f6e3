package filelock

import (
	"errors"
	"os"
	"syscall"
)

// sharingViolation is the Windows error code ERROR_SHARING_VIOLATION.
const sharingViolation = syscall.Errno(32)

// mode contains the arguments for opening a lock file. TryLock uses the mode exclusive, and Held uses the mode
// shared to find out whether another process holds the lock.
type mode struct{ access, share, create uint32 }

// While a process holds the lock, other processes can open the file to read it, but not to write. An
// attempt to open it for writing therefore shows whether the file is locked.
var (
	exclusive = mode{syscall.GENERIC_READ | syscall.GENERIC_WRITE, syscall.FILE_SHARE_READ, syscall.OPEN_ALWAYS}
	shared    = mode{
		syscall.GENERIC_WRITE, syscall.FILE_SHARE_READ | syscall.FILE_SHARE_WRITE | syscall.FILE_SHARE_DELETE,
		syscall.OPEN_EXISTING,
	}
)

// open opens a lock file, which also locks it. If the file is already locked, the error wraps ErrLocked.
func open(name string, m mode, _ os.FileMode) (*os.File, error) {
	path, err := syscall.UTF16PtrFromString(name)
	if err != nil {
		return nil, err
	}
	h, err := syscall.CreateFile(path, m.access, m.share, nil, m.create, syscall.FILE_ATTRIBUTE_NORMAL, 0)
	if err != nil {
		if errors.Is(err, sharingViolation) {
			err = ErrLocked
		}
		return nil, &os.PathError{Op: "open", Path: name, Err: err}
	}
	return os.NewFile(uintptr(h), name), nil
}
