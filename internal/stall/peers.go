package stall

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/converge"
	"cairn/internal/verdict"
)

const (
	// smallPrice is the multiple of the requested confirmations up to which a wait is left to outlast absent nodes.
	smallPrice = 5

	// Seconds for which a peer may lack a block: the usual limit, which suffices for the slowest link, and the limit
	// after a timeout.
	longLag, shortLag = 15, 5
)

func (p Peer) isAway() bool { return p.Missing || !p.Fresh }

// isApart reports whether a peer is heard, but does not follow this node's chain.
func (f Facts) isApart(p Peer) bool {
	t := f.Trouble[p.ID]
	return !p.isAway() && (t.Invalid != nil || t.Lag >= patience[int64](f, longLag, shortLag))
}

func (f Facts) follows(p Peer) bool { return !p.isAway() && !f.isApart(p) }

// inPeers returns the reason why other nodes hold up the verdict.
func (f Facts) inPeers() *Cause {
	if f.Goal.Final || f.isSettling() { // votes prove a block final, whatever the peers claim
		return nil
	}
	away, apart := group(f.Peers).where(Peer.isAway), group(f.Peers).where(f.isApart)
	if f.wouldEndWithout(slices.Concat(away, apart)) {
		return nil
	}
	if !f.wouldEndWithout(nil) {
		return newCause(TooFewNodes, "%s nodes must agree, but only %d can be counted: connect more nodes, or wait for fewer",
			f.Goal.Who, len(f.Depths.Nodes))
	}
	switch { // name only one kind of peers, if the other does no harm
	case !f.wouldEndWithout(apart):
		away = nil
	case !f.wouldEndWithout(away):
		apart = nil
	}
	away = f.costliest(away)
	return cmp.Or(f.rejectedBranch(apart), f.wrongClock(apart, away), f.otherNetwork(away), f.absence(away), f.lead(apart), f.lag(apart))
}

// wouldEndWithout reports whether the goal would be met at a small price, if all nodes but the given ones went on
// adding blocks. If the subject is not confirmed here, or there is none, it is assumed to be in the next block.
func (f Facts) wouldEndWithout(left group) bool {
	own := f.ownDepth()
	depth := max(own, f.Goal.Depth*patience[int64](f, smallPrice, 1), 1)
	height := f.Depths.Nodes[0].Height + uint64(depth-own)
	future := verdict.Facts{Nodes: slices.Clone(f.Depths.Nodes), Distant: slices.Clone(f.Depths.Distant)}
	for _, nodes := range [][]verdict.Node{future.Nodes, future.Distant} {
		for i := range nodes {
			n := &nodes[i]
			p, isLeft := left.find(n.Name)
			if !isLeft {
				n.Fresh, n.Height, n.Depth = true, height, converge.Depth{N: depth, Known: true}
				continue
			}
			n.Fresh = !p.isAway()
			if own == 0 {
				n.Depth.N = 0
			}
		}
	}
	return verdict.Of(future, f.Goal).Met
}

// ownDepth returns the subject's confirmations on this node.
func (f Facts) ownDepth() int64 {
	if f.Subject == nil {
		return 0
	}
	return max(f.Depths.Nodes[0].Depth.N, 0)
}

// costliest leaves out the absent nodes that did not mine, unless the wait needs them too.
func (f Facts) costliest(away group) group {
	if !f.wouldEndWithout(away.where(Peer.isIdle)) {
		return away
	}
	return away.where(func(p Peer) bool { return !p.isIdle() })
}

// isIdle reports whether the peer has stated that it does not mine.
func (p Peer) isIdle() bool { return p.Rate != nil && *p.Rate == 0 }

// rejectedBranch returns the cause if this node rejects the branch of some of the peers.
func (f Facts) rejectedBranch(apart group) *Cause {
	g := apart.where(func(p Peer) bool { return f.Trouble[p.ID].Invalid != nil })
	if len(g) == 0 {
		return nil
	}
	bad := f.Trouble[g[0].ID].Invalid
	g = g.where(func(p Peer) bool { return f.Trouble[p.ID].Invalid.Block == bad.Block })
	if bad.ByUser {
		return newCause(Invalidated, "%s %s a branch whose block %d was invalidated on this node: accept it again with %s",
			g, g.verb("follows", "follow"), bad.Height, command("cairn rpc reconsiderblock "+bad.Block.String()))
	}
	return newCause(OtherRules, "%s %s a branch whose %s: compare network.json in the data directories, "+
		"and start the node with the wrong one in a new directory; if this node is right, run %s",
		g, g.verb("follows", "follow"), bad, f.dismiss(g))
}

