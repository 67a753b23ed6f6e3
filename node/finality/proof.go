package finality

// proof consists of three adjacent notarised links of consecutive epochs. The block of the middle one is final. Earlier
// links are not needed: every quorum includes an honest validator, which votes only for the child of a notarised link.
type proof []*Tally

// finalLink returns the link that names the final block.
func (p proof) finalLink() *Tally { return p[1] }

func (c *Committee) hasQuorum(t *Tally) bool { return t.voteCount() >= c.Quorum() }

// findFinalityProofs returns all proofs that the given links form.
func (c *Committee) findFinalityProofs(list []*Tally) (found []proof) {
	previous := func(t *Tally) *Tally {
		if p := find(list, t.Parent); p != nil && c.hasQuorum(p) && p.Epoch+1 == t.Epoch {
			return p
		}
		return nil
	}
	for _, last := range list {
		if middle := previous(last); middle != nil && c.hasQuorum(last) && previous(middle) != nil {
			found = append(found, proof{previous(middle), middle, last})
		}
	}
	return found
}

// processFinalityProof considers a proof that a block is final.
func (g *Gadget) processFinalityProof(on Chain, p proof) {
	ours, l := g.Final(), &p.finalLink().Link
	switch {
	case g.Halted():
	case l.Height > ours.Height: // only the node can tell whether the block descends from ours
		if g.next == nil || l.Length > g.next.finalLink().Length {
			g.next = p
		}
	case l.Block == ours.Block:
		if l.Length > ours.Length {
			g.final = p
		}
	case contains(on, &ours):
		if id, known := on.At(l.Height); known && id != l.Block { // a block that cannot be read proves no conflict
			g.conflict, g.next = p, nil
		}
	}
}

// contains reports whether the block of a link is on the chain.
func contains(on Chain, l *Link) bool {
	id, ok := on.At(l.Height)
	return ok && id == l.Block
}

// Final returns the link of the last block that became final on this node. Initially, it names the genesis block.
func (g *Gadget) Final() Link { return g.finalTally().Link }

func (g *Gadget) finalTally() *Tally {
	if g.final == nil {
		return g.root
	}
	return g.final.finalLink()
}

// Next returns the link of a block that is proven final, but that the node has not adopted yet. The driver must make
// the node follow that block, and then call Decide.
func (g *Gadget) Next() (l Link, found bool) {
	if g.next == nil {
		return Link{}, false
	}
	return g.next.finalLink().Link, true
}

// Decide records whether the block that Next returned descends from the final block. If it does, it becomes final.
// Otherwise, at least a third of the validators are traitors: the Gadget keeps its final block and halts.
func (g *Gadget) Decide(descends bool) error {
	if descends {
		g.final, g.next = g.next, nil
	} else {
		g.conflict, g.next = g.next, nil
	}
	return g.save()
}

// Review halts the Gadget if a proof that arrived together with the final block's conflicts with it. The driver must
// call it after Decide, before it reports the block as final.
func (g *Gadget) Review(on Chain) error {
	passed, halted := g.passed, g.Halted()
	g.passed = nil
	for _, p := range passed {
		if l := p.finalLink(); l.Height <= g.Final().Height && l.Block != g.Final().Block {
			g.processFinalityProof(on, p)
		}
	}
	if g.Halted() == halted {
		return nil
	}
	for i, t := range g.conflict { // its links may have been pruned
		if held := find(g.held, t.id); held != nil {
			g.conflict[i] = held
		} else {
			g.held = append(g.held, t)
		}
	}
	return g.save()
}

// Halted reports whether the node has seen two conflicting final blocks. It then signs and finalises nothing more.
func (g *Gadget) Halted() bool { return g.conflict != nil }
