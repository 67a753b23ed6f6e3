package nemesis_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// A plan describes the network and the faults of one seed. Nodes are numbered from 0.
type plan struct {
	Seed       uint64
	Shape      string  // chain, star or mesh
	Invite     bool    // whether nodes connect with --invite and --join, instead of --peer
	Transport  string  // tcp, quic or both
	Peers      [][]int // for each node, the nodes that it is told to connect to; all have lower numbers
	Power      []int   // relative hash rates
	Miners     bool    // whether the nodes run their own miners, and so know their hash rates; otherwise, the test requests blocks
	Validators int     // the nodes below this number vote
	Unused     int     // number of addresses that the shop hands out without being paid
	Rounds     []round

	User       bool // whether the nodes share a computer, and their user causes Episodes instead of Rounds
	OneAccount bool // whether a user's nodes share a home directory, and so know of each other
	Episodes   []episode

	Bridge bool // whether the last node links two groups, in place of Rounds

	Weeks []week // of a term, which has only these, Seed and Validators

	// A plan for named nodes has only Seed and these fields.
	Network string // on which most of them are
	Market  marketPlan
	Actions []action
}

// A round applies its faults one after another, repairs them together, and waits until the nodes agree.
type round struct {
	Faults []fault
	Calm   time.Duration // time without faults after the nodes have agreed
}

type fault struct {
	Kind   string
	Nodes  []int         // nodes that the fault strikes; for a fault between nodes, one of the two sides
	Amount int           // loss in percent, delay in milliseconds, or the last number of the new address
	Hold   time.Duration // time until the next fault of the round, or until the repair
}

// The kinds of faults.
const (
	linkDown    = "link down"
	split       = "split"
	oneWay      = "one-way drop"
	reject      = "reject"
	loss        = "packet loss"
	delay       = "delay"
	suspend     = "suspension"
	sleep       = "suspension without link"
	powerCut    = "power cut"
	allKilled   = "everyone killed"
	allStopped  = "everyone stopped"
	forget      = "forgotten connections"
	move        = "new address"
	moveRestart = "new address and restart"
	restart     = "kill and restart"
	lostDisk    = "lost disk"
	quit        = "goodbye"
	quitUnseen  = "goodbye while another is off"
	vanish      = "closed lid"
	stuck       = "refused block"
	newcomer    = "newcomer during a split"
	loneRestart = "restart while cut off"
)

var (
	betweenSides = []string{split, oneWay, reject}
	lasting      = append([]string{linkDown, loss, delay, suspend, sleep, powerCut}, betweenSides...)
	instant      = []string{forget, move, moveRestart, restart}
	everyoneOff  = []string{allKilled, allStopped}
	absences     = []string{quit, quitUnseen, vanish, stuck}
	ignorance    = []string{newcomer, loneRestart}
)

const (
	largeNetwork = 13               // from this size on, nodes relay claims in batches
	silence      = 32 * time.Second // longer than a claim is recent
	planLength   = 70 * time.Second // a plan gets further rounds until it lasts this long
	longOutage   = 65 * time.Second // longer than the longest pause between two dials
	longCalm     = 45 * time.Second // longer than a dead connection remains open
)

func drawPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 0))
	p := plan{Seed: seed, Shape: pick(r, "chain", "star", "mesh"), Transport: pick(r, "tcp", "quic", "both"), Unused: pick(r, 0, 0, 0, 25)}
	p.Invite = p.Shape != "chain" && p.Transport != "quic" && r.IntN(3) > 0 // a code names a TCP port
	n := pick(r, 3, 3, 4, 5)
	if seed%10 == 0 {
		n, p.Shape = largeNetwork, pick(r, "star", "mesh")
	}
	for i := range n {
		p.Peers = append(p.Peers, p.peersOf(i))
		p.Power = append(p.Power, pick(r, 0, 1, 2, 3, 6))
	}
	p.Power[0] = max(p.Power[0], 2)
	p.Validators = pick(r, 0, 0, 0, min(n, 5), min(n-1, 4))
	if p.Miners = p.Validators == 0 && r.IntN(3) == 0; p.Miners {
		p.Power[0], p.Power[n-1] = 6, min(p.Power[n-1], 1) // the others can do without the last node
	}
	if p.Validators < n {
		p.Rounds = append(p.Rounds, p.drawComingOrGoing(r))
	}
	for long := r.IntN(4) == 0; p.length() < planLength && n < largeNetwork || len(p.Rounds) < 2; long = false {
		p.Rounds = append(p.Rounds, p.drawRound(r, long))
	}
	if p.Validators > 0 && r.IntN(3) > 0 {
		p.Rounds = slices.Insert(p.Rounds, r.IntN(len(p.Rounds)), p.drawLostDisk(r))
	}
	return p
}

func (p *plan) peersOf(node int) (peers []int) {
	for other := range node {
		switch {
		case p.Shape == "chain" && other != node-1:
		case (p.Shape == "star" || p.Invite) && other != 0: // in a mesh, nodes that join discover each other
		case other >= 2 && other < node-2: // a large mesh is not complete
		default:
			peers = append(peers, other)
		}
	}
	return peers
}

// drawRound draws one fault, or a lasting fault and a second one that strikes another node in the meantime.
func (p *plan) drawRound(r *rand.Rand, long bool) round {
	nodes := r.Perm(len(p.Peers))
	all := slices.Concat(lasting, instant, instant, everyoneOff)
	faults := []fault{p.drawFault(r, pick(r, all...), nodes)}
	if long {
		faults[0] = p.drawFault(r, pick(r, lasting...), nodes)
		faults[0].Hold += longOutage
	}
	if slices.Contains(lasting, faults[0].Kind) && r.IntN(3) == 0 {
		second := pick(r, slices.Concat(lasting, instant)...)
		faults = append(faults, p.drawFault(r, second, nodes[1:]))
	}
	calm := time.Duration(3+r.IntN(5)) * time.Second
	if r.IntN(5) == 0 {
		calm = longCalm
	}
	return round{faults, calm}
}

