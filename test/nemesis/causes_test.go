package nemesis_test

import (
	"fmt"
	"slices"
	"time"
)

// A cause is a command's answer to the question why nothing happens.
type cause struct {
	Code, Text string
	Commands   []string
	Peers      []string // ids, or the address of a peer that was never reached
}

// A diagnosis records a wait that timed out, or a status that named a cause.
type diagnosis struct {
	At    time.Duration
	Node  int
	Cause *cause // nil if the command named none

	// The network before and after the command. Connections and tips change meanwhile, so a cause may be true of either.
	Before, After scene
}

// A scene is what the test knows about each of a user's nodes at one moment.
type scene []nodeState

type nodeState struct {
	// What the user has done to the node.
	Running  bool
	Off      bool   // whether its network is switched off
	WasOff   bool   // whether it has been since the node started
	Banned   string // id of the peer that it has banned
	Mistake  string // wrongPort or noPeer, if it was started so
	Mines    bool   // whether its miner is on
	Limit    int    // hashes per second
	Refused  string // block that the user has invalidated on it
	ID, Addr string // peer id, and the multiaddress that others dial

	// What it reports about itself.
	Connected []int // nodes to which it has a connection
	Tip       string
	Height    int
	BlockWork float64 // hashes that its next block takes on average
}

// side returns the nodes to which a node is connected, directly or through others, including itself.
func (s scene) side(node int) []int {
	side := []int{node}
	for i := 0; i < len(side); i++ {
		for _, peer := range s[side[i]].Connected {
			if s[peer].Running && !slices.Contains(side, peer) {
				side = append(side, peer)
			}
		}
	}
	return side
}

// rate returns the hashes per second of the miners on a node's side.
func (s scene) rate(node int) (sum int) {
	for _, n := range s.side(node) {
		if s[n].Mines {
			sum += s[n].Limit
		}
	}
	return sum
}

// find returns the node with a peer id or an address, or -1 for the id of a deleted directory.
func (s scene) find(peer string) int {
	return slices.IndexFunc(s, func(n nodeState) bool { return n.ID == peer || n.Addr == peer })
}

// Average times for a block, in seconds, from which a command may call the difficulty too high, and from which it must.
const slowBlock, verySlowBlock = 2, 8

// isSlowerThan reports whether a node's next block takes at least so many seconds on average, or never comes.
func (s scene) isSlowerThan(node int, seconds float64) bool {
	return s[node].BlockWork >= seconds*float64(s.rate(node))
}

// bearsOut reports whether a cause that a node has named is true. Users cause no other stalls than these.
func (s scene) bearsOut(node int, c *cause) bool {
	self, side := s[node], s.side(node)
	allNamed := func(holds func(peer int) bool) bool {
		return !slices.ContainsFunc(c.Peers, func(id string) bool { return !holds(s.find(id)) })
	}
	isAway := func(peer int) bool { return !slices.Contains(side, peer) }
	switch c.Code {
	case "network_off":
		return self.Off
	case "reconnecting":
		return self.WasOff && !self.Off
	case "banned":
		return slices.Equal(c.Peers, []string{self.Banned})
	case "wrong_port":
		return self.Mistake == wrongPort
	case "alone":
		return len(side) == 1
	case "peer_away":
		return len(c.Peers) > 0 && allNamed(isAway)
	case "peer_stuck", "peer_behind":
		return len(c.Peers) > 0 && allNamed(func(peer int) bool { return peer >= 0 && s[peer].Tip != self.Tip })
	case "invalidated":
		return self.Refused != ""
	case "catching_up":
		return slices.ContainsFunc(side, func(peer int) bool { return s[peer].Height > self.Height })
	case "no_miner":
		return s.rate(node) == 0
	case "difficulty":
		return s.rate(node) > 0 && s.isSlowerThan(node, slowBlock)
	}
	return false
}

// checkDiagnosis checks that a named cause is true, and that a cause is named if blocks are missing or very rare.
// Other waits may time out by bad luck; the run limits how often.
func (r *report) checkDiagnosis(h *history, d *diagnosis) {
	fail := func(rule, text string) {
		text += fmt.Sprintf("\n  before: %+v\n  after: %+v", d.Before, d.After)
		r.Violations = append(r.Violations, violation{trouble: trouble{d.At, rule, text}, Faults: h.faultsDuring(d.At, d.At)})
	}
	if d.Cause == nil {
		if d.Before.isSlowerThan(d.Node, verySlowBlock) && d.After.isSlowerThan(d.Node, verySlowBlock) {
			fail(unexplained, name(d.Node)+" named no cause, although its side had no miner, or only a very slow one")
		}
		return
	}
	r.Claims["is held up by "+d.Cause.Code]++
	if !d.Before.bearsOut(d.Node, d.Cause) && !d.After.bearsOut(d.Node, d.Cause) {
		fail(falseCause, fmt.Sprintf("%s said: %s (%s, about %v)", name(d.Node), d.Cause.Text, d.Cause.Code, d.Cause.Peers))
	}
}
