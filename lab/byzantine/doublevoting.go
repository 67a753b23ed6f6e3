package byzantine

import (
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/finality"
)

// doubleVoting is the behaviour of a validator that helps each side of a partition to finalise its own blocks. It votes
// for every proposal, and sends the vote only to the peer that relayed the proposal. As leader, it extends each link
// that another validator has last voted for. It neither accepts nor serves blocks and payments, so that the sides learn
// nothing about each other through it.
type doubleVoting struct {
	hiding
	heads  map[int]head    // for each other seat, the last link that it voted for
	signed []finality.Link // links of the last few epochs that the node voted for
	led    uint64          // last epoch in which the node proposed
}

// head is a link, and the peer that relayed a vote for it.
type head struct {
	*finality.Tally
	from node.Peer
}

func newDoubleVoting(h honest, _ Role) role {
	return &doubleVoting{hiding: hiding{honest: h, deed: "withheld its blocks"}, heads: map[int]head{}}
}

// Betrays implements netsync.Traitor.
func (*doubleVoting) Betrays() bool { return true }

// Betray implements netsync.Traitor.
func (d *doubleVoting) Betray(wall chain.Time, s *finality.Signer, from node.Peer, heard finality.Checked) (say []node.Message, err error) {
	if s == nil {
		return nil, nil
	}
	epoch := s.EpochAt(wall)
	d.signed = slices.DeleteFunc(d.signed, func(l finality.Link) bool { return l.Epoch+2 < epoch })
	proposals, err := d.proposeOnEachHead(s, epoch)
	if err != nil {
		return nil, err
	}
	for _, t := range heard.Tallies() {
		for _, seat := range t.Voters() {
			if last, known := d.heads[seat]; seat != s.Seat && (!known || t.Epoch > last.Epoch) {
				d.heads[seat] = head{t, from}
			}
		}
		if t.Proposed() && t.Epoch >= epoch && t.Epoch <= epoch+1 {
			proposals = append(proposals, head{t, from})
		}
	}
	for _, p := range proposals {
		if slices.Contains(d.signed, p.Link) {
			continue
		}
		vote, err := s.Vote(p.Tally)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(d.signed, func(l finality.Link) bool { return finality.Clash(&l, &p.Link) }) {
			d.recordDeviation("voted for conflicting proposals")
		}
		d.signed = append(d.signed, p.Link)
		say = append(say, node.Message{To: []node.Peer{p.from}, Votes: finality.Encode(vote)})
	}
	return say, nil
}

// proposeOnEachHead returns a child of each head, once in each epoch that the node leads.
func (d *doubleVoting) proposeOnEachHead(s *finality.Signer, epoch uint64) (proposals []head, err error) {
	if d.led == epoch || s.Leader(epoch) != s.Seat {
		return nil, nil
	}
	d.led = epoch
	for _, seat := range slices.Sorted(maps.Keys(d.heads)) {
		h := d.heads[seat]
		t, err := s.Propose(h.Child(epoch))
		if err != nil {
			return nil, err
		}
		proposals = append(proposals, head{t, h.from})
	}
	return proposals, nil
}

// Answer answers only the hellos of peers. The node's chain and mempool may be those of one side, if it turned traitor
// during the partition.
func (d *doubleVoting) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if from != node.Self && q.Want != node.WantHello {
		return node.Answer{}, nil
	}
	return d.hiding.Answer(now, from, q)
}

// Block withholds the node's own blocks, and ignores all others.
func (d *doubleVoting) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	if from != node.Self {
		return nothing, nil
	}
	out, err := d.Node.Block(now, from, bs...)
	if out.Disposition == node.Accept {
		out.Quiet, d.private = true, append(d.private, bs...)
	}
	return out, err
}

// Tx ignores the payments of other nodes.
func (d *doubleVoting) Tx(now chain.Time, from node.Peer, tx chain.CheckedTx) (node.Outcome, error) {
	if from != node.Self {
		return nothing, nil
	}
	return d.Node.Tx(now, from, tx)
}

// Announced ignores the block.
func (*doubleVoting) Announced(chain.Time, node.Peer, chain.CheckedAnnouncement) (node.Outcome, error) {
	return nothing, nil
}

// Headers ignores the headers.
func (*doubleVoting) Headers(chain.Time, node.Peer, []chain.Header) (node.Outcome, error) {
	return nothing, nil
}

// Tip ignores the claim.
func (*doubleVoting) Tip(chain.Time, node.Peer, node.TipClaim) (node.Outcome, error) {
	return nothing, nil
}

// Pool ignores the peer's mempool.
func (*doubleVoting) Pool(chain.Time, node.Peer, []chain.Hash) (node.Outcome, error) {
	return nothing, nil
}
