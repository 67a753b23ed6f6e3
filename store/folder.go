package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"cairn/chain"
	"cairn/internal/atomicfile"
	"cairn/internal/dirlock"
	"cairn/internal/smallfile"
)

// Names of the store's files in a data folder.
const (
	databaseFolder = "chain"      // folder of the Badger database
	markFile       = "store.json" // mark file, which contains the store's format and network (see marker)
)

// format is the version of the keys (see keys.go) and of their encodings. Since format 2, the indexes of the newest
// blocks may not be on disk yet; the key w marks where these blocks begin. Since format 3, the same applies to
// disconnected blocks and blocks on side branches, which the keys v and i mark. Format 4 stores diffs without the
// data that is also in the block's body, but complete diffs remain valid. Therefore, every database in an older
// format is also valid in format 4.
const format = 4

// marker is the content of the mark file. It is read before the database is opened, because this version may be
// unable to read the database of a newer version.
type marker struct {
	Format  int        `json:"format"`
	Network string     `json:"network"`
	Genesis chain.Hash `json:"genesis"`

	// Beginning means that the store is new, and the genesis block may not be on disk yet. It is cleared before
	// anything else is written.
	Beginning bool `json:"beginning,omitempty"`

	// Suspect means that an empty value log was deleted. Either a crash left it empty, or the blocks in it were lost.
	// Suspect is cleared once all blocks have been read successfully.
	Suspect bool `json:"suspect,omitempty"`

	// Swap is set while a Rebuild replaces the old database. It is the name to which the old database's folder is
	// renamed.
	Swap string `json:"swap,omitempty"`
}

// currentDatabase returns the path of the database that the next Open uses. During a swap, that is the new one, also
// before it has been renamed.
func (m marker) currentDatabase(dir string) string {
	rebuilt := filepath.Join(dir, newFolder)
	if _, err := os.Lstat(rebuilt); err == nil && m.Swap != "" {
		return rebuilt
	}
	return filepath.Join(dir, databaseFolder)
}

// ForeignError is returned if a folder contains other files, but no store.
type ForeignError struct {
	Dir  string
	File string // name of the first file that does not belong to a store
}

// Error describes the problem and how to solve it.
func (e *ForeignError) Error() string {
	if e.File == databaseFolder {
		return fmt.Sprintf("%s contains the folder %s but no %s, and was not changed: put that file back, move the folder away, "+
			"or choose an empty or a new folder", e.Dir, databaseFolder, markFile)
	}
	return fmt.Sprintf("%s contains %s but no chain, and was not changed: choose an empty or a new folder", e.Dir, e.File)
}

// FormatError is returned if a newer version wrote the store, in a format that this version does not support.
type FormatError struct {
	Dir        string
	Have, Know int
}

// Error describes the problem and how to solve it.
func (e *FormatError) Error() string {
	return fmt.Sprintf("%s has format %d, and this version supports formats up to %d: use a newer version, or another folder",
		e.Dir, e.Have, e.Know)
}

// GenesisError is returned if a store belongs to another network.
type GenesisError struct {
	Dir string
	// name of the store's network in the mark file; empty if the mark file names the right network, but the database has
	// another genesis block
	Network    string
	Have, Want chain.Hash // ids of the store's genesis block and of the expected one
}

// Error describes the problem and how to solve it.
func (e *GenesisError) Error() string {
	return fmt.Sprintf("%s holds the chain of network %q with genesis %v, not %v: choose that network or another folder",
		e.Dir, e.Network, e.Have, e.Want)
}

// inFolder sets the field Dir if err is a *GenesisError. It returns err.
func inFolder(err error, dir string) error {
	if g, ok := errors.AsType[*GenesisError](err); ok {
		g.Dir = dir
	}
	return err
}

// refuseForeign returns a *ForeignError if the data folder contains other files, but no store. It also
// refuses a link to a database that is missing. It writes nothing.
func refuseForeign(c Config) error {
	database := filepath.Join(c.Dir, databaseFolder)
	if to, err := os.Readlink(database); err == nil && linkTarget(database) == "" {
		return fmt.Errorf("%s is a link to %s, which does not exist: mount its disk, or correct the link", database, to)
	}
	if Exists(c.Dir) {
		return nil
	}
	if _, err := os.Lstat(database); err == nil { // a new store would overwrite it, whatever Beside allows
		return &ForeignError{Dir: c.Dir, File: databaseFolder}
	}
	name, err := foreignFile(c.Dir, c.Beside)
	if err != nil {
		return fmt.Errorf("open the data folder: %w", err)
	}
	if name != "" {
		return &ForeignError{Dir: c.Dir, File: name}
	}
	return nil
}

