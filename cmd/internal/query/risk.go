package query

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge"
	"cairn/rpc"
)

const (
	WantedRisk = 0.001 // default of --risk
	maxRisky   = 1e9   // largest valid depth in blocks; a greater one is probably a typing error
)

// Adversaries contains possible attackers. Each is given by the attacker's share of all work. `cairn verify-proof`
// and the live screen show the risk for each of them.
var Adversaries = []float64{0.1, 0.25, 0.4}

type riskOptions struct{ depth, adversary, risk string }

// RiskCommand returns the command `cairn risk`.
func RiskCommand() *cobra.Command {
	var o riskOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "risk [DEPTH]", Short: "Show the risk that an attacker undoes a payment",
		Long: "Prints the probability that an attacker with a given share of all work ever undoes a\n" +
			"payment with a given number of confirmations, and the confirmations that keep the risk\n" +
			"below a limit. Besides the exact value it prints that of Nakamoto's formula, which is too\n" +
			"low for small risks, and Rosenfeld's. If a node answers, its rate of stale blocks is\n" +
			"shown too.",
		Example: "  cairn risk\n  cairn risk 6 --adversary 0.1\n  cairn risk --adversary 30% --risk 1e-6 --json",
		Args:    cmdutil.RangeArgs(0, "DEPTH"),
		RunE:    cmdutil.RunE(o.run),
	})
	f := cmd.Flags()
	f.StringVar(&o.depth, "depth", "1,2,3,4,5,6,8,10,15,20,30,60", "the payment's number of `CONFIRMATIONS`; separate several with commas")
	f.StringVar(&o.adversary, "adversary", "0.1,0.25,0.4", "the attacker's `SHARE` of all work, like 0.1 or 10%; separate several with commas")
	f.StringVar(&o.risk, "risk", "0.001", "the `PROBABILITY` that you accept, like 0.001 or 0.1%")
	return cmd
}

func (o *riskOptions) run(env *cmdutil.Env, args []string) error {
	if err := env.ArgumentFor("depth", args); err != nil {
		return err
	}
	depths, err := o.depths()
	if err != nil {
		return err
	}
	shares, err := o.shares()
	if err != nil {
		return err
	}
	bear, err := converge.ParseShare(o.risk)
	if err != nil || bear <= 0 {
		return cmdutil.Usagef("--risk %q: give a probability above 0 and up to 1", o.risk)
	}
	network, err := env.Params()
	if err != nil {
		return err
	}
	r := newRisk(depths, shares, bear)
	r.considerFalseTimes(network)
	if r.Stale, err = observed(env); err != nil {
		return err
	}
	return env.Show(r, r.say)
}

func (o *riskOptions) depths() (list []int, err error) {
	for s := range strings.SplitSeq(o.depth, ",") {
		z, err := strconv.Atoi(strings.TrimSpace(s))
		if err != nil || z < 0 || z > maxRisky {
			return nil, cmdutil.Usagef("--depth %q: a depth is a number of blocks from 0 to %.0f", s, maxRisky)
		}
		list = append(list, z)
	}
	return list, nil
}

func (o *riskOptions) shares() (list []float64, err error) {
	for s := range strings.SplitSeq(o.adversary, ",") {
		q, err := converge.ParseShare(s)
		if err != nil {
			return nil, cmdutil.Usagef("--adversary: %w", err)
		}
		list = append(list, q)
	}
	return list, nil
}

// risk is the result of `cairn risk`. If the user asked for a single depth and a single attacker, Odds is the same as
// the only element of Rows; otherwise it is nil.
type risk struct {
	*Odds
	Wanted  float64    `json:"risk"` // largest risk that is acceptable to the user
	Rows    []Odds     `json:"rows"`
	Wait    []riskWait `json:"wait"`
	Stale   *staleRate `json:"stale"` // stale rate of the queried node; null if no node answered
	Assumes []string   `json:"assumptions"`
	network string     // name of the network if its difficulty depends on the timestamps of blocks; otherwise ""
}

// Odds contains the probability that a certain attacker undoes a payment at a certain depth. The type is exported
// because encoding/json cannot decode into an embedded pointer to an unexported type.
type Odds struct {
	Depth       int     `json:"depth"`
	Adversary   float64 `json:"adversary"`   // attacker's share of all work
	Probability float64 `json:"probability"` // probability that the attacker ever undoes the payment, by the exact formula
	Nakamoto    float64 `json:"nakamoto"`
	Rosenfeld   float64 `json:"rosenfeld"`
	// FalseTimes is the probability if the attacker also gives his blocks false timestamps, which changes their
	// difficulty. It is only set if the user asked for a single depth and a single attacker.
	FalseTimes *float64 `json:"false_times,omitempty"`
}

