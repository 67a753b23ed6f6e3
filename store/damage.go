package store

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
	"github.com/dgraph-io/badger/v4/pb"
	"google.golang.org/protobuf/proto"

	"cairn/chain"
	"cairn/internal/atomicfile"
	"cairn/store/salvage"
)

// DamageError is returned if a store is damaged. Open has not changed the store.
type DamageError struct {
	Dir  string // data folder of the store
	What string // damaged part of the store
	Err  error  // cause of the error; may be nil

	// Maybe is set if the store may be undamaged, because Badger also reports damage if the system has run out of a
	// resource, such as memory.
	Maybe bool
}

// Parts of DamageError.What.
const (
	wholeFolder = "the folder"
	isMissing   = " is missing"
)

// Error describes the problem and how to solve it.
func (e *DamageError) Error() string {
	if e.What == wholeFolder+isMissing {
		return fmt.Sprintf("the chain in %s is missing: put that folder back or, to start over, delete %s too; "+
			"the node then begins at block 0, and downloads the chain of its peers if they have one",
			filepath.Join(e.Dir, databaseFolder), filepath.Join(e.Dir, markFile))
	}
	what := e.What
	if e.Err != nil {
		what += ": " + e.Err.Error()
	}
	what = strings.Join(strings.Fields(what), " ") // remove line breaks from Badger's errors
	first := ""
	if e.Maybe {
		first = "try again; if that does not help, "
	}
	return fmt.Sprintf("the chain in %s is damaged (%s): %s`cairn db reindex` recovers all readable blocks; "+
		"if there are none, move that folder and %s away, and the node downloads the chain again",
		filepath.Join(e.Dir, databaseFolder), what, first, filepath.Join(e.Dir, markFile))
}

// Unwrap returns the cause of the error.
func (e *DamageError) Unwrap() error { return e.Err }

// damage returns a *DamageError. If the operating system denied access to the files, it returns another error
// instead, because users might otherwise delete an undamaged chain.
func damage(dir, what string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return &DamageError{Dir: dir, What: what + isMissing}
	}
	if system, ok := errors.AsType[syscall.Errno](err); ok && system != syscall.EIO || salvage.Refusal(err) != 0 {
		return fmt.Errorf("open the chain in %s: %s: %w", filepath.Join(dir, databaseFolder), what, err)
	}
	return &DamageError{Dir: dir, What: what, Err: err}
}

// parseMark parses the mark file. If a newer version wrote it, only the format number must be valid, because the
// other fields may have changed.
func parseMark(dir string, raw []byte) (m marker, err error) {
	var head struct {
		Format int `json:"format"`
	}
	if json.Unmarshal(raw, &head) == nil && head.Format > format {
		_ = json.Unmarshal(raw, &m) // keeps the fields that this version can still read
		m.Format = head.Format
		return m, nil
	}
	if err = json.Unmarshal(raw, &m); err != nil {
		return m, damage(dir, markFile+" cannot be read", err)
	}
	if m.Format < 1 || m.Genesis == (chain.Hash{}) {
		return m, damage(dir, markFile+" does not tell whose the chain is", nil)
	}
	return m, nil
}

// openDatabase opens Badger. It converts a panic to an error, because Badger panics on some kinds of damage.
func openDatabase(c Config, log *badgerLog) (db *badger.DB, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = damage(c.Dir, "the database panicked", fmt.Errorf("%v", r))
		}
		if d := (*DamageError)(nil); errors.As(err, &d) {
			d.Maybe = true
		}
	}()
	o := badgerOptions(c).WithLogger(log)
	if c.PauseCompactors != nil {
		o = onDemandOptions(o)
	}
	if db, err = badger.Open(o); err != nil {
		return nil, damage(c.Dir, "the database does not open", err)
	}
	return db, nil
}

// prepare checks the files of the database before Badger opens them. It deletes files that a crash has left and that
// Badger cannot handle.
func prepare(c Config, m *marker) error {
	if m.Beginning { // the first open of the store was interrupted, so no write has been acknowledged yet
		if err := recreateFolder(filepath.Join(c.Dir, databaseFolder)); err != nil {
			return fmt.Errorf("begin the chain: %w", err)
		}
		atomicfile.SyncDir(c.Dir)
		return nil
	}
	l := databaseCheck{dir: c.Dir, folder: filepath.Join(c.Dir, databaseFolder), suspect: m.Suspect}
	if err := l.run(badgerOptions(c)); err != nil {
		return err
	}
	// Write the mark file before deleting empty logs. After a crash in between, the next open would otherwise not
	// know that blocks may be missing.
	if m.Suspect = m.Suspect || l.hasEmptyValueLog(); m.Suspect {
		if err := writeMark(c, *m); err != nil {
			return err
		}
	}
	return l.removeLeftovers()
}

// recreateFolder replaces a folder with an empty one.
func recreateFolder(folder string) error {
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	return os.Mkdir(folder, 0o700)
}

