package tui

import (
	"cmp"
	"fmt"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/internal/verdict"
)

// pageLines returns the lines of the current page. It must not be called for the main page, which consists of panels.
func (s *screen) pageLines() []string {
	if s.page == txPage {
		return s.txDetailLines()
	}
	help := strings.TrimSpace(helpText)
	if s.link != "" {
		help = "IN A BROWSER\n" + s.link + "\n\n" + help
	}
	return strings.Split(help, "\n")
}

const helpText = `
KEYS
  ↑ ↓ k j        scroll the panel marked ▸, or select a transaction
  tab            move the mark ▸ to the next panel
  ← → h l        scroll through the nodes' columns if they do not all fit
  PgUp PgDn g G  scroll by ten rows, or to the start or end
  enter          show the details of the selected transaction
  p, space       pause and resume; in a lab, p makes a payment
  1 to 9, c      in a lab: select a node; cut it off, or heal all cuts
  esc            go back
  q              quit

THE MATRIX
  A number is a transaction's depth on a node: 1 means in its latest block.
  0   unconfirmed on that node        -1  excluded there by a rival payment
  ?   unknown                         (3) no recent message from that node
  ■   final on that node, by the votes of the network's validators
  MIN is the lowest depth on any node.
  RISK is the probability that an attacker with 10 % of the hash rate ever
  undoes it, if he starts when it is made. cairn risk covers every attack.
  Colours show it too: yellow 5 % or more, cyan less, green below 0.1 %, and
  red if excluded. RISK is unknown unless all nodes confirm the transaction.
  It is ruled out once its rival is 6 deep on all nodes, or final.

THE NODES
  same      its tip is our tip          behind 2  its tip is 2 blocks below ours
  ahead 2   2 blocks on top of our tip  fork 3    3 blocks on another branch
  AGE is the time since the node's last message about its tip.

THE FORKS
  One row per branch: ○ block, ■ final block, ● a node's tip, × invalid block.
  The label names the last block and the nodes on the branch; −2 means two
  blocks below it.
`

// txDetailLines returns the lines of the page that shows the details of the selected transaction.
func (s *screen) txDetailLines() []string {
	tx := s.selectedTx()
	if tx == nil {
		return []string{"no transaction is selected"}
	}
	lines := []string{strongStyle.paint("TRANSACTION ") + tx.ID.String()}
	if tx.Reason != "" {
		for _, line := range s.wrap("  ", cmdutil.ShortIDs(tx.Reason)) {
			lines = append(lines, badStyle.paint(line))
		}
	}
	if tx.Conflict != nil {
		lines = append(lines, "  by "+tx.Conflict.String())
	}
	lines = append(append(lines, s.riskLines(tx)...), "")
	lines = append(lines, s.depthPerNodeLines(tx)...)
	return append(append(lines, ""), s.timeToDepthLines(tx)...)
}

func (s *screen) riskLines(tx *sceneTx) []string {
	d, v := tx.depthOnQueriedNode(), tx.verdict()
	switch {
	case v.Outcome == verdict.Final:
		return s.wrap("  ", query.FinalNote)
	case v.Risk == nil:
		return s.wrap("  ", cmp.Or(v.Doubt, v.Note))
	}
	lines := []string{fmt.Sprintf("  probability of a reversal, at depth %v on this node:", d)}
	for _, q := range query.Adversaries {
		enough := ""
		if z, ok := converge.DepthFor(q, query.WantedRisk); ok {
			enough = fmt.Sprintf("; below %s at %d", query.FormatChance(query.WantedRisk), z)
		}
		lines = append(lines, fmt.Sprintf("  %12s by an attacker with %s of the hash rate%s",
			query.FormatChance(converge.Reversal(q, int(d.N))), query.FormatChance(q), enough))
	}
	return append(lines, s.wrap("  ", query.PlainAttack)...)
}

// depthPerNodeLines lists, for each node, the transaction's depth and the block that contains the transaction.
func (s *screen) depthPerNodeLines(tx *sceneTx) []string {
	const name, depth, at = 11, 7, 24
	v := tx.verdict()
	lines := []string{strongStyle.paint("  " + left("NODE", name) + right("DEPTH", depth) + "  " + left("IN BLOCK", at) + "NODE'S TIP")}
	for i := range s.now.Nodes {
		n := &s.now.Nodes[i]
		d, fresh := tx.depthOnNode(s.now.nodeKeyForDepths(n))
		block := "–"
		if d.Reaches(1) && n.Tip != nil {
			block = fmt.Sprint(int64(n.Height) - d.N + 1)
			if id, ok := s.now.Tree.ancestor(*n.Tip, d.N-1); ok {
				block += " " + cmdutil.Short(id)
			}
		}
		line := "  " + left(n.Name, name) + depthTone(d, fresh, v).paint(right(depthCell(d, fresh), depth)) +
			"  " + left(block, at) + cmdutil.ShortOr(n.Tip, "?")
		if n.Tip != nil {
			line += fmt.Sprintf(" at %d, %s", n.Height, s.now.Tree.tipPosition(n.Tip).describe())
		}
		lines = append(lines, line)
	}
	return lines
}

// timeToDepthLines lists how long it took until the transaction had reached each depth on all nodes.
func (s *screen) timeToDepthLines(tx *sceneTx) []string {
	t := s.tracks[tx.ID]
	if t == nil {
		return nil
	}
	lines := []string{fmt.Sprintf("  shown for %s", cmdutil.FormatDuration(s.now.At.Sub(t.Since)))}
	for d, m := range t.Reached {
		switch {
		case m == nil:
		case m.Nodes == 0:
			lines = append(lines, fmt.Sprintf("  depth %d on all nodes before it was shown", d))
		default:
			lines = append(lines, "  "+m.describe(d))
		}
	}
	return lines
}
