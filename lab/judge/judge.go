package judge

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// Judge evaluates the histories of a run. The zero value is ready to use. Set Params if the histories do not contain
// the network's parameters, for example because the proof of work was simulated.
type Judge struct {
	Params *chain.Params
	// Txs checks the encoding and signatures of payments; nil means chain.CheckNamed. A simulator can set a faster
	// function if it has already checked the payments.
	Txs func([]chain.NamedTx) ([]chain.CheckedTx, error)
	// Block returns what Claims must know about a block. It is only used by Claims.
	Block func(chain.Hash) Block
	// Ancestors contains, by id, payments that the histories omit although a payment with a name descends from them.
	Ancestors map[chain.Hash]*chain.Tx
	// Plan is the scenario in the lab's history. If it is nil, the judge parses the scenario's text. A simulator that
	// judges a run repeatedly can set it to save time and memory.
	Plan *scenario.Scenario
	// Now is the current time in Unix milliseconds if the run is still in progress. A check whose result can still
	// change then has the verdict Open. If Now is 0 or after the end of the scenario, the run is over. If the run was
	// interrupted, claims that were still open have the verdict Unknown.
	Now int64

	lab           records               // the lab's history; without it, only the rules are checked, but no faults or expectations
	wallets       map[chain.Address]int // index in nodes of the node that owns each address
	tree          *tree
	plan          *scenario.Scenario
	seed          uint64
	namedPayments map[string]history.Entry // the lab's record of each payment with a name; its ID is nil if the node rejected it
	pace          pace
	lastTips      []*block // see distinctLastTips; set by Report
	progress
	timeline
}

// Block describes a block that a simulator has already validated.
type Block struct {
	Header chain.Header
	Miner  chain.Address     // address that the coinbase pays
	State  chain.State       // chain state after the block
	Txs    []chain.CheckedTx // can omit payments that spend no coin of a payment with a name
}

// Lab reads the lab's history.
func (j *Judge) Lab(r io.Reader) error { return j.lab.read(r) }

// Node reads the history of the node with the given name.
func (j *Judge) Node(name string, r io.Reader) error {
	n := newNode(name, nil)
	j.nodes = append(j.nodes, n)
	if err := n.read(r); err != nil {
		return fmt.Errorf("history of %s: %w", name, err)
	}
	return nil
}

// AddLab is like Lab, for records that are already in memory.
func (j *Judge) AddLab(lines []history.Entry) { j.lab.list = append(j.lab.list, lines...) }

// AddNode is like Node, for records that are already in memory.
func (j *Judge) AddNode(name string, lines []history.Entry) {
	j.nodes = append(j.nodes, newNode(name, lines))
}

// ErrEmpty is returned if the histories contain nothing to judge.
var ErrEmpty = errors.New("no node recorded a history")

// Report evaluates the histories. It returns an error only if it cannot evaluate them, not if a check fails.
func (j *Judge) Report() (*Report, error) {
	if err := j.indexHistories(); err != nil {
		return nil, err
	}
	supply := j.tree.validateBlocks()
	j.pace = j.measureBlockPace()
	j.lastTips = j.distinctLastTips()
	r := &Report{Verdict: Pass, Seed: j.seed, Simulated: j.header().Simulated, judge: j}
	if j.unfinished() && !j.interrupted {
		r.Verdict = Open
	}
	for _, c := range j.checkRules(supply) {
		r.addCheck(c, r.ruleMeaning(c.Text))
	}
	if j.plan != nil {
		for _, c := range j.checkFaultsHadEffect() {
			r.addCheck(c, faultMeaning)
		}
	}
	r.addClaimChecks()
	r.ByHand = j.manualEvents()
	r.Payments, r.Idle = j.countPayments(), j.eventsWithoutEffect()
	r.CAP = j.measurePartitions()
	r.Scores, r.power = j.nodeScores()
	return r, nil
}

