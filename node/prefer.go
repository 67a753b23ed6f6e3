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
		return Outcome{Disposition: Ignore, Why: ErrUnknown}, nil
	case !e.hasAllBodies() || n.tip.State.Beats(e.State):
		return out, nil
	case n.tip.heavier(e): // a block that is not in memory may beat e, although it does not beat the tip
		if err := n.chooseAmongStored(now, e, &out); err != nil {
			return out, err
		}
	}
	if e.id() == n.tip.id() || !e.valid() || n.hasBetterBranch(e) {
		return out, nil
	}
	err = n.switchTip(now, e, &out)
	return out, err
}
