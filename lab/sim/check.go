package sim

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/node/mempool"
)

// CheckConfig limits the size of the random networks that Check generates.
type CheckConfig struct {
	Nodes  int // maximum number of nodes; default 20
	Blocks int // approximate number of blocks found while there are faults; default 200

	Validators int // maximum number of validators, some of which may be traitors; 0 means none
}

// Coverage counts rare events in checked runs. Checks prove little if these events never happen.
type Coverage struct {
	Reorgs3    int `json:"reorganisations_3_deep"`
	Reorgs10   int `json:"reorganisations_10_deep"`
	Orphans    int `json:"chains_of_orphans"`
	BothSides  int `json:"one_coin_spent_on_both_branches"`
	TornReorgs int `json:"crashes_inside_a_reorganisation"`
	Evictions  int `json:"evictions"`
	Replaced   int `json:"replacements"`
	Restarts   int `json:"restarts"`
	Undone     int `json:"payments_undone"`

	FinalReorgs int `json:"reorganisations_to_a_final_block,omitempty"`
	Conflicts   int `json:"conflicts_of_final_blocks,omitempty"`
	LostFinal   int `json:"final_blocks_lost,omitempty"`
	Convicted   int `json:"validators_convicted,omitempty"`
}

// Add adds the counts of another run to c.
func (c *Coverage) Add(o Coverage) {
	c.Reorgs3 += o.Reorgs3
	c.Reorgs10 += o.Reorgs10
	c.Orphans += o.Orphans
	c.BothSides += o.BothSides
	c.TornReorgs += o.TornReorgs
	c.Evictions += o.Evictions
	c.Replaced += o.Replaced
	c.Restarts += o.Restarts
	c.Undone += o.Undone
	c.FinalReorgs += o.FinalReorgs
	c.Conflicts += o.Conflicts
	c.LostFinal += o.LostFinal
	c.Convicted += o.Convicted
}

// Checked is the result of checking one random network.
type Checked struct {
	Seed       uint64   `json:"seed"`
	Violations []string `json:"violations"`
	Hash       string   `json:"history_hash"`
	Coverage   Coverage `json:"coverage"`
	Scenario   string   `json:"scenario"` // text of a scenario file that repeats the run
}

// Check simulates a random network, which it generates from a seed, and injects faults of every kind. After the last
// fault has ended, it checks whether the nodes followed the consensus rules, and whether they agree with each other.
// With every fourth seed, the links keep losing messages until the end.
func Check(ended func() error, cfg CheckConfig, seed uint64) (*Checked, error) {
	cfg.Nodes, cfg.Blocks = cmp.Or(cfg.Nodes, 20), cmp.Or(cfg.Blocks, 200)
	return checkText(ended, invent(cfg, stream(seed, "invent", 0), seed%4 == 3), seed)
}

// playText runs a scenario with the configuration that Check uses. If a node fails because of an internal error, the
// returned error wraps errOwn.
func playText(ended func() error, text string, seed uint64) (*play, error) {
	s, err := scenario.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("seed %d: %w", seed, err)
	}
	p, err := newPlay(s, seed, func(cfg *Config) {
		cfg.Limits.Pool = smallPool(seed)
		cfg.ended = ended
	})
	if err != nil {
		return nil, err
	}
	p.n.tear, p.spends = stream(seed, "tear", 0), stream(seed, "rewards", 0)
	return p, p.run(ended)
}

// smallPool returns the maximum size of the mempools in a run, in bytes. For one seed in four, the size is so small
// that mempools evict payments. For all others, smallPool returns 0, which means the default size.
func smallPool(seed uint64) int {
	r := stream(seed, "pool", 0)
	if r.IntN(4) > 0 {
		return 0
	}
	return 1000 + r.IntN(4000)
}

// checkText runs and checks a scenario. An internal error of a node also counts as a violation.
func checkText(ended func() error, text string, seed uint64) (*Checked, error) {
	result := &Checked{Seed: seed, Violations: []string{}, Scenario: text}
	p, err := playText(ended, text, seed)
	if errors.Is(err, errOwn) {
		result.Violations = append(result.Violations, err.Error())
		return result, nil
	}
	if err != nil {
		return nil, err
	}
	played, err := p.judgeRun()
	if err != nil {
		return nil, err
	}
	result.Hash = played.Hash
	for _, c := range played.Report.Checks {
		isExcused := c.Kind == judge.OfClaim && p.hasLostFinalBlock() // a random scenario claims only that all agree
		if c.Verdict == judge.Fail && !isExcused {
			result.Violations = append(result.Violations, c.Name+": "+c.Detail)
		}
	}
	result.Violations = append(result.Violations, p.findViolations()...)
	result.Coverage = p.countRareEvents()
	return result, nil
}

