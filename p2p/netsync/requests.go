package netsync

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// queue holds the requests to one peer: a few are in flight, and the others wait in order of arrival. If the queue is
// full, a new request is dropped, and the node treats it as failed after a timeout.
type queue struct {
	waiting []node.Ask
	active  int
	poolTxs map[chain.Hash]bool // mempool transactions that the active requests ask for; only with Config.RecoverTxs
}

// request is a request in flight. It counts towards the limit of its queue until the player has processed the answer.
type request struct {
	node.Ask
	queue node.Peer // the peer in whose queue the request is; Self if any peer may answer

	reserved []chain.Hash // its entries in the queue's poolTxs
}

// enqueueRequest adds a request to a peer's queue. It returns false if the queue is full.
func (m *Machine) enqueueRequest(now chain.Time, a node.Ask) bool {
	q := m.queues[a.From]
	if q == nil {
		q = &queue{}
		m.queues[a.From] = q
	}
	if len(q.waiting) >= room(a.Request.Want) {
		return false
	}
	q.waiting = append(q.waiting, a)
	m.sendQueued(now, a.From, q)
	return true
}

// room returns how many requests a peer's queue may hold before a new request of the given type is dropped. The limit
// is lower for WantPool, because such requests are repeated periodically, and each leads to further requests. A peer
// that does not answer would otherwise end up with a queue full of them.
func room(w node.Want) int {
	if w == node.WantPool {
		return maxActive
	}
	return maxWaiting
}

// sendQueued sends queued requests until the limit of requests in flight is reached.
func (m *Machine) sendQueued(now chain.Time, p node.Peer, q *queue) {
	for q.active < maxActive && len(q.waiting) > 0 {
		next := q.waiting[0]
		q.waiting = q.waiting[1:]
		q.active++
		m.startRequest(now, &request{Ask: next, queue: p})
	}
	if q.active == 0 && len(q.waiting) == 0 && m.queues[p] == q {
		delete(m.queues, p)
	}
}

func (m *Machine) startRequest(now chain.Time, r *request) {
	if r.From == node.Self {
		if peers := m.peers(); len(peers) > 0 {
			r.From = peers[0]
		}
	}
	switch {
	case r.Request.Want == node.WantPoolTxs:
		m.askForPoolTxs(now, r)
	case r.Request.Want == node.WantTxs && len(r.Expect) > maxShared && m.startBlockTxDownload(now, r):
	default:
		m.sendAndCheckAnswer(now, r)
	}
}

func (m *Machine) sendAndCheckAnswer(now chain.Time, r *request) {
	m.sendWithRepeats(now, &Ask{To: r.From, Request: r.Request, read: func(c Checker, got node.Answer, err error) Step {
		if err != nil && !got.Interrupted {
			return m.failureStep(r, err)
		}
		return m.checkAnswer(c, r, got)
	}})
}

// finishRequest ends a request. A non-nil error means that at least part of the request failed.
func (m *Machine) finishRequest(now chain.Time, r *request, err error) {
	if err != nil {
		m.addAction(Note{"a request failed", r.From, err})
		m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) { return p.Failed(now, r.From, r.Request) })
		m.blameIfProtocolError(r.From, err)
	}
	if q := m.queues[r.queue]; q != nil {
		q.active--
		q.releasePoolTxs(r)
		m.sendQueued(now, r.queue, q)
	}
}

func (m *Machine) failureStep(r *request, err error) Step {
	return Step{func(now chain.Time) { m.finishRequest(now, r, err) }}
}

// rejectAnswer blames a peer for an answer that no honest peer would send, and ends the request.
func (m *Machine) rejectAnswer(r *request, why error) Step {
	return Step{func(now chain.Time) {
		m.blame(r.From, why)
		m.finishRequest(now, r, why)
	}}
}

func (m *Machine) passAnswer(r *request, f func(now chain.Time, p node.Behaviour) (node.Outcome, error)) Step {
	return Step{func(now chain.Time) {
		m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) { return f(now, p) })
		m.finishRequest(now, r, nil)
	}}
}

// checkAnswer checks an answer, outside the Machine's goroutine.
func (m *Machine) checkAnswer(c Checker, r *request, got node.Answer) Step {
	switch r.Request.Want {
	case node.WantHeaders:
		return m.checkAndPassHeaders(c, r, got.Headers)
	case node.WantBodies:
		return m.checkAndPassBodies(c, r, got)
	case node.WantTxs:
		return m.checkBlockTxsAnswer(c, r, got.Txs)
	case node.WantPoolTxs:
		return m.checkPoolTxsAnswer(r, got.Txs)
	case node.WantPool:
		return m.passAnswer(r, func(now chain.Time, p node.Behaviour) (node.Outcome, error) { return p.Pool(now, r.From, got.IDs) })
	}
	return m.failureStep(r, errors.New("unknown kind of request"))
}

