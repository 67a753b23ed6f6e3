package store

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/internal/dirlock"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// stopped returns a cleanly closed folder with a model's chain.
func stopped(t *testing.T, p *chain.Params) (string, *model) {
	t.Helper()
	dir, w := t.TempDir(), newModel(p, 21)
	s := openBadger(t, p, dir)
	live := func() {
		grow(t, w, 6, s)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	live()
	s = openBadger(t, p, dir) // so that there are two tables
	live()
	return dir, w
}

// files reads a folder; lock files come and go.
func files(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	all := map[string][]byte{}
	err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == dirlock.File || e.Name() == "LOCK" {
			return err
		}
		raw, err := os.ReadFile(name)
		all[name[len(dir):]] = raw
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// sameFiles fails the test if a folder differs from an earlier result of files.
func sameFiles(t *testing.T, dir string, before map[string][]byte) {
	t.Helper()
	if now := files(t, dir); !maps.EqualFunc(before, now, bytes.Equal) {
		t.Fatalf("%s was touched: %v, was %v", dir, slices.Sorted(maps.Keys(now)), slices.Sorted(maps.Keys(before)))
	}
}

func writeFile(t *testing.T, content []byte, path ...string) {
	t.Helper()
	testfile.Write(t, filepath.Join(path...), content)
}

// matching returns the files in dir that match a pattern. There must be at least one.
func matching(t *testing.T, dir, pattern string) []string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(names) == 0 {
		t.Fatalf("no %s: %v", pattern, err)
	}
	return names
}

func first(t *testing.T, dir, pattern string) string {
	t.Helper()
	return matching(t, dir, pattern)[0]
}

// remove removes all that is named so.
func remove(t *testing.T, dir, pattern string) {
	t.Helper()
	for _, name := range matching(t, dir, pattern) {
		if err := os.RemoveAll(name); err != nil {
			t.Fatal(err)
		}
	}
}

func edit(t *testing.T, name string, change func([]byte) []byte) {
	t.Helper()
	writeFile(t, change(testfile.Read(t, name)), name)
}

func half(raw []byte) []byte  { return raw[:len(raw)/2] }
func none([]byte) []byte      { return nil }
func zeros(raw []byte) []byte { return make([]byte, len(raw)) }

// bent changes one byte, counted from the end if at is negative.
func bent(at int) func([]byte) []byte {
	return func(raw []byte) []byte {
		raw[(at+len(raw))%len(raw)] ^= 0x55
		return raw
	}
}

func text(s string) func([]byte) []byte { return func([]byte) []byte { return []byte(s) } }

// Open reports each kind of corruption with advice. It changes no file, because there may be no other copy.
func TestOpenLeavesCorruptStoreUnchanged(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Easy()
	whole, _ := stopped(t, p)
	const manifest, table = "chain/MANIFEST", "chain/*.sst"
	for name, c := range map[string]struct {
		file   string
		change func([]byte) []byte // nil removes
	}{
		"manifest missing":       {manifest, nil},
		"manifest empty":         {manifest, none},
		"manifest half":          {manifest, half},
		"manifest begins only":   {manifest, func(raw []byte) []byte { return raw[:16] }},
		"manifest without last":  {manifest, func(raw []byte) []byte { return raw[:len(raw)-1] }},
		"manifest zeros":         {manifest, zeros},
		"manifest bent":          {manifest, bent(20)},
		"folder missing":         {"chain", nil},
		"table missing":          {table, nil},
		"table empty":            {table, none},
		"table half":             {table, half},
		"table zeros":            {table, zeros},
		"table first block":      {table, bent(10)},
		"table footer":           {table, bent(-1)},
		"table footer far":       {table, bent(-4)},
		"table checksum":         {table, bent(-6)},
		"table index":            {table, bent(-60)},
		"registry zeros":         {"chain/KEYREGISTRY", zeros},
		"registry empty":         {"chain/KEYREGISTRY", none},
		"value log missing":      {"chain/*.vlog", nil},
		"mark empty":             {markFile, none},
		"mark half":              {markFile, half},
		"mark of nothing":        {markFile, text("{}")},
		"mark without a genesis": {markFile, text(`{"format":1}`)},
	} {
		t.Run(name, func(t *testing.T) {
			dir := copied(t, whole)
			if c.change == nil {
				remove(t, dir, c.file)
			} else {
				edit(t, first(t, dir, c.file), c.change)
			}
			before := files(t, dir)
			refused(t, p, dir)
			sameFiles(t, dir, before)
		})
	}
}

// refused wants the open to fail twice: the first must not make the second pass.
func refused(t *testing.T, p *chain.Params, dir string) {
	t.Helper()
	for range 2 {
		s, err := Open(Config{Dir: dir, Params: p})
		var damage *DamageError
		if !errors.As(err, &damage) || damage.Dir != dir {
			t.Errorf("got %v, want a *DamageError", err)
		} else if say := err.Error(); !strings.Contains(say, filepath.Join(dir, databaseFolder)) ||
			!strings.Contains(say, filepath.Join(dir, markFile)) {
			t.Errorf("%q does not say what to move", say)
		} else {
			t.Log(say)
		}
		if s != nil {
			_ = s.Close()
		}
	}
}

// Corruption that only Badger detects is reported with the same advice.
func TestOpenReportsCorruptionFoundByBadger(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, databaseFolder), 0o700); err != nil {
		t.Fatal(err)
	}
	writeFile(t, []byte("dear"), dir, databaseFolder, "MANIFEST")
	_, err := openDatabase(Config{Dir: dir, Params: chaintest.Easy()}, &badgerLog{})
	if !errors.As(err, new(*DamageError)) {
		t.Errorf("got %v, want a *DamageError", err)
	}
}

