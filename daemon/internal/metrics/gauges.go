package metrics

import (
	"encoding/binary"
	"math/big"
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/stall"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/ownblocks"
	"cairn/daemon/internal/timeline"
	"cairn/miner"
	"cairn/node"
	"cairn/node/finality"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// Gauges provides the metrics that describe the node's current state. They are computed whenever Prometheus requests
// them.
type Gauges struct {
	Params  *chain.Params
	Loop    *eventloop.Loop
	Network *p2p.Network
	Stall   func() *stall.Cause                        // returns nil unless the node is held up
	Store   interface{ FlushStats() store.FlushStats } // may also be a Sizer
	Miner   func() miner.Status
	Own     func() ownblocks.Summary
	Stratum func() *rpc.StratumStatus   // returns nil if there is no Stratum server
	Counted func() ([]node.Peer, error) // returns the peers that count towards agreement
}

// Describe implements prometheus.Collector. It describes no metrics, because their names and labels vary.
func (g Gauges) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector. Once the node has stopped, it omits the metrics that need the event loop.
func (g Gauges) Collect(out chan<- prometheus.Metric) {
	tell := teller(func(kind prometheus.ValueType, name, help string, v float64, labels ...string) {
		var names, values []string
		for i := 0; i < len(labels); i += 2 {
			names, values = append(names, labels[i]), append(values, labels[i+1])
		}
		out <- prometheus.MustNewConstMetric(prometheus.NewDesc("cairn_"+name, help, names, nil), kind, v, values...)
	})
	g.emitChain(tell)
	g.emitBlockAtEachMinute(tell)
	g.emitStall(tell)
	g.emitPeers(tell)
	g.emitTraffic(tell)
	g.emitFinality(tell)
	g.emitMining(tell)
	g.emitDisk(tell)
}

// A teller passes a metric to Prometheus. labels contains the name of each label, followed by its value.
type teller func(kind prometheus.ValueType, name, help string, v float64, labels ...string)

func (t teller) gauge(name, help string, v float64, labels ...string) {
	t(prometheus.GaugeValue, name, help, v, labels...)
}

func (t teller) counter(name, help string, v float64, labels ...string) {
	t(prometheus.CounterValue, name, help, v, labels...)
}

func (g Gauges) emitChain(tell teller) {
	var best chain.State
	var tips map[string]int
	var headers, blocks, txs, waiting, poolBytes uint64
	var fees chain.Amount
	var stale int
	var rate float64
	err := g.Loop.Look(func(v eventloop.View) {
		n := v.Chain()
		best, headers = n.Best(), n.Best().Height
		if ahead, yes := n.Syncing(); yes {
			headers = max(headers, ahead)
		}
		blocks, txs = n.Connected()
		tips, stale = branchesOf(n)
		rate = hashRate(n)
		waiting, poolBytes, fees = uint64(v.Pool().Len()), uint64(v.Pool().Bytes()), v.Pool().Fees()
	})
	if err != nil {
		return
	}
	tell.gauge("chain_info", "Always 1. The genesis block's id tells networks apart.", 1, "genesis", g.Params.GenesisID().String())
	tell.gauge("chain_height", "Height of the best chain.", float64(best.Height))
	tell.gauge("chain_headers_height",
		"Height of the branch with the most work, including branches of which only the headers are known.", float64(headers))
	tell.counter("chain_connected_blocks_total", "Blocks connected to the tip since the start.", float64(blocks))
	tell.counter("chain_connected_transactions_total", "Transactions in connected blocks, without coinbases.", float64(txs))
	tell.gauge("chain_work_hashes", "Work of the best chain: the expected number of hashes.", float(best.Work.Big()))
	tell.gauge("chain_difficulty", "Difficulty of the tip, relative to Bitcoin's minimum.", rpc.Difficulty(best.Bits))
	tell.gauge("chain_tip_timestamp_seconds", "Time in the tip's header, since 1970.", float64(best.Time))
	tell.gauge("chain_spacing_seconds", "Target time between blocks.", float64(g.Params.Spacing))
	tell.gauge("network_hashes_per_second", "Estimated hash rate of all miners, from the last 120 blocks.", rate)
	for _, status := range []string{"active", "complete", "headed", "condemned"} {
		tell.gauge("chain_tips", "Ends of branches: of the best chain (active), with all bodies (complete), "+
			"with headers only (headed) and invalid (condemned).", float64(tips[status]), "status", status)
	}
	tell.gauge("chain_stale_blocks", "Stale blocks at the last thousand heights.", float64(stale))
	tell.gauge("chain_stale_ratio", "Stale blocks as a share of all blocks at the last thousand heights.",
		float64(stale)/max(1, float64(stale)+float64(min(best.Height, staleWindow))))
	tell.gauge("mempool_transactions", "Transactions that wait in the mempool.", float64(waiting))
	tell.gauge("mempool_bytes", "Total size of the transactions in the mempool.", float64(poolBytes))
	tell.gauge("mempool_fees_grains", "Total fees of the transactions in the mempool.", float64(fees))
}

// Limits on the blocks that emitBlockAtEachMinute reports.
const (
	landmarkMinutes = 10   // number of full minutes before now that have a landmark
	landmarkDepth   = 3    // blocks on top of a landmark, so that ordinary races have ended
	landmarkReach   = 2000 // blocks below the tip that are searched
)

// emitBlockAtEachMinute identifies the best chain's last block before each of the last full minutes. Nodes that report
// different blocks for one minute follow different branches. Neither side of a partition can see that, but Prometheus
// can. Tips would not do, because nodes are scraped at different moments.
func (g Gauges) emitBlockAtEachMinute(tell teller) {
	found := map[int64]chain.Hash{}
	_ = g.Loop.Look(func(v eventloop.View) {
		n := v.Chain()
		minute, id := n.Wall(v.Now()).Seconds()/60, n.Best().ID
		oldest := minute - landmarkMinutes + 1
		for depth := 0; depth < landmarkReach && minute >= oldest; depth++ {
			e, ok := n.Entry(id)
			if !ok {
				return
			}
			for ; minute >= oldest && int64(e.State.Time) < 60*minute; minute-- {
				if depth >= landmarkDepth {
					found[minute%60] = id
				}
			}
			id = e.Header.Prev
		}
	})
	for minute, id := range found {
		tell.gauge("chain_landmark", "Part of the id of the best chain's last block before a recent minute. It differs between branches.",
			float64(binary.LittleEndian.Uint32(id[:])), "minute", strconv.FormatInt(minute, 10))
	}
}

// hashRate estimates the total hash rate of the network, in hashes per second. It divides the work of the last
// rateWindow blocks by the time between their timestamps.
func hashRate(n eventloop.Chain) float64 {
	best := n.Best()
	// exclude the genesis block, because it can be years older than the next one
	id, ok := n.Ancestor(best.ID, max(best.Height, rateWindow+1)-rateWindow)
	first, known := n.Entry(id)
	if !ok || !known || first.State.Time >= best.Time {
		return 0
	}
	return float(best.Work.Minus(first.State.Work).Big()) / float64(best.Time-first.State.Time)
}

const rateWindow = 120 // number of blocks from which the hash rate is estimated

const staleWindow = 1000 // number of most recent heights at which stale blocks are counted

// branchesOf counts the tips of all branches, by their status. It also counts the stale blocks at the last
// staleWindow heights.
func branchesOf(n eventloop.Chain) (tips map[string]int, stale int) {
	tips = map[string]int{"active": 1}
	names := map[node.Status]string{node.Complete: "complete", node.HeaderOnly: "headed", node.Condemned: "condemned"}
	off := map[chain.Hash]bool{}
	best := n.Best()
	for _, e := range n.Leaves() {
		if e.State.ID == best.ID {
			continue
		}
		tips[names[e.Status]]++
		if e.Status == node.Condemned {
			continue
		}
		for id := e.State.ID; !off[id] && len(off) < 10*staleWindow; {
			at, ok := n.Entry(id)
			if !ok || at.State.Height+staleWindow < best.Height {
				break
			}
			if on, ok := n.Ancestor(best.ID, at.State.Height); ok && on == id {
				break
			}
			off[id], id = true, at.Header.Prev
		}
	}
	return tips, len(off)
}

func float(n *big.Int) float64 {
	f, _ := n.Float64()
	return f
}

// emitStall omits the peers that a cause names, because they could create any number of labels.
func (g Gauges) emitStall(tell teller) {
	if cause := g.Stall(); cause != nil {
		tell.gauge("stall", "1 while the node is held up, with the code of the cause; otherwise absent. A healthy network has no faults.",
			1, "code", cause.Code, "fault", strconv.FormatBool(cause.IsFault()))
	}
}

func (g Gauges) emitPeers(tell teller) {
	way := map[string]int{}
	for _, p := range g.Network.Peers() {
		way[map[bool]string{true: "in", false: "out"}[p.Inbound]]++
	}
	for _, direction := range []string{"in", "out"} {
		tell.gauge("peers", "Connected peers, by direction of the connection.", float64(way[direction]), "direction", direction)
	}
	counted, err := g.Counted()
	if err != nil {
		return
	}
	var behind float64
	var stances map[string]int
	var lowest uint64
	err = g.Loop.Look(func(v eventloop.View) {
		behind = float64(v.Chain().Behind()) / 1000
		stances, lowest = countPeersByTipPosition(v, counted)
	})
	if err != nil {
		return
	}
	tell.gauge("clock_behind_seconds", "How far the clock is behind those of most peers; negative if it is ahead.", behind)
	tell.gauge("nodes_counted", "Nodes counted for all and quorum: this one, "+
		"connected or vanished peers that have claimed a tip, and persistent peers.", float64(1+len(counted)))
	for _, s := range []string{"same", "behind", "ahead", "fork", "unknown"} {
		tell.gauge("peer_tips", "Tips of the counted peers, relative to ours.", float64(stances[s]), "stance", s)
	}
	tell.gauge("agreed_height", "Height up to which every counted node has our best chain; 0 while the tip of one is unknown.",
		float64(lowest))
}

// countPeersByTipPosition counts the peers by the position of their tip: equal to ours, behind it, ahead of it, on
// another branch, or unknown. It also returns the height up to which the chains of all these nodes are the same.
func countPeersByTipPosition(v eventloop.View, counted []node.Peer) (stances map[string]int, agreed uint64) {
	stances = map[string]int{}
	n := v.Chain()
	best, tips, known := n.Best(), timeline.RecentTips(n.Claims(), v.Now()), map[chain.Hash]uint64{}
	agreed = best.Height
	for _, who := range counted {
		shared := converge.SharedHeight(n, best, tips[who], known)
		agreed = min(agreed, shared)
		stances[stance(n, best, tips[who], shared)]++
	}
	return stances, agreed
}

func stance(n eventloop.Chain, best chain.State, tip chain.Hash, shared uint64) string {
	e, known := n.Entry(tip)
	switch {
	case !known:
		return "unknown"
	case tip == best.ID:
		return "same"
	case shared == e.State.Height:
		return "behind"
	case shared == best.Height:
		return "ahead"
	}
	return "fork"
}

func (g Gauges) emitTraffic(tell teller) {
	for name, t := range g.Network.ByProtocol() {
		tell.counter("network_bytes_total", "Bytes in streams, by protocol.", float64(t.In), "protocol", name, "direction", "in")
		tell.counter("network_bytes_total", "Bytes in streams, by protocol.", float64(t.Out), "protocol", name, "direction", "out")
	}
	for topic, t := range g.Network.ByTopic() {
		tell.counter("gossip_bytes_total", "Payload of gossip messages, including duplicates.", float64(t.In), "topic", topic, "direction", "in")
		tell.counter("gossip_bytes_total", "Payload of gossip messages, including duplicates.", float64(t.Out),
			"topic", topic, "direction", "out")
	}
}

func (g Gauges) emitMining(tell teller) {
	s := g.Miner()
	tell.gauge("miner_hashes_per_second", "Recent hash rate of the built-in miner.", s.Current)
	tell.counter("miner_hashes_total", "Hashes computed by the built-in miner.", float64(s.Hashes))
	tell.counter("miner_blocks_total", "Blocks found by the built-in miner.", float64(s.Blocks), "outcome", "taken")
	tell.counter("miner_blocks_total", "Blocks found by the built-in miner.", float64(s.Dropped), "outcome", "late")
	own := g.Own() // no counters, because a reorganisation lowers one of the two
	const ownHelp = "Blocks that this node has made since its start, from all sources, by their present state."
	tell.gauge("own_blocks", ownHelp, float64(own.OnChain.Total()), "state", "on_chain")
	tell.gauge("own_blocks", ownHelp, float64(own.Stale.Total()), "state", "stale")
	for i, r := range s.Rates {
		tell.gauge("miner_thread_hashes_per_second", "Recent hash rate of each thread of the built-in miner.", r, "thread", strconv.Itoa(i))
	}
	if status := g.Stratum(); status != nil {
		g.emitStratum(tell, *status)
	}
}

// emitStratum emits the totals for all Stratum miners. There are no separate metrics for each miner, because miners
// choose their own names, and could therefore create any number of labels.
func (g Gauges) emitStratum(tell teller, s rpc.StratumStatus) {
	tell.gauge("stratum_connections", "Open connections of Stratum miners.", float64(s.Connections))
	tell.gauge("stratum_hashes_per_second", "Total hash rate of the Stratum miners, estimated from their shares.", float64(s.Hashrate))
	const blocks, shares = "Blocks found by Stratum miners.", "Shares sent by Stratum miners."
	tell.counter("stratum_blocks_total", blocks, float64(s.Found), "outcome", "taken")
	tell.counter("stratum_blocks_total", blocks, float64(s.Lost), "outcome", "late")
	tell.counter("stratum_shares_total", shares, float64(s.Shares.Accepted), "outcome", "accepted")
	tell.counter("stratum_shares_total", shares, float64(s.Shares.Stale), "outcome", "stale")
	tell.counter("stratum_shares_total", shares, float64(s.Shares.Duplicate), "outcome", "duplicate")
	tell.counter("stratum_shares_total", shares, float64(s.Shares.Low), "outcome", "low")
	tell.counter("stratum_shares_total", shares, float64(s.Shares.Invalid), "outcome", "invalid")
}

// Sizer is implemented by stores that are on disk.
type Sizer interface{ Stats() store.Stats }

var _ Sizer = (*store.Badger)(nil)

func (g Gauges) emitDisk(tell teller) {
	g.emitUnflushed(tell, g.Store.FlushStats())
	disk, ok := g.Store.(Sizer)
	if !ok {
		return
	}
	s := disk.Stats()
	tell.gauge("store_bytes", "Size on disk.", float64(s.TreeBytes), "part", "tree")
	tell.gauge("store_bytes", "Size on disk.", float64(s.LogBytes), "part", "log")
	for level, n := range s.Tables {
		tell.gauge("store_tables", "Files of the database's LSM tree.", float64(n), "level", strconv.Itoa(level))
	}
}

func (g Gauges) emitUnflushed(tell teller, s store.FlushStats) {
	tell.gauge("store_due_blocks", "Blocks whose index entries are not on disk yet; after a crash they are rebuilt.", float64(s.Blocks))
	tell.gauge("store_due_bytes", "Memory used by the index entries that are not on disk yet.", float64(s.Bytes))
	tell.counter("store_flushes_total", "Writes of index entries to disk, successful and failed.", float64(s.Flushes), "outcome", "written")
	tell.counter("store_flushes_total", "Writes of index entries to disk, successful and failed.", float64(s.Failures), "outcome", "failed")
	tell.counter("store_flush_seconds_total", "Time spent on writing index entries to disk.", s.Took.Seconds())
}

func (g Gauges) emitFinality(tell teller) {
	var s *finality.Status
	var height uint64
	err := g.Loop.Look(func(v eventloop.View) { s, height = v.Finality(), v.Chain().Final().Height })
	if err != nil || s == nil {
		return
	}
	votes, flag := 0, map[bool]float64{true: 1}
	if s.Votes != nil {
		votes = len(s.Votes.Voters)
	}
	tell.gauge("finality_height", "Height up to which the best chain is final.", float64(height))
	tell.gauge("finality_votes", "Votes for the latest proposal.", float64(votes))
	tell.gauge("finality_quorum", "Votes that a proposal needs.", float64(s.Quorum))
	tell.gauge("finality_stalled", "1 while no more blocks become final, otherwise 0.", flag[s.Stall != ""])
	tell.gauge("finality_halted", "1 once two conflicting blocks are final, otherwise 0.", flag[s.Rival != nil])
	tell.gauge("finality_convicted", "Validators against which the node has evidence.", float64(len(s.Convicted)))
	tell.gauge("finality_epoch_seconds", "Time for one round of votes.", float64(g.Params.Validators.Epoch)/1000)
	for _, name := range s.Validators {
		absent := slices.ContainsFunc(s.Absent, func(a finality.Absence) bool { return a.Validator == name })
		tell.gauge("finality_absent", "1 while the validator's votes do not reach this node, otherwise 0.", flag[absent], "validator", name)
	}
}