// Claims evaluates only the claims of the scenario. This takes much less time and memory than a complete report. The
// field Block must be set. The histories need not contain the encoded blocks, nor records of payments other than
// those that a claim names and their ancestors.
func (j *Judge) Claims() ([]Check, error) {
	if err := j.indexHistories(); err != nil {
		return nil, err
	}
	for _, n := range j.nodes {
		for _, r := range n.list {
			if r.Kind == history.Pool && len(r.Raw) > 0 {
				_ = j.tree.checkPayment(r.Raw) // index the payment, even if no block contains it
			}
		}
	}
	j.pace = j.measureBlockPace()
	r := &Report{judge: j, Checks: []Check{}}
	r.addClaimChecks()
	return r.Checks, nil
}

func (r *Report) addClaimChecks() {
	if r.judge.plan == nil {
		return
	}
	for i := range r.judge.plan.Claims {
		c := &r.judge.plan.Claims[i]
		r.addCheck(r.judge.checkClaim(c), claimMeanings[c.Kind])
	}
}

func (j *Judge) indexHistories() error {
	network, err := j.networkParams()
	if err != nil {
		return err
	}
	j.tree = newTree(network)
	if j.Txs != nil {
		j.tree.check = j.Txs
	}
	j.tree.validated = j.Block
	for id, tx := range j.Ancestors {
		j.tree.indexInputs(id, tx)
	}
	for _, n := range j.nodes {
		for _, r := range n.list {
			if r.Kind == history.Block && r.ID != nil {
				j.tree.addBlock(*r.ID, r.Raw, r.Time)
			}
		}
	}
	j.tree.linkBlocks()
	j.lab = newRecords(j.lab.list)
	for _, n := range j.nodes {
		n.records = newRecords(n.list)
		n.readHistory(j.tree)
	}
	return j.readLabHistory()
}

// networkParams returns Params if it is set, and otherwise the parameters in the first record of a history.
func (j *Judge) networkParams() (*chain.Params, error) {
	if j.Params != nil {
		return j.Params, nil
	}
	if first := j.header(); len(first.Network) > 0 {
		return first.Params()
	}
	return nil, ErrEmpty
}

// header returns the first record of a history that describes the network, or an empty record if there is none.
func (j *Judge) header() *history.Record {
	lists := [][]history.Entry{j.lab.list}
	for _, n := range j.nodes {
		lists = append(lists, n.list)
	}
	for _, list := range lists {
		if len(list) > 0 && (len(list[0].Network) > 0 || list[0].Simulated) {
			return list[0].Record
		}
	}
	return new(history.Record)
}

// readLabHistory reads the list of nodes, the scenario and the executed events from the lab's history.
func (j *Judge) readLabHistory() error {
	j.zero, j.end = math.MaxInt64, 0
	for _, n := range j.nodes {
		for _, l := range n.uptimes {
			j.zero, j.end = min(j.zero, l.from), max(j.end, l.to)
		}
	}
	if j.end == 0 {
		return ErrEmpty
	}
	j.namedPayments = map[string]history.Entry{}
	read := map[string]event{} // parsed events by text, cached because many events are repeated
	for _, r := range j.lab.list {
		switch r.Kind {
		case history.Lab:
			if err := j.readLabHeader(r); err != nil {
				return err
			}
		case history.Zero:
			j.zero = r.Time
		case history.End:
			j.end, j.ended = r.Time, true
		case history.Do:
			if err := j.readEvent(r, read); err != nil {
				return err
			}
		case history.Pay:
			if r.Name != "" && !r.Probe {
				j.namedPayments[r.Name] = r
			}
		}
	}
	slices.SortStableFunc(j.events, func(a, b *event) int { return cmp.Compare(a.time, b.time) })
	j.plannedEnd = j.end
	if !j.ended {
		j.readUpcomingEvents()
	}
	for i, n := range j.nodes {
		if j.plan != nil && j.plan.Nodes[i].Absent {
			n.process = newSteps(scenario.Stopped)
		}
	}
	return j.build(span{j.zero, j.end})
}

