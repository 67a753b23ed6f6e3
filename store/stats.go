package store

import (
	"os"

	"cairn/store/salvage"
)

// Stats contains statistics about the disk usage of a store on disk.
type Stats struct {
	TreeBytes, LogBytes int64 // disk usage in bytes: of the LSM tree, which contains keys and small values, and of the value log
	Tables              []int // number of tables on each level of the LSM tree
}

// Stats returns statistics about the database. After Close, they are all zero.
func (b *Badger) Stats() (s Stats) {
	_ = b.whileOpen(func() error {
		db := b.files.db
		s.TreeBytes, s.LogBytes = databaseSize(db.Opts().Dir)
		for _, level := range db.Levels() {
			s.Tables = append(s.Tables, level.NumTables)
		}
		return nil
	})
	return s
}

// Size returns the disk usage of the database in bytes.
func (b *Badger) Size() int64 {
	s := b.Stats()
	return s.TreeBytes + s.LogBytes
}

// databaseSize returns the disk usage in bytes of the LSM tree, including the logs of memory tables, and of the value
// log. Badger itself reports these sizes only as metrics, which all databases in a process share.
func databaseSize(folder string) (tree, values int64) {
	files, _ := os.ReadDir(folder)
	for _, f := range files {
		info, err := f.Info()
		if err != nil {
			continue // a compaction has just deleted the file
		}
		switch _, kind := salvage.FileKind(f.Name()); kind {
		case salvage.ValueLog:
			values += diskSpace(info)
		case ".sst", ".mem":
			tree += diskSpace(info)
		}
	}
	return tree, values
}
