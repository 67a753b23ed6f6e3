package sim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/converge"
	rule "cairn/converge/verdict"
	"cairn/lab/scenario"
	"cairn/node"
)

var calibrationRuns = flag.Int("calibrate", 100, "the number of runs of TestStatedRiskIsCalibrated")

// A trial is a network in which the first host accepts a payment, while others are cut off or absent. The last host is
// an attacker with a tenth of the running hash rate, which states that it does not mine. When the payment is made, it
// goes over to the hosts that are cut off, and brings them the public chain.
type trial struct {
	*Network
	t               *testing.T
	r               *rand.Rand
	near, far, away []int // the sides of the cut, and the hosts that stop
	attacker        int
}

const (
	trialSpacing = 10 // seconds between blocks
	trialHonest  = 7
)

func newTrial(t *testing.T, seed uint64) *trial {
	x := &trial{t: t, r: rand.New(rand.NewPCG(seed, 63)), near: []int{0}, attacker: trialHonest}
	hosts, graph := make([]Host, trialHonest+1), &scenario.EdgeList{}
	var running int64
	for i := range trialHonest {
		hosts[i] = Host{Name: fmt.Sprint("node", i), Power: 9 * []int64{0, 1, 2, 3, 5}[max(x.r.IntN(5), 1-i)]}
		side := []*[]int{&x.near, &x.near, &x.near, &x.near, &x.far, &x.far, &x.away}[x.r.IntN(7)]
		if i > 0 {
			*side = append(*side, i)
			graph.Edges = append(graph.Edges, [2]int{i, x.r.IntN(i)}, [2]int{i, (*side)[0]})
		}
		if i == 0 || side != &x.away {
			running += hosts[i].Power
		}
		graph.Edges = append(graph.Edges, [2]int{i, x.attacker})
	}
	hosts[x.attacker] = Host{Name: "attacker", Power: running / 9, Secretive: true}
	x.build(seed, hosts, graph, trialSpacing, 256)
	if seed%2 == 1 {
		x.namePeers()
	}
	x.Mine(blockWork / trialSpacing)
	return x
}

// build creates the network, with the given seconds between blocks and Limits.Window.
func (tr *trial) build(seed uint64, hosts []Host, graph *scenario.EdgeList, spacing int64, window int) {
	p, err := experimentRules(&chain.Params{Spacing: spacing, HalfLife: 86_400, Ahead: 7200})
	tr.must(err)
	tr.Network, err = New(Config{
		Params: p, Nodes: hosts, Seed: seed, Shape: scenario.Topology{Shape: scenario.Graph, Graph: graph}, Share: true, Census: true,
		Links: scenario.Links{Delays: scenario.Uniform}, Limits: Limits{Window: window, Sights: 16, PoolEvery: 1 << 40},
	})
	tr.must(err)
}

// namePeers lets each host name its neighbours, as --peer does.
func (tr *trial) namePeers() {
	for _, h := range tr.hosts {
		h.census.network.Named = map[string]node.Peer{}
		for _, id := range h.near {
			h.census.network.Named[tr.hosts[id].Name] = tr.hosts[id].name
		}
	}
}

func (tr *trial) must(err error) {
	tr.t.Helper()
	if err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *trial) pass(seconds int) { tr.must(tr.Run(tr.Now() + chain.Time(1000*seconds))) }

func (tr *trial) apply(a scenario.Action, groups ...[]int) {
	tr.Do(&scenario.Event{Action: a, Groups: groups, Nodes: groups[0]})
}

// pay causes the faults, and returns the block with the payment, or nil if the seller's side finds none.
func (tr *trial) pay() *block {
	tr.pass(5)
	for _, i := range tr.away {
		tr.apply([]scenario.Action{scenario.Stop, scenario.Kill, scenario.Pause}[tr.r.IntN(3)], []int{i})
	}
	tr.apply(scenario.Cut, tr.far, slices.Concat(tr.near, tr.away, []int{tr.attacker}))
	tr.pass(tr.r.IntN(3) * tr.r.IntN(40))
	if tr.r.IntN(4) == 0 { // the seller restarts during the split
		tr.apply(scenario.Kill, []int{0})
		tr.apply(scenario.Start, []int{0})
		tr.pass(2)
	}
	tr.apply(scenario.Cut, []int{tr.attacker}, slices.Concat(tr.near, tr.away))
	tr.apply(scenario.Heal, []int{tr.attacker}, tr.far)
	before := tr.hosts[0].disk.tip
	for range 600 {
		tr.pass(1)
		if b := tr.hosts[0].disk.tip; b != before {
			return b
		}
	}
	return nil
}

