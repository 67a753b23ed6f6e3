package store

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"
	"google.golang.org/protobuf/proto"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// seedBlocks returns a short chain with payments, including the genesis block.
func seedBlocks() []*modelBlock {
	p := chaintest.Easy()
	w := newModel(p, 5)
	for range p.Maturity + 3 {
		w.extend(w.grow(w.tip))
	}
	return w.order
}

// wantDamaged checks that an error blames the database, and not the peer that sent a block.
func wantDamaged(t *testing.T, raw []byte, err error) {
	t.Helper()
	if chain.KindOf(err) != "" || !strings.Contains(err.Error(), "cairn db verify") {
		t.Errorf("%x: %v", raw, err)
	}
}

func limitAllocation(t *testing.T, raw []byte, limit int, decode func()) {
	t.Helper()
	if took, more := testproc.AllocatesMore(limit, decode); more {
		t.Fatalf("decoding %x allocates %d bytes, allowed %d", raw, took, limit)
	}
}

func FuzzDecodeEntry(f *testing.F) {
	for _, b := range seedBlocks()[:2] {
		f.Add(encodeEntry(b.entry), b.entry.State.Height, b.entry.State.Gap)
		b.entry.Status = node.Condemned
		b.entry.State.Gap = 1<<32 - 1
		f.Add(encodeEntry(b.entry), uint64(1<<64-1), b.entry.State.Gap)
	}
	id := chain.Hash{1}
	f.Fuzz(func(t *testing.T, raw []byte, height uint64, gap uint32) {
		e, err := decodeEntry(id, raw)
		if err != nil {
			wantDamaged(t, raw, err)
			return
		}
		if again := encodeEntry(e); !bytes.Equal(again, raw) {
			t.Errorf("%x encodes as %x", raw, again)
		}
		want := node.Entry{Header: e.Header, Status: e.Status}
		want.State = chain.State{ID: id, Height: height, Gap: gap, Bits: e.Header.Bits, Time: e.Header.Time, Work: e.State.Work}
		if got, err := decodeEntry(id, encodeEntry(want)); err != nil || got != want {
			t.Errorf("%+v decodes as %+v, %v", want, got, err)
		}
	})
}

func TestDecodeEntryRejectsGapAbove32Bits(t *testing.T) {
	raw := encodeEntry(node.Entry{})
	gapAt := len(raw) - 32 - 1
	raw = slices.Replace(raw, gapAt, gapAt+1, chain.AppendVarint(nil, 1<<32)...)
	e, err := decodeEntry(chain.Hash{}, raw)
	if err == nil {
		t.Fatalf("the gap is read as %d", e.State.Gap)
	}
	wantDamaged(t, raw, err)
}

// A diff of either format encodes to the same bytes. In the current format, only the births can differ from the block's
// real diff.
func FuzzDecodeDiff(f *testing.F) {
	blocks := seedBlocks()[1:]
	for i, b := range blocks {
		for _, raw := range [][]byte{encodeDiff(b.id(), b.diff), encodeWhole(b.diff)} {
			if d, err := decodeDiff(b.body, raw); err != nil || !sameDiff(d, b.diff) {
				f.Fatalf("%v decodes as %v, %v", b.diff, d, err)
			}
			f.Add(uint8(i), raw, true)
		}
	}
	f.Fuzz(func(t *testing.T, block uint8, raw []byte, seal bool) {
		b := blocks[int(block)%len(blocks)]
		if end := len(raw) - crc32.Size; seal && end > 0 && hasCurrentFormat(raw) {
			raw = binary.BigEndian.AppendUint32(bytes.Clone(raw[:end]), sumOf(b.id(), raw[:end]))
		}
		var d chain.Diff
		var err error
		limitAllocation(t, raw, 16<<10+32*len(raw), func() { d, err = decodeDiff(b.body, raw) })
		if err != nil {
			wantDamaged(t, raw, err)
			return
		}
		if err := soundDiff(b.id(), raw); err != nil {
			t.Errorf("%x decodes with its block, but not alone: %v", raw, err)
		}
		again := encodeWhole(d)
		if hasCurrentFormat(raw) {
			again = encodeDiff(b.id(), d)
			if !slices.Equal(d.Created, b.diff.Created) || !slices.EqualFunc(d.Spent, b.diff.Spent, sameExceptBirth) {
				t.Errorf("%x decodes as %v, but the block has %v", raw, d, b.diff)
			}
		}
		if !bytes.Equal(again, raw) {
			t.Errorf("%x encodes as %x", raw, again)
		}
	})
}

