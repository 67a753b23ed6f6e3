package metrics

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	dto "github.com/prometheus/client_model/go"

	"cairn/chain"
	"cairn/node"
	"cairn/rpc"
)

// Counters contains the metrics that count events. Metrics that describe the node's current state are in Gauges.
type Counters struct {
	registry     *prometheus.Registry // each node has its own registry, because a process may run several nodes
	dispositions *prometheus.CounterVec
	checks       *prometheus.HistogramVec
	commits      prometheus.Histogram
	travel       prometheus.Histogram
	interval     prometheus.Histogram
	agreement    *prometheus.HistogramVec
	reorgs       prometheus.Histogram
	pool         *prometheus.CounterVec
	last         rpc.BlockEvent // block that was connected most recently; only CountEvents uses it
}

var (
	brief = prometheus.ExponentialBuckets(0.0001, 2, 16) // buckets from 0.1 ms to 3.3 s
	long  = prometheus.ExponentialBuckets(0.01, 2, 16)   // buckets from 10 ms to 5.5 minutes
)

// New returns counters with a registry of their own.
func New() *Counters {
	m := &Counters{
		registry: prometheus.NewRegistry(),
		dispositions: prometheus.NewCounterVec(prometheus.CounterOpts{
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
		m.dispositions, m.checks, m.commits, m.travel, m.interval, m.agreement, m.reorgs, m.pool,
	)
	for _, who := range []string{"all", "quorum"} {
		m.agreement.WithLabelValues(who)
	}
	return m
}

func histogram(name, help string, buckets []float64, labels ...string) *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
}

// Gatherer returns the node's metrics for Prometheus.
func (c *Counters) Gatherer() prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := c.registry.Gather()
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

// CountEvents adds published events to the metrics. It must not be called concurrently.
func (c *Counters) CountEvents(events []rpc.Event) {
	for _, e := range events {
		switch v := e.Value.(type) {
		case rpc.ReorgEvent:
			c.reorgs.Observe(float64(v.Depth))
		case rpc.TxEvent:
			c.pool.WithLabelValues(v.Reason).Inc()
		case rpc.BlockEvent:
			if e.Name != rpc.EventConnected {
				continue
			}
			if v.Prev == c.last.ID && v.Height > 1 { // ignore the interval after the genesis block, because it can last for years
				c.interval.Observe(float64(v.Time - c.last.Time))
			}
			c.last = v
		}
	}
}

// RecordAdoptionTime records how long it took until more than half of the nodes, or all of them, had adopted a block.
// The time starts when the block arrived at this node, and is given in milliseconds.
func (c *Counters) RecordAdoptionTime(quorum bool, after chain.Time) {
	c.agreement.WithLabelValues(map[bool]string{true: "quorum", false: "all"}[quorum]).Observe(float64(after) / 1000)
}

// Registerer returns the registry, for further metrics.
func (c *Counters) Registerer() prometheus.Registerer { return c.registry }

// RecordCommit records the duration of a commit that has just ended.
func (c *Counters) RecordCommit(began time.Time) { c.commits.Observe(time.Since(began).Seconds()) }

// RecordPropagation records how long after its timestamp gossip has delivered a block.
func (c *Counters) RecordPropagation(after time.Duration) { c.travel.Observe(max(0, after.Seconds())) }

// RecordCheckTime records the duration of n checks that began together at the given time. Each gets an equal share.
func (c *Counters) RecordCheckTime(what string, since time.Time, n int) {
	checks, seconds := c.checks.WithLabelValues(what), time.Since(since).Seconds()
	for range n {
		checks.Observe(seconds / float64(n))
	}
}

// CountDisposition counts the disposition of a gossip message, and returns it.
func (c *Counters) CountDisposition(what string, out node.Outcome) node.Disposition {
	c.dispositions.WithLabelValues(what, dispositionNames[out.Disposition], reasonOf(out.Why)).Inc()
	return out.Disposition
}

var dispositionNames = map[node.Disposition]string{node.Accept: "accept", node.Ignore: "ignore", node.Reject: "reject"}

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