// riskWait says how many confirmations to wait for, so that the risk from a certain attacker is acceptable.
type riskWait struct {
	Adversary float64 `json:"adversary"`
	Depth     *int    `json:"depth"` // smallest depth at which the risk is acceptable; null if it never is
	// FalseTimes is the risk at this depth if the attacker also gives his blocks false timestamps.
	FalseTimes *float64 `json:"false_times,omitempty"`
}

// assumptions lists the assumptions on which the probabilities are based. They are part of the result, because the
// probabilities are meaningless without them.
var assumptions = []string{
	"the attacker permanently has this share of all work; the other miners have the rest and follow the branch with the most work",
	"difficulty is constant, and block times are exponentially distributed; for false times, difficulty follows the rules of the network",
	"the attack starts when miners start on the payment's block; a branch of equal work is enough, which is equivalent to one block mined in advance and a strict lead",
	"the attacker never gives up, and always wins with a share of one half or more",
	"blocks reach all miners instantly; in practice, stale blocks weaken the other miners by about the stale rate",
}

func newRisk(depths []int, shares []float64, wanted float64) *risk {
	r := &risk{Wanted: wanted, Assumes: assumptions}
	for _, q := range shares {
		for _, z := range depths {
			exact := round(converge.Reversal(q, z), exactDigits)
			r.Rows = append(r.Rows, Odds{Depth: z, Adversary: q, Probability: exact, Nakamoto: round(converge.Nakamoto(q, z), exactDigits), Rosenfeld: exact})
		}
		w := riskWait{Adversary: q}
		if z, ok := converge.DepthFor(q, wanted); ok {
			w.Depth = &z
		}
		r.Wait = append(r.Wait, w)
	}
	if len(r.Rows) == 1 {
		r.Odds = &r.Rows[0]
	}
	return r
}

// farthestFalseTimes is the largest depth for which the command computes the risk from false timestamps. For greater
// depths, the computation would take too long.
const farthestFalseTimes = 300

// considerFalseTimes adds the risk from an attacker who gives his blocks false timestamps. That risk only exists if
// the network's difficulty depends on timestamps.
func (r *risk) considerFalseTimes(p *chain.Params) {
	if p.OnDemand {
		return
	}
	r.network = p.Name
	chance := func(q float64, z int) *float64 {
		if z > farthestFalseTimes {
			return nil
		}
		return new(converge.ReversalByFalseTimes(q, z, converge.Difficulty{Spacing: float64(p.Spacing), HalfLife: float64(p.HalfLife)}))
	}
	if r.Odds != nil {
		r.FalseTimes = chance(r.Adversary, r.Depth)
	}
	for i, w := range r.Wait {
		if w.Depth != nil {
			r.Wait[i].FalseTimes = chance(w.Adversary, *w.Depth)
		}
	}
}

func (r *risk) say(out io.Writer) {
	if r.Odds != nil {
		r.sayOne(out)
	} else {
		r.table().Print(out, "")
	}
	fmt.Fprintln(out)
	for _, w := range r.Wait {
		fmt.Fprintf(out, "for a risk below %s from an attacker with %s of the work: %s\n", FormatChance(r.Wanted), FormatChance(w.Adversary), w.words())
	}
	for _, w := range r.Wait {
		if w.FalseTimes != nil {
			fmt.Fprintf(out, "  with false block times, an attacker with %s of the work undoes depth %d on %s with probability %s\n", FormatChance(w.Adversary), *w.Depth, r.network, FormatChance(round(*w.FalseTimes, 2)))
		}
	}
	fmt.Fprintf(out, "stale blocks: %s\n", r.Stale.words())
	fmt.Fprintf(out, "\nThe exact value is I_4pq(z, 1/2), p = 1 − q, of Grunspan and Pérez-Marco (2018); Rosenfeld's\n"+
		"(2014) is equal. Nakamoto (2008) approximates the attacker's progress by a Poisson distribution.\nAssumptions:\n")
	for _, a := range r.Assumes {
		fmt.Fprintf(out, "  - %s\n", a)
	}
}

func (r *risk) sayOne(out io.Writer) {
	fmt.Fprintf(out, "An attacker with %s of the work ever undoes a payment %s deep with probability\n",
		FormatChance(r.Adversary), cmdutil.Plural(r.Depth, "block", "blocks"))
	var t cmdutil.Table
	t.Row("exact", exactly(r.Probability), FormatChance(r.Probability))
	t.Row("Rosenfeld", exactly(r.Rosenfeld), FormatChance(r.Rosenfeld))
	t.Row("Nakamoto", exactly(r.Nakamoto), FormatChance(r.Nakamoto))
	t.Print(out, "  ")
	if r.FalseTimes != nil {
		fmt.Fprintf(out, "With false block times it is about %s on %s.\n", FormatChance(round(*r.FalseTimes, 2)), r.network)
	}
}

