package mempool

import (
	"slices"

	"cairn/chain"
)

// Reason says why a transaction was added to the pool or removed from it.
type Reason string

// Added and Returned are reasons for adding a transaction, and the others are reasons for removing one. After a
// removal, the fields By, Block and Why of Fate contain the details.
const (
	Added     Reason = "added"
	Returned  Reason = "returned"  // a reorg disconnected the block that contained the transaction
	Confirmed Reason = "confirmed" // a block contains the transaction; Fate.Block is its id
	Replaced  Reason = "replaced"  // another transaction (Fate.By) pays more and spends the same coin as this one or one of its ancestors
	// a block (Fate.Block) contains another transaction (Fate.By) that spends the same coin as this one or one of its
	// ancestors
	Conflicted Reason = "conflicted"
	Evicted    Reason = "evicted" // the pool was full, and other transactions pay a higher fee rate
	Expired    Reason = "expired" // the transaction was unconfirmed for longer than Config.Expiry
	Dropped    Reason = "dropped" // after a reorg, the transaction was invalid or the pool rejected it; Fate.Why is the error
)

// Fate records why and when a transaction left the pool.
type Fate struct {
	Tx     chain.CheckedTx
	Reason Reason
	By     chain.Hash // transaction that replaced this one or conflicts with it
	Block  chain.Hash // block that contains this transaction or, after a conflict, the transaction By
	Why    error      // error that explains the removal if Reason is Dropped
	Own    bool
	Time   chain.Time // time of the removal: the latest time that was passed to the pool
}

// Change is an entry in the journal of additions and removals.
type Change struct {
	ID     chain.Hash
	Bytes  int
	Fee    chain.Amount // fee in grains
	Reason Reason
	By     chain.Hash // transaction that replaced this one or conflicts with it
	Block  chain.Hash // block that contains this transaction or, after a conflict, the transaction By
	Time   chain.Time
}

// Fate returns why a transaction left the pool, or why it did not return to the pool after a reorg disconnected its
// block. The pool remembers a limited number of transactions, and forgets the oldest first.
func (p *Pool) Fate(id chain.Hash) (Fate, bool) {
	if f, ok := p.removedFates.get(id); ok {
		return f, true
	}
	return p.confirmedFates.get(id)
}

// Since returns the changes starting with number seq. The parameter most is the maximum number of changes; if most <
// 1, there is no limit. The first change has number 0. next is the seq for the next call. gap is true if the pool no
// longer remembers some of the changes, or if seq is from before a restart of the node. Callers should then call All,
// and continue with Since(next, most).
func (p *Pool) Since(seq uint64, most int) (changes []Change, next uint64, gap bool) {
	return p.journal.changesSince(seq, most)
}

// Seq returns the number that the next change will have.
func (p *Pool) Seq() uint64 { return p.journal.end }

// ForgetChanges removes all changes from the journal. A program with many pools can save memory by calling it after
// it has read the changes.
func (p *Pool) ForgetChanges() { p.journal.first, p.journal.ring = p.journal.end, p.journal.ring[:0] }

// replaceFate stores what happened to a transaction, and deletes any earlier record for it.
func (p *Pool) replaceFate(tx chain.CheckedTx, own bool, f Fate) {
	p.removedFates.deleteByID(tx.ID())
	p.confirmedFates.deleteByID(tx.ID())
	p.recordRemovalReason(tx, own, f)
}

// recordRemovalReason stores why tx left the pool. There must be no earlier record for tx. This is always true for
// transactions that were in the pool.
func (p *Pool) recordRemovalReason(tx chain.CheckedTx, own bool, f Fate) {
	f.Tx, f.Own, f.Time = tx, own, p.now
	if own && f.Reason != Confirmed {
		p.removedOwn = append(p.removedOwn, f)
	}
	if f.Reason == Confirmed {
		p.confirmedFates.put(f)
	} else {
		p.removedFates.put(f)
	}
	p.journal.add(p.newJournalChange(tx, f))
}

// TakeRemoved returns the fates of the node's own transactions that left the pool unconfirmed since the last call.
// Callers can add them again when there is room, or when the transaction that displaced them is gone.
func (p *Pool) TakeRemoved() []Fate {
	list := p.removedOwn
	p.removedOwn = nil
	return list
}

func (p *Pool) newJournalChange(tx chain.CheckedTx, f Fate) Change {
	return Change{
		ID: tx.ID(), Bytes: tx.Size(), Fee: tx.Fee(),
		Reason: f.Reason, By: f.By, Block: f.Block, Time: p.now,
	}
}

