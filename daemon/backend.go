package daemon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/chain"
	"cairn/internal/stall"
	"cairn/mempool"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// Backend returns the interface through which an RPC server accesses the node.
func (d *Daemon) Backend() rpc.Backend {
	return rpc.Backend{
		Params: d.p, Open: d.chainSnapshot, Node: nodeBackend{d}, Network: networkBackend{d}, Control: controlBackend{d},
		Work: d.cfg.HasPay || d.cfg.Payee != nil, Events: d.feed,
	}
}

// These adapters implement the interfaces embedded in rpc.Backend, where the methods are documented.
type (
	nodeBackend    struct{ d *Daemon }
	networkBackend struct{ d *Daemon }
	controlBackend struct{ d *Daemon }
)

// chainSnapshot returns a consistent view of the chain at the current time.
func (d *Daemon) chainSnapshot() (rpc.Snapshot, error) {
	r, err := d.cfg.Store.Reader()
	if err != nil {
		return nil, err
	}
	return &moment{Reader: r, d: d}, nil
}

// moment is a snapshot of the chain. It reads blocks with bodies from a snapshot of the store, and headers without
// bodies from the node's memory.
type moment struct {
	*store.Reader
	d *Daemon

	mu      sync.Mutex
	headers map[chain.Hash]node.Entry // headers that Entry has read ahead; guarded by mu
}

// headersAhead is the number of headers that moment.Entry reads at a time. Its callers walk down whole branches, and
// during a sync, the branch ahead of the tip can have any number of headers without bodies.
const headersAhead = 1000

// Entry returns the entry of a header, whether or not the node has the block's body.
func (m *moment) Entry(id chain.Hash) (node.Entry, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if e, ok := m.headers[id]; ok {
		return e, nil
	}
	e, err := m.Reader.Entry(id)
	if !errors.Is(err, node.ErrUnknown) {
		return e, err
	}
	var ok bool
	if err := m.d.loop.callReadOnly(m.d.life, func(chain.Time) {
		e, ok = m.d.loop.node.Entry(id)
		m.headers = map[chain.Hash]node.Entry{}
		h, found := e, ok
		for found && h.Status == node.HeaderOnly && len(m.headers) < headersAhead {
			m.headers[h.State.ID] = h
			h, found = m.d.loop.node.Entry(h.Header.Prev)
		}
	}); err != nil {
		return e, err
	}
	if !ok {
		return e, node.ErrUnknown
	}
	if e.Status == node.Complete {
		e.Status = node.HeaderOnly // the body arrived after the snapshot was taken
	}
	return e, nil
}

func (m *moment) Tips() ([]rpc.Branch, error) {
	var leaves []node.Entry
	var best chain.Hash // the tip in the event loop; if the store is ahead, a reorganisation may have disconnected it
	excluded := map[chain.Hash]bool{}
	if err := m.d.loop.callReadOnly(m.d.life, func(chain.Time) {
		n := m.d.loop.node
		leaves, best = n.Leaves(), n.Best().ID
		for _, l := range leaves {
			excluded[l.State.ID] = !n.Allowed(l.State.ID)
		}
	}); err != nil {
		return nil, err
	}
	lived, err := m.d.reorgRecords()
	if err != nil {
		return nil, err
	}
	tip, err := m.Tip()
	if err != nil {
		return nil, err
	}
	tips := []rpc.Branch{{Entry: tip, Connected: true}}
	for _, l := range leaves {
		if best, err := isOnBestChain(m.Reader, l); err != nil {
			return nil, err
			// skip this leaf, because it is not on a side branch: it is the tip or, if the store is ahead of the event loop, the
			// tip's parent
		} else if best {
			continue
		}
		if l.Status, err = m.branchStatus(l); err != nil {
			return nil, err
		}
		undone := func(r rpc.ReorgRecord) bool { return r.From.ID == l.State.ID }
		tips = append(tips,
			rpc.Branch{Entry: l, Connected: l.State.ID == best || slices.ContainsFunc(lived, undone), Excluded: excluded[l.State.ID]})
	}
	return tips, nil
}