// String says which rule the block breaks.
func (b *Invalid) String() string {
	if b.Rule == "" {
		return fmt.Sprintf("block %d breaks a rule of this node (the log of an earlier run names it)", b.Height)
	}
	return fmt.Sprintf("block %d breaks a rule of this node (%s)", b.Height, b.Rule)
}

// wrongClock returns the cause if a peer's clock differs so much that one side rejects the other's new blocks, or
// refuses the connection.
func (f Facts) wrongClock(apart, away group) *Cause {
	const remedy = ": set the clock that is wrong; if it is not this node's, you can also run %s"
	for _, p := range apart {
		g, offset := group{p}, f.Trouble[p.ID].Offset
		switch {
		case offset > f.ClockSkew:
			return newCause(PeerClock, "the clock of %s is %s ahead, so this node accepts none of its new blocks"+remedy,
				g, duration(offset), f.dismiss(g))
		case -offset > f.ClockSkew:
			return newCause(PeerClock, "the clock of %s is %s behind, so it accepts no new blocks"+remedy, g, duration(-offset), f.dismiss(g))
		}
	}
	if g := away.where(func(p Peer) bool { return f.Trouble[p.ID].FarClock }); len(g) > 0 {
		return newCause(PeerClock, "%s cannot connect, because the clocks differ by more than an hour"+remedy, g, f.dismiss(g))
	}
	return nil
}

// otherNetwork returns the cause if the user has named a node of another network as a peer.
func (f Facts) otherNetwork(away group) *Cause {
	for _, p := range away {
		if t := f.Trouble[p.ID]; t.OtherNetwork {
			c := newCause(OtherNetwork, "the node at %s belongs to another network: start both with the same --network, or run %s",
				t.Address, command("cairn peers forget "+t.Address))
			c.Peers = []string{p.ID}
			return c
		}
	}
	return nil
}

// absence returns the cause for peers that are not connected, or silent.
func (f Facts) absence(away group) *Cause {
	switch {
	case len(away) == 0:
		return nil
	case len(away) > 1 && !f.hasConnection(): // it is more likely that this node is cut off than that all others are
		return newCause(Alone, "this node has no connection, and %s may be mining another branch: check the network and start them; "+
			"if they are off for good, run %s", away, f.dismiss(away))
	case len(away) > 1:
		return newCause(PeerAway, "%s are away, and may be mining another branch: start or reconnect them; if they are off for good, run %s",
			away, f.dismiss(away))
	}
	return newCause(PeerAway, "%s is %s, and may be mining another branch: start or reconnect it; if it is off for good, run %s",
		away, f.describeAbsence(away[0]), f.dismiss(away))
}

func (f Facts) describeAbsence(p Peer) string {
	switch why := f.Trouble[p.ID].Refusal; {
	case p.Connected:
		return "silent"
	case why != "":
		return "not connected (" + why + ")"
	}
	return "not connected"
}

func (f Facts) hasConnection() bool {
	return f.Ignored > 0 || slices.ContainsFunc(f.Peers, func(p Peer) bool { return p.Connected })
}

// lead returns the cause if this node lacks a peer's heavier branch. To dismiss that peer would confirm payments that
// its branch may undo.
func (f Facts) lead(apart group) *Cause {
	for _, p := range apart {
		if t := f.Trouble[p.ID]; t.Heavier {
			return newCause(CatchingUp, "%s has a heavier branch at height %d, but this node has not received its blocks for %s: "+
				"wait, or restart this node", group{p}, p.Height, duration(t.Lag))
		}
	}
	return nil
}

// lag returns the cause for peers that do not follow this node's chain for no known reason.
func (f Facts) lag(apart group) *Cause {
	stuck := apart.where(func(p Peer) bool { return !f.Trouble[p.ID].Gaining })
	switch {
	case len(apart) == 0:
		return nil
	case len(stuck) == 0:
		lowest := slices.MinFunc(apart, func(a, b Peer) int { return cmp.Compare(a.Height, b.Height) })
		return newCause(PeerBehind, "%s %s catching up, from height %d to %d: wait, or go on without %s with %s",
			apart, apart.verb("is", "are"), lowest.Height, f.Height, apart.verb("it", "them"), f.dismiss(apart))
	}
	return newCause(PeerStuck, "%s %s not followed this node's chain for %s: see what %s status says, or go on without %s with %s",
		stuck, stuck.verb("has", "have"), duration(f.Trouble[stuck[0].ID].Lag), stuck.verb("its", "their"),
		stuck.verb("it", "them"), f.dismiss(stuck))
}