// run checks the files of a database before Badger opens them. Badger itself would create a new database if the
// manifest is missing, delete the tables that a truncated manifest does not list, and end the process if it cannot
// read a table. It would also report disk corruption as a torn write.
func (c *databaseCheck) run(o badger.Options) error {
	if err := c.listFiles(); err != nil {
		return damage(c.dir, wholeFolder, err)
	}
	if err := checkOpenable(c.folder); err != nil {
		return damage(c.dir, "its files", err)
	}
	if err := c.readManifest(o); err != nil {
		return damage(c.dir, badger.ManifestFilename, err)
	}
	if _, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{Dir: c.folder, ReadOnly: true}); err != nil {
		return damage(c.dir, badger.KeyRegistryFileName, err)
	}
	if c.logs == 0 && !c.suspect {
		return damage(c.dir, "the value log is missing", nil)
	}
	newest, err := c.checkListedTables()
	if err == nil {
		err = c.checkMemtableLogs()
	}
	if err == nil {
		err = c.checkUnlistedTables(newest)
	}
	if err == nil {
		err = c.checkNewestValueLog(newest)
	}
	return err
}

// checkNewestValueLog keeps Badger from truncating that log at a damaged value. newest is the highest version in the
// tables.
func (c *databaseCheck) checkNewestValueLog(newest uint64) error {
	if c.newestValueLog == "" {
		return nil
	}
	for version := range c.memtableVersions {
		newest = max(newest, version)
	}
	largeKinds := []byte{kindBody, kindDiff, kindNamed}
	if err := salvage.CheckValueLog(filepath.Join(c.folder, c.newestValueLog), largeKinds, newest); err != nil {
		return damage(c.dir, c.newestValueLog, err)
	}
	return nil
}

func (c *databaseCheck) checkMemtableLogs() error {
	c.memtableVersions = map[uint64]bool{}
	for _, name := range c.memtableLogs {
		if _, err := salvage.CheckMemtableLog(filepath.Join(c.folder, name), c.memtableVersions); err != nil {
			return damage(c.dir, name, err)
		}
	}
	return nil
}

// databaseCheck compares the files of a database with its manifest.
type databaseCheck struct {
	dir, folder      string
	suspect          bool             // whether an earlier open deleted an empty value log
	tables           map[uint64]int64 // size in bytes of each table that exists
	logs             int              // number of value logs, including empty ones
	newestValueLog   string           // name of the newest value log that is not empty
	emptyLogs        []string         // names of empty value logs and of empty memory table logs
	unlistedTables   []string         // names of the tables that are not in the manifest (see checkUnlistedTables)
	memtableLogs     []string         // names of memory table logs that are not empty
	memtableVersions map[uint64]bool  // versions of the entries in memtableLogs
	manifest         map[uint64]badger.TableManifest
	compacted        map[uint64]bool // tables that the manifest records as deleted
}

func (c *databaseCheck) listFiles() error {
	files, err := os.ReadDir(c.folder)
	if err != nil {
		return err
	}
	c.tables = map[uint64]int64{}
	for _, f := range files {
		info, err := f.Info()
		if err != nil {
			return err
		}
		c.recordFile(f.Name(), info.Size())
	}
	return nil
}

func (c *databaseCheck) recordFile(name string, size int64) {
	id, kind := salvage.FileKind(name)
	switch kind {
	case ".sst":
		c.tables[id] = size
		return
	case salvage.ValueLog:
		c.logs++
	case ".mem":
	default:
		return
	}
	switch {
	case size == 0:
		c.emptyLogs = append(c.emptyLogs, name)
	case kind == ".mem":
		c.memtableLogs = append(c.memtableLogs, name)
	default:
		c.newestValueLog = max(c.newestValueLog, name)
	}
}

func (c *databaseCheck) readManifest(o badger.Options) error {
	f, err := os.Open(filepath.Join(c.folder, badger.ManifestFilename))
	if err != nil {
		return err
	}
	defer f.Close()
	m, validLength, err := badger.ReplayManifestFile(f, o.ExternalMagicVersion, o)
	if err != nil {
		return err
	}
	raw := make([]byte, validLength)
	if _, err := f.ReadAt(raw, 0); err != nil {
		return err
	}
	c.manifest = m.Tables
	c.compacted, err = deletedTables(raw)
	return err
}

// deletedTables returns the tables that a valid manifest records as deleted. After its header, a manifest contains sets
// of changes, each preceded by its length and its checksum.
func deletedTables(manifest []byte) (map[uint64]bool, error) {
	const header, lengthAndChecksum = 8, 8
	deleted := map[uint64]bool{}
	for rest := manifest[header:]; len(rest) > 0; {
		end := lengthAndChecksum + binary.BigEndian.Uint32(rest)
		var set pb.ManifestChangeSet
		if err := proto.Unmarshal(rest[lengthAndChecksum:end], &set); err != nil {
			return nil, err
		}
		for _, c := range set.Changes {
			deleted[c.Id] = c.Op == pb.ManifestChange_DELETE
		}
		rest = rest[end:]
	}
	return deleted, nil
}

