package node

import "cairn/chain"

// Prefer makes the given block the tip, as if it had been received first, unless another branch beats it. This is
// like Bitcoin Core's preciousblock. If the block is unknown, Outcome.Why is ErrUnknown.
func (n *Node) Prefer(now chain.Time, id chain.Hash) (Outcome, error) {
	var out Outcome
	e, err := n.tree.get(id)
	switch {
	case err != nil:
		return out, err
	case e == nil:
		return Outcome{Verdict: Ignore, Why: ErrUnknown}, nil
	case e == n.tip || !e.hasAllBodies() || !e.valid() || n.tip.State.Beats(e.State):
		return out, nil
	case n.tip.heavier(e):
		err = n.loadEntriesHeavierThan(e)
	}
	if err != nil || n.hasBetterBranch(e) {
		return out, err
	}
	err = n.switchTip(now, e, &out)
	return out, err
}
