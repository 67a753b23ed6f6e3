package salvage

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sort"
	"testing"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

const (
	logName   = "000001.vlog"
	tableName = "000001.sst"
	maxInput  = 4096 // size in bytes of the largest file that is fuzzed
)

var testKinds = []byte("bu")

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// replaceFile removes the old file first, because ext4 flushes a file that is truncated and rewritten.
func replaceFile(t testing.TB, path string, content []byte) {
	t.Helper()
	must(t, os.RemoveAll(path))
	must(t, os.WriteFile(path, content, 0o600))
}

// readFolder returns the results of ReadEntries for a folder with one file of the given size, and limits the memory
// that it allocates. The limit is quadratic, because the parts of a damaged file may overlap.
func readFolder(t *testing.T, dir string, size int) (entries []Entry, broken []string) {
	t.Helper()
	var err error
	took, more := testproc.AllocatesMore(64<<10+size*(256+size), func() {
		entries = nil
		broken, err = ReadEntries(dir, testKinds, func(e Entry) error {
			e.Key, e.Value = bytes.Clone(e.Key), bytes.Clone(e.Value)
			entries = append(entries, e)
			return nil
		})
	})
	must(t, err) // damage must not stop ReadEntries
	if more {
		t.Fatalf("reading a file of %d bytes allocates %d", size, took)
	}
	return entries, broken
}

// badgerLogs returns a memory table log and a value log of Badger, with the beginning of their unused space.
func badgerLogs(t testing.TB) (logs [][]byte) {
	t.Helper()
	dir := t.TempDir()
	o := badger.DefaultOptions(dir).WithLogger(nil).WithNumCompactors(0)
	db, err := badger.Open(o.WithMemTableSize(1 << 20).WithValueLogFileSize(1 << 20).WithValueThreshold(16))
	must(t, err)
	defer db.Close()
	for i, key := range []string{"block", "coin", "user", "body"} {
		must(t, db.Update(func(txn *badger.Txn) error { return txn.Set([]byte(key), bytes.Repeat([]byte(key), 2+2*i)) }))
	}
	must(t, db.Update(func(txn *badger.Txn) error { return txn.Delete([]byte("user")) }))
	for _, name := range []string{"00001.mem", logName} {
		raw := testfile.Read(t, dir, name)
		log := raw[:len(bytes.TrimRight(raw, "\x00"))+32]
		copy(log, make([]byte, LogHeader)) // the header is random, and only needed for encryption
		logs = append(logs, log)
	}
	return logs
}

// splitLogEntry splits the entry at the beginning of b. It returns a size of 0 if b is too short, and ignores the
// checksum.
func splitLogEntry(b []byte) (key, value []byte, size int) {
	const maxHeader = 22
	head := bytes.NewReader(b[:min(len(b), maxHeader)])
	_, _ = head.Read(make([]byte, 2)) // the flags; the next read reports the end
	var fields [3]uint64              // length of the key, length of the value, expiry
	for i := range fields {
		var err error
		if fields[i], err = binary.ReadUvarint(head); err != nil {
			return nil, nil, 0
		}
	}
	rest := b[int(head.Size())-head.Len():]
	k, v := fields[0], fields[1]
	if k == 0 || k > maxKey || v > maxInput || int(k+v)+crc32.Size > len(rest) {
		return nil, nil, 0
	}
	return rest[:k], rest[k : k+v], len(b) - len(rest) + int(k+v) + crc32.Size
}

func logChecksum(entry []byte) []byte {
	return binary.BigEndian.AppendUint32(nil, crc32.Checksum(entry[:len(entry)-crc32.Size], y.CastagnoliCrcTable))
}

// sealLog returns a copy of a log in which entry i has the right checksum if bit i of mask is set.
func sealLog(log []byte, mask uint64) []byte {
	log = bytes.Clone(log)
	for at := LogHeader; at < len(log) && mask != 0; mask >>= 1 {
		_, _, size := splitLogEntry(log[at:])
		if size > 0 && mask&1 == 1 {
			copy(log[at+size-crc32.Size:], logChecksum(log[at:at+size]))
		}
		at += max(size, 1)
	}
	return log
}

