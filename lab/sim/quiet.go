package sim

import (
	"encoding/binary"
	"slices"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/node/timeouts"
)

// Config.skipsQuiet suspends a host's periodic claims and requests for mempools while they would bring no news. All
// other messages and timers run as usual. Every change that can matter schedules a review of all hosts, which puts each
// into one of these states.
type activity uint8

const (
	active activity = iota
	// A quiet host has the same tip and mempool as all its peers, over undisturbed links. It stays quiet while gossip
	// reaches it in time.
	quiet
	// A host beside a fault or a traitor is dormant if nothing has changed for it or its peers for longer than the timers
	// that the change has started. It also omits requests for bodies that no peer would send. The next change wakes it,
	// and so does the approach of an event.
	dormant
)

const (
	// reviewAfter is the time from a change to its review, in milliseconds. Gossip has usually reached all hosts by then,
	// and they stay quiet. If not, they have missed that much of their periodic messages.
	reviewAfter = 1000

	// Within periodicRound, every periodic message is sent at least once.
	periodicRound = timeouts.PoolPoll + timeouts.Claim
	// longestTimer is the time after which a node's state no longer depends on a fault or a lost message.
	longestTimer = timeouts.LossMemory + timeouts.Claim
	// wakeLead is the time that a dormant host needs to return to its usual timers. It first has to notice losses, and
	// then compares mempools more often, which makes it notice further ones.
	wakeLead = 2 * longestTimer

	forever chain.Time = 1 << 62
)

// standing is the part of a node's state whose changes cause a review.
type standing struct {
	tip     *block
	beside  int // number of blocks on side branches, which peers may request
	poolSeq uint64
	settled bool
}

// quietState is what the reviews know about the process of a host.
type quietState struct {
	standing
	activity  activity   // result of the last review
	announces bool       // whether the announcement of a block replaces the claim about it
	changed   chain.Time // when standing last changed
	poolSum   uint64     // sum of the ids in the mempool, which is equal for equal mempools
	poolLen   int
	summedSeq uint64 // sequence number of the mempool for which poolSum and poolLen hold
}

// reviews is what the reviews know about the network.
type reviews struct {
	pending bool       // whether a review is scheduled
	waiting bool       // whether a review is planned for the time at which a host becomes dormant
	fault   chain.Time // time of the latest fault or event, which is in the future after wakeBefore
}

// trackStanding must be called whenever the host's node has acted.
func (h *host) trackStanding() {
	if !h.n.cfg.skipsQuiet {
		return
	}
	if now := (standing{h.disk.tip, len(h.disk.beside), h.node.Mempool().Seq(), h.node.Settled()}); now != h.quiet.standing {
		h.quiet.standing, h.quiet.changed = now, h.n.now
		h.n.scheduleReview()
	}
}

// trackFault must be called whenever a link, a process or a behaviour changes, or a host blames a peer.
func (n *Network) trackFault() {
	n.reviews.fault = max(n.reviews.fault, n.now)
	n.scheduleReview()
}

// wakeBefore wakes the dormant hosts wakeLead before the next event of the scenario, so that the event meets the usual
// timers and messages in transit. They then stay awake as after a fault. It must be called every second.
func (n *Network) wakeBefore(event chain.Time) {
	if n.reviews.fault < event && event-wakeLead <= n.now {
		n.reviews.fault = event
		n.scheduleReview()
	}
}

// scheduleReview schedules a review, unless one is pending. It lies beyond the reach of the lookahead, because it
// touches all nodes.
func (n *Network) scheduleReview() {
	if n.cfg.skipsQuiet && !n.reviews.pending {
		n.reviews.pending = true
		n.scheduleAfter(max(reviewAfter, min(n.leastDelay(), halfTurn)), n.review)
	}
}

// review sets the activity of each host.
func (n *Network) review() {
	n.reviews.pending = false
	for _, h := range n.hosts {
		h.sumMempool()
	}
	next := forever
	for _, h := range n.hosts {
		if !h.isAwake() {
			continue
		}
		a, until := h.nextActivity()
		h.setActivity(a)
		next = min(next, until)
	}
	if next != forever && !n.reviews.waiting {
		n.reviews.waiting = true
		n.scheduleAfter(next-n.now, func() {
			n.reviews.waiting = false
			n.scheduleReview()
		})
	}
}

// nextActivity returns the activity that the host needs now, and until when it does so if nothing changes.
func (h *host) nextActivity() (a activity, until chain.Time) {
	if h.isQuiet() {
		return quiet, forever
	}
	if from := h.dormantFrom(); from > h.n.now {
		return active, from
	}
	return dormant, forever
}

func (h *host) setActivity(a activity) {
	// With a rate, the claim is still sent, because the block's payments may queue behind it.
	h.quiet.announces = a == quiet && h.quiet.settled && h.n.cfg.Links.Rate == 0
	was := h.quiet.activity
	if a == was {
		return
	}
	h.quiet.activity = a
	if was == dormant || a == active {
		h.performActions(h.sync.Resume(h.now()))
	}
	switch a {
	case quiet:
		h.sync.Suspend()
	case dormant:
		h.sync.Sleep(h.now())
		h.performActions(nil, h.node.SuspendRetries(h.noPeerWouldSend))
	}
}

