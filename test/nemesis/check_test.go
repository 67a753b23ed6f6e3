package nemesis_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// The rules that a run can violate.
const (
	undone       = "a safe payment or block was undone"
	revived      = "a payment that was ruled out was confirmed"
	unfounded    = "a wait ended before its condition held"
	wrongBalance = "a balance was wrong without a warning"
	apart        = "the nodes did not agree again"
	doubting     = "a deep block was not confirmed with a risk after a calm"
	otherCoins   = "nodes have different coins at the same tip"
	crashed      = "a node ended by itself"
	stalled      = "finality did not resume"
	convicted    = "an honest validator was convicted"
	moved        = "a restarted node had another port"
	unexplained  = "a wait timed out without a cause"
	falseCause   = "a command named a cause that was not true"
	badAdvice    = "a suggested command failed"
	endless      = "a wait did not end, although the user followed its advice"
	overruled    = "starting and reconnecting the user's nodes undid a confirmed payment"
	needless     = "a wait stayed open, although no named node had a reason to hold it up"
	newBranch    = "the first cure was to mine, although starting a stopped node undid those blocks"
	overreach    = "a command deleted what its words and its environment did not name"
	notDeleted   = "a command kept a stopped node that it was told to delete"
	unannounced  = "a cure deleted files or undid blocks, and had not said so"
	unparsed     = "a suggested command did not parse"
	misdirected  = "a suggested command led to another node or network than its message was about"
	uncured      = "a first cure was missing, or did not remove its cause"
	refused      = "a correct command failed"
	ignored      = "a node did not follow its settings"
	unpaid       = "a confirmed payment to a name was missing from the balance of that node"
	lostPayment  = "a student who agreed to nothing undid a payment of her teacher"
	lockedOut    = "a student could not rejoin her class by what Cairn printed"
	noPractice   = "a student who wanted to mine at home was shown no way to do so"
)

// timedOut is the exit code of a wait without a result.
const timedOut = 2

// shopWallet is the name of the wallet that only receives payments.
const shopWallet = "./shop.json"

// priceLasts is how long after a fault a wait may still do without a peer whose hash rate is known.
const priceLasts = 30 * time.Second

type violation struct {
	trouble
	Answer *answer  // nil if no answer is at fault
	Claim  string   // kind of the answer's false claim, if it has made one
	Faults []string // faults in force
}

// title is the same for violations that probably have the same cause.
func (v violation) title() string {
	if v.Claim == "" {
		return v.Rule
	}
	return fmt.Sprintf("%s (%s said that it %s)", v.Rule, v.Answer.Args[0], v.Claim)
}

// A report is the result of checking a history.
type report struct {
	Violations []violation
	Claims     map[string]int // number of checked claims of each kind
	Outcomes   map[string]int // number of outcomes with each result
}

func check(h *history) report {
	r := report{Claims: map[string]int{}, Outcomes: map[string]int{}}
	for _, t := range h.Troubles {
		r.Violations = append(r.Violations, violation{trouble: t, Faults: h.faultsDuring(t.At, t.At)})
	}
	for i := range h.Answers {
		a := &h.Answers[i]
		for _, c := range claimsOf(a) {
			r.checkClaim(h, a, c)
		}
		if a.is("wallet", "balance") && a.flag("--wallet") == shopWallet {
			r.checkBalance(h, a)
		}
	}
	for i := range h.Diagnoses {
		r.checkDiagnosis(h, &h.Diagnoses[i])
	}
	for i := range h.NamedWaits {
		r.checkNamedWait(h, &h.NamedWaits[i])
	}
	for i := range h.Outcomes {
		r.checkOutcome(h, &h.Outcomes[i])
	}
	for i := range h.Commands {
		r.checkDeletions(&h.Commands[i])
		r.checkSuggestions(&h.Commands[i])
	}
	for _, p := range h.NamedPayments {
		r.checkNamedPayment(p)
	}
	return r
}

func (r *report) add(h *history, a *answer, rule, claim, text string) {
	r.Violations = append(r.Violations, violation{trouble{a.To, rule, text}, a, claim, h.faultsDuring(a.From, a.To)})
}

