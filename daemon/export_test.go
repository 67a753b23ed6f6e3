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

// LimitTimeline lowers the number of blocks, tip changes and payments that the timeline keeps. It returns a function
// that counts the entries in its indexes.
func (d *Daemon) LimitTimeline(most int) (indexed func() int) {
	c := d.timeline
	c.mu.Lock()
	defer c.mu.Unlock()
	c.blocks.most, c.moves.most, c.txs.most = most, most, most
	return func() int {
		c.mu.Lock()
		defer c.mu.Unlock()
		return len(c.numbers) + len(c.seen)
	}
}

// LimitSlots lowers the number of database values for the user's payments.
func (d *Daemon) LimitSlots(most int) {
	d.saver.lock <- struct{}{}
	defer d.saver.lock.release()
	d.saver.maxSlots = most
}

// Closing returns a channel that is closed when Close has been called.
func (d *Daemon) Closing() <-chan struct{} { return d.closing }
