package sim

import (
	"errors"

	"cairn/chain"
	"cairn/lab/ahead"
	"cairn/lab/scenario"
	"cairn/node"
)

// lookahead uses other cores to compute a host's verdict on a block or payment before the message arrives in virtual
// time. This is possible because every message needs a minimum travel time: all messages that a host will receive
// within this time are already in the queue, and the verdict on the first of them does not depend on other hosts. If
// messages can arrive immediately, the lookahead covers only the rest of the current millisecond. A single core
// applies the verdicts in chronological order, so the history does not depend on the number of cores.
type lookahead struct {
	n     *Network
	reach chain.Time // how many milliseconds of virtual time to look ahead: the minimum travel time of a message
	line  *ahead.Line[judgement]
	used  int // number of verdicts that were computed ahead of time
}

// judgement is a host's verdict on a message, computed ahead of time.
type judgement struct {
	host *host
	of   *message
	from int32
	at   chain.Time
	verdict

	// steps that the host's disk stored during the computation; reported to the network's watcher when the message arrives
	commits [][]node.Step
}

// newLookahead returns nil if the network may use only one core, or if looking ahead is impossible. Looking ahead is
// impossible if a node can become Byzantine. It is also impossible if hosts do not share the results of checks,
// because each host would then store its own results.
func newLookahead(n *Network) *lookahead {
	if n.cfg.Cores < 2 || !n.omits || !n.cfg.Share || n.traitors {
		return nil
	}
	n.queue.coming = make([]uint32, len(n.cfg.Nodes))
	return &lookahead{n, min(max(n.leastDelay(), 1), halfTurn), ahead.New(n.cfg.Cores-1, (*judgement).computeVerdict), 0}
}

func (n *Network) leastDelay() chain.Time {
	switch l := &n.cfg.Links; l.Delays {
	case scenario.Exponential, scenario.LogNormal:
		return 0
	case scenario.SimBlock:
		return leastRegional
	default:
		return chain.Time((l.Delay - l.Jitter).Milliseconds())
	}
}

// precomputeVerdicts finds messages that are certain to arrive by the given time, and lets other cores compute the
// verdicts on them.
func (l *lookahead) precomputeVerdicts(end chain.Time) {
	q := &l.n.queue
	q.examineUntil(min(end, q.now+l.reach-1), func(e *event, next bool) bool {
		m, gossip := e.what.(*message)
		if !next || !gossip || m.tx == nil && !m.hasAnnouncement() || m.receivedBy(e.host) {
			return true
		}
		w := l.n.edges[e.link].directionTo(e.host)
		if w.epoch != e.life || !l.n.isUndisturbed(w) || !l.n.hosts[e.host].canIgnoreSilentClaims() {
			return true
		}
		if l.line.Full() {
			return false
		}
		l.line.Put(judgement{host: l.n.hosts[e.host], of: m, from: l.n.edges[e.link].otherEnd(e.host), at: e.at})
		return true
	})
}

func (j *judgement) computeVerdict() {
	j.host.early = j
	j.verdict = j.host.computeVerdict(j.at, j.of, j.from)
	j.host.early = nil
}

// takeOrComputeVerdict returns a host's verdict on a message that arrives now. It computes the verdict, unless another
// core has already done so.
func (l *lookahead) takeOrComputeVerdict(h *host, m *message, from int32) verdict {
	var j *judgement
	if l != nil {
		j = l.line.First()
	}
	if j == nil || j.host != h || j.of != m {
		h.deliverClaimsIfNeeded()
		return h.computeVerdict(h.n.now, m, from)
	}
	j = l.line.Take()
	l.used++
	for _, steps := range j.commits {
		h.n.cfg.Watch.Committed(int(h.id), h.n.now, steps)
	}
	return j.verdict
}

// stopWorkers stops the goroutines that compute verdicts. It returns an error if a computed verdict was never used,
// because the history may then be wrong.
func (l *lookahead) stopWorkers() error {
	l.line.Rest()
	if l.line.First() != nil {
		return errUnheard
	}
	return nil
}

var errUnheard = errors.New("a message that was judged ahead of its time never arrived")
