package store

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"cairn/internal/atomicfile"
)

// MempoolFile is the name of the file in which the daemon saves the mempool. The mempool is not saved with Put,
// because the database never deletes old versions of large values.
const MempoolFile = "mempool.dat"

// CensusFile is the name of the file in which the daemon saves its census while the disk is too full for Put. The file
// is small, and so may use the space that is kept for the database.
const CensusFile = "census.json"

// daemonFiles are the files that the daemon writes with WriteFile.
var daemonFiles = []string{MempoolFile, CensusFile}

// WriteFile atomically replaces a file in the data folder. The new content is durable when WriteFile returns nil.
func (b *Badger) WriteFile(name string, data []byte) error {
	return b.whileOpen(func() error {
		if err := b.files.space.require(uint64(len(data))); err != nil && name != CensusFile {
			return err
		}
		return atomicfile.Write(filepath.Join(b.cfg.Dir, name), data)
	})
}

// ReadFile returns the content of a file that was written with WriteFile. If there is no such file, the error wraps
// fs.ErrNotExist.
func (b *Badger) ReadFile(name string) (data []byte, err error) {
	err = b.whileOpen(func() error {
		data, err = os.ReadFile(filepath.Join(b.cfg.Dir, name))
		return err
	})
	return data, err
}

// memoryFiles contains the files of a Memory.
type memoryFiles struct {
	mu  sync.Mutex
	all map[string][]byte // content of each file, by name; guarded by mu
}

// WriteFile replaces a file.
func (f *memoryFiles) WriteFile(name string, data []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all == nil {
		f.all = map[string][]byte{}
	}
	f.all[name] = bytes.Clone(data)
	return nil
}

// ReadFile returns the content of a file that was written with WriteFile. If there is no such file, the error wraps
// fs.ErrNotExist.
func (f *memoryFiles) ReadFile(name string) ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	data, ok := f.all[name]
	if !ok {
		return nil, fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	return bytes.Clone(data), nil
}
