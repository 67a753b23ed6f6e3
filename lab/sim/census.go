package sim

import (
	"cmp"
	"errors"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/census"
	rule "cairn/internal/verdict"
	"cairn/node"
)

// Verdict says whether a block is confirmed or ruled out, and gives its risk.
type Verdict = rule.Verdict

// hostCensus drives the census of a host, as package daemon does. Simulated nodes cannot forge, so reports have empty
// signatures. Its methods do nothing on a nil receiver, which a host has unless Config.Census is set.
type hostCensus struct {
	h     *host
	all   *census.Census
	saved []byte // outlives the process
}

var noSignature = make([]byte, 64)

// start restores the census after the host's process has started.
func (c *hostCensus) start() {
	if c == nil {
		return
	}
	c.all = census.New(c.h.name, c.h.node, false)
	if c.saved != nil {
		c.check(c.all.Restore(c.h.now(), c.saved, func(name string) node.Peer { return node.Peer(name) }))
	}
	c.tick(c.h.life)
}

func (c *hostCensus) check(err error) {
	if err != nil {
		c.h.n.recordFirstError(c.h, err)
	}
}

// tick runs once a second while the given life of the process lasts.
func (c *hostCensus) tick(life int32) {
	h := c.h
	if h.life != life {
		return
	}
	h.n.scheduleAfter(tickEvery, func() { c.tick(life) })
	if h.paused {
		return
	}
	now := h.now()
	c.all.Update(now)
	if c.all.Restate(now, new(h.statedRate()), func() census.Card { return census.Card{Counter: uint64(now), Agent: h.Name} }) {
		c.publish(c.ownReport())
	}
	raw, err := c.all.Save(now, false, func(p node.Peer) string { return string(p) })
	c.check(err)
	if raw != nil {
		c.saved = raw
	}
}

// statedRate returns the host's hashes per second, unless it mines in secret.
func (h *host) statedRate() uint64 {
	var all int64
	for _, other := range h.n.hosts {
		all += other.Power
	}
	if h.Secretive {
		return 0
	}
	return uint64(h.n.hashes * h.Power / max(all, 1))
}

func (c *hostCensus) ownReport() census.Report {
	now := c.h.now()
	return census.Report{Made: now, Claim: c.h.node.OurTip(now), ClaimSig: noSignature, Card: c.all.Card(), CardSig: noSignature}
}

func (c *hostCensus) publish(r census.Report) {
	for _, l := range c.h.links {
		c.send(l, []census.Report{r}, false)
	}
}

// send delivers reports over a link, unless it is cut. The receiver publishes those that are news.
func (c *hostCensus) send(l *link, reports []census.Report, isHandover bool) {
	n, w, sent := c.h.n, l.directionFrom(c.h.id), c.h.now()
	to, epoch := n.hosts[w.to], w.epoch
	if !w.alive || w.cut || w.lose == 100 {
		return
	}
	n.scheduleAfter(n.roundTrip(l)/2, func() {
		if w.epoch != epoch || !to.isAwake() {
			return
		}
		for _, r := range reports {
			r.Made += to.now() - sent
			if to.census.all.Merge(to.now(), r) {
				to.census.publish(r)
			}
		}
		if isHandover {
			to.census.all.Reported(c.h.name)
		}
	})
}

func (c *hostCensus) joined(peer *host) {
	if c != nil {
		c.all.Joined(c.h.now(), peer.name)
		c.send(c.h.n.linkBetween(c.h.id, peer.id), append(c.all.Reports(c.h.now()), c.ownReport()), true)
	}
}

func (c *hostCensus) left(peer *host) {
	if c != nil {
		c.all.Left(c.h.now(), peer.name, true)
	}
}

func (c *hostCensus) attest(t *node.TipClaim) {
	if c != nil {
		c.all.Attest(c.h.now(), *t, noSignature)
	}
}

// sayGoodbye hands a farewell to the peers that the host can reach, which publish it.
func (c *hostCensus) sayGoodbye() {
	if c == nil || !c.h.isAwake() {
		return
	}
	farewell := new(c.h.node.OurTip(c.h.now())).Farewell()
	for _, w := range c.h.ways {
		if peer := c.h.n.hosts[w.to]; w.alive && !w.cut && w.lose < 100 && peer.isAwake() {
			peer.census.all.Goodbye(peer.now(), farewell, noSignature)
			peer.census.publish(census.Report{Made: peer.now(), Claim: farewell, ClaimSig: noSignature})
		}
	}
}

// Verdict returns what a host would answer to `cairn wait` about a block. It requires Config.Census, and ignores votes.
func (n *Network) Verdict(host int, block chain.Hash) (Verdict, error) {
	h := n.hosts[host]
	if h.census == nil || !h.isAwake() {
		return Verdict{}, errors.New("sim: only a running node with a census has a verdict")
	}
	return rule.Of(h.factsAbout(block), rule.Usual), nil
}

// factsAbout returns what a running host with a census knows about a block.
func (h *host) factsAbout(block chain.Hash) rule.Facts {
	now, best, all := h.now(), h.node.Best(), h.census.all
	nodeAt := func(name string, tip chain.Hash, height uint64, fresh bool) rule.Node {
		row := converge.Row{Name: name, Fresh: fresh, Depth: converge.OfBlock(h.node, tip, block)}
		return rule.Node{Row: row, Against: converge.BlockAgainst(h.node, tip, block), Height: height}
	}
	all.Update(now)
	f := rule.Facts{Nodes: []rule.Node{nodeAt(h.Name, best.ID, best.Height, true)}}
	f.Nodes[0].Rate, f.Uninformed = all.Card().Rate, all.Uninformed(now)
	_, f.Outweighed = h.node.Syncing()
	for _, m := range all.Members(now) {
		other := nodeAt(cmp.Or(m.Agent, string(m.Peer)), m.Tip, m.Height, m.IsFresh(now))
		other.Rate = m.Rate
		other.Pace = m.Pace
		other.MinPace = m.MinPace
		if m.Counted {
			f.Nodes = append(f.Nodes, other)
		} else if m.Distant {
			f.Distant = append(f.Distant, other)
		}
	}
	return f
}
