package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Limits that tests reach.
const (
	MaxAside       = maxOrphans
	MaxLoose       = maxOrphanTxs
	MaxEntries     = maxEntries
	MaxClaims      = maxClaims
	MaxReorgs      = maxReorgs
	MaxFates       = maxFates
	MaxInFlight    = maxInFlight
	FewBodies      = minBatch
	MaxAhead       = maxAhead
	ListedPerMilli = listedPerMilli
	BodyWait       = bodyWait

	MaxAsideBytes = maxOrphanBytes
)

// Lowered limits, with which a fork of a few dozen blocks is long.
const (
	FewHeaders  = 4
	FewAhead    = 8
	ShortStride = 4
	FewListed   = 10
)

// LowerLimits makes reorgs long if they replace more than the given number of blocks, and lowers the related limits.
func (c *Config) LowerLimits(shortBlocks uint64) {
	c.limits = new(defaultLimits)
	l := c.limits
	l.fullAnswer, l.headersAhead, l.shortBlocks, l.stride, l.listed = FewHeaders, FewAhead, shortBlocks, ShortStride, FewListed
}

// LowerByteLimits lowers the limits on sizes. LowerLimits must have been called.
func (c *Config) LowerByteLimits(short, stride, rescued int) {
	c.limits.shortBytes, c.limits.strideBytes, c.limits.rescuedBytes = short, stride, rescued
}

// LimitEntries sets the maximum number of entries in memory, also for the start.
func (c *Config) LimitEntries(entries int) {
	c.limits = new(*cmp.Or(c.limits, &defaultLimits))
	c.limits.entries = entries
}

// Most sets the maximum number of entries in memory.
func (n *Node) Most(entries int) { n.blockchain.maxEntries = entries }

// Hold sets the maximum size in bytes of the bodies in memory.
func (n *Node) Hold(bytes int) { n.blockchain.tree.maxBytes = bytes }

// InMemory returns the number of entries in memory.
func (n *Node) InMemory() int { return len(n.blockchain.tree.m) }

// Aside returns the number of orphan blocks, and of blocks from the future.
func (n *Node) Aside() (orphans, later int) { return len(n.orphans.list), len(n.fromFuture.list) }

// AsideBytes returns the number of orphan blocks and their size in bytes.
func (n *Node) AsideBytes() (orphans, bytes int) { return len(n.orphans.list), n.orphans.bytes }

// HalfFilled returns the number of announced blocks whose transactions are incomplete.
func (n *Node) HalfFilled() int { return len(n.fetch.partial) }

// Loose returns the number of transactions that spend an unknown coin.
func (n *Node) Loose() int { return len(n.payments.orphans) }

// Run returns the number of bodies per request.
func (n *Node) Run() int { return n.fetch.bodiesPerRequest() }

// Flying returns the number of requested bodies.
func (n *Node) Flying() int { return len(n.fetch.requested) }

// Side returns the size in bytes of the bodies off the best chain, stored since the start.
func (n *Node) Side() int { return n.blockchain.side.bytes }

// FillSide makes the node believe that its storage for side branches
// is full. It returns by how many bytes it increased the count.
func (n *Node) FillSide() (more int) {
	more = maxSide + 1 - n.blockchain.side.bytes
	n.blockchain.side.bytes += more
	return more
}

// FreeSide reverts FillSide.
func (n *Node) FreeSide(bytes int) { n.blockchain.side.bytes -= bytes }

// Sound returns an error if the node's state is inconsistent.
func (n *Node) Sound() error {
	if n.payments.shown != nil {
		return errors.New("queries still see the mempool from before a long reorg")
	}
	return cmp.Or(n.Err(), n.blockchain.sound(), n.fetch.sound())
}

func (f *fetcher) sound() error {
	for id := range f.partial {
		if f.requested[id] == nil {
			return fmt.Errorf("%v is incomplete and not requested", id)
		}
	}
	flying := 0
	for id, e := range f.tree.m {
		if e.askedAt != 0 {
			flying++
		}
		if (e.askedAt != 0) != (f.requested[id] == e) {
			return fmt.Errorf("%v: requested at %d, in the map of requests: %v", id, e.askedAt, f.requested[id] == e)
		}
	}
	if flying != len(f.requested) {
		return fmt.Errorf("%d bodies in flight, counted %d", flying, len(f.requested))
	}
	return nil
}

