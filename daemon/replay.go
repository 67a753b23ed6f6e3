package daemon

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"cairn/chain"
	"cairn/node"
	"cairn/store"
)

// Replay checks blocks on all CPU cores, but only against the rules that do not depend on other blocks. Then it calls
// the given function for each block, in the original order. If a block is invalid, the function's last argument is
// the reason. Replay returns the first error from this function, or from reading the blocks. If ctx ends, it returns
// the cause.
func Replay(ctx context.Context, p *chain.Params, blocks iter.Seq2[store.Raw, error],
	take func(raw store.Raw, b chain.CheckedBlock, broken error) error,
) error {
	all, ctx := errgroup.WithContext(ctx)
	line := make(chan *replayed, 4*runtime.GOMAXPROCS(0))
	all.Go(func() error {
		defer close(line)
		return checkInOrder(ctx, p, blocks, line)
	})
	all.Go(func() error {
		for r := range line {
			select {
			case <-r.done:
			case <-ctx.Done():
				return context.Cause(ctx)
			}
			if err := take(r.raw, r.block, r.broken); err != nil {
				return err
			}
		}
		return nil
	})
	return all.Wait()
}

// replayed is a block that Replay is checking.
type replayed struct {
	raw    store.Raw
	block  chain.CheckedBlock
	broken error
	done   chan struct{} // closed once the block has been checked
}