// wholeTables is the maximum total size of the tables, in bytes, for which Open checks every block of every table. In
// a larger database, it only checks the index and the last block of each table, because Badger has to read those
// anyway.
const wholeTables = 256 << 20

func (c *databaseCheck) checkTable(id uint64, t badger.TableManifest, total int64) (newest uint64, err error) {
	blocks := salvage.LastBlock
	switch {
	// the blocks cannot be checked, because their checksums are those of the uncompressed data, and CheckTable does not
	// decompress
	case t.Compression != options.None:
		blocks = salvage.NoBlocks
	case total <= wholeTables:
		blocks = salvage.AllBlocks
	}
	return salvage.CheckTable(filepath.Join(c.folder, salvage.TableName(id)), blocks)
}

// checkListedTables checks the tables that are in the manifest. It returns the highest version among their entries.
func (c *databaseCheck) checkListedTables() (newest uint64, err error) {
	total := int64(0)
	for _, size := range c.tables {
		total += size
	}
	for id, t := range c.manifest {
		if _, there := c.tables[id]; !there {
			return 0, damage(c.dir, fmt.Sprintf("%s is missing", salvage.TableName(id)), nil)
		}
		version, err := c.checkTable(id, t, total)
		if err != nil {
			return 0, damage(c.dir, salvage.TableName(id), err)
		}
		newest = max(newest, version)
	}
	return newest, nil
}

// checkUnlistedTables checks the tables that are not in the manifest, because Badger deletes them. After a crash, three
// kinds of unlisted tables may be deleted. The manifest records the deletion of tables that a compaction read; they may
// be newer than its output, which omits deleted keys. Tables that a compaction wrote contain no newer version than the
// listed tables. Flushed memory tables contain newer ones, but the same entries are still in the log of the memory
// table. Any other unlisted table means that the manifest is damaged.
func (c *databaseCheck) checkUnlistedTables(newest uint64) error {
	for id := range c.tables {
		if _, named := c.manifest[id]; named {
			continue
		}
		c.unlistedTables = append(c.unlistedTables, salvage.TableName(id))
		version, err := salvage.CheckTable(filepath.Join(c.folder, salvage.TableName(id)), salvage.LastBlock)
		// if a table cannot be read, it was never completed and may be deleted
		if err == nil && version > newest && !c.memtableVersions[version] && !c.compacted[id] {
			return damage(c.dir, fmt.Sprintf("%s does not name %s", badger.ManifestFilename, salvage.TableName(id)), nil)
		}
	}
	return nil
}

// hasEmptyValueLog reports whether there is an empty value log, which may mean that blocks are lost.
func (c *databaseCheck) hasEmptyValueLog() bool {
	return slices.ContainsFunc(c.emptyLogs, func(name string) bool { return filepath.Ext(name) == salvage.ValueLog })
}

// removeLeftovers deletes files that a crash has left. These are empty logs, and tables that are not in the manifest
// and could fill the disk. A log is left empty if the process crashes while Badger creates or deletes it. Badger
// would fail to open a database with an empty log at the first attempt, and succeed at the next one.
func (c *databaseCheck) removeLeftovers() error {
	if len(c.emptyLogs)+len(c.unlistedTables) == 0 {
		return nil
	}
	for _, name := range append(c.emptyLogs, c.unlistedTables...) {
		if err := os.Remove(filepath.Join(c.folder, name)); err != nil {
			return fmt.Errorf("remove what a crash left: %w", err)
		}
	}
	atomicfile.SyncDir(c.folder)
	return nil
}

// newestBlocks is the number of blocks that Open reads to find out whether the end of the value log is missing.
const newestBlocks = 16

// checkBlocksReadable returns an error if one of the newest blocks or its undo data is unreadable. If all is set, it
// reads all blocks.
func (db *chainDB) checkBlocksReadable(all bool) error {
	return db.kv.view(func(s snapshot) error {
		if all {
			return readAll(s)
		}
		e, err := tipOf(s)
		for n := 0; err == nil && n < newestBlocks && e.State.Height > 0; n++ {
			if err = readBlock(s, e.State.ID); err == nil {
				e, err = entryOf(s, e.Header.Prev)
			}
		}
		return err
	})
}

func readBlock(s snapshot, id chain.Hash) error {
	b, err := bodyOf(s, id)
	if err != nil {
		return fmt.Errorf("block %v: %w", id, err)
	}
	if _, err := diffOf(s, b); err != nil {
		return fmt.Errorf("undo data of block %v: %w", id, err)
	}
	return nil
}

func readAll(s snapshot) error {
	err := s.each(span{prefix: []byte{kindBody}}, func(key, raw []byte) error {
		_, err := chain.DecodeTrusted(chain.Hash(key[1:]), raw)
		return err
	})
	if err != nil {
		return fmt.Errorf("blocks: %w", err)
	}
	err = s.each(span{prefix: []byte{kindDiff}}, func(key, raw []byte) error {
		return soundDiff(chain.Hash(key[1:]), raw)
	})
	if err != nil {
		return fmt.Errorf("undo data: %w", err)
	}
	return nil
}
