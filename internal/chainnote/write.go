package chainnote

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"cairn/atomicfile"
	"cairn/internal/oserr"
)

// The other names of the two files between which Update alternates.
const (
	spareFile    = tipFile + ".next"
	replacedFile = tipFile + ".last"
)

// noteSize is the length to which every note is padded. A file that keeps its length is complete after a power failure.
const noteSize = 2048

func (n Note) encode() ([]byte, error) {
	raw, err := json.Marshal(n)
	return append(append(raw, bytes.Repeat([]byte(" "), max(noteSize-1-len(raw), 0))...), '\n'), err
}

// Write replaces the note, and waits for the disk. If that fails, it removes the old note. The caller must hold the
// lock of the data directory.
func (n Note) Write(dir string) error {
	for _, name := range []string{spareFile, replacedFile} {
		_ = os.Remove(filepath.Join(dir, name)) // it rarely exists
	}
	path := filepath.Join(dir, tipFile)
	raw, err := n.encode()
	if err == nil {
		err = atomicfile.Write(path, raw)
	}
	if err != nil {
		_ = os.Remove(path) // the first error is the cause
		return err
	}
	if n.Stopped {
		return nil
	}
	return atomicfile.Write(filepath.Join(dir, spareFile), raw) // a file that Update created could be empty after a power failure
}

// Update replaces the note of a running node, after a call of Write. It does not wait for the disk, so a power failure
// may leave an earlier note of the same run.
//
// A new file for each note would double the writes of an idle node. So Update overwrites a spare file, whose page stays
// in the cache, renames it, and keeps the replaced file as the next spare.
func (n Note) Update(dir string) error {
	path, spare, replaced := filepath.Join(dir, tipFile), filepath.Join(dir, spareFile), filepath.Join(dir, replacedFile)
	raw, err := n.encode()
	if err != nil {
		return err
	}
	if err := overwrite(spare, raw); err != nil {
		return err
	}
	isKept := os.Link(path, replaced) == nil // without hard links, each note gets a new file
	if err := rename(spare, path); err != nil {
		_ = os.Remove(replaced) // the first error is the cause
		return err
	}
	if !isKept {
		return nil
	}
	return rename(replaced, spare)
}

func overwrite(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

func rename(from, to string) error {
	return oserr.RetryWhileOpen(func() error { return os.Rename(from, to) })
}
