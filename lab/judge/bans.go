package judge

import (
	"fmt"

	"cairn/lab/history"
)

// isBanned returns the state in which at least one honest node has banned n.
func (j *Judge) isBanned(n *node) *state {
	at, text := j.firstBan(span{j.zero, j.end + 1}, func(other *node) bool { return other == n })
	return &state{
		nodes:  j.honest(nil),
		holds:  func(s span) []span { return []span{{at, s.to}} },
		actual: func(int64) string { return text },
		missed: func(s span) (Verdict, string) { return j.notBanned(n, s) },
	}
}

// notBanned returns the verdict on a node that no honest node had banned by the end of a period.
func (j *Judge) notBanned(n *node, s span) (Verdict, string) {
	from := max(j.zero, n.lastMisbehaviour(s.to).from)
	if s.to-from < banMS {
		return Unknown, fmt.Sprintf("no honest node banned %s within %s", n.name, roundSeconds(s.to-from))
	}
	return Fail, fmt.Sprintf("no honest node had banned %s by %s", n.name, j.seconds(s.to))
}

// banMS is the time in milliseconds within which honest nodes must ban a node that sends invalid messages.
const banMS = 2 * settleMS

// noHonestBanned checks that no honest node banned another honest node during a period. If honest nodes did not even
// receive each other's blocks, the verdict is Unknown.
func (j *Judge) noHonestBanned(s span) (Verdict, string) {
	if _, who := j.firstBan(s, func(n *node) bool { return n.honest }); who != "" {
		return Fail, who
	}
	for _, n := range j.honest(nil) {
		for id := range n.knew(s) {
			if b := j.tree.blocks[id]; b != nil && b != j.tree.genesis && j.maker(b) != n && j.maker(b) != nil && j.maker(b).honest {
				return Pass, "no honest node was banned"
			}
		}
	}
	return Unknown, "no honest node received a block from another"
}

// j.firstBan(s, who) returns the time and a description of the first ban by an honest node during a period, or s.to and
// "" if there is none. It only considers bans of nodes n for which who(n) is true.
func (j *Judge) firstBan(s span, who func(*node) bool) (time int64, text string) {
	peers := map[string]*node{}
	for _, n := range j.nodes {
		if who(n) {
			peers[n.peer()] = n
		}
	}
	for _, n := range j.honest(nil) {
		for _, r := range n.within(s) {
			if r.Kind != history.Peer || r.Is != history.Banned || !s.has(r.Time) {
				continue
			}
			if other := peers[r.Who]; other != nil {
				s.to, text = r.Time, fmt.Sprintf("%s banned %s at %s: %s", n.name, other.name, j.seconds(r.Time), r.Why)
			}
		}
	}
	return s.to, text
}

// peer returns the node's libp2p peer id.
func (n *node) peer() string {
	for _, r := range n.list {
		if r.Kind == history.Start {
			return r.Peer
		}
	}
	return "?"
}
