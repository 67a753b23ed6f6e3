package finality

import (
	"cairn/chain"
	"cairn/chain/schnorr"
)

// Act proposes or votes if the rules allow it, and returns the message to publish, or nil. Call it at the start of
// each epoch, a few times during it, and after Hear. A vote is in the Store before Act returns it.
func (g *Gadget) Act(now chain.Time, on Chain) ([]byte, error) {
	epoch := g.EpochAt(now)
	g.recordStartTime(now, on)
	if g.signer == nil || g.Halted() || g.keyIsUsedElsewhere() || g.IsHeldCopy() {
		return nil, nil
	}
	if g.isListeningOnly() {
		if err := g.resumeVotingIfSafe(now); err != nil {
			return nil, err
		}
	}
	if g.voted.Epoch >= epoch {
		return nil, nil
	}
	leads, proposed := g.Leader(epoch) == g.signer.Seat, false
	for _, t := range g.held {
		if t.Epoch != epoch || !t.Proposed() {
			continue
		}
		proposed = true
		// The leader waits for another vote. If its clock is ahead, it would otherwise vote in a future epoch, and could
		// not vote again until that epoch has passed.
		waits := leads && t.voteCount() == 0 && g.Quorum() > 1
		if !waits && !g.isListeningOnly() && g.mayVoteFor(on, &t.Link) {
			return g.vote(now, on, t)
		}
	}
	if leads && !proposed {
		return g.propose(now, on, epoch)
	}
	return nil, nil
}

// mayVoteFor is the voting rule.
func (g *Gadget) mayVoteFor(on Chain, l *Link) bool {
	parent := g.root
	if l.Parent != parent.id {
		if parent = find(g.held, l.Parent); parent == nil || !g.hasQuorum(parent) {
			return false
		}
	}
	switch {
	case l.Epoch <= parent.Epoch || l.Length != parent.Length+1:
		return false
	case parent.Length < g.best.Length: // Streamlet's rule: extend a longest notarised chain
		return false
	case l.Block == parent.Block: // a repeat is acceptable whichever branch the node follows
		return l.Height == parent.Height
	}
	descends := l.Height > parent.Height && contains(on, &parent.Link)
	return descends && contains(on, l) && l.Height+g.Depth <= on.Best().Height+1
}

// propose extends the longest notarised link. It names the newest block that is deep enough, if that block descends
// from the parent's. Otherwise, it repeats the parent's block. The message also contains the parent, with its votes.
func (g *Gadget) propose(now chain.Time, on Chain, epoch uint64) ([]byte, error) {
	parent := g.best
	l := parent.Child(epoch)
	if g.hasVotableBlockAbove(on, &parent.Link) && contains(on, &parent.Link) {
		l.Height = on.Best().Height + 1 - g.Depth
		l.Block, _ = on.At(l.Height)
	}
	if !g.mayVoteFor(on, &l) { // the parent's epoch has not passed yet by our clock
		return nil, nil
	}
	t, err := g.signer.Propose(l)
	if err != nil {
		return nil, err
	}
	if _, err := g.Hear(now, on, Checked{[]*Tally{t}}); err != nil {
		return nil, err
	}
	if parent == g.root {
		return Encode(t), nil
	}
	return Encode(parent, t), nil
}

// vote signs a proposal, and returns the proposal and the vote as a message. The state is the first write that
// contains the vote, so a crash before its end loses a vote of which no trace exists.
func (g *Gadget) vote(now chain.Time, on Chain, proposal *Tally) ([]byte, error) {
	t, err := g.signer.signVote(proposal)
	if err != nil {
		return nil, err
	}
	g.voted, g.unsaved = t.Link, true
	if _, err := g.Hear(now, on, Checked{[]*Tally{t}}); err != nil {
		return nil, err
	}
	if err := g.saveVote(); err != nil {
		return nil, err
	}
	return Encode(t), nil
}

// Signer signs with a validator's key. It applies no rules, and keeps no record of its votes.
type Signer struct {
	*Committee
	Seat int
	key  *schnorr.PrivateKey

	unrecorded uint64 // last epoch for which Vote was called, so that the Gadget does not attribute the vote to another node
}

// Signer returns the node's Signer, or nil if the node only observes. Only Byzantine nodes need it.
func (g *Gadget) Signer() *Signer { return g.signer }

// Propose returns the link with a proposal, which is valid only if the validator leads the link's epoch.
func (s *Signer) Propose(l Link) (*Tally, error) {
	t := s.newTally(l)
	return s.sign(t, proposer, t.proposal)
}

// Vote returns a copy of t that contains only the proposal and the validator's vote.
func (s *Signer) Vote(t *Tally) (*Tally, error) {
	s.unrecorded = max(s.unrecorded, t.Epoch)
	return s.signVote(t)
}

func (s *Signer) signVote(t *Tally) (*Tally, error) {
	return s.sign(t.withSeats(proposer), s.Seat, t.id)
}

func (s *Signer) sign(t *Tally, seat int, digest chain.Hash) (*Tally, error) {
	sig, err := s.key.Sign(digest, [32]byte{})
	t.addSignature(signature{uint8(seat), sig})
	return t, err
}
