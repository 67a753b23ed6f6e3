package daemon

import (
	"slices"

	"golang.org/x/time/rate"

	"cairn/converge/neighbour"
	"cairn/converge/stall"
	"cairn/miner"
	"cairn/p2p"
)

// errAlone pauses the miner while isAlone is true.
const errAlone = miner.Pause("no node of its network is connected")

// isAlone reports whether a node that has joined a network has no connection to it. Its miner then pauses, because its
// blocks could later undo the payments that the others have confirmed. The user's own nodes are no such connection,
// because they are cut off together with this one. A node whose user has switched the network off is meant to be alone.
//
// isAlone may wait for the network and the disk, so it must not run in the event loop.
func (d *Daemon) isAlone() bool {
	switch {
	case d.cfg.Inviter == "", d.census.IsOff():
		return false
	case !d.networkReady():
		return true
	}
	return !d.hasForeignPeer() && !d.isInviterConnected()
}

// hasForeignPeer reports whether a peer is connected that is none of the user's nodes on this computer.
func (d *Daemon) hasForeignPeer() bool {
	var own []neighbour.Folder
	if d.cfg.Folders != nil {
		own = slices.Collect(d.cfg.Folders().All())
	}
	for p := range d.net.Agents() {
		id := p2p.Name(p)
		if !slices.ContainsFunc(own, func(f neighbour.Folder) bool { return f.PeerID == id }) {
			return true
		}
	}
	return false
}

func (d *Daemon) isInviterConnected() bool {
	return slices.ContainsFunc(d.net.PersistentPeers(), func(w p2p.PersistentPeer) bool { return w.Connected && w.IsAt(d.cfg.Inviter) })
}

// reconsiderPause makes the miner drop or fetch its template. Call it whenever isAlone may have changed.
func (d *Daemon) reconsiderPause() {
	if d.cfg.Inviter != "" {
		d.miner.Renew()
	}
}

// logPause logs that the miner is paused, as often as the limit allows.
func (d *Daemon) logPause(limit *rate.Sometimes) {
	if d.isAlone() && d.miner.Status().On {
		limit.Do(func() { d.log.Info("mining is " + stall.PausedAlone) })
	}
}
