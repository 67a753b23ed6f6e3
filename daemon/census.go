package daemon

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/internal/census"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

const keyCensus = "roster" // key in the store

// censusKeeper connects the census.Machine to the network and the store. It is safe for concurrent use.
type censusKeeper struct {
	all     *census.Machine // owned by the event loop
	loop    *loop
	life    context.Context
	log     *slog.Logger
	store   *freezableStore
	off     *atomic.Bool  // whether the user has switched the network off
	changed chan struct{} // signals that the members may have changed
	host    censusHost

	switching sync.Mutex // held while the network is being switched on or off
	closing   sync.Once  // Daemon.Close can be called again, also concurrently
}

// censusHost is the node whose census is kept.
type censusHost interface {
	Network() *p2p.Network
	waitForNetwork() bool
	recordPeerViolation(node.Peer, error)
	statedHashRate() *uint64
	neverStatesHashRate() bool
	diskFullError() error
	now() chain.Time
	sleep(time.Duration) bool
}

// newCensusKeeper reads the census from the store. A damaged one does not prevent the node from starting.
func newCensusKeeper(d *Daemon, l *loop, self node.Peer, n *node.Node) *censusKeeper {
	k := &censusKeeper{loop: l, life: d.life, log: d.log, store: d.disk, off: &d.networkDisabled, changed: d.eventsPending, host: d}
	k.all = census.NewMachine(census.New(self, n, d.isInLab()), d.cfg.Network.Agent, k.ourTip)
	raw, found, err := k.store.Get(keyCensus)
	if err == nil && found {
		err = k.all.Restore(d.loadedAt, raw, parsePeerName)
	}
	if err != nil {
		k.log.Warn("the peers from before the restart cannot be read, so they count only once they reconnect", "err", err)
	}
	return k
}

// isInLab reports whether the node takes part in an experiment. Its hash rate can then change during a partition, and
// its stopped peers will return.
func (d *Daemon) isInLab() bool { return d.cfg.Record != nil }

// peerName returns the text form of a member's id. Addresses and census.Others stand for themselves.
func peerName(p node.Peer) string {
	if _, err := peer.IDFromBytes([]byte(p)); err != nil {
		return string(p)
	}
	return p2p.Name(p)
}

func parsePeerName(name string) node.Peer {
	if id, err := p2p.ParsePeer(name); err == nil {
		return id
	}
	return node.Peer(name)
}

// call runs f in the event loop, even during a commit. It fails only if ctx ends, or the node is stopping.
func (k *censusKeeper) call(ctx context.Context, f func(now chain.Time)) error {
	return k.loop.callReadOnly(ctx, f)
}

// sleep waits, and reports whether the node is still running.
func (k *censusKeeper) sleep(t chain.Time) bool {
	return k.host.sleep(time.Duration(t) * time.Millisecond)
}

// readNetwork reads the network's lists of peers, which the event loop must not wait for. The event loop calls the
// result, because the network may be switched off in the meantime.
func (k *censusKeeper) readNetwork() func() census.Network {
	named, agents := map[string]node.Peer{}, k.host.Network().Agents()
	for _, w := range k.host.Network().PersistentPeers() {
		named[w.Addr] = w.Peer
	}
	return func() census.Network { return census.Network{Named: named, Agents: agents, Off: k.off.Load()} }
}

// prepareUpdate returns a function that calls census.Machine.Observe in the event loop.
func (k *censusKeeper) prepareUpdate() func(now chain.Time) []node.Claim {
	network := k.readNetwork()
	return func(now chain.Time) []node.Claim { return k.all.Observe(now, network()) }
}

// read updates the census, and then runs f in the event loop.
func (k *censusKeeper) read(f func(now chain.Time)) error {
	update := k.prepareUpdate()
	return k.call(k.life, func(now chain.Time) {
		update(now)
		f(now)
	})
}