// scannedLog is the result of scanLog.
type scannedLog struct {
	entries  []Entry
	validEnd int  // offset of the first invalid entry, or the end of the log
	resumed  bool // whether entries follow an invalid one
}

// scanLog is a simple implementation of logEntries, which tries every offset after damage.
func scanLog(log []byte) scannedLog {
	s := scannedLog{validEnd: LogHeader}
	searching := false
	for at := LogHeader; at < len(log); {
		key, value, size := splitLogEntry(log[at:])
		isValid := size > 0 && bytes.HasSuffix(log[at:at+size], logChecksum(log[at:at+size]))
		isData := len(key) > 8 && log[at]&metaEnd == 0
		if searching && !(isData && slices.Contains(testKinds, key[0])) || !isValid {
			searching = true
			at++
			continue
		}
		if isData {
			place := Place{File: logName, Offset: int64(at + size - crc32.Size - len(value)), Size: len(value)}
			s.entries = append(s.entries, Entry{Key: y.ParseKey(key), Version: y.ParseTs(key), meta: log[at], Value: value, At: place})
		}
		s.resumed = s.resumed || searching
		searching = false
		at += size
		if !s.resumed {
			s.validEnd = at
		}
	}
	return s
}

// ReadEntries finds the same entries as scanLog, so it neither invents nor loses one. The checks before Badger opens a
// log agree with it.
func FuzzReadEntriesOfLog(f *testing.F) {
	for _, log := range badgerLogs(f) {
		if s := scanLog(log); len(s.entries) < 3 || s.resumed {
			f.Fatalf("Badger's log %x is scanned as %+v", log, s)
		}
		f.Add(log, uint64(math.MaxUint64))
		f.Add(log[:len(log)/2], uint64(0))
		f.Add(slices.Delete(bytes.Clone(log), LogHeader+8, LogHeader+9), uint64(0))
		damaged := bytes.Clone(log)
		damaged[LogHeader+8] ^= 1
		f.Add(damaged, uint64(0b1110))
	}
	dir := f.TempDir()
	path := filepath.Join(dir, logName)
	f.Fuzz(func(t *testing.T, log []byte, seal uint64) {
		log = sealLog(log[:min(len(log), maxInput)], seal)
		replaceFile(t, path, log)
		want := scanLog(log)
		entries, broken := readFolder(t, dir, len(log))
		if !reflect.DeepEqual(entries, want.entries) || (len(broken) > 0) != want.resumed {
			t.Fatalf("%x has %+v with damage %q, want %+v", log, entries, broken, want)
		}
		isIntact := len(bytes.Trim(log[min(want.validEnd, len(log)):], "\x00")) == 0
		if err := CheckValueLog(path, testKinds, math.MaxUint64); (isIntact && err != nil) || (want.resumed && err == nil) {
			t.Errorf("%x as a value log: %v, with %+v", log, err, want)
		}
		end, err := CheckMemtableLog(path, map[uint64]bool{})
		lostTxns := bytes.Count(log[min(want.validEnd, len(log)):], txnEnd)
		if end > int64(want.validEnd) || (err != nil) != (lostTxns > 1) {
			t.Errorf("%x as a memory table log ends at %d: %v, with %+v", log, end, err, want)
		}
	})
}

// badgerTable returns a table of Badger with about two entries in each block, and these entries.
func badgerTable(count int) (file []byte, entries []Entry) {
	b := table.NewTableBuilder(table.Options{BlockSize: 100, TableSize: 1 << 10})
	defer b.Close()
	for i := range count {
		e := Entry{Key: fmt.Appendf(nil, "block %04d", i), Version: uint64(i + 1), meta: byte(i % 3), Value: fmt.Appendf(nil, "<%d>", i)}
		b.Add(y.KeyWithTs(e.Key, e.Version), y.ValueStruct{Meta: e.meta, Value: e.Value}, 0)
		entries = append(entries, e)
	}
	file = b.Finish()
	for i, e := range entries {
		entries[i].At = Place{File: tableName, Offset: int64(bytes.Index(file, e.Value)), Size: len(e.Value)}
	}
	return file, entries
}

