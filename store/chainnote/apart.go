package chainnote

import (
	"os"
	"path/filepath"

	"cairn/internal/atomicfile"
)

const (
	// apartFile is an empty file. It is in the folder of the database, so that it is deleted together with the chain.
	apartFile = "apart"
	// rebuiltFolder has the database that a store.Rebuild puts in the place of chainFolder.
	rebuiltFolder = chainFolder + ".new"
)

// HasMinedApart reports whether a class's node has made a block with its network off, and has not reconnected since.
func HasMinedApart(dir string) bool {
	if _, err := os.Stat(filepath.Join(dir, chainFolder)); err != nil { // a crash may have interrupted the swap of a rebuild
		return hasMark(dir, rebuiltFolder)
	}
	return hasMark(dir, chainFolder)
}

// SetMinedApart sets the result of HasMinedApart. Once it has set that to true, a power failure does not undo this.
func SetMinedApart(dir string, apart bool) error { return setMark(dir, chainFolder, apart) }

// CopyMarkToRebuilt makes HasMinedApart keep its result when a rebuilt database replaces the present one.
func CopyMarkToRebuilt(dir string) error { return setMark(dir, rebuiltFolder, HasMinedApart(dir)) }

func hasMark(dir, folder string) bool {
	return !modified(dir, filepath.Join(folder, apartFile)).IsZero()
}

func setMark(dir, folder string, isSet bool) error {
	path := filepath.Join(dir, folder, apartFile)
	switch {
	case isSet == hasMark(dir, folder):
		return nil
	case !isSet:
		return os.Remove(path)
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return err
	}
	atomicfile.SyncDir(filepath.Dir(path))
	return nil
}
