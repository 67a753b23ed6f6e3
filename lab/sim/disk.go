package sim

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// disk is the storage of one host, which remains when the host's process ends. It contains the tip and the blocks
// that are not on the best chain. All hosts share the other data, which is in the World.
type disk struct {
	world  *World
	tip    *block
	beside map[*block]bool           // complete blocks that are not on the best chain
	broken map[chain.Hash]node.Entry // blocks that the node found invalid
	commit func(steps []node.Step)   // called after a commit with the steps that were stored; may be nil
	dies   func(steps int) (kept int, died bool)
}

// errPower is returned by Commit if a simulated power failure interrupts it.
var errPower = errors.New("the power failed")

// Tip returns the last block of the best chain.
func (d *disk) Tip() (node.Entry, error) { return d.tip.entry, nil }

func (d *disk) hasBlock(b *block) bool { return b != nil && (d.tip.descendsFrom(b) || d.beside[b]) }

// Entry returns the entry of a block that this host has stored or found invalid.
func (d *disk) Entry(id chain.Hash) (node.Entry, error) {
	if e, condemned := d.broken[id]; condemned {
		return e, nil
	}
	if b := d.world.blocks[id]; d.hasBlock(b) {
		return b.entry, nil
	}
	return node.Entry{}, node.ErrUnknown
}

// At returns the ID of the block at the given height of the best chain.
func (d *disk) At(height uint64) (chain.Hash, error) {
	if height > d.tip.height() {
		return chain.Hash{}, node.ErrUnknown
	}
	return d.tip.ancestorAt(height).id, nil
}

// Recent returns the entries of the blocks at the n highest heights that this host knows, on all branches, sorted by
// height.
func (d *disk) Recent(n int) ([]node.Entry, error) {
	list := slices.Collect(maps.Values(d.broken))
	for b := range d.beside {
		list = append(list, b.entry)
	}
	top := d.tip.height()
	for _, e := range list {
		top = max(top, e.State.Height)
	}
	from := top + 1 - min(top+1, uint64(n))
	list = slices.DeleteFunc(list, func(e node.Entry) bool { return e.State.Height < from })
	for b := d.tip; b != nil && b.height() >= from; b = b.parent {
		list = append(list, b.entry)
	}
	slices.SortFunc(list, func(a, b node.Entry) int {
		return cmp.Or(cmp.Compare(a.State.Height, b.State.Height), a.State.ID.Compare(b.State.ID))
	})
	return list, nil
}

// Body returns a block that this host has stored, or node.ErrUnknown.
func (d *disk) Body(id chain.Hash) (chain.CheckedBlock, error) {
	if b := d.world.blocks[id]; d.hasBlock(b) {
		return b.contents().body, nil
	}
	return chain.CheckedBlock{}, node.ErrUnknown
}

// Diff returns the changes that a block of the best chain made to the UTXO set.
func (d *disk) Diff(of chain.CheckedBlock) (chain.Diff, error) {
	if b := d.world.blocks[of.ID()]; b != nil && d.tip.descendsFrom(b) {
		return b.contents().step.Diff, nil
	}
	return chain.Diff{}, node.ErrUnknown
}

// Coins returns the coin at each of the given outpoints. An element is nil if there is no unspent coin at the tip.
func (d *disk) Coins(want []chain.OutPoint) ([]*chain.Coin, error) {
	found := make([]*chain.Coin, len(want))
	for i, at := range want {
		found[i] = d.world.unspentCoinOnBranch(d.tip, at)
	}
	return found, nil
}

// Connected returns the step that connects a block, if any host has already computed it. Otherwise, or if hosts do
// not share results, Connected returns nil.
func (d *disk) Connected(id chain.Hash) *node.Step {
	if b := d.world.blocks[id]; d.world.share && b != nil && b.connected {
		return &b.contents().step
	}
	return nil
}

// Commit stores the given steps. If a simulated power failure interrupts the commit, only the first steps are stored.
func (d *disk) Commit(steps ...node.Step) error {
	died := false
	if d.dies != nil && len(steps) > 1 {
		var kept int
		if kept, died = d.dies(len(steps)); died {
			steps = steps[:kept]
		}
	}
	for i := range steps {
		d.applyStep(&steps[i])
	}
	if d.commit != nil && len(steps) > 0 {
		d.commit(steps)
	}
	if died {
		return errPower
	}
	return nil
}

func (d *disk) applyStep(s *node.Step) {
	for _, body := range s.Bodies {
		for _, e := range s.Entries {
			if e.State.ID != body.ID() || e.Status != node.Complete {
				continue
			}
			if b := d.world.addBlock(e, body); b.id != s.Tip {
				d.addSideBlock(b)
			}
		}
	}
	for _, id := range s.Condemned {
		if b := d.world.blocks[id]; b != nil {
			e := b.entry
			e.Status = node.Condemned
			d.markInvalid(e)
		}
	}
	for _, e := range s.Entries {
		if e.Status == node.Condemned {
			d.markInvalid(e)
		}
	}
	tip := d.world.blocks[s.Tip]
	switch {
	case tip == d.tip:
	case s.Undo:
		d.addSideBlock(d.tip)
		d.tip = tip
	default:
		d.world.recordUTXODiff(tip, s.Diff)
		delete(d.beside, tip)
		d.tip = tip
	}
}

func (d *disk) addSideBlock(b *block) {
	if d.beside == nil {
		d.beside = map[*block]bool{}
	}
	d.beside[b] = true
}

func (d *disk) markInvalid(e node.Entry) {
	if d.broken == nil {
		d.broken = map[chain.Hash]node.Entry{}
	}
	d.broken[e.State.ID] = e
	delete(d.beside, d.world.blocks[e.State.ID])
}
