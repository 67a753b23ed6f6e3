package daemon

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/txstate"
	"cairn/internal/verdict"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// subject is a transaction or block whose agreement is requested. Its methods run in the event loop.
type subject interface {
	depth(n *node.Node, tip chain.Hash) converge.Depth
	against(n *node.Node, tip chain.Hash) int64 // returns the depth of its rival
}

// blockSubject is the id of a block.
type blockSubject chain.Hash

func (b blockSubject) depth(n *node.Node, tip chain.Hash) converge.Depth {
	return converge.OfBlock(n, tip, chain.Hash(b))
}

func (b blockSubject) against(n *node.Node, tip chain.Hash) int64 {
	return converge.BlockAgainst(n, tip, chain.Hash(b))
}

// TxAgreement returns how deep a transaction is buried on each node whose tip is known here. It also lists the nodes
// whose tip is unknown.
func (a nodeBackend) TxAgreement(id chain.Hash) (rpc.Agreement, error) {
	now, err := a.d.cfg.Store.Reader()
	if err != nil {
		return rpc.Agreement{}, err
	}
	defer now.Close()
	s, err := a.d.findTxAndConflicts(now, id)
	if err != nil {
		return rpc.Agreement{}, err
	}
	v := a.newAgreementView()
	if err := a.addDepthsToView(now, &v, s, func(*node.Node) {}); err != nil {
		return rpc.Agreement{}, err
	}
	state, err := a.d.txState(now, id)
	if err != nil {
		return rpc.Agreement{}, err
	}
	err = a.addDepthMilestones(s, id, &v)
	v.addTotalsAndVerdict()
	v.addTxState(state)
	return a.withPeerAgents(v.out), err
}

// BlockAgreement returns how deep a block is buried on each node whose tip is known here. It also lists the nodes
// whose tip is unknown.
func (a nodeBackend) BlockAgreement(id chain.Hash) (rpc.Agreement, error) {
	now, err := a.d.cfg.Store.Reader()
	if err != nil {
		return rpc.Agreement{}, err
	}
	defer now.Close()
	v, found := a.newAgreementView(), false
	err = a.addDepthsToView(now, &v, blockSubject(id), func(n *node.Node) { _, found = n.Entry(id) })
	if err == nil && !found {
		err = node.ErrUnknown
	}
	if err != nil {
		return rpc.Agreement{}, err
	}
	v.addTotalsAndVerdict()
	return a.withPeerAgents(v.out), nil
}

// withPeerAgents adds the user agents of peers that have disconnected, if the roster remembers them, and returns the
// result.
func (a nodeBackend) withPeerAgents(out rpc.Agreement) rpc.Agreement {
	for i, o := range out.Peers {
		out.Peers[i].Agent = cmp.Or(o.Agent, a.d.census.roster.agentOf(o.Peer))
	}
	return out
}

// addDepthsToView adds the subject's depth on each node whose tip is known to the view, and the basis of its verdict.
// It then calls the given function, which runs in the event loop.
func (a nodeBackend) addDepthsToView(at *store.Reader, v *view, s subject, then func(*node.Node)) error {
	tip, err := at.Tip()
	if err != nil {
		return err
	}
	return a.d.loop.callReadOnly(a.d.life, func(now chain.Time) {
		n := a.d.loop.node
		v.addSelf(tip.State, s.depth(n, tip.State.ID), s.against(n, tip.State.ID))
		for _, c := range n.Claims() {
			v.addPeer(c, now, s.depth(n, c.ID), s.against(n, c.ID))
		}
		v.out.Basis = a.d.verdictBasis(tip.State, max(v.own.N, v.out.Self.Against))
		then(n)
	})
}

