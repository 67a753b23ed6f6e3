package node

import (
	"fmt"
	"slices"

	"cairn/chain"
)

// Answer answers a request from a peer or a local user. If the answer needs data from the store, its fields Way and
// Load name that data. The driver must then read it, and add it with Follow and Fill.
func (n *Node) Answer(now chain.Time, from Peer, q Request) (Answer, error) {
	var a Answer
	var err error
	switch q.Want {
	case WantHello:
		a.Hello = n.OurHello(now)
		if q.Hello.Time != 0 {
			n.fetch.recordClock(now, n.Wall(now), from, q.Hello) // the peer may have adjusted its clock since the handshake
		}
	case WantHeaders:
		a.Way, a.Headers, err = n.blockchain.headersAfter(q.Locator, q.Toward)
	case WantAnnouncement:
		if a.Announcement = n.fetch.findPartialBlock(q.IDs); a.Announcement == nil {
			a.Load, err = n.blockchain.filterCompleteBlocks(q.IDs)
		}
	case WantBodies, WantTxs:
		a.Load, err = n.blockchain.filterCompleteBlocks(q.IDs)
		a.Index = q.Index
	case WantPool:
		a.IDs = n.cachedMempoolIDs(now)
	case WantPoolTxs:
		a.Txs = n.mempoolTxsByID(q.IDs)
	}
	return a, err
}

// listing is a cached list of ids: of the transactions in the mempool, or of the tips of side branches.
type listing struct {
	ids []chain.Hash
	seq uint64     // sequence number of the last mempool change that the list includes
	at  chain.Time // when the list was created
}

// cachedMempoolIDs returns the ids of the transactions in the mempool, highest fee rate first. Sorting a large mempool
// is slow, so the list is cached. After a change of the mempool, the old list remains in use for a time that is
// proportional to the size of the mempool.
func (n *Node) cachedMempoolIDs(now chain.Time) []chain.Hash {
	old, seq := n.poolList, n.payments.pool.Seq()
	if old.ids == nil || seq != old.seq && now-old.at >= chain.Time(n.payments.pool.Len()/listedPerMilli) {
		n.poolList = listing{n.payments.pool.IDs(MaxPoolIDs), seq, now}
	}
	return slices.Clone(n.poolList.ids)
}

func (n *Node) mempoolTxsByID(ids []chain.Hash) (txs []*chain.Tx) {
	given := map[chain.Hash]bool{}
	size := 0
	for _, id := range ids[:min(len(ids), MaxPoolTxs)] {
		tx, ok := n.payments.pool.Tx(id)
		if !ok || given[id] || size >= maxPoolTxs {
			continue
		}
		given[id] = true
		size += tx.Size()
		txs = append(txs, tx.Tx())
	}
	return txs
}

// Fill adds the given bodies to the answer. They must be those that Load names, in the same order. If the request was
// for a part of a block, Fill adds only that part of the first body. An error means that the store is damaged.
func (a *Answer) Fill(w Want, bodies []chain.RawBlock) error {
	if w == WantBodies || len(bodies) == 0 {
		a.Blocks = bodies
		return nil
	}
	a.Read = len(bodies[0])
	b, err := chain.DecodeBlock(bodies[0])
	if err != nil {
		// not wrapped, because a rule error would be blamed on a peer
		return fmt.Errorf("read block %v: %v", bodies[0].ID(), err)
	}
	switch w {
	case WantAnnouncement:
		a.Announcement = b.Announce()
	case WantTxs:
		a.addRequestedTxs(b)
	}
	return nil
}

// addRequestedTxs adds to the answer the transactions of b whose indices are in a.Index.
func (a *Answer) addRequestedTxs(b *chain.Block) {
	for k, i := range a.Index {
		rising := k == 0 || a.Index[k-1] < i // ignore repeated indices, so that a short request cannot cause a long answer
		if rising && uint64(i) < uint64(len(b.Txs)) {
			a.Txs = append(a.Txs, b.Txs[i])
		}
	}
}

// OurHello returns the hello that this node sends to its peers.
func (n *Node) OurHello(now chain.Time) Hello {
	return Hello{
		Genesis: n.p.GenesisID(), Tip: n.OurTip(now), Time: n.Wall(now), Agent: n.cfg.Agent,
		Ends: n.cachedSideBranchTips(now),
	}
}

// cachedSideBranchTips returns the tips of the side branches. It caches the list, because a large tree can have
// many leaves, and repeated requests must not keep the node busy. The larger the tree, the longer the list is reused.
func (n *Node) cachedSideBranchTips(now chain.Time) []chain.Hash {
	if now-n.branchEnds.at >= chain.Time(len(n.blockchain.tree.m)/walkedPerMilli) {
		n.branchEnds = listing{ids: n.blockchain.sideBranchTips(), at: now}
	}
	return slices.Clone(n.branchEnds.ids)
}

// OurTip returns this node's claim about its own tip. The claim's counter is at least the time in milliseconds, so it
// keeps increasing across restarts.
func (n *Node) OurTip(now chain.Time) TipClaim {
	n.counter = max(n.counter+1, uint64(max(now, 0)))
	s := n.blockchain.tip.State
	return TipClaim{Peer: n.cfg.Peer, Header: n.blockchain.tip.Header, Height: s.Height, Work: s.Work, Counter: n.counter}
}

// Follow completes an answer whose field Way is set: it adds the headers of that part of a branch. It reads them from
// the store with the given function, and returns that function's first error.
func (a *Answer) Follow(stored func(chain.Hash) (Entry, error)) error {
	var before []chain.Header
	for id := a.Way.Upto; id != a.Way.After; {
		e, err := stored(id)
		if err != nil {
			return fmt.Errorf("read the header of block %v: %w", id, err)
		}
		before = append(before, e.Header)
		id = e.Header.Prev
	}
	slices.Reverse(before)
	a.Headers, a.Way = append(before, a.Headers...), BlockRange{}
	return nil
}
