package judge

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/lab/history"
	"cairn/lab/scenario"
)

// claim returns the verdict on one `expect` line of the scenario.
func (j *Judge) claim(c *scenario.Expectation) Check {
	name, verdict, detail := "expect "+c.Text, Pass, ""
	for _, s := range j.spans(c) {
		if s.from >= min(s.to, j.last) {
			continue
		}
		v, text := Open, "this period has not started yet"
		if s.from < j.end {
			v, text = j.during(c, s)
			v = j.final(c, s, v)
		}
		if detail == "" || Worse(verdict, v) != verdict {
			detail = text
		}
		verdict = Worse(verdict, v)
	}
	if detail == "" {
		return result(name, c.Line, Unknown, "the run ended before that time")
	}
	return result(name, c.Line, verdict, "%s", detail)
}

// spans returns the periods to which a claim applies. While the run is in progress, these include periods of planned
// events, such as a partition that has not started yet.
func (j *Judge) spans(c *scenario.Expectation) (list []span) {
	switch c.Span {
	case scenario.BeforeCut:
		cuts := j.planned(scenario.Cut, scenario.Mute)
		switch {
		case len(j.cuts) > 0:
			return []span{{j.zero, j.cuts[0].from}}
		case len(cuts) > 0:
			return []span{{j.zero, cuts[0]}}
		case j.goesOn():
			return []span{{j.zero, j.last}}
		}
	case scenario.DuringCut:
		for _, c := range j.cuts {
			s := c.span
			if s.to >= j.end {
				s.to = j.last
			}
			list = append(list, s)
		}
		for _, from := range j.planned(scenario.Cut, scenario.Mute) {
			list = append(list, span{from, j.last})
		}
	case scenario.WithinHeal:
		within := c.Within.Milliseconds()
		for _, e := range j.done {
			if e.whole {
				list = append(list, span{e.time, e.time + within})
			}
		}
		for _, from := range j.planned(scenario.Heal) {
			list = append(list, span{from, from + within})
		}
	case scenario.By:
		return []span{{j.zero, j.at(c.Within)}}
	case scenario.After:
		return []span{{j.at(c.Within), j.last}}
	case scenario.AtEnd:
		return []span{{max(j.zero, j.last-scenario.EndBlocks*j.interval()), j.last}}
	case scenario.Throughout:
		return []span{{j.zero, j.last}}
	}
	if len(list) == 0 && j.goesOn() { // a user may still cause a partition or a heal by hand, so the claim applies to the rest of the run
		list = []span{{j.end, j.last}}
	}
	return list
}

// j.during(c, s) returns the verdict on a claim for one of its periods.
func (j *Judge) during(c *scenario.Expectation, s span) (Verdict, string) {
	s.to = min(s.to, j.end)
	switch c.Kind {
	case scenario.AllAgree:
		return j.agree(s)
	case scenario.EachSideGrow:
		return j.sidesGrow(s)
	case scenario.IsDeep:
		return j.deep(c.Payments[0], c.Deep, j.honest(c.Nodes), s)
	case scenario.IsConfirmed:
		return j.deep(c.Payments[0], int64(j.plan.Confirmed), j.honest(nil), s)
	case scenario.IsRuledOut:
		return j.deep(c.Payments[0], converge.Off, j.honest(nil), s)
	case scenario.OneConfirmed:
		return j.oneConfirmed(c.Payments, s)
	case scenario.SomeUndone, scenario.NoneUndone:
		return j.undoing(c, s)
	case scenario.NeverBoth:
		return j.neverBoth(c, s)
	case scenario.IsBanned:
		return j.isBanned(j.nodes[c.Nodes[0]], s)
	case scenario.NoHonestBanned:
		return j.noHonestBanned(s)
	case scenario.EarnsMore, scenario.EarnsAtMost:
		return j.earns(c, s)
	}
	return Unknown, "this program does not know the claim"
}

// j.agree(s) checks that the best chains of all honest nodes at the end of a period have a block in common that was
// found during this period.
func (j *Judge) agree(s span) (Verdict, string) {
	running := slices.DeleteFunc(j.honest(nil), func(n *node) bool { return n.tipAt(s.to) == nil || !n.runs(s.to) })
	common, _ := sharedBlock(running, s.to)
	switch {
	case common == nil:
		return Unknown, "no node was running at the end of that time"
	case len(running) == 1:
		return Unknown, fmt.Sprintf("only %s was running at the end of that time", running[0].name)
	case common.found >= s.from && common != j.tree.genesis:
		return Pass, fmt.Sprintf("all nodes share block %s, at height %d, at %s", common.id.Short(), common.height, j.seconds(s.to))
	}
	if c := j.conditionsAt(s.to); c.lossy() {
		return j.lagUnderLoss(common, c, s.to)
	}
	calm := span{j.since(s.from, s.to), s.to}
	found, needed := j.blocks(calm, nil), j.enough(agreeBlocks)
	if j.disturbed(s.to) != "" {
		needed = max(needed, settleBlocks)
	}
	if found < needed {
		return j.luck(found, needed, 1, 1, calm, fmt.Sprintf("the last common block, at height %d, is older", common.height))
	}
	return Fail, fmt.Sprintf("%d blocks were found, but the last common block, at height %d, is older", found, common.height)
}

