package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
)

// lossTask is something that a network must achieve although messages are lost.
type lossTask struct {
	name     string
	events   func(nodes []string) string // the scenario without nodes, links and losses
	lossFrom string                      // time at which the loss begins
	seconds  func(*play) []float64       // how long the task took, each time that it occurred; +Inf if it was not achieved
	limits   [2]float64                  // by which factor the median may exceed the ideal: up to 50 % loss, and above
}

var lossTasks = []lossTask{
	{"split", splitEvents, "70s", sameTipAfter, [2]float64{3, 10}},
	{"joiner", joinerEvents, "1399s", joinedAfter, [2]float64{3, 10}},
	{"payment", paymentEvents, "0s", sixDeepAfter, [2]float64{1.5, 3}},
}

func splitEvents(nodes []string) string {
	half := len(nodes) / 2
	return fmt.Sprintf("until 250s\nat 10s cut %s | %s\nat 70s heal\n", strings.Join(nodes[:half], " "), strings.Join(nodes[half:], " "))
}

func joinerEvents(nodes []string) string {
	return fmt.Sprintf("power 100%s\nuntil 1520s\nat 1400s start %s\n", strings.Repeat(" 0", len(nodes)-1), nodes[len(nodes)-1])
}

// paymentEvents lets a node pay that does not mine, so that each payment must cross a link.
func paymentEvents(nodes []string) string {
	return fmt.Sprintf("power 0%s\nuntil 300s\nevery 31s from 40s until 170s node1 pays node2 5\n", strings.Repeat(" 10", len(nodes)-1))
}

// measure returns the sorted times that a task takes with the seeds from 1 to the given number. Links have a delay of
// 50 ms. An ideal link sends a lost message again every 200 ms, which is modelled as a random delay with the same mean.
func (task *lossTask) measure(t testing.TB, nodes, loss, seeds int, ideal bool) (seconds []float64) {
	var names []string
	for i := range nodes {
		names = append(names, name(i))
	}
	links := fmt.Sprintf("links 50ms\nat %s lose %d%%", task.lossFrom, loss)
	if ideal {
		links = fmt.Sprintf("links exponential %dms", 50+200*loss/(100-loss))
	}
	text := fmt.Sprintf("nodes %d\n%s%s\n", nodes, task.events(names), links)
	for seed := range seeds {
		seconds = append(seconds, task.seconds(runScenario(t, text, uint64(seed+1), nil))...)
	}
	slices.Sort(seconds)
	return seconds
}

// runScenario runs a scenario to its end. If the function prepare is not nil, it is called before the run.
func runScenario(t testing.TB, text string, seed uint64, prepare func(*play)) *play {
	t.Helper()
	s := parse(t, text)
	return played(t, s, seed, func(cfg *Config) { cfg.Share, cfg.Omit, cfg.Reliable = true, true, reliable(s) }, prepare)
}

// tipChange is a change of one node's best chain. Its time is in seconds since the start of the scenario.
type tipChange struct {
	time float64
	node int
	tip  *block
}

func (p *play) seconds(unixMilli int64) float64 {
	return float64(chain.Time(unixMilli)-p.n.start-p.zero) / 1000
}

