package daemon

import "cairn/daemon/internal/eventloop"

// Gossiping returns the number of peers that receive our gossip.
func (d *Daemon) Gossiping() (n int) {
	peers := d.net.Peers()
	_ = d.loop.Look(func(v eventloop.View) {
		for _, p := range peers {
			if _, settled := v.Peers().Session(p.Peer); settled {
				n++
			}
		}
	})
	return n
}

// Closing returns a channel that is closed when Close has been called.
func (d *Daemon) Closing() <-chan struct{} { return d.closing }

// Verified returns the number of block transactions whose signatures the node had to verify because they were not in
// the mempool.
func (d *Daemon) Verified() uint64 { return d.checker.verified.Load() }

func (d *Daemon) LimitSlots(most int) { d.saver.LimitSlots(most) }

func (d *Daemon) LimitTimeline(most int) (indexed func() int) { return d.timeline.Limit(most) }

// WithoutPeriodicPolls returns a configuration in which only handshakes and losses cause requests for a peer's mempool.
func (cfg Config) WithoutPeriodicPolls() Config {
	cfg.poolEvery = 1 << 40
	return cfg
}