// Files left by a crash during the first Open are discarded, since nothing was acknowledged.
func TestOpenDiscardsIncompleteNewDatabase(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	if _, err := mark(Config{Dir: dir, Params: p}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"MANIFEST", "KEYREGISTRY", "00001.mem", "000001.vlog"} {
		writeFile(t, []byte("d"), dir, databaseFolder, name)
	}
	newModel(p, 1).compare(t, openBadger(t, p, dir))
}

// A crash can leave a log empty while it is created or deleted. An empty log that once held blocks was
// truncated by another program, which every Open reports.
func TestOpenDistinguishesEmptyLogsFromTruncatedLogs(t *testing.T) {
	p := chaintest.Easy()
	whole, w := stopped(t, p)
	for _, name := range []string{"00001.mem", "00009.mem", "000009.vlog"} {
		dir := copied(t, whole)
		writeFile(t, nil, dir, databaseFolder, name)
		for range 2 {
			s := openBadger(t, p, dir)
			w.compare(t, s)
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// Open does not write a new genesis block to a database that has lost its chain.
func TestOpenDoesNotRecreateLostGenesis(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	c := Config{Dir: dir, Params: p}
	m, err := mark(c)
	if err != nil {
		t.Fatal(err)
	}
	db, err := openDatabase(c, &badgerLog{})
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	m.Beginning = false
	if err := writeMark(c, m); err != nil {
		t.Fatal(err)
	}
	refused(t, p, dir)
	m.Beginning = true                               // and had it only begun, it would be
	for _, at := range []string{"before", "after"} { // a crash before the genesis, and after
		if err := writeMark(c, m); err != nil {
			t.Fatal(err)
		}
		s := openBadger(t, p, dir)
		newModel(p, 1).compare(t, s)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if m, err := mark(c); err != nil || m.Beginning {
			t.Errorf("%s: the mark still says that it begins: %+v, %v", at, m, err)
		}
	}
}

func TestNewerFormatIsReportedDespiteUnknownMarkerContent(t *testing.T) {
	dir := t.TempDir()
	for _, fields := range []string{``, `,"genesis":""`, `,"network":{"name":"main"}`} {
		writeFile(t, fmt.Appendf(nil, `{"format":%d%s}`, format+1, fields), dir, markFile)
		_, err := Open(Config{Dir: dir, Params: chaintest.Easy()})
		if !errors.As(err, new(*FormatError)) {
			t.Errorf("with the fields %q: got %v, want a *FormatError", fields, err)
		}
	}
}

// A crash leaves tables that the manifest does not list: incomplete ones, and copies of data in other tables.
func TestOpenToleratesTablesMissingFromManifest(t *testing.T) {
	p := chaintest.Easy()
	dir, w := stopped(t, p)
	raw := testfile.Read(t, first(t, dir, "chain/*.sst"))
	for name, raw := range map[string][]byte{"000901.sst": raw, "000902.sst": zeros(raw), "000903.sst": nil} {
		writeFile(t, raw, dir, databaseFolder, name)
	}
	w.compare(t, openBadger(t, p, dir))
}

// A crash may leave a table that was just written from a memtable whose log still exists; two crashes leave
// two. An unlisted table whose data is in no log means that the manifest was truncated.
func TestTableMissingFromManifestNeedsItsMemtableLog(t *testing.T) {
	testenv.SkipIfShort(t)
	p, dir := chaintest.Easy(), killedFolder(t)
	whole, w := stopped(t, p)
	s := openBadger(t, p, whole)
	grow(t, w, 200, s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	put := func(name, from string) { writeFile(t, testfile.Read(t, from), dir, databaseFolder, name) }
	tables := matching(t, whole, "chain/*.sst")
	put("000001.sst", tables[0])
	put("000002.sst", tables[len(tables)-1])
	refused(t, p, dir)
	put("000002.sst", tables[0])
	s = openBadger(t, p, dir)
	load(t, p, s, 0).compare(t, s)
}

// A crash may leave the tables that a compaction read. If the last write was a deletion, which the compaction has
// discarded, one of them is newer than all listed tables.
func TestOpenToleratesCompactedTableThatEndsWithDeletion(t *testing.T) {
	p := chaintest.Easy()
	dir, w := stopped(t, p)
	s := openBadger(t, p, dir)
	do(t, errors.Join(s.Put("name", []byte("value")), s.Put("name", nil), s.Close()))
	inputs := map[string][]byte{}
	for _, table := range matching(t, dir, "chain/*.sst") {
		inputs[table] = testfile.Read(t, table)
	}
	db, err := badger.Open(badgerOptions(Config{Dir: dir, Params: p}).WithCompactL0OnClose(true))
	do(t, err)
	do(t, db.Close())
	for table, raw := range inputs {
		writeFile(t, raw, table)
	}
	w.compare(t, openBadger(t, p, dir))
}

// Users must not be advised to discard a chain because the system has run out of a resource.
func TestResourceExhaustionIsNotReportedAsCorruption(t *testing.T) {
	for _, system := range []error{syscall.EACCES, syscall.ENOSPC, syscall.EMFILE} {
		err := damage("here", "it", &fs.PathError{Op: "open", Path: "x", Err: system})
		if errors.As(err, new(*DamageError)) || !errors.Is(err, system) {
			t.Errorf("got %v", err)
		}
	}
	for _, broken := range []error{fs.ErrNotExist, syscall.ENOENT, syscall.EIO, errNoGenesis} {
		if err := damage("here", "it", broken); !errors.As(err, new(*DamageError)) {
			t.Errorf("got %v", err)
		}
	}
}

// endOfTxn is the key with which Badger ends each transaction in a log.
var endOfTxn = []byte("!badger!txn")

// Corruption in the middle of a memtable's log is not a torn write, because the entries after it were
// acknowledged.
func TestCorruptionInsideLogIsNotATornWrite(t *testing.T) {
	testenv.SkipIfShort(t)
	p, dir := chaintest.Easy(), killedFolder(t)
	log := first(t, dir, "chain/*.mem")
	raw := testfile.Read(t, log)
	marks := bytes.Count(raw, endOfTxn)
	if marks < 10 {
		t.Fatalf("only %d transactions in the log", marks)
	}
	whole := slices.Clone(raw)
	broken := bytes.Index(raw, endOfTxn) + 200 // in the second of them
	raw[broken] ^= 1
	writeFile(t, raw, log)
	refused(t, p, dir)
	end := bytes.LastIndex(whole, endOfTxn) // in the last of them: a crash may have torn it
	whole[end] ^= 1
	writeFile(t, whole, log)
	s := openBadger(t, p, dir)
	load(t, p, s, 0).compare(t, s)
}
