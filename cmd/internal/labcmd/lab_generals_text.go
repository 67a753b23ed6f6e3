package labcmd

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
)

func (r *generalsResult) print(w io.Writer) {
	fmt.Fprintf(w, "%s, %s among them; the order is to attack\n",
		english.Plural(r.Generals, "general", "generals"), english.Plural(r.Traitors, "traitor", "traitors"))
	fmt.Fprint(w, "the table counts the loyal lieutenants, who must all agree, and obey a loyal commander\n\n")
	t := terminal.Table{{"method", "loyal commander", "traitorous commander", "result"}}
	addRow := func(method string, o ordersResult) {
		t.Row(method, countOrders(o.Loyal), countOrders(o.Traitor), holdsOrFails(o.Holds))
	}
	addRow("oral messages", r.Oral.ordersResult)
	addRow("signed messages", r.Signed.ordersResult)
	addRow("voting (finality)", r.Votes)
	undone, result := r.Work.cells()
	t.Row("proof of work", undone, undone, result)
	t.Print(w, "")
	fmt.Fprintf(w, "\n%s\n\n%s\n\n%s\n", r.describeThreshold(), r.describeSigned(), r.Work.describe())
}

// describeThreshold explains the result of the two methods that need a share of loyal generals.
func (r *generalsResult) describeThreshold() string {
	outcome := "Oral messages and voting fail"
	switch {
	case r.Oral.Holds && r.Votes.Holds:
		outcome = "Oral messages and voting hold"
	case r.Oral.Holds:
		outcome = "Oral messages hold in this run, but voting fails"
	case r.Votes.Holds:
		outcome = "Voting holds in this run, but oral messages fail"
	}
	return fmt.Sprintf("%s. They need more than three generals for each traitor: at least %d here, and there are %d.",
		outcome, 3*r.Traitors+1, r.Generals)
}

func (r *generalsResult) describeSigned() string {
	if !r.Signed.Holds {
		return "Signed messages fail in this run."
	}
	return "Signed messages hold. They work with any number of traitors, because no traitor can forge a loyal general's signature."
}

// cells returns what becomes of the order under either commander, and the result.
func (r *workResult) cells() (undone, result string) {
	if r.Safe == nil {
		return "undone", holdsOrFails(false)
	}
	return r.percentUndone() + " undone", "uncertain"
}

func (r *workResult) percentUndone() string { return fmt.Sprintf("%.2g %%", 100*r.Risk) }

func (r *workResult) describe() string {
	traitors := fmt.Sprintf("Traitors with %.0f %% of the hash rate", 100*r.Share)
	if r.Safe == nil {
		return "Proof of work fails. " + traitors + " eventually undo the order."
	}
	races := valuetext.Unless(r.Races == 0, fmt.Sprintf(" (simulated: %d of %s)", r.Wins, english.Plural(r.Races, "race", "races")))
	return fmt.Sprintf("Proof of work is never certain. %s, who start when the order is given, undo it at depth %d with a chance of %s%s. "+
		"From depth %d, the chance is below 0.1 %%. `cairn risk` covers every attack.", traitors, r.Depth, r.percentUndone(), races, *r.Safe)
}

func holdsOrFails(holds bool) string {
	if holds {
		return "holds"
	}
	return "FAILS"
}

// countOrders says how many of the loyal lieutenants attack, retreat, or are undecided.
func countOrders(orders []string) string {
	counts := map[string]int{}
	for _, o := range orders {
		counts[o]++
	}
	var parts []string
	for _, o := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d of %d %s", counts[o], len(orders), o))
	}
	return strings.Join(parts, ", ")
}
