package tui

// This file words the line below the table of payments.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/terminal"
	"cairn/converge"
	"cairn/converge/verdict"
)

// riskLine returns one line with the risk of the selected payment, or with the reason why it has no figure. The page
// with the details has the whole reason. riskLine returns nil if no known payment is selected.
func (s *screen) riskLine(width int) []string {
	tx := s.selectedTx()
	if tx == nil || tx.Unknown {
		return nil
	}
	if why := s.now.whyNoRisk(tx); why != "" {
		why = strings.ReplaceAll(why, "this node", s.now.Nodes[s.now.Viewpoint].Name) // a lab's screen has no node of its own
		return []string{" " + firstClauses(why, width-1)}
	}
	risk := confirmation.FormatRisk(tx.Verdict, tx.Cells[s.now.Viewpoint].Depth, confirmation.UsualShare)
	line := fmt.Sprintf(" Risk %s that %s undoes %s.", risk, confirmation.UsualAttacker, tx.route())
	if columns(line) > width {
		line = fmt.Sprintf(" Risk %s, against %s.", risk, confirmation.UsualAttacker)
	}
	return []string{line}
}

// whyNoRisk returns the sentence that replaces the figure, without its full stop, or "" if there is a figure.
func (s *scene) whyNoRisk(tx *sceneTx) string {
	v, route, own := tx.Verdict, tx.route(), tx.Cells[s.Viewpoint]
	switch {
	case v.Outcome == verdict.Final:
		return route + " is " + confirmation.FinalNote
	case v.Note != "":
		return route + " is " + v.Note
	case v.Doubt != "":
		return capitalise(strings.Replace(v.Doubt, ":", " for "+route+":", 1))
	case tx.hasLeftMempool():
		return route + " is " + terminal.Abbreviate(tx.Reason)
	case own.Depth.N == converge.Off: // the verdict has no note if only other nodes have received the payment
		return route + " is excluded on this node, whose chain has a rival"
	case own.Depth.Known && own.Depth.N == 0:
		return route + " is in no block on this node yet"
	case v.Risk == nil || !own.Depth.Known:
		return "Risk unknown for " + route + ": this node cannot tell its depth now"
	case s.contradictsRisk(tx):
		return "Risk outdated for " + route + ": this node has not heard of all these blocks"
	}
	return ""
}

// contradictsRisk reports whether a row shows more than the viewpoint has heard of a node, which it takes to be away.
func (s *scene) contradictsRisk(tx *sceneTx) bool {
	mayLack := func(c cell) bool { return !c.Fresh || !c.Depth.Reaches(1) }
	switch v := tx.Verdict; {
	case !s.asksSeveral(): // the depths and the risk come from the same answer
		return false
	case v.AwayShare > 0: // the risk assumes that a miner lacks the payment
		return !slices.ContainsFunc(tx.Cells, mayLack)
	case v.RiskDepth > 0: // the risk is that of a last depth
		return tx.least(s.columnOrder()).Depth.N > v.RiskDepth
	}
	return false
}

// clauseEnd matches where a sentence may be shortened. A comma within a list or a relative clause does not end it.
var clauseEnd = regexp.MustCompile(`[.;] |, (and|as long as|so|which leaves|which may) `)

// firstClauses ends a text with a full stop, within the given width. It removes clauses from the end, and truncates the
// first one if necessary.
func firstClauses(text string, width int) string {
	for _, end := range slices.Backward(clauseEnd.FindAllStringIndex(text, -1)) {
		if columns(text) >= width {
			text = text[:end[0]]
		}
	}
	if columns(text) >= width {
		return strings.TrimRight(cut(text, width-1), " ,") + "…"
	}
	return text + "."
}
