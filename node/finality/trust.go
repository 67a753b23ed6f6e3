package finality

import "cairn/chain"

// Chosen returns the blocks that the votes have chosen: the final one, one that is proven final, and that of the
// longest notarised link. Validators vote only for descendants of the last, so it becomes final as soon as enough of
// them vote, however much work another branch has.
func (g *Gadget) Chosen() []chain.Hash {
	blocks := []chain.Hash{g.Final().Block, g.best.Block}
	if next, found := g.Next(); found {
		blocks = append(blocks, next.Block)
	}
	return blocks
}

// Betrayed reports whether enough validators are convicted to make two conflicting blocks final.
func (g *Gadget) Betrayed() bool { return canConflict(g.Convicted(), g.Quorum(), len(g.Members)) }

// Betrayed reports whether enough validators are convicted to make two conflicting blocks final. It is false for nil.
func (s *Status) Betrayed() bool {
	return s != nil && canConflict(len(s.Convicted), s.Quorum, len(s.Validators))
}

// canConflict reports whether two quorums can have only traitors in common.
func canConflict(traitors, quorum, validators int) bool {
	return traitors > 0 && traitors >= 2*quorum-validators
}
