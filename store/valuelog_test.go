package store

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"cairn/chain/chaintest"
	"cairn/store/salvage"
	"cairn/test/testfile"
)

// Windows allocates the whole length of each file, so the files of a new store must fit into the space that Open
// requires.
func TestNewStoreIsShorterThanRequiredFreeSpace(t *testing.T) {
	dir := t.TempDir()
	openBadger(t, chaintest.Easy(), dir)
	files, err := os.ReadDir(filepath.Join(dir, databaseFolder))
	do(t, err)
	var length int64
	for _, f := range files {
		info, err := f.Info()
		do(t, err)
		length += info.Size()
	}
	if length > keptRoom {
		t.Errorf("the files have %d bytes, but only %d are reserved", length, keptRoom)
	}
}

// withLargeValues returns a closed store whose only value log contains the values "a", "b" and "c".
func withLargeValues(t *testing.T) (dir string) {
	dir = t.TempDir()
	s := openBadger(t, chaintest.Easy(), dir)
	for _, name := range []string{"a", "b", "c"} {
		do(t, s.Put(name, largeValue(name)))
	}
	do(t, s.Close())
	return dir
}

func largeValue(name string) []byte { return bytes.Repeat([]byte(name), valueThreshold) }

func TestOpenDoesNotTruncateAcknowledgedValues(t *testing.T) {
	whole := withLargeValues(t)
	for name, change := range map[string]func([]byte) []byte{
		"first header": bent(salvage.LogHeader + 2),
		"first value":  bent(1000),
		"last value":   bent(-1000),
		"checksum":     bent(-1),
		"half":         half,
		"zero page": func(raw []byte) []byte {
			clear(raw[:4096])
			return raw
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := copied(t, whole)
			edit(t, first(t, dir, "chain/*.vlog"), change)
			before := files(t, dir)
			refused(t, chaintest.Easy(), dir)
			sameFiles(t, dir, before)
		})
	}
}

// A power failure can leave any part of a transaction's values unwritten, even before a complete value.
func TestOpenDropsTornValues(t *testing.T) {
	p, whole := chaintest.Easy(), withLargeValues(t)
	later := copied(t, whole)
	s := openBadger(t, p, later)
	change := newBatch()
	change.put(keyNamed("d"), largeValue("d"))
	change.put(keyNamed("e"), largeValue("e"))
	do(t, s.kv.write(change))
	do(t, s.Close())
	entries := testfile.Read(t, matching(t, later, "chain/*.vlog")[1])[salvage.LogHeader:]
	for name, unwritten := range map[string][2]int{
		"header": {0, 512}, "end of the version": {16, 528}, "middle": {4096, 8192}, "end": {len(entries) - 512, len(entries)},
	} {
		t.Run(name, func(t *testing.T) {
			dir, torn := copied(t, whole), bytes.Clone(entries)
			clear(torn[unwritten[0]:unwritten[1]])
			edit(t, first(t, dir, "chain/*.vlog"), func(raw []byte) []byte { return append(raw, torn...) })
			if got, _, err := openBadger(t, p, dir).Get("c"); err != nil || !bytes.Equal(got, largeValue("c")) {
				t.Errorf("the last acknowledged value has %d bytes: %v", len(got), err)
			}
		})
	}
}

func TestAuditFindsUnreadableNamedValue(t *testing.T) {
	p, dir := chaintest.Easy(), withLargeValues(t)
	s := openBadger(t, p, dir) // begins another value log
	do(t, s.Put("empty", []byte{}))
	do(t, s.Close())
	flip(t, dir, "*.vlog", largeValue("b"))
	s = openBadger(t, p, dir)
	if list := audit(t, s.chainDB); len(list) != 1 || !strings.Contains(list[0], `"b"`) {
		t.Errorf("found %v", list)
	}
	if _, _, err := s.Get("b"); err == nil || !strings.Contains(err.Error(), "cairn db verify") {
		t.Errorf("reading the value: %v", err)
	}
}

// Versions up to 0.3.0 wrote value logs of up to 1 GiB. The test writes one that is longer than a new log's whole file.
func TestOpenReadsValueLogLargerThanCurrentLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("writes 200 MB")
	}
	c := Config{Dir: t.TempDir(), Params: chaintest.Easy()}
	b := openWith(t, c)
	do(t, b.Close())

	const megabyte, old, added = 1 << 20, 2*valueLogSize>>20 + 2, valueLogSize>>20 + 2
	name := func(n int) string { return string(rune('A' + n)) }
	value := func(n int) []byte { return bytes.Repeat([]byte{byte(n)}, megabyte) }
	db, err := badger.Open(badgerOptions(c).WithValueLogFileSize(1<<30 - 1))
	do(t, err)
	for n := range old {
		do(t, db.Update(func(txn *badger.Txn) error { return txn.Set(keyNamed(name(n)), value(n)) }))
	}
	do(t, db.Close())

	b = openWith(t, c)
	for n := old; n < old+added; n++ { // fills a new log, and begins another
		do(t, b.Put(name(n), value(n)))
	}
	do(t, b.Close())

	b = openWith(t, c)
	for n := range old + added {
		if got, _, err := b.Get(name(n)); err != nil || !bytes.Equal(got, value(n)) {
			t.Fatalf("value %d has %d bytes or other content: %v", n, len(got), err)
		}
	}
}
