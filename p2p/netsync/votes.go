package netsync

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/finality"
)

const (
	beats          = 4 // number of times per epoch at which the Machine lets a validator act
	maxGossipLinks = 2 // maximum number of links in a gossip message: a proposal and its parent
)

var errManyLinks = errors.New("a gossip message contains too many links")

// PublishVotes asks the driver to publish a message of package finality.
type PublishVotes struct{ Raw []byte }

// FinalityChanged reports a change of the state of finality. After a start, the whole state is reported again.
type FinalityChanged struct {
	Kind      string
	Block     chain.Hash
	Height    uint64
	Validator string
	Why       string
}

// Values of FinalityChanged.Kind. Each comment lists the other fields that are set.
const (
	Finalized  = "final"     // a block has become final; sets Block and Height
	Stalled    = "stall"     // finality has stalled or, if Why is "", advances again
	Conflicted = "conflict"  // a conflicting block is final too; sets its Block and Height
	Convicted  = "convicted" // the node has evidence against a validator; sets Validator and Why
)

func (PublishVotes) action()    {}
func (FinalityChanged) action() {}

// Traitor is a node.Behaviour that can replace the finality protocol. While Betrays returns true, the node neither
// relays nor serves votes, and adopts no final blocks.
type Traitor interface {
	Betrays() bool
	// Betray is called for each message, and several times per epoch with an empty one. It returns the messages to
	// send. The signer is nil if the node is not a validator.
	Betray(wall chain.Time, s *finality.Signer, from node.Peer, heard finality.Checked) ([]node.Message, error)
}

// reportedFinality is the state of finality that the driver knows.
type reportedFinality struct {
	height    uint64
	stall     string
	halted    bool
	convicted int
}

// GossipVotes processes a proposal or a vote. It requires Config.Finality.
func (m *Machine) GossipVotes(now chain.Time, msg *Message, votes finality.Message) ([]Action, error) {
	return m.Run(now, Step{func(chain.Time) {
		if votes.Links() > maxGossipLinks {
			m.reportDisposition(msg, node.Outcome{Disposition: node.Reject, Why: errManyLinks})
			return
		}
		m.verifyAndMergeVotes(msg.From, votes, func(out node.Outcome) { m.reportDisposition(msg, out) })
	}})
}

// verifyAndMergeVotes verifies the signatures that the node does not have yet, merges the message, and calls done with
// the disposition. The peer is charged for the verification, unless the message contains news.
func (m *Machine) verifyAndMergeVotes(from node.Peer, votes finality.Message, done func(node.Outcome)) {
	known := node.Outcome{Disposition: node.Ignore, Why: node.ErrKnown}
	votes = m.cfg.Finality.Trim(votes)
	if votes.Cost() == 0 {
		done(known)
		return
	}
	if !m.budget.Charge(from, votes.Cost()) {
		done(node.Outcome{Disposition: node.Ignore, Why: node.ErrFull})
		return
	}
	m.scheduleChecks(func(Checker) Step {
		checked, err := votes.Check(m.cfg.Verify)
		return Step{func(now chain.Time) {
			switch {
			case err != nil:
				done(node.Outcome{Disposition: node.Reject, Why: err})
			case m.mergeVotes(now, from, checked):
				m.budget.Refund(from, votes.Cost())
				done(node.Outcome{})
				m.followFinalAndVote(now, from)
			default:
				done(known)
			}
		}}
	})
}

// mergeVotes merges a message, and reports whether it contained news.
func (m *Machine) mergeVotes(now chain.Time, from node.Peer, votes finality.Checked) (news bool) {
	if m.isDiskFull() || m.passVotesToTraitor(now, from, votes) {
		return false
	}
	news, m.fault = m.cfg.Finality.Hear(m.node.Wall(now), m.node, votes)
	return news && m.fault == nil
}

func (m *Machine) isDiskFull() bool { return m.cfg.Full != nil && m.cfg.Full() != nil }

func (m *Machine) isTraitor() bool { return m.traitor != nil && m.traitor.Betrays() }

// passVotesToTraitor passes a message to a Byzantine player. It returns false if the player follows the protocol.
func (m *Machine) passVotesToTraitor(now chain.Time, from node.Peer, votes finality.Checked) bool {
	if !m.isTraitor() {
		return false
	}
	var out node.Outcome
	out.Say, m.fault = m.traitor.Betray(m.node.Wall(now), m.cfg.Finality.Signer(), from, votes)
	m.applyOutcome(now, out)
	return true
}

