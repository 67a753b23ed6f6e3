package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/lab/scenario"
)

// friends is a trial with long faults and without an attacker. Each host stands for a computer, and the first one is
// the seller's. The trial keeps its own books on who can hear whom, and never reads a census.
type friends struct {
	*trial
	seller    *host
	named     bool // whether each host has its neighbours as --peer
	restarted bool // whether the seller has restarted
	killed    map[*host]bool
	absences  map[*host]*absence // of the hosts that the seller cannot reach
	story     []string
}

const friendSpacing = 60 // seconds between blocks

func newFriends(t *testing.T, seed uint64) *friends {
	r := rand.New(rand.NewPCG(seed, 64))
	x := &friends{trial: &trial{t: t, r: r}, named: r.IntN(3) == 0, killed: map[*host]bool{}, absences: map[*host]*absence{}}
	hosts := make([]Host, 3+r.IntN(3))
	for i := range hosts {
		hosts[i] = Host{Name: fmt.Sprint("node", i), Pay: chain.Address{byte(1 + i)}, Power: []int64{0, 1, 2, 5}[max(r.IntN(4), 1-i)]}
		x.note("node%d has the power %d", i, hosts[i].Power)
	}
	graph := drawGraph(r, len(hosts))
	x.note("links %v, named: %t", graph.Edges, x.named)
	x.build(seed, hosts, graph, friendSpacing, 2048)
	x.seller = x.hosts[0]
	if x.named {
		x.namePeers()
	}
	x.Mine(blockWork / friendSpacing)
	x.pass(120)
	return x
}

// drawGraph returns a star, a line or a mesh, in which the seller can have any place.
func drawGraph(r *rand.Rand, size int) *scenario.EdgeList {
	graph, at := &scenario.EdgeList{}, r.Perm(size)
	join := func(a, b int) { graph.Edges = append(graph.Edges, [2]int{at[a], at[b]}) }
	join(0, 1)
	shape := []string{"star", "line", "mesh"}[r.IntN(3)]
	for i := 2; i < size; i++ {
		switch shape {
		case "star":
			join(i, 0)
		case "line":
			join(i, i-1)
		case "mesh":
			join(i, i-1)
			join(i, r.IntN(i-1))
		}
	}
	return graph
}

func (x *friends) note(format string, args ...any) {
	x.story = append(x.story, fmt.Sprintf(format, args...))
}

// fault cuts a link, or stops, kills or starts a host at one of its ends, so that relays are hit most often. Then it
// waits for up to two hours. The seller restarts at once.
func (x *friends) fault() {
	l := x.edges[x.r.IntN(len(x.edges))]
	h := x.hosts[l.ends[x.r.IntN(2)]]
	switch action := []scenario.Action{scenario.Stop, scenario.Stop, scenario.Kill, scenario.Cut}[x.r.IntN(4)]; {
	case action == scenario.Cut:
		x.note("cut %v", l.ends)
		x.apply(action, []int{int(l.ends[0])}, []int{int(l.ends[1])})
	case !h.up:
		x.applyTo(h, scenario.Start)
	case h == x.seller:
		x.restarted = true
		x.applyTo(h, action)
		x.applyTo(h, scenario.Start)
	default:
		x.applyTo(h, action)
	}
	seconds := []int{5, 300, 2100, 7200}[x.r.IntN(4)]
	x.note("wait %d s", seconds)
	x.wait(seconds)
}

func (x *friends) applyTo(h *host, a scenario.Action) {
	verbs := map[scenario.Action]string{scenario.Stop: "stop", scenario.Kill: "kill", scenario.Start: "start"}
	x.note("%s %s", verbs[a], h.Name)
	x.killed[h] = a == scenario.Kill
	x.apply(a, []int{int(h.id)})
}

// healAll stops all mining, repairs every fault, and lets the hosts agree.
func (x *friends) healAll() {
	x.Mine(0)
	x.Do(&scenario.Event{Action: scenario.Heal})
	for i := range x.hosts {
		x.apply(scenario.Start, []int{i})
	}
	x.pass(120)
	for _, h := range x.hosts {
		if h.disk.tip.entry.State.Beats(x.seller.disk.tip.entry.State) {
			x.t.Fatalf("the seller has not adopted the chain of %s", h.Name)
		}
	}
}

// component returns a host, and then all hosts to which the usable ways lead from it.
func (x *friends) component(from *host, isUsable func(*way) bool) []*host {
	list := []*host{from}
	for i := 0; i < len(list); i++ {
		for _, l := range list[i].links {
			if w := l.directionFrom(list[i].id); isUsable(w) && !slices.Contains(list, x.hosts[w.to]) {
				list = append(list, x.hosts[w.to])
			}
		}
	}
	return list
}

// reachable returns the seller, and then the hosts that it can hear.
func (x *friends) reachable() []*host {
	return x.component(x.seller, func(w *way) bool { return !w.cut && x.hosts[w.to].up })
}

func (x *friends) isReachable(h *host) bool { return slices.Contains(x.reachable(), h) }

func (x *friends) isPeer(h *host) bool { return x.linkBetween(x.seller.id, h.id) != nil }

func (x *friends) reachesMiner() bool {
	return slices.ContainsFunc(x.reachable()[1:], func(h *host) bool { return h.Power > 0 })
}

// The limits that "Who counts" in docs/operating.md states.
const (
	ranAlone    = "a stopped miner later ran alone"
	cutLink     = "a cut link looked like a killed miner"
	killedRelay = "a killed relay looked like a killed miner"
	twoMiners   = "two miners heard each other"
)

// An absence is a time in which the seller cannot reach a host.
type absence struct {
	saidGoodbye bool   // whether it began with the host's own goodbye
	disguise    string // the first limit by which the host has looked dead, if any
	seconds     int    // for how long the manual has let its 30 minutes pass
}

// wait lets time pass, and adds it to the absences.
func (x *friends) wait(seconds int) {
	for _, h := range x.hosts {
		if x.isReachable(h) {
			delete(x.absences, h)
			continue
		}
		if x.absences[h] == nil {
			x.absences[h] = &absence{saidGoodbye: !h.up && !x.killed[h]}
		}
		a := x.absences[h]
		if a.disguise == "" {
			a.disguise = x.disguiseOf(h)
		}
		if a.disguise != "" || x.reachesMiner() {
			a.seconds += seconds
		}
	}
	x.pass(seconds)
}

// disguiseOf returns the limit by which an unreachable host looks dead, or "". It examines each link at which a path
// from the seller to that host is broken.
func (x *friends) disguiseOf(missing *host) string {
	for _, h := range x.component(missing, func(w *way) bool { return !x.isReachable(x.hosts[w.to]) }) {
		for _, l := range h.links {
			switch w := l.directionFrom(h.id); {
			case !x.isReachable(x.hosts[w.to]):
			case h != missing && x.isPeer(h): // the seller sees that it has lost a relay
			case w.cut:
				return cutLink
			case h == missing: // it is dead, and matters only if it is started again
				return ranAlone
			case x.killed[h]:
				return killedRelay
			}
		}
	}
	return ""
}

// excuse returns the limit that allows a verdict to ignore a host, or "".
func (x *friends) excuse(h *host) string {
	switch a := x.absences[h]; {
	case a == nil:
		return ""
	case a.saidGoodbye:
		return ranAlone
	case a.seconds < 30*60:
		return ""
	case a.disguise != "":
		return a.disguise
	}
	return twoMiners
}
