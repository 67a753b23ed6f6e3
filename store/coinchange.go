package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"iter"
	"maps"
	"math"
	"slices"

	"cairn/chain"
)

// A coinChange describes how the blocks in a dirtyLayer change a coin. It contains no pointers, so the garbage
// collector does not have to scan it.
type coinChange struct {
	owner         chain.Address
	value         chain.Amount
	height        uint64 // height of the block that created the coin
	spentAt       uint64 // height of the connected block that spent the coin; 0 if none did
	coinbase      bool
	created       bool // whether a connected block in this layer created the coin
	uncreated     bool // whether the block that created the coin was disconnected
	onDisk        bool // whether the coin was unspent before the first change in this layer
	heightChanged bool // whether the coin was unspent before the first change in this layer, but with another height
}

func newCoinChange(c chain.Coin) coinChange {
	return coinChange{owner: c.Owner, value: c.Value, height: c.Height, coinbase: c.Coinbase}
}

func (c coinChange) coin(o chain.OutPoint) chain.Coin {
	return chain.Coin{OutPoint: o, Value: c.value, Owner: c.owner, Height: c.height, Coinbase: c.coinbase}
}

// unspentAt reports whether the coin is unspent when the tip is at the given height.
func (c *coinChange) unspentAt(top uint64) bool {
	return !c.uncreated && (c.spentAt == 0 || c.spentAt > top) && (!c.created || c.height <= top)
}

// unspent reports whether the coin is unspent after all changes in the layer.
func (c *coinChange) unspent() bool { return !c.uncreated && c.spentAt == 0 }

// unchanged reports whether the coin has the same state after all changes in the layer as before them.
func (c *coinChange) unchanged() bool {
	return c.unspent() == c.onDisk && !(c.onDisk && c.heightChanged)
}

// undoCreation records that the block that created the coin was disconnected.
func (c *coinChange) undoCreation() { c.uncreated, c.created, c.spentAt = true, false, 0 }

// recreate records that a block at the given height creates the coin again.
func (c *coinChange) recreate(height uint64) {
	c.heightChanged = c.onDisk && (c.heightChanged || c.height != height)
	c.uncreated, c.created, c.spentAt, c.height = false, true, 0, height
}

// coinChanges stores coin changes in insertion order, with a compact index. Most changes are written and read only
// once, and every access to a large map would cost a cache miss.
type coinChanges struct {
	index   map[uint64]uint32 // number of the newest record for each outPointHash; records are numbered from 1
	chunks  [][]coinRecord    // the records in order; each chunk except the last has chunkRecords of them
	count   int               // number of coins that have a record
	dropped int               // number of dropped records
}

// A coinRecord describes a coin and how it changes.
type coinRecord struct {
	chain.OutPoint
	previous uint32 // number of the previous record with the same outPointHash; 0 if there is none
	coinChange
}

// keyMayHavePrefix reports whether the coin's key may begin with a prefix. The first byte of the prefix determines the
// kind of key.
func (r *coinRecord) keyMayHavePrefix(prefix []byte) bool {
	first := r.keyStart(prefix[0])
	n := min(len(prefix)-1, len(first))
	return bytes.Equal(first[:n], prefix[1:1+n])
}

// keyStart returns the part of the coin's key that follows the kind: the owner or the transaction id.
func (r *coinRecord) keyStart(kind byte) []byte {
	if kind == kindOwned {
		return r.owner[:]
	}
	return r.Tx[:]
}

// compare compares two coins by their keys of the given kind.
func (r *coinRecord) compare(o *coinRecord, kind byte) int {
	return cmp.Or(bytes.Compare(r.keyStart(kind), o.keyStart(kind)), r.Tx.Compare(o.Tx), cmp.Compare(r.Index, o.Index))
}

const (
	chunkRecords  = 1 << 12
	droppedRecord = math.MaxUint32 // value of coinRecord.previous that marks a dropped record
)

func newCoinChanges() coinChanges { return coinChanges{index: map[uint64]uint32{}} }

// outPointHash returns a fast hash of an outpoint. Collisions are hard to provoke, but callers must handle them.
func outPointHash(o chain.OutPoint) uint64 {
	const odd = 0x9e3779b97f4a7c15
	return binary.LittleEndian.Uint64(o.Tx[:]) ^ (uint64(o.Index)+1)*odd
}

// recordAt returns the record with number i.
func (c *coinChanges) recordAt(i uint32) *coinRecord {
	return &c.chunks[(i-1)/chunkRecords][(i-1)%chunkRecords]
}

// find returns the change of a coin, which the caller may modify in place. It returns nil if the coin has no record.
func (c *coinChanges) find(o chain.OutPoint) *coinChange {
	for i := c.index[outPointHash(o)]; i > 0; {
		r := c.recordAt(i)
		if r.OutPoint == o {
			return &r.coinChange
		}
		i = r.previous
	}
	return nil
}

// add adds a record for a coin that does not have one yet.
func (c *coinChanges) add(o chain.OutPoint, is coinChange) *coinChange {
	last := (c.count + c.dropped) / chunkRecords
	if last == len(c.chunks) {
		room := 0 // the first chunk starts empty and grows, because most layers are small
		if last > 0 {
			room = chunkRecords
		}
		c.chunks = append(c.chunks, make([]coinRecord, 0, room))
	}
	mark := outPointHash(o)
	c.chunks[last] = append(c.chunks[last], coinRecord{o, c.index[mark], is})
	c.count++
	c.index[mark] = uint32(c.count + c.dropped)
	return &c.recordAt(uint32(c.count + c.dropped)).coinChange
}

// drop removes the record of a coin, if it has one.
func (c *coinChanges) drop(o chain.OutPoint) {
	mark := outPointHash(o)
	var newer *coinRecord
	for i := c.index[mark]; i > 0; {
		r := c.recordAt(i)
		if r.OutPoint != o {
			newer, i = r, r.previous
			continue
		}
		switch {
		case newer != nil:
			newer.previous = r.previous
		case r.previous > 0:
			c.index[mark] = r.previous
		default:
			delete(c.index, mark)
		}
		r.previous = droppedRecord
		c.count, c.dropped = c.count-1, c.dropped+1
		return
	}
}

// records yields all records with their numbers.
func (c *coinChanges) records() iter.Seq2[uint32, *coinRecord] {
	return func(yield func(uint32, *coinRecord) bool) {
		for n, list := range c.chunks {
			for i := range list {
				if list[i].previous != droppedRecord && !yield(uint32(n*chunkRecords+i+1), &list[i]) {
					return
				}
			}
		}
	}
}

// clone returns a copy. If most records have been dropped, it omits them.
func (c *coinChanges) clone() coinChanges {
	if c.dropped > c.count {
		own := newCoinChanges()
		for _, r := range c.records() {
			own.add(r.OutPoint, r.coinChange)
		}
		return own
	}
	own := coinChanges{index: maps.Clone(c.index), count: c.count, dropped: c.dropped}
	for _, list := range c.chunks {
		own.chunks = append(own.chunks, slices.Clone(list))
	}
	return own
}
