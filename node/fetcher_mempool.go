package node

import (
	"slices"

	"cairn/chain"
)

const (
	poolSoon = 2_000 // time in milliseconds between a peer's hello and the second request for its mempool
	// minimum time in milliseconds between requests for a peer's mempool after transactions from that peer were dropped
	poolAgain = 5_000
)

// pollMempools periodically requests the ids of the transactions in each peer's mempool. Gossip does not repeat
// messages, so without this, a node would never receive a transaction whose message was lost. Messages are lost on
// bad links, and shortly after two nodes have connected, while gossip is still building its mesh.
func (f *fetcher) pollMempools(now chain.Time, out *Outcome) {
	if f.isJoining() || f.suspended {
		return
	}
	for _, p := range f.peersByName() {
		if p.nextPoolLook <= now {
			p.nextPoolLook = now + f.poolEvery
			f.pollMempool(now, p, out)
		}
	}
}

func (f *fetcher) pollMempool(now chain.Time, p *peer, out *Outcome) {
	p.lastPoolLook = now
	if f.look == nil || !f.look(p.name) {
		out.Ask = append(out.Ask, Ask{From: p.name, Request: Request{Want: WantPool}})
	}
}

// startMempoolPolls requests the mempool of a peer that has sent a hello, now and after poolSoon. A peer that is behind
// us gets only the second request, because it is about to fetch blocks, which contain many of its transactions.
func (f *fetcher) startMempoolPolls(now chain.Time, p *peer, out *Outcome) {
	if f.poolEvery < 0 {
		p.nextPoolLook = never
		return
	}
	p.nextPoolLook = now + poolSoon
	if !f.isJoining() && p.claim.Work.Cmp(f.branches.tipEntry().State.Work) >= 0 {
		f.pollMempool(now, p, out)
	}
}

// pollMempoolSoon implements Node.Missed.
func (f *fetcher) pollMempoolSoon(now chain.Time, name Peer) {
	if p := f.peers[name]; p != nil && f.poolEvery > 0 {
		p.nextPoolLook = min(p.nextPoolLook, max(now+poolSoon, p.lastPoolLook+poolAgain))
		f.recheckPeers()
	}
}

// askPoolTxs requests transactions that a peer has listed in its mempool.
func askPoolTxs(from Peer, ids []chain.Hash, out *Outcome) {
	for part := range slices.Chunk(ids, MaxPoolTxs/4) {
		out.Ask = append(out.Ask, Ask{From: from, Request: Request{Want: WantPoolTxs, IDs: part}})
	}
}
