package netsync

import (
	"cmp"
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// A download fetches the transactions of an announced block from several peers at once. The block's merkle root
// authenticates them, so the node can already send them to other peers while it waits for the rest. It prefers to
// send the transactions that it has sent least often. All parts of a block thus spread quickly among the neighbours
// of its miner, which then exchange them.
type download struct {
	at    map[uint32]int     // maps a position in the block to an index in the lists below
	index []uint32           // maps an index in the lists below to a position in the block
	is    map[chain.Hash]int // maps a transaction id to an index in the lists below; empty if the block is complete

	txs   []*chain.Tx // transactions; nil if not yet received
	asked []int       // number of requests in flight for each transaction
	gave  []int       // for each transaction, how many times it was sent to peers
	lacks int

	over    bool
	asks    []*Ask    // requests in flight
	sources int       // number of peers that are still being asked
	idle    []*source // peers that could be asked again once another peer has answered
	sharers []*sharer // requests from peers; each is answered once the first of its transactions arrives
	end     func(now chain.Time, err error)
}

// source is a peer from which parts of the block are requested, one after another.
type source struct {
	peer  node.Peer
	empty int // number of consecutive answers without any transaction
}

// sharer is a request from a peer for transactions that have not arrived yet.
type sharer struct {
	from node.Peer
	q    node.Request
	send func([]*chain.Tx)
}

// downloads holds the active downloads, and the last few complete blocks for peers that are still downloading them.
type downloads struct {
	blocks map[chain.Hash]*download
	kept   []chain.Hash // ids of the complete blocks that are kept, oldest first
}

func (dl *downloads) tryAdd(block chain.Hash, d *download) bool {
	if len(dl.blocks)-len(dl.kept) >= maxDownloads || dl.blocks[block] != nil {
		return false
	}
	dl.blocks[block] = d
	return true
}

// retainForPeers retains a complete block for peers that are still downloading it.
func (dl *downloads) retainForPeers(block chain.Hash, d *download) {
	if dl.blocks[block] != nil {
		return
	}
	if len(dl.kept) >= maxKept {
		delete(dl.blocks, dl.kept[0])
		dl.kept = dl.kept[1:]
	}
	dl.blocks[block] = d
	dl.kept = append(dl.kept, block)
}

func newDownload(a node.Ask) *download {
	n := len(a.Expect)
	d := &download{
		at: make(map[uint32]int, n), index: a.Request.Index, is: make(map[chain.Hash]int, n), lacks: n,
		txs: make([]*chain.Tx, n), asked: make([]int, n), gave: make([]int, n),
	}
	for i, id := range a.Expect {
		d.at[a.Request.Index[i]], d.is[id] = i, i
	}
	return d
}

// complete returns a finished download that contains all transactions of a block.
func complete(txs []*chain.Tx) *download {
	d := &download{at: make(map[uint32]int, len(txs)), txs: txs, gave: make([]int, len(txs)), over: true}
	for i := range txs {
		d.at[uint32(i)] = i
	}
	return d
}

// startBlockTxDownload starts to request a block's transactions from several peers at once. Most peers learn of a block
// at about the same time, and each may have transactions that the others still lack. startBlockTxDownload returns false
// if the block is already being downloaded, or if too many other blocks are.
func (m *Machine) startBlockTxDownload(now chain.Time, r *request) bool {
	block, d := r.Request.IDs[0], newDownload(r.Ask)
	if !m.downloads.tryAdd(block, d) {
		return false
	}
	d.end = func(now chain.Time, err error) {
		d.over = true
		for _, a := range d.asks {
			m.cancelRequest(a)
		}
		d.asks, d.idle = nil, nil
		if err != nil {
			delete(m.downloads.blocks, block)
			m.finishRequest(now, r, err)
			return
		}
		m.scheduleChecks(func(c Checker) Step {
			fill := m.checkBlockTxsAnswer(c, r, d.txs)
			return Step{func(now chain.Time) {
				fill.do(now)
				delete(m.downloads.blocks, block)
			}}
		})
	}
	m.scheduleAfter(downloadLimit, func(now chain.Time) {
		if !d.over {
			d.end(now, errShort)
		}
	})
	// list the peer that announced the block twice, so that it gets two requests at a time: it has most of the block
	sources := append(m.downloadSources(r.From), r.From)
	d.sources = len(sources)
	for _, p := range sources {
		m.requestBlockPart(now, r, d, &source{peer: p})
	}
	return true
}

// downloadSources returns the given peer and up to maxSources-1 other connected peers, in random order.
func (m *Machine) downloadSources(first node.Peer) []node.Peer {
	list, peers := []node.Peer{first}, m.peers()
	m.rand.Shuffle(len(peers), func(i, j int) { peers[i], peers[j] = peers[j], peers[i] })
	for _, p := range peers {
		if p != first && len(list) < maxSources {
			list = append(list, p)
		}
	}
	return list
}

// requestBlockPart requests the next part of the block from a source. If enough requests for all missing transactions
// are in flight, the source becomes idle until one of them is answered.
func (m *Machine) requestBlockPart(now chain.Time, r *request, d *download, s *source) {
	if d.over {
		return
	}
	piece := m.chooseTxsToRequest(d)
	if len(piece) == 0 {
		d.idle = append(d.idle, s)
		return
	}
	q := node.Request{Want: node.WantTxs, IDs: r.Request.IDs, Index: piece}
	ask := &Ask{To: s.peer, Request: q, Limit: timeouts.Reply(m.roundTrip(s.peer))}
	ask.read = func(_ Checker, got node.Answer, err error) Step {
		txs := chain.Names(got.Txs)
		return Step{func(now chain.Time) {
			if d.over {
				return
			}
			d.asks = slices.DeleteFunc(d.asks, func(a *Ask) bool { return a == ask })
			m.continueDownload(now, r, d, s, len(txs) > 0, errors.Join(err, d.storeTxs(piece, txs)))
		}}
	}
	d.asks = append(d.asks, ask)
	m.sendWithRepeats(now, ask)
}

// continueDownload continues the download after a source has answered a request or failed to do so.
func (m *Machine) continueDownload(now chain.Time, r *request, d *download, s *source, some bool, err error) {
	m.answerWaitingRequests(now, d)
	if d.lacks == 0 {
		d.end(now, nil)
		return
	}
	idle := d.idle
	d.idle = nil
	for _, other := range idle {
		m.requestBlockPart(now, r, d, other)
	}
	s.empty++
	if some {
		s.empty = 0
	}
	switch {
	case hopeless(err) || s.empty >= maxEmpty:
		if errors.Is(err, errUnasked) {
			m.blame(s.peer, err)
		}
		m.blameIfProtocolError(s.peer, err)
		if d.sources--; d.sources == 0 {
			d.end(now, errShort)
		}
	case some:
		m.requestBlockPart(now, r, d, s)
	default:
		m.scheduleAfter(emptyPause, func(now chain.Time) { m.requestBlockPart(now, r, d, s) })
	}
}

// hopeless reports whether err shows that a peer should not be asked again, because it is slow, disconnected, or
// violates the protocol. Other errors may only mean that we requested too much from the peer.
func hopeless(err error) bool {
	var breach *ProtocolError
	return errors.Is(err, ErrGone) || errors.Is(err, errUnasked) || errors.As(err, &breach)
}

// chooseTxsToRequest returns the transactions to request next: those with the fewest requests in flight, in random
// order, so that neighbours have different parts to exchange.
func (m *Machine) chooseTxsToRequest(d *download) (piece []uint32) {
	var list []int
	for i, tx := range d.txs {
		if tx == nil && d.asked[i] < maxAsked {
			list = append(list, i)
		}
	}
	m.rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(d.asked[a], d.asked[b]) })
	for _, i := range list[:min(len(list), maxListed)] {
		d.asked[i]++
		piece = append(piece, d.index[i])
	}
	slices.Sort(piece)
	return piece
}

