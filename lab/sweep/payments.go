package sweep

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cairn/lab/judge"
)

// The columns about confirmations. Those of a named payment begin with paymentPrefix and its name, as in
// payments.P.cheated.
const (
	timeColumn      = "time_to_confirm_s"
	undecidedColumn = "payments_undecided"
	ruledOutColumn  = "payments_ruled_out"
	pendingColumn   = "payments_pending"

	paymentPrefix = "payments."
	cheatedColumn = "cheated"
	pendingSuffix = "pending"
)

// confirmations returns the results about the time until payments are confirmed, and about their fates.
func confirmations(outcomes []judge.Outcome) (list []number) {
	var all judge.Tally
	all.Add(outcomes...)
	for _, o := range outcomes {
		if o.Name == "" {
			continue
		}
		var own judge.Tally
		own.Add(o)
		prefix := paymentPrefix + o.Name + "."
		list = append(list, meanWait(prefix+timeColumn, own), number{prefix + cheatedColumn, cheated(o)},
			number{prefix + pendingSuffix, strconv.Itoa(own.Pending)})
	}
	return append(list, meanWait(timeColumn, all), number{undecidedColumn, strconv.Itoa(all.Undecided)},
		number{ruledOutColumn, strconv.Itoa(all.RuledOut)}, number{pendingColumn, strconv.Itoa(all.Pending)})
}

func meanWait(name string, t judge.Tally) number {
	return quotient(name, float64(t.Waited)/1000, float64(t.Deep))
}

// cheated returns 1 if the payee has seen the payment deep and lost it, and 0 if she has seen it deep and kept it.
// Otherwise, the run says nothing about her risk, and the cell is empty.
func cheated(o judge.Outcome) string {
	if o.DeepOnPayee == judge.Never {
		return ""
	}
	return map[judge.Fate]string{judge.RuledOut: "1", judge.Confirmed: "0"}[o.Fate]
}

// paymentLabels describes the columns of a named payment, whose name replaces %s.
var paymentLabels = map[string]string{
	timeColumn:    "time until %s is confirmed on all nodes, s",
	cheatedColumn: "probability that %s is lost after its payee saw it confirmed",
	pendingSuffix: "probability that the run ends before %s is decided",
}

// cutPaymentColumn splits the name of a named payment's column. It returns empty strings for other columns.
func cutPaymentColumn(name string) (payment, result string) {
	rest, found := strings.CutPrefix(name, paymentPrefix)
	payment, result, _ = strings.Cut(rest, ".")
	if !found || paymentLabels[result] == "" {
		return "", ""
	}
	return payment, result
}

// paymentLabel describes a column of a named payment. It returns "" for other columns.
func paymentLabel(name string) string {
	if payment, result := cutPaymentColumn(name); result != "" {
		return fmt.Sprintf(paymentLabels[result], payment)
	}
	return ""
}

// isYesOrNo reports whether each cell of a column is 1 or 0, so that its mean is a probability.
func isYesOrNo(name string) bool {
	_, result := cutPaymentColumn(name)
	return result == cheatedColumn || result == pendingSuffix
}

// withoutConfirmations matches the versions that wrote none of these columns. In their tables, a column with such a
// name is the user's own.
var withoutConfirmations = regexp.MustCompile(`^0\.([3-9]|1\d|2[0-8])\.`)

// isConfirmationResult reports whether the given version writes a column about confirmations with this name.
func isConfirmationResult(name, version string) bool {
	known := slices.Contains([]string{timeColumn, undecidedColumn, ruledOutColumn, pendingColumn}, name) || paymentLabel(name) != ""
	return known && !withoutConfirmations.MatchString(version)
}

// shortRunsNote returns a warning if the named result lacks payments because runs ended too early, and otherwise "".
func (t *Table) shortRunsNote(name string) string {
	column, subject, bias := pendingColumn, "a payment", "The times are too short, because they lack the slowest payments."
	payment, result := cutPaymentColumn(name)
	switch {
	case result == timeColumn:
		column, subject = paymentPrefix+payment+"."+pendingSuffix, payment
	case result == cheatedColumn:
		column, subject, bias = paymentPrefix+payment+"."+pendingSuffix, payment, "These runs do not count."
	case name != timeColumn:
		return ""
	}
	short, finished := 0, 0
	for _, r := range t.Rows {
		if r.done {
			finished++
		}
		if cell := t.cellText(r, column); cell != "" && cell != "0" {
			short++
		}
	}
	if short == 0 {
		return ""
	}
	return fmt.Sprintf("In %d of %d runs, %s was still undecided at the end. %s Choose a later `until`.", short, finished, subject, bias)
}
