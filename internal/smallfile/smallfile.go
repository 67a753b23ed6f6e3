// Package smallfile reads files that are expected to be small, such as keys and settings. A wrong path or a damaged
// file then causes an error instead of exhausting the memory.
package smallfile

import (
	"fmt"
	"io"
	"io/fs"
	"os"

	"cairn/internal/oserr"
)

// MaxSize is the size in bytes of the largest file that Read accepts. It applies to files with keys, addresses or
// passwords. A wallet's cache above this size is ignored.
const MaxSize = 64 << 20

// ErrTooLarge is wrapped by the error for a file above MaxSize.
var ErrTooLarge = fmt.Errorf("the file is larger than %d MB: check that it is the right one", MaxSize>>20)

// Open is like os.Open. On Windows, it also waits for another process that is replacing the file.
func Open(path string) (f *os.File, err error) {
	err = oserr.RetryWhileOpen(func() (err error) {
		f, err = os.Open(path)
		return err
	})
	return f, err
}

// Read is like os.ReadFile, but opens the file with Open, and refuses one above MaxSize.
func Read(path string) ([]byte, error) {
	f, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	tooLarge := &fs.PathError{Op: "read", Path: path, Err: ErrTooLarge}
	if info, err := f.Stat(); err == nil && info.Size() > MaxSize {
		return nil, tooLarge
	}
	data, err := io.ReadAll(io.LimitReader(f, MaxSize+1)) // pipes and devices have no size
	if len(data) > MaxSize {
		return nil, tooLarge
	}
	return data, err
}
