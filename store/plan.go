package store

import (
	"bytes"
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/node"
)

// ErrLogic is wrapped by the error of Commit if a step contradicts the stored chain, which is a bug in the caller.
// Nothing was written.
var ErrLogic = errors.New("logic fault")

func logicError(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrLogic, fmt.Sprintf(format, args...))
}

// A plan converts the steps of a commit to batches. The batches are written only if all steps are consistent with the
// stored chain.
type plan struct {
	base    snapshot
	read    map[string][]byte // values that were read from base; consecutive steps need the same entries
	limit   batchSize
	batches []*batch                          // batches in the order in which they are written; each contains one or more complete steps
	step    *batch                            // changes of the current step
	bodies  map[chain.Hash]chain.CheckedBlock // bodies of the new blocks in the steps

	unflushed *unflushedState     // state of the write-back cache; nil if the commit must write all index changes itself
	fresh     map[chain.Hash]bool // new blocks that the current step connects
	marked    bool                // whether the flush marker is known to exist after the changes planned so far
	moves     []move              // moves to record in the write-back cache
	movesUpTo []int               // for each batch, the number of moves in this and all previous batches
}

// unflushedState is the state of the write-back cache at the beginning of a commit.
type unflushedState struct {
	filterOf func(chain.Hash) (*blockFilter, bool) // returns the filter of an unflushed block
	active   int                                   // number of connected blocks in the active layer
	flushing bool                                  // whether a layer is being flushed
}

func newPlan(base snapshot, room batchSize) *plan {
	return &plan{
		base: base, limit: room,
		read: map[string][]byte{}, bodies: map[chain.Hash]chain.CheckedBlock{}, fresh: map[chain.Hash]bool{},
	}
}

// get returns the value that a key will have after the changes planned so far.
func (p *plan) get(key []byte) ([]byte, error) {
	if c, ok := p.step.changes[string(key)]; ok {
		return c.value, nil
	}
	for i := len(p.batches) - 1; i >= 0; i-- {
		if c, ok := p.batches[i].changes[string(key)]; ok {
			return c.value, nil
		}
	}
	if value, ok := p.read[string(key)]; ok {
		return value, nil
	}
	value, err := p.base.get(key)
	if value != nil && err == nil { // a key that is missing is usually about to be written
		p.read[string(key)] = value
	}
	return value, err
}

// addStep plans a step. It adds the step's changes to the previous batch if both fit into one transaction, and
// otherwise to a new batch.
func (p *plan) addStep(s node.Step) error {
	p.step = newBatch()
	if err := p.addStepChanges(s); err != nil {
		return err
	}
	if n := len(p.batches); n > 0 && p.batches[n-1].weight.plus(p.step.weight).fits(p.limit) {
		p.batches[n-1].merge(p.step)
		p.movesUpTo[n-1] = len(p.moves)
	} else {
		p.batches, p.movesUpTo = append(p.batches, p.step), append(p.movesUpTo, len(p.moves))
	}
	p.step = nil
	return nil
}

func (p *plan) addStepChanges(s node.Step) error {
	for _, b := range s.Bodies {
		p.bodies[b.ID()] = b
	}
	for _, e := range s.Entries {
		if err := p.addEntry(e, s.Tip); err != nil {
			return err
		}
	}
	for _, b := range s.Bodies {
		if err := p.checkEntryComplete(b.ID()); err != nil {
			return err
		}
	}
	if err := p.planTipMove(s); err != nil {
		return err
	}
	for _, id := range s.Condemned {
		if err := p.condemnAndDeleteBody(id); err != nil {
			return err
		}
	}
	return nil
}

// addEntry adds the entry of a new block to the current step and, if the entry is complete, the block's body.
func (p *plan) addEntry(e node.Entry, tip chain.Hash) error {
	id := e.State.ID
	if id != e.Header.ID() || e.State.Bits != e.Header.Bits || e.State.Time != e.Header.Time {
		return logicError("the state of entry %v does not match its header", id)
	}
	old, err := entryOf(p, id)
	known := err == nil
	if err != nil && !errors.Is(err, node.ErrUnknown) {
		return err
	}
	switch {
	case e.Status != node.Complete && e.Status != node.Condemned:
		return logicError("entry %v is neither complete nor condemned", id)
	case known && old.Status == e.Status:
		return nil
	case known && old.Status == node.Condemned:
		return logicError("entry %v is condemned and cannot become complete", id)
	case known:
		return p.condemnAndDeleteBody(id)
	}
	p.step.putNew(keyEntry(id), encodeEntry(e))
	p.step.putNew(keyEntryAt(e.State.Height, id), nil)
	if e.Status == node.Condemned {
		return nil
	}
	b, ok := p.bodies[id]
	if !ok {
		return logicError("entry %v is complete without a body", id)
	}
	return p.write(b, e.State, tip)
}

