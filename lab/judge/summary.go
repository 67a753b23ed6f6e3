package judge

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"cairn/converge"
	"cairn/internal/english"
)

const (
	// maximum number of nodes for which the text report lists every node; in larger networks, it lists only those that
	// stand out
	fewNodes    = 24
	fewNames    = 8   // maximum number of node names in a list; longer lists are abbreviated
	certainRuns = 100 // a node stands out if, by chance, any node finds such an unusual number of blocks in less than 1 of this many runs
)

// Summary is a shortened report for people. For networks of up to fewNodes nodes, it is complete.
type Summary struct {
	*Report        // the report; in a large network, its Scores contain only the nodes that stand out
	Blocks  int    // number of blocks on the best chain that were found by a known node
	Others  string // one sentence about the nodes that are not listed; "" if there are none
}

// Summarise returns a shortened report. In a large network, it omits the scores of nodes that do not stand out, and
// abbreviates long lists of node names.
func (r *Report) Summarise() Summary {
	b := Summary{Report: r}
	for _, s := range r.Scores {
		b.Blocks += s.Blocks
	}
	short := *r
	if i := slices.IndexFunc(r.Checks, func(c Check) bool { return c.Kind == OfRule && c.Text == ruleUndone }); i >= 0 {
		short.Checks = slices.Clone(r.Checks)
		short.Checks[i].Text, short.Checks[i].Name = ruleUndoneShown, OfRule.Name(ruleUndoneShown)
		b.Report = &short
	}
	// without the lab's history, it is unknown which node found which block, so omit the scores
	if r.judge != nil && r.judge.wallets == nil {
		short.Scores = []Score{}
		b.Report = &short
	}
	if len(r.Scores) <= fewNodes {
		return b
	}
	short.Scores, b.Others = r.outlierScores(b.Blocks)
	short.Checks, short.CAP.Cuts = slices.Clone(short.Checks), slices.Clone(r.CAP.Cuts)
	names := r.nameListShortener()
	for i := range short.Checks {
		c := &short.Checks[i]
		c.Name, c.Detail = names(c.Name), names(c.Detail)
	}
	for i := range short.CAP.Cuts {
		c := &short.CAP.Cuts[i]
		c.Text, c.Sides = names(c.Text), slices.Clone(c.Sides)
		for k := range c.Sides {
			c.Sides[k].Nodes = []string{names(strings.Join(c.Sides[k].Nodes, " "))}
		}
	}
	b.Report = &short
	return b
}

// Short abbreviates long lists of node names in a text. In small networks, it returns the text unchanged.
func (r *Report) Short(text string) string {
	if len(r.Scores) <= fewNodes {
		return text
	}
	return r.nameListShortener()(text)
}

func (r *Report) nameListShortener() func(string) string {
	named := map[string]bool{}
	for _, s := range r.Scores {
		named[s.Name] = true
	}
	return func(text string) string {
		var short []string
		words := strings.Split(text, " ")
		for len(words) > 0 {
			n := slices.IndexFunc(words, func(w string) bool { return !named[w] })
			switch {
			case n < 0:
				n = len(words)
			case n == 0:
				n = 1
			}
			if n > fewNames {
				short = append(short, words[0], words[1], words[2], "and", strconv.Itoa(n-3), "more")
			} else {
				short = append(short, words[:n]...)
			}
			words = words[n:]
		}
		return strings.Join(short, " ")
	}
}

// outlierScores returns the scores of the nodes that stand out, and a sentence that summarises the others. Lost
// payments and bans make a node stand out only if few nodes have them.
func (r *Report) outlierScores(blocks int) (few []Score, others string) {
	few = []Score{} // must not be nil, which JSON would encode as null
	lost, banned := 0, 0
	for _, s := range r.Scores {
		lost += min(1, s.Lost)
		banned += min(1, s.Banned)
	}
	odd := r.improbableBlockCounts(blocks)
	rest := otherNodes{powerLow: million, blocksLow: math.MaxInt}
	for i, s := range r.Scores {
		told := s.Turned != "" || s.Power >= 100 || odd[i] ||
			s.Lost > 0 && lost <= fewNames || s.Banned > 0 && banned <= fewNames
		if told && len(few) < fewNodes {
			few = append(few, s)
			continue
		}
		rest.addScore(s, r.power[i])
	}
	return few, rest.describe(len(few) > 0)
}

// improbableBlockCounts reports for each node whether its number of blocks on the best chain is so high or low that
// chance hardly explains it. The argument is the total number of blocks on the best chain.
func (r *Report) improbableBlockCounts(blocks int) []bool {
	type luck struct {
		blocks int
		power  int64
	}
	known, odd := map[luck]bool{}, make([]bool, len(r.Scores))
	for i, s := range r.Scores {
		l := luck{s.Blocks, r.power[i]}
		is, found := known[l]
		if !found {
			own, all := int64(s.Blocks), int64(blocks)
			odds := max(converge.OddsOfMore(own, all, l.power, million), converge.OddsOfFewer(own+1, all*l.power, million))
			is = odds > certainRuns*int64(len(r.Scores))
			known[l] = is
		}
		odd[i] = is
	}
	return odd
}

// otherNodes summarises the scores of the nodes that the text report does not list individually.
type otherNodes struct {
	nodes, lost, banned   int
	powerLow, powerHigh   int64 // lowest and highest share of the hash rate, in millionths
	blocksLow, blocksHigh int
}

func (n *otherNodes) addScore(s Score, power int64) {
	n.nodes++
	n.lost += min(1, s.Lost)
	n.banned += min(1, s.Banned)
	n.powerLow, n.powerHigh = min(n.powerLow, power), max(n.powerHigh, power)
	n.blocksLow, n.blocksHigh = min(n.blocksLow, s.Blocks), max(n.blocksHigh, s.Blocks)
}

func (n *otherNodes) describe(others bool) string {
	who, lost, banned := fmt.Sprintf("All %d nodes", n.nodes), "no payments lost", "none banned"
	if n.nodes == 0 {
		return ""
	}
	if others {
		who = english.PluralInWords(n.nodes, "other", "others")
	}
	if n.lost > 0 {
		lost = "payments lost on " + strconv.Itoa(n.lost)
	}
	if n.banned > 0 {
		banned = strconv.Itoa(n.banned) + " banned"
	}
	power, blocks := percent(n.powerLow), english.PluralInWords(n.blocksHigh, "block", "blocks")
	if most := percent(n.powerHigh); most != power {
		power += " to " + most
	}
	if n.blocksLow < n.blocksHigh {
		blocks = fmt.Sprintf("%d to %d blocks", n.blocksLow, n.blocksHigh)
	}
	return fmt.Sprintf("%s: %s %% of the power and %s each, %s, %s", who, power, blocks, lost, banned)
}

// percent formats a share, given in millionths, as a percentage with up to two decimals.
func percent(share int64) string {
	share = (share + 50) / 100
	return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%02d", share/100, share%100), "0"), ".")
}
