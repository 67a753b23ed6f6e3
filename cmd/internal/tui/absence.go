package tui

import (
	"fmt"
	"slices"
	"strings"

	"cairn/cmd/internal/labview"
	"cairn/converge/verdict"
	"cairn/internal/english"
)

// absenceSentence names the silent nodes of a lab, and the commands that bring them back, which end with labFlag. It
// returns "" if all nodes answer.
func (s *scene) absenceSentence(labFlag string) string {
	var causes, commands []string
	for _, a := range []absence{notRunning, suspended, unexplained} {
		nodes := s.nodesWhere(func(n *sceneNode) bool { return n.Silent && absenceOf(n) == a })
		if len(nodes) > 0 {
			causes = append(causes, s.listNodes(nodes, mostNamed)+" "+verb(nodes, a.singular, a.plural))
			commands = append(commands, "`"+a.command(s.namesOf(nodes))+labFlag+"`")
		}
	}
	if len(causes) == 0 {
		return ""
	}
	sentence := fmt.Sprintf("%s: run %s.", english.List(causes), english.List(commands))
	if slices.ContainsFunc(s.Txs, waitsOnlyForSilentNodes) {
		return "A payment waits because " + sentence
	}
	return sentence
}

// absence is a reason why nodes of a lab are silent.
type absence struct {
	singular, plural string
	remedy           string // subcommand of `cairn lab` that brings the nodes back; "" if none is known
}

var (
	notRunning  = absence{"is not running", "are not running", "start"}
	suspended   = absence{"is paused", "are paused", "resume"}
	unexplained = absence{"does not answer", "do not answer", ""}
)

func absenceOf(n *sceneNode) absence {
	switch n.Away {
	case labview.NotRunning:
		return notRunning
	case labview.Paused:
		return suspended
	}
	return unexplained
}

func (a absence) command(nodes []string) string {
	if a.remedy == "" {
		return "cairn lab status"
	}
	return "cairn lab " + a.remedy + " " + strings.Join(nodes, " ")
}

func waitsOnlyForSilentNodes(tx sceneTx) bool {
	return tx.Verdict.Outcome == verdict.NotYet && verdictWithoutSilentNodes(tx.Facts).Outcome != verdict.NotYet
}

func verdictWithoutSilentNodes(f verdict.Facts) verdict.Verdict {
	f.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n verdict.Node) bool { return !n.Fresh })
	return verdict.Of(f, verdict.Usual)
}