// drawComingOrGoing draws a round in which the last node leaves or is replaced, or the first one restarts alone.
func (p *plan) drawComingOrGoing(r *rand.Rand) round {
	last, spare := len(p.Peers)-1, 1 // the last node does not depend on spare
	if p.Shape == "chain" {
		spare = 0
	}
	f := fault{Kind: pick(r, slices.Concat(absences, ignorance)...), Nodes: []int{last}, Hold: 3 * time.Second}
	if p.Miners {
		f.Kind = pick(r, vanish, vanish, quitUnseen)
	}
	if f.Kind == stuck && p.Validators > 0 { // a final block cannot be refused
		f.Kind = quit
	}
	switch f.Kind {
	case quit:
		if p.Shape == "mesh" && !p.Invite && p.Validators == 0 && p.Power[last] > 0 {
			f.Nodes[0] = 0 // all others have named it
		}
	case quitUnseen, newcomer:
		f.Nodes = append(f.Nodes, spare)
	case loneRestart:
		f.Nodes = []int{0, last}
	case vanish:
		f.Hold = silence
	}
	return round{[]fault{f}, 3 * time.Second}
}

// drawLostDisk draws a round in which a validator loses its votes, often while it cannot hear all others. A plan has at
// most one, because validators must lose their disks one after another.
func (p *plan) drawLostDisk(r *rand.Rand) round {
	faults := []fault{{Kind: lostDisk, Nodes: []int{r.IntN(p.Validators)}}}
	if r.IntN(3) > 0 {
		first := p.drawFault(r, pick(r, betweenSides...), r.Perm(len(p.Peers)))
		first.Hold /= 2
		faults[0].Hold = first.Hold
		faults = slices.Insert(faults, 0, first)
	}
	return round{faults, 5 * time.Second}
}

// drawFault draws a fault that strikes the first of the given nodes, or the first few.
func (p *plan) drawFault(r *rand.Rand, kind string, nodes []int) fault {
	f := fault{Kind: kind, Nodes: nodes[:1], Hold: time.Duration(10+r.IntN(20)) * time.Second}
	switch {
	case slices.Contains(betweenSides, kind):
		f.Nodes = nodes[:1+r.IntN(len(nodes)/2)]
	case slices.Contains(everyoneOff, kind):
		f.Nodes, f.Hold = nodes, f.Hold/4
	case slices.Contains(instant, kind):
		f.Hold = 0
	}
	switch kind {
	case loss:
		f.Amount = pick(r, 10, 30, 50)
	case delay:
		f.Amount = pick(r, 500, 1000, 2000)
	case move, moveRestart:
		f.Amount = 100 + len(p.Rounds)
	}
	return f
}

// share returns a node's share of the hash rate.
func (p *plan) share(node int) float64 {
	total := 0
	for _, power := range p.Power {
		total += power
	}
	return float64(p.Power[node]) / float64(total)
}

// length returns the duration of the plan, without the time that the nodes need to agree.
func (p *plan) length() (sum time.Duration) {
	for _, r := range p.Rounds {
		sum += r.Calm
		for _, f := range r.Faults {
			sum += f.Hold
		}
	}
	return sum
}

// label returns the plan's seed as the flag -seeds accepts it.
func (p *plan) label() string {
	switch {
	case p.isNamed():
		return fmt.Sprint(namedPrefix, p.Seed)
	case p.User:
		return fmt.Sprint(userPrefix, p.Seed)
	case p.Bridge:
		return fmt.Sprint(bridgePrefix, p.Seed)
	case p.isTerm():
		return fmt.Sprint(termPrefix, p.Seed)
	}
	return fmt.Sprint(p.Seed)
}

func (p *plan) String() string {
	switch {
	case p.isNamed():
		return p.describeNamed()
	case p.User:
		return p.describeUser()
	case p.Bridge:
		return p.describeBridge()
	case p.isTerm():
		return p.describeTerm()
	}
	how := "--peer"
	if p.Invite {
		how = "--join"
	}
	s := fmt.Sprintf("a %s of %d nodes with %s, transport %s, %d validators, hash rates %v",
		p.Shape, len(p.Peers), how, p.Transport, p.Validators, p.Power)
	if p.Miners {
		s += " of real miners"
	}
	for _, r := range p.Rounds {
		s += fmt.Sprintf("\n  %v; calm for %v", r, r.Calm)
	}
	return s
}

func (r round) String() string {
	var parts []string
	for _, f := range r.Faults {
		parts = append(parts, f.String())
	}
	return strings.Join(parts, ", then ")
}

func (f fault) String() string {
	s := fmt.Sprintf("%s of %s", f.Kind, names(f.Nodes))
	switch f.Kind {
	case loss:
		s += fmt.Sprintf(" (%d %%)", f.Amount)
	case delay:
		s += fmt.Sprintf(" (%d ms each way)", f.Amount)
	}
	if f.Hold > 0 {
		s += fmt.Sprint(" for ", f.Hold)
	}
	return s
}

func name(node int) string { return fmt.Sprint("node", node+1) }

func names(nodes []int) string {
	var list []string
	for _, n := range nodes {
		list = append(list, name(n))
	}
	return strings.Join(list, "+")
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
