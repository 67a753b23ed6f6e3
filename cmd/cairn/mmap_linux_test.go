package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"cairn/chain"
	"cairn/store"
)

// In this program, a new table of the database has all its disk blocks before Badger writes to it.
func TestMmapPreallocatesNewDatabaseTables(t *testing.T) {
	dir := t.TempDir()
	s, err := store.Open(store.Config{Dir: dir, Params: chain.Regtest()})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	f, err := os.Create(filepath.Join(dir, "chain", "999999.sst"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const size = 1 << 20
	fd := int(f.Fd())
	if err := unix.Fallocate(fd, 0, 0, 1); err != nil {
		t.Skipf("the file system does not allocate blocks: %v", err)
	}
	if err := errors.Join(f.Truncate(0), f.Truncate(size)); err != nil { // leaves a file without blocks
		t.Fatal(err)
	}
	m, err := unix.Mmap(fd, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	var info unix.Stat_t
	if err := errors.Join(unix.Munmap(m), unix.Fstat(fd, &info)); err != nil || info.Blocks*512 < size {
		t.Errorf("a mapping of %d bytes has %d blocks of 512 bytes: %v", size, info.Blocks, err)
	}
}