// storeTxs stores the transactions from an answer. It returns an error if any of them was not requested.
func (d *download) storeTxs(piece []uint32, txs []chain.NamedTx) error {
	for _, at := range piece {
		d.asked[d.at[at]]--
	}
	for _, tx := range txs {
		i, ok := d.is[tx.ID()]
		if !ok {
			return errUnasked
		}
		if d.txs[i] == nil {
			d.txs[i] = tx.Tx()
			d.lacks--
		}
	}
	return nil
}

// Share answers a peer's request for transactions of a block that is being downloaded, or that Keep has retained. For
// any other request it returns false, and the caller must answer. If none of the transactions has arrived yet, the
// reply is sent as soon as one does, or without transactions after half a second. Share may be called while another
// method of the Machine is waiting for the store.
func (m *Machine) Share(now chain.Time, from node.Peer, q node.Request, send func([]*chain.Tx)) (actions []Action, shared bool) {
	if q.Want != node.WantTxs || len(q.IDs) == 0 || m.downloads.blocks[q.IDs[0]] == nil {
		return nil, false
	}
	d := m.downloads.blocks[q.IDs[0]]
	txs := d.availableTxs(q.Index)
	if len(txs) > 0 || d.over {
		return []Action{m.newSharedTxsReply(now, &sharer{from, q, send}, txs)}, true
	}
	s := &sharer{from, q, send}
	d.sharers = append(d.sharers, s)
	return []Action{Wait{shareLimit, Step{func(chain.Time) {
		if at := slices.Index(d.sharers, s); at >= 0 {
			d.sharers = slices.Delete(d.sharers, at, at+1)
			m.addAction(Reply{send, nil})
		}
	}}}}, true
}

