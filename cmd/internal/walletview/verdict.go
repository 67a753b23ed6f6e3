package walletview

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge"
	"cairn/converge/txstate"
	"cairn/converge/verdict"
	"cairn/node/mempool"
	"cairn/rpc"
)

// whyIncomplete returns the reason why the node may lack coins and payments, or "". It asks about a block below the
// tip, because peers also differ about the last few blocks on a healthy network.
func (v *View) whyIncomplete(ctx context.Context, progress *rpc.Sync) (string, error) {
	v.deepBlock = chain.Hash{}
	switch {
	case v.Behind && progress != nil:
		return "the node is " + progress.String(), nil
	case v.Behind:
		return "the node is behind", nil
	}
	id, err := nodeclient.Call[chain.Hash](ctx, v.Node, "getblockhash", v.Height-min(v.Height, verdict.UsualDepth-1))
	if nodeclient.IsRefusal(err) { // the chain has just become shorter
		return "", nil
	}
	if err != nil {
		return "", err
	}
	v.deepBlock = id
	k, err := nodeclient.FetchKnowledge(ctx, v.Node, id)
	if err != nil {
		return "", err
	}
	return k.Facts.Blindness("this node's recent blocks"), nil
}

// localVerdictAt returns the verdict on the best chain's block at a height, if no peer gives a reason for doubt.
func (v *View) localVerdictAt(height uint64, depth int64) verdict.Verdict {
	own := verdict.Node{Row: converge.Row{Fresh: true, Depth: converge.Depth{N: depth, Known: true}}}
	f := verdict.Facts{Nodes: []verdict.Node{own}, Basis: v.trust}
	f.Final = v.IsFinal(height)
	return verdict.Of(f, verdict.Usual)
}

// Vouches reports whether the verdict on the best chain's block at a height is that it is final.
func (v *View) Vouches(height uint64) bool {
	return v.IsFinal(height) && v.localVerdictAt(height, 1).Outcome == verdict.Final
}

// fetchFacts returns what the node knows about a transaction or block, which is nothing if it has forgotten it.
func (l *Ledger) fetchFacts(id chain.Hash) (verdict.Facts, error) {
	if f, asked := l.known[id]; asked {
		return f, nil
	}
	k, err := nodeclient.FetchKnowledge(l.ctx, l.view.Node, id)
	if nodeclient.IsNotFound(err) {
		return verdict.Facts{}, nil
	}
	if err != nil {
		return verdict.Facts{}, err
	}
	l.view.omitLaterBlocks(&k.Facts.Nodes[0])
	l.known[id] = k.Facts
	return k.Facts, nil
}

// omitLaterBlocks changes the depths on the view's own node to those at the view's height.
func (v *View) omitLaterBlocks(own *verdict.Node) {
	later := int64(own.Height - min(own.Height, v.Height))
	own.Height -= uint64(later)
	for _, depth := range []*int64{&own.Depth.N, &own.Against} {
		if *depth > 0 {
			*depth = max(1, *depth-later)
		}
	}
}

// StateOf returns the state of a payment and, if the best chain excludes it, its verdict.
func (l *Ledger) StateOf(id chain.Hash) (txstate.State, verdict.Verdict, error) {
	if l.budget.IsExceeded() {
		l.search = txstate.NewSearch(l)
	}
	l.budget = txstate.Budget{}
	s, err := l.search.State(id)
	isReward := s.Reward != nil && *s.Reward == id
	if err != nil || isReward {
		return s, verdict.Verdict{}, err
	}
	if s.Name == txstate.Lost && l.isOversized(id) {
		s.Obstacle = txstate.Oversized
	}
	e, excluded, err := l.search.Exclusion(id)
	if err != nil || !excluded {
		return s, verdict.Verdict{}, err
	}
	f, err := l.factsOfExclusion(e)
	v := verdict.Of(f, verdict.Usual)
	if v.Dead {
		s = s.Dead()
	}
	return s, v, err
}

// isOversized reports whether the journal has a payment that no block has room for. Earlier versions made them.
func (l *Ledger) isOversized(id chain.Hash) bool {
	r, found := l.findRecord(id)
	return found && r.Tx != nil && r.Tx.Size() > mempool.BlockRoom(l.view.Params)
}

// Weigh implements txstate.Ledger. An exclusion that rules payments out is decisive; otherwise, its depth counts.
func (l *Ledger) Weigh(e txstate.Exclusion) (int64, error) {
	f, err := l.factsOfExclusion(e)
	switch v := verdict.Of(f, verdict.Usual); {
	case err != nil, v.Note == "":
		return 0, err
	case v.Dead:
		return txstate.Decisive, nil
	}
	return max(f.Nodes[0].Against, 1), nil
}

// factsOfExclusion returns the facts about the payments that e excludes. The node may have forgotten them, so it is
// asked about their rival, or about the reward that they need.
func (l *Ledger) factsOfExclusion(e txstate.Exclusion) (verdict.Facts, error) {
	f, err := l.fetchFacts(e.Tx)
	if e.IsReward {
		return f, err
	}
	return f.Opposite(), err
}

// addConfirmedVerdicts adds the verdicts of the confirmed entries. A node that has a block has all older ones.
// Therefore a binary search with a few queries is enough. These must be about blocks: a payment can be on both sides of
// a fork, while an older one is not.
func (l *Ledger) addConfirmedVerdicts(list []*Entry) (err error) {
	var open []*Entry // entries whose risk depends on the peers
	for _, e := range list {
		if e.State.Name != txstate.Confirmed || e.Height == nil {
			continue
		}
		e.Verdict = l.view.localVerdictAt(*e.Height, e.Confirmations)
		if e.Verdict.Outcome != verdict.Final && e.Verdict.Risk != nil {
			open = append(open, e)
		}
	}
	slices.SortStableFunc(open, func(a, b *Entry) int { return cmp.Compare(*b.Height, *a.Height) })
	facts := func(i int) verdict.Facts {
		f, failed := l.fetchFacts(*cmp.Or(open[i].Block, &open[i].Tx)) // the field is optional
		err = cmp.Or(err, failed)
		return f
	}
	isEverywhere := func(i int) bool {
		f := facts(i)
		return f.IsEverywhere() && verdict.Of(f, verdict.Usual).Risk != nil
	}
	settled := 0 // index of the newest entry that all nodes have
	if len(open) > 0 && !isEverywhere(0) {
		settled = sort.Search(len(open), isEverywhere)
	}
	for i, e := range open {
		from := 0
		if i >= settled {
			from = settled
		}
		switch v := verdict.Of(facts(from).Older(int64(*open[from].Height-*e.Height)), verdict.Usual); {
		case v.Doubt != "" || v.Away != "":
			e.Verdict = v
		case v.Risk == nil:
			e.Verdict = verdict.Verdict{Outcome: verdict.NotYet, Doubt: "risk unknown: the node has just changed its best chain"}
		}
	}
	return err
}
