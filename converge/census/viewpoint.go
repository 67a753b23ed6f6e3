package census

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
)

// A Viewpoint is the state of a node at one moment, from which it surveys payments and blocks.
type Viewpoint struct {
	Now    chain.Time
	Tip    chain.State // of its best chain
	Rate   *uint64     // hash rate that it states; nil if unknown
	Census *Census     // after Machine.Observe
	Chain  SurveyedChain
	Votes  Votes // nil if the network has no validators
}

// SurveyedChain is the part of a node.Node that a survey reads.
type SurveyedChain interface {
	Branches
	Blocks
	Final() chain.State
}

// Votes is the part of a finality.Gadget that a survey reads.
type Votes interface {
	Chosen() []chain.Hash
	Halted() bool
	Betrayed() bool
}

// A Subject is a payment or block. It returns its depth below a tip and, if that is converge.Off, the depth of its
// rival.
type Subject func(tip chain.Hash) (depth converge.Depth, against int64)

// BlockSubject returns the Subject of a block.
func BlockSubject(t converge.Tree, block chain.Hash) Subject {
	return func(tip chain.Hash) (converge.Depth, int64) {
		return converge.OfBlock(t, tip, block), converge.BlockAgainst(t, tip, block)
	}
}

// Survey returns what the node knows about a subject, and the members that Survey.Others describes, in the same order.
func (v Viewpoint) Survey(subject Subject) (s Survey, members []Member) {
	s.Self = Reading{Name: string(v.Census.self), Counted: true, HasTip: true, Height: v.Tip.Height, Rate: v.Rate}
	s.Self.Depth, s.Self.Against = subject(v.Tip.ID)
	members = v.Census.Members(v.Now)
	for _, m := range members {
		s.Others = append(s.Others, v.read(&m, subject))
	}
	s.Basis = ChainBasis(v.Chain, v.Votes, v.Tip, max(s.Self.Depth.N, s.Self.Against))
	s.Basis.Uninformed = v.Census.Uninformed(v.Now)
	s.Basis.IgnoresPeers = slices.ContainsFunc(members, func(m Member) bool { return m.Ignored })
	s.Basis.SharedHeight, s.Basis.Isolated = v.SharedBeforeIsolation()
	return s, members
}

func (v Viewpoint) read(m *Member, subject Subject) Reading {
	r := Reading{
		Name: cmp.Or(m.Agent, string(m.Peer)), Counted: m.Counted, Distant: m.Distant, Reason: m.Reason,
		HasTip: m.Tip != chain.Hash{}, Age: m.Age(v.Now), Height: m.Height, WorkHeight: m.WorkHeight(v.Chain, v.Tip),
		Rate: m.Rate, Pace: m.Pace, MinPace: m.MinPace,
	}
	r.Depth, r.Against = m.depthOf(subject)
	return r
}

// depthOf returns the depth of a subject, and that of its rival, on the member's chain. If this node lacks the chain of
// a local node, the part up to the fork point decides.
func (m *Member) depthOf(subject Subject) (depth converge.Depth, against int64) {
	if depth, against = subject(m.Tip); depth.Known || !m.Reason.IsNoted() {
		return depth, against
	}
	above := int64(m.Height - m.Fork.SharedHeight)
	switch depth, against = subject(m.Fork.Shared); {
	case depth.Reaches(1):
		depth.N += above
		return depth, 0
	case depth.N == converge.Off:
		return depth, against + above
	}
	return converge.Depth{}, 0
}

// ChainBasis returns what the chain and the votes say about the deciding block, which has the given depth below a tip.
// The depth is 0 if there is no such block, and votes is nil if the network has no validators.
func ChainBasis(n SurveyedChain, votes Votes, tip chain.State, depth int64) verdict.Basis {
	b := verdict.Basis{Outweighed: Outweighed(n, tip, depth)}
	if votes == nil {
		return b
	}
	b.Validators = true
	b.Halted = votes.Halted()
	b.Betrayed = votes.Betrayed()
	if depth < 1 {
		return b
	}
	deciding, _ := n.Ancestor(tip.ID, tip.Height+1-uint64(depth))
	b.Final = converge.OfBlock(n, n.Final().ID, deciding).Reaches(1)
	b.Outvoted = slices.ContainsFunc(votes.Chosen(), func(chosen chain.Hash) bool {
		return !converge.OfBlock(n, chosen, deciding).Reaches(0)
	})
	return b
}

// SharedBeforeIsolation returns the height of the last block of the best chain that another node had, if this one is
// isolated.
func (v Viewpoint) SharedBeforeIsolation() (height uint64, isolated bool) {
	tips, isolated := v.Census.Isolated()
	known := map[chain.Hash]uint64{}
	for _, theirs := range tips {
		height = max(height, converge.SharedHeight(v.Chain, v.Tip, theirs, known))
	}
	return height, isolated
}
