package compactors

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// dueAt is the number of tables at which Badger compacts.
const dueAt = 5

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openSlowly opens a store in which each of Badger's messages takes longer than a compactor needs to begin.
func openSlowly(t *testing.T, dir string) *store.Badger {
	s, err := store.Open(store.Config{
		Dir: dir, Params: chain.Regtest(), PauseCompactors: Pause, Log: func(slog.Level, string) { time.Sleep(1200 * time.Millisecond) },
	})
	check(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// putValues writes values that fill several blocks of a table.
func putValues(t *testing.T, s *store.Badger) {
	for i := range 3 {
		check(t, s.Put(strconv.Itoa(i), make([]byte, 5000)))
	}
}

func addTables(t *testing.T, dir string, n int) {
	for range n {
		s := openSlowly(t, dir)
		putValues(t, s)
		check(t, s.Close())
	}
}

func secondTable(dir string) string { return filepath.Join(dir, "chain", "000002.sst") }

// damageTable flips a bit, and returns the table's new content. A sparse file makes the database too large for the next
// Open to find that.
func damageTable(t *testing.T, dir string) []byte {
	f, err := os.OpenFile(secondTable(dir), os.O_WRONLY, 0)
	check(t, err)
	_, err = f.WriteAt([]byte{1}, 7000)
	padding := filepath.Join(dir, "chain", "000900.sst")
	check(t, errors.Join(err, f.Close(), os.WriteFile(padding, nil, 0o600), os.Truncate(padding, 257<<20)))
	return testfile.Read(t, secondTable(dir))
}

func TestStoreDoesNotCompactDamagedTable(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, prepare := range map[string]func(t *testing.T, dir string) (table []byte){
		"due at the open": func(t *testing.T, dir string) []byte {
			addTables(t, dir, dueAt)
			return damageTable(t, dir)
		},
		"due at the close": func(t *testing.T, dir string) []byte {
			addTables(t, dir, dueAt-1)
			s := openSlowly(t, dir)
			putValues(t, s)
			table := damageTable(t, dir)
			check(t, s.Close())
			return table
		},
		"due once the log of a killed node is replayed": func(t *testing.T, dir string) []byte {
			live := t.TempDir()
			addTables(t, live, dueAt-1)
			putValues(t, openSlowly(t, live))
			check(t, os.CopyFS(dir, os.DirFS(live)))
			return damageTable(t, dir)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				table := prepare(t, dir)
				wantDamage(t, openSlowly(t, dir), dir, table)
			})
		})
	}
}

func TestStoreFindsDamageThatArisesAfterOpen(t *testing.T) {
	testenv.SkipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		addTables(t, dir, dueAt-1)
		s := openSlowly(t, dir)
		time.Sleep(time.Minute)
		table := damageTable(t, dir)
		for range 1100 { // fills a memory table
			check(t, s.Put("1", make([]byte, 63<<10)))
		}
		wantDamage(t, s, dir, table)
	})
}

func wantDamage(t *testing.T, s *store.Badger, dir string, table []byte) {
	time.Sleep(time.Minute)
	for _, err := range []error{s.Why(), s.Put("name", nil)} {
		if !errors.As(err, new(*store.DamageError)) {
			t.Errorf("got %v, want a *DamageError", err)
		}
	}
	check(t, s.Close())
	if !bytes.Equal(testfile.Read(t, secondTable(dir)), table) {
		t.Error("the table has changed")
	}
}

func TestStoreCompactsSoundTables(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		addTables(t, dir, dueAt)
		s := openSlowly(t, dir)
		time.Sleep(2 * time.Second)
		check(t, s.Why())
		if _, err := os.Stat(secondTable(dir)); err == nil {
			t.Error("the table was not compacted")
		}
	})
}