func checkInOrder(ctx context.Context, p *chain.Params, blocks iter.Seq2[store.Raw, error], line chan<- *replayed) error {
	var cores errgroup.Group
	cores.SetLimit(runtime.GOMAXPROCS(0))
	defer func() { _ = cores.Wait() }()
	for raw, err := range blocks {
		if err != nil {
			return err
		}
		r := &replayed{raw: raw, done: make(chan struct{})}
		cores.Go(func() error {
			defer close(r.done)
			r.block, r.broken = checkRaw(p, raw.Bytes)
			return nil
		})
		select {
		case line <- r:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

func checkRaw(p *chain.Params, raw []byte) (chain.CheckedBlock, error) {
	b, err := chain.ReadBody(raw)
	if err != nil {
		return chain.CheckedBlock{}, err
	}
	txs, err := chain.CheckNamed(p, b.Txs())
	if err != nil {
		return chain.CheckedBlock{}, err
	}
	return chain.CheckBody(p, b, txs)
}

// Builder adds checked blocks of any age to a store. Each block's parent must be added first. A block that extends
// the tip becomes part of the best chain; any other block forms a side branch. As soon as a side branch has more work
// than the best chain, the Builder switches to that branch, like a node. Switching later would make the
// reorganisation longer.
type Builder struct {
	p     *chain.Params
	now   chain.Time
	store node.Store
	tip   node.Entry
	steps []node.Step // steps that are not on disk yet; the fields below already include their effects
	bytes int
	here  map[chain.Hash]node.Entry
	coins chain.Overlay
	added int

	final     chain.Hash          // block that the best chain must contain once it is in the store; zero if there is none
	ruledOut  []chain.Hash        // blocks that the user has invalidated
	preferred chain.Hash          // block that wins a tie in Settle; zero if there is none
	refused   map[chain.Hash]bool // heavier blocks whose branch lacks the final block, or contains an invalidated one

	daemonStore Store // the store, if reorganisations must update a daemon's saved payments and records; otherwise nil
}

// buildAtOnce is the total size of block bodies, in bytes, at which a Builder writes its pending steps to disk.
const buildAtOnce = 4 << 20

// NewImportBuilder returns a Builder for the store of a stopped daemon. Its fork choice obeys a final block, as
// returned by FinalBlock. Its reorganisations have the same effect as the daemon's: they avoid invalidated blocks, are
// recorded, and return the old branch's payments to the saved mempool. It first completes a long reorganisation that
// was interrupted.
func NewImportBuilder(now chain.Time, p *chain.Params, s Store, final chain.Hash) (*Builder, error) {
	ruledOut, err := loadRuledOutBlocks(s.Get)
	if err != nil {
		return nil, err
	}
	b := &Builder{p: p, now: now, store: s, final: final, ruledOut: ruledOut, daemonStore: s, refused: map[chain.Hash]bool{}}
	return b, b.start()
}

// NewReindexBuilder returns a Builder for the new database of a Rebuild. Its fork choice obeys a final block, and
// avoids the blocks that are invalidated in the old database, whose tip wins a tie.
func NewReindexBuilder(now chain.Time, p *chain.Params, r *store.Rebuild, final chain.Hash) (*Builder, error) {
	ruledOut, err := loadRuledOutBlocks(r.Get)
	if err != nil {
		return nil, err
	}
	oldTip, _ := r.Tip()
	b := &Builder{p: p, now: now, store: r.Store(), final: final, ruledOut: ruledOut, preferred: oldTip, refused: map[chain.Hash]bool{}}
	return b, b.start()
}

func (b *Builder) start() error {
	b.resetPending()
	return b.applyForkChoice(func(*node.Node) error { return nil })
}

func (b *Builder) resetPending() {
	b.steps, b.bytes = nil, 0
	b.here, b.coins = map[chain.Hash]node.Entry{}, chain.Overlay{}
}

// ErrNoParent is returned if a block's parent is missing, or is on an invalid branch.
var ErrNoParent = errors.New("an ancestor of the block is missing or invalid")

// Add adds a block, unless it is already in the store. If the block is invalid or has no valid parent, Add returns a
// *chain.RuleError or ErrNoParent. Any other error comes from the store.
func (b *Builder) Add(c chain.CheckedBlock) error {
	if _, err := b.entryByID(c.ID()); !errors.Is(err, node.ErrUnknown) {
		return err
	}
	parent, err := b.entryByID(c.Header().Prev)
	if errors.Is(err, node.ErrUnknown) || err == nil && parent.Status != node.Complete {
		return ErrNoParent
	}
	if err != nil {
		return err
	}
	step := node.Step{Bodies: []chain.CheckedBlock{c}, Tip: b.tip.State.ID}
	var state chain.State
	if parent.State.ID == b.tip.State.ID && !slices.Contains(b.ruledOut, c.ID()) {
		state, step.Diff, err = b.connect(parent.State, c)
		step.Tip = c.ID()
	} else {
		state, err = chain.ConnectHeader(b.p, parent.State, c.Header())
	}
	if err != nil {
		return err
	}
	e := node.Entry{Header: c.Header(), State: state, Status: node.Complete}
	step.Entries = []node.Entry{e}
	return b.queueStep(step, e, c.Size())
}

func (b *Builder) queueStep(s node.Step, e node.Entry, size int) error {
	if s.Tip == e.State.ID {
		b.tip = e
	}
	b.coins.Apply(s.Diff)
	b.here[e.State.ID] = e
	b.steps = append(b.steps, s)
	b.added++
	switch {
	case b.refused[e.Header.Prev] && e.State.ID != b.final:
		b.refused[e.State.ID] = true
	case e.State.Beats(b.tip.State) || e.State.ID == b.final:
		return b.switchToBranch(e.State.ID)
	}
	if b.bytes += size; b.bytes < buildAtOnce {
		return nil
	}
	return b.Flush()
}

// switchToBranch switches to the branch with the given tip, because it has become the heaviest, or is final. If it
// turns out to be invalid, it is marked as such in the store, and switchToBranch returns ErrNoParent.
func (b *Builder) switchToBranch(id chain.Hash) error {
	err := b.applyForkChoice(func(n *node.Node) (err error) {
		if e, _ := n.Entry(id); e.State.Beats(n.Best()) { // a starting node misses a branch far below the highest one
			_, err = n.Prefer(b.now, id)
		}
		return err
	})
	if err != nil {
		return err
	}
	e, err := b.store.Entry(id)
	if err == nil && e.Status != node.Complete {
		err = ErrNoParent
	}
	if err == nil && e.State.Beats(b.tip.State) {
		b.refused[id] = true
	}
	return err
}

func (b *Builder) entryByID(id chain.Hash) (node.Entry, error) {
	if e, ok := b.here[id]; ok {
		return e, nil
	}
	return b.store.Entry(id)
}

func (b *Builder) connect(parent chain.State, c chain.CheckedBlock) (chain.State, chain.Diff, error) {
	found, err := b.coins.Find(c.Needs(), b.store.Coins)
	if err != nil {
		return chain.State{}, chain.Diff{}, err
	}
	return chain.Connect(b.p, parent, c, found)
}

// Added returns the number of blocks that Add has added.
func (b *Builder) Added() int { return b.added }

// Flush writes the pending steps to disk.
func (b *Builder) Flush() error {
	if len(b.steps) == 0 {
		return nil
	}
	if err := b.store.Commit(b.steps...); err != nil {
		return err
	}
	b.resetPending()
	return nil
}

// Settle writes the pending steps to disk, and switches to the heaviest of all stored branches.
func (b *Builder) Settle() (chain.State, error) {
	err := b.applyForkChoice(func(n *node.Node) error {
		_, err := n.ApplyForkChoice(b.now) // also finds a branch that an interrupted import has left
		if err == nil && b.preferred != (chain.Hash{}) {
			_, err = n.Prefer(b.now, b.preferred)
		}
		return err
	})
	return b.tip.State, err
}

// applyForkChoice writes the pending steps to disk, and starts a node on the store, which switches to the heaviest of
// the recent branches. The function then can move its tip further.
func (b *Builder) applyForkChoice(then func(*node.Node) error) (err error) {
	if err := b.Flush(); err != nil {
		return err
	}
	if err := b.runNode(then); err != nil {
		return fmt.Errorf("move to the heaviest branch: %w", err)
	}
	b.tip, err = b.store.Tip()
	return err
}

func (b *Builder) runNode(move func(*node.Node) error) error {
	c := node.Config{Params: b.p, Final: b.final, RuledOut: b.ruledOut}
	if b.daemonStore != nil {
		return runOffline(b.now, c, b.daemonStore, move)
	}
	c.Store = b.store
	n, err := node.New(b.now, c)
	if err != nil {
		return err
	}
	return move(n)
}