// linkTarget returns the folder to which a symbolic link leads, or "" if there is no such link or folder. Users link
// the database folder to a larger disk.
func linkTarget(link string) string {
	if _, err := os.Readlink(link); err != nil {
		return ""
	}
	target, err := filepath.EvalSymlinks(link)
	if err == nil {
		target, _ = filepath.Abs(target)
	}
	return target
}

// Foreign returns the name of a file in a data folder that belongs neither to a store nor to the program, or "" if
// there is none. The list beside contains patterns for the program's own files.
func Foreign(dir string, beside []string) (name string, err error) {
	return foreignFile(dir, append(slices.Clone(beside), markFile, databaseFolder))
}

func foreignFile(dir string, patterns []string) (string, error) {
	patterns = append(slices.Clone(patterns), newFolder, databaseFolder+".old-*", databaseFolder+".damaged-*") // folders that a Rebuild leaves
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	for _, f := range files {
		if !isExpected(patterns, f.Name()) {
			return f.Name(), err
		}
	}
	return "", err
}

// Owns reports whether a file or folder with this name in a data folder is part of the store.
func Owns(name string) bool {
	return name == markFile || name == databaseFolder || isSideFile(name)
}

// isSideFile reports whether a name is that of a store's lock, one of daemonFiles, or a temporary file.
func isSideFile(name string) bool {
	isFileOrLeftover := func(file string) bool { return name == file || atomicfile.IsLeftover(name, file) }
	return name == dirlock.File || atomicfile.IsLeftover(name, markFile) || slices.ContainsFunc(daemonFiles, isFileOrLeftover)
}

func isExpected(patterns []string, name string) bool {
	switch name {
	case "lost+found", ".DS_Store", "desktop.ini", "Thumbs.db", ".Trashes", ".Spotlight-V100", ".fseventsd",
		"System Volume Information", "$RECYCLE.BIN":
		return true // the operating system creates these files
	}
	if isSideFile(name) {
		return true
	}
	for _, p := range patterns {
		if ok, err := path.Match(p, name); ok && err == nil {
			return true
		}
	}
	return false
}

// mark reads the mark file, and returns an error if it names another network or a newer format. If the folder is new,
// mark writes the file instead. This happens before the database is created. If a crash interrupts that, the next
// open recognizes the folder by the file, and creates the database.
func mark(c Config) (marker, error) {
	m, err := readMark(c.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		m := marker{Format: format, Network: c.Params.Name, Genesis: c.Params.GenesisID(), Beginning: true}
		return m, writeMark(c, m)
	}
	switch {
	case err != nil:
		return m, err
	case m.Format > format:
		return m, &FormatError{Dir: c.Dir, Have: m.Format, Know: format}
	case m.Genesis != c.Params.GenesisID():
		return m, &GenesisError{Dir: c.Dir, Network: m.Network, Have: m.Genesis, Want: c.Params.GenesisID()}
	}
	return m, nil
}

func readMark(dir string) (marker, error) {
	raw, err := smallfile.Read(filepath.Join(dir, markFile))
	if err != nil {
		return marker{}, fmt.Errorf("read whose folder %s is: %w", dir, err)
	}
	return parseMark(dir, raw)
}

// writeMark atomically replaces the mark file. It also syncs the folders, because a power failure could otherwise
// leave a database without a mark file.
func writeMark(c Config, m marker) error {
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if err := atomicfile.Write(filepath.Join(c.Dir, markFile), append(text, '\n')); err != nil {
		return fmt.Errorf("mark the data folder: %w", err)
	}
	if err := os.MkdirAll(filepath.Join(c.Dir, databaseFolder), 0o700); err != nil {
		return fmt.Errorf("make the database folder: %w", err)
	}
	atomicfile.SyncDir(filepath.Join(c.Dir, databaseFolder))
	atomicfile.SyncDir(c.Dir)
	atomicfile.SyncDir(filepath.Dir(c.Dir))
	return nil
}

// Remove deletes the store in a folder and keeps all other files. The store must not be open. Remove also deletes the
// database of an interrupted Rebuild, from which the next Rebuild would bring the deleted blocks back.
func Remove(dir string) error {
	for _, name := range []string{newFolder, databaseFolder, MempoolFile, CensusFile, markFile} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// Exists reports whether a folder contains a store.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, markFile))
	return err == nil
}
