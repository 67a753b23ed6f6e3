package chainnote

import (
	"bufio"
	"cmp"
	"encoding/hex"
	"io"
	"os"
	"path/filepath"
	"sort"

	"cairn/chain"
	"cairn/internal/oserr"
)

const idBytes = 8

// ShortID is the beginning of a block's id.
type ShortID = [idBytes]byte

func shorten(id chain.Hash) ShortID { return ShortID(id[:idBytes]) }

// BlockAt returns the id of the block at a height of a best chain.
type BlockAt = func(height uint64) (chain.Hash, error)

// Of returns the note on the chain that ends at a tip. It omits a final block that this chain lacks.
func Of(tip, final chain.State, at BlockAt) (n Note, err error) {
	n = Note{Tip: tip.ID, Height: tip.Height, Work: tip.Work, Bits: tip.Bits}
	if tip.Height == 0 {
		return n, nil
	}
	if final.Height > 0 && final.Height <= tip.Height {
		if id, _ := at(final.Height); id == final.ID { // the next call reports a damaged database
			n.Final, n.FinalHeight = final.ID, final.Height
		}
	}
	var ancestors []byte
	for _, height := range ancestorHeights(tip.Height) {
		id, err := at(height)
		if err != nil {
			return n, err
		}
		ancestors = hex.AppendEncode(ancestors, id[:idBytes])
	}
	n.Ancestors = string(ancestors)
	n.First, err = at(1)
	return n, err
}

// ancestorHeights returns the heights of the noted ancestors: the 8 below the tip, and then at distances that grow by a
// quarter. So they show a fork point within a quarter of its distance from the tip.
func ancestorHeights(tip uint64) (heights []uint64) {
	for below := uint64(1); below < min(tip, 1<<30); below += max(below/4, 1) {
		heights = append(heights, tip-below)
	}
	return heights
}

// listed returns the blocks that the note itself names, by height.
func (n Note) listed() map[uint64]ShortID {
	if n.Height == 0 {
		return map[uint64]ShortID{}
	}
	blocks := map[uint64]ShortID{1: shorten(n.First), n.Height: shorten(n.Tip)}
	if n.FinalHeight > 0 {
		blocks[n.FinalHeight] = shorten(n.Final)
	}
	raw, _ := hex.DecodeString(n.Ancestors) // the ids before a damaged one still hold
	for i, height := range ancestorHeights(n.Height) {
		if rest := raw[min(i*idBytes, len(raw)):]; len(rest) >= idBytes {
			blocks[height] = ShortID(rest)
		}
	}
	return blocks
}

// forkSpan is the number of blocks from a fork point on that Blocks returns.
const forkSpan = 64

// Blocks returns blocks of the noted chain by height: those that the note names and, if the file of ids has them, those
// around the point where it leaves another chain. That chain ends at the given height.
func (n Note) Blocks(dir string, height uint64, at BlockAt) map[uint64]ShortID {
	blocks := n.listed()
	ids, err := os.Open(filepath.Join(dir, idsFile))
	if err != nil {
		return blocks
	}
	defer ids.Close()
	valid := lastListed(ids, blocks)
	fork := max(commonBlocks(ids, min(height, valid), at), 1) - 1
	for h := max(fork, 1); h <= min(fork+forkSpan, valid); h++ {
		if id, ok := readID(ids, h); ok {
			blocks[h] = id
		}
	}
	return blocks
}

// lastListed returns the height of the highest of some blocks that a file of ids has. The file may be older than the
// note, so only the ids up to there are known to be on the noted chain.
func lastListed(ids io.ReaderAt, blocks map[uint64]ShortID) (height uint64) {
	for h, want := range blocks {
		if id, ok := readID(ids, h); ok && id == want {
			height = max(height, h)
		}
	}
	return height
}

// WriteIDs brings the file of ids up to a height of the best chain. It writes only the blocks that have changed.
func WriteIDs(dir string, height uint64, at BlockAt) error {
	f, err := os.OpenFile(filepath.Join(dir, idsFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	kept := commonBlocks(f, height, at)
	if err := f.Truncate(int64(kept) * idBytes); err != nil {
		return err
	}
	out := bufio.NewWriter(io.NewOffsetWriter(f, int64(kept)*idBytes))
	for h := kept; h <= height; h++ {
		id, err := at(h)
		if err != nil {
			return err
		}
		_, _ = out.Write(id[:idBytes]) // Flush returns the error
	}
	return cmp.Or(out.Flush(), f.Sync())
}

// RecoverIDs moves the file of ids from a database that was set aside to the present one.
func RecoverIDs(dir, oldDatabase string) error {
	return oserr.Rename(filepath.Join(oldDatabase, filepath.Base(idsFile)), filepath.Join(dir, idsFile))
}

func readID(ids io.ReaderAt, height uint64) (id ShortID, ok bool) {
	_, err := ids.ReadAt(id[:], int64(height)*idBytes)
	return id, err == nil
}

// commonBlocks returns the number of blocks with which both a file of ids and a chain begin.
func commonBlocks(ids io.ReaderAt, height uint64, at BlockAt) uint64 {
	return uint64(sort.Search(int(height)+1, func(h int) bool {
		noted, ok := readID(ids, uint64(h))
		if !ok {
			return true
		}
		id, err := at(uint64(h))
		return err != nil || noted != shorten(id)
	}))
}