func (bc *blockchain) sound() error {
	switch {
	case len(bc.side.complete)+len(bc.side.invalid) > 0:
		return fmt.Errorf("%d blocks and %d marks of invalid blocks are not stored", len(bc.side.complete), len(bc.side.invalid))
	case bc.tree.m[bc.tip.id()] != bc.tip:
		return fmt.Errorf("the tip %v is not the entry in memory", bc.tip.id())
	case !bc.tip.hasAllBodies() || !bc.tip.valid():
		return fmt.Errorf("the tip %v is incomplete or invalid", bc.tip.id())
	case len(bc.candidates) > 0 && bc.long.state != reorgPostponed:
		return fmt.Errorf("%d candidates are left", len(bc.candidates))
	}
	return cmp.Or(bc.soundTree(), bc.soundCache())
}

// soundCache checks what the tree believes about the stored entries in memory.
func (bc *blockchain) soundCache() error {
	stored := 0
	for _, e := range bc.tree.m {
		if e.stored {
			stored++
		}
	}
	if stored != bc.tree.stored {
		return fmt.Errorf("%d stored entries in memory, counted %d", stored, bc.tree.stored)
	}
	if bc.tree.floor == nil {
		return nil
	}
	heavier, err := plainScanner{bc.store}.Heavier(*bc.tree.floor)
	for _, s := range heavier {
		if s.Status == Complete && bc.tree.m[s.State.ID] == nil {
			return fmt.Errorf("%v is above the floor, and not in memory", s.State.ID)
		}
	}
	return err
}

func (bc *blockchain) soundTree() error {
	bytes := 0
	for id, e := range bc.tree.m {
		if e.body != nil {
			bytes += e.body.Size()
		}
		if err := bc.soundEntry(e); err != nil {
			return fmt.Errorf("block %v at height %d: %w", id, e.State.Height, err)
		}
	}
	if bytes != bc.tree.bytes {
		return fmt.Errorf("%d bytes of bodies in memory, counted %d", bytes, bc.tree.bytes)
	}
	for i, e := range bc.tree.heads {
		if bc.tree.m[e.id()] != e || e.head != int32(i+1) {
			return fmt.Errorf("head %v is not in memory, or not in its place", e.id())
		}
	}
	for id, e := range bc.tree.leaves {
		if bc.tree.m[id] != e {
			return fmt.Errorf("leaf %v is not in memory", id)
		}
	}
	return nil
}

func (bc *blockchain) soundEntry(e *entry) error {
	open := true
	for _, c := range e.children {
		if bc.tree.m[c.id()] != c || c.parentID() != e.id() {
			return fmt.Errorf("%v is not a child in memory", c.id())
		}
		open = open && c.Status == Condemned
	}
	head, parent := e.head != 0, bc.tree.m[e.parentID()]
	switch {
	case parent != nil && !slices.Contains(parent.children, e):
		return fmt.Errorf("it is not among the children of its parent")
	case head != (e.Status == HeaderOnly && open):
		return fmt.Errorf("status %d, open %v, head %v", e.Status, open, head)
	case (bc.tree.leaves[e.id()] != nil) != (len(e.children) == 0 && !e.extended):
		return fmt.Errorf("%d children, leaf %v", len(e.children), bc.tree.leaves[e.id()] != nil)
	case e.Status == Complete && !e.stored:
		return fmt.Errorf("complete and not stored")
	case e.Status != HeaderOnly && e.body != nil:
		return fmt.Errorf("status %d with a body in memory", e.Status)
	case e.stored && e.State.Height > 0:
		return bc.soundStored(e)
	}
	return nil
}

func (bc *blockchain) soundStored(e *entry) error {
	if s, err := bc.store.Entry(e.id()); err != nil || s.Status != e.Status {
		return fmt.Errorf("in memory %d, stored %d, %v", e.Status, s.Status, err)
	}
	_, err := bc.store.Entry(e.parentID())
	if err != nil {
		return fmt.Errorf("its parent is not stored: %w", err)
	}
	return nil
}

// Refuse returns the disposition of an error, or the error if it is internal.
func Refuse(err error) (v Disposition, why, ours error) {
	var out Outcome
	ours = out.setDispositionFromError(err)
	return out.Disposition, out.Why, ours
}

// Reasons returns the errors for which a message is ignored.
func Reasons() []error { return reasons }