// verdictBasis describes the deciding block, which has the given depth below a tip. The depth is 0 if there is no such
// block. It runs in the event loop.
func (d *Daemon) verdictBasis(tip chain.State, depth int64) *verdict.Basis {
	n, b := d.loop.node, &verdict.Basis{}
	if d.gadget != nil {
		b.Halted, b.Betrayed = d.gadget.Halted(), d.gadget.Betrayed()
	}
	if depth < 1 {
		return b
	}
	deciding, _ := n.Ancestor(tip.ID, tip.Height+1-uint64(depth))
	if _, behind := n.Syncing(); behind {
		b.Outweighed = slices.ContainsFunc(n.Leaves(), func(e node.Entry) bool {
			wins := e.Status != node.Condemned && e.State.Beats(tip) && n.Allowed(e.State.ID)
			return wins && !converge.OfBlock(n, e.State.ID, deciding).Reaches(1)
		})
	}
	if d.gadget != nil {
		b.Final = converge.OfBlock(n, n.Final().ID, deciding).Reaches(1)
		b.Outvoted = slices.ContainsFunc(d.gadget.Chosen(), func(chosen chain.Hash) bool {
			return !converge.OfBlock(n, chosen, deciding).Reaches(0)
		})
	}
	return b
}

// view collects how deep one transaction or block is buried on each node.
type view struct {
	out  rpc.Agreement
	rows []converge.Row
	own  converge.Depth
	who  map[node.Peer]rpc.Opinion // members of the census whose tips have not been added yet
}

// newAgreementView returns a view that contains this node and the members of the census. Their tips and depths must be
// added afterwards.
func (a nodeBackend) newAgreementView() view {
	v := view{who: map[node.Peer]rpc.Opinion{}}
	v.out.Self = rpc.Opinion{Peer: p2p.Name(a.d.net.ID()), Agent: a.d.cfg.Network.Agent, Connected: true, Counted: true}
	for _, m := range a.d.census.members() {
		v.who[m.id] = m.Opinion
	}
	return v
}

func (v *view) addSelf(tip chain.State, d converge.Depth, against int64) {
	v.own, v.out.Self.Against = d, against
	v.out.Self.Tip, v.out.Self.Height, v.out.Self.Depth = &tip.ID, tip.Height, number(d)
	v.rows = append(v.rows, converge.Row{Name: v.out.Self.Peer, Fresh: true, Depth: d})
}

func (v *view) addPeer(c node.Claim, now chain.Time, d converge.Depth, against int64) {
	o := v.who[c.Peer]
	delete(v.who, c.Peer)
	o.Peer = p2p.Name(c.Peer)
	if d.N == converge.Off {
		o.Against = against
	}
	o.Tip, o.Height, o.Depth, o.Age = new(c.ID), c.Height, number(d), seconds(now-c.Made)
	v.out.Peers = append(v.out.Peers, o)
	if o.Counted {
		v.rows = append(v.rows, converge.Row{Name: o.Peer, Fresh: o.Recent(), Depth: d})
	}
}

// addTotalsAndVerdict adds the peers without a current claim, on which the depth is unknown. It then adds the totals
// and the verdict.
func (v *view) addTotalsAndVerdict() {
	for _, o := range v.who {
		v.out.Peers = append(v.out.Peers, o)
		if o.Counted {
			v.rows = append(v.rows, converge.Row{Name: o.Peer})
		}
	}
	slices.SortFunc(v.out.Peers, func(a, b rpc.Opinion) int { return cmp.Compare(a.Peer, b.Peer) })
	sum := converge.Summarize(v.rows)
	v.out.Counted, v.out.All, v.out.Quorum = len(v.rows), number(sum.All), number(sum.Quorum)
	v.out.Reason, v.out.Verdict = sum.Note, new(verdict.Of(v.out.Facts(rpc.Clean), verdict.Usual))
}

func number(d converge.Depth) *int64 {
	if !d.Known {
		return nil
	}
	return &d.N
}

// addTxState adds the transaction's state to a view that has a verdict.
func (v *view) addTxState(s txstate.State) {
	if v.out.Verdict.Dead {
		s = s.Dead()
	}
	v.out.State, v.out.By = s.Name, s.By
	if v.own.Known && v.own.N == converge.Off {
		v.out.Conflict = hashOrNil(v.own.By)
	}
	if !s.Live() {
		v.out.Reason = s.String()
	}
}
