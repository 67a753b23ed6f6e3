package conflicts

import (
	"cmp"
	"errors"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/txstate"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/store"
)

// A sharedSearch answers successive questions about rivals and exclusions on the best chain. A client that lists a
// chain of undone payments asks about each, and separate searches would take quadratic time.
//
// It is valid until the tip moves, or the mempool changes in a way that concerns it. The names of its states may be
// outdated earlier, so State does not use it.
type sharedSearch struct {
	*txstate.Search
	ledger  *ledger
	tip     chain.State
	poolSeq uint64 // the mempool's sequence number when ledger.pool was last checked
}

// Limits of the memory that a sharedSearch or a Series keeps between two questions.
const (
	maxSharedFacts   = 100_000
	maxSharedTxBytes = 4_000_000
)

// HasRival reports whether a transaction on the best chain or in the mempool spends the same coin as the given one, or
// as one of its ancestors.
func (f Finder) HasRival(now *store.Reader, id chain.Hash) (yes bool, err error) {
	err = f.withSharedSearch(now, func(s *sharedSearch) error {
		state, err := s.State(id)
		yes = state.By != nil
		return err
	})
	return yes, err
}

// OwnDepth returns the depth of a known transaction below our tip. Callers may rely only on N and Known.
func (f Finder) OwnDepth(now *store.Reader, id chain.Hash) (d converge.Depth, err error) {
	err = f.withSharedSearch(now, func(s *sharedSearch) (err error) {
		d, err = s.depth(id)
		return err
	})
	if err != nil || d.Known {
		return d, err
	}
	s, err := f.Find(now, id) // it may still find an exclusion among the nearest ancestors
	switch {
	case errors.Is(err, node.ErrUnknown): // the node has just dropped the transaction
		return d, nil
	case err != nil:
		return d, err
	}
	return eventloop.Read(f.loop, func(v eventloop.View) converge.Depth { return s.Depth(v.Chain(), s.own) })
}

func (s *sharedSearch) depth(id chain.Hash) (converge.Depth, error) {
	if height, confirmed, err := s.ledger.confirmedAt(id); err != nil || confirmed {
		return converge.Depth{N: int64(s.tip.Height-height) + 1, Known: true}, err
	}
	if _, excluded, err := s.Exclusion(id); err != nil || excluded {
		return converge.Depth{N: converge.Off, Known: true}, err
	}
	state, err := s.State(id)
	return converge.Depth{Known: state.Obstacle != txstate.TooDeep}, err
}

// withSharedSearch calls ask with the idle search, or with a new one if that is outdated or in use.
func (f Finder) withSharedSearch(now *store.Reader, ask func(*sharedSearch) error) error {
	tip, err := now.Tip()
	if err != nil {
		return err
	}
	s := f.idle.Swap(nil)
	err = f.loop.Look(func(v eventloop.View) {
		if s == nil || !s.isValid(v, tip.State.ID) {
			l := f.newLedger(now)
			s = &sharedSearch{Search: txstate.NewSearch(l), ledger: l, tip: tip.State}
		}
		s.poolSeq = v.Pool().Seq()
	})
	if err != nil {
		return err
	}
	s.ledger.query = newQuery(now)
	if err := cmp.Or(ask(s), s.ledger.stopped); err != nil {
		return err
	}
	f.keep(s)
	return nil
}

func (s *sharedSearch) isValid(v eventloop.View, tip chain.Hash) bool {
	return s.tip.ID == tip && (s.poolSeq == v.Pool().Seq() || s.ledger.pool.holdIn(v))
}

// keep makes a search the idle one, unless it is too large, was cut, or has lacked a transaction, which may arrive at
// any time.
func (f Finder) keep(s *sharedSearch) {
	l := s.ledger
	if l.lacksTx || l.budget.IsExceeded() || l.pool.count() > maxSharedFacts {
		return
	}
	l.endQuery()
	f.idle.Store(s)
}

// endQuery frees the memory that a ledger must not keep until the next question.
func (l *ledger) endQuery() {
	l.query = query{}
	if l.txBytes > maxSharedTxBytes {
		l.dropTxs()
	}
}

// poolFacts records the answers of the mempool on which a search depends.
type poolFacts struct {
	contains map[chain.Hash]bool
	spenders map[chain.OutPoint]chain.Hash // zero if the mempool does not spend the coin
}

func newPoolFacts() poolFacts {
	return poolFacts{contains: map[chain.Hash]bool{}, spenders: map[chain.OutPoint]chain.Hash{}}
}

func (p poolFacts) count() int { return len(p.contains) + len(p.spenders) }

// holdIn reports whether the mempool would still give the same answers.
func (p poolFacts) holdIn(v eventloop.View) bool {
	pool := v.Pool()
	for id, contained := range p.contains {
		if pool.Has(id) != contained {
			return false
		}
	}
	for coin, recorded := range p.spenders {
		if by, _ := pool.Spender(coin); by != recorded {
			return false
		}
	}
	return true
}
