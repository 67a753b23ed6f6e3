package labcmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/atomicfile"
	"cairn/internal/filelock"
	"cairn/lab/sweep"
)

// readTable reads the CSV file of a sweep.
func readTable(path string) (*sweep.Table, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	t, err := sweep.Read(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return t, nil
}

// isAbsent reports whether an error of readTable means that the file does not exist or is empty.
func isAbsent(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF) }

// saveTable writes the CSV file of a sweep. If the umask allows it, other users of a cluster can read and merge it.
func saveTable(path string, t *sweep.Table) error {
	var text bytes.Buffer
	if err := t.Write(&text); err != nil {
		return err
	}
	return atomicfile.WriteShared(path, text.Bytes())
}

// lockTable prevents other commands from writing the CSV file of a sweep until the caller calls release. It locks a
// hidden file beside it, because each save replaces the CSV file.
//
// The only error is that another command has the lock. If locking is not possible, the caller continues without it:
// some file systems of clusters have no locks, and a complete sweep can be shown from a read-only folder.
func lockTable(path string) (release func(), err error) {
	target := path
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		target = resolved
	}
	name := filepath.Join(filepath.Dir(target), "."+filepath.Base(target)+".lock")
	lock, err := filelock.TryLock(name, 0o666)
	switch {
	case err == nil:
		return func() { _ = lock.Close() }, nil
	case errors.Is(err, filelock.ErrLocked), filelock.Held(name): // Held also works if the file belongs to another user
		return nil, fmt.Errorf("another cairn command is writing %s: wait until it ends, or choose another file", path)
	}
	return func() {}, nil
}

// cannotAdd returns the error for a CSV file whose runs cannot be combined with others, and adds the next steps.
func cannotAdd(path string, cause error, step string) error {
	if errors.Is(cause, sweep.ErrRoundedSeed) {
		step = "use a copy with the original seeds, and format their column as numbers without decimals before you save it"
	}
	return fmt.Errorf("%s: %w: %s. `cairn sim show %s` shows and draws the runs in this file", path, cause, step, cmdutil.ShellQuote(path))
}