func (r *report) checkClaim(h *history, a *answer, c claim) {
	r.Claims[c.Kind]++
	said := fmt.Sprintf("%s said that %s %s", name(a.Node), c.ID, c.Kind)
	rule, evidence, holds := undone, []string{c.ID}, h.depth(c.ID, h.Final) > 0
	if c.Kind == ruledOut {
		rule, evidence, holds = revived, h.rivals(c.ID, c.Rival), !holds
	} else if h.User { // a user does not spend twice, so an undone payment returns in another block
		holds = h.depth(h.blockOf(c.ID, a.Node, a.To), h.Final) > 0
	}
	if !holds && h.Final != "" {
		r.add(h, a, rule, c.Kind, said+", but the final chain contradicts it")
		return
	}
	shallow := slices.DeleteFunc(h.known(a), func(node int) bool {
		priced := h.Miners && node != a.Node && h.faultsDuring(a.To-priceLasts, a.To) != nil
		return priced || slices.ContainsFunc(evidence, func(id string) bool { return h.reached(node, id, c.Depth, a.To) })
	})
	// Finality overrides the depth that the user asked for.
	if c.Depth > 0 && evidence[0] != "" && !restsOnFinality(a) && len(shallow) > 0 {
		r.add(h, a, unfounded, c.Kind, fmt.Sprintf("%s, but %s never had %s at depth %d", said, names(shallow), evidence[0], c.Depth))
	}
}

// restsOnFinality reports whether a wait ruled a payment out on a network with validators. The answer does not say
// whether its rival was final or deep enough.
func restsOnFinality(a *answer) bool {
	return a.Exit == 1 && strings.Contains(a.Out, `"final_height"`)
}

// checkBalance compares the shop's confirmed balance with the chains of the reported height and with those of the
// peers, and its final balance with the final chain. The amount may include blocks that arrived while the command ran.
func (r *report) checkBalance(h *history, a *answer) {
	var b struct {
		Confirmed, Final float64
		Height           int
		Syncing          bool
		Incomplete       string
	}
	if a.Exit != 0 || json.Unmarshal([]byte(a.Out), &b) != nil || b.Syncing || b.Incomplete != "" {
		return
	}
	r.Claims[complete]++
	var sums []int64
	for id, block := range h.Blocks {
		if block.Height == b.Height || block.Height > b.Height && h.reached(a.Node, id, 1, a.To) {
			sums = append(sums, h.shopBalance(id))
		}
	}
	slices.Sort(sums)
	missed := h.missedPayments(a, grains(b.Confirmed))
	switch {
	case len(sums) > 0 && !slices.Contains(sums, grains(b.Confirmed)):
		text := fmt.Sprintf("%s showed %d grains at height %d, not %v", name(a.Node), grains(b.Confirmed), b.Height, slices.Compact(sums))
		r.add(h, a, wrongBalance, complete, text)
	case missed != nil:
		text := fmt.Sprintf("%s lacked payments that %s has had since %.1f s", name(a.Node), name(missed.Node), missed.At.Seconds())
		r.add(h, a, wrongBalance, complete, text)
	case h.Final != "" && grains(b.Final) > h.shopBalance(h.Final):
		r.add(h, a, undone, final, fmt.Sprintf("%s showed %d grains as final, but the final chain pays less", name(a.Node), grains(b.Final)))
	}
}

// missedPayments returns a tip of the final chain that pays more to the shop than an answer showed, and that a peer has
// had for so long that the queried node must have noticed the peer's silence. It returns nil if there is none.
func (h *history) missedPayments(a *answer, shown int64) *tip {
	const noticeable = 45 * time.Second
	known := h.known(a)
	for _, t := range h.Tips {
		old := t.At+noticeable < a.From && slices.Contains(known, t.Node)
		if old && h.shopBalance(t.ID) > shown && h.depth(t.ID, h.Final) > 0 && !h.reached(a.Node, t.ID, 1, a.To) {
			return &t
		}
	}
	return nil
}

func grains(crn float64) int64 { return int64(math.Round(crn * 1e8)) }

func (v violation) String() string {
	const shown = 800
	s := fmt.Sprintf("at %.1f s: %s\n  faults in force: %s", v.At.Seconds(), v.Text, cmp.Or(strings.Join(v.Faults, "; "), "none"))
	a := v.Answer
	if a == nil {
		return s
	}
	s += fmt.Sprintf("\n  cairn %s began at %.1f s, and exited with %d", strings.Join(a.Args, " "), a.From.Seconds(), a.Exit)
	if a.Interrupted {
		s += " after Ctrl-C"
	}
	out := strings.Join(strings.Fields(a.Out), " ")
	if len(out) > shown {
		out = "…" + out[len(out)-shown:]
	}
	return s + "\n  " + out
}

// medianAndLongest returns the repair with the median duration, and the longest one. The list must not be empty.
func medianAndLongest(repairs []repair) (median time.Duration, longest repair) {
	sorted := slices.SortedFunc(slices.Values(repairs), func(a, b repair) int { return cmp.Compare(a.Took, b.Took) })
	return sorted[len(sorted)/2].Took, sorted[len(sorted)-1]
}
