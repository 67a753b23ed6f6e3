package node

import (
	"cmp"
	"errors"
	"math"

	"cairn/chain"
)

// Side branches can be very long, and their entries are read from disk. Without protection, repeated requests for
// their blocks could make the node read a whole branch again and again. A walk down a branch therefore caches jumps
// across many blocks (skips), and the number of its steps is limited.

// errFar is returned when a walk reaches its step limit. It is worth trying again, because the walk has cached jumps
// that the next one can use.
var errFar = errors.New("a block is far from the best chain")

// skipLengths are the possible lengths of a skip in blocks, longest first. Each is a multiple of the next.
var skipLengths = [...]uint64{4096, 64}

// skip identifies a cached jump. The jump leads from a block that is not on the best chain to the ancestor that is
// the given number of blocks lower.
type skip struct {
	from   chain.Hash
	length uint64
}

// walk moves from a block toward the genesis along its branch.
type walk struct {
	tree   *tree
	at     *entry
	left   int                      // number of remaining steps
	passed [len(skipLengths)]*entry // for each length, the last visited block whose height is a multiple of it
}

func (t *tree) newWalk(from *entry, most int) *walk {
	w := &walk{tree: t, at: from, left: most}
	w.cacheSkips()
	return w
}

// descendTo moves down to the block at the given height, unless it is already there or below.
func (w *walk) descendTo(height uint64) error {
	for w.at.State.Height > height {
		best, err := w.tree.isOnBestChain(w.at)
		if err != nil {
			return err
		}
		if best {
			return w.jumpOnBestChain(height)
		}
		if w.left--; w.left < 0 {
			return errFar
		}
		if err := w.stepTo(w.nextAncestorID(height)); err != nil {
			return err
		}
	}
	return nil
}

// stepTo moves to an ancestor of the current block.
func (w *walk) stepTo(id chain.Hash) (err error) {
	if w.at, err = w.tree.requireEntry(id); err == nil {
		w.cacheSkips()
	}
	return err
}

// jumpOnBestChain moves directly to the block at the given height on the best chain.
func (w *walk) jumpOnBestChain(height uint64) error {
	id, err := w.tree.store.At(height)
	if err == nil {
		w.at, err = w.tree.requireEntry(id)
	}
	return err
}

// nextAncestorID returns the id of the lowest ancestor that can be reached in one step and is not below the given
// height.
func (w *walk) nextAncestorID(height uint64) chain.Hash {
	here := w.at.State.Height
	for _, length := range skipLengths {
		if here%length == 0 && here >= height+length {
			if id, ok := w.tree.skips[skip{w.at.id(), length}]; ok {
				return id
			}
		}
	}
	return w.at.parentID()
}

// cacheSkips caches the skips that end at the current block. If the cache is full, it first deletes all skips, so that
// unused ones do not stay forever.
func (w *walk) cacheSkips() {
	here := w.at.State.Height
	for i, length := range skipLengths {
		if here%length != 0 {
			continue
		}
		if last := w.passed[i]; last != nil && last.State.Height == here+length {
			if len(w.tree.skips) >= w.tree.maxSkips {
				clear(w.tree.skips)
			}
			set(&w.tree.skips, skip{last.id(), length}, w.at.id())
		}
		w.passed[i] = w.at
	}
}

// ancestor returns the block at the given height on the branch that ends at e. If e is lower than that, it returns e
// itself.
func (t *tree) ancestor(e *entry, height uint64) (*entry, error) {
	w := t.newWalk(e, math.MaxInt)
	err := w.descendTo(height)
	return w.at, err
}

// forkSteps is the number of steps that one call of towardFork may take.
const forkSteps = 2048

// towardFork implements Node.TowardFork.
func (t *tree) towardFork(id chain.Hash) (at chain.State, found bool, err error) {
	e, err := t.get(id)
	if err != nil || e == nil {
		return at, false, cmp.Or(err, ErrUnknown)
	}
	if best, err := t.isOnBestChain(e); err != nil || best {
		return e.State, best, err
	}
	w := t.newWalk(e, forkSteps)
	for _, length := range append(skipLengths[:], 1) {
		switch err := w.descendBesideBestChain(length); {
		case errors.Is(err, errFar):
			return w.at.State, false, nil
		case err != nil:
			return at, false, err
		}
	}
	if err := w.stepTo(w.at.parentID()); err != nil {
		return at, false, err
	}
	return w.at.State, true, nil
}

// descendBesideBestChain moves down a side branch to its lowest block whose height is a multiple of length, if there is
// one below the current block. If the error is errFar, the walk has come part of the way.
func (w *walk) descendBesideBestChain(length uint64) error {
	for {
		next := *w
		if err := next.descendTo((w.at.State.Height - 1) / length * length); err != nil {
			*w = next
			return err
		}
		if best, err := w.tree.isOnBestChain(next.at); err != nil || best {
			return err
		}
		*w = next
	}
}
