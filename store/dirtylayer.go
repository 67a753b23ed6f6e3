package store

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sync"

	"cairn/chain"
)

// moveKind says how a move changes the block tree.
type moveKind int

const (
	connected    moveKind = iota // a block was connected to the tip
	disconnected                 // the tip was disconnected
	sideBranch                   // a block was stored on a side branch
)

// A move is a change to the block tree whose index changes are not on disk yet.
type move struct {
	kind  moveKind
	block unflushedBlock
	diff  chain.Diff // changes to the UTXO set
	tip   chain.Hash // the tip after the move
	fresh bool       // whether the block's entries in the transaction and spend indexes are not on disk yet
}

// A dirtyLayer contains the unflushed changes of consecutive moves: first, some blocks were disconnected, and then,
// others were connected. It stores how each coin changes. For the other indexes, it only lists the blocks, which
// queries then read. When a block is connected, the layer is modified in place, and snapshots ignore changes above
// their own height. Before a block is disconnected, the layer is cloned. Frozen layers never change.
type dirtyLayer struct {
	mu      sync.RWMutex
	coins   coinChanges // how the layer changes each coin; guarded by mu
	pending []move      // moves whose coin changes are not in the field coins yet; they are added before the next read; guarded by mu

	// Only the writer uses the fields below. Readers use the copies of the slices in a layerView. The elements of the
	// slices never change.
	disconnected []unflushedBlock            // blocks that the layer disconnects, highest first
	connected    []unflushedBlock            // blocks that the layer connects after it has disconnected others, lowest first
	unindexed    []unflushedBlock            // blocks on any branch whose entries in the transaction and spend indexes are not on disk yet
	tip          chain.Hash                  // tip after the layer's last move
	filters      map[chain.Hash]*blockFilter // filters of all blocks in the layer; shared with its clones
	weight       int64                       // estimated memory use in bytes
	frozen       bool
	recovered    bool // whether the layer was rebuilt from stored blocks after a crash; some of its keys may then already be on disk
	counted      int  // number of coins whose memory use is included in weight
}

// An unflushedBlock is a block in a dirtyLayer.
type unflushedBlock struct {
	id     chain.Hash
	height uint64
	filter *blockFilter
	marked bool // whether the database contains keyUnindexed for this block
}

// Estimated memory use of the parts of a layer, in bytes. The estimates assume that maps are two thirds full on
// average.
const (
	coinWeight  = 150
	startWeight = 8
	idWeight    = len(chain.Hash{})
	blockWeight = 256 // memory use of a block in addition to its filter
)

// newDirtyLayer returns an empty layer. The given block is the tip before its first move.
func newDirtyLayer(tip chain.Hash) *dirtyLayer {
	return &dirtyLayer{coins: newCoinChanges(), filters: map[chain.Hash]*blockFilter{}, tip: tip}
}

// blockCount returns the approximate number of blocks in the layer.
func (l *dirtyLayer) blockCount() int {
	return len(l.disconnected) + max(len(l.connected), len(l.unindexed))
}

// changesTip reports whether the layer contains a connected or disconnected block.
func (l *dirtyLayer) changesTip() bool { return len(l.disconnected)+len(l.connected) > 0 }

func (l *dirtyLayer) addMove(m move) {
	l.addMoveWithoutCoins(m)
	switch m.kind {
	case connected:
		l.mu.Lock()
		l.recordConnectedCoins(m.block.height, m.diff)
		l.mu.Unlock()
	case disconnected:
		l.recordDisconnectedCoins(m.diff)
	case sideBranch:
	}
	l.updateMemoryEstimate()
}

// addLazily adds moves to the layer, but applies their coin changes only when coins are next read. This saves time,
// because a node reads no coins while it receives blocks whose payments are in its mempool. Until then, the layer's
// estimated memory use counts each changed coin as a new one. None of the moves may disconnect a block.
func (l *dirtyLayer) addLazily(moves []move) {
	for _, m := range moves {
		l.addMoveWithoutCoins(m)
	}
	l.mu.Lock()
	l.pending = append(l.pending, moves...)
	l.mu.Unlock()
	l.updateMemoryEstimate()
}

// applyPending adds the coin changes of pending moves to the field coins.
func (l *dirtyLayer) applyPending() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range l.pending {
		l.recordConnectedCoins(m.block.height, m.diff)
	}
	l.pending = nil
}

