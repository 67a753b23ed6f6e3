package chainnote

import (
	"os"
	"path/filepath"

	"cairn/internal/atomicfile"
)

// apartFile is an empty file. It is in the folder of the database, so that it is deleted together with the chain.
const apartFile = chainFolder + "/apart"

// IsApart reports whether a class's node has made a block with its network off, and has not been reconnected since.
func IsApart(dir string) bool { return !modified(dir, apartFile).IsZero() }

// SetApart sets the result of IsApart. Once it has set that to true, a power failure does not undo this.
func SetApart(dir string, apart bool) error {
	path := filepath.Join(dir, apartFile)
	switch {
	case apart == IsApart(dir):
		return nil
	case !apart:
		return os.Remove(path)
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return err
	}
	atomicfile.SyncDir(filepath.Dir(path))
	return nil
}
