package sim

import (
	"flag"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/lab/judge"
	"cairn/test/testenv"
)

var dormantSeeds = flag.Uint64("dormant.seeds", 0, "number of seeds in TestDormantHostsKeepStatistics")

func TestDormantHostsCauseNoEvents(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, fault := range []string{
		"lose 5%", "pause node2", "slow all > all by 100ms", "cut node2 > all", "turn node1 selfish", "turn node1 censoring node2",
		"turn node1 withholding", "turn node1 eclipsing node2",
	} {
		const network = "nodes 6; power 2 1 1 1 1 0; links simblock; until 4 blocks; at 0s "
		short := playSeed(t, parseAgreeing(t, network+fault+"; blocks every 20m"), 1)
		long := playSeed(t, parseAgreeing(t, network+fault+"; blocks every 200m"), 1)
		if long.Events > 2*short.Events {
			t.Errorf("%s: %d events, and %d with ten times the interval", fault, short.Events, long.Events)
		}
	}
}

// Nearly all claims get lost, so minutes without a change do not mean that the receiver has heard of the block.
func TestHostsStayActiveUntilBlockCrossesLossyLink(t *testing.T) {
	s := parseAgreeing(t, "nodes 2; power 1 0; links 50ms; blocks every 30m; until 6 blocks; at 0s lose 95% node1 > node2")
	late := 0
	played(t, s, 1, func(cfg *Config) { cfg.skipsQuiet = true }, func(p *play) {
		miner, other := p.n.hosts[0], p.n.hosts[1]
		p.reached = func(at time.Duration) {
			if miner.disk.tip == other.disk.tip || p.n.now-max(miner.quiet.changed, other.quiet.changed) <= longestTimer+2*reviewAfter {
				return
			}
			late++
			if miner.quiet.activity != active || other.quiet.activity != active {
				t.Fatalf("a host rests at %v", at)
			}
		}
	})
	if late == 0 {
		t.Error("no block was late")
	}
}

const paysOverLossyRing = "nodes 6; topology ring; links 150ms; blocks every 20m; until 4h; at 0s lose 25%; " +
	"every 11m from 5m until 235m node1 pays node2 1"

// A payment that gossip loses arrives with the next comparison of mempools, whose timing depends on the earlier losses.
func TestHostsAreActiveAroundPaymentOnLossyLinks(t *testing.T) {
	s := parseAgreeing(t, "nodes 4; topology ring; links 150ms; blocks every 2h; until 40m; at 0s lose 25%; at 30m node1 pays node2 1")
	slept := false
	played(t, s, 1, func(cfg *Config) { cfg.skipsQuiet = true }, func(p *play) {
		p.reached = func(at time.Duration) {
			rests := slices.ContainsFunc(p.n.hosts, func(h *host) bool { return h.quiet.activity != active })
			if rests && at > 26*time.Minute && at < 32*time.Minute {
				t.Fatalf("a host rests at %v", at)
			}
			slept = slept || rests
		}
	})
	if !slept {
		t.Error("no host ever rested")
	}
}

const releasesWithheldBlocks = "nodes 12; links simblock; blocks every 10m; until 20 blocks; at 0s power node1 5; " +
	"at 0s turn node1 withholding; at 8 blocks cut node2; at 12 blocks heal; at 14 blocks turn node1 honest"

// Each claim causes another request for a missing body, and so decides when the body arrives.
func TestHostsStayActiveWhileRequestsForBodyFail(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, text := range map[string]string{
		"the body is released later": releasesWithheldBlocks,
		"the requests time out": "nodes 3; topology edges 0-1 1-2; links 50ms rate 64kbit/s; block-size 250kB full; blocks every 20m; " +
			"until 10 blocks; at 0s turn node2 censoring node1; at 1m node1 pays node3 1",
	} {
		s := parseAgreeing(t, text)
		quick, whole := playSeed(t, s, 1), playRun(t, s, Run{Seed: 1, NoSkip: true})
		if got, want := meanDelay(quick), meanDelay(whole); math.Abs(got-want) > want/100 {
			t.Errorf("%s: blocks take %.0f ms, and %.0f ms without skipping", name, got, want)
		}
	}
}

// One link loses so few messages that none may be lost in the minutes after each of a few blocks. The losses on the
// other link prove nothing about it.
func TestDormantHostsKeepProofOfRareLosses(t *testing.T) {
	s := parseAgreeing(t, "nodes 3; topology edges 0-1 1-2; links 50ms; blocks every 2h; until 1 block; "+
		"at 0s lose 20% node1 > node2; at 0s lose 1% node2 > node3")
	for seed := range uint64(3) {
		for _, c := range playSeed(t, s, seed).Report.Checks {
			if strings.Contains(c.Detail, "had no effect") {
				t.Errorf("seed %d: %s", seed, c.Detail)
			}
		}
	}
}

