package salvage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"

	"github.com/dgraph-io/badger/v4/y"
)

// Entry is an entry in a Badger table, value log or memory table log.
type Entry struct {
	Key     []byte
	Version uint64 // version of the entry; among entries with the same key, the one with the highest version is current
	meta    byte
	Value   []byte // the value, or only a reference to it if Elsewhere returns true
	At      Place
}

// Place is the position of a value in the files of a database.
type Place struct {
	File   string
	Offset int64
	Size   int
}

// Read returns the value at this position in the files of a database; folder is the folder of the database.
func (p Place) Read(folder string) ([]byte, error) {
	f, err := os.Open(filepath.Join(folder, p.File))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	raw := make([]byte, p.Size)
	_, err = f.ReadAt(raw, p.Offset)
	return raw, err
}

// These are the flags in the metadata byte that Badger stores with each entry.
const (
	metaDeleted = 1 << 0
	metaPointer = 1 << 1 // the value is in a value log
	metaTxn     = 1 << 6 // the entry is part of a transaction
	metaEnd     = 1 << 7 // the entry marks the end of a transaction
)

// Deleted reports whether the entry deletes its key.
func (e *Entry) Deleted() bool { return e.meta&metaDeleted != 0 }

// Elsewhere reports whether the value is in a value log. If so, the field Value is only a reference to it.
func (e *Entry) Elsewhere() bool { return e.meta&metaPointer != 0 }

// ReadEntries passes each entry in the files of a database folder to the function visit, in no particular order. It
// skips damaged parts, and returns a description of the damage in each file. After damage in a log, it continues with
// the next valid entry whose key begins with one of the bytes in kinds. If the operating system refuses to open or
// read a file, ReadEntries stops and returns the error, because the file may be undamaged. visit must not keep the
// slices in the Entry.
func ReadEntries(folder string, kinds []byte, visit func(Entry) error) (broken []string, err error) {
	files, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		var bad error
		switch _, kind := FileKind(f.Name()); kind {
		case ".sst":
			bad, err = tableEntries(folder, f.Name(), visit)
		case ".vlog", ".mem":
			bad, err = logEntries(folder, f.Name(), kinds, visit)
		}
		if err != nil {
			return broken, err
		}
		if bad != nil {
			broken = append(broken, fmt.Sprintf("%s: %v", f.Name(), bad))
		}
	}
	return broken, nil
}

// skipOrStop decides what ReadEntries does after an error from the operating system. If access was refused, the file
// may be undamaged, so ReadEntries must stop and return the error stop. Otherwise, the file is damaged, so
// ReadEntries skips it and reports the error bad.
func skipOrStop(err error) (bad, stop error) {
	if Refusal(err) != 0 {
		return nil, err
	}
	return err, nil
}

// tableEntries passes each entry of a table to the function visit. It skips blocks whose checksum is wrong, and
// describes them in the error bad.
func tableEntries(folder, name string, visit func(Entry) error) (bad, err error) {
	var damage []error
	defer func() {
		if r := recover(); r != nil { // the code below panics if an offset in the index or in a block is out of range
			bad = errors.Join(append(damage, fmt.Errorf("%v", r))...)
		}
	}()
	f, size, err := openWithSize(filepath.Join(folder, name))
	if err != nil {
		return skipOrStop(err)
	}
	defer f.Close()
	index, err := readIndex(&backwardReader{f, size})
	if err != nil {
		return fmt.Errorf("its index: %w", err), nil
	}
	for i := range index.OffsetsLength() {
		raw, offset, err := readBlock(io.NewSectionReader(f, 0, size), index, i, nil)
		if err != nil {
			damage = append(damage, fmt.Errorf("block %d: %w", i, err))
			continue
		}
		if err := blockEntries(raw, Place{File: name, Offset: offset}, visit); err != nil {
			return nil, err
		}
	}
	return errors.Join(damage...), nil
}

// blockEntries passes each entry in one block of a table to the function visit. The format of a block and of an entry
// is:
//
//	block: entries, offset of each entry, number of entries, checksum, length of checksum
//	entry: length of the prefix shared with the first key, length of the rest, the rest, value
func blockEntries(raw []byte, at Place, visit func(Entry) error) error {
	end := len(raw) - 4
	end -= int(binary.BigEndian.Uint32(raw[end:])) + 4
	n := int(binary.BigEndian.Uint32(raw[end:]))
	starts := raw[end-4*n : end]
	entries := slices.Clip(raw[:end-4*n]) // clipped, like first, so that a wrong length panics
	var first []byte
	for i := range n {
		from, to := int(binary.NativeEndian.Uint32(starts[4*i:])), len(entries)
		if i+1 < n {
			to = int(binary.NativeEndian.Uint32(starts[4*i+4:]))
		}
		e := entries[from:to]
		shared, rest := int(binary.NativeEndian.Uint16(e)), int(binary.NativeEndian.Uint16(e[2:]))
		key := append(slices.Clone(first[:shared]), e[4:4+rest]...)
		if i == 0 {
			first = slices.Clip(key)
		}
		_, expires := binary.Uvarint(e[4+rest+2:])
		value := 4 + rest + 2 + expires
		r := Entry{meta: e[4+rest], Value: e[value:], At: Place{at.File, at.Offset + int64(from+value), len(e) - value}}
		if r.parseInternalKey(key) {
			if err := visit(r); err != nil {
				return err
			}
		}
	}
	return nil
}