// branchStatus returns the status of a branch's tip at the time of the snapshot.
func (m *moment) branchStatus(l node.Entry) (node.Status, error) {
	e, err := m.Reader.Entry(l.State.ID)
	switch {
	case err == nil && l.Status != node.Condemned:
		return e.Status, nil
	// use the status in memory: the block became invalid after the snapshot, or the operator invalidated it, which does
	// not change its entry in the store
	case err == nil:
		return l.Status, nil
	case !errors.Is(err, node.ErrUnknown):
		return l.Status, err
	case l.Status == node.Complete:
		return node.HeaderOnly, nil
	}
	return l.Status, nil
}

func isOnBestChain(s *store.Reader, e node.Entry) (bool, error) {
	id, err := s.At(e.State.Height)
	if errors.Is(err, node.ErrUnknown) {
		return false, nil
	}
	return id == e.State.ID, err
}

func transport(addr string) string {
	if strings.Contains(addr, "/quic") {
		return "quic"
	}
	return "tcp"
}

func (p nodeBackend) TryTxs(ctx context.Context, txs []*chain.Tx) []error {
	sound, errs := chain.CheckEach(p.d.p, txs)
	sound = slices.DeleteFunc(sound, func(tx chain.CheckedTx) bool { return tx.Tx() == nil })
	var tried []error
	err := p.d.loop.callReadOnly(ctx, func(now chain.Time) { tried = p.d.loop.node.TryInOrder(now, sound) })
	if err != nil {
		return slices.Repeat([]error{err}, len(txs))
	}
	for i := range errs {
		if errs[i] == nil {
			errs[i], tried = tried[0], tried[1:]
		}
	}
	return errs
}

func (p nodeBackend) PoolTx(id chain.Hash) (e mempool.Entry, ok bool) {
	_ = p.d.loop.callReadOnly(p.d.life, func(chain.Time) { e, ok = p.d.loop.node.Mempool().Get(id) })
	return e, ok
}

// OwnTx returns a payment by the node's own user that is held: it is not in the mempool, but nothing conflicts with it.
func (p nodeBackend) OwnTx(id chain.Hash) (tx chain.CheckedTx, ok bool) {
	_ = p.d.loop.callReadOnly(p.d.life, func(chain.Time) { tx, ok = p.d.loop.node.OwnTx(id) })
	if !ok {
		return tx, false
	}
	now, err := p.d.cfg.Store.Reader()
	if err != nil {
		return tx, false
	}
	defer now.Close()
	state, err := p.d.txState(now, id)
	return tx, err == nil && state.By == nil
}

var _ rpc.HeldLister = nodeBackend{}

// HeldTxs implements rpc.HeldLister.
func (p nodeBackend) HeldTxs() (txs []chain.CheckedTx, err error) {
	if stopped := p.d.loop.callReadOnly(p.d.life, func(chain.Time) { txs, err = p.d.loop.node.HeldTxs() }); stopped != nil {
		return nil, stopped
	}
	return txs, err
}

func (p nodeBackend) PoolTxs() []mempool.Entry {
	return read(p.d, func(n *node.Node) []mempool.Entry { return n.Mempool().All() })
}

func (p nodeBackend) PoolBytesByRate() map[mempool.FeeRate]int {
	return read(p.d, func(n *node.Node) map[mempool.FeeRate]int { return n.Mempool().BytesByRate() })
}

func (p nodeBackend) PoolTxsOf(a chain.Address) []mempool.Entry {
	return read(p.d, func(n *node.Node) []mempool.Entry { return n.Mempool().ByAddress(a) })
}

