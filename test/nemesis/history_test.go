package nemesis_test

import (
	"slices"
	"time"
)

// A history contains all that the test has observed in one run. Times count from the start of the run, and each list is
// in the order in which its entries were recorded.
type history struct {
	Miners    bool             // as in plan
	User      bool             // as in plan
	Blocks    map[string]block // every block that was on a node's best chain, by id
	Tips      []tip
	Links     []link // between connected nodes
	Goodbyes  []goodbye
	Faults    []period
	Answers   []answer
	Diagnoses []diagnosis
	Repairs   []repair
	Troubles  []trouble
	Final     string // tip on which all nodes agreed at the end; "" if they did not

	// Only for named nodes.
	Commands      []typedCommand
	NamedWaits    []namedWait
	Outcomes      []outcome
	NamedPayments []namedPayment
	Finished      bool // whether the run has reached the end of its plan
}

type block struct {
	Parent string
	Height int
	Work   float64 // of the chain that ends with it
	Txs    []string
	Spends []spend
	ToShop int64 // sum that the block pays to the shop, in grains
}

// A spend is an input of the transaction By.
type spend struct {
	By   string
	Coin coin
}

type coin struct {
	TxID string
	Vout int
}

// A tip records that a node's best chain changed.
type tip struct {
	At   time.Duration
	Node int
	ID   string
}

// A link records that Node received the tips of Peer while the network was healthy.
type link struct {
	At         time.Duration
	Node, Peer int
}

// A goodbye records that a node shut down in order, lost its identity or was dismissed, so that its peers may stop
// counting it.
type goodbye struct {
	At    time.Duration
	Node  int
	Wiped bool // whether the node has also forgotten its peers
}

// A period is the time in which a fault was in force.
type period struct {
	From, To time.Duration
	Fault    string
}

// An answer is the result of one of the user's commands, which ran with --json.
type answer struct {
	From, To    time.Duration
	Node        int
	Args        []string
	Exit        int
	Out, Err    string
	Interrupted bool // whether the command received SIGINT
}

// A repair records how long the nodes needed until a block of each of them had reached all others. It begins
// when all links are back and all nodes answer.
type repair struct {
	At, Took time.Duration
	After    string // faults that were repaired
}

// A trouble is a failure that needs no further evidence, such as a crash.
type trouble struct {
	At   time.Duration
	Rule string
	Text string
}

// depth returns the confirmations of a transaction or block on the chain that ends with the given block.
func (h *history) depth(id, top string) int {
	for depth := 1; ; depth++ {
		b, known := h.Blocks[top]
		switch {
		case !known:
			return 0
		case top == id || slices.Contains(b.Txs, id):
			return depth
		}
		top = b.Parent
	}
}

// ancestor returns the block at a height on the chain that ends with the given block, or "" if that is shorter.
func (h *history) ancestor(top string, height int) string {
	for h.Blocks[top].Height > height {
		top = h.Blocks[top].Parent
	}
	if h.Blocks[top].Height < height {
		return ""
	}
	return top
}

// blockOf returns the block that contained a transaction on a node's chain at a time, or id if there was none.
func (h *history) blockOf(id string, node int, at time.Duration) string {
	top := ""
	for _, t := range h.Tips {
		if t.Node == node && t.At <= at {
			top = t.ID
		}
	}
	for ; top != ""; top = h.Blocks[top].Parent {
		if slices.Contains(h.Blocks[top].Txs, id) {
			return top
		}
	}
	return id
}

// reached reports whether a transaction or block ever had a depth on a node, up to the given time. Tips are recorded
// with a delay, so two records after that time count too: only the second is sure to have been requested later.
func (h *history) reached(node int, id string, depth int, by time.Duration) bool {
	late := 0
	for _, t := range h.Tips {
		switch {
		case t.Node != node:
		case late == 2 && t.At > by:
			return false
		case h.depth(id, t.ID) >= depth:
			return true
		case t.At > by:
			late, by = late+1, t.At
		}
	}
	return false
}

// rivals returns the transactions that may exclude a payment, given one of them. On another branch, the payment may
// have lost to a third spender of its coin, or because an ancestor of that coin was replaced.
func (h *history) rivals(payment, named string) []string {
	coins, spenders := map[string][]coin{}, map[coin][]string{}
	for _, b := range h.Blocks {
		for _, s := range b.Spends {
			coins[s.By], spenders[s.Coin] = append(coins[s.By], s.Coin), append(spenders[s.Coin], s.By)
		}
	}
	rivals, line := []string{named}, []string{named}
	for i := 0; i < len(line); i++ {
		for _, c := range coins[line[i]] {
			others := slices.DeleteFunc(slices.Clone(spenders[c]), func(id string) bool { return id == line[i] || id == payment })
			rivals = append(rivals, others...)
			if !slices.Contains(line, c.TxID) {
				line = append(line, c.TxID)
			}
		}
	}
	return rivals
}

// known returns the nodes that a wait for all nodes counts: the queried one, and each peer that it had
// before the command began, unless that peer has since said goodbye, or the node has lost its disk.
func (h *history) known(a *answer) []int {
	nodes := []int{a.Node}
	for _, l := range h.Links {
		left := slices.ContainsFunc(h.Goodbyes, func(g goodbye) bool {
			return (g.Node == l.Peer || g.Node == l.Node && g.Wiped) && l.At <= g.At && g.At <= a.To
		})
		if l.Node == a.Node && l.At <= a.From && !left && !slices.Contains(nodes, l.Peer) {
			nodes = append(nodes, l.Peer)
		}
	}
	return nodes
}

// shopBalance returns the sum that a chain pays to the shop.
func (h *history) shopBalance(top string) (sum int64) {
	for b, known := h.Blocks[top]; known; b, known = h.Blocks[b.Parent] {
		sum += b.ToShop
	}
	return sum
}

// faultsDuring returns the faults that were in force at some time between from and to.
func (h *history) faultsDuring(from, to time.Duration) (faults []string) {
	for _, p := range h.Faults {
		if p.From <= to && from <= p.To {
			faults = append(faults, p.Fault)
		}
	}
	return faults
}