// checkEntryComplete returns an error unless the block has a complete entry. Only such blocks may have a stored body.
func (p *plan) checkEntryComplete(id chain.Hash) error {
	e, err := entryOf(p, id)
	if errors.Is(err, node.ErrUnknown) || err == nil && e.Status != node.Complete {
		return logicError("body %v has no complete entry", id)
	}
	return err
}

// write adds the body of a block to the current step. It also adds the block's entries in the transaction and spend
// indexes, unless the write-back cache will write them later.
func (p *plan) write(b chain.CheckedBlock, s chain.State, tip chain.Hash) error {
	p.step.putNew(keyBody(s.ID), b.Raw())
	switch {
	case p.unflushed == nil:
		for _, key := range bodyKeys(b) {
			p.step.putNew(key, nil)
		}
	case s.ID == tip:
		p.fresh[s.ID] = true
	default:
		p.step.putNew(keyUnindexed(s.ID), nil)
		return p.addMove(move{kind: sideBranch, block: unflushedBlock{id: s.ID, height: s.Height}, tip: tip})
	}
	return nil
}

// addMove adds a move that will be recorded in the write-back cache after the commit.
func (p *plan) addMove(m move) error {
	var known bool
	if m.block.filter, known = p.unflushed.filterOf(m.block.id); !known {
		b, err := p.body(m.block.id)
		if err != nil {
			return err
		}
		m.block.filter = newBlockFilter(b)
	}
	p.moves = append(p.moves, m)
	return nil
}

// condemnAndDeleteBody marks an entry as condemned. It also deletes the block's body and index entries, because an
// invalid block confirms no transactions and spends no coins.
func (p *plan) condemnAndDeleteBody(id chain.Hash) error {
	e, err := entryOf(p, id)
	switch {
	case errors.Is(err, node.ErrUnknown):
		return logicError("condemned block %v was never stored", id)
	case err != nil:
		return err
	case e.Status == node.Condemned:
		return nil
	}
	if at, err := p.get(keyHeight(e.State.Height)); err != nil {
		return err
	} else if string(at) == string(id[:]) {
		return logicError("condemned block %v is on the best chain", id)
	}
	b, err := p.body(id)
	if err != nil {
		return err
	}
	p.step.remove(keyBody(id))
	for _, key := range bodyKeys(b) {
		p.step.remove(key)
	}
	p.step.remove(keyDiff(id))
	if p.unflushed != nil {
		p.step.remove(keyUnindexed(id))
	}
	e.Status = node.Condemned
	p.step.put(keyEntry(id), encodeEntry(e))
	return nil
}

// planTipMove plans the change of the tip in a step: the tip is disconnected, a child is connected to it, or it remains
// unchanged.
func (p *plan) planTipMove(s node.Step) error {
	old, err := tipOf(p)
	if err != nil {
		return err
	}
	next, err := entryOf(p, s.Tip)
	if errors.Is(err, node.ErrUnknown) {
		return logicError("the tip moves to %v, which was never stored", s.Tip)
	}
	switch {
	case err != nil:
		return err
	case s.Undo:
		return p.disconnectTip(old, next, s.Diff)
	case old.State.ID != next.State.ID:
		return p.connectBlock(old, next, s.Diff)
	case len(s.Diff.Spent)+len(s.Diff.Created) > 0:
		return logicError("the coins change, but the tip %v does not", s.Tip)
	}
	return nil
}

func (p *plan) connectBlock(old, next node.Entry, d chain.Diff) error {
	if next.Header.Prev != old.State.ID || next.State.Height != old.State.Height+1 {
		return logicError("%v at height %d is not a child of the tip %v at height %d",
			next.State.ID, next.State.Height, old.State.ID, old.State.Height)
	}
	if next.Status != node.Complete {
		return logicError("the new tip %v is condemned", next.State.ID)
	}
	return p.writeTip(next.State, old.State.ID, d)
}

// writeTip writes the new tip and the diff of its block. It also writes the block's index entries, unless the
// write-back cache will write them later.
func (p *plan) writeTip(s chain.State, prev chain.Hash, d chain.Diff) error {
	id := s.ID
	if err := p.writeDiff(id, d); err != nil {
		return err
	}
	p.step.put(keyTip, id[:])
	p.step.putNew(keyHeight(s.Height), id[:])
	if p.unflushed != nil {
		p.unflushed.active++
		fresh := p.fresh[id]
		delete(p.fresh, id)
		if err := p.writeFlushMarker(prev); err != nil {
			return err
		}
		return p.addMove(move{kind: connected, block: unflushedBlock{id: id, height: s.Height}, diff: d, tip: id, fresh: fresh})
	}
	b, err := p.body(id)
	if err != nil {
		return err
	}
	for key, item := range historyItems(b, s.Height) {
		p.step.putNew(keyHistory(key.owner, key.at), encodeItem(item))
	}
	p.applyCoinDiff(d)
	return nil
}