// table returns a table of the risks. It has a row for each depth, and two columns for each attacker.
func (r *risk) table() cmdutil.Table {
	var t cmdutil.Table
	head, under := []any{"DEPTH"}, []any{""}
	for _, w := range r.Wait {
		head = append(head, "q = "+FormatChance(w.Adversary), "")
		under = append(under, "exact", "Nakamoto")
	}
	t.Row(head...)
	t.Row(under...)
	depths := len(r.Rows) / len(r.Wait)
	for z := range depths {
		row := []any{r.Rows[z].Depth}
		for at := z; at < len(r.Rows); at += depths {
			row = append(row, FormatChance(r.Rows[at].Probability), FormatChance(r.Rows[at].Nakamoto))
		}
		t.Row(row...)
	}
	return t
}

func (w riskWait) words() string {
	if w.Depth == nil {
		return "no number of confirmations is enough"
	}
	return fmt.Sprintf("wait for depth %d", *w.Depth)
}

// exactDigits is the number of significant digits to which probabilities are rounded. Further digits could be wrong,
// because of floating-point errors.
const exactDigits = 12

func exactly(p float64) string { return strconv.FormatFloat(p, 'g', exactDigits, 64) }

// FormatChance formats a probability as a percentage.
func FormatChance(p float64) string {
	switch {
	case p == 0 || p == 1:
		return fmt.Sprintf("%.0f %%", 100*p)
	case p > 0.9999:
		return "almost 100 %"
	case p < 1e-7:
		return fmt.Sprintf("%.3g %%", 100*p)
	}
	return strconv.FormatFloat(round(100*p, 5), 'f', -1, 64) + " %"
}

// round rounds f to the given number of significant digits.
func round(f float64, digits int) float64 {
	f, err := strconv.ParseFloat(strconv.FormatFloat(f, 'g', digits, 64), 64)
	if err != nil {
		return math.NaN()
	}
	return f
}

// staleRate says how many stale blocks a node has recorded. These blocks are valid, but not in the best chain.
type staleRate struct {
	Stale  int     `json:"blocks"`
	Window int     `json:"window"` // number of heights at which the blocks were counted, from the tip downwards
	Rate   float64 `json:"rate"`   // stale blocks as a share of all blocks at these heights
}

func (s *staleRate) words() string {
	if s == nil {
		return "unknown, because no node answers"
	}
	return fmt.Sprintf("%d, for the last %d blocks of the best chain (%s of all)", s.Stale, s.Window, FormatChance(round(s.Rate, 3)))
}

// staleWindow is the maximum number of heights at which stale blocks are counted.
const staleWindow = 1000

// observed returns the stale rate of the queried node, or nil if no node answers.
func observed(env *cmdutil.Env) (*staleRate, error) {
	ctx, cancel := context.WithTimeout(env.Context(), cmdutil.NodeTimeout)
	defer cancel()
	node, err := env.Dial()
	if err == nil {
		var s *staleRate
		if s, err = countStale(ctx, node); err == nil {
			return s, nil
		}
	}
	if errors.Is(err, rpc.ErrNoNode) || errors.Is(err, rpc.ErrDenied) || errors.Is(err, context.DeadlineExceeded) {
		return nil, nil
	}
	return nil, err
}

// countStale computes a node's stale rate. It requests the headers of all side branches from the node.
func countStale(ctx context.Context, node *rpc.Client) (*staleRate, error) {
	tips, err := cmdutil.Call[[]rpc.Tip](ctx, node, "getchaintips")
	if err != nil {
		return nil, err
	}
	height := uint64(0)
	for _, t := range tips {
		if t.Status == "active" {
			height = t.Height
		}
	}
	window := min(height, staleWindow)
	off := map[chain.Hash]bool{}
	for _, t := range tips {
		if t.Status == "invalid" {
			continue
		}
		if err := walkStale(ctx, node, t, height-window, off); err != nil {
			return nil, err
		}
	}
	s := &staleRate{Stale: len(off), Window: int(window)}
	if all := s.Stale + s.Window; all > 0 {
		s.Rate = float64(s.Stale) / float64(all)
	}
	return s, nil
}

// walkStale adds the blocks of a side branch to the given map. It follows the branch from its tip down to the fork,
// but not below the given height.
func walkStale(ctx context.Context, node *rpc.Client, t rpc.Tip, above uint64, off map[chain.Hash]bool) error {
	at := t.Hash
	for h := t.Height; h > max(above, t.Height-min(t.Branch, t.Height)) && !off[at]; h-- {
		off[at] = true
		head, err := cmdutil.Call[rpc.Header](ctx, node, "getblockheader", at)
		if err != nil {
			return err
		}
		if head.Previous == nil {
			break
		}
		at = *head.Previous
	}
	return nil
}