func (p nodeBackend) PoolInfo() rpc.PoolInfo {
	return read(p.d, func(n *node.Node) rpc.PoolInfo {
		m := n.Mempool()
		least := rpc.Amount(m.Config().MinFeeRate)
		return rpc.PoolInfo{
			Loaded: true, Count: m.Len(), Bytes: m.Bytes(), Usage: m.Bytes(), Fees: rpc.Amount(m.Fees()),
			Sequence: m.Seq(), Max: m.Config().MaxBytes, MinFee: rpc.Amount(m.MinRate()), RelayFee: least, Increment: least,
		}
	})
}

func (p nodeBackend) PoolSpender(o chain.OutPoint) (tx chain.Hash, spent bool) {
	_ = p.d.loop.callReadOnly(p.d.life, func(chain.Time) { tx, spent = p.d.loop.node.Mempool().Spender(o) })
	return tx, spent
}

func (n networkBackend) Peers() []rpc.Peer {
	var now chain.Time
	var inFlight map[node.Peer][]uint64
	peers, claims, numbers := n.d.net.Peers(), map[node.Peer]node.Claim{}, map[node.Peer]int{}
	_ = n.d.loop.callReadOnly(n.d.life, func(t chain.Time) {
		now, inFlight = t, n.d.blocksInFlight()
		for _, c := range n.d.loop.node.Claims() {
			claims[c.Peer] = c
		}
		for _, p := range peers {
			numbers[p.Peer], _ = n.d.loop.sync.Session(p.Peer)
		}
	})
	named := map[node.Peer]bool{}
	for _, w := range n.d.net.PersistentPeers() {
		named[w.Peer] = true
	}
	var list []rpc.Peer
	for _, p := range peers {
		number := numbers[p.Peer]
		if number == 0 {
			continue // the event loop has not yet processed the connection or disconnection of this peer
		}
		r := rpc.Peer{
			Number: number, ID: p2p.Name(p.Peer), Address: p.Addr, Agent: p.Agent, Inbound: p.Inbound,
			Named: named[p.Peer], Since: p.Since.Unix(), Ping: rpc.Seconds(p.Latency),
			Sent: uint64(p.Out), Received: uint64(p.In), Transport: transport(p.Addr), Score: p.Score,
		}
		if p.Signs {
			r.Note = "signs its gossip messages, so all nodes drop them: it must set " + p2p.SigningCure
		}
		r.InFlight = inFlight[p.Peer]
		r.LastSend, r.LastRecv = unix(p.LastOut), unix(p.LastIn)
		r.LastTx, r.LastBlock = n.d.contributions.lastDeliveryTimes(p.Peer)
		if c, ok := claims[p.Peer]; ok {
			r.Tip, r.Height, r.Work = new(c.Header.ID()), c.Height, c.Work
			r.Age, r.Offset = seconds(now-c.Made), seconds(c.Ahead)
		}
		list = append(list, r)
	}
	return list
}

// blocksInFlight returns the heights of the blocks that the node is requesting from each peer. It runs in the event
// loop.
func (d *Daemon) blocksInFlight() map[node.Peer][]uint64 {
	heights := map[node.Peer][]uint64{}
	for a := range d.asks {
		if a.Request.Want != node.WantBodies {
			continue
		}
		for _, id := range a.Request.IDs {
			if e, ok := d.loop.node.Entry(id); ok {
				heights[a.To] = append(heights[a.To], e.State.Height)
			}
		}
	}
	return heights
}

func seconds(t chain.Time) rpc.Seconds { return rpc.Seconds(time.Duration(t) * time.Millisecond) }

func (n networkBackend) Local() rpc.Local {
	all := n.d.net.Traffic()
	return rpc.Local{
		ID: p2p.Name(n.d.net.ID()), Agent: n.d.cfg.Network.Agent, Listen: n.d.net.Addrs(),
		Active: !n.d.networkDisabled.Load(), Offset: seconds(read(n.d, (*node.Node).Behind)), Sent: uint64(all.Out), Received: uint64(all.In),
	}
}

func (n networkBackend) Connect(ctx context.Context, address string) error {
	return n.d.net.Connect(ctx, address)
}

