package store

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"cairn/store/salvage"
)

// An AccessError is returned if the operating system does not let this process open the files of a store. Possible
// causes are permissions, a full or read-only disk, and a lack of file descriptors. The store may be undamaged.
type AccessError struct {
	Dir  string // data folder of the store
	Next string // what the user can do about it
	Err  error  // error from the operating system
}

// Error describes the problem and how to solve it.
func (e *AccessError) Error() string {
	return fmt.Sprintf("cannot open the chain in %s: %s (%s)",
		e.Dir, e.Next, strings.Join(strings.Fields(e.Err.Error()), " "))
}

// Unwrap returns the error from the operating system.
func (e *AccessError) Unwrap() error { return e.Err }

// nameRefusal wraps err in an *AccessError if the operating system denied access to a file in dir. It returns other
// errors unchanged.
func nameRefusal(dir string, err error) error {
	next := ""
	switch salvage.Refusal(err) {
	case 0:
		return err
	case syscall.EACCES, syscall.EPERM:
		next = permissionAdvice(dir)
	case syscall.EMFILE, syscall.ENFILE:
		next = "there are too few file descriptors: raise the limit, with `ulimit -n 1024` in this shell, and start again"
	case syscall.ENOSPC, syscall.EDQUOT:
		next = "its disk is full: make room there, or move the data directory to a larger disk"
	case syscall.EFBIG:
		next = "the system limits the size of its files: lift the limit, or move the data directory"
	case syscall.EROFS:
		next = "its file system is read-only: mount it for writing, or move the data directory"
	case syscall.ENOMEM:
		next = "the system is out of memory: end other programs and start again"
	}
	return &AccessError{Dir: dir, Next: next, Err: err}
}

// permissionAdvice returns advice for the user. It names the first file that the current user cannot read and write,
// and on Unix a command that corrects its owner or permissions.
func permissionAdvice(dir string) string {
	advice := "this user may not read and write all of its files: give it the permissions"
	_ = filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			err = probe(name)
		}
		if salvage.Refusal(err) == 0 {
			return nil
		}
		switch owner, self := ownerOf(name); {
		case runtime.GOOS == "windows":
			advice = name + " may not be read and written: close other programs that use it, or change its permissions"
		case owner != self:
			advice = fmt.Sprintf("%s belongs to %s: `sudo chown -R %s %s`", name, owner, self, dir)
		default:
			advice = fmt.Sprintf("%s may not be read and written: `chmod -R u+rwX %s`", name, dir)
		}
		return fs.SkipAll
	})
	return advice
}

// probe checks that a file can be opened for reading and writing, because Badger will open it that way.
func probe(name string) error {
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return f.Close()
}

// spareFiles is the number of file descriptors that Badger needs in addition to one for each existing file.
const spareFiles = 12

// checkOpenable returns an error unless this process can open all files of a database at the same time, as Badger does.
// Without this check, Badger would report a damaged database or end the process.
func checkOpenable(folder string) (err error) {
	files, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	var open []*os.File
	defer func() {
		for _, f := range open {
			_ = f.Close()
		}
	}()
	hold := func(name string, flag int) error {
		f, err := os.OpenFile(name, flag, 0)
		if err == nil {
			open = append(open, f)
		}
		return err
	}
	for _, f := range files {
		if f.Type().IsRegular() {
			if err := hold(filepath.Join(folder, f.Name()), os.O_RDWR); err != nil {
				return err
			}
		}
	}
	for range spareFiles {
		if err := hold(folder, os.O_RDONLY); err != nil {
			return err
		}
	}
	return nil
}
