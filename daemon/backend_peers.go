package daemon

import (
	"sync"
	"time"

	"cairn/node"
)

// contributions records when each connected peer last delivered a valid transaction or block. The RPC method
// getpeerinfo reports these times. The zero value is ready to use.
type contributions struct {
	mu    sync.Mutex
	peers map[node.Peer]contribution // the connected peers, with the times of their last contributions; guarded by mu
}

type contribution struct{ tx, block time.Time }

func (c *contributions) addPeer(p node.Peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.peers == nil {
		c.peers = map[node.Peer]contribution{}
	}
	c.peers[p] = contribution{}
}

func (c *contributions) removePeer(p node.Peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.peers, p)
}

// recordDelivery records that a peer has just delivered a valid transaction or block. The second argument is
// "transaction" or "block". Peers that have disconnected are ignored.
func (c *contributions) recordDelivery(from node.Peer, what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last, connected := c.peers[from]
	if !connected {
		return
	}
	switch what {
	case "transaction":
		last.tx = time.Now()
	case "block":
		last.block = time.Now()
	}
	c.peers[from] = last
}

// lastDeliveryTimes returns when a peer last delivered a valid transaction and a valid block, in Unix time; 0 means
// never.
func (c *contributions) lastDeliveryTimes(p node.Peer) (tx, block int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.peers[p]
	return unix(last.tx), unix(last.block)
}

// unix converts t to Unix time, and the zero time to 0.
func unix(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.Unix()
}
