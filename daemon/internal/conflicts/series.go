package conflicts

import (
	"errors"

	"cairn/chain"
	"cairn/converge/txstate"
	"cairn/node"
	"cairn/store"
)

// A Series finds the heights at which the best chain excludes related payments, with one search for all of them. Unlike
// a sharedSearch, it outlasts new blocks and an exceeded budget: a rival stays a rival, and each answer is checked
// against the current chain. It is not safe for concurrent use.
type Series struct {
	finder Finder
	search *txstate.Search
	ledger *ledger
}

// NewSeries returns a Series that has examined nothing yet.
func (f Finder) NewSeries() *Series {
	s := &Series{finder: f}
	s.Reset()
	return s
}

// Reset frees the findings.
func (s *Series) Reset() {
	s.ledger = s.finder.newLedger(nil)
	s.search = txstate.NewSearch(rivalsFirst{s.ledger})
}

// ExcludedAt returns the height of a confirmed rival of a payment or of an ancestor, or else that of the newest stale
// reward from which the payment descends. If there is neither, ok is false.
func (s *Series) ExcludedAt(now *store.Reader, id chain.Hash) (height uint64, ok bool, err error) {
	if height, ok, err = s.continueSearch(now, id); ok || err != nil {
		return height, ok, err
	}
	height, ok, err = s.finder.excludedAt(now, id)
	if ok { // the findings are outdated or incomplete
		s.Reset()
	}
	return height, ok, err
}

// continueSearch is like ExcludedAt, but may miss an exclusion.
func (s *Series) continueSearch(now *store.Reader, id chain.Hash) (height uint64, ok bool, err error) {
	if s.ledger.pool.count() > maxSharedFacts {
		s.Reset()
	}
	s.ledger.query = newQuery(now)
	defer s.ledger.endQuery()
	e, found, err := s.search.Exclusion(id)
	switch {
	case err != nil:
		s.Reset()
		return 0, false, err
	case !found:
		return 0, false, nil
	case !e.IsReward:
		return ConfirmedAt(now, e.Tx)
	}
	blocks, err := now.TxBlocks(e.Tx)
	if err != nil {
		return 0, false, err
	}
	return replacedAt(now, blocks)
}

// rivalsFirst is a ledger that prefers a rival to a reward, and a newer reward to an older one.
type rivalsFirst struct{ *ledger }

func (r rivalsFirst) Weigh(e txstate.Exclusion) (int64, error) {
	if e.IsReward {
		return int64(r.rewardHeights[e.Tx]), nil
	}
	return txstate.Decisive, nil
}

// excludedAt is like Series.ExcludedAt, with a search of its own.
func (f Finder) excludedAt(now *store.Reader, id chain.Hash) (height uint64, ok bool, err error) {
	s, err := f.Find(now, id)
	if errors.Is(err, node.ErrUnknown) {
		return 0, false, nil
	}
	if err != nil {
		return 0, false, err
	}
	for _, c := range s.Where.Conflicts {
		if height, ok, err = ConfirmedAt(now, c.By); ok || err != nil {
			return height, ok, err
		}
	}
	for _, blocks := range s.Where.Rewards {
		if height, ok, err = replacedAt(now, blocks); ok || err != nil {
			return height, ok, err
		}
	}
	return 0, false, nil
}

// replacedAt returns the height of the blocks that contain one reward. If one is on the best chain, ok is false.
func replacedAt(now *store.Reader, blocks []chain.Hash) (height uint64, ok bool, err error) {
	for _, id := range blocks {
		e, err := now.Entry(id)
		if err != nil {
			return 0, false, err
		}
		if best, err := IsOnBestChain(now, e); best || err != nil {
			return 0, false, err
		}
		height = e.State.Height
	}
	return height, true, nil
}
