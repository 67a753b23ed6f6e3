package judge

import (
	"fmt"

	"cairn/daemon/history"
)

func (j *Judge) bannedState(n *node) *state {
	at, text := j.firstBan(span{j.zero, j.end + 1}, func(other *node) bool { return other == n })
	return &state{
		nodes:  j.honestNodes(nil),
		holds:  func(s span) []span { return []span{{at, s.to}} },
		actual: func(int64) string { return text },
		missed: func(s span) (Verdict, string) { return j.explainNotBanned(n, s) },
	}
}

func (j *Judge) explainNotBanned(n *node, s span) (Verdict, string) {
	from := max(j.zero, n.lastMisbehaviour(s.to).from)
	if s.to-from < banMS {
		return Unknown, fmt.Sprintf("no honest node banned %s within %s", n.name, RoundSeconds(s.to-from))
	}
	return Fail, fmt.Sprintf("no honest node had banned %s by %s", n.name, j.formatTime(s.to))
}

// banMS is the time in milliseconds within which honest nodes must ban a node that sends invalid messages.
const banMS = 2 * settleMS

// checkNoHonestBanned checks that no honest node banned another honest node during a period. If honest nodes did not
// even receive each other's blocks, the verdict is Unknown.
func (j *Judge) checkNoHonestBanned(s span) (Verdict, string) {
	if _, who := j.firstBan(s, func(n *node) bool { return n.honest }); who != "" {
		return Fail, who
	}
	for _, n := range j.honestNodes(nil) {
		for id := range n.blocksHeardOf(s) {
			if b := j.tree.blocks[id]; b != nil && !b.root && j.finderOf(b) != n && j.finderOf(b) != nil && j.finderOf(b).honest {
				return Pass, "no honest node was banned"
			}
		}
	}
	return Unknown, "no honest node received a block from another"
}

// firstBan returns the time and a description of the first ban by an honest node during a period, or s.to and
// "" if there is none. It only considers bans of nodes n for which who(n) is true.
func (j *Judge) firstBan(s span, who func(*node) bool) (time int64, text string) {
	peers := map[string]*node{}
	for _, n := range j.nodes {
		if who(n) {
			peers[n.peerID()] = n
		}
	}
	for _, n := range j.honestNodes(nil) {
		for r := range n.ofKind(history.Peer, s) {
			if other := peers[r.Who]; other != nil && r.Is == history.Banned && r.Time < s.to {
				s.to, text = r.Time, fmt.Sprintf("%s banned %s at %s: %s", n.name, other.name, j.formatTime(r.Time), r.Why)
			}
		}
	}
	return s.to, text
}

func (n *node) peerID() string {
	if r := n.firstRecord(func(r *history.Record) bool { return r.Kind == history.Start }); r.Record != nil {
		return r.Peer
	}
	return "?"
}
