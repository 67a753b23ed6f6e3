package store

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"cairn/chain/chaintest"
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