// readLabHeader reads the seed, the scenario and the list of nodes from the first record of the lab's history. It sorts
// j.nodes in the order of that list, and adds the nodes that have no history.
func (j *Judge) readLabHeader(r history.Entry) error {
	j.seed = r.Seed
	j.plan = j.Plan
	if j.plan == nil && r.Scenario != "" {
		plan, err := scenario.Parse(r.Scenario)
		if err != nil {
			return fmt.Errorf("cannot parse the lab's scenario: %w", err)
		}
		j.plan = plan
	}
	wrote := map[string]*node{}
	for _, n := range j.nodes {
		wrote[n.name] = n
	}
	nodes := make([]*node, 0, len(r.Nodes))
	j.wallets = map[chain.Address]int{}
	for i, p := range r.Nodes {
		n := wrote[p.Name]
		if n == nil {
			n = newNode(p.Name, nil)
		}
		address, err := j.tree.params.ParseAddress(p.Address)
		if err != nil {
			return fmt.Errorf("address of %s: %w", p.Name, err)
		}
		n.address, n.nodeConditions = address, newNodeConditions(p.Power)
		if _, shared := j.wallets[address]; !shared && address != (chain.Address{}) {
			j.wallets[address] = i
		}
		nodes = append(nodes, n)
	}
	j.nodes = nodes
	if j.plan != nil && !slices.Equal(namesOf(j.nodes), j.plan.Names()) {
		return errors.New("the lab's nodes are not those of its scenario")
	}
	return j.readLinks(r.Links)
}

// readLinks sets j.links to the recorded links or, for histories up to version 0.3.0, to those of the scenario.
func (j *Judge) readLinks(recorded [][2]int) error {
	j.links = recorded
	if len(recorded) == 0 && j.plan != nil {
		j.links = j.plan.FixedLinks()
	}
	for _, link := range j.links {
		if min(link[0], link[1]) < 0 || max(link[0], link[1]) >= len(j.nodes) {
			return fmt.Errorf("the lab has %d nodes, but a link between the nodes %d and %d", len(j.nodes), link[0], link[1])
		}
	}
	return nil
}

func (j *Judge) readEvent(r history.Entry, read map[string]event) error {
	e, known := read[r.Text]
	if !known {
		parsed, err := scenario.Command(namesOf(j.nodes), r.Text)
		if err != nil {
			return fmt.Errorf("cannot parse the lab's event %q: %w", r.Text, err)
		}
		e = event{Event: parsed, links: newLinkSet(&parsed, len(j.nodes))}
		read[r.Text] = e
	}
	e.time = r.Time
	j.events = append(j.events, &e)
	return nil
}

// manualEvents lists the events that a user triggered in addition to those of the scenario, each with its time.
func (j *Judge) manualEvents() (list []string) {
	for _, r := range j.lab.list {
		if !r.Hand {
			continue
		}
		text := r.Text
		if r.Kind == history.Pay {
			text = paymentText(r.Record)
		}
		at := time.Duration(r.Time-j.zero) * time.Millisecond
		list = append(list, fmt.Sprintf("%s at %v", text, at.Round(time.Second)))
	}
	return list
}

func namesOf(nodes []*node) []string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.name
	}
	return names
}

// honestNodes returns the nodes that were never Byzantine. If the argument is not nil, it returns only nodes whose
// indexes are in the argument.
func (j *Judge) honestNodes(of []int) []*node {
	var list []*node
	among := map[int]bool{}
	for _, i := range of {
		among[i] = true
	}
	for i, n := range j.nodes {
		if n.honest && (of == nil || among[i]) {
			list = append(list, n)
		}
	}
	return list
}

// blockInterval returns the mean time between blocks in milliseconds.
func (j *Judge) blockInterval() int64 {
	if j.plan != nil {
		return j.plan.Interval.Milliseconds()
	}
	return max(1, j.tree.params.Spacing*1000)
}

// RoundSeconds formats a number of milliseconds, rounded to tenths of a second.
func RoundSeconds(ms int64) string {
	return (time.Duration(ms) * time.Millisecond).Round(100 * time.Millisecond).String()
}