// rlockCoins locks mu for reading, after applying pending moves.
func (l *dirtyLayer) rlockCoins() {
	l.mu.RLock()
	if len(l.pending) > 0 {
		l.mu.RUnlock()
		l.applyPending()
		l.mu.RLock()
	}
}

// updateMemoryEstimate updates the layer's estimated memory use after the number of its coins has changed.
func (l *dirtyLayer) updateMemoryEstimate() {
	l.mu.RLock()
	defer l.mu.RUnlock()
	n := l.coins.count
	for _, m := range l.pending {
		n += len(m.diff.Spent) + len(m.diff.Created)
	}
	l.weight += int64(n-l.counted) * coinWeight
	l.counted = n
}

// addMoveWithoutCoins records a move in the layer, except for its coin changes.
func (l *dirtyLayer) addMoveWithoutCoins(m move) {
	b := m.block
	if _, there := l.filters[b.id]; !there {
		l.filters[b.id] = b.filter
		l.weight += int64(len(b.filter.starts)*startWeight+len(b.filter.txs)*idWeight) + blockWeight
	}
	switch m.kind {
	case sideBranch:
		b.marked = true
		l.unindexed = append(l.unindexed, b)
	case connected:
		if m.fresh {
			l.unindexed = append(l.unindexed, b)
		}
		l.connected = append(l.connected, b)
	case disconnected:
		if n := len(l.connected); n > 0 {
			l.connected = l.connected[:n-1]
			l.keepUnindexed(b)
		} else {
			l.disconnected = append(l.disconnected, b)
		}
	}
	l.tip = m.tip
}

// keepUnindexed adds a disconnected block to l.unindexed, or replaces it there. The block must stay in that list,
// because the transaction and spend indexes cover all branches. keepUnindexed also sets the block's field marked,
// because the commit that disconnects a block writes keyUnindexed.
func (l *dirtyLayer) keepUnindexed(b unflushedBlock) {
	b.marked = true
	if n := slices.IndexFunc(l.unindexed, func(o unflushedBlock) bool { return o.id == b.id }); n >= 0 {
		l.unindexed[n] = b
		return
	}
	l.unindexed = append(l.unindexed, b)
}

// recordConnectedCoins records the coin changes of a connected block. The caller must hold mu.
func (l *dirtyLayer) recordConnectedCoins(height uint64, d chain.Diff) {
	for _, c := range d.Spent {
		l.findOrAddCoinChange(c, true).spentAt = height
	}
	for _, c := range d.Created {
		if len(l.disconnected) > 0 { // without disconnected blocks, the layer cannot contain this coin yet
			if f := l.coins.find(c.OutPoint); f != nil {
				f.recreate(c.Height)
				continue
			}
		}
		f := newCoinChange(c)
		f.created = true
		l.coins.add(c.OutPoint, f)
	}
}

// findOrAddCoinChange returns the record of a coin. If there is none, it adds one, and sets its field onDisk to the
// given value.
func (l *dirtyLayer) findOrAddCoinChange(c chain.Coin, below bool) *coinChange {
	if f := l.coins.find(c.OutPoint); f != nil {
		return f
	}
	f := newCoinChange(c)
	f.onDisk = below
	return l.coins.add(c.OutPoint, f)
}

// recordDisconnectedCoins records the coin changes of a disconnected block. d is the inverse of the block's diff. The
// layer must be a new clone that no snapshot uses yet.
func (l *dirtyLayer) recordDisconnectedCoins(d chain.Diff) {
	for _, c := range d.Spent {
		f := l.findOrAddCoinChange(c, true)
		f.undoCreation()
		l.dropUnchanged(c.OutPoint, f)
	}
	for _, c := range d.Created {
		f := l.findOrAddCoinChange(c, false)
		f.spentAt = 0
		l.dropUnchanged(c.OutPoint, f)
	}
}

// dropUnchanged deletes the record of a coin if the coin has the same state as before the layer. In a recovered
// layer, it keeps the record, because an earlier change may be on disk.
func (l *dirtyLayer) dropUnchanged(o chain.OutPoint, f *coinChange) {
	if f.unchanged() && !f.created && !l.recovered {
		l.coins.drop(o)
	}
}

