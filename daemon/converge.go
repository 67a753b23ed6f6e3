package daemon

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/txstate"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// depthOf returns how deep a transaction or block is buried below a tip. It runs in the event loop.
type depthOf func(n *node.Node, tip chain.Hash) converge.Depth

// TxAgreement returns how deep a transaction is buried on each node whose tip is known here. It also lists the nodes
// whose tip is unknown.
func (a nodeBackend) TxAgreement(id chain.Hash) (rpc.Agreement, error) {
	now, err := a.d.cfg.Store.Reader()
	if err != nil {
		return rpc.Agreement{}, err
	}
	defer now.Close()
	s, err := a.d.find(now, id)
	if err != nil {
		return rpc.Agreement{}, err
	}
	v := a.newView()
	if err := a.look(now, &v, s.depth, func(*node.Node) {}); err != nil {
		return rpc.Agreement{}, err
	}
	state, err := a.d.txState(now, id)
	if err != nil {
		return rpc.Agreement{}, err
	}
	v.explain(state)
	err = a.milestones(s, id, &v)
	return a.named(v.summary()), err
}

// BlockAgreement returns how deep a block is buried on each node whose tip is known here. It also lists the nodes
// whose tip is unknown.
func (a nodeBackend) BlockAgreement(id chain.Hash) (rpc.Agreement, error) {
	now, err := a.d.cfg.Store.Reader()
	if err != nil {
		return rpc.Agreement{}, err
	}
	defer now.Close()
	v, found := a.newView(), false
	depth := func(n *node.Node, tip chain.Hash) converge.Depth { return converge.OfBlock(n, tip, id) }
	err = a.look(now, &v, depth, func(n *node.Node) { _, found = n.Entry(id) })
	if err == nil && !found {
		err = node.ErrUnknown
	}
	if err != nil {
		return rpc.Agreement{}, err
	}
	return a.named(v.summary()), nil
}

// named adds the user agents of peers that have disconnected, if the timeline contains them, and returns the result.
func (a nodeBackend) named(out rpc.Agreement) rpc.Agreement {
	c := a.d.timeline
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range out.Peers {
		if o := &out.Peers[i]; o.Agent == "" {
			o.Agent = c.agents[o.Peer]
		}
	}
	return out
}

// look adds depths to the view, one for each node whose tip is known. The first function returns the depth for a
// given tip. After adding all depths, look calls the second function. Both functions run in the event loop.
func (a nodeBackend) look(at *store.Reader, v *view, depth depthOf, then func(*node.Node)) error {
	tip, err := at.Tip()
	if err != nil {
		return err
	}
	return a.d.loop.look(a.d.life, func(now chain.Time) {
		n := a.d.loop.node
		v.addSelf(tip.State, depth(n, tip.State.ID))
		for _, c := range n.Claims() {
			v.addPeer(c, now, depth(n, c.Header.ID()))
		}
		then(n)
	})
}

// view collects how deep one transaction or block is buried on each node.
type view struct {
	out  rpc.Agreement
	rows []converge.Row
	own  converge.Depth
	who  map[node.Peer]rpc.Opinion // members of the census whose tips have not been added yet
}

// newView returns a view that contains this node and the members of the census. Their tips and depths must be added
// afterwards.
func (a nodeBackend) newView() view {
	v := view{who: map[node.Peer]rpc.Opinion{}}
	v.out.Self = rpc.Opinion{Peer: p2p.Name(a.d.net.ID()), Agent: a.d.cfg.Network.Agent, Connected: true, Counted: true}
	for _, m := range a.d.census() {
		v.who[m.id] = m.Opinion
	}
	return v
}

func (v *view) addSelf(tip chain.State, d converge.Depth) {
	v.own = d
	v.out.Self.Tip, v.out.Self.Height, v.out.Self.Depth = &tip.ID, tip.Height, number(d)
	v.rows = append(v.rows, converge.Row{Name: v.out.Self.Peer, Fresh: true, Depth: d})
}

func (v *view) addPeer(c node.Claim, now chain.Time, d converge.Depth) {
	o := v.who[c.Peer]
	delete(v.who, c.Peer)
	o.Peer = p2p.Name(c.Peer)
	o.Tip, o.Height, o.Depth, o.Age = new(c.Header.ID()), c.Height, number(d), seconds(now-c.Made)
	v.out.Peers = append(v.out.Peers, o)
	if o.Counted {
		v.rows = append(v.rows, converge.Row{Name: o.Peer, Fresh: o.Recent(), Depth: d})
	}
}

// summary adds the peers without a current claim, and returns a summary of the view. The depth on these peers is
// unknown.
func (v *view) summary() rpc.Agreement {
	for _, o := range v.who {
		v.out.Peers = append(v.out.Peers, o)
		if o.Counted {
			v.rows = append(v.rows, converge.Row{Name: o.Peer})
		}
	}
	slices.SortFunc(v.out.Peers, func(a, b rpc.Opinion) int { return cmp.Compare(a.Peer, b.Peer) })
	sum := converge.Summarize(v.rows)
	v.out.Counted, v.out.All, v.out.Quorum = len(v.rows), number(sum.All), number(sum.Quorum)
	v.out.Reason = cmp.Or(v.out.Reason, sum.Note)
	return v.out
}

func number(d converge.Depth) *int64 {
	if !d.Known {
		return nil
	}
	return &d.N
}

// explain adds the transaction's state to the view.
func (v *view) explain(s txstate.State) {
	v.out.State, v.out.By = s.Name, s.By
	if v.own.Known && v.own.N == converge.Off {
		v.out.Conflict = &v.own.By
	}
	if !s.Live() {
		v.out.Reason = s.String()
	}
}
