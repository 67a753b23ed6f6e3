package finality

import (
	"cmp"
	"slices"

	"cairn/chain"
)

// Chain is the node's best chain.
type Chain interface {
	Best() chain.State
	At(height uint64) (chain.Hash, bool)
}

// Gadget is the finality state of one node, which may be a validator. It is not safe for concurrent use. If a method
// returns an error, the disk has failed, and the node must stop.
type Gadget struct {
	*Committee
	store  Store
	signer *Signer // nil if the node only observes
	guard  *guard  // nil unless OpenGuarded opened a validator

	root    *Tally   // link of the genesis block, which needs no votes
	best    *Tally   // longest notarised link
	held    []*Tally // at most maxLinks links, newest first; includes best and the three proofs
	voted   Link     // last link that our key is known to have voted for; after Resume, only an epoch
	unsaved bool     // whether held contains a vote of ours that is not in the store yet

	final       proof   // proves the last block that became final on this node
	next        proof   // proves a higher block, which the node has not adopted yet
	conflict    proof   // proves a block that conflicts with final
	passed      []proof // other proofs that were known when next was chosen; see Review
	convictions convictions

	// These fields serve only Status.
	expired    *Tally // newest proposal that was dropped without a quorum
	grewAt     uint64 // epoch, by our clock, in which best last changed
	repeats    int    // successive best links that repeated a block although a higher one was deep enough
	paused     string // see Pause
	attendance attendance
}

// Limits on the links that a Gadget holds.
const (
	maxRecent = 8 // notarised links that are almost as long as the best one
	maxOpen   = 2 // links of one epoch that lack a quorum
	openFor   = 3 // number of epochs after its own in which a link can still collect votes
)

// Trim returns the message with a lower Cost: Check will skip the signatures that the Gadget already holds.
func (g *Gadget) Trim(m Message) Message { return g.newMessage(m.list, g.held) }

// Hear merges a message. It reports whether the message contained news, and should therefore be relayed.
func (g *Gadget) Hear(now chain.Time, on Chain, m Checked) (news bool, err error) {
	var grown []*Tally
	convicted, halted, anyNotarised := len(g.convictions), g.Halted(), false
	g.recordStartTime(now, on)
	for _, heard := range m.list {
		if err := g.detectKeyUseInTally(now, heard); err != nil {
			return false, err
		}
		g.recordAttendance(now, heard)
		t := find(g.held, heard.id)
		if t == nil {
			t = heard.withSeats()
			g.held = append(g.held, t)
		}
		had, wasNotarised := len(t.signatures), g.hasQuorum(t)
		for _, s := range heard.signatures {
			t.addSignature(s)
		}
		if len(t.signatures) == had {
			continue
		}
		grown = append(grown, t)
		g.convictions.convictClashingVoters(t, g.held)
		if !wasNotarised && g.hasQuorum(t) {
			anyNotarised = true
			if err := g.handleNewQuorum(now, on, t); err != nil {
				return false, err
			}
		}
	}
	if anyNotarised {
		proofs := g.findFinalityProofs(g.held)
		for _, p := range proofs {
			g.processFinalityProof(on, p)
		}
		if g.next != nil && len(proofs) > 1 {
			g.passed = proofs
		}
	}
	g.pruneLinks(g.EpochAt(now))
	if err := g.detectOwnKeyConviction(g.convictions[convicted:]); err != nil {
		return false, err
	}
	if len(g.convictions) > convicted || g.Halted() != halted {
		return true, g.save()
	}
	return slices.ContainsFunc(grown, func(t *Tally) bool { return slices.Contains(g.held, t) }), nil
}

// handleNewQuorum handles a link that has just reached a quorum.
func (g *Gadget) handleNewQuorum(now chain.Time, on Chain, t *Tally) error {
	if cmp.Or(cmp.Compare(t.Length, g.best.Length), cmp.Compare(t.Epoch, g.best.Epoch)) > 0 {
		g.repeats++
		if t.Block != g.best.Block || !g.hasVotableBlockAbove(on, &t.Link) {
			g.repeats = 0
		}
		g.best, g.grewAt = t, g.EpochAt(now)
	}
	if g.signer == nil {
		return nil
	}
	if err := g.saveVote(); err != nil { // t may contain it
		return err
	}
	return g.archiveAndCheckClashes(t)
}

// hasVotableBlockAbove reports whether the chain has a block that is higher than a link's, and deep enough for a vote.
func (g *Gadget) hasVotableBlockAbove(on Chain, l *Link) bool {
	return on.Best().Height+1 > l.Height+g.Depth
}

// pruneLinks drops the links that are no longer needed, so that neither time nor traitors make the Gadget grow.
func (g *Gadget) pruneLinks(epoch uint64) {
	slices.SortStableFunc(g.held, func(a, b *Tally) int { return cmp.Compare(b.Epoch, a.Epoch) })
	var recent int
	var open [openFor + 2]int // number of links without a quorum in each epoch, starting with the next one
	g.held = slices.DeleteFunc(g.held, func(t *Tally) bool {
		switch {
		case t == g.best || slices.Contains(g.final, t) || slices.Contains(g.next, t) || slices.Contains(g.conflict, t):
			return false
		case g.hasQuorum(t) && t.Length+2 >= g.best.Length:
			recent++
			return recent > maxRecent
		case g.hasQuorum(t) || t.Epoch > epoch+1 || !t.Proposed():
			return true
		case t.Epoch+openFor < epoch:
			if t.Epoch > g.expired.Epoch || g.expired.Epoch > epoch { // the clock may have been set back
				g.expired = t
			}
			return true
		}
		open[epoch+1-t.Epoch]++
		return open[epoch+1-t.Epoch] > maxOpen
	})
}

// Have returns what a peer need not send: the ids of the notarised links that the node holds, and the seats of the
// validators that it has convicted, in ascending order.
func (g *Gadget) Have() (links []chain.Hash, convicted []uint32) {
	for _, t := range g.held {
		if g.hasQuorum(t) {
			links = append(links, t.id)
		}
	}
	for _, c := range g.convictions {
		convicted = append(convicted, uint32(c.seat()))
	}
	slices.Sort(convicted)
	return links, convicted
}

// Answer returns a message with everything that a peer lacks. The arguments are the peer's results of Have. The size
// of the message does not depend on how long the peer was away.
func (g *Gadget) Answer(links []chain.Hash, convicted []uint32) []byte {
	if g.unsaved { // the disk has failed
		return Encode()
	}
	list := slices.DeleteFunc(slices.Clone(g.held), func(t *Tally) bool { return slices.Contains(links, t.id) })
	return Encode(append(list, g.convictions.tallies(convicted)...)...)
}

// Notarised reports whether a link of the current epoch has a quorum.
func (g *Gadget) Notarised(now chain.Time) bool { return g.best.Epoch >= g.EpochAt(now) }
