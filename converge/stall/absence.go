package stall

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/internal/hostport"
	"cairn/node/timeouts"
)

// absence returns the cause for peers that are not connected, or silent.
func (f Facts) absence(away group) *Cause {
	if len(away) == 0 {
		return nil
	}
	code := PeerAway
	if len(away) > 1 && !f.hasConnection() { // it is more likely that this node is cut off than that all others are
		code = NoPeers
	}
	if c := f.curableAbsence(code, away); c != nil {
		return c
	}
	danger := "mining"
	if f.Depths.Validators {
		danger = "mining or voting for"
	}
	return newCause(code, "%s %s, and may be %s another branch: %s, and check with %s; "+lastResort,
		away, f.describeAbsence(away), danger, f.rejoinFirst()+f.manualCure(away), listPeers, f.dismiss(away))
}

// curableAbsence returns the cause for absent peers if commands can bring one of them back, or else nil.
func (f Facts) curableAbsence(code string, away group) *Cause {
	c := f.cureOf(away)
	if c.steps == nil {
		return nil
	}
	// An alternative in the cost is not among the commands, because a program runs all of them.
	return newCause(code, "%s %s not connected, %s: run %s%s", away, away.verb("is", "are"), c.why, c.steps, c.cost)
}

// unfetchedChain returns the cause if peers have stopped with a better chain that this node lacks.
func (f Facts) unfetchedChain(away group) *Cause {
	g := away.where(func(p Peer) bool { return p.Unfetched })
	if len(g) == 0 {
		return nil
	}
	if c := f.rejectedBranch(g); c != nil { // it would not help to fetch those blocks
		return c
	}
	return newCause(PeerAway, "%s %s stopped with a better chain, whose blocks this node lacks: "+
		"start or connect a node that has them, and check with %s; "+lastResort, g, g.verb("has", "have"), listPeers, f.dismiss(g)).as(NoSource)
}

func (f Facts) describeAbsence(away group) string {
	switch why := f.Trouble[away[0].ID].Refusal; {
	case len(away) > 1:
		return "are away"
	case away[0].Connected:
		return "is silent"
	case why != "":
		return "is not connected (" + why + ")"
	}
	return "is not connected"
}

// bringBack returns the commands after which a stopped neighbour runs, and is connected.
func (f Facts) bringBack(n Neighbour) steps {
	if n.Linked && !n.DialsAll && !f.dials(n.Address) { // it would connect only at this node's next start
		return steps{command(n.Start), addPeer(n.Address)}
	}
	return steps{command(n.Start)}
}

// A cure brings back an absent peer.
type cure struct {
	why   string // clause on why the peer is absent, from "because" on
	steps steps
	cost  string // clause that follows the steps; empty if they are harmless
}

// cureOf returns the cure for one of the peers. It has no steps if there is none.
func (f Facts) cureOf(away group) cure {
	link := f.lostLinks(away)
	for _, p := range slices.Concat(away, link) {
		n, found := f.neighbourOf(p)
		because := away.beginReason(p)
		switch {
		case !found, p.Connected:
		case !n.Running && p.Heavier:
			return cure{because + "has stopped with a heavier chain", f.bringBack(n), f.costOfStart(n)}
		case !n.Running && p.Finalized: // a reset is no alternative, because a final block is meant to stay
			return cure{because + "has stopped with a final block that this node lacks", f.bringBack(n), f.describeFork(n)}
		case !n.Running:
			return cure{because + "has stopped", f.bringBack(n), f.costOfVotes()}
		case n.Off:
			return cure{why: because + "is cut off", steps: steps{command("cairn peers on" + n.Selector)}}
		case n.Ban != "":
			self := Peer{ID: f.Depths.Nodes[0].Name, Name: f.Name}
			return cure{why: because + "has banned this node", steps: n.lift(self, n.Selector)}
		case f.dials(n.Address):
		case len(link) > 0:
			return cure{why: fmt.Sprintf("perhaps because %s left at the same time", link), steps: steps{addPeer(n.Address)}}
		default:
			return cure{why: because + "runs on this computer without a link to this node", steps: steps{addPeer(n.Address)}}
		}
	}
	return cure{}
}