// Both runs of a seed mostly find the same blocks, so their differences show far smaller shifts than two independent
// samples would. The test prints the shift that it would find with a probability of 80 %.
func TestDormantHostsKeepStatistics(t *testing.T) {
	if *dormantSeeds < 2 {
		t.Skip("takes minutes: -dormant.seeds 200")
	}
	const (
		network = "nodes 8; power 30 10 10 10 10 10 10 10; topology random 2; blocks every 10m; until 15 blocks; "
		usual   = network + "links simblock; every 47m from 10m until 140m node3 pays node2 1; at 0s "
	)
	for name, text := range map[string]string{
		"selfish":         usual + "turn node1 selfish",
		"paused":          usual + "pause node7; at 10 blocks resume node7",
		"slow":            usual + "slow all > all by 100ms",
		"eclipsing":       usual + "turn node1 eclipsing node2",
		"lose-1":          usual + "lose 1%",
		"lose-10":         usual + "lose 10%",
		"lose-50":         usual + "lose 50%",
		"one-way":         usual + "cut node4 > all; at 10 blocks heal",
		"withholding":     usual + "turn node1 withholding; at 10 blocks turn node1 honest",
		"selfish-lose-20": usual + "turn node1 selfish; at 0s lose 20%",
		"double-spending": usual + "turn node1 double-spending; at 15m node1 pays node2 5 as P via node2; " +
			"at 15m node1 pays node1 5 with the coin of P via node1",
		"released":   releasesWithheldBlocks,
		"lossy-ring": paysOverLossyRing,
		"withholding-for-good": "nodes 12; links simblock; blocks every 10m; until 15 blocks; at 0s power node1 5; " +
			"at 0s turn node1 withholding; at 5 blocks pause node2; at 12 blocks resume node2; at 6 blocks node3 pays node2 1",
		"congested": "nodes 3; topology edges 0-1 1-2; links 50ms rate 64kbit/s; block-size 11kB; blocks every 61s; until 20m; " +
			"every 50ms from 1s until 60s node1 pays node2 1",
	} {
		t.Run(name, func(t *testing.T) {
			s, values, shifts := parseAgreeing(t, text), samples{}, samples{}
			for seed := range *dormantSeeds {
				quick := statisticsOf(playSeed(t, s, seed))
				for name, whole := range statisticsOf(playRun(t, s, Run{Seed: seed, NoSkip: true})) {
					values[name], shifts[name] = append(values[name], whole), append(shifts[name], quick[name]-whole)
				}
			}
			for _, name := range slices.Sorted(maps.Keys(values)) {
				mean, spread := meanAndError(values[name])
				shift, margin := meanAndError(shifts[name])
				t.Logf("%s: %.5g ± %.2g; skipping adds %.2g ± %.2g, and %.2g would show", name, mean, spread, shift, margin, 3.84*margin)
				if !(math.Abs(shift) <= max(3*margin, spread/10)) {
					t.Errorf("skipping changes %s", name)
				}
			}
		})
	}
}

// statisticsOf returns the numbers of a run that skipping must not shift.
func statisticsOf(r *Result) map[string]float64 {
	var found, best int
	for _, n := range r.Report.Scores {
		found, best = found+n.Found, best+n.Blocks
	}
	var blocks, payments []float64
	trace := r.Report.Trace()
	for _, b := range trace.Blocks[1:] {
		blocks = appendDelays(blocks, b.Found, b.Taken)
	}
	for _, p := range trace.Payments {
		payments = appendDelays(payments, p.Seen, p.Taken)
	}
	slices.Sort(blocks)
	blockDelay, _ := meanAndError(blocks)
	paymentDelay, _ := meanAndError(payments)
	numbers := map[string]float64{
		"stale blocks in %":  100 * float64(found-best) / float64(max(found, 1)),
		"node1's share in %": 100 * float64(r.Report.Scores[0].Blocks) / float64(max(best, 1)),
		"block delay":        blockDelay,
		"median block delay": blocks[len(blocks)/2],
		"90 % block delay":   blocks[len(blocks)*9/10],
		"payment delay":      paymentDelay,
		"pass in %":          map[judge.Verdict]float64{judge.Pass: 100}[r.Report.Verdict],
		"fail in %":          map[judge.Verdict]float64{judge.Fail: 100}[r.Report.Verdict],
	}
	for _, cut := range r.Report.CAP.Cuts {
		if cut.Healed != nil {
			numbers["time to agree after the heal"] = float64(*cut.Healed)
		}
	}
	return numbers
}

func appendDelays(list []float64, from int64, arrivals []judge.Arrival) []float64 {
	for _, a := range arrivals {
		list = append(list, float64(a.Time-from))
	}
	return list
}
