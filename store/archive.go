package store

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"iter"
	"slices"

	"cairn/chain"
)

// An archive is a file that contains a chain:
//
//	"cairn chain\n", version u8
//	genesis id 32, number of blocks u64, length u8 and name of the network
//	SHA-256 of everything above
//	chunks, each: length u32, blocks, SHA-256 of length and blocks
//	length 0 u32, SHA-256 of everything before it
//
// In a chunk, each block is stored as a varint with its length, followed by its canonical encoding. All other numbers
// are big-endian. Parents precede their children, and the genesis block is omitted.
const (
	archiveMagic   = "cairn chain\n"
	archiveVersion = 1
	chunkSize      = 1 << 20 // size in bytes at which a chunk ends; its last block may exceed it
	maxChunk       = 64 << 20
	readSize       = 64 << 10 // size in bytes of the read buffer
)

// ArchiveError is returned if an archive is damaged.
type ArchiveError struct {
	At   int64 // offset of the damage in bytes
	What string
}

// Error describes the damage and what the user can do.
func (e *ArchiveError) Error() string {
	return fmt.Sprintf("the archive is damaged at byte %d: %s; nothing was imported: fetch or export it again", e.At, e.What)
}

// ArchiveHeader is the header of an archive.
type ArchiveHeader struct {
	Network string
	Genesis chain.Hash
	Blocks  uint64
}

// WriteArchive writes an archive in one pass, with little memory. It returns an error if the number of blocks is not
// h.Blocks.
func WriteArchive(w io.Writer, h ArchiveHeader, blocks iter.Seq2[Raw, error]) error {
	a := &archiveWriter{w: bufio.NewWriterSize(w, chunkSize), whole: sha256.New()}
	head := append([]byte(archiveMagic), archiveVersion)
	head = append(head, h.Genesis[:]...)
	head = binary.BigEndian.AppendUint64(head, h.Blocks)
	head = append(append(head, byte(len(h.Network))), h.Network...)
	a.writeWithChecksum(head)
	n := uint64(0)
	for b, err := range blocks {
		if err != nil {
			return err
		}
		n++
		a.chunk = chain.AppendVarint(a.chunk, uint64(len(b.Bytes)))
		if a.chunk = append(a.chunk, b.Bytes...); len(a.chunk) >= chunkSize {
			a.flush()
		}
		if a.err != nil {
			return a.err
		}
	}
	if n != h.Blocks {
		return fmt.Errorf("%d blocks were announced and %d came", h.Blocks, n)
	}
	a.flush()
	a.write(make([]byte, 4))
	a.write(a.whole.Sum(nil))
	return a.w.Flush() // also returns the error of an earlier write
}

type archiveWriter struct {
	w     *bufio.Writer
	whole hash.Hash
	chunk []byte
	err   error
}

func (a *archiveWriter) write(b []byte) {
	if a.err == nil {
		_, a.err = a.w.Write(b)
		a.whole.Write(b)
	}
}

// writeWithChecksum writes b, followed by its SHA-256 checksum.
func (a *archiveWriter) writeWithChecksum(b []byte) {
	sum := sha256.Sum256(b)
	a.write(b)
	a.write(sum[:])
}

func (a *archiveWriter) flush() {
	if len(a.chunk) > 0 {
		a.writeWithChecksum(append(binary.BigEndian.AppendUint32(nil, uint32(len(a.chunk))), a.chunk...))
		a.chunk = a.chunk[:0]
	}
}

// Archive reads an archive from beginning to end.
type Archive struct {
	ArchiveHeader
	At int64 // number of bytes read so far

	r     *bufio.Reader
	whole hash.Hash
}

// OpenArchive reads the header of an archive.
func OpenArchive(r io.Reader) (*Archive, error) {
	a := &Archive{r: bufio.NewReaderSize(r, readSize), whole: sha256.New()}
	head := make([]byte, len(archiveMagic)+1+32+8+1)
	if err := a.readFull(head, 0, "its header"); err != nil {
		return nil, err
	}
	rest, ok := bytes.CutPrefix(head, []byte(archiveMagic))
	if !ok {
		return nil, &ArchiveError{0, "it does not begin as an archive does"}
	}
	if rest[0] != archiveVersion {
		why := fmt.Sprintf("it is of version %d, and this program knows version %d", rest[0], archiveVersion)
		return nil, &ArchiveError{int64(len(archiveMagic)), why}
	}
	a.Genesis, a.Blocks = chain.Hash(rest[1:33]), binary.BigEndian.Uint64(rest[33:])
	name := make([]byte, rest[41])
	if err := a.readFull(name, 0, "its header"); err != nil {
		return nil, err
	}
	a.Network = string(name)
	return a, a.verifyChecksum(sha256.Sum256(append(head, name...)), 0, "the header's checksum")
}

// readFull fills b with the next bytes of the archive. The other parameters are for error messages: the offset and the
// name of the part to which the bytes belong.
func (a *Archive) readFull(b []byte, begin int64, what string) error {
	n, err := io.ReadFull(a.r, b)
	a.At += int64(n)
	a.whole.Write(b[:n])
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return &ArchiveError{begin, fmt.Sprintf("%s is cut off; the file ends at byte %d", what, a.At)}
	}
	return err
}

// verifyChecksum reads a checksum from the archive and compares it with want. The other parameters are for error
// messages: the offset of the checked part, and the name of the checksum.
func (a *Archive) verifyChecksum(want [sha256.Size]byte, begin int64, what string) error {
	var have [sha256.Size]byte
	if err := a.readFull(have[:], begin, what); err != nil {
		return err
	}
	if have != want {
		return &ArchiveError{begin, what + " is wrong"}
	}
	return nil
}