// cutField splits b before a last field that is followed by its length. Both results are nil if there is none.
func cutField(b []byte) (before, field []byte) {
	end := len(b) - 4
	if end < 0 || int64(binary.BigEndian.Uint32(b[end:])) > int64(end) {
		return nil, nil
	}
	begin := end - int(binary.BigEndian.Uint32(b[end:]))
	return b[:begin], b[begin:end]
}

// tableIndex returns the index of a table and its checksum, as parts of file.
func tableIndex(file []byte) (index, sum []byte) {
	rest, sum := cutField(file)
	_, index = cutField(rest)
	return index, sum
}

// tableBlocks returns the places of the blocks that the index of a table lists and that are within the file.
func tableBlocks(file []byte) (blocks []Place) {
	defer func() { _ = recover() }() // FlatBuffers panics on a damaged index
	raw, _ := tableIndex(file)
	index := fb.GetRootAsTableIndex(raw, 0)
	for i := range index.OffsetsLength() {
		var at fb.BlockOffset
		index.Offsets(&at, i)
		if int64(at.Offset())+int64(at.Len()) <= int64(len(file)) {
			blocks = append(blocks, Place{Offset: int64(at.Offset()), Size: int(at.Len())})
		}
	}
	return blocks
}

func bytesAt(file []byte, p Place) []byte { return file[p.Offset:][:p.Size] }

// putChecksum overwrites sum with the checksum of data. It pads the varint, so that no offset changes.
func putChecksum(sum, data []byte) {
	if len(sum) < 2 {
		return
	}
	sum[0] = 2 << 3
	crc := crc32.Checksum(data, y.CastagnoliCrcTable)
	for i := 1; i < len(sum); i++ {
		sum[i] = byte(crc) | 0x80
		crc >>= 7
	}
	sum[len(sum)-1] &^= 0x80
}

// sealTable returns a copy of a table with recomputed checksums.
func sealTable(file []byte) []byte {
	file = bytes.Clone(file)
	for _, block := range tableBlocks(file) {
		data, sum := cutField(bytesAt(file, block))
		putChecksum(sum, data)
	}
	index, sum := tableIndex(file)
	putChecksum(sum, index)
	return file
}

// hasKey reports whether a table contains the key of an entry, which is stored as a shared prefix and a rest.
func hasKey(file []byte, e Entry) bool {
	key := y.KeyWithTs(e.Key, e.Version)
	shared := sort.Search(len(key), func(n int) bool { return !bytes.Contains(file, key[:n+1]) })
	return bytes.Contains(file, key[shared:])
}

// survivors returns the entries of a table whose blocks are unchanged in a damaged copy with the same index.
func survivors(original, damaged []byte, entries []Entry) (list []Entry) {
	for _, block := range tableBlocks(original) {
		if !bytes.Equal(bytesAt(original, block), bytesAt(damaged, block)) {
			continue
		}
		for _, e := range entries {
			if block.Offset <= e.At.Offset && e.At.Offset < block.Offset+int64(block.Size) {
				list = append(list, e)
			}
		}
	}
	return list
}

