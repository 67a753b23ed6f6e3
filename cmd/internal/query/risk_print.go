package query

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
)

// print begins with the advice. With the default flags, the whole text fits a terminal of 24 rows.
func (r *risk) print(out io.Writer) {
	fmt.Fprintf(out, "For a risk below %s, against an attacker\n", valuetext.FormatChance(r.Wanted))
	for _, w := range r.Wait {
		fmt.Fprintf(out, "  with %s of the mining: %s\n", valuetext.FormatChance(w.Adversary), w.describe())
	}
	terminal.WrapNote(out, "", r.describeFalseTimes())
	fmt.Fprintln(out)
	r.table().Print(out, "")
	fmt.Fprintln(out)
	terminal.Wrap(out, "", "These figures assume that the network is not split. `cairn risk --help` describes the attacks, "+
		"and the other assumptions.")
	terminal.Wrap(out, "delay: ", r.Delay.describe())
	terminal.Wrap(out, "stale blocks: ", r.Stale.describe())
}

func (w riskWait) describe() string {
	switch {
	case w.Depth == nil:
		return "no number of confirmations is enough"
	case w.Safe == nil:
		return fmt.Sprintf("no depth is known to be enough with this delay (%d against the plain attack)", *w.Depth)
	}
	return fmt.Sprintf("wait for depth %d (%d against the plain attack)", *w.Safe, *w.Depth)
}

// describeFalseTimes returns a sentence if false block times need more than the advised depths, or exceed the bound for
// a single depth. Otherwise it returns "".
func (r *risk) describeFalseTimes() string {
	var needs, effects []string
	for _, w := range r.Wait {
		switch {
		case w.SafeFalseTimes == nil:
		case w.Resisting == nil:
			needs = append(needs, fmt.Sprintf("more than depth %d against %s", farthestFalseTimes, valuetext.FormatChance(w.Adversary)))
		case *w.Resisting > *w.Safe:
			needs = append(needs, fmt.Sprintf("depth %d against %s", *w.Resisting, valuetext.FormatChance(w.Adversary)))
		}
	}
	if len(needs) > 0 {
		effects = append(effects, "you need "+english.List(needs))
	}
	if r.Odds != nil && r.FalseTimes != nil && *r.FalseTimes > r.Bound {
		effects = append(effects, fmt.Sprintf("the risk at depth %d is about %s", r.Depth, roughChance(*r.FalseTimes)))
	}
	return valuetext.Unless(len(effects) == 0, fmt.Sprintf("If he forges block times on %s, %s.", r.network, strings.Join(effects, ", and ")))
}

// tableDepths are those of the default depths that get a row.
var tableDepths = []int{1, 3, 6, 10, 20, 30, 60}

// table returns a table of the risks. It has a row for each depth, and two columns for each attacker.
func (r *risk) table() terminal.Table {
	var t terminal.Table
	head, under := []any{"RISK AT"}, []any{"DEPTH"}
	for _, w := range r.Wait {
		head = append(head, "with "+valuetext.FormatChance(w.Adversary), "")
		under = append(under, "plain", "any attack")
	}
	t.Row(head...)
	t.Row(under...)
	depths := len(r.Rows) / len(r.Wait)
	for z, first := range r.Rows[:depths] {
		if !r.hasTypedDepths && !slices.Contains(tableDepths, first.Depth) {
			continue
		}
		row := []any{first.Depth}
		for at := z; at < len(r.Rows); at += depths {
			row = append(row, roughChance(r.Rows[at].Probability), roughChance(r.Rows[at].Bound))
		}
		t.Row(row...)
	}
	return t
}

// roughChance formats a probability as a percentage with two significant digits. Only a certainty is 100 %.
func roughChance(p float64) string {
	if p < 1 && valuetext.Round(p, 2) == 1 {
		return ">99 %"
	}
	return valuetext.FormatChance(valuetext.Round(p, 2))
}