func (n networkBackend) Disconnect(peer string) error { return n.d.net.Disconnect(peer) }

func (n networkBackend) SetActive(_ context.Context, on bool) error {
	n.d.census.switchNetwork(on)
	return nil
}

func (m nodeBackend) MiningStatus() rpc.MiningStatus {
	s := m.d.miner.Status()
	status := rpc.MiningStatus{
		On: s.On, Hashrate: uint64(s.Current), Threads: s.Threads, Limit: uint64(s.Cap), Found: s.Blocks, Why: s.Waiting,
		Stale: s.Stale, Hashes: s.Hashes,
	}
	for _, r := range s.Rates {
		status.Rates = append(status.Rates, uint64(r))
	}
	if pay, ok := m.d.payoutAddress(); ok {
		status.Pay = &pay
	}
	return status
}

func (m nodeBackend) StartMining(_ context.Context, threads int) error {
	if _, ok := m.d.payoutAddress(); !ok {
		return rpc.Errorf(rpc.Misc, noPayoutAddress)
	}
	if threads > 0 {
		m.d.miner.SetThreads(threads)
	}
	m.d.miner.Start()
	return nil
}

func (m nodeBackend) StopMining(context.Context) error {
	m.d.miner.Stop()
	return nil
}

func (c controlBackend) Stop() {
	if c.d.cfg.Stop != nil {
		c.d.cfg.Stop()
	}
}

func (c controlBackend) Uptime() time.Duration { return time.Since(c.d.start) }

func (c controlBackend) Version() string { return c.d.cfg.Version }

func (c controlBackend) Warnings() (list []string) {
	if c.d.life.Err() != nil {
		return []string{context.Cause(c.d.life).Error()}
	}
	if off := c.d.measureClockSkew(); off.kind != clockAgrees {
		list = append(list, off.String())
	}
	if ahead := c.d.tipSecondsInFuture(); ahead > 0 {
		list = append(list, fmt.Sprintf("the best block is %d s in the future: a clock was ahead when it was accepted; "+
			"this node finds no blocks until then, unless peers have a heavier chain", ahead))
	}
	if back := c.d.loop.time.leadOverWallClock(); back > jump {
		list = append(list, fmt.Sprintf("the clock went back by %d s: restart the node to use the new time immediately", back.Seconds()))
	}
	if n := c.d.unreadable.count(); n > 0 {
		list = append(list,
			fmt.Sprintf("%d blocks cannot be read from disk, so peers do not get them: stop the node and run `cairn db verify`", n))
	}
	if why := c.d.diskFullError(); why != nil {
		list = append(list, why.Error())
	}
	if c.d.networkDisabled.Load() {
		list = append(list, stall.NetworkOffText)
	}
	return slices.Concat(list, c.d.validatorWarnings(), c.d.unusablePeerWarnings(), c.d.stalledGossipWarnings(), c.d.invalidBranchWarnings())
}

// unusablePeerWarnings returns a warning for each persistent peer that answers, but cannot be used, for example because
// it belongs to another network.
func (d *Daemon) unusablePeerWarnings() (list []string) {
	if !d.networkReady() {
		return nil
	}
	for _, w := range d.net.PersistentPeers() {
		switch {
		case errors.Is(w.Trouble, p2p.ErrOtherNetwork):
			list = append(list, fmt.Sprintf("%s belongs to another network than this node, which is on %s: "+
				"start the node with that network's --network, or drop the peer with `cairn peers forget`", w.Addr, d.p.Name))
		case w.Trouble != nil:
			list = append(list, fmt.Sprintf("%s: %v", w.Addr, w.Trouble))
		}
	}
	return list
}

func (c controlBackend) Reorgs() rpc.Reorgs {
	s := read(c.d, (*node.Node).ReorgStats)
	return rpc.Reorgs{Count: int(s.Count), Deepest: s.Deepest, Last: s.Last.Seconds()}
}