func (h *host) noPeerWouldSend(block chain.Hash) bool {
	return !slices.ContainsFunc(h.near, func(i int32) bool { return h.n.hosts[i].wouldSend(block) })
}

// wouldSend reports whether the host has a block, and does not withhold it for good. If it is going to release the
// block, the failed requests until then decide when each peer asks for it again.
func (h *host) wouldSend(block chain.Hash) bool {
	withholds := h.keepsRole && h.player != nil && h.player.Withholds(block)
	return !withholds && h.disk.hasBlock(h.n.world.blocks[block])
}

func (h *host) sumMempool() {
	q := &h.quiet
	if !h.up || q.summedSeq == q.poolSeq {
		return
	}
	q.poolSum, q.poolLen, q.summedSeq = 0, h.node.Mempool().Len(), q.poolSeq
	for id := range h.node.Mempool().AllIDs() {
		q.poolSum += binary.LittleEndian.Uint64(id[:])
	}
}

func (h *host) isQuiet() bool {
	for i := range h.ways {
		w := &h.ways[i]
		switch peer, back := &h.n.hosts[w.to].quiet, h.links[i].directionTo(h.id); {
		case !w.alive:
		case h.n.isCongestedBy(peer), !h.n.isUndisturbed(w):
			return false
		case w.isImpaired(), back.isImpaired(): // nodes notice losses and delays by their periodic requests
			return false
		case peer.tip != h.quiet.tip, peer.poolSum != h.quiet.poolSum:
			return false
		}
	}
	return true
}

func (w *way) isImpaired() bool { return w.lose > 0 || w.extra > 0 }

// dormantFrom returns when the host becomes dormant if nothing changes, or forever.
func (h *host) dormantFrom() chain.Time {
	from := max(h.n.reviews.fault+longestTimer, h.quiet.changed+periodicRound)
	for _, l := range h.links {
		if l.alive() {
			from = max(from, h.n.idleFrom(l))
		}
	}
	return from
}

// idleFrom returns from when the periodic messages on a link can be omitted if nothing changes, or forever.
func (n *Network) idleFrom(l *link) chain.Time {
	a, b := n.hosts[l.ends[0]], n.hosts[l.ends[1]]
	loss, changed := max(l.ways[0].lose, l.ways[1].lose), max(a.quiet.changed, b.quiet.changed)
	switch {
	case n.isCongestedBy(&a.quiet), n.isCongestedBy(&b.quiet), mayExchangeNews(a, b, loss):
		return forever
	case l.ways[0].lacksProofOfLoss(), l.ways[1].lacksProofOfLoss():
		return n.now + longestTimer
	case loss > 0:
		return changed + longestTimer
	}
	return changed + periodicRound
}

// lacksProofOfLoss reports whether the judge would still say that the way's `lose` event had no effect.
func (w *way) lacksProofOfLoss() bool { return w.lose > 0 && !*w.lost }

// mayExchangeNews reports whether periodic messages between two connected hosts can still change one of them, although
// they have not done so for long. The parameter loss is the percentage of lost messages in the worse direction.
func mayExchangeNews(a, b *host, loss int8) bool {
	switch {
	case !a.onlyReacts() || !b.onlyReacts():
		return true
	case a.paused, b.paused, loss == 100:
		return false
	case loss == 0 && (a.behaviour() != scenario.Honest || b.behaviour() != scenario.Honest):
		return a.isFetchingTipOf(b) || b.isFetchingTipOf(a) // otherwise, the two differ because the traitor wants them to
	}
	return a.quiet.poolSum != b.quiet.poolSum || !a.hasTipOf(b) || !b.hasTipOf(a)
}

func (h *host) hasTipOf(peer *host) bool {
	if h.disk.tip == peer.disk.tip {
		return true
	}
	_, _, complete, _ := h.node.Header(peer.disk.tip.id)
	return complete
}

// isFetchingTipOf reports whether the host has only the header of a peer's tip, and the peer would send the body. On a
// slow link, requests can fail for minutes, and each claim then causes another one.
func (h *host) isFetchingTipOf(peer *host) bool {
	_, _, complete, known := h.node.Header(peer.disk.tip.id)
	return known && !complete && peer.wouldSend(peer.disk.tip.id)
}

// onlyReacts reports whether the host's behaviour acts only after a message or a block, and never just because time has
// passed.
func (h *host) onlyReacts() bool {
	switch h.behaviour() {
	case scenario.Honest, scenario.Selfish, scenario.Following, scenario.Withholding, scenario.Censoring, scenario.Eclipsing,
		scenario.DoubleSpending:
		return true
	}
	return false
}

// mostBusy is the longest time in microseconds for which the periodic messages that are omitted would occupy a link.
// They would delay a block by less than 0.2 ms on average.
const mostBusy = 50_000

// isCongestedBy reports whether blocks would queue behind a host's claims, or behind the ids in its mempool.
func (n *Network) isCongestedBy(q *quietState) bool {
	return n.transmissionTime(claimSize+q.poolLen*len(chain.Hash{})) > mostBusy
}
