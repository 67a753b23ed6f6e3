package daemon

import "cairn/chain"

// Gossiping returns the number of peers that receive our gossip.
func (d *Daemon) Gossiping() (n int) {
	peers := d.net.Peers()
	_ = d.loop.callReadOnly(d.life, func(chain.Time) {
		for _, p := range peers {
			if _, settled := d.loop.sync.Session(p.Peer); settled {
				n++
			}
		}
	})
	return n
}
