package chainnote

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"cairn/internal/atomicfile"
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
	path := filepath.Join(dir, tipFile)
	raw, err := n.encode()
	if err == nil {
		err = atomicfile.Write(path, raw)
	}
	if err != nil {
		_ = os.Remove(path) // the first error is the cause
	}
	return err
}

// Update changes the note of a running node, after a call of Write. It does not wait for the disk, so a power failure
// may leave an earlier note of the same run.
//
// It overwrites the file, because a rename would double the time of the database's next commit. The note fits in one
// page, so a kill cannot leave half of it.
func (n Note) Update(dir string) error {
	raw, err := n.encode()
	if err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(dir, tipFile), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(raw)
	return errors.Join(err, f.Close())
}