// invent returns the text of a scenario with random faults of every kind. After the last fault ends, the scenario
// continues for calmFor or, if lossy is set, for lossyFor with lost messages.
func invent(cfg CheckConfig, r *rand.Rand, lossy bool) string {
	nodes := 3 + r.IntN(max(1, cfg.Nodes-2))
	topology, mostLoss := fmt.Sprintf("topology random %d", 2+r.IntN(3)), 30
	if lossy && nodes <= 8 {
		topology, mostLoss = "topology full", 55 // the most at which the judge still requires the shared chain to grow
	}
	i := generator{r: r, nodes: nodes, processes: map[int]scenario.Process{}}
	var committee []string
	if cfg.Validators > 0 {
		committee = i.drawValidatorStatements(cfg.Validators, r)
	}
	if i.traitors > 0 {
		topology = "topology full" // traitors need a link to each side of a cut
	}
	lines := append([]string{fmt.Sprintf("nodes %d", nodes), "links 50ms jitter 40ms", topology}, committee...)
	faults := time.Duration(cfg.Blocks) * 2 * time.Second
	var first time.Duration
	if i.traitors > 0 {
		first = faults / 2 // their attack needs a cut that lasts
	}
	for at := first; at < faults; at += time.Duration(200+r.IntN(3000)) * time.Millisecond {
		if event := i.randomEvent(); event != "" {
			lines = append(lines, fmt.Sprintf("at %v %s", at, event))
		}
	}
	for _, event := range i.faultEndingEvents() {
		lines = append(lines, fmt.Sprintf("at %v %s", faults, event))
	}
	end := faults + calmFor
	if lossy {
		lines, end = append(lines, fmt.Sprintf("at %v lose %d%%", faults, mostLoss-r.IntN(26))), faults+lossyFor
	}
	lines = append(lines, fmt.Sprintf("until %v", end))
	if i.traitors == 0 {
		lines = append(lines, "expect all agree")
	}
	return strings.Join(lines, "\n") + "\n"
}

const (
	calmFor  = 90 * time.Second // time without faults at the end of a random scenario
	lossyFor = 4 * time.Minute  // the same if messages are still lost; long enough for the judge to notice a stalled network
)

// generator generates the random events of a scenario. It remembers the active faults, so that it can end them.
type generator struct {
	r     *rand.Rand
	nodes int
	cut   bool
	paid  []int // sender of each payment so far; the payments are named P0, P1, …

	processes map[int]scenario.Process

	traitors int // number of double-voting validators, which are the first nodes; cuts leave them linked to both sides
}

func name(node int) string { return fmt.Sprintf("node%d", node+1) }

func (g *generator) randomEvent() string {
	a, b := g.r.IntN(g.nodes), g.r.IntN(g.nodes)
	switch kind := g.r.IntN(100); {
	case kind < 60:
		return g.randomPaymentEvent(a, b)
	case kind < 68:
		return g.nextCutOrHealEvent()
	case kind < 80:
		return g.toggleFault(a, []scenario.Action{scenario.Kill, scenario.Kill, scenario.Stop}[g.r.IntN(3)], scenario.Start)
	case kind < 86:
		return g.toggleFault(a, scenario.Pause, scenario.Resume)
	case kind < 88 && g.processes[a] == scenario.Running:
		return "wipe " + name(a)
	case kind < 91:
		g.cut = true
		return fmt.Sprintf("lose %d%%", 5+g.r.IntN(40))
	case kind < 94 && a != b:
		g.cut = true
		return fmt.Sprintf("slow %s > %s by %dms", name(a), name(b), 100+g.r.IntN(3000))
	case kind < 97:
		return fmt.Sprintf("power %s %d", name(a), g.r.IntN(5))
	}
	return fmt.Sprintf("skew %s by %+ds", name(a), g.r.IntN(40)-20)
}