// accept waits until the seller shows a risk at a random depth or later.
func (tr *trial) accept(payment *block) (v Verdict, depth int64) {
	for want := int64(1 + tr.r.IntN(4)*tr.r.IntN(6)); depth < want+5 && tr.Now() < 1_500_000; tr.pass(1) {
		depth = converge.OfBlock(tr.hosts[0].node, tr.Tip(0).ID, payment.id).N
		if depth == converge.Off {
			break
		}
		if depth >= want {
			var err error
			v, err = tr.Verdict(0, payment.id)
			tr.must(err)
		}
		if v.Risk != nil {
			break
		}
	}
	return v, depth
}

// riskByPace returns the risk that the seller would show now if no node of its side had stated a rate. It returns nil
// if there is none, or if no miner is away, so that the rates do not matter.
func (tr *trial) riskByPace(payment *block) *float64 {
	f := tr.hosts[0].factsAbout(payment.id)
	for _, nodes := range [][]rule.Node{f.Nodes, f.Distant} {
		for i, n := range nodes {
			if n.Fresh && n.Depth.Reaches(1) {
				nodes[i].Rate = nil
			}
		}
	}
	if v := rule.Of(f, rule.Usual); v.AwayShare > 0 {
		return v.Risk
	}
	return nil
}

// isUndone lets the race run, and heals the network as soon as a branch without the payment is heavier. The attacker
// gives up at 12 blocks behind, or after 100 blocks.
func (tr *trial) isUndone(payment *block) bool {
	seller := tr.hosts[0]
	for range 100 * trialSpacing / 2 {
		rival := tr.world.genesis
		for _, h := range tr.hosts {
			if tip := h.disk.tip; !tip.descendsFrom(payment) && tip.entry.State.Beats(rival.entry.State) {
				rival = tip
			}
		}
		if rival.height() > seller.disk.tip.height() {
			tr.Mine(0)
			tr.Do(&scenario.Event{Action: scenario.Heal})
			tr.pass(20)
			break
		}
		if rival.height()+12 <= seller.disk.tip.height() || !seller.disk.tip.descendsFrom(payment) {
			break
		}
		tr.pass(2)
	}
	return !seller.disk.tip.descendsFrom(payment)
}

// A band collects the payments whose stated risk was below a limit, and not in an earlier band.
type band struct {
	below, stated    float64
	payments, undone int64
}

type bands []band

func newBands() bands {
	return bands{{below: 0.001}, {below: 0.01}, {below: 0.1}, {below: 0.3}, {below: 1.1}}
}

func (bs bands) add(risk float64, undone bool) {
	b := &bs[slices.IndexFunc(bs, func(b band) bool { return risk < b.below })]
	b.payments++
	b.stated += risk
	if undone {
		b.undone++
	}
}

// isCalibrated logs the bands, and reports whether the excess of undone payments in each can be explained by chance.
func (bs bands) isCalibrated(t *testing.T) bool {
	ok := true
	for _, b := range bs {
		odds := converge.OddsOfMore(b.undone, b.payments, int64(b.stated*1e6), b.payments*1e6)
		t.Logf("risk below %5.1f %%: %4d payments, %6.2f expected, %3d undone, by chance 1 in %d",
			min(100, 100*b.below), b.payments, b.stated, b.undone, odds)
		ok = ok && odds < 1000
	}
	return ok
}

// docs/performance.md has the main results of -calibrate 3200. As a control, the test rates the same payments by a
// formula that ignores missing nodes, which must fail the check:
//
//	its risk     expected to be undone  undone
//	below 0.1 %  0.09                   56
//	0.1 to 1 %   1.2                    44
//	1 to 10 %    7.6                    41
//	10 to 30 %   149                    187
//
// If the nodes on the seller's side state no hash rates, the risk is computed from the growth of their chain. Of 1,171
// such payments, 434 are expected to be undone, and 170 are. The check passes in every range of risks.
func TestStatedRiskIsCalibrated(t *testing.T) {
	runs := *calibrationRuns
	if testing.Short() {
		runs = 10
	}
	stated, naive, paced, accepted := newBands(), newBands(), newBands(), 0
	for seed := range uint64(runs) {
		x := newTrial(t, seed)
		payment := x.pay()
		if payment == nil {
			continue
		}
		if v, depth := x.accept(payment); v.Risk != nil {
			byPace := x.riskByPace(payment)
			undone := x.isUndone(payment)
			if byPace != nil {
				paced.add(*byPace, undone)
			}
			stated.add(*v.Risk, undone)
			naive.add(v.RiskAt(rule.UsualShare-v.AwayShare, depth), undone)
			accepted++
		}
	}
	t.Logf("%d of %d runs stated a risk", accepted, runs)
	if !stated.isCalibrated(t) || accepted < runs/3 {
		t.Error("more payments were undone than stated, or too few had a risk")
	}
	t.Log("with the pace in place of the rates of the seller's side:")
	if !paced.isCalibrated(t) {
		t.Error("more payments were undone than stated")
	}
	t.Log("without the share of the missing nodes:")
	if naive.isCalibrated(t) && runs >= 1000 {
		t.Error("the check does not notice a formula that ignores missing nodes")
	}
}
