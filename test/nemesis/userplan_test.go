package nemesis_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// userPrefix marks the seeds of drawUserPlan, as in u7.
const userPrefix = "u"

// An episode is something that a user does to a healthy network. Afterwards, the user pays and waits on each running
// node, follows the advice on one of them, and then undoes what is left.
type episode struct {
	Steps    []step
	Observer int           // node on which the user follows the advice
	Timeout  time.Duration // of the first waits
	ForGood  bool          // whether the user calls an absent node gone for good, provided that it has no branch of its own
}

type step struct {
	Kind string
	Node int
}

// The kinds of steps.
const (
	peersOff     = "peers off"
	mineStop     = "mine stop"
	mineMore     = "higher limit"
	mineLess     = "lower limit"
	ctrlC        = "Ctrl-C"
	kill         = "kill -9"
	startAgain   = "start"
	startIdle    = "start without --mine"
	newDirectory = "start in a new directory"
	newChain     = "start with a deleted chain"
	refuseTip    = "invalidateblock"
	mineSome     = "moderate limit"
	ban          = "ban of the --peer"
	wrongPort    = "start in a new directory with an RPC port as --peer"
	noPeer       = "start in a new directory without --peer"
	shortPause   = "short pause"
	longPause    = "long pause"
)

const (
	shortWait = 15 * time.Second        // a healthy network needs 6 s on average
	longWait  = silence + 8*time.Second // lets a node confirm a payment after the others' claims have expired

	userPlanLength = 45 * time.Second // a plan gets further episodes until their first waits may last this long
)

// drawUserPlan draws two or three nodes on one computer, of which one or two mine, and what their user does.
func drawUserPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 1))
	p := plan{Seed: seed, User: true, Miners: true, Shape: pick(r, "chain", "chain", "star")}
	n := pick(r, 2, 3, 3)
	for i := range n {
		p.Peers = append(p.Peers, p.peersOf(i))
	}
	p.Power = make([]int, n)
	miners := r.Perm(n)
	p.Power[miners[0]] = 3
	p.Power[miners[1]] = pick(r, 0, 0, 1)
	kinds := []string{"fork", "fork", "off", "no miner", "new miner", "slow", "restart", "restart", "stop", "stop", "recreate", "refuse"}
	kinds = append(kinds, "recreate", "return", "return", "long fork", "ban", "ban", "wrong port")
	if p.Shape == "chain" && n == 3 {
		kinds = append(kinds, "line", "line", "line", "line")
	}
	p.OneAccount = r.IntN(3) > 0
	if p.OneAccount { // otherwise, a node without peers cannot know that there are others
		kinds = append(kinds, "no peer", "no peer")
	}
	for length := time.Duration(0); length < userPlanLength; {
		kind := pick(r, kinds...)
		kinds = slices.DeleteFunc(kinds, func(other string) bool { return other == kind })
		e := p.drawEpisode(r, kind)
		p.Episodes = append(p.Episodes, e)
		length += e.Timeout
	}
	return p
}

func (p *plan) drawEpisode(r *rand.Rand, kind string) episode {
	nodes := r.Perm(len(p.Peers))
	struck := nodes[0]
	e := episode{Observer: pick(r, nodes...), Timeout: shortWait, ForGood: r.IntN(2) == 0}
	main := slices.Index(p.Power, slices.Max(p.Power))
	others := slices.DeleteFunc(slices.Clone(nodes), func(n int) bool { return n == main })
	other, last := pick(r, others...), len(nodes)-1
	switch kind {
	case "fork":
		e.Steps = []step{{peersOff, pick(r, main, other)}, {mineMore, other}}
		e.Timeout, e.ForGood = longWait, false
	case "off":
		e.Steps = append([]step{{peersOff, struck}}, pick(r, nil, p.onMiners(mineStop))...)
	case "no miner":
		e.Steps = p.onMiners(mineStop)
	case "new miner":
		e.Steps = append(p.onMiners(mineStop), step{mineMore, other})
	case "slow":
		e.Steps = p.onMiners(mineLess)
	case "restart":
		e.Steps = append(onEach(pick(r, ctrlC, ctrlC, kill), nodes), onEach(pick(r, startAgain, startIdle), r.Perm(len(nodes)))...)
	case "stop":
		e.Steps = []step{{pick(r, ctrlC, kill), struck}}
		e.Observer = nodes[1]
	case "recreate":
		e.Steps = []step{{pick(r, ctrlC, kill), struck}, {pick(r, newDirectory, newDirectory, newChain), struck}}
	case "refuse":
		e.Steps = []step{{mineStop, other}, {refuseTip, other}}
	case "return": // the peers leave in order, and return while the main miner does not listen
		e.Steps = slices.Concat(onEach(ctrlC, others), []step{{peersOff, main}}, onEach(startAgain, others), []step{{mineMore, other}})
		e.Observer, e.Timeout, e.ForGood = main, longWait, false
	case "long fork":
		e.Steps = []step{{peersOff, main}, {mineMore, other}, {longPause, main}}
		e.Observer, e.ForGood = main, false
	case "line": // both ends mine, and have stated their rates when the node between them stops
		e.Observer = pick(r, 0, last)
		e.Steps = []step{{mineStop, 1}, {mineSome, e.Observer}, {mineMore, last - e.Observer}, {shortPause, 1}, {pick(r, ctrlC, ctrlC, kill), 1}}
	case "ban":
		e.Steps = []step{{ban, max(struck, 1)}}
	case "wrong port":
		e.Steps, e.Observer = []step{{ctrlC, last}, {wrongPort, last}}, last
	case "no peer":
		e.Steps, e.Observer = []step{{ctrlC, last}, {noPeer, last}}, last
	}
	return e
}

func (p *plan) onMiners(kind string) (steps []step) {
	for node, power := range p.Power {
		if power > 0 {
			steps = append(steps, step{kind, node})
		}
	}
	return steps
}

func onEach(kind string, nodes []int) (steps []step) {
	for _, node := range nodes {
		steps = append(steps, step{kind, node})
	}
	return steps
}

func (e episode) String() string {
	var parts []string
	for _, s := range e.Steps {
		parts = append(parts, fmt.Sprintf("%s on %s", s.Kind, name(s.Node)))
	}
	return strings.Join(parts, ", ")
}

func (p *plan) describeUser() string {
	s := fmt.Sprintf("a %s of %d nodes on one computer, hash rates %v", p.Shape, len(p.Peers), p.Power)
	if !p.OneAccount {
		s += ", each in its own account"
	}
	for _, e := range p.Episodes {
		s += fmt.Sprintf("\n  %v; follow the advice of %s", e, name(e.Observer))
	}
	return s
}
