package noderun

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/p2p"
)

// relistInterval is the time after which followNames lists the nodes although no change was announced.
const relistInterval = time.Minute

// followNames keeps the meaning of the names in the node's settings up to date, until the returned function is called.
// The node must have recorded its start.
func (p *process) followNames(ctx context.Context, d *daemon.Daemon) (stop func()) {
	peers := newNamedPeers(p.Setup)
	if p.named == nil && len(peers.names) == 0 {
		return func() {}
	}
	remembersPayee := localnode.RemembersPayee(p.Dir)
	var revision string
	var listed time.Time
	return repeat(ctx, listInterval, func() {
		if now := localnode.Revision(); now != revision || time.Since(listed) >= relistInterval {
			revision, listed = now, time.Now()
			others := p.otherNodes()
			peers.redial(d.Network(), others)
			if p.named != nil {
				p.named.refresh(others, remembersPayee)
			}
		}
	})
}

// repeat calls do at an interval in the background, until ctx ends or stop is called. stop waits for the last call.
func repeat(ctx context.Context, interval time.Duration, do func()) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		ticks := time.Tick(interval)
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticks:
				do()
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// otherNodes lists the user's other nodes on the node's network. The node of a lab knows none.
func (s Setup) otherNodes() localnode.Nodes {
	if s.InLab {
		return nil
	}
	return localnode.List().On(s.Params).Except(s.Dir)
}

// namedPeers are the peers that the user has given by the names of other nodes.
type namedPeers struct {
	names []string
	addrs []string // of all given peers, as last resolved
}

func newNamedPeers(s Setup) namedPeers {
	isOther := func(peer string) bool { return peer == localnode.All || !localnode.IsName(peer) }
	return namedPeers{slices.DeleteFunc(slices.Clone(s.Start.Role.Peers), isOther), slices.Clone(s.Network.Peers)}
}

// redial replaces the address of each peer that has restarted at another one, unless the user has removed that peer.
func (n namedPeers) redial(network *p2p.Network, others localnode.Nodes) {
	for _, name := range n.names {
		peer, unknown := others.Find(name)
		now, err := peer.PeerAddress()
		i := slices.IndexFunc(n.addrs, func(addr string) bool { return strings.HasSuffix(addr, "/p2p/"+peer.Last.PeerID) })
		if unknown != nil || err != nil || i < 0 || slices.Contains(n.addrs, now) {
			continue
		}
		if network.RemovePersistent(n.addrs[i]) == nil {
			_ = network.AddPersistent(now) // the user may have added it already
		}
		n.addrs[i] = now
	}
}
