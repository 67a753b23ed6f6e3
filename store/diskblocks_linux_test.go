package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"cairn/chain/chaintest"
	"cairn/test/testenv"
)

// The logs never grow beyond the blocks that were allocated for them.
func TestLogFilesStayWithinPreallocatedSpace(t *testing.T) {
	testenv.SkipIfShort(t)
	s, random := openBadger(t, chaintest.Easy(), t.TempDir()), rand.New(rand.NewPCG(1, 2))
	for range 50 {
		b := newBatch()
		for range 1 + random.IntN(200) {
			b.put(anyName(random), make([]byte, random.IntN(300)))
		}
		b.put(keyNamed("large"), make([]byte, valueThreshold+random.IntN(valueThreshold)))
		do(t, s.files.write(b))
		for kind, l := range s.files.blocks.logs {
			if end := endOfLog(t, s.files.folder.path, kind, l.allocated+1<<20); end > l.written || l.written > l.allocated {
				t.Fatalf("%s ends at byte %d, expected up to %d, allocated up to %d", kind, end, l.written, l.allocated)
			}
		}
	}
}

func anyName(random *rand.Rand) []byte {
	return binary.BigEndian.AppendUint64(keyNamed("random "), random.Uint64())
}

// endOfLog returns how many bytes of the newest log of a kind are written, up to a limit.
func endOfLog(t *testing.T, folder, kind string, limit int64) int64 {
	t.Helper()
	logs := matching(t, folder, "*"+kind)
	f, err := os.Open(logs[len(logs)-1])
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	raw, err := io.ReadAll(io.LimitReader(f, limit))
	if err != nil {
		t.Fatal(err)
	}
	return int64(len(bytes.TrimRight(raw, "\x00")))
}

// A compaction begins, and transactions too, after another program has taken the whole disk. The
// database answers, refuses to write, and continues when there is room. Nothing is lost.
func TestDatabaseRefusesWritesOnFullDiskAndRecovers(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	disk := smallDisk(t, LeastRoom+200<<20)
	c := Config{Dir: filepath.Join(disk, "data"), Params: chaintest.Easy()}
	w := entryWriter{random: rand.New(rand.NewPCG(1, 2)), written: map[string][]byte{}}
	s := openWith(t, c)
	do(t, w.write(s))
	do(t, s.Put("dropped", []byte("value")))
	do(t, s.files.db.DropPrefix(keyNamed("dropped"))) // moves all tables to the next level
	do(t, w.write(s))
	do(t, s.Close()) // writes a table of level 0

	c.Free = func(string) (uint64, error) { return 100 * LeastRoom, nil } // it was so a moment ago
	s = openWith(t, c)
	before := tables(t, c)
	ballast, compacted := takeAll(t, disk), make(chan error, 1)
	go func() { compacted <- s.files.db.Flatten(1) }()
	for tables(t, c) == before {
		w.compare(t, s)
	}
	if err := w.write(s); !isFull(t, err) {
		t.Errorf("a transaction on a full disk: %v", err)
	}
	w.compare(t, s)
	do(t, os.Remove(ballast))
	do(t, <-compacted)
	do(t, w.write(s))
	w.compare(t, s)
}

// An entryWriter writes entries that are of no use, and remembers them.
type entryWriter struct {
	random  *rand.Rand
	written map[string][]byte
}

// write writes 8 MB, which are remembered if there is no error.
func (w *entryWriter) write(s *Badger) error {
	b := newBatch()
	for range 1 << 13 {
		value := make([]byte, 1<<10)
		binary.BigEndian.PutUint64(value, w.random.Uint64())
		b.put(anyName(w.random), value)
	}
	err := s.files.write(b)
	for key, c := range b.changes {
		if err == nil {
			w.written[key] = c.value
		}
	}
	return err
}

func (w *entryWriter) compare(t *testing.T, s *Badger) {
	t.Helper()
	do(t, s.files.view(func(now snapshot) error {
		for key, value := range w.written {
			if got, err := now.get([]byte(key)); err != nil || !bytes.Equal(got, value) {
				return fmt.Errorf("%x has %d bytes: %w", key, len(got), err)
			}
		}
		return nil
	}))
}

// tables counts the tables of a database.
func tables(t *testing.T, c Config) int {
	t.Helper()
	return len(matching(t, c.Dir, "chain/*.sst"))
}

// smallDisk mounts a file system in memory.
func smallDisk(t *testing.T, size int) string {
	t.Helper()
	dir := t.TempDir()
	testenv.Root(t)
	testenv.Need(t, "the right to mount", unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%d", size)))
	t.Cleanup(func() { do(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	return dir
}

// takeAll allocates all free blocks of a disk for a file.
func takeAll(t *testing.T, disk string) (name string) {
	t.Helper()
	name = filepath.Join(disk, "ballast")
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for size := int64(0); ; {
		left, err := free(disk)
		if err != nil {
			t.Fatal(err)
		}
		if left == 0 {
			return name
		}
		if err := allocate(f, size, int64(left)); err == nil {
			size += int64(left)
		} else if !isFullDisk(err) {
			t.Fatal(err)
		}
	}
}
