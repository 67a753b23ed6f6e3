package daemon

// If the disk is nearly full, the node accepts no blocks, payments or tip claims, and provides no block templates. It
// still answers peers and queries. As soon as there is enough space, the node continues, and requests the blocks that
// it missed from its peers.

// diskFullError returns an error if the disk is too full to accept blocks or payments. It checks the disk on each call,
// because other programs can fill the disk in less than a second.
func (d *Daemon) diskFullError() error {
	if d.cfg.CheckDiskSpace == nil {
		return nil
	}
	return d.cfg.CheckDiskSpace()
}

// watchDisk reports whether the disk is nearly full, and logs a message if that has changed.
func (d *Daemon) watchDisk(wasFull bool) (full bool) {
	if d.life.Err() != nil {
		return wasFull
	}
	why := d.diskFullError()
	full = why != nil
	switch {
	case full == wasFull:
		return full
	case full:
		d.log.Warn("no room: this node accepts no blocks or payments and does not mine until there is disk space", "why", why)
	default:
		d.log.Info("there is room on the disk again: this node continues")
	}
	return full
}

// watchStoreErrors stops the node as soon as the store can no longer write. Without it, the node would notice this only
// at the next commit, which may be hours later.
func (d *Daemon) watchStoreErrors() {
	select {
	case <-d.life.Done():
	case <-d.disk.Broken():
		if d.life.Err() == nil { // do nothing if the node has already failed, probably with the same error
			d.fail(d.disk.Why())
		}
	}
}