// randomPaymentEvent returns a payment event. One payment in three double-spends the coin of an earlier payment.
func (g *generator) randomPaymentEvent(a, b int) string {
	if n := len(g.paid); n > 0 && g.r.IntN(3) == 0 {
		rival := max(0, n-1-g.r.IntN(5))
		g.paid = append(g.paid, g.paid[rival])
		fee := ""
		if g.r.IntN(2) == 0 {
			fee = " fee 0.01"
		}
		return fmt.Sprintf("%s pays %s 2%s as P%d with the coin of P%d via %s", name(g.paid[rival]), name(b), fee, n, rival, name(a))
	}
	g.paid = append(g.paid, a)
	return fmt.Sprintf("%s pays %s 1 as P%d", name(a), name(b), len(g.paid)-1)
}

func (g *generator) nextCutOrHealEvent() string {
	g.cut = !g.cut
	if !g.cut {
		return "heal"
	}
	var sides [2][]string
	for n := g.traitors; n < g.nodes; n++ {
		side := g.r.IntN(2)
		sides[side] = append(sides[side], name(n))
	}
	if len(sides[0]) == 0 || len(sides[1]) == 0 {
		return "lose 10%"
	}
	return "cut " + strings.Join(sides[0], " ") + " | " + strings.Join(sides[1], " ")
}

// toggleFault returns the event that halts a running node, or the one that ends this fault. It returns "" if the node
// has another fault.
func (g *generator) toggleFault(n int, halt, end scenario.Action) string {
	action := end
	if g.processes[n] == scenario.Running {
		action = halt
	}
	next, applies := g.processes[n].After(action)
	if !applies {
		return ""
	}
	g.processes[n] = next
	return action.Verb() + " " + name(n)
}

// faultEndingEvents returns the events that end all active faults.
func (g *generator) faultEndingEvents() []string {
	events := []string{"heal"}
	for n := range g.nodes {
		switch g.processes[n] {
		case scenario.Stopped:
			events = append(events, "start "+name(n))
		case scenario.Paused:
			events = append(events, "resume "+name(n))
		}
		if n < g.traitors {
			events = append(events, "turn "+name(n)+" honest")
		}
		events = append(events, "skew "+name(n)+" by 0s", "power "+name(n)+" 1")
	}
	return events
}

// findViolations returns the rule violations that it finds after a run. To check the chains, it uses a ledger: a second
// implementation of the consensus rules, which the nodes do not use.
func (p *play) findViolations() (violations []string) {
	violations = slices.Concat(p.n.skipped, p.auditFinality())
	tips := map[*block]bool{}
	for _, h := range p.n.hosts {
		if !h.up || tips[h.disk.tip] {
			continue
		}
		tips[h.disk.tip] = true
		if err := p.revalidateChain(h.disk.tip); err != nil {
			violations = append(violations, fmt.Sprintf("%s follows a chain that cannot be: %v", h.Name, err))
		}
	}
	best := p.heaviestTip()
	lossy := slices.ContainsFunc(p.n.edges, func(l *link) bool { return l.ways[0].lose > 0 }) // if so, a node may lag behind for a while
	for i, h := range p.n.hosts {
		violations = append(violations, p.reorgsWithoutMoreWork(i)...)
		if h.up && !lossy && best.descendsFrom(h.lastFinalBlock()) && h.disk.tip.height()+2 < best.height() &&
			p.weights.totalWork(h.disk.tip).Cmp(p.weights.totalWork(best)) < 0 {
			violations = append(violations,
				fmt.Sprintf("%s stands at height %d, and %d is known", h.Name, h.disk.tip.height(), best.height()))
		}
		violations = append(violations, p.lostPayments(h)...)
	}
	return violations
}

// reorgsWithoutMoreWork returns a violation for each reorganisation of a host to a branch that does not have more work.
// It ignores the last reorganisation before a crash, because the crash may have interrupted it, and those that lead
// to a final block.
func (p *play) reorgsWithoutMoreWork(host int) (violations []string) {
	var from, to *block
	undone := false
	for i, l := range p.rec.lines[host] {
		if l.Kind != history.Start && l.Kind != history.Tip {
			continue
		}
		if l.Kind == history.Tip && undone && p.weights.totalWork(to).Cmp(p.weights.totalWork(from)) <= 0 {
			violations = append(violations, fmt.Sprintf("%s left block %s at height %d for %s at height %d, which has no more work",
				p.n.hosts[host].Name, from.id.Short(), from.height(), to.id.Short(), to.height()))
		}
		from, undone = to, len(l.Undo) > 0 && !p.reorgForcedByFinality(p.rec.lines[host][i:])
		to = p.n.world.blocks[p.rec.tipAfter(l.Record)]
	}
	return violations
}

