package sim

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/test/testenv"
)

// Leaving out messages whose result is known does not change the history, whatever faults occur.
func TestSkippingRedundantMessagesDoesNotChangeHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("plays 132 runs")
	}
	const (
		pays  = "every 2s from 5s until 2m node1 pays node3 1 via node2\nevery 7s from 6s until 2m node4 pays node5 1\n"
		large = "nodes 40\ntopology random 3\nblocks every 4s\nuntil 3m\nexpect all agree\n" + pays
		small = "nodes 7\ntopology ring\nblocks every 2s\nuntil 3m\nexpect all agree\n" + pays
	)
	for name, text := range map[string]string{
		"exponential": large + "links exponential 50ms",
		"lognormal":   large + "links lognormal 80ms 0.8",
		"regions":     large + "links simblock",
		"jitter":      large + "links 100ms jitter 90ms",
		"slow":        small + "links exponential 900ms",
		"loss":        large + "links 50ms\nat 1s lose 20%",
		"much loss":   small + "links exponential 300ms\nat 1s lose 50%\nat 100s heal",
		"partition":   large + "links exponential 50ms\nat 20s cut node1 node2 node3 > all\nat 80s heal",
		"crashes": small + "links exponential 100ms\nat 1s lose 20%\nat 20s kill node3\nat 30s start node3\n" +
			"at 40s pause node5\nat 60s resume node5\nat 70s wipe node1\nat 80s stop node2\nat 130s start node2",
		"clocks": small +
			"links exponential 100ms\nat 10s skew node2 by +30s\nat 15s slow node3 > node4 by 3s\nat 50s skew node2 by -20s\nat 70s heal",
		"late": small + "links exponential 100ms\nat 1s lose 10%\nat 100s start node6",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := parse(t, text)
			for seed := range uint64(6) {
				whole, quick := playTwice(t, s, seed)
				t.Logf("seed %d: %d events instead of %d", seed, quick.Events, whole.n.Events)
			}
		})
	}
}

// Each of these runs had another history when messages were omitted.
func TestOmittingMessagesKeepsHistoryInKnownCases(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, c := range map[string]struct {
		seed uint64
		text string
	}{
		"mempool asked before headers": {
			25,
			"nodes 6; until 90s; topology star; links 50ms; at 2s cut node5 > all; at 62s heal; at 13s wipe node4",
		},
		"the same without losses": {
			299,
			"nodes 6; until 30s; topology ring; links 0ms; at 8s cut node1 node5 node6 | node2 node3 node4; at 10500ms wipe node3",
		},
		"final block on a lighter chain": {177, "nodes 7; until 70s; blocks every 1s; topology random 2; links 125ms; validators 1; " +
			"checkpoints 1 deep every 2s; at 3500ms lose 40%; at 20s slow node1 > all by 700ms; at 63s heal"},
		"receipt of a repeat overtakes": {452, "nodes 4; until 75s; ties random; topology random 2; links lognormal 100ms 2; " +
			"at 17s turn node4 selfish; at 18s turn node2 withholding"},
		"slow answer to a poll": {837, "nodes 7; until 75s; links 1s rate 20kbit/s; at 13s turn node5 withholding; " +
			"at 2s turn node2 selfish; at 0s lose 50%"},
		"clock set back": {1, "nodes 4; until 60s; blocks every 1s; links exponential 200ms; at 5s skew node1 by -20s"},
		"hello repeated during a cut": {
			503,
			"nodes 3; until 30s; blocks every 1s; links 3s; at 3500ms cut node1 | node2 node3; at 15500ms heal",
		},
	} {
		t.Run(name, func(t *testing.T) { playTwice(t, parseAgreeing(t, c.text), c.seed) })
	}
}

// parseAgreeing parses a scenario whose lines are separated by semicolons, and expects that all nodes agree.
func parseAgreeing(t testing.TB, text string) *scenario.Scenario {
	t.Helper()
	return parse(t, strings.ReplaceAll(text, ";", "\n")+"\nexpect all agree")
}

var omitSeeds = flag.Int("omit.seeds", 0, "number of random scenarios in TestOmittingMessagesKeepsHistoryOfRandomScenarios")

// Scenarios without faults and payments take the most omissions. Short block intervals and long tails make their
// guesses fail.
func TestGuessesKeepHistoryOfCalmScenarios(t *testing.T) {
	seeds := 100
	if testing.Short() {
		seeds = 4
	}
	restarts := 0
	for seed := range uint64(cmp.Or(*omitSeeds, seeds)) {
		r := stream(seed, "calm", 0)
		pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
		s := parseAgreeing(t, fmt.Sprintf("nodes %d; until 60 blocks; blocks every %s; ties %s; topology %s; links %s; %s",
			4+r.IntN(9), pick("1s", "2s", "15s"), pick("first", "random"), pick("ring", "star", "random 2"),
			pick("50ms", "1s jitter 1s", "exponential 50ms", "exponential 1s", "lognormal 100ms 2", "simblock"),
			pick("", "at 0s power node1 4; at 0s turn node1 selfish; at 40 blocks turn node1 honest")))
		if _, err := playOnce(t.Context().Err, s, Run{Seed: seed}, true); errors.Is(err, errWrongGuess) {
			restarts++
		}
		playTwice(t, s, seed)
		if t.Failed() {
			t.Fatal(s.Text)
		}
	}
	if *omitSeeds == 0 && (restarts == 0 || restarts > seeds/2) {
		t.Errorf("%d of %d runs started again", restarts, seeds)
	}
}

