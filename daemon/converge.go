package daemon

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/census"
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
	v, err := a.newView(now, s, func(*node.Node) {})
	if err != nil {
		return rpc.Agreement{}, err
	}
	state, err := a.d.txState(now, id)
	if err != nil {
		return rpc.Agreement{}, err
	}
	err = a.addDepthMilestones(s, id, v)
	v.addTotalsAndVerdict()
	v.addTxState(state)
	return v.out, err
}

// BlockAgreement returns how deep a block is buried on each node whose tip is known here. It also lists the nodes
// whose tip is unknown.
func (a nodeBackend) BlockAgreement(id chain.Hash) (rpc.Agreement, error) {
	now, err := a.d.cfg.Store.Reader()
	if err != nil {
		return rpc.Agreement{}, err
	}
	defer now.Close()
	found := false
	v, err := a.newView(now, blockSubject(id), func(n *node.Node) { _, found = n.Entry(id) })
	if err == nil && !found {
		err = node.ErrUnknown
	}
	if err != nil {
		return rpc.Agreement{}, err
	}
	v.addTotalsAndVerdict()
	return v.out, nil
}

// newView collects the subject's depth on this node and on the members of the census, and the basis of its verdict. It
// then calls the given function, which runs in the event loop.
func (a nodeBackend) newView(at *store.Reader, s subject, then func(*node.Node)) (*view, error) {
	tip, err := at.Tip()
	if err != nil {
		return nil, err
	}
	v, all := &view{}, a.d.census.all
	v.out.Self = rpc.Opinion{Peer: p2p.Name(a.d.net.ID()), Agent: a.d.cfg.Network.Agent, Connected: true, Counted: true}
	v.out.Self.Hashrate = a.d.statedHashRate()
	return v, a.d.census.read(func(now chain.Time) {
		n := a.d.loop.node
		v.addSelf(tip.State, s.depth(n, tip.State.ID), s.against(n, tip.State.ID))
		for _, m := range all.Members(now) {
			v.addPeer(opinionOf(now, &m), s.depth(n, m.Tip), s.against(n, m.Tip))
		}
		v.out.Basis = a.d.verdictBasis(tip.State, max(v.own.N, v.out.Self.Against))
		v.out.Basis.Uninformed = all.Uninformed(now)
		v.out.Basis.SharedHeight, v.out.Basis.Isolated = sharedBeforeIsolation(all, n, tip.State)
		then(n)
	})
}

// sharedBeforeIsolation returns the height of the last block up to tip that another node had, if this one is
// isolated.
func sharedBeforeIsolation(all *census.Machine, n *node.Node, tip chain.State) (height uint64, isolated bool) {
	tips, isolated := all.Isolated()
	known := map[chain.Hash]uint64{}
	for _, theirs := range tips {
		height = max(height, sharedHeight(n, tip, theirs, known))
	}
	return height, isolated
}

// verdictBasis describes the deciding block, which has the given depth below a tip. The depth is 0 if there is no such
// block. It runs in the event loop.
func (d *Daemon) verdictBasis(tip chain.State, depth int64) *verdict.Basis {
	n := d.loop.node
	b := &verdict.Basis{Outweighed: census.Outweighed(n, tip, depth)}
	if d.gadget == nil {
		return b
	}
	b.Halted, b.Betrayed = d.gadget.Halted(), d.gadget.Betrayed()
	if depth < 1 {
		return b
	}
	deciding, _ := n.Ancestor(tip.ID, tip.Height+1-uint64(depth))
	b.Final = converge.OfBlock(n, n.Final().ID, deciding).Reaches(1)
	b.Outvoted = slices.ContainsFunc(d.gadget.Chosen(), func(chosen chain.Hash) bool {
		return !converge.OfBlock(n, chosen, deciding).Reaches(0)
	})
	return b
}

// isOutvoted reports whether the validators have chosen a block that the node lacks, or that excludes its tip. It runs
// in the event loop.
func (d *Daemon) isOutvoted() bool {
	return d.gadget != nil && d.verdictBasis(d.loop.node.Best(), 1).Outvoted
}

// view collects how deep one transaction or block is buried on each node.
type view struct {
	out  rpc.Agreement
	rows []converge.Row
	own  converge.Depth
}

func (v *view) addSelf(tip chain.State, d converge.Depth, against int64) {
	v.own, v.out.Self.Against = d, against
	v.out.Self.Tip, v.out.Self.Height, v.out.Self.Depth = &tip.ID, tip.Height, number(d)
	v.rows = append(v.rows, converge.Row{Name: v.out.Self.Peer, Fresh: true, Depth: d})
}

func (v *view) addPeer(o rpc.Opinion, d converge.Depth, against int64) {
	if d.N == converge.Off {
		o.Against = against
	}
	o.Depth = number(d)
	v.out.Peers = append(v.out.Peers, o)
	if o.Counted {
		v.rows = append(v.rows, converge.Row{Name: o.Peer, Fresh: o.Recent(), Depth: d})
	}
}

func (v *view) addTotalsAndVerdict() {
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
