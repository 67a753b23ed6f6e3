package sim

import (
	"errors"

	"cairn/chain"
	"cairn/converge/census"
	rule "cairn/converge/verdict"
	"cairn/node"
)

// Verdict says whether a block is confirmed or ruled out, and gives its risk.
type Verdict = rule.Verdict

// hostCensus connects the census.Machine of a host to its links and its disk. Simulated nodes cannot forge, so reports
// have empty signatures. Its methods do nothing on a nil receiver, which a host has unless Config.Census is set.
type hostCensus struct {
	h       *host
	all     *census.Machine
	network census.Network
	saved   []byte // outlives the process
}

var noSignature = make([]byte, 64)

// start restores the census after the host's process has started.
func (c *hostCensus) start() {
	if c == nil {
		return
	}
	c.all = census.NewMachine(census.New(c.h.name, c.h.node, false), c.h.Name, c.h.node.OurTip)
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
	c.publish(c.all.Tick(now, c.network, new(h.statedRate()))...)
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

// passes reports whether a message can arrive over this direction of a link.
func (w *way) passes() bool { return w.alive && !w.cut && w.lose < 100 }

// publish sends reports to the peers that the host can reach.
func (c *hostCensus) publish(reports ...census.Report) {
	n, sent := c.h.n, c.h.now()
	for _, l := range c.h.links {
		w := l.directionFrom(c.h.id)
		if len(reports) == 0 || !w.passes() {
			continue
		}
		to, epoch := n.hosts[w.to], w.epoch
		n.scheduleAfter(n.roundTrip(l)/2, func() {
			if w.epoch == epoch && to.isAwake() {
				to.census.receive(reports, sent, nil)
			}
		})
	}
}

// receive delivers reports that were sent at the given time of the sender's clock.
func (c *hostCensus) receive(reports []census.Report, sent chain.Time, answers *census.Request) {
	now, d := c.h.now(), census.Delivery{Answers: answers}
	for _, r := range reports {
		r.Made += now - sent
		r.ClaimSig, r.CardSig = noSignature, noSignature
		d.Reports = append(d.Reports, r)
	}
	c.publish(c.all.Accept(now, c.all.Screen(now, d))...)
}

func (c *hostCensus) joined(peer *host) {
	if c != nil {
		c.fetch(peer, c.all.Joined(c.h.now(), peer.name))
	}
}

// fetch sends a request, and its repetitions if it fails.
func (c *hostCensus) fetch(peer *host, r *census.Request) {
	if r == nil {
		return
	}
	h, life, l := c.h, c.h.life, c.h.n.linkBetween(c.h.id, peer.id)
	h.n.scheduleAfter(r.After+h.n.roundTrip(l), func() {
		switch {
		case h.life != life:
		case h.paused, !peer.isAwake(), !l.directionFrom(h.id).passes(), !l.directionFrom(peer.id).passes():
			c.fetch(peer, c.all.Retry(r))
		default:
			c.receive(peer.census.all.Handover(peer.now()), peer.now(), r)
		}
	})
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
		if peer := c.h.n.hosts[w.to]; w.passes() && peer.isAwake() {
			peer.census.all.Goodbye(peer.now(), farewell, noSignature)
			peer.census.publish(census.Report{Made: peer.now(), Claim: farewell})
		}
	}
}

// Verdict returns what a host would answer to `cairn wait` about a block. It requires Config.Census.
func (n *Network) Verdict(host int, block chain.Hash) (Verdict, error) {
	h := n.hosts[host]
	if h.census == nil || !h.isAwake() {
		return Verdict{}, errors.New("sim: only a running node with a census has a verdict")
	}
	return rule.Of(h.factsAbout(block), rule.Usual), nil
}

// factsAbout returns what a running host with a census knows about a block.
func (h *host) factsAbout(block chain.Hash) rule.Facts {
	now, all := h.now(), h.census.all
	all.Observe(now, h.census.network)
	from := census.Viewpoint{Now: now, Tip: h.node.Best(), Rate: all.Card().Rate, Census: all.Census, Chain: h.node}
	if h.gadget != nil {
		from.Votes = h.gadget
	}
	s, _ := from.Survey(census.BlockSubject(h.node, block))
	return s.Facts()
}