func (k *censusKeeper) countedPeers() (list []node.Peer) {
	_ = k.read(func(chain.Time) { list = k.all.Counted() })
	return list
}

// opinionOf describes a member, without a depth.
func opinionOf(now chain.Time, m *census.Member) rpc.Opinion {
	o := rpc.Opinion{
		Peer: peerName(m.Peer), Agent: m.Agent, Connected: m.Connected, Counted: m.Counted, Distant: m.Distant,
		Height: m.Height, Expires: seconds(m.Expires), Hashrate: m.Rate, Pace: m.Pace, MinPace: m.MinPace,
	}
	if m.Heard != 0 {
		o.Age = seconds(max(now-m.Heard, 1))
	}
	if m.Tip != (chain.Hash{}) {
		o.Tip = new(m.Tip)
	}
	return o
}

// timelineNodes describes the members, sorted by name, followed by those of the given nodes that are not members.
func (k *censusKeeper) timelineNodes(moved map[node.Peer]bool) (list []rpc.TimelineNode) {
	pings := map[node.Peer]time.Duration{}
	for _, p := range k.host.Network().Peers() {
		pings[p.Peer] = p.Latency
	}
	_ = k.read(func(now chain.Time) {
		for _, m := range k.all.Members(now) {
			delete(moved, m.Peer)
			o := opinionOf(now, &m)
			list = append(list, rpc.TimelineNode{
				ID: o.Peer, Agent: o.Agent, Connected: o.Connected, Counted: o.Counted, Distant: o.Distant,
				Ping: rpc.Seconds(pings[m.Peer]), Tip: o.Tip, Height: o.Height, Hashrate: o.Hashrate, Pace: o.Pace, MinPace: o.MinPace,
			})
		}
		slices.SortFunc(list, func(a, b rpc.TimelineNode) int { return cmp.Compare(a.ID, b.ID) })
		for _, p := range slices.Sorted(maps.Keys(moved)) {
			list = append(list, rpc.TimelineNode{ID: peerName(p), Agent: k.all.Agent(p)})
		}
	})
	return list
}

// dismiss dismisses the selected members, and returns their names.
func (k *censusKeeper) dismiss(selected func(*census.Member) bool) (names []string) {
	_ = k.read(func(now chain.Time) {
		for _, m := range k.all.Members(now) {
			if selected(&m) && k.all.Dismiss(now, m) {
				names = append(names, peerName(m.Peer))
			}
		}
	})
	signal(k.changed)
	slices.Sort(names)
	return names
}

// Dismiss implements rpc.Dismisser.
func (b networkBackend) Dismiss(peer string) []string {
	return b.d.census.dismiss(func(m *census.Member) bool {
		return peer == "" && m.Missing() || peer == peerName(m.Peer) || slices.Contains(m.Addrs, peer)
	})
}

// tick publishes the node's card and saves the census, if either is due. A crash loses the changes since the last call.
func (k *censusKeeper) tick() {
	k.restate()
	if k.host.diskFullError() != nil {
		return
	}
	var raw []byte
	var err error
	_ = k.call(k.life, func(now chain.Time) { raw, err = k.all.Save(now, false, peerName) })
	k.write(raw, err)
}

// restate updates the census, and publishes the node's card if that is due.
func (k *censusKeeper) restate() {
	rate, network := k.host.statedHashRate(), k.readNetwork()
	k.publishResult(func(now chain.Time) []census.Report { return k.all.Tick(now, network(), rate) })
}

// close saves the census. The event loop must have ended.
func (k *censusKeeper) close() {
	k.closing.Do(func() {
		if k.host.diskFullError() == nil {
			k.write(k.all.Save(k.host.now(), true, peerName))
		}
	})
}

func (k *censusKeeper) write(raw []byte, err error) {
	if raw != nil {
		err = k.store.Put(keyCensus, raw)
	}
	if err != nil {
		k.log.Warn("the list of counted peers was not written to disk", "err", err)
	}
}
