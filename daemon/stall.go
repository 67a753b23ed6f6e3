package daemon

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"

	"cairn/chain"
	"cairn/internal/stall"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

// templateUsage is the time for which an external miner may work on one template, in milliseconds.
const templateUsage = chain.Time(120_000)

// Conditions implements rpc.Diagnoser.
func (b nodeBackend) Conditions(id chain.Hash) (*rpc.Conditions, error) {
	d := b.d
	c := &stall.Conditions{
		NetworkOff: d.networkDisabled.Load(),
		OnDemand:   d.p.OnDemand, Spacing: d.p.Spacing, ClockSkew: d.p.Ahead,
		Miner: b.minerConditions(), Trouble: d.unconnectedPeerTrouble(),
	}
	if why := d.diskFullError(); why != nil {
		c.Disk = why.Error()
	}
	if sync := d.Sync(); sync != nil {
		c.Sync = sync.String()
	}
	var wrongClock bool
	var absent absentees
	err := d.loop.callReadOnly(d.life, func(now chain.Time) {
		n := d.loop.node
		d.progress.observe(now, n)
		c.Settling = d.progress.observeSettings(now, settings{c.NetworkOff, c.Miner.On, c.Miner.Limit})
		d.addChainConditions(now, c)
		d.addClaimTrouble(now, c.Trouble)
		absent = absenteesOf(now, d.census.all)
		c.Queue, wrongClock = d.placeInMempool(now, id), n.Late() || n.Early()
	})
	if err != nil {
		return nil, err
	}
	if d.networkReady() {
		absent.addTo(c, d.net, d.cfg.Neighbours)
	}
	if wrongClock {
		c.Clock = d.measureClockSkew().String()
	}
	return c, nil
}

func (b nodeBackend) minerConditions() stall.Miner {
	s, stratum, asked := b.MiningStatus(), b.StratumStatus(), chain.Time(b.d.templateServed.Load())
	m := stall.Miner{On: s.On, Rate: s.Hashrate, Limit: s.Limit, Paused: s.Why, NoPayee: s.Pay == nil}
	hasWorkers, hasServed := stratum != nil && stratum.Connections > 0, asked != 0 && b.d.now()-asked < templateUsage
	m.External = hasWorkers || hasServed || b.d.generating.Load() > 0
	if s.Why != "" { // the average still includes the time before the pause
		m.Rate = 0
	}
	return m
}

// addChainConditions runs in the event loop.
func (d *Daemon) addChainConditions(now chain.Time, c *stall.Conditions) {
	tip := d.loop.node.Best()
	c.Height, c.Idle = tip.Height, (now - d.progress.tipSince).Seconds()
	c.Outvoted = d.isOutvoted()
	c.BlockWork, _ = new(big.Float).SetInt(chain.NextBits(d.p, tip).Work().Big()).Float64()
	if tip.Height >= 2 { // block 1 may be mined years after the genesis block
		c.LastGap = int64(tip.Gap)
	}
	if since := d.progress.syncSince; since != 0 {
		c.SyncTime = (now - since).Seconds()
	}
}

// unconnectedPeerTrouble returns why the peers that the user has named are not connected.
func (d *Daemon) unconnectedPeerTrouble() map[string]stall.Trouble {
	all := map[string]stall.Trouble{}
	if !d.networkReady() {
		return all
	}
	for _, w := range d.net.PersistentPeers() {
		t := stall.Trouble{Address: w.Addr, Refusal: w.Unreached, NoPeer: w.NoPeer, Refused: w.Refused}
		switch {
		case w.Connected:
			continue
		case errors.Is(w.Trouble, p2p.ErrOtherNetwork):
			t.OtherNetwork = true
		case errors.Is(w.Trouble, p2p.ErrClock):
			t.FarClock = true
		case w.Trouble != nil:
			t.Refusal = w.Trouble.Error()
		case w.Why != "":
			t.Refusal = "banned, because it broke the rules: " + w.Why
		}
		all[peerName(cmp.Or(w.Peer, node.Peer(w.Addr)))] = t
	}
	return all
}