func (m *Machine) checkAndPassHeaders(c Checker, r *request, hs []chain.Header) Step {
	for _, h := range hs {
		if err := c.Header(h); err != nil {
			return m.rejectAnswer(r, err)
		}
	}
	var last chain.Hash
	if len(hs) > 0 {
		last = hs[len(hs)-1].ID()
	}
	return Step{func(now chain.Time) {
		m.passHeaders(now, r.From, hs, last)
		m.finishRequest(now, r, nil)
	}}
}

// passHeaders passes valid headers from a peer to the player. The parameter last is the id of the last header. The peer
// is charged if the branch of these headers has less work than our chain, or if the node has pruned that branch,
// unless the peer has proved that the whole branch is heavier.
func (m *Machine) passHeaders(now chain.Time, from node.Peer, hs []chain.Header, last chain.Hash) {
	out := m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) {
		proved := m.node.Proved(from)
		out, err := p.Headers(now, from, hs)
		if len(hs) > 0 && !proved {
			if e, _ := m.node.Entry(last); e.State.Work.Cmp(m.node.Best().Work) < 0 {
				m.budget.Charge(from, 2*len(hs)) // charge the peer, because such headers are cheap, and may be worthless
			}
		}
		return out, err
	})
	m.blameIfRejected(from, out)
}

// checkAndPassBodies checks the blocks in an answer, and passes them to the player together. The request counts as
// failed if blocks are missing or cannot be decoded.
func (m *Machine) checkAndPassBodies(c Checker, r *request, got node.Answer) Step {
	bodies, missing, wrong := open(r.Request.IDs, got.Blocks)
	checked, err := c.Bodies(bodies)
	if err != nil {
		return m.failureStep(r, err)
	}
	return Step{func(now chain.Time) {
		if got.Interrupted {
			m.node.Interrupted()
		}
		m.passBodies(now, r.From, checked)
		switch {
		case wrong != nil:
			m.blame(r.From, wrong)
			rest := *r                 // a copy, because the answer to a repeat of the request may still be read on another goroutine
			rest.Request.IDs = missing // report only the missing blocks as failed, so that the node requests them from another peer
			m.finishRequest(now, &rest, wrong)
		case len(missing) > 0:
			m.finishRequest(now, r, errShort)
		default:
			m.finishRequest(now, r, nil)
		}
	}}
}

// open decodes the blocks in an answer, up to the first one that was not requested or cannot be decoded. It returns
// the decoded blocks and the ids of the requested blocks that are missing.
func open(asked []chain.Hash, blocks []chain.RawBlock) (bodies []chain.Body, missing []chain.Hash, wrong error) {
	missing = slices.Clone(asked)
	for _, raw := range blocks {
		at := slices.Index(missing, raw.ID())
		if at < 0 {
			return bodies, missing, errUnasked
		}
		b, err := chain.ReadBody(raw)
		if err != nil {
			return bodies, missing, err
		}
		bodies = append(bodies, b)
		missing = slices.Delete(missing, at, at+1)
	}
	return bodies, missing, nil
}

// passBodies passes checked blocks from a peer to the player. If one of them is invalid, the valid blocks before it are
// passed first, in one call: the node can remember a block as invalid only if the block's parent is stored.
func (m *Machine) passBodies(now chain.Time, from node.Peer, blocks []CheckedBody) {
	for len(blocks) > 0 {
		var sound []chain.CheckedBlock
		for len(blocks) > 0 && blocks[0].Err == nil {
			sound = append(sound, blocks[0].Block)
			blocks = blocks[1:]
		}
		if len(sound) > 0 {
			out := m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) { return p.Block(now, from, sound...) })
			if out.Disposition != node.Reject {
				m.addAction(Received{from, sound})
			}
			m.blameIfRejected(from, out)
			continue
		}
		broken := blocks[0]
		blocks = blocks[1:]
		m.blameIfRejected(from, m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) {
			return p.Broken(now, from, broken.ID, broken.Err)
		}))
	}
}

// checkBlockTxsAnswer checks the transactions that the node requested for an announced block.
func (m *Machine) checkBlockTxsAnswer(c Checker, r *request, txs []*chain.Tx) Step {
	if len(txs) < len(r.Expect) {
		return m.failureStep(r, errShort)
	}
	named := chain.Names(txs)
	for i, id := range r.Expect {
		if named[i].ID() != id {
			return m.rejectAnswer(r, errUnasked)
		}
	}
	checked, err := c.Txs(named)
	return m.passAnswer(r, func(now chain.Time, p node.Behaviour) (node.Outcome, error) {
		if err != nil {
			return p.Broken(now, r.From, r.Request.IDs[0], err)
		}
		return p.Filled(now, r.From, r.Request.IDs[0], checked)
	})
}