func (p *play) tipChanges() (list []tipChange) {
	for node, lines := range p.rec.lines {
		for _, l := range lines {
			if l.Kind == history.Tip && len(l.Apply) > 0 {
				list = append(list, tipChange{p.seconds(l.Time), node, p.n.world.blocks[l.Apply[len(l.Apply)-1]]})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b tipChange) int { return cmp.Compare(a.time, b.time) })
	return list
}

// secondsUntil returns how long it takes from the given time until the tips of the nodes meet a condition.
func (p *play) secondsUntil(from float64, met func(tips []*block) bool) float64 {
	tips := slices.Repeat([]*block{p.n.world.genesis}, len(p.n.hosts))
	for _, c := range p.tipChanges() {
		tips[c.node] = c.tip
		if c.time >= from && met(tips) {
			return c.time - from
		}
	}
	return math.Inf(1)
}

func sameTipAfter(p *play) []float64 {
	return []float64{p.secondsUntil(70, func(tips []*block) bool {
		return !slices.ContainsFunc(tips, func(b *block) bool { return b != tips[0] })
	})}
}

func joinedAfter(p *play) []float64 { return []float64{p.catchUpAfter(1400)} }

// catchUpAfter returns how long the last node needs for the blocks that existed at the given time.
func (p *play) catchUpAfter(start float64) float64 {
	var height uint64
	for _, c := range p.tipChanges() {
		if c.time <= start {
			height = max(height, c.tip.height())
		}
	}
	return p.secondsUntil(start, func(tips []*block) bool { return tips[len(tips)-1].height() >= height })
}

func sixDeepAfter(p *play) (seconds []float64) {
	for _, l := range p.rec.labLines {
		if l.Kind != history.Pay {
			continue
		}
		shallow := func(tip *block) bool {
			return tip.height() < 6 || !p.isTxConfirmed(tip.ancestorAt(tip.height()-5), *l.ID)
		}
		seconds = append(seconds, p.secondsUntil(p.seconds(l.Time), func(tips []*block) bool { return !slices.ContainsFunc(tips, shallow) }))
	}
	return seconds
}

// compare measures a task with loss and on ideal links, and fails if the network is too slow or never achieves it.
func (task *lossTask) compare(t testing.TB, nodes, loss, seeds int) (median, slowest, ideal float64) {
	lossy, best := task.measure(t, nodes, loss, seeds, false), task.measure(t, nodes, loss, seeds, true)
	median, slowest, ideal = lossy[len(lossy)/2], lossy[len(lossy)-1], best[len(best)/2]
	limit := task.limits[0]
	if loss > 50 {
		limit = task.limits[1]
	}
	if median > limit*ideal || math.IsInf(slowest, 1) {
		t.Errorf("%s, %d nodes, %d %% loss: median %.1f s, slowest %.1f s, ideal %.1f s", task.name, nodes, loss, median, slowest, ideal)
	}
	return median, slowest, ideal
}

// BenchmarkLoss reports how many seconds of virtual time each task takes, over 20 seeds.
func BenchmarkLoss(b *testing.B) {
	for _, task := range lossTasks {
		for _, nodes := range []int{3, 8, 20} {
			for _, loss := range []int{10, 30, 50, 70} {
				b.Run(fmt.Sprintf("%s/nodes=%d/loss=%d", task.name, nodes, loss), func(b *testing.B) {
					var median, slowest, ideal float64
					for b.Loop() {
						median, slowest, ideal = task.compare(b, nodes, loss, 20)
					}
					b.ReportMetric(median, "median-s")
					b.ReportMetric(slowest, "slowest-s")
					b.ReportMetric(ideal, "ideal-s")
					b.ReportMetric(median/ideal, "x-ideal")
				})
			}
		}
	}
}

func TestSlowdownFromMessageLossIsNearIdealRetransmission(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for _, task := range lossTasks {
		for _, loss := range []int{50, 70} {
			task.compare(t, 3, loss, 10)
		}
	}
}

func TestNodesConvergeDespiteMessageLoss(t *testing.T) {
	seeds := uint64(10)
	if testing.Short() {
		seeds = 2
	}
	for _, text := range []string{
		"nodes 3\nuntil 10m\nat 0s lose 50%\nexpect all agree",
		"nodes 3\nblocks every 15s\nuntil 10m\nat 0s lose 50%\nexpect all agree",
		"nodes 3\nuntil 10m\nat 0s lose 30%\nexpect nothing 6 deep is undone",
	} {
		for seed := range seeds {
			if r := judgedReport(t, runScenario(t, text, seed, nil)); r.Verdict != judge.Pass {
				t.Errorf("seed %d: %s: %+v", seed, text, r.Checks)
			}
		}
	}
}

const liveRule = "rule: the shared chain grows although messages are lost"

// withoutRepeats restarts the nodes of a new run so that they count each lost message as a failure of the peer.
func withoutRepeats(p *play) {
	p.n.repeats = false
	for _, h := range p.n.hosts {
		h.stopProcess()
		p.n.restartHost(h)
	}
}

func TestPartitionCausedByMessageLossIsDetected(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const lossy = "nodes 3\nuntil 10m\nat 0s lose 50%\n"
	for _, c := range []struct {
		text, check string
		prepare     func(*play)
		want        judge.Verdict
		says        string
	}{
		{lossy, liveRule, nil, judge.Pass, "found while it did not grow"},
		{lossy, liveRule, withoutRepeats, judge.Fail, "stayed at height"},
		{lossy, convergeRule, withoutRepeats, judge.Fail, "stayed at height"},
		{lossy + "expect all agree", "expect all agree", withoutRepeats, judge.Fail, "last common block"},
		{lossy + "at 8m heal", liveRule, withoutRepeats, judge.Fail, "stayed at height"},
		{lossy + "at 0s cut node1 | node2 node3\nat 9m heal\nat 9m lose 50%", liveRule, nil, judge.Pass, ""},
		{lossy + "at 0s stop node3", liveRule, nil, judge.Pass, ""},
		{lossy + "at 0s skew node2 by +10m\nat 0s skew node3 by +10m", liveRule, nil, judge.Unknown, "a clock is wrong"},
		{"nodes 3\nuntil 10m\nat 0s lose 97%", liveRule, nil, judge.Unknown, "more than 60%"},
		{lossy + "links 3s", liveRule, nil, judge.Unknown, "more than half the block interval"},
	} {
		for seed := range uint64(2) {
			got := checkNamed(t, judgedReport(t, runScenario(t, c.text, seed, c.prepare)), c.check)
			if got.Verdict != c.want || !strings.Contains(got.Detail, c.says) {
				t.Errorf("seed %d:\n%s\nwant %s with %q, got %+v", seed, c.text, c.want, c.says, got)
			}
		}
	}
}

// Repeats must not congest a link that is slow, whether or not it also loses messages. The joiner fetches about 130 kB.
func TestRepeatedRequestsDoNotCongestSlowLinks(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for links, limits := range map[string]map[int]float64{ // for each loss, by which factor the joiner may be slower
		"50ms rate 50kbit/s": {0: 1.05, 10: 1.5, 50: 2},
		"500ms":              {0: 1.05, 50: 10},
		"2s":                 {0: 1.05, 10: 2},
	} {
		text := "nodes 2\npower 1 0\nuntil 300s\nevery 200ms from 1s until 100s node1 pays node2 1\nat 110s start node2\nlinks " + links
		fetch := func(text string, repeats bool, runs int) (seconds float64, bytes int) {
			for seed := range uint64(runs) {
				seconds += runScenario(t, text, seed+1, func(p *play) {
					p.n.repeats = repeats // affects only the joiner, which starts later
					p.n.sent = func(_ int32, e *event) {
						if e.kind == evAnswer {
							bytes += e.what.(*exchange).got.Size()
						}
					}
				}).catchUpAfter(110)
			}
			return seconds / float64(runs), bytes / runs
		}
		plain, needed := fetch(text, false, 1)
		for loss, slower := range limits {
			text, runs := text, 1
			if loss > 0 {
				text, runs = text+fmt.Sprintf("\nat 109s lose %d%%", loss), 4 // single runs differ widely
			}
			seconds, bytes := fetch(text, true, runs)
			t.Logf("links %s, %d %% loss: %.0f s and %d kB, instead of %.0f s and %d kB", links, loss, seconds, bytes/1000, plain, needed/1000)
			if seconds > slower*plain || bytes > needed*3/2 {
				t.Errorf("links %s, %d %% loss: too slow, or too many bytes", links, loss)
			}
		}
	}
}

// A Byzantine node that keeps silent has acknowledged the request, and the links of a calm network answer in time.
func TestRequestsAreNotRepeatedOnReliableLinks(t *testing.T) {
	for _, text := range []string{
		builtin(t, "withholding").Text,
		"nodes 8\nlinks 80ms\npurses 4\nuntil 2m\nevery 1s from 1s until 2m node1 pays node2 1\nat 60s start node8",
	} {
		requests, repeats := 0, 0
		runScenario(t, text, 1, func(p *play) {
			p.n.sent = func(_ int32, e *event) {
				if e.kind != evRequest {
					return
				}
				requests++
				if e.what.(*exchange).ask.Original != nil {
					repeats++
				}
			}
		})
		if requests == 0 || repeats > 0 {
			t.Errorf("%d of %d requests were repeats:\n%s", repeats, requests, text)
		}
	}
}

// BenchmarkStall looks for false alarms of the judge, at the highest loss at which it requires the shared chain to
// grow. It reports the longest stall in blocks, of which the judge allows 60.
func BenchmarkStall(b *testing.B) {
	for _, c := range []struct {
		name, text string
		seeds      uint64
	}{
		{"three", "nodes 3\nuntil 10m\nat 0s lose 50%", 1000},
		{"three-at-limit", "nodes 3\nuntil 10m\nat 0s lose 60%", 200},
		{"two-at-limit", "nodes 2\nuntil 10m\nat 0s lose 60%", 200},
		{"ring", "nodes 8\ntopology ring\nuntil 10m\nat 0s lose 36%", 100},
		{"fast-blocks", "nodes 2\nblocks every 1s\nuntil 5m\nat 0s lose 55%", 200},
		{"slow-links", "nodes 3\nlinks 500ms\nblocks every 15s\nuntil 1h\nat 0s lose 60%", 50},
	} {
		b.Run(c.name, func(b *testing.B) {
			longest := 0
			for b.Loop() {
				for seed := range c.seeds {
					check := checkNamed(b, judgedReport(b, runScenario(b, c.text, seed, nil)), liveRule)
					if check.Verdict != judge.Pass {
						b.Errorf("seed %d: %s", seed, check.Detail)
					}
					var blocks int
					_, _ = fmt.Sscanf(check.Detail, "at most %d blocks", &blocks) // stays 0 for a single block
					longest = max(longest, blocks)
				}
			}
			b.ReportMetric(float64(longest), "longest-stall")
		})
	}
}

// The timeouts must leave room for repeats, however long the round trip is.
//
// With 50 % loss and a round trip of 3 s, 100 blocks take 71 s in the median, and 143 s at worst.
func TestJoinerFetchesBlocksOverSlowLossyLink(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for _, delay := range []string{"1s", "1500ms"} {
		text := "nodes 2\npower 1 0\nuntil 520s\nat 219s lose 50%\nat 220s start node2\nlinks " + delay
		var seconds []float64
		for seed := range uint64(40) {
			p := runScenario(t, text, seed+1, nil)
			seconds = append(seconds, p.secondsUntil(220, func(tips []*block) bool { return tips[1].height() >= 100 }))
		}
		slices.Sort(seconds)
		t.Logf("links %s: median %.0f s, slowest %.0f s", delay, seconds[20], seconds[39])
		if math.IsInf(seconds[39], 1) {
			t.Errorf("links %s: not every joiner has 100 blocks after five minutes: %.0f", delay, seconds)
		}
	}
}

// Real nodes cannot connect over such a link, and their requests time out.
func TestSimulatedNodesTimeOutOnTooSlowLinks(t *testing.T) {
	for events, catchesUp := range map[string]bool{
		"links 3s\nat 30s start node2": true,
		"links 5s\nat 30s start node2": false,
		"at 1s cut node1 | node2\nat 60s heal\nat 60500ms slow node1 > node2 by 20s\nat 200s cut node1 | node2": true,
		"at 1s lose 100%\nat 60s heal\nat 60s slow node1 > node2 by 40s":                                        false,
	} {
		took := runScenario(t, "nodes 2\npower 1 0\nuntil 250s\n"+events, 1, nil).catchUpAfter(30)
		if math.IsInf(took, 1) == catchesUp {
			t.Errorf("node2 catches up after %.0f s:\n%s", took, events)
		}
	}
}
