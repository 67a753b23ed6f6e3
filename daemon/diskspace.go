package daemon

// If the disk is nearly full, the node accepts no blocks, payments or tip claims, and provides no block templates. It
// still answers peers and queries. As soon as there is enough space, the node continues, and requests the blocks that
// it missed from its peers.

// diskFullError returns an error if the disk is too full to accept blocks or payments. It checks the disk on each call,
// because other programs can fill the disk in less than a second.
func (d *Daemon) diskFullError() error {
	if d.cfg.Room == nil {
		return nil
	}
	return d.cfg.Room()
}

// watchDisk logs one message when the disk becomes nearly full, and another one when there is enough space again.
func (d *Daemon) watchDisk() {
	if d.life.Err() != nil {
		return
	}
	why := d.diskFullError()
	if full := why != nil; full == d.loggedDiskFull {
		return
	}
	if d.loggedDiskFull = why != nil; d.loggedDiskFull {
		d.log.Warn("no room: this node accepts no blocks or payments and does not mine until there is disk space", "why", why)
	} else {
		d.log.Info("there is room on the disk again: this node continues")
	}
	d.miner.Renew()
}

// unwrappedStore returns the store that was passed to New, without the daemon's wrappers.
func (d *Daemon) unwrappedStore() Store { return d.disk.Store.(timed).Store }

// asyncStore is a store that writes in the background, so a write can fail even if no commit is running.
type asyncStore interface {
	Broken() <-chan struct{} // returns a channel that is closed once the store can no longer write
	Why() error              // returns the reason why the store can no longer write
}

// watchStoreErrors stops the node as soon as the store can no longer write. Without it, the node would notice this only
// at the next commit, which may be hours later.
func (d *Daemon) watchStoreErrors(s asyncStore) {
	select {
	case <-d.life.Done():
	case <-s.Broken():
		if d.life.Err() == nil { // do nothing if the node has already failed, probably with the same error
			d.fail(s.Why())
		}
	}
}