// tickFinality lets a validator act, and requests missed votes from a random peer, because gossip never repeats a
// message. It sends this request in the last beat of each epoch, and in all but the first while the epoch has no
// notarised link.
func (m *Machine) tickFinality(now chain.Time) {
	g, wall := m.cfg.Finality, m.node.Wall(now)
	elapsed := ((wall-g.Start)%g.Epoch + g.Epoch) % g.Epoch
	beat := elapsed * beats / g.Epoch
	m.scheduleAfter(((beat+1)*g.Epoch+beats-1)/beats-elapsed, m.tickFinality)
	if m.isDiskFull() {
		g.Pause("its disk is full")
		m.reportFinality(wall)
		return
	}
	g.Pause("")
	if m.passVotesToTraitor(now, node.Self, finality.Checked{}) {
		return
	}
	from := node.Self
	idle := slices.DeleteFunc(m.peers(), func(p node.Peer) bool { return !m.sessions[p].greeted || m.sessions[p].awaitsVotes })
	if len(idle) > 0 {
		from = idle[m.rand.IntN(len(idle))]
	}
	m.followFinalAndVote(now, from)
	if from != node.Self && (beat == beats-1 || beat > 0 && !g.Notarised(wall)) {
		m.requestMissingVotes(now, from)
	}
}

// requestMissingVotes requests the votes that the node lacks. A failed request needs no retry: the next beat asks
// again.
func (m *Machine) requestMissingVotes(now chain.Time, p node.Peer) {
	g, s := m.cfg.Finality, m.sessions[p]
	s.awaitsVotes = true
	q := node.Request{Want: node.WantVotes}
	q.IDs, q.Index = g.Have()
	m.sendWithRepeats(now, &Ask{To: p, Request: q, read: func(_ Checker, got node.Answer, err error) Step {
		var votes finality.Message
		if err == nil && len(got.Votes) > 0 {
			if votes, err = g.Decode(got.Votes); err != nil {
				err = &ProtocolError{err}
			}
		}
		return Step{func(chain.Time) {
			m.blameIfProtocolError(p, err)
			m.verifyAndMergeVotes(p, votes, func(out node.Outcome) {
				s.awaitsVotes = false
				m.blameIfRejected(p, out)
			})
		}}
	}})
}

// answerVotesRequest answers WantVotes. The answer is empty if the network has no validators.
func (m *Machine) answerVotesRequest(q node.Request) node.Answer {
	if m.cfg.Finality == nil || m.isTraitor() {
		return node.Answer{}
	}
	return node.Answer{Votes: m.cfg.Finality.Answer(q.IDs, q.Index)}
}

// followFinalAndVote makes the node follow the final block, which the given peer may have, and lets a validator propose
// or vote.
func (m *Machine) followFinalAndVote(now chain.Time, from node.Peer) {
	m.followFinalBlock(now, from)
	for acts := 0; acts < 2 && m.fault == nil; acts++ { // a leader that is a quorum by itself proposes, and then votes
		var raw []byte
		if raw, m.fault = m.cfg.Finality.Act(m.node.Wall(now), m.node); raw == nil {
			break
		}
		m.addAction(PublishVotes{raw})
		m.followFinalBlock(now, from) // our own vote may have completed a proof
	}
	if m.fault == nil {
		m.reportFinality(m.node.Wall(now))
	}
}

func (m *Machine) followFinalBlock(now chain.Time, from node.Peer) {
	finalize := func(id chain.Hash) (why error) {
		return m.callPlayer(now, func(node.Behaviour) (node.Outcome, error) { return m.node.Finalize(now, from, id) }).Why
	}
	g := m.cfg.Finality
	if id := g.Final().Block; m.node.Final().ID != id || g.Halted() { // the node has lost its chain, or must end the download of another block
		_ = finalize(id)
	} else if next, found := g.Next(); found {
		why := finalize(next.Block)
		if adopted := m.node.Final().ID == next.Block; m.fault == nil && (adopted || errors.Is(why, node.ErrConflict)) {
			m.fault = errors.Join(g.Decide(adopted), g.Review(m.node))
		}
	}
}

// reportFinality adds a FinalityChanged action for each change since its last call.
func (m *Machine) reportFinality(wall chain.Time) {
	g, final, before := m.cfg.Finality, m.node.Final(), m.reported
	m.reported = reportedFinality{final.Height, g.Stall(wall, m.node), g.Halted(), g.Convicted()}
	if final.Height != before.height {
		m.addAction(FinalityChanged{Kind: Finalized, Block: final.ID, Height: final.Height})
	}
	if g.Halted() != before.halted {
		conflict := g.Status(wall, m.node).Rival
		m.addAction(FinalityChanged{Kind: Conflicted, Block: conflict.Block, Height: conflict.Height})
	}
	if g.Convicted() != before.convicted {
		for _, c := range g.Status(wall, m.node).Convicted[before.convicted:] {
			m.addAction(FinalityChanged{Kind: Convicted, Validator: c.Validator, Why: c.Why})
		}
	}
	if m.reported.stall != before.stall {
		m.addAction(FinalityChanged{Kind: Stalled, Why: m.reported.stall})
	}
}
