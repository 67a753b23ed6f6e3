package p2p

import (
	"context"
	"time"

	"cairn/chain"
	"cairn/node"
)

// Gossip has no flow control. It drops the transactions that a peer or its link cannot take in time, and a comparison
// of mempools recovers only the best node.MaxPoolIDs. Our own transactions are therefore published in bursts, and a
// burst begins early only if all peers have the previous one. `make bench-btcd` measures what slow peers receive.
const (
	publishBurst = gossipQueue / 4 // leaves room in each peer's queue for relayed messages

	// slowPace is the longest time between two bursts. A quarter of a core, or a link of 4 Mbit/s, keeps up with it, but
	// loses transactions at twice that rate.
	slowPace = time.Second * publishBurst / 1500

	// fastPace is the shortest time between two bursts. It protects nodes behind our peers, because relays do not wait.
	fastPace = time.Second * publishBurst / 6000

	// lagBackoff is how long no peer is asked after one has lagged, because the requests would share its slow link.
	lagBackoff = time.Second
)

// pacer is the state of the bursts of PublishTx.
type pacer struct {
	turn chan struct{} // guards the fields below; not a mutex, because it is held while a caller waits for peers

	began time.Time // when the current burst began
	count int       // number of its transactions
	last  *chain.Tx

	took   time.Duration // how long the previous burst needed to reach all peers
	lagged time.Time     // when a peer last failed to receive a burst within slowPace
}

func (p *pacer) beginBurst() {
	p.began = time.Now()
	p.count = 0
}

// paceTx blocks until a transaction may be published, and adds it to the current burst.
func (n *Network) paceTx(tx *chain.Tx) {
	p := &n.pacer
	p.turn <- struct{}{}
	defer func() { <-p.turn }()
	switch {
	case time.Since(p.began) >= slowPace:
		p.beginBurst()
	case p.count == publishBurst:
		n.awaitNextBurst(p)
		p.beginBurst()
	}
	p.count++
	p.last = tx
}

// awaitNextBurst blocks until every peer has the last transaction of the burst, or slowPace has passed. Waiting only
// for the first one would be faster, but smallnode then loses more.
func (n *Network) awaitNextBurst(p *pacer) {
	ctx, cancel := context.WithDeadline(n.ctx, p.began.Add(slowPace))
	defer cancel()
	if time.Since(p.lagged) < lagBackoff {
		<-ctx.Done()
		return
	}
	// A request costs both sides CPU time, so the first is sent only shortly before the expected delivery.
	sleep(ctx, time.Until(p.began.Add(max(fastPace, p.took*4/5))))
	if !n.awaitDelivery(ctx, p.last.ID()) {
		p.lagged = time.Now()
	}
	p.took = time.Since(p.began)
}

// awaitDelivery reports whether a transaction enters the mempool of every peer before ctx ends. It asks one peer at a
// time, so many or distant peers mean the slow pace, and not more requests.
func (n *Network) awaitDelivery(ctx context.Context, id chain.Hash) bool {
	request := node.Request{Want: node.WantPoolTxs, IDs: []chain.Hash{id}}
	for p := range n.connected.joinedPeers() {
		for ctx.Err() == nil {
			if answer, err := n.Ask(ctx, node.Peer(p), request, nil); err == nil && len(answer.Txs) > 0 {
				break
			}
			sleep(ctx, fastPace/4)
		}
	}
	return ctx.Err() == nil
}

// sleep blocks for a duration, or until ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