// j.blocks(s, by) returns the number of blocks that the given nodes found during a period. If the list of nodes is
// nil, it counts the blocks of all nodes.
func (j *Judge) blocks(s span, by []*node) int64 {
	if by != nil {
		return int64(len(j.finders(by, s)))
	}
	return int64(len(j.tree.foundIn(s)))
}

func plural(n int64, one, many string) string {
	if n == 1 {
		return "one " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// sidesGrow checks that each side of a partition found at least one block.
func (j *Judge) sidesGrow(s span) (Verdict, string) {
	verdict, detail := Unknown, "the cut has no sides"
	for _, c := range j.cuts {
		open := span{max(c.from, s.from), min(c.to, s.to)}
		if c.event.Action != scenario.Cut || open.from >= open.to {
			continue
		}
		verdict, detail = Pass, "each side found blocks"
		for _, group := range c.event.Groups {
			nodes := j.pick(group)
			if j.blocks(open, nodes) == 0 {
				power, all := j.power(nodes, open)
				return j.luck(0, 1, power, all, open, "the side of "+nodes[0].name+" found no block")
			}
		}
	}
	return verdict, detail
}

// power returns the given nodes' share of all hashes that were computed during a period, as the fraction part/all. It
// scales both numbers down to at most about a million.
func (j *Judge) power(of []*node, s span) (part, all int64) {
	among := setOf(of)
	for _, n := range j.nodes {
		hashed := n.hashed(s)
		all += hashed
		if among[n] {
			part += hashed
		}
	}
	scale := all/1_000_000 + 1
	return part / scale, max(1, all/scale)
}

// j.deep(name, depth, nodes, s) checks that at some moment during a period, a payment had the required depth on all
// of the given nodes. depth is a number of confirmations, or converge.Off if all of the nodes must have confirmed a
// conflicting payment.
func (j *Judge) deep(name string, depth int64, nodes []*node, s span) (Verdict, string) {
	if !j.taken(name) {
		return j.notTaken(name)
	}
	p := j.pays[name]
	asked := slices.Clone(nodes)
	reached := func(t int64) bool {
		running := false
		for i, n := range asked {
			if n.gone(t) {
				continue
			}
			running = true
			if d := j.tree.depthAt(n, t, p.id); depth > 0 && d < depth || depth < 0 && d >= 0 {
				asked[0], asked[i] = asked[i], asked[0] // check this node first next time, because it is the most likely to fail again
				return false
			}
		}
		return running
	}
	for t := range j.moments(nodes, s.from, s.to) {
		if reached(t) {
			return Pass, "true at " + j.seconds(t)
		}
	}
	return j.shallow(p, name, depth, remaining(nodes, s.to-1), s)
}

// depthAt returns the number of confirmations that a payment had on a node at the given time. It returns 0 if the
// payment was unconfirmed, and −1 if the node had confirmed a conflicting payment.
func (t *tree) depthAt(n *node, at int64, payment chain.Hash) int64 {
	tip := n.tipAt(at)
	if tip == nil {
		return 0
	}
	return t.depth(tip, payment)
}

// j.shallow(…) returns the verdict on a payment that never had enough confirmations on all of the given nodes at the
// same time. The verdict is Fail only if enough blocks were found: one block more than the required confirmations,
// because the first block may have been found before the payment reached its miner.
func (j *Judge) shallow(p *payment, name string, depth int64, nodes []*node, s span) (Verdict, string) {
	if !slices.ContainsFunc(nodes, func(n *node) bool { return n.tipAt(s.to) != nil }) {
		return Unknown, "none of these nodes was running"
	}
	from := j.since(p.record.Time, s.to)
	worst, at := int64(0), (*node)(nil) // the depth that is farthest from the required one, and its node
	var after []*block                  // blocks since the payment, newest first, on the best chain that has the fewest of them
	for i, n := range nodes {
		if d := j.tree.depthAt(n, s.to, p.id); i == 0 || depth > 0 && d < worst || depth < 0 && d > worst {
			worst, at = d, n
		}
		var blocks []*block
		for b := n.tipAt(s.to); b != nil && b.found >= from && b != j.tree.genesis; b = b.parent {
			blocks = append(blocks, b)
		}
		if i == 0 || len(blocks) < len(after) {
			after = blocks
		}
	}
	why, side := fmt.Sprintf("%s was %d deep on %s at %s", name, worst, at.name, j.seconds(s.to)), j.reach(nodes, s)
	if worst < 0 {
		why = fmt.Sprintf("%s was ruled out on %s at %s", name, at.name, j.seconds(s.to))
	}
	depth = max(1, depth)
	if found := int64(len(after)); found <= depth {
		power, all := j.power(side, s)
		v, text := j.luck(found, depth+1, power, all, span{from, max(from+1, s.to)}, why)
		if j.disturbed(s.to) != "" {
			v = Unknown // the odds do not take into account that lost or delayed messages cause stale blocks
		}
		return v, text
	}
	if 0 <= worst && worst < depth {
		why = fmt.Sprintf("%s, although %d blocks were found after it", why, len(after))
	}
	if odds := min(j.oddsOmitted(p.id, after[depth:], side), j.oddsBehind(span{p.record.Time, s.to})); odds <= certain {
		return Unknown, fmt.Sprintf("%s. By chance, that happens in 1 of %d runs", why, odds)
	}
	return Fail, why
}

// j.since(from, until) returns the time since which all nodes could follow the same chain: the time of the last heal,
// start, resume, wipe or change of a clock. Only events between the two given times count. If there are none, the
// result is the earlier of these times.
func (j *Judge) since(from, until int64) int64 {
	for _, e := range j.done {
		if (e.ends() || e.Action == scenario.Wipe || e.Action == scenario.Skew) && e.time <= until {
			from = max(from, e.time)
		}
	}
	return from
}

// j.reach(nodes, s) returns all nodes that the given nodes could reach during a period: those on the same side of a
// partition, or all nodes of the network if no partition lasted for the whole period.
func (j *Judge) reach(nodes []*node, s span) []*node {
	for _, c := range j.cuts {
		if c.from > s.from || c.to < s.to || c.event.Action != scenario.Cut {
			continue
		}
		for _, group := range c.event.Groups {
			if side := j.pick(group); len(nodes) > 0 && slices.Contains(side, nodes[0]) {
				return side
			}
		}
	}
	return j.nodes
}

// oneConfirmed checks that exactly one of the payments is confirmed on all honest nodes.
func (j *Judge) oneConfirmed(names []string, s span) (Verdict, string) {
	nodes := j.honest(nil)
	var confirmed []string
	verdict, detail := Fail, ""
	for _, name := range names {
		if !j.taken(name) {
			return j.notTaken(name)
		}
		v, text := j.deep(name, int64(j.plan.Confirmed), nodes, span{max(s.from, s.to-1), s.to})
		if v == Pass {
			confirmed = append(confirmed, name)
		} else if detail == "" || Worse(verdict, v) != v { // keep the best verdict, because one confirmed payment is enough
			verdict, detail = v, text
		}
	}
	switch len(confirmed) {
	case 1:
		return Pass, confirmed[0] + " is confirmed on all"
	case 0:
		return verdict, detail
	}
	return Fail, join(confirmed, " and ") + " are both confirmed"
}

// j.taken(name) reports whether a node accepted the scenario's payment with this name.
func (j *Judge) taken(name string) bool {
	p := j.pays[name]
	return p != nil && p.id != (chain.Hash{})
}

// notTaken returns the verdict on a claim about a payment that no node accepted. The text contains the reason for the
// rejection.
func (j *Judge) notTaken(name string) (Verdict, string) {
	text := "no node accepted " + name
	if p := j.pays[name]; p != nil && p.record.Why != "" {
		text += ": " + p.record.Why
	}
	return Unknown, text
}

// j.undoing(c, s) returns the verdict on the claim that some block with at least c.Deep confirmations is undone, or
// on the opposite claim, that none is.
func (j *Judge) undoing(c *scenario.Expectation, s span) (Verdict, string) {
	is, isNot := Pass, Fail
	if c.Kind == scenario.NoneUndone {
		is, isNot = Fail, Pass
	}
	if found := j.undoneDeep(c.Deep, s); len(found) > 0 {
		return is, found[0]
	}
	if !j.everDeep(c.Deep, s) {
		return Unknown, fmt.Sprintf("no block was ever %d deep", c.Deep)
	}
	text := fmt.Sprintf("nothing %d deep was undone", c.Deep)
	if odds := j.oddsBehind(s); isNot == Fail && odds <= certain {
		return Unknown, fmt.Sprintf("%s, but Byzantine nodes have most of the hash rate. They need this long in 1 of %d runs", text, odds)
	}
	return isNot, text
}

// everDeep reports whether any block reached the given number of confirmations on an honest node during a period.
func (j *Judge) everDeep(depth int64, s span) bool {
	return slices.ContainsFunc(j.honest(nil), func(n *node) bool {
		for t := range j.moments([]*node{n}, s.from, s.to-1) {
			if tip := n.tipAt(t); tip != nil && int64(tip.height) >= depth {
				return true
			}
		}
		return false
	})
}

// A block is deep if it reached the given number of confirmations during the period s. undoneDeep describes the
// reorganisations on honest nodes that disconnected a deep block, during this period or later.
func (j *Judge) undoneDeep(depth int64, s span) []string {
	var found []string
	for _, n := range j.honest(nil) {
		for i, move := range n.tips {
			if len(move.undo) == 0 {
				continue
			}
			oldest := move.undo[len(move.undo)-1]
			if d := n.depthBefore(i, oldest, s); d >= depth {
				found = append(found, fmt.Sprintf("%s undid block %s at %s, which had been %d deep", n.name, oldest.id.Short(), j.seconds(move.time), d))
			}
		}
	}
	return found
}

// depthBefore returns the maximum number of confirmations that a block had on this node during a period. n.tips[move]
// is the reorganisation that disconnected the block; later confirmations are ignored.
func (n *node) depthBefore(move int, b *block, s span) (depth int64) {
	for i := move - 1; i >= 0 && n.tips[i].at.has(b); i-- {
		until := n.tips[i+1].time
		if n.tips[i].time < s.to && until > s.from {
			depth = max(depth, int64(n.tips[i].at.height-b.height)+1)
		}
	}
	return depth
}

// neverBoth checks that at most one of two conflicting payments reached c.Deep confirmations on an honest node during
// a period.
func (j *Judge) neverBoth(c *scenario.Expectation, s span) (Verdict, string) {
	var seen []string
	for _, name := range c.Payments {
		if !j.taken(name) {
			return j.notTaken(name)
		}
		for _, n := range j.honest(nil) {
			if j.saw(n, j.pays[name].id, c.Deep, s) {
				seen = append(seen, fmt.Sprintf("%s was %d deep on %s", name, c.Deep, n.name))
				break
			}
		}
	}
	switch len(seen) {
	case 0:
		return Unknown, fmt.Sprintf("neither was ever %d deep", c.Deep)
	case 1:
		return Pass, seen[0] + ", the other never was"
	}
	return Fail, join(seen, ", ")
}

// j.saw(n, payment, depth, s) reports whether a payment reached the given number of confirmations on a node during a
// period.
func (j *Judge) saw(n *node, payment chain.Hash, depth int64, s span) bool {
	for t := range j.moments([]*node{n}, s.from, s.to-1) {
		if j.tree.depthAt(n, t, payment) >= depth {
			return true
		}
	}
	return false
}

// isBanned checks that at least one honest node banned n during a period.
func (j *Judge) isBanned(n *node, s span) (Verdict, string) {
	if who := j.banned(s, func(other *node) bool { return other == n }); who != "" {
		return Pass, who
	}
	text := fmt.Sprintf("no honest node banned %s", n.name)
	from := s.from
	for _, e := range j.done {
		if e.Action == scenario.Turn && e.Behaviour != scenario.Honest && j.nodes[e.Nodes[0]] == n && e.time < s.to {
			from = max(from, e.time)
		}
	}
	if s.to-from < banMS {
		return Unknown, fmt.Sprintf("%s within %s", text, j.seconds(s.to-from+j.zero))
	}
	return Fail, text
}

// banMS is the time in milliseconds within which honest nodes must ban a node that sends invalid messages.
const banMS = 2 * settleMS

// noHonestBanned checks that no honest node banned another honest node during a period. If honest nodes did not even
// receive each other's blocks, the verdict is Unknown.
func (j *Judge) noHonestBanned(s span) (Verdict, string) {
	if who := j.banned(s, func(n *node) bool { return n.honest }); who != "" {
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

// j.banned(s, who) describes a ban by an honest node during a period, or returns "" if there is none. It only
// considers bans of nodes n for which who(n) is true.
func (j *Judge) banned(s span, who func(*node) bool) string {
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
				return fmt.Sprintf("%s banned %s at %s: %s", n.name, other.name, j.seconds(r.Time), r.Why)
			}
		}
	}
	return ""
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