// journal is a ring buffer that contains the latest changes.
type journal struct {
	ring  []Change
	most  int    // maximum number of changes in the ring
	first uint64 // number of the first change since the journal was last empty, which was stored at index 0
	end   uint64 // number of the next change
}

func (j *journal) slot(n uint64) *Change { return &j.ring[(n-j.first)%uint64(j.most)] }

func (j *journal) add(c Change) {
	if len(j.ring) < j.most {
		j.ring = append(j.ring, c)
	} else {
		*j.slot(j.end) = c
	}
	j.end++
}

func (j *journal) changesSince(seq uint64, most int) (changes []Change, next uint64, gap bool) {
	if seq > j.end || seq < j.end-uint64(len(j.ring)) {
		return nil, j.end, true
	}
	count := int(j.end - seq)
	if most > 0 {
		count = min(count, most)
	}
	changes = slices.Grow(changes, count)
	for next = seq; len(changes) < count; next++ {
		changes = append(changes, *j.slot(next))
	}
	return changes, next, false
}

// fateCache stores the latest fates, up to a total size of their transactions. Fates have consecutive numbers. Each
// is stored in the ring buffer at its number modulo the length of the ring, so adding a fate does not move the
// others. byID is updated only before a look-up, because most fates from the initial sync are discarded before
// anything looks them up.
type fateCache struct {
	most    int
	bytes   int
	ring    []Fate                // ring buffer; deleted fates are zero values
	first   uint64                // number of the oldest fate
	indexed uint64                // number of the oldest fate that is not in byID; equal to next if there is none
	next    uint64                // number of the next fate
	byID    map[chain.Hash]uint64 // numbers of the fates, by transaction id
}

func (fc *fateCache) slot(n uint64) *Fate { return &fc.ring[n%uint64(len(fc.ring))] }

// count returns the number of fates in the cache. Those that are not in byID yet have the numbers from indexed to
// next-1, and none of these has been deleted.
func (fc *fateCache) count() int { return len(fc.byID) + int(fc.next-fc.indexed) }

func (fc *fateCache) findSeq(id chain.Hash) (n uint64, ok bool) {
	for ; fc.indexed < fc.next; fc.indexed++ {
		fc.byID[fc.slot(fc.indexed).Tx.ID()] = fc.indexed
	}
	n, ok = fc.byID[id]
	return n, ok
}

func (fc *fateCache) get(id chain.Hash) (Fate, bool) {
	n, ok := fc.findSeq(id)
	if !ok {
		return Fate{}, false
	}
	return *fc.slot(n), true
}

// put adds a fate. The cache must not contain another one for the same transaction.
func (fc *fateCache) put(f Fate) {
	if fc.next-fc.first == uint64(len(fc.ring)) {
		fc.resize(max(2*fc.count(), minRing))
	}
	*fc.slot(fc.next) = f
	fc.next++
	fc.bytes += f.Tx.Size()
	for fc.bytes > fc.most {
		fc.deleteBySeq(fc.first)
	}
}

func (fc *fateCache) deleteByID(id chain.Hash) {
	if n, ok := fc.findSeq(id); ok {
		fc.deleteBySeq(n)
	}
}

// deleteBySeq deletes fate number n, which must either be in byID or be the oldest.
func (fc *fateCache) deleteBySeq(n uint64) {
	f := fc.slot(n)
	fc.bytes -= f.Tx.Size()
	if n < fc.indexed {
		delete(fc.byID, f.Tx.ID())
	}
	*f = Fate{}
	for fc.first < fc.next && fc.slot(fc.first).isEmpty() {
		fc.first++
	}
	fc.indexed = max(fc.indexed, fc.first)
}

// minRing is the minimum length of the ring.
const minRing = 8

// resize moves the fates to a ring of the given length.
func (fc *fateCache) resize(length int) {
	if fc.byID == nil {
		fc.byID = map[chain.Hash]uint64{}
	}
	old := *fc
	fc.ring, fc.indexed, fc.next = make([]Fate, length), fc.first, fc.first
	for n := old.first; n < old.next; n++ {
		f := old.slot(n)
		if f.isEmpty() {
			continue
		}
		if n < old.indexed {
			fc.byID[f.Tx.ID()] = fc.next
			fc.indexed++
		}
		*fc.slot(fc.next) = *f
		fc.next++
	}
}

func (f Fate) isEmpty() bool { return f.Tx.Tx() == nil }