// beginReason returns the words before the trouble of a peer that explains why the group is away. If that peer is not
// among them, it is only suspected of having been their link.
func (g group) beginReason(p Peer) string {
	switch _, isAway := g.find(p.ID); {
	case !isAway:
		return "perhaps because " + p.label() + ", which left at the same time, "
	case len(g) == 1:
		return "because it "
	}
	return "because " + p.label() + " "
}

// rejoinFirst returns the advice for a student's node without any connection, to be followed by another cure. It has a
// placeholder, and so is not among the commands.
func (f Facts) rejoinFirst() string {
	if f.Rejoin == "" || f.hasConnection() {
		return ""
	}
	return f.Rejoin + "; otherwise, "
}

// manualCure says what the user must do outside this node to bring back the peers.
func (f Facts) manualCure(away group) string {
	isClosedToUs := func(p Peer) bool { return f.Trouble[p.ID].Refused && !hostport.IsLoopback(f.Trouble[p.ID].Address) }
	switch link, closed := f.lostLinks(away), away.where(isClosedToUs); {
	case len(closed) > 0:
		return fmt.Sprintf("start %s with --invite, which admits other computers", closed)
	case len(link) > 0:
		distant := away.where(func(p Peer) bool { return p.Distant })
		return fmt.Sprintf("start or reconnect %s, or %s, which left at the same time", distant, link)
	case len(away) > 1 && !f.hasConnection():
		return "this node has no connection, so repair the network or start them"
	}
	return "start or reconnect " + away.verb("it", "them")
}

// lostLinks returns the peers that left when a distant one of the absent nodes fell silent. They may have relayed its
// claims, or be bystanders.
func (f Facts) lostLinks(away group) group {
	left := slices.Concat(f.formerPeers(), group(f.Peers).where(func(p Peer) bool { return p.Missing && !p.Distant }))
	return left.where(func(link Peer) bool {
		return slices.ContainsFunc(away, func(p Peer) bool { return p.Distant && p.fellSilentWith(link) })
	})
}

func (p Peer) fellSilentWith(other Peer) bool {
	return timeouts.FellSilentTogether(chain.Time(1000*p.Age), chain.Time(1000*other.Age))
}

func (f Facts) formerPeers() (g group) {
	for _, p := range f.Former {
		g = append(g, Peer{ID: p.ID, Name: p.Name, Age: p.Age, Rate: p.Rate})
	}
	return g
}

// ownBan returns the cause if the user has banned some of the peers on this node.
func (f Facts) ownBan(peers group) *Cause {
	var banned group
	var cure steps
	for _, p := range peers {
		bans := f.Trouble[p.ID].UserBans
		if _, isListed := banned.find(p.ID); bans.Ban == "" || isListed {
			continue
		}
		banned = append(banned, p)
		for _, step := range bans.lift(p, "") {
			if !slices.Contains(cure, step) { // a subnet can cover several peers
				cure = append(cure, step)
			}
		}
	}
	if len(banned) == 0 {
		return nil
	}
	return newCause(Banned, "this node has banned %s, and so misses %s blocks and payments: run %s",
		banned, banned.verb("its", "their"), cure)
}

// bannedAbsence returns the cause if the user's bans keep peers away. The dismissal is an alternative, and so is not
// among the commands.
func (f Facts) bannedAbsence(away group) *Cause {
	c := f.ownBan(slices.Concat(away, f.lostLinks(away)))
	if c != nil {
		c.Text += fmt.Sprintf("; "+lastResort, f.dismiss(away))
	}
	return c
}

// lift returns the commands that lift the bans on a peer. selector is as in Neighbour, or "" for this node.
func (b UserBans) lift(p Peer, selector string) (all steps) {
	for _, ban := range append([]string{b.Ban}, b.MoreBans...) {
		if ban == p.ID {
			ban = p.argument()
		}
		all = append(all, command("cairn peers unban "+ban+selector))
	}
	return all
}

// unconnected returns the cause if the node has no peers, although another node runs on this computer.
func (f Facts) unconnected() *Cause {
	n, found := f.strayNeighbour()
	if !found || f.hasConnection() {
		return nil
	}
	return newCause(NoPeers, "this node has no peers, but %s runs on this computer: connect them with %s", n.label(), addPeer(n.Address))
}

func (f Facts) hasConnection() bool {
	return f.Ignored > 0 || slices.ContainsFunc(f.Peers, func(p Peer) bool { return p.Connected })
}