// newSharedTxsReply returns the reply to a request, with the transactions that the player agrees to share.
func (m *Machine) newSharedTxsReply(now chain.Time, s *sharer, txs []*chain.Tx) Reply {
	if p, ok := m.player.(node.Sharer); ok {
		txs = p.Share(now, s.from, s.q, txs)
	}
	return Reply{s.send, txs}
}

// Keep retains a block after a peer requested many of its transactions. Other peers will probably request the same
// ones, and Share then prefers those that it has sent least often.
func (m *Machine) Keep(b *chain.Block) { m.downloads.retainForPeers(b.ID(), complete(b.Txs)) }

// Many reports whether a request asks for so many transactions that the block is worth retaining with Keep.
func Many(q node.Request) bool { return q.Want == node.WantTxs && len(q.Index) > maxShared }

// answerWaitingRequests answers the waiting requests whose transactions have arrived.
func (m *Machine) answerWaitingRequests(now chain.Time, d *download) {
	d.sharers = slices.DeleteFunc(d.sharers, func(s *sharer) bool {
		txs := d.availableTxs(s.q.Index)
		if len(txs) > 0 {
			m.addAction(m.newSharedTxsReply(now, s, txs))
		}
		return len(txs) > 0
	})
}

// availableTxs returns the requested transactions that are available. If there are more than maxShared, it returns only
// the maxShared transactions that were sent least often.
func (d *download) availableTxs(index []uint32) (txs []*chain.Tx) {
	var list []int
	for k, at := range index {
		rising := k == 0 || index[k-1] < at // skip repeated positions, so that a short request cannot lead to a long answer
		if i, ok := d.at[at]; ok && rising && d.txs[i] != nil {
			list = append(list, i)
		}
	}
	if len(list) > maxShared {
		slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(d.gave[a], d.gave[b]) })
		list = list[:maxShared]
		slices.Sort(list)
	}
	for _, i := range list {
		d.gave[i]++
		txs = append(txs, d.txs[i])
	}
	return txs
}
