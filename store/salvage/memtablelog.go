package salvage

import (
	"bytes"
	"errors"
	"io"
	"os"
)

// txnEnd is the key, without its version, of the entry that marks the end of a transaction in a memory table log.
var txnEnd = []byte("!badger!txn")

// errBroken is the error for a log that contains complete transactions after a damaged entry.
var errBroken = errors.New("it cannot be read to its end, and more was written behind that")

// CheckMemtableLog checks the log of a memory table for damage. It adds the versions of the log's entries to
// versions, and returns the offset after the last complete transaction.
//
// Badger reads such a log up to the first invalid entry, and assumes that a crash interrupted the writing of that
// entry. But every transaction is synced before the next one begins, so a crash can damage only the last one. If more
// than one transaction ends after the first invalid entry, a crash was not the cause, and CheckMemtableLog returns an
// error.
func CheckMemtableLog(name string, versions map[uint64]bool) (end int64, err error) {
	f, size, err := openWithSize(name)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	at := int64(LogHeader)
	end = at
	for at < size {
		r, next, torn := logEntry(f, at, size)
		if torn != nil {
			break
		}
		versions[r.Version], at = true, next
		if r.meta&metaTxn == 0 {
			end = at
		}
	}
	n, err := transactionEnds(f, at, size)
	if err == nil && n > 1 {
		err = errBroken
	}
	return end, err
}

// transactionEnds returns the number of transactions in a log that end after the given offset.
func transactionEnds(f *os.File, at, size int64) (n int, err error) {
	const chunk = 1 << 20
	window := make([]byte, min(int64(chunk+len(txnEnd)-1), size))
	for at = nextData(f, at, size); at < size; at = nextData(f, at+chunk, size) {
		k, err := f.ReadAt(window, at)
		if err != nil && !errors.Is(err, io.EOF) {
			return n, err
		}
		n += bytes.Count(window[:k], txnEnd)
	}
	return n, nil
}
