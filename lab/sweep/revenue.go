package sweep

import (
	"slices"
	"strings"

	"cairn/chain"
	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// revenueColumn ends the name of the column with a miner's revenue, such as nodes.ann.revenue_crn.
const revenueColumn = ".revenue_crn"

// publishedSuffix ends the name of the column with the revenue that a miner would have if withheld blocks were
// published.
const publishedSuffix = ".if_published"

// revenues returns each miner's revenue in CRN: the subsidies and fees of its blocks on the best chain, since the start
// of the scenario.
func revenues(scores []judge.Score, t *judge.Trace) (list []number) {
	earned, published := make([]chain.Amount, len(t.Nodes)), make([]chain.Amount, len(t.Nodes))
	for _, b := range t.Blocks {
		if b.Found < t.Zero || b.Finder < 0 {
			continue
		}
		if b.Best {
			earned[b.Finder] += b.Reward
		}
		if b.BestIfPublished {
			published[b.Finder] += b.Reward
		}
	}
	withholding := slices.ContainsFunc(t.Plan.Events, func(e scenario.Event) bool {
		m, _ := e.Behaviour.Describe()
		return m.Withholds
	})
	for i, n := range scores {
		if !mines(t, scores, i) {
			continue
		}
		name := "nodes." + n.Name + revenueColumn
		list = append(list, number{name, inCRN(earned[i])})
		if withholding {
			list = append(list, number{name + publishedSuffix, inCRN(published[i])})
		}
	}
	return list
}

func mines(t *judge.Trace, scores []judge.Score, node int) bool {
	return t.Plan.Nodes[node].Power > 0 || scores[node].Power > 0 || scores[node].Found > 0
}

func inCRN(a chain.Amount) string { return decimal(float64(a) / float64(chain.CRN)) }

// minerLabel describes a column or series of a miner's revenue or hashes. It returns "" for other names.
func minerLabel(name string) string {
	switch part := strings.Split(name, "."); {
	case len(part) != 3:
	case part[0] == "nodes" && "."+part[2] == revenueColumn:
		return "revenue of " + part[1] + ", CRN"
	case part[0] == minerSeries && "."+part[2] == revenueColumn:
		return "revenue of " + part[1] + " per period, CRN"
	case part[0] == minerSeries:
		return "hashes of " + part[1] + " per period"
	}
	return ""
}