// heaviestTip returns the tip with the most work among the tips of all running hosts.
func (p *play) heaviestTip() *block {
	best := p.n.world.genesis
	for _, h := range p.n.hosts {
		if h.up && p.weights.totalWork(h.disk.tip).Cmp(p.weights.totalWork(best)) > 0 {
			best = h.disk.tip
		}
	}
	return best
}

func (p *play) revalidateChain(tip *block) error {
	l := newLedger(p.params)
	for height := uint64(1); height <= tip.height(); height++ {
		b := tip.ancestorAt(height)
		if err := l.applyBlock(b.contents().body.Block(), height); err != nil {
			return fmt.Errorf("block %s at height %d: %w", b.id.Short(), height, err)
		}
	}
	return nil
}

// lostPayments returns a violation for each payment that a host acknowledged and then lost. A payment is lost if it is
// neither confirmed nor in the host's mempool, although it was not replaced and is still valid on the host's chain.
func (p *play) lostPayments(h *host) (violations []string) {
	if !h.up {
		return nil
	}
	pool := h.node.Mempool()
	for _, id := range h.own {
		tx := p.n.world.paymentByID(id).Tx()
		if pool.Has(id) || h.node.Awaits(id) || p.isTxConfirmed(h.disk.tip, id) || p.isTxUnconfirmable(h.disk.tip, tx) {
			continue
		}
		if p.leftMempoolForGood(h.id, id) ||
			slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { _, spent := pool.Spender(in.Prev); return spent }) {
			continue
		}
		violations = append(violations, fmt.Sprintf("%s acknowledged payment %s and lost it", h.Name, id.Short()))
	}
	return violations
}

// leftMempoolForGood reports whether a payment left a node's mempool for good, according to the node's
// history. The mempool itself forgets this when the node restarts.
func (p *play) leftMempoolForGood(host int32, payment chain.Hash) bool {
	for _, l := range slices.Backward(p.rec.lines[host]) {
		if l.Kind == history.Pool && *l.ID == payment {
			return !slices.Contains([]mempool.Reason{mempool.Added, mempool.Returned, mempool.Confirmed}, mempool.Reason(l.Why))
		}
	}
	return false
}

func (p *play) isTxConfirmed(tip *block, id chain.Hash) bool {
	at := chain.OutPoint{Tx: id}
	life := p.n.world.coins[at]
	return life.coinCreatedOnBranch(tip, at) != nil
}

// isTxUnconfirmable reports whether tx can no longer be confirmed on the branch that ends in tip, because another
// payment has spent one of its inputs, or because an input does not exist on that branch.
func (p *play) isTxUnconfirmable(tip *block, tx *chain.Tx) bool {
	return slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return p.n.world.unspentCoinOnBranch(tip, in.Prev) == nil })
}

func (p *play) countRareEvents() (c Coverage) {
	for _, lines := range p.rec.lines {
		starts := 0
		for _, l := range lines {
			if len(l.Undo) >= 3 {
				c.Reorgs3++
			}
			if len(l.Undo) >= 10 {
				c.Reorgs10++
			}
			for _, id := range l.Undo {
				c.Undone += len(p.n.world.blocks[id].contents().body.Txs())
			}
			switch {
			case l.Kind == history.Start:
				starts++
			case l.Why == string(mempool.Evicted):
				c.Evictions++
			case l.Why == string(mempool.Replaced):
				c.Replaced++
			}
		}
		c.Restarts += max(0, starts-1)
	}
	for _, life := range p.n.world.coins {
		spenders := life.spendingBlocks()
		for i, a := range spenders {
			for _, b := range spenders[:i] {
				if !a.descendsFrom(b) && !b.descendsFrom(a) {
					c.BothSides++
				}
			}
		}
	}
	c.TornReorgs, c.Orphans = p.n.torn, p.n.chains
	if p.n.committee != nil {
		p.countFinalityEvents(&c)
	}
	return c
}