// addClaimTrouble adds the nodes whose last claim is not on our tip. It runs in the event loop.
func (d *Daemon) addClaimTrouble(now chain.Time, all map[string]stall.Trouble) {
	n := d.loop.node
	for _, claim := range n.Claims() {
		lag, gaining := d.progress.lagOf(now, &claim)
		invalid := describeInvalid(n.InvalidBranchOf(claim.Peer))
		if lag.Seconds() == 0 && invalid == nil {
			continue
		}
		name := peerName(claim.Peer)
		t := all[name]
		t.Lag, t.Gaining, t.Offset, t.Invalid = lag.Seconds(), gaining, claim.Ahead.Seconds(), invalid
		t.Heavier = claim.Work.Cmp(n.Best().Work) > 0
		all[name] = t
	}
}

// placeInMempool returns nil if the mempool does not contain the payment. It runs in the event loop.
func (d *Daemon) placeInMempool(now chain.Time, id chain.Hash) *stall.Queue {
	n := d.loop.node
	e, ok := n.Mempool().Get(id)
	if !ok {
		return nil
	}
	ahead := -e.Tx.Size()
	for rate, size := range n.Mempool().BytesByRate() {
		if rate >= e.Ancestors.Rate() {
			ahead += size
		}
	}
	return &stall.Queue{
		Ahead: float64(max(ahead, 0)) / float64(d.p.MaxBlock), Passed: d.progress.blocksSince(e.Time), Waited: (now - e.Time).Seconds(),
	}
}

func describeInvalid(b *node.InvalidBlock) *stall.Invalid {
	if b == nil {
		return nil
	}
	bad := &stall.Invalid{Block: b.ID, Height: b.Height, ByUser: errors.Is(b.Why, node.ErrRuledOut)}
	if b.Why != nil && !bad.ByUser {
		bad.Rule = b.Why.Error()
	}
	return bad
}

// WhyInvalid implements rpc.Diagnoser.
func (b nodeBackend) WhyInvalid(id chain.Hash) string {
	bad := describeInvalid(read(b.d, func(n *node.Node) *node.InvalidBlock { return n.FirstInvalid(id) }))
	switch {
	case bad == nil || bad.ByUser:
		return ""
	case bad.Block != id:
		return "it is on a branch whose " + bad.String()
	}
	return bad.String()
}

// invalidBranchWarnings returns a warning for each counted peer that follows a branch that breaks a rule.
func (d *Daemon) invalidBranchWarnings() (list []string) {
	_ = d.loop.callReadOnly(d.life, func(chain.Time) {
		for _, p := range d.census.all.Counted() {
			if bad := describeInvalid(d.loop.node.InvalidBranchOf(p)); bad != nil && !bad.ByUser {
				list = append(list, fmt.Sprintf("the peer %s follows a branch whose %s: compare the network files", peerName(p), bad))
			}
		}
	})
	return list
}

// watchProgress observes the chain and the peers, and logs a block that has broken a rule since the last call. Of
// several such blocks, it logs only the last, so that peers cannot flood the log.
func (d *Daemon) watchProgress(logged *chain.Hash) {
	var bad *node.InvalidBlock
	mining := d.miner.Status()
	_ = d.loop.callReadOnly(d.life, func(now chain.Time) {
		d.progress.observe(now, d.loop.node)
		d.progress.observeSettings(now, settings{d.networkDisabled.Load(), mining.On, uint64(mining.Cap)})
		bad = d.loop.node.LastInvalid()
	})
	if bad != nil && bad.ID != *logged {
		*logged = bad.ID
		d.log.Warn("a block breaks a rule, so this node rejects its branch; if peers follow it, compare the network files",
			"height", bad.Height, "id", bad.ID.Short(), "rule", bad.Why)
	}
}