// ReadEntries returns only keys and values that are in the file, even if nonsense has the right checksums. Without
// them, it returns only entries that were written, and loses only those of damaged blocks.
func FuzzReadEntriesOfTable(f *testing.F) {
	original, written := badgerTable(6)
	blocks := tableBlocks(original)
	last := blocks[len(blocks)-1]
	trailer := original[last.Offset+int64(last.Size):]
	damaged := bytes.Clone(original)
	damaged[written[0].At.Offset] ^= 1
	for _, file := range [][]byte{original, damaged, original[:len(original)/2]} {
		f.Add(file, false)
		f.Add(file, true)
	}
	dir := f.TempDir()
	path := filepath.Join(dir, tableName)
	f.Fuzz(func(t *testing.T, file []byte, seal bool) {
		file = file[:min(len(file), maxInput)]
		if seal {
			file = sealTable(file)
		}
		replaceFile(t, path, file)
		entries, broken := readFolder(t, dir, len(file))
		newest, err := CheckTable(path, AllBlocks)
		for _, e := range entries {
			if !hasKey(file, e) || !bytes.Equal(bytesAt(file, e.At), e.Value) {
				t.Fatalf("%x does not contain %+v", file, e)
			}
			if !seal && !slices.ContainsFunc(written, func(w Entry) bool { return isSameEntry(w, e) }) {
				t.Fatalf("%+v was never written to %x", e, file)
			}
		}
		if seal {
			return
		}
		isComplete := len(entries) == len(written)
		if isComplete != (len(broken) == 0) || isComplete != (err == nil) || (isComplete && newest != uint64(len(written))) {
			t.Errorf("%x has %d entries with damage %q; CheckTable returns %d, %v", file, len(entries), broken, newest, err)
		}
		if len(file) == len(original) && bytes.HasSuffix(file, trailer) {
			for _, w := range survivors(original, file, written) {
				if !slices.ContainsFunc(entries, func(e Entry) bool { return reflect.DeepEqual(w, e) }) {
					t.Errorf("%+v is lost, although its block in %x is intact", w, file)
				}
			}
		}
	})
}

func TestReadEntriesSkipsBlockThatEndsBeyondTable(t *testing.T) {
	file, written := badgerTable(6)
	index, _ := tableIndex(file)
	var first fb.BlockOffset
	fb.GetRootAsTableIndex(index, 0).Offsets(&first, 0)
	first.MutateLen(1 << 24)
	dir := t.TempDir()
	replaceFile(t, filepath.Join(dir, tableName), sealTable(file))
	entries, broken := readFolder(t, dir, len(file))
	if len(broken) != 1 || !reflect.DeepEqual(entries, written[2:]) {
		t.Errorf("got %+v with damage %q", entries, broken)
	}
}

// A slice expression can reach beyond the length of a slice, into bytes that belong to no entry.
func TestReadEntriesRejectsEntryThatExceedsItsBounds(t *testing.T) {
	original, written := badgerTable(2)
	keySize := uint16(len(written[0].Key) + 8)
	second := written[0].At.Offset + int64(written[0].At.Size)
	offsets := written[1].At.Offset + int64(written[1].At.Size)
	for name, spoil := range map[string]func(file []byte){
		"value ends after the entries": func(file []byte) { binary.NativeEndian.PutUint32(file[offsets+4:], uint32(offsets+1)) },
		"prefix longer than first key": func(file []byte) { binary.NativeEndian.PutUint16(file[second:], keySize+1) },
	} {
		file, dir := bytes.Clone(original), t.TempDir()
		spoil(file)
		replaceFile(t, filepath.Join(dir, tableName), sealTable(file))
		entries, broken := readFolder(t, dir, len(file))
		if len(broken) != 1 || len(entries) > 1 || (len(entries) == 1 && !reflect.DeepEqual(entries[0], written[0])) {
			t.Errorf("%s: got %+v with damage %q", name, entries, broken)
		}
	}
}

// The description of the damage is built once, and not again for each damaged block.
func TestReadEntriesAllocatesLinearlyForDamagedBlocks(t *testing.T) {
	file, written := badgerTable(2000)
	for _, e := range written {
		file[e.At.Offset] ^= 1
	}
	dir := t.TempDir()
	replaceFile(t, filepath.Join(dir, tableName), file)
	var broken []string
	took := testproc.Allocated(func() { broken, _ = ReadEntries(dir, testKinds, func(Entry) error { return nil }) })
	if len(broken) != 1 || took > uint64(32*len(file)) {
		t.Errorf("reading %d bytes allocates %d, and finds %d damaged files", len(file), took, len(broken))
	}
}

// isSameEntry ignores the places of the entries, because damage can move a block to the place of another.
func isSameEntry(a, b Entry) bool {
	a.At = b.At
	return reflect.DeepEqual(a, b)
}