// Chunks yields each chunk of the archive after verifying its checksum. At the end, it verifies the checksum of the
// whole file. If it yields no error, the file is intact.
func (a *Archive) Chunks() iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for {
			chunk, err := a.nextChunk()
			if chunk == nil && err == nil || !yield(chunk, err) || err != nil {
				return
			}
		}
	}
}

// nextChunk returns the next chunk, or nil at the end of an intact file.
func (a *Archive) nextChunk() ([]byte, error) {
	begin := a.At
	length := make([]byte, 4)
	if err := a.readFull(length, begin, "a chunk's length"); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(length)
	if n > maxChunk {
		return nil, &ArchiveError{begin, fmt.Sprintf("a chunk of %d bytes, allowed %d", n, maxChunk)}
	}
	if n > 0 {
		raw, err := a.appendChunk(length, int(n), begin)
		if err != nil {
			return nil, err
		}
		return raw[4:], a.verifyChecksum(sha256.Sum256(raw), begin, "a chunk's checksum")
	}
	if err := a.verifyChecksum([sha256.Size]byte(a.whole.Sum(nil)), a.At, "the file's checksum"); err != nil {
		return nil, err
	}
	if _, err := a.r.ReadByte(); err == nil {
		return nil, &ArchiveError{a.At, "something follows its end"}
	}
	return nil, nil
}

// appendChunk appends the n bytes of the chunk at the offset begin to b. It grows b in steps, because a damaged length
// may be much larger than the file.
func (a *Archive) appendChunk(b []byte, n int, begin int64) ([]byte, error) {
	for n > 0 {
		step := min(n, max(len(b), readSize))
		b = append(b, make([]byte, step)...)
		if err := a.readFull(b[len(b)-step:], begin, "a chunk"); err != nil {
			return nil, err
		}
		n -= step
	}
	return b, nil
}

var errBlockCutOff = errors.New("a block in a chunk is cut off")

// CutBlocks splits a chunk into its blocks. It derives each block's id from the header, and does not check the
// blocks.
func CutBlocks(chunk []byte) ([]Raw, error) {
	var list []Raw
	for r := chain.NewReader(chunk); r.Left() > 0; {
		raw := r.Take(int(min(r.Varint(), maxChunk)))
		if r.Err() != nil || len(raw) < chain.HeaderSize {
			return nil, errBlockCutOff
		}
		list = append(list, Raw{chain.SumHash(raw[:chain.HeaderSize]), raw})
	}
	return list, nil
}

// Chain yields the blocks of the best chain in order of height, and returns their number n. If side is set, it also
// yields the blocks of all other branches, after the best chain's block at the same height. It omits the genesis
// block and condemned blocks.
func (q queries) Chain(side bool) (n uint64, blocks iter.Seq2[Raw, error], err error) {
	ids, err := query(q, func(s snapshot) ([]chain.Hash, error) {
		tip, err := tipOf(s)
		if err != nil {
			return nil, err
		}
		ids, err := idsByHeight(s, side)
		if err == nil && uint64(len(ids)) < tip.State.Height { // Badger's iterator silently skips the rest of a damaged table
			err = damaged("the ancestors", tip.State.ID, errors.New("some are missing"))
		}
		return ids, err
	})
	return uint64(len(ids)), q.rawBlocks(ids), err
}

// Branch is like Chain, for the given block and its ancestors, which need not be on the best chain.
func (q queries) Branch(tip chain.Hash) (n uint64, blocks iter.Seq2[Raw, error], err error) {
	var ids []chain.Hash
	e, err := q.Entry(tip)
	for err == nil && e.State.Height > 0 {
		ids = append(ids, e.State.ID)
		e, err = q.Entry(e.Header.Prev)
	}
	slices.Reverse(ids)
	return uint64(len(ids)), q.rawBlocks(ids), err
}

func (q queries) rawBlocks(ids []chain.Hash) iter.Seq2[Raw, error] {
	return func(yield func(Raw, error) bool) {
		for _, id := range ids {
			raw, err := q.verifiedBodyBytes(id)
			if !yield(Raw{id, raw}, err) || err != nil {
				return
			}
		}
	}
}

// verifiedBodyBytes returns the encoded body of a block. It returns an error if the body does not match the block's id.
func (q queries) verifiedBodyBytes(id chain.Hash) ([]byte, error) {
	raw, err := q.BodyBytes(id)
	if err != nil {
		return nil, err
	}
	if _, err := decodeBody(id, raw); err != nil {
		return nil, err
	}
	return raw, nil
}

// idsByHeight returns the ids of complete blocks by height. If side is set, it includes the blocks of all branches. At
// each height, the best chain's block then comes first.
func idsByHeight(s snapshot, side bool) (ids []chain.Hash, err error) {
	if !side {
		err := s.each(span{prefix: []byte{kindHeight}, from: keyHeight(1)}, func(_, id []byte) error {
			ids = append(ids, chain.Hash(id))
			return nil
		})
		return ids, err
	}
	first := 0 // index of the first id at the current height
	last := uint64(0)
	err = s.each(span{prefix: []byte{kindEntryAt}, from: keysEntryAt(1), keys: true}, func(key, _ []byte) error {
		id, height := chain.Hash(key[1+8:]), binary.BigEndian.Uint64(key[1:])
		if has, err := s.get(keyBody(id)); err != nil || has == nil {
			return err
		}
		if height != last {
			first, last = len(ids), height
		}
		ids = append(ids, id)
		if best, err := s.get(keyHeight(height)); err != nil {
			return err
		} else if string(best) == string(id[:]) {
			ids[first], ids[len(ids)-1] = id, ids[first]
		}
		return nil
	})
	return ids, err
}
