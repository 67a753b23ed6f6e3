package store

import (
	"cmp"
	"fmt"
	"path/filepath"
)

// LeastRoom is the free disk space in bytes that a node needs to accept blocks and payments. It needs more on
// networks whose blocks can have more than one megabyte, and before a large compaction by Badger.
const LeastRoom = 500_000_000

const (
	// keptRoom is the free space in bytes that the store reserves for Badger, by refusing writes of its own. Badger
	// needs it to flush and compact: one compaction of level 0 takes 330 to 400 MB. On a full disk, flushes and
	// compactions wait or, if diskBlocks cannot allocate blocks, end the process.
	keptRoom = 400_000_000

	// intakeRoom is the free space in bytes that a node needs in addition to keptRoom to accept a block.
	intakeRoom = LeastRoom - keptRoom

	reserveFile  = "reserve" // name of a file in the database folder that only reserves disk space (see keepReserve)
	reserveBytes = 1 << 20
)

// PrepareMapping allocates disk blocks for a file that Badger is about to map for writing. It ignores files outside an
// open database, and does nothing on systems other than Linux.
//
// The program cairn calls it before each mapping, so that its node survives if another program fills the disk
// completely. Without these calls, the store still refuses writes if the disk is nearly full, but a completely full
// disk may end the process with SIGBUS. No committed data is lost in either case.
func PrepareMapping(fd int) { prepareMapping(fd) }

// FullError is returned if the disk that contains a data folder is nearly full. Nothing was written.
type FullError struct {
	Dir         string
	Free, Least uint64 // free space and required space in bytes
}

// Error describes the problem and how to solve it.
func (e *FullError) Error() string {
	return fmt.Sprintf("only %d MB are free on the disk of %s, and %d MB are needed: make room there, "+
		"or move the data directory to a larger disk",
		e.Free/1_000_000, e.Dir, e.Least/1_000_000)
}

// RoomForFiles returns a *FullError if the disk of a folder is too full for a node's files outside the database. That
// disk is not the database's if the user has moved the chain.
func RoomForFiles(dir string) error { return freeSpace{dir: dir, free: free}.require(intakeRoom) }

// freeSpace compares the free space on a disk with the space that a database needs.
type freeSpace struct {
	dir    string
	free   func(dir string) (uint64, error)
	kept   uint64        // minimum number of bytes that must stay free on the disk
	upkeep func() uint64 // returns how many bytes Badger may write in the background; nil means none
}

func freeSpaceOf(c Config) freeSpace {
	if c.Free == nil {
		c.Free = free
	}
	dir := cmp.Or(linkTarget(filepath.Join(c.Dir, databaseFolder)), c.Dir)
	return freeSpace{dir: dir, free: c.Free, kept: keptRoom * uint64(memTable(c.Params.MaxBlock)/memTable(1))}
}

// require returns a *FullError unless the disk has this number of free bytes in addition to what the database needs. If
// the operating system does not report the free space, it returns nil.
func (s freeSpace) require(bytes uint64) error {
	n, err := s.free(s.dir)
	if err != nil || n >= 10*s.kept+bytes {
		return nil
	}
	kept := s.kept
	if s.upkeep != nil {
		kept = max(kept, s.upkeep())
	}
	if n < kept+bytes {
		return &FullError{Dir: s.dir, Free: n, Least: kept + bytes}
	}
	return nil
}

// maxBackgroundBytes returns how many bytes Badger may write in the background. This covers the memory tables and a
// compaction of level 0 into the base level. The compaction needs space for the new tables before it deletes the old
// ones.
func (kv *badgerKV) maxBackgroundBytes() uint64 {
	o := kv.db.Opts()
	sum := int64(o.NumMemtables) * o.MemTableSize
	for _, l := range kv.db.Levels() {
		if l.Level == 0 || l.IsBaseLevel {
			sum += l.Size
		}
	}
	return uint64(sum)
}