// parseInternalKey sets Key and Version from a key in Badger's internal format, which contains both. It returns false
// if Badger itself added the entry, to mark the end of a transaction.
func (e *Entry) parseInternalKey(key []byte) bool {
	if len(key) <= 8 || e.meta&metaEnd != 0 {
		return false
	}
	e.Key, e.Version = key[:len(key)-8], math.MaxUint64-binary.BigEndian.Uint64(key[len(key)-8:])
	return true
}

// errNothingWritten is the error that logEntry returns in the unused space after the last entry of a log.
var errNothingWritten = errors.New("the end")

// logEntries passes each entry in a value log or memory table log to the function visit. After damage, it continues
// with the next entry whose checksum is correct. It does not report an incomplete entry at the end of the log as
// damage, because that is the normal result of a crash.
func logEntries(folder, name string, kinds []byte, visit func(Entry) error) (bad, err error) {
	f, size, err := openWithSize(filepath.Join(folder, name))
	if err != nil {
		return skipOrStop(err)
	}
	defer f.Close()
	var damage []error
	for at := int64(LogHeader); at < size; {
		r, next, wrong := logEntry(f, at, size)
		if wrong == nil {
			r.At.File = name
			if r.Key != nil {
				err = visit(r)
			}
			if err != nil {
				return nil, err
			}
			at = next
			continue
		}
		begin := at
		if at = resync(f, at+1, size, kinds); at < size {
			damage = append(damage, fmt.Errorf("at byte %d: %w", begin, wrong))
		}
	}
	return errors.Join(damage...), nil
}

// maxKey is the maximum length of a key in bytes, including the version that Badger appends to it.
const maxKey = 1024

var errTornEntry = errors.New("no whole entry")

// entryHeader contains the lengths of the parts of an entry in a log, in bytes.
type entryHeader struct {
	size       int // of the header itself
	key, value uint64
}

func readEntryHeader(f io.ReaderAt, at, size int64) (h entryHeader, err error) {
	head := make([]byte, min(22, size-at))
	if _, err := f.ReadAt(head, at); err != nil {
		return h, err
	}
	if len(bytes.Trim(head, "\x00")) == 0 {
		return h, errNothingWritten
	}
	n := 2
	var lengths [3]uint64
	for i := range lengths {
		v, m := binary.Uvarint(head[min(n, len(head)):])
		if m <= 0 {
			return h, errTornEntry
		}
		lengths[i], n = v, n+m
	}
	if lengths[0] == 0 || lengths[0] > maxKey {
		return h, errTornEntry
	}
	return entryHeader{size: n, key: lengths[0], value: lengths[1]}, nil
}

// logEntry reads the entry at an offset of a log, and returns the offset of the next entry. The format of an entry
// is:
//
//	flags, lengths of key and value, expiry, key, value, CRC-32C of everything before it
func logEntry(f io.ReaderAt, at, size int64) (r Entry, next int64, err error) {
	h, err := readEntryHeader(f, at, size)
	if err != nil {
		return r, 0, err
	}
	n, key, value := h.size, h.key, h.value
	if value > uint64(size) || at+int64(n)+int64(key+value)+crc32.Size > size {
		return r, 0, errTornEntry
	}
	raw := make([]byte, n+int(key+value)+crc32.Size)
	if _, err := f.ReadAt(raw, at); err != nil {
		return r, 0, err
	}
	body := raw[:len(raw)-crc32.Size]
	if crc32.Checksum(body, y.CastagnoliCrcTable) != binary.BigEndian.Uint32(raw[len(body):]) {
		return r, 0, errors.New("the checksum of an entry is wrong")
	}
	r = Entry{meta: body[0], Value: body[n+int(key):], At: Place{Offset: at + int64(n) + int64(key), Size: int(value)}}
	r.parseInternalKey(body[n : n+int(key)])
	return r, at + int64(len(raw)), nil
}

// resync finds the next valid entry after damage in a log. It returns the entry's offset, or the size of the log if
// there is none.
func resync(f *os.File, at, size int64, kinds []byte) int64 {
	const chunk, ahead = 1 << 20, 64
	window := make([]byte, min(chunk+ahead, size-at))
	nothing := make([]byte, len(window))
	for at = nextData(f, at, size); at < size; at = nextData(f, at+chunk, size) {
		n, err := f.ReadAt(window[:min(int64(len(window)), size-at)], at)
		if err != nil && n == 0 {
			return size
		}
		if bytes.Equal(window[:n], nothing[:n]) {
			continue
		}
		for i := range min(n, chunk) {
			if !plausible(window[i:n], kinds) {
				continue
			}
			if found, _, err := logEntry(f, at+int64(i), size); err == nil && found.Key != nil {
				return at + int64(i)
			}
		}
	}
	return size
}

// plausible reports whether b could be the start of an entry whose key starts with one of the bytes in kinds. It does
// not verify the checksum.
func plausible(b, kinds []byte) bool {
	if len(b) < 16 {
		return false
	}
	key, n := binary.Uvarint(b[2:])
	if n <= 0 || key <= 8 || key > maxKey {
		return false
	}
	_, m := binary.Uvarint(b[2+n:])
	_, l := binary.Uvarint(b[2+n+max(m, 0):])
	at := 2 + n + m + l
	return m > 0 && l > 0 && at < len(b) && bytes.IndexByte(kinds, b[at]) >= 0
}
