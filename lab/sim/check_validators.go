package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// drawValidatorStatements chooses up to the given number of validators, and the traitors among them. It returns the
// statements that declare them and start their attack. Half of the networks have traitors, but never a whole quorum,
// which needs no honest vote.
func (g *generator) drawValidatorStatements(most int, r *rand.Rand) []string {
	n := min(most, g.nodes)
	if r.IntN(2) == 0 {
		g.traitors = min(1+r.IntN(n), 2*n/3)
	} else {
		n = 1 + r.IntN(n)
	}
	lines := []string{fmt.Sprintf("validators %d", n), fmt.Sprintf("checkpoints %d deep every 2s", 1+r.IntN(3))}
	for t := range g.traitors {
		lines = append(lines, fmt.Sprintf("at 0s turn %s %s", name(t), scenario.DoubleVoting), "at 0s power "+name(t)+" 0")
	}
	g.cut = g.traitors > 0 && g.nodes-g.traitors > 1
	if g.cut { // random cuts rarely give the traitors two useful sides
		var sides [2]string
		for h := g.traitors; h < g.nodes; h++ {
			sides[h%2] += " " + name(h)
		}
		lines = append(lines, "at 0s cut"+sides[0]+" |"+sides[1])
	}
	return lines
}

func (h *host) lastFinalBlock() *block {
	if h.gadget == nil {
		return h.n.world.genesis
	}
	return h.n.world.blocks[h.gadget.Final().Block]
}

func (p *play) wasByzantine(node string) bool {
	return slices.ContainsFunc(p.s.Events, func(e scenario.Event) bool {
		return e.Action == scenario.Turn && p.s.Nodes[e.Nodes[0]].Name == node
	})
}

// finalBlocksConflict reports whether conflicting blocks are final on honest hosts.
func (p *play) finalBlocksConflict() bool {
	top := p.n.world.genesis
	for _, h := range p.n.hosts {
		switch final := h.lastFinalBlock(); {
		case p.wasByzantine(h.Name):
		case final.descendsFrom(top):
			top = final
		case !top.descendsFrom(final):
			return true
		}
	}
	return false
}

// auditFinality checks the evidence of each host from its bytes alone, and that finality has resumed after the faults.
// The judge checks that conflicts need enough traitors.
func (p *play) auditFinality() (violations []string) {
	conflict := p.finalBlocksConflict()
	for _, h := range p.n.hosts {
		if !h.up || h.gadget == nil || p.wasByzantine(h.Name) {
			continue
		}
		found, err := new(h.gadget.Evidence()).Verify()
		if err != nil {
			violations = append(violations, fmt.Sprintf("evidence: that of %s is invalid: %v", h.Name, err))
		}
		for _, c := range found.Convicted {
			if !p.wasByzantine(c.Validator) {
				violations = append(violations, fmt.Sprintf("evidence: that of %s convicts %s, which is honest", h.Name, c.Validator))
			}
		}
		switch {
		case conflict && 3*len(found.Convicted) < len(p.s.Validators):
			violations = append(violations,
				fmt.Sprintf("evidence: after a conflict, that of %s convicts only %d validators", h.Name, len(found.Convicted)))
		case int64(h.lastFinalBlock().entry.Header.Time) < p.n.now.Seconds()-int64(calmFor.Seconds()) && !p.finalityMayStall():
			violations = append(violations,
				fmt.Sprintf("finality: it stands at height %d on %s: %s", h.lastFinalBlock().height(), h.Name, h.finalityStatus().Stall))
		}
	}
	return violations
}

// finalityMayStall reports whether finality may stall for good: too few validators follow the protocol, a node has seen
// a conflict, or wipes have destroyed every copy of a final block.
func (p *play) finalityMayStall() bool {
	honest := 0
	for _, i := range p.s.Validators {
		if h := p.n.hosts[i]; h.player == nil || !h.player.Betrays() {
			honest++
		}
	}
	isHalted := func(h *host) bool { return h.up && h.gadget.Halted() }
	return 3*honest <= 2*len(p.s.Validators) || slices.ContainsFunc(p.n.hosts, isHalted) || p.hasLostFinalBlock()
}

// hasLostFinalBlock reports whether wipes have destroyed every copy of a block that a running host knows to be final.
// Hosts that have an older final block then stay on its branch, whereas the wiped ones follow the most work.
func (p *play) hasLostFinalBlock() bool {
	return slices.ContainsFunc(p.n.hosts, func(h *host) bool {
		if !h.up || h.gadget == nil {
			return false
		}
		wanted := h.lastFinalBlock()
		if next, found := h.gadget.Next(); found {
			wanted = p.n.world.blocks[next.Block]
		}
		return !slices.ContainsFunc(p.n.hosts, func(o *host) bool { return o.disk.hasBlock(wanted) })
	})
}

func (p *play) countFinalityEvents(c *Coverage) {
	if p.finalBlocksConflict() {
		c.Conflicts++
	}
	if p.hasLostFinalBlock() {
		c.LostFinal++
	}
	convicted := map[string]bool{}
	for _, lines := range p.rec.lines {
		for i, l := range lines {
			if l.Kind == history.Convicted {
				convicted[l.Who] = true
			}
			if p.reorgForcedByFinality(lines[i:]) {
				c.FinalReorgs++
			}
		}
	}
	c.Convicted = len(convicted)
}

// reorgForcedByFinality reports whether the first of a host's records is a reorganisation that left a branch without a
// final block. The record of that block follows in the same millisecond.
func (p *play) reorgForcedByFinality(lines []history.Entry) bool {
	move := lines[0]
	for i := 1; len(move.Undo) > 0 && i < len(lines) && lines[i].Time == move.Time; i++ {
		if lines[i].Kind == history.Final && !p.n.world.blocks[move.Undo[0]].descendsFrom(p.n.world.blocks[*lines[i].ID]) {
			return true
		}
	}
	return false
}
