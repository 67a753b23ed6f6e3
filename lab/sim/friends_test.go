package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/lab/scenario"
)

// friends is a trial with long faults and without an attacker. Each host stands for a computer, whose user sells
// something. The trial keeps its own books on who can hear whom, and never reads a census.
type friends struct {
	*trial
	sellers   []*seller         // one for each host, in the same order
	named     bool              // whether each host has its neighbours as --peer
	witnesses map[*host][]*host // for each host that has stopped in order, the hosts that its goodbye has reached
	story     []string
}

const friendSpacing = 60 // seconds between blocks

func newFriends(t *testing.T, seed uint64) *friends {
	r := rand.New(rand.NewPCG(seed, 64))
	x := &friends{trial: &trial{t: t, r: r}, named: r.IntN(3) == 0, witnesses: map[*host][]*host{}}
	hosts := drawHosts(r)
	for _, h := range hosts {
		x.note("%s has the power %d", h.Name, h.Power)
	}
	graph := drawGraph(r, len(hosts))
	x.note("links %v, named: %t", graph.Edges, x.named)
	x.build(seed, hosts, graph, friendSpacing, 2048)
	for _, h := range x.hosts {
		x.sellers = append(x.sellers, &seller{friends: x, own: h, absences: map[*host]*absence{}})
	}
	if x.named {
		x.namePeers()
	}
	x.Mine(blockWork / friendSpacing)
	x.pass(120)
	return x
}

// drawHosts returns three to five hosts. Two in five are idle, except that at least one mines.
func drawHosts(r *rand.Rand) []Host {
	hosts := make([]Host, 3+r.IntN(3))
	miner := &hosts[r.IntN(len(hosts))]
	for i := range hosts {
		hosts[i] = Host{Name: fmt.Sprint("node", i), Pay: chain.Address{byte(1 + i)}, Power: []int64{0, 0, 1, 2, 5}[r.IntN(5)]}
	}
	miner.Power = max(miner.Power, 1)
	return hosts
}

// drawGraph returns a star, a line or a mesh, in which each host can have any place.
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

func (f *friends) note(format string, args ...any) {
	f.story = append(f.story, fmt.Sprintf(format, args...))
}

// fault cuts a link, or stops, kills or starts a host at one of its ends, so that relays are hit most often. Then it
// waits for up to two hours. The first host restarts at once.
func (f *friends) fault() {
	l := f.edges[f.r.IntN(len(f.edges))]
	h := f.hosts[l.ends[f.r.IntN(2)]]
	switch action := []scenario.Action{scenario.Stop, scenario.Stop, scenario.Kill, scenario.Cut}[f.r.IntN(4)]; {
	case action == scenario.Cut:
		f.note("cut %v", l.ends)
		f.apply(action, []int{int(l.ends[0])}, []int{int(l.ends[1])})
	case !h.up:
		f.applyTo(h, scenario.Start)
	case h.id == 0:
		f.applyTo(h, action)
		f.applyTo(h, scenario.Start)
	default:
		f.applyTo(h, action)
	}
	seconds := []int{5, 300, 2100, 7200}[f.r.IntN(4)]
	f.note("wait %d s", seconds)
	f.wait(seconds)
}

func (f *friends) applyTo(h *host, a scenario.Action) {
	verbs := map[scenario.Action]string{scenario.Stop: "stop", scenario.Kill: "kill", scenario.Start: "start"}
	f.note("%s %s", verbs[a], h.Name)
	delete(f.witnesses, h)
	switch a {
	case scenario.Stop:
		f.witnesses[h] = f.sellers[h.id].reachable()
	case scenario.Start:
		f.sellers[h.id].restarted = true
	}
	f.apply(a, []int{int(h.id)})
}

// healAll stops all mining, repairs every fault, and lets the hosts agree.
func (f *friends) healAll() {
	f.Mine(0)
	f.Do(&scenario.Event{Action: scenario.Heal})
	for i := range f.hosts {
		f.apply(scenario.Start, []int{i})
	}
	f.pass(120)
	for _, h := range f.hosts {
		for _, other := range f.hosts {
			if other.disk.tip.entry.State.Beats(h.disk.tip.entry.State) {
				f.t.Fatalf("%s has not adopted the chain of %s", h.Name, other.Name)
			}
		}
	}
}

// wait lets time pass, and adds it to the absences that the running hosts see.
func (f *friends) wait(seconds int) {
	for _, s := range f.sellers {
		if s.own.up {
			s.addAbsences(seconds)
		}
	}
	f.pass(seconds)
}

func (f *friends) minerOf(b *block) *host {
	return f.hosts[slices.IndexFunc(f.hosts, func(h *host) bool { return h.Pay == b.miner })]
}

// component returns a host, and then all hosts to which the usable ways lead from it.
func (f *friends) component(from *host, isUsable func(*way) bool) []*host {
	list := []*host{from}
	for i := 0; i < len(list); i++ {
		for _, l := range list[i].links {
			if w := l.directionFrom(list[i].id); isUsable(w) && !slices.Contains(list, f.hosts[w.to]) {
				list = append(list, f.hosts[w.to])
			}
		}
	}
	return list
}