// clone returns a copy of the layer. Changes to the copy do not affect snapshots.
func (l *dirtyLayer) clone() *dirtyLayer {
	return &dirtyLayer{
		coins: l.coins.clone(), disconnected: slices.Clone(l.disconnected), connected: slices.Clone(l.connected),
		unindexed: slices.Clone(l.unindexed),
		tip:       l.tip, filters: l.filters, weight: l.weight, counted: l.counted, recovered: l.recovered,
	}
}

// coinAtHeight returns the state of a coin in a snapshot whose tip is at height top. The first boolean reports whether
// the coin is unspent, and the second one whether the layer changes the coin at all.
func (l *dirtyLayer) coinAtHeight(o chain.OutPoint, top uint64) (c chain.Coin, there, known bool) {
	l.rlockCoins()
	defer l.mu.RUnlock()
	f := l.coins.find(o)
	if f == nil {
		return c, false, false
	}
	return f.coin(o), f.unspentAt(top), true
}

// copyCoinRecords returns a copy of the list of coin records. The caller may read only the outpoints and owners in the
// records, because these never change.
func (l *dirtyLayer) copyCoinRecords() coinChanges {
	l.rlockCoins()
	defer l.mu.RUnlock()
	return coinChanges{chunks: slices.Clone(l.coins.chunks)}
}

// coinEntryAt returns a coin's database entry of the given kind, in a snapshot whose tip is at height top. The
// parameter at is the number of the coin's record. If the coin is spent or does not exist yet, the value is nil.
func (l *dirtyLayer) coinEntryAt(kind byte, at uint32, top uint64) keyValue {
	l.rlockCoins()
	defer l.mu.RUnlock()
	r := l.coins.recordAt(at)
	p := coinKeyValue(kind, r.coin(r.OutPoint))
	if !r.unspentAt(top) {
		p.value = nil
	}
	return p
}

// A blockFilter determines whether an unflushed block can have certain index keys, so that queries read few blocks.
// starts contains the first 8 bytes of every id and address, and a hash of every spent output. txs contains the
// complete ids of the transactions: with these, the most frequent queries, which look for the block of a transaction,
// do not have to read any block. The first query sorts both lists. Most blocks are flushed before there is a query,
// so their lists need no sorting.
type blockFilter struct {
	once   sync.Once
	starts []uint64
	txs    []chain.Hash
}

func newBlockFilter(b chain.CheckedBlock) *blockFilter {
	list := make([]uint64, 0, 5*len(b.Txs())+2)
	txs := append(make([]chain.Hash, 0, 1+len(b.Txs())), b.CoinbaseID())
	name := func(h [32]byte) { list = append(list, keyStart(h[:])) }
	name(b.CoinbaseID())
	for _, out := range b.Block().Coinbase.Outputs {
		name(out.To)
	}
	for _, t := range b.Txs() {
		name(t.ID())
		txs = append(txs, t.ID())
		for i := range t.Tx().Inputs {
			list = append(list, outPointHash(t.Tx().Inputs[i].Prev))
			name(t.Tx().Inputs[i].Owner)
		}
		for _, out := range t.Tx().Outputs {
			name(out.To)
		}
	}
	return &blockFilter{starts: slices.Clip(list), txs: txs}
}

func (f *blockFilter) sort() {
	f.once.Do(func() {
		slices.Sort(f.starts)
		slices.SortFunc(f.txs, chain.Hash.Compare)
	})
}

func (f *blockFilter) hasKeyStart(name uint64) bool {
	f.sort()
	_, found := slices.BinarySearch(f.starts, name)
	return found
}

// txsWithPrefix returns those of the block's transaction ids that begin with the given prefix.
func (f *blockFilter) txsWithPrefix(prefix []byte) []chain.Hash {
	f.sort()
	first, _ := slices.BinarySearchFunc(f.txs, prefix, func(id chain.Hash, p []byte) int { return bytes.Compare(id[:], p) })
	last := first
	for last < len(f.txs) && bytes.HasPrefix(f.txs[last][:], prefix) {
		last++
	}
	return f.txs[first:last]
}

// keyStart returns the first 8 bytes of an id or address, which is the part that a blockFilter stores.
func keyStart(b []byte) uint64 { return binary.BigEndian.Uint64(b) }

// mayContain reports whether the block may have index keys that begin with a prefix. The prefix does not include the
// kind of key. If it has less than 8 bytes, the result is always true.
func (b *unflushedBlock) mayContain(prefix []byte) bool {
	return len(prefix) < 8 || b.filter.hasKeyStart(keyStart(prefix))
}