func TestHandshakesAreOmittedOnlyIfFirstBlockIsLate(t *testing.T) {
	s := parseAgreeing(t, "nodes 10; blocks every 40s; topology random 3; links simblock; until 10 blocks")
	omitted := 0
	for seed := range uint64(12) {
		if !needsNoPeers(s, seed) {
			continue
		}
		omitted++
		whole, _ := playTwice(t, s, seed)
		for _, b := range whole.n.world.blocks {
			if found := chain.Time(b.entry.Header.Time)*1000 - whole.n.start; b.height() == 1 && found < 19_000 {
				t.Errorf("seed %d: a block was found after %d ms", seed, found)
			}
		}
	}
	if omitted == 0 || omitted == 12 {
		t.Errorf("%d of 12 runs omit handshakes", omitted)
	}
}

// Fixed scenarios miss differences that need overlapping faults, or two events in the same millisecond.
func TestOmittingMessagesKeepsHistoryOfRandomScenarios(t *testing.T) {
	seeds := 150
	if testing.Short() {
		seeds = 4
	}
	for seed := range uint64(cmp.Or(*omitSeeds, seeds)) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			text := randomScenario(stream(seed, "omit", 0))
			playTwice(t, parseAgreeing(t, text), seed)
			if t.Failed() {
				t.Log(text)
			}
		})
	}
}

// randomScenario returns a short scenario with random links, topology and events. Each kind of event is left out of
// half of the scenarios, because payments and faults turn some of the omissions off. A third of the scenarios have
// validators, and a third lose messages from the start.
func randomScenario(r *rand.Rand) string {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	g := generator{r: r, nodes: 3 + r.IntN(6), processes: map[int]scenario.Process{}}
	lines := []string{
		fmt.Sprint("nodes ", g.nodes), "until 75s",
		"blocks every " + pick("1s", "2s", "5s", "15s"),
		"ties " + pick("first", "first", "random"),
		"topology " + pick("full", "ring", "star", "random 2"),
		"links " + pick("0ms", "50ms", "50ms", "500ms", "1s", "3s", "50ms jitter 40ms", "uniform 10ms 400ms", "exponential 200ms",
			"lognormal 100ms 2", "simblock") + pick("", "", "", "", " rate 20Mbit/s", " rate 1Mbit/s", " rate 20kbit/s"),
	}
	kinds := slices.DeleteFunc([]string{"pays", "cut", "heal", "lose", "slow", "kill", "stop", "pause", "wipe", "power", "skew"},
		func(string) bool { return r.IntN(2) == 0 })
	if r.IntN(4) == 0 {
		kinds = nil
	}
	for at := 0; at < 60_000; at += 500 * (1 + r.IntN(6)) {
		before := g.clone()
		event := g.randomEvent()
		if strings.HasPrefix(event, "lose") && r.IntN(2) == 0 {
			event = "cut " + name(r.IntN(g.nodes)) + " > all"
		}
		if !slices.ContainsFunc(append(kinds, "start", "resume"), func(kind string) bool { return strings.Contains(event, kind) }) {
			g = before
			continue
		}
		lines = append(lines, fmt.Sprintf("at %dms %s", at, event))
	}
	for range r.IntN(3) {
		m := scenario.Misbehaviours[r.IntN(len(scenario.Misbehaviours))]
		if m.Name == scenario.DoubleVoting || m.Name == scenario.Spamming { // the first needs validators, the second is slow
			m = scenario.Misbehaviours[0]
		}
		traitor := r.IntN(g.nodes)
		lines = append(lines, fmt.Sprintf("at %ds %s", r.IntN(30), turnEvent(m, name(traitor), name((traitor+1)%g.nodes))))
	}
	lines = append(lines, pick("", "", "", "purses 1"))
	if r.IntN(3) == 0 {
		lines = append(lines, fmt.Sprint("validators ", 1+r.IntN(g.nodes)), "checkpoints "+pick("1", "2", "3")+" deep every 2s")
	}
	if r.IntN(3) == 0 {
		lines = append(lines, "at 0s lose "+pick("5%", "20%", "50%"))
	}
	return strings.Join(lines, "\n")
}

// turnEvent returns an event that gives a node a behaviour, with the arguments that it needs.
func turnEvent(m scenario.Misbehaviour, traitor, victim string) string {
	event := fmt.Sprint("turn ", traitor, " ", m.Name)
	switch {
	case m.Victim:
		return event + " " + victim
	case m.Strategy:
		return event + " 0 w m / 1 w o / 2 w m"
	}
	return event
}

func (g generator) clone() generator {
	g.processes = maps.Clone(g.processes)
	return g
}
