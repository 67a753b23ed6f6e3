package daemon

import (
	"sync"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/node"
	"cairn/store"
)

// storedChain finds out whether the best chain on disk obeys this program's rules. A node trusts its store, so after a
// change to the rules it would otherwise go on building on blocks that it would now reject.
type storedChain struct {
	once   sync.Once
	broken *stall.Invalid
}

// Limits for the newest blocks that are checked again, so that it takes a fraction of a second.
const recheckBlocks, recheckBytes = 1000, 512 << 10

// brokenStoredBlock returns the lowest of the newest blocks that breaks a rule, or nil. Only the first call checks
// them, because the rules do not change while the node runs.
func (d *Daemon) brokenStoredBlock() *stall.Invalid {
	d.stored.once.Do(func() {
		r, err := d.cfg.Store.Reader()
		if err != nil {
			return
		}
		defer r.Close()
		d.stored.broken = recheckNewestBlocks(d.p, r)
	})
	return d.stored.broken
}

// recheckNewestBlocks stops at a block that it cannot read. Such damage is reported when the block is needed.
func recheckNewestBlocks(p *chain.Params, r *store.Reader) (broken *stall.Invalid) {
	e, err := r.Tip()
	if err != nil {
		return nil
	}
	for blocks, bytes := 0, 0; e.State.Height > 0 && blocks < recheckBlocks && bytes < recheckBytes; blocks++ {
		parent, b, found, err := readConnected(r, e)
		if err != nil {
			break
		}
		if err := recheckBlock(p, parent.State, b, found); err != nil {
			broken = &stall.Invalid{Block: e.State.ID, Height: e.State.Height, Rule: err.Error()}
		}
		e, bytes = parent, bytes+b.Size()
	}
	return broken
}

// readConnected returns what chain.Connect was given for a block of the best chain.
func readConnected(r *store.Reader, e node.Entry) (parent node.Entry, b chain.CheckedBlock, found []*chain.Coin, err error) {
	if parent, err = r.Entry(e.Header.Prev); err != nil {
		return parent, b, nil, err
	}
	if b, err = r.Body(e.State.ID); err != nil {
		return parent, b, nil, err
	}
	diff, err := r.Diff(b)
	spent := chain.Coins{}
	spent.Apply(diff.Inverse())
	return parent, b, spent.Find(b.Needs()), err
}

// recheckBlock applies all rules to a stored block.
func recheckBlock(p *chain.Params, parent chain.State, stored chain.CheckedBlock, found []*chain.Coin) error {
	b, err := checkRaw(p, stored.Raw())
	if err != nil {
		return err
	}
	_, _, err = chain.Connect(p, parent, b, found)
	return err
}
