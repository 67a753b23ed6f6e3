package salvage

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
)

// CheckValueLog returns an error if truncating a value log at its first invalid entry would delete a committed value.
// committed is the highest version in the tables and in the logs of the memory tables; kinds is as in ReadEntries.
//
// Badger truncates its newest value log in this way. It syncs the values of a transaction before it writes the keys,
// so a crash can tear only entries with a higher version.
func CheckValueLog(name string, kinds []byte, committed uint64) error {
	f, size, err := openWithSize(name)
	if err != nil {
		return err
	}
	defer f.Close()
	var firstInvalid error
	for at := int64(LogHeader); at < size; {
		_, next, err := logEntry(f, at, size)
		if errors.As(err, new(*fs.PathError)) {
			return err
		}
		if err != nil {
			next = resync(f, at+1, size, kinds)
			if firstInvalid == nil {
				firstInvalid = fmt.Errorf("the value at byte %d cannot be read", at)
			}
		}
		if firstInvalid != nil && isCommitted(f, at, size, committed) {
			return firstInvalid
		}
		at = next
	}
	return nil
}

// isCommitted reports whether the entry at an offset of a log has at most the given version. The entry may be torn:
// versions are stored inverted, so unwritten bytes can only make them higher.
func isCommitted(f io.ReaderAt, at, size int64, committed uint64) bool {
	h, err := readEntryHeader(f, at, size)
	if err != nil {
		return false
	}
	key := make([]byte, h.key)
	if _, err := f.ReadAt(key, at+int64(h.size)); err != nil {
		return false
	}
	var e Entry
	return e.parseInternalKey(key) && e.Version <= committed
}