func sameExceptBirth(a, b chain.Coin) bool {
	return a.OutPoint == b.OutPoint && a.Value == b.Value && a.Owner == b.Owner
}

// Each of the other values in the database is rejected as damaged, or encodes to the same bytes.
func FuzzDecodeValues(f *testing.F) {
	coin := chaintest.Funds(chaintest.Easy(), 0)
	f.Add(encodeCoin(coin))
	f.Add(appendCoin(nil, coin))
	f.Add(encodeItem(HistoryItem{Tx: coin.OutPoint.Tx, Received: coin.Value, Spent: 300}))
	f.Add(slices.Concat(coin.OutPoint.Tx[:], coin.Owner[:]))
	f.Fuzz(func(t *testing.T, raw []byte) {
		check := func(kind string, again []byte, err error) {
			if err != nil {
				wantDamaged(t, raw, err)
			} else if !bytes.Equal(again, raw) {
				t.Errorf("the %s %x encodes as %x", kind, raw, again)
			}
		}
		c, err := decodeCoin(coin.OutPoint, raw)
		check("coin", encodeCoin(c), err)
		c, err = decodeOwned(coin.Owner, coin.OutPoint, raw)
		check("owned coin", appendCoin(nil, c), err)
		item, err := decodeItem(Place{}, raw)
		check("history item", encodeItem(item), err)
		var tips []byte
		reorg, err := decodePendingReorg(raw)
		if err == nil {
			tips = slices.Concat(reorg.From[:], reorg.To[:])
		}
		check("pending reorganisation", tips, err)
	})
}

