package sim

import (
	"flag"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"

	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/test/testenv"
)

var quietSeeds = flag.Uint64("quiet.seeds", 4, "number of seeds with which runs that skip quiet time are compared with whole runs")

func playRun(t *testing.T, s *scenario.Scenario, run Run) *Result {
	t.Helper()
	r, err := Play(t.Context().Err, s, run)
	if err != nil {
		t.Fatalf("%+v: %v\n%s", run, err, s.Text)
	}
	return r
}

func TestQuietTimeCausesNoEvents(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, fault := range []string{
		"at 1 block node1 pays node2 5", "at 1 block kill node7", "at 1 block cut node1; at 3 blocks heal",
		"at 1s lose 10%; at 1m heal", "at 1 block stop node2; at 3 blocks start node2",
	} {
		const network = "nodes 20; links simblock; topology random 4; until 8 blocks; blocks every "
		short := playSeed(t, parseAgreeing(t, network+"10m; "+fault), 1)
		long := playSeed(t, parseAgreeing(t, network+"100m; "+fault), 1)
		if long.Events > short.Events*3/2 {
			t.Errorf("%s: %d events, and %d with ten times the interval", fault, short.Events, long.Events)
		}
	}
}

// In each case, node3 misses gossip on a connection that stays open. Only periodic messages can tell it. The
// payments of the last case leave no time to become dormant, which would shift these messages.
func TestQuietHostsResumeOnTime(t *testing.T) {
	for name, events := range map[string]string{
		"a payment": "at 20m lose 100% node2 > node3; at 20m node1 pays node2 1; at 1200500ms heal",
		"blocks":    "at 20m lose 100% node2 > node3; at 50m heal",
		"some":      "at 20m lose 60% node2 > node3; every 2m from 21m until 1h node1 pays node2 1",
	} {
		s := parseAgreeing(t, "nodes 3; power 1 0 0; topology edges 0-1 1-2; links 50ms; blocks every 10m; until 1h; "+events)
		for seed := range uint64(3) {
			quick, whole := playSeed(t, s, seed), playRun(t, s, Run{Seed: seed, NoSkip: true})
			if !reflect.DeepEqual(arrivals(quick), arrivals(whole)) || quick.Events >= whole.Events {
				t.Errorf("%s, seed %d: %d events and %v, instead of %d and %v",
					name, seed, quick.Events, arrivals(quick), whole.Events, arrivals(whole))
			}
		}
	}
}

// The answers to periodic requests bring no news here, but they occupy the links.
func TestQuietTimeKeepsDelaysOnCongestedLinks(t *testing.T) {
	testenv.SkipIfShort(t)
	s := parseAgreeing(t, "nodes 3; topology edges 0-1 1-2; links 50ms rate 64kbit/s; block-size 11kB; blocks every 61s; until 8m; "+
		"every 100ms from 1s until 50s node1 pays node2 1")
	quick, whole := playSeed(t, s, 1), playRun(t, s, Run{Seed: 1, NoSkip: true})
	if got, want := meanDelay(quick), meanDelay(whole); math.Abs(got-want) > want/50 {
		t.Errorf("blocks take %.0f ms, and %.0f ms without skipping", got, want)
	}
}

// meanDelay returns the mean time in milliseconds from the first node that stored a block to each other one.
func meanDelay(r *Result) float64 {
	var sum, count int64
	for _, b := range r.Report.Trace().Blocks[1:] {
		for _, a := range b.Taken {
			sum += a.Time - b.Found
		}
		count += int64(len(b.Taken) - 1)
	}
	return float64(sum) / float64(count)
}

// arrivals returns the seconds at which the nodes received each block and payment.
func arrivals(r *Result) (seconds []int64) {
	var all []judge.Arrival
	trace := r.Report.Trace()
	for _, b := range trace.Blocks {
		all = append(all, b.Taken...)
	}
	for _, p := range trace.Payments {
		all = append(all, p.Taken...)
	}
	for _, a := range all {
		seconds = append(seconds, (a.Time-trace.Zero)/1000)
	}
	return seconds
}

