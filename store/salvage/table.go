package salvage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
)

// LogHeader is the length in bytes of the header of Badger's value logs and memory table logs.
const LogHeader = 20

// ValueLog is the file name extension of Badger's value logs.
const ValueLog = ".vlog"

// Values for the second parameter of CheckTable, which determines the blocks of a table to verify.
const (
	NoBlocks = iota
	LastBlock
	AllBlocks
)

// FileKind splits a file name such as 000012.sst into its number and its extension.
func FileKind(name string) (id uint64, kind string) {
	kind = filepath.Ext(name)
	id, err := strconv.ParseUint(name[:len(name)-len(kind)], 10, 64)
	if err != nil {
		return 0, ""
	}
	return id, kind
}

// TableName returns the file name of the table with the given number.
func TableName(id uint64) string { return table.IDToFilename(id) }

// CheckTable verifies the checksum of a table's index. The second parameter determines whether it also verifies the
// checksums of no blocks, the last block or all blocks (NoBlocks, LastBlock or AllBlocks). CheckTable returns the
// highest version among the table's entries. It does not use Badger's own reader, because that ends the process if a
// length in the table is out of range. The format of a table is:
//
//	blocks, index, length of index, checksum of index, length of checksum
func CheckTable(name string, blocks int) (newest uint64, err error) {
	defer func() {
		if r := recover(); r != nil { // the code below panics if an offset in the index is out of range
			err = fmt.Errorf("its index cannot be read: %v", r)
		}
	}()
	f, size, err := openWithSize(name)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	index, err := readIndex(&backwardReader{f, size})
	if err != nil {
		return 0, fmt.Errorf("its index: %w", err)
	}
	return index.MaxVersion(), checkBlocks(io.NewSectionReader(f, 0, size), index, blocks)
}

func openWithSize(name string) (*os.File, int64, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		_ = f.Close()
		return nil, 0, err
	}
	return f, info.Size(), nil
}

func readIndex(t *backwardReader) (*fb.TableIndex, error) {
	sum, err := t.readLengthSuffixed()
	if err != nil {
		return nil, err
	}
	raw, err := t.readLengthSuffixed()
	if err != nil {
		return nil, err
	}
	if err := checkSum(raw, sum); err != nil {
		return nil, err
	}
	index := fb.GetRootAsTableIndex(raw, 0)
	if index.OffsetsLength() == 0 {
		return nil, errors.New("names no block")
	}
	return index, nil
}

func checkBlocks(f *io.SectionReader, index *fb.TableIndex, blocks int) (err error) {
	n := index.OffsetsLength()
	first := map[int]int{NoBlocks: n, LastBlock: n - 1, AllBlocks: 0}[blocks]
	var buf []byte
	for i := first; i < n; i++ {
		if buf, _, err = readBlock(f, index, i, buf); err != nil {
			return fmt.Errorf("block %d: %w", i, err)
		}
	}
	return nil
}

// readBlock returns block i of a table and its offset, and verifies its checksum. The block ends with the checksum and
// the checksum's length. It reuses the memory of buf.
func readBlock(f *io.SectionReader, index *fb.TableIndex, i int, buf []byte) (raw []byte, offset int64, err error) {
	var at fb.BlockOffset
	index.Offsets(&at, i)
	offset, size := int64(at.Offset()), int64(at.Len())
	if offset+size > f.Size() {
		return nil, 0, io.ErrUnexpectedEOF
	}
	raw = slices.Grow(buf[:0], int(size))[:size]
	if _, err := f.ReadAt(raw, offset); err != nil {
		return nil, 0, err
	}
	within := &backwardReader{bytes.NewReader(raw), size}
	sum, err := within.readLengthSuffixed()
	if err != nil {
		return nil, 0, err
	}
	return raw, offset, checkSum(raw[:within.end], sum)
}

// checkSum compares data with a checksum in Badger's format: a protobuf message that contains the algorithm and the
// sum.
func checkSum(data, sum []byte) error {
	if len(data) == 0 || len(sum) == 0 {
		return errors.New("is empty")
	}
	var want pb.Checksum
	for len(sum) > 0 {
		tag, n := binary.Uvarint(sum)
		value, m := binary.Uvarint(sum[max(n, 0):])
		switch {
		case n <= 0 || m <= 0:
			return errors.New("its checksum cannot be read")
		case tag == 1<<3:
			want.Algo = pb.Checksum_Algorithm(value)
		case tag == 2<<3:
			want.Sum = value
		}
		sum = sum[n+m:]
	}
	return y.VerifyChecksum(data, &want)
}

// backwardReader reads a file from its end to its beginning. The next read returns the bytes before the offset end.
type backwardReader struct {
	from io.ReaderAt
	end  int64
}

func (r *backwardReader) readPrecedingBytes(n int64) ([]byte, error) {
	if n < 0 || n > r.end {
		return nil, io.ErrUnexpectedEOF
	}
	raw := make([]byte, n)
	if _, err := r.from.ReadAt(raw, r.end-n); err != nil {
		return nil, err
	}
	r.end -= n
	return raw, nil
}

// readLengthSuffixed reads a field that is followed by its length.
func (r *backwardReader) readLengthSuffixed() ([]byte, error) {
	n, err := r.readPrecedingBytes(4)
	if err != nil {
		return nil, err
	}
	return r.readPrecedingBytes(int64(binary.BigEndian.Uint32(n)))
}