func encodeArchive(t testing.TB, h ArchiveHeader, blocks []Raw) []byte {
	t.Helper()
	var file bytes.Buffer
	h.Blocks = uint64(len(blocks))
	err := WriteArchive(&file, h, func(yield func(Raw, error) bool) {
		for _, b := range blocks {
			if !yield(b, nil) {
				return
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

const (
	archiveNameAt  = len(archiveMagic) + 1 + 32 + 8 + 1 // offset of the network's name
	archiveTrailer = 4 + sha256.Size
)

// sealArchive returns a copy of an archive with recomputed checksums, and the number of its chunks.
func sealArchive(file []byte) (sealed []byte, chunks int) {
	sealed = bytes.Clone(file)
	if len(sealed) < archiveNameAt {
		return sealed, 0
	}
	begin, end := 0, archiveNameAt+int(sealed[archiveNameAt-1])
	for end+sha256.Size <= len(sealed) {
		sum := sha256.Sum256(sealed[begin:end])
		begin = end + copy(sealed[end:], sum[:])
		if begin+4 > len(sealed) {
			break
		}
		n := int(min(binary.BigEndian.Uint32(sealed[begin:]), maxChunk))
		end = begin + 4 + n
		if n == 0 {
			sum = sha256.Sum256(sealed[:end])
			copy(sealed[end:], sum[:])
			break
		}
		chunks++
	}
	return sealed, chunks
}

// An archive is accepted only if all its checksums are right, and then its blocks encode to the same file.
func FuzzArchive(f *testing.F) {
	header := ArchiveHeader{Network: "test", Genesis: chain.Hash{1}}
	var blocks []Raw
	for _, b := range seedBlocks()[1:3] {
		blocks = append(blocks, Raw{b.id(), b.body.Block().Bytes()})
	}
	empty, full := encodeArchive(f, header, nil), encodeArchive(f, header, blocks)
	twoChunks := slices.Concat(full[:len(full)-archiveTrailer], full[len(empty)-archiveTrailer:])
	for _, file := range [][]byte{empty, full, twoChunks} {
		f.Add(file, false)
		f.Add(file, true)
	}
	f.Fuzz(func(t *testing.T, file []byte, seal bool) {
		sealed, chunks := sealArchive(file)
		if seal {
			file = sealed
		}
		var h ArchiveHeader
		var blocks []Raw
		var err error
		limitAllocation(t, file, 256<<10+16*len(file), func() { h, blocks, err = readArchive(bytes.NewReader(file)) })
		if err != nil {
			bad, ok := errors.AsType[*ArchiveError](err)
			if (ok && (bad.At < 0 || bad.At > int64(len(file)))) || (!ok && !errors.Is(err, errBlockCutOff)) {
				t.Errorf("%x: %v", file, err)
			}
			return
		}
		if !bytes.Equal(file, sealed) {
			t.Fatalf("%x is accepted with a wrong checksum", file)
		}
		again := encodeArchive(t, h, blocks)
		if chunks <= 1 && h.Blocks == uint64(len(blocks)) && len(file) < chunkSize && !bytes.Equal(again, file) {
			t.Errorf("%x encodes as %x", file, again)
		}
		h.Blocks = uint64(len(blocks))
		if h2, blocks2, err := readArchive(bytes.NewReader(again)); err != nil || h2 != h || !reflect.DeepEqual(blocks2, blocks) {
			t.Errorf("%x encodes as %x, which is read differently (%v)", file, again, err)
		}
	})
}

func FuzzParseMark(f *testing.F) {
	for _, m := range []marker{
		{Format: format, Network: "test", Genesis: chain.Hash{1}},
		{Format: 1, Genesis: chain.Hash{1}, Beginning: true, Suspect: true, Swap: "chain.old"},
		{Format: format + 1},
	} {
		raw, _ := json.Marshal(m)
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		m, err := parseMark("data", raw)
		var head struct{ Format int }
		if json.Unmarshal(raw, &head) == nil && head.Format > format && (err != nil || m.Format != head.Format) {
			t.Fatalf("%q has a newer format, but is read as %+v, %v", raw, m, err)
		}
		if err != nil {
			if !errors.As(err, new(*DamageError)) {
				t.Errorf("%q: %v", raw, err)
			}
			return
		}
		if m.Format <= format && (m.Format < 1 || m.Genesis == chain.Hash{}) {
			t.Errorf("%q is accepted as %+v", raw, m)
		}
		text, _ := json.Marshal(m)
		if again, err := parseMark("data", text); err != nil || again != m {
			t.Errorf("%+v is read back as %+v, %v", m, again, err)
		}
	})
}

// appendChangeSet appends an encoded set of changes to a manifest.
func appendChangeSet(manifest, set []byte) []byte {
	manifest = binary.BigEndian.AppendUint32(manifest, uint32(len(set)))
	return append(binary.BigEndian.AppendUint32(manifest, crc32.Checksum(set, castagnoli)), set...)
}

// The manifest consists of Badger's header, two sets of changes with the right checksums, and arbitrary bytes. A table
// in it is either listed or compacted, according to its last change.
func FuzzReadManifest(f *testing.F) {
	const header = "Bdgr\x00\x00\x00\x08"
	created, _ := proto.Marshal(&pb.ManifestChangeSet{Changes: []*pb.ManifestChange{{Id: 1}, {Id: 2, Level: 6}}})
	deleted, _ := proto.Marshal(&pb.ManifestChangeSet{Changes: []*pb.ManifestChange{{Id: 3}, {Id: 1, Op: pb.ManifestChange_DELETE}}})
	f.Add(created, deleted, []byte{})
	f.Add(deleted, []byte{}, appendChangeSet(nil, created)[:10])
	dir := f.TempDir()
	path := filepath.Join(dir, badger.ManifestFilename)
	f.Fuzz(func(t *testing.T, first, second, tail []byte) {
		want, isValid := replayChanges(t, first, second)
		manifest := append(appendChangeSet(appendChangeSet([]byte(header), first), second), tail...)
		do(t, os.RemoveAll(path)) // ext4 flushes a file that is truncated and rewritten
		testfile.Write(t, path, manifest)
		c := databaseCheck{folder: dir}
		err := c.readManifest(badger.DefaultOptions(dir).WithLogger(nil))
		if (err == nil && !isValid) || (err != nil && isValid && len(tail) < 8) {
			t.Fatalf("%x: %v", manifest, err)
		}
		if err != nil {
			return
		}
		if !maps.Equal(c.compacted, want) {
			t.Errorf("%x has the compacted tables %v, want %v", manifest, c.compacted, want)
		}
		for id, isCompacted := range want {
			if _, isListed := c.manifest[id]; isListed == isCompacted {
				t.Errorf("%x: table %d is listed: %v, compacted: %v", manifest, id, isListed, isCompacted)
			}
		}
	})
}

// replayChanges reports for each table in encoded sets of changes whether it is deleted in the end.
func replayChanges(t *testing.T, sets ...[]byte) (isDeleted map[uint64]bool, isValid bool) {
	isDeleted = map[uint64]bool{}
	for _, raw := range sets {
		var set pb.ManifestChangeSet
		if proto.Unmarshal(raw, &set) != nil {
			return nil, false
		}
		for _, c := range set.Changes {
			if c.Level > 255 {
				t.Skip("Badger allocates memory for each level")
			}
			wasDeleted, isKnown := isDeleted[c.Id]
			isCreation := c.Op == pb.ManifestChange_CREATE && (!isKnown || wasDeleted)
			if !isCreation && c.Op != pb.ManifestChange_DELETE {
				return nil, false
			}
			isDeleted[c.Id] = !isCreation
		}
	}
	return isDeleted, true
}