func TestQuietTimeKeepsVerdictsOfRandomScenariosOnAnyCores(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates all the quiet time")
	}
	same := 0
	for seed := range *quietSeeds {
		const stretch = 20
		s := parseAgreeing(t, randomScenario(stream(seed, "quiet", 0)))
		s.Interval, s.Until = s.Until, stretch*s.Until
		for i := range s.Events {
			s.Events[i].At *= stretch
		}
		quick, whole := playSeed(t, s, seed), playRun(t, s, Run{Seed: seed, NoSkip: true})
		if quick.Report.Verdict != whole.Report.Verdict {
			t.Errorf("seed %d: %s instead of %s\n%s", seed, quick.Report.Verdict, whole.Report.Verdict, s.Text)
		}
		if !reflect.DeepEqual(quick.Record, playRun(t, s, Run{Seed: seed, Cores: 4}).Record) {
			t.Errorf("seed %d: another history on four cores\n%s", seed, s.Text)
		}
		if quick.Hash == whole.Hash {
			same++
		}
	}
	t.Logf("%d of %d runs have the same history", same, *quietSeeds)
}

func TestQuietTimeKeepsStatistics(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates all the quiet time")
	}
	const events = "nodes 12; topology random 2; until 30 blocks; at 2 blocks lose 30% node3 > all; at 3 blocks node3 pays node2 5 as P; " +
		"at 4 blocks kill node7; at 7 blocks start node7; at 14 blocks cut node1 node2 node3 node4; at 17 blocks heal; expect P is confirmed; "
	for _, network := range []string{"blocks every 10m; links simblock", "blocks every 90s; links exponential 800ms"} {
		s, quick, whole := parseAgreeing(t, events+network), samples{}, samples{}
		for seed := range *quietSeeds {
			quick.add(playSeed(t, s, seed))
			whole.add(playRun(t, s, Run{Seed: seed, NoSkip: true}))
		}
		for _, name := range slices.Sorted(maps.Keys(whole)) {
			got, _ := meanAndError(quick[name])
			want, margin := meanAndError(whole[name])
			t.Logf("%s: %s: %.5g, and %.5g ± %.2g without skipping", network, name, got, want, margin)
			if !(math.Abs(got-want) <= margin) {
				t.Errorf("%s differs by more than its standard error", name)
			}
		}
	}
}

// samples contains the results of runs, by name.
type samples map[string][]float64

func (s samples) add(r *Result) {
	put := func(name string, x float64) { s[name] = append(s[name], x) }
	var found, best int
	for _, n := range r.Report.Scores {
		found, best = found+n.Found, best+n.Blocks
	}
	put("stale blocks in %", 100*float64(found-best)/float64(found))
	if ms, reached := timeToDepth(r.Report.Trace(), 6); reached {
		put("seconds to depth 6 on all nodes", float64(ms)/1000)
	}
	if ms := r.Report.CAP.Cuts[0].Healed; ms != nil {
		put("seconds to agree after the heal", float64(*ms)/1000)
	}
	for _, v := range []judge.Verdict{judge.Pass, judge.Fail} {
		put(fmt.Sprint(v, " in %"), map[judge.Verdict]float64{v: 100}[r.Report.Verdict])
	}
}

// timeToDepth returns the time from the first payment until all nodes have the block that gives it a depth.
func timeToDepth(t *judge.Trace, depth int) (ms int64, reached bool) {
	payment := t.Payments[0]
	best := slices.DeleteFunc(t.Blocks, func(b judge.TracedBlock) bool { return !b.Best })
	i := slices.IndexFunc(best, func(b judge.TracedBlock) bool { return slices.Contains(b.Txs, payment.ID) })
	if i < 0 || i+depth > len(best) {
		return 0, false
	}
	taken := best[i+depth-1].Taken
	for _, a := range taken {
		ms = max(ms, a.Time-payment.Seen)
	}
	return ms, len(taken) == len(t.Nodes)
}

func meanAndError(list []float64) (mean, standardError float64) {
	n, squares := float64(len(list)), 0.0
	for _, x := range list {
		mean += x
	}
	mean /= n
	for _, x := range list {
		squares += (x - mean) * (x - mean)
	}
	return mean, math.Sqrt(squares / n / (n - 1))
}

func TestProbesFollowTheBlockInterval(t *testing.T) {
	for text, want := range map[string]int{
		"blocks every 1m; at 10s cut node1; at 40s heal":  30,
		"blocks every 10m; at 10s cut node1; at 15s heal": 1,
		"blocks every 10m; at 10m cut node1; at 30m heal": 6,
	} {
		for _, side := range playSeed(t, parseAgreeing(t, "nodes 3; until 4 blocks; "+text), 1).Report.CAP.Cuts[0].Sides {
			if side.Served != want {
				t.Errorf("%s: %v served %d probes, want %d", text, side.Nodes, side.Served, want)
			}
		}
	}
}