// writeDiff writes the undo data of a block. If the block was connected before, its undo data is already on disk, and
// writeDiff only checks that it is the same.
func (p *plan) writeDiff(id chain.Hash, d chain.Diff) error {
	if p.fresh[id] { // a new block has no undo data, and the search for it would slow down a sync
		p.step.putNew(keyDiff(id), encodeDiff(id, d))
		return nil
	}
	before, err := p.diff(id)
	switch {
	case errors.Is(err, node.ErrUnknown):
		p.step.putNew(keyDiff(id), encodeDiff(id, d))
		return nil
	case err == nil && !sameDiff(before, d):
		return logicError("the undo data of %v differs from that of its first connection", id)
	}
	return err
}

// writeFlushMarker writes the flush marker, unless there is one already. The marker names the last block up to which
// all index entries are on disk. It is written in the same transaction as the next block, whose index entries will be
// written later.
func (p *plan) writeFlushMarker(tip chain.Hash) error {
	if p.marked {
		return nil
	}
	marker, err := p.get(keyFlushed)
	if err != nil {
		return err
	}
	if marker == nil {
		p.step.putNew(keyFlushed, bytes.Clone(tip[:]))
	}
	p.marked = true
	return nil
}

// deferDisconnectIndexes leaves the index changes for a disconnected block to the write-back cache, which writes them
// later.
func (p *plan) deferDisconnectIndexes(old, next chain.State, d chain.Diff) error {
	if err := p.writeFlushMarker(old.ID); err != nil {
		return err
	}
	// mark the block: it will not be on the path from the flush marker to the tip, so recovery would not find it without
	// the mark
	if p.unflushed.active > 0 {
		p.unflushed.active--
		p.step.put(keyUnindexed(old.ID), nil)
		marked, err := p.get(keyFlushed)
		if err != nil {
			return err
		}
		if string(marked) == string(next.ID[:]) && !p.unflushed.flushing { // no marker is needed, because there are no unflushed blocks left
			p.step.remove(keyFlushed)
			p.marked = false
		}
	}
	return p.addMove(move{kind: disconnected, block: unflushedBlock{id: old.ID, height: old.Height}, diff: d, tip: next.ID})
}

func (p *plan) disconnectTip(old, next node.Entry, d chain.Diff) error {
	id := old.State.ID
	if old.Header.Prev != next.State.ID {
		return logicError("%v is not the parent of the disconnected block %v", next.State.ID, id)
	}
	did, err := p.diff(id)
	if err != nil {
		return err
	}
	if !sameDiff(did, d.Inverse()) {
		return logicError("disconnecting %v is not the inverse of connecting it", id)
	}
	p.step.put(keyTip, next.State.ID[:])
	p.step.remove(keyHeight(old.State.Height))
	if p.unflushed != nil {
		return p.deferDisconnectIndexes(old.State, next.State, d)
	}
	b, err := p.body(id)
	if err != nil {
		return err
	}
	for key := range historyItems(b, old.State.Height) {
		p.step.remove(keyHistory(key.owner, key.at))
	}
	p.applyCoinDiff(d)
	return nil
}

func (p *plan) applyCoinDiff(d chain.Diff) {
	for _, c := range d.Spent {
		p.step.remove(keyCoin(c.OutPoint))
		p.step.remove(keyOwned(c.Owner, c.OutPoint))
	}
	for _, c := range d.Created {
		p.step.putNew(keyCoin(c.OutPoint), encodeCoin(c))
		p.step.putNew(keyOwned(c.Owner, c.OutPoint), appendCoin(nil, c))
	}
}

// diff returns the undo data of a block, or node.ErrUnknown if the block was never on the best chain.
func (p *plan) diff(id chain.Hash) (chain.Diff, error) {
	raw, err := find(p, keyDiff(id))
	if err != nil {
		return chain.Diff{}, err
	}
	b, err := p.body(id)
	if err != nil {
		return chain.Diff{}, err
	}
	return decodeDiff(b, raw)
}

func (p *plan) body(id chain.Hash) (chain.CheckedBlock, error) {
	if b, ok := p.bodies[id]; ok {
		return b, nil
	}
	return bodyOf(p, id)
}
