package daemon

import (
	"encoding/binary"
	"errors"
	"math/big"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	dto "github.com/prometheus/client_model/go"

	"cairn/chain"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

// counters contains the metrics that count events. Metrics that describe the node's current state are in gauges.
type counters struct {
	registry  *prometheus.Registry // each node has its own registry, because a process may run several nodes
	verdicts  *prometheus.CounterVec
	checks    *prometheus.HistogramVec
	commits   prometheus.Histogram
	travel    prometheus.Histogram
	interval  prometheus.Histogram
	agreement *prometheus.HistogramVec
	reorgs    prometheus.Histogram
	pool      *prometheus.CounterVec
	last      rpc.BlockEvent // block that was connected most recently; owned by publishEvents
}

var (
	brief = prometheus.ExponentialBuckets(0.0001, 2, 16) // buckets from 0.1 ms to 3.3 s
	long  = prometheus.ExponentialBuckets(0.01, 2, 16)   // buckets from 10 ms to 5.5 minutes
)

func newCounters() *counters {
	m := &counters{
		registry: prometheus.NewRegistry(),
		verdicts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "cairn_verdicts_total",
			Help: "Verdicts on gossip: accepted, ignored (no peer's fault) or rejected (the sender's fault).",
		},
			[]string{"what", "verdict", "reason"}),
		checks: histogram("cairn_validation_seconds", "Checks that need no context: signatures, sizes, proof of work.", brief, "what"),
		commits: histogram("cairn_commit_seconds", "Time to write a change of the best chain to disk durably.",
			brief).WithLabelValues().(prometheus.Histogram),
		travel: histogram("cairn_block_propagation_seconds", "From the time in a block's header, "+
			"which has a resolution of one second, until gossip delivered the block.", long).WithLabelValues().(prometheus.Histogram),
		interval: histogram("cairn_block_interval_seconds",
			"Difference between the header times of a block of the best chain and its parent.", long).WithLabelValues().(prometheus.Histogram),
		agreement: histogram("cairn_agreement_seconds",
			"From the arrival of a block until all counted nodes, or more than half of them, have it.",
			long, "who"),
		reorgs: histogram("cairn_reorganisation_depth_blocks", "Blocks undone by each reorganisation.",
			[]float64{1, 2, 3, 4, 6, 10, 20, 50, 100, 288}).WithLabelValues().(prometheus.Histogram),
		pool: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "cairn_mempool_changes_total",
			Help: "Transactions that entered or left the mempool.",
		}, []string{"reason"}),
	}
	m.registry.MustRegister(
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		m.verdicts, m.checks, m.commits, m.travel, m.interval, m.agreement, m.reorgs, m.pool,
	)
	for _, who := range []string{"all", "quorum"} {
		m.agreement.WithLabelValues(who)
	}
	return m
}

func histogram(name, help string, buckets []float64, labels ...string) *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
}

// Metrics returns the node's metrics for Prometheus.
func (d *Daemon) Metrics() prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := d.counters.registry.Gather()
		for _, f := range families {
			if name, odd := odd[f.GetName()]; odd {
				f.Name = &name
			}
		}
		return families, err
	})
}

// odd contains the names of libp2p metrics that violate Prometheus' naming rules. Each is replaced by a name that
// follows the rules.
var odd = map[string]string{
	"libp2p_eventbus_subscriber_event_queued": "libp2p_eventbus_subscriber_event_queued_total",
	"libp2p_eventbus_subscribers_total":       "libp2p_eventbus_subscribers",
	"libp2p_identify_addrs_count":             "libp2p_identify_addrs",
	"libp2p_identify_protocols_count":         "libp2p_identify_protocols",
}

// countEvents adds published events to the metrics.
func (m *counters) countEvents(events []rpc.Event) {
	for _, e := range events {
		switch v := e.Value.(type) {
		case rpc.ReorgEvent:
			m.reorgs.Observe(float64(v.Depth))
		case rpc.TxEvent:
			m.pool.WithLabelValues(v.Reason).Inc()
		case rpc.BlockEvent:
			if e.Name != rpc.EventConnected {
				continue
			}
			if v.Prev == m.last.ID && v.Height > 1 { // ignore the interval after the genesis block, because it can last for years
				m.interval.Observe(float64(v.Time - m.last.Time))
			}
			m.last = v
		}
	}
}

// recordAdoptionTime records how long it took until more than half of the nodes, or all of them, had adopted a block.
// The time starts when the block arrived at this node, and is given in milliseconds.
func (m *counters) recordAdoptionTime(quorum bool, after chain.Time) {
	m.agreement.WithLabelValues(map[bool]string{true: "quorum", false: "all"}[quorum]).Observe(float64(after) / 1000)
}

// recordCheckTime records the duration of n checks that began together at the given time. Each gets an equal share.
func (m *counters) recordCheckTime(what string, since time.Time, n int) {
	checks, seconds := m.checks.WithLabelValues(what), time.Since(since).Seconds()
	for range n {
		checks.Observe(seconds / float64(n))
	}
}

// countVerdict counts the verdict on a gossip message, and returns it.
func (m *counters) countVerdict(what string, out node.Outcome) node.Verdict {
	m.verdicts.WithLabelValues(what, verdictNames[out.Verdict], reasonOf(out.Why)).Inc()
	return out.Verdict
}

var verdictNames = map[node.Verdict]string{node.Accept: "accept", node.Ignore: "ignore", node.Reject: "reject"}

var reasonNames = map[error]string{
	node.ErrKnown: "known", node.ErrOrphan: "orphan", node.ErrFuture: "future", node.ErrFull: "full",
	node.ErrWeak: "weak", node.ErrClockBehind: "clock", node.ErrClockAhead: "clock", node.ErrSyncing: "joins",
}

// reasonOf returns the label that stands for an error in the metrics. The set of labels is fixed, so that peers
// cannot make the node create new ones.
func reasonOf(err error) string {
	if err == nil {
		return "none"
	}
	if kind := chain.KindOf(err); kind != "" {
		return string(kind)
	}
	for reason, name := range reasonNames {
		if errors.Is(err, reason) {
			return name
		}
	}
	return "other"
}

// timed is a Store that measures how long commits take.
type timed struct {
	Store
	commits prometheus.Histogram
}

// Commit implements node.Store.
func (t timed) Commit(steps ...node.Step) error {
	defer func(since time.Time) { t.commits.Observe(time.Since(since).Seconds()) }(time.Now())
	return t.Store.Commit(steps...)
}

// gauges provides the metrics that describe the node's current state. They are computed whenever Prometheus requests
// them.
type gauges struct{ d *Daemon }

// Describe implements prometheus.Collector. It describes no metrics, because their names and labels vary.
func (g gauges) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (g gauges) Collect(out chan<- prometheus.Metric) {
	tell := teller(func(kind prometheus.ValueType, name, help string, v float64, labels ...string) {
		var names, values []string
		for i := 0; i < len(labels); i += 2 {
			names, values = append(names, labels[i]), append(values, labels[i+1])
		}
		out <- prometheus.MustNewConstMetric(prometheus.NewDesc("cairn_"+name, help, names, nil), kind, v, values...)
	})
	if g.d.waitForNetwork() {
		g.emitChain(tell)
		g.emitBlockAtEachMinute(tell)
		g.emitPeers(tell)
		g.emitTraffic(tell)
		g.emitFinality(tell)
	}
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

func (g gauges) emitChain(tell teller) {
	var best chain.State
	var tips map[string]int
	var headers, blocks, txs, waiting, poolBytes uint64
	var fees chain.Amount
	var stale int
	var rate float64
	_ = g.d.loop.callReadOnly(g.d.life, func(chain.Time) {
		n := g.d.loop.node
		best, headers = n.Best(), n.Best().Height
		if ahead, yes := n.Syncing(); yes {
			headers = max(headers, ahead)
		}
		blocks, txs = n.Connected()
		tips, stale = branchesOf(n)
		rate = hashRate(n)
		waiting, poolBytes, fees = uint64(n.Mempool().Len()), uint64(n.Mempool().Bytes()), n.Mempool().Fees()
	})
	tell.gauge("chain_info", "Always 1. The genesis block's id tells networks apart.", 1, "genesis", g.d.p.GenesisID().String())
	tell.gauge("chain_height", "Height of the best chain.", float64(best.Height))
	tell.gauge("chain_headers_height",
		"Height of the branch with the most work, including branches of which only the headers are known.", float64(headers))
	tell.counter("chain_connected_blocks_total", "Blocks connected to the tip since the start.", float64(blocks))
	tell.counter("chain_connected_transactions_total", "Transactions in connected blocks, without coinbases.", float64(txs))
	tell.gauge("chain_work_hashes", "Work of the best chain: the expected number of hashes.", float(best.Work.Big()))
	tell.gauge("chain_difficulty", "Difficulty of the tip, relative to Bitcoin's minimum.", rpc.Difficulty(best.Bits))
	tell.gauge("chain_tip_timestamp_seconds", "Time in the tip's header, since 1970.", float64(best.Time))
	tell.gauge("chain_spacing_seconds", "Target time between blocks.", float64(g.d.p.Spacing))
	tell.gauge("network_hashes_per_second", "Estimated hash rate of all miners, from the last 120 blocks.", rate)
	for _, status := range []string{"active", "complete", "headed", "condemned"} {
		tell.gauge("chain_tips", "Ends of branches: of the best chain (active), with all bodies (complete), "+
			"with headers only (headed) and invalid (condemned).", float64(tips[status]), "status", status)
	}
	tell.gauge("chain_stale_blocks", "Stale blocks at the last thousand heights.", float64(stale))
	tell.gauge("chain_stale_ratio", "Stale blocks as a share of all blocks at the last thousand heights.",
		float64(stale)/max(1, float64(stale)+float64(min(best.Height, staleWindow))))
	tell.gauge("mempool_transactions", "Unconfirmed transactions in the mempool.", float64(waiting))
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
func (g gauges) emitBlockAtEachMinute(tell teller) {
	found := map[int64]chain.Hash{}
	_ = g.d.loop.callReadOnly(g.d.life, func(now chain.Time) {
		n := g.d.loop.node
		minute, id := n.Wall(now).Seconds()/60, n.Best().ID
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
func hashRate(n *node.Node) float64 {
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
func branchesOf(n *node.Node) (tips map[string]int, stale int) {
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

func (g gauges) emitPeers(tell teller) {
	way := map[string]int{}
	for _, p := range g.d.net.Peers() {
		way[map[bool]string{true: "in", false: "out"}[p.Inbound]]++
	}
	for _, direction := range []string{"in", "out"} {
		tell.gauge("peers", "Connected peers, by direction of the connection.", float64(way[direction]), "direction", direction)
	}
	behind := float64(read(g.d, (*node.Node).Behind)) / 1000
	tell.gauge("clock_behind_seconds", "How far the clock is behind those of most peers; negative if it is ahead.", behind)
	counted := g.d.census.countedPeers()
	tell.gauge("nodes_counted", "Nodes counted for all and quorum: this one, "+
		"connected or vanished peers that have claimed a tip, and persistent peers.", float64(1+len(counted)))
	stances, lowest := g.countPeersByTipPosition(counted)
	for _, s := range []string{"same", "behind", "ahead", "fork", "unknown"} {
		tell.gauge("peer_tips", "Tips of the counted peers, relative to ours.", float64(stances[s]), "stance", s)
	}
	tell.gauge("agreed_height", "Height up to which every counted node has our best chain; 0 while the tip of one is unknown.",
		float64(lowest))
}

// countPeersByTipPosition counts the peers by the position of their tip: equal to ours, behind it, ahead of it, on
// another branch, or unknown. It also returns the height up to which the chains of all these nodes are the same.
func (g gauges) countPeersByTipPosition(counted []node.Peer) (stances map[string]int, agreed uint64) {
	stances = map[string]int{}
	_ = g.d.loop.callReadOnly(g.d.life, func(now chain.Time) {
		n := g.d.loop.node
		best, tips, known := n.Best(), recentTips(n.Claims(), now), map[chain.Hash]uint64{}
		agreed = best.Height
		for _, who := range counted {
			shared := sharedHeight(n, best, tips[who], known)
			if shared == 0 && descendsFrom(n, tips[who], best) { // the tip is further ahead than sharedHeight searches
				shared = best.Height
			}
			agreed = min(agreed, shared)
			stances[stance(n, best, tips[who], shared)]++
		}
	})
	return stances, agreed
}

func descendsFrom(n *node.Node, tip chain.Hash, ancestor chain.State) bool {
	id, ok := n.Ancestor(tip, ancestor.Height)
	return ok && id == ancestor.ID
}

func stance(n *node.Node, best chain.State, tip chain.Hash, shared uint64) string {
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

func (g gauges) emitTraffic(tell teller) {
	for name, t := range g.d.net.ByProtocol() {
		tell.counter("network_bytes_total", "Bytes in streams, by protocol.", float64(t.In), "protocol", name, "direction", "in")
		tell.counter("network_bytes_total", "Bytes in streams, by protocol.", float64(t.Out), "protocol", name, "direction", "out")
	}
	for topic, t := range g.d.net.ByTopic() {
		tell.counter("gossip_bytes_total", "Payload of gossip messages, including duplicates.", float64(t.In), "topic", topic, "direction", "in")
		tell.counter("gossip_bytes_total", "Payload of gossip messages, including duplicates.", float64(t.Out),
			"topic", topic, "direction", "out")
	}
}

func (g gauges) emitMining(tell teller) {
	s := g.d.miner.Status()
	tell.gauge("miner_hashes_per_second", "Recent hash rate of the built-in miner.", s.HashRate)
	tell.counter("miner_hashes_total", "Hashes computed by the built-in miner.", float64(s.Hashes))
	tell.counter("miner_blocks_total", "Blocks found by the built-in miner.", float64(s.Blocks), "outcome", "taken")
	tell.counter("miner_blocks_total", "Blocks found by the built-in miner.", float64(s.Stale), "outcome", "late")
	for i, r := range s.Rates {
		tell.gauge("miner_thread_hashes_per_second", "Recent hash rate of each thread of the built-in miner.", r, "thread", strconv.Itoa(i))
	}
	if status := nodeBackend(g).StratumStatus(); status != nil {
		g.emitStratum(tell, *status)
	}
}

// emitStratum emits the totals for all Stratum miners. There are no separate metrics for each miner, because miners
// choose their own names, and could therefore create any number of labels.
func (g gauges) emitStratum(tell teller, s rpc.StratumStatus) {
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

// due is implemented by stores that write the index entries of a block some time after the block itself.
type due interface{ Due() store.FlushStats }

// sized is implemented by stores that are on disk.
type sized interface{ Stats() store.Stats }

func (g gauges) emitDisk(tell teller) {
	if s, ok := g.d.unwrappedStore().(due); ok {
		g.emitUnflushed(tell, s.Due())
	}
	disk, ok := g.d.unwrappedStore().(sized)
	if !ok {
		return
	}
	s := disk.Stats()
	tell.gauge("store_bytes", "Size on disk.", float64(s.TreeBytes), "part", "tree")
	tell.gauge("store_bytes", "Size on disk.", float64(s.LogBytes), "part", "log")
	for level, n := range s.Tables {
		tell.gauge("store_tables", "Files of the database's LSM tree.", float64(n), "level", strconv.Itoa(level))
	}
	const unused = "Always 0: the database has no read cache of its own."
	for _, cache := range []string{"block", "index"} { // dashboards may still query these
		tell.counter("store_cache_hits_total", unused, 0, "cache", cache)
		tell.counter("store_cache_misses_total", unused, 0, "cache", cache)
		tell.gauge("store_cache_bytes", unused, 0, "cache", cache)
	}
}

func (g gauges) emitUnflushed(tell teller, s store.FlushStats) {
	tell.gauge("store_due_blocks", "Blocks whose index entries are not on disk yet; after a crash they are rebuilt.", float64(s.Blocks))
	tell.gauge("store_due_bytes", "Memory used by the index entries that are not on disk yet.", float64(s.Bytes))
	tell.counter("store_flushes_total", "Writes of index entries to disk, successful and failed.", float64(s.Flushes), "outcome", "written")
	tell.counter("store_flushes_total", "Writes of index entries to disk, successful and failed.", float64(s.Failures), "outcome", "failed")
	tell.counter("store_flush_seconds_total", "Time spent on writing index entries to disk.", s.Took.Seconds())
}
