//go:build unix

package cli_test

// This file checks the column VERDICT, in both directions, and the line below the table. It compares no figures of
// risks.

import (
	"regexp"
	"slices"
	"strings"

	"cairn/test/testproc"
)

// An outcome is what a verdict says about a payment.
type outcome string

const (
	confirmed outcome = "confirmed"
	final     outcome = "final"
	ruledOut  outcome = "ruled out"
	undecided outcome = "not yet"
)

// verdictPatterns lists all texts of the column. A payment that no longer waits has its state after "not yet".
var verdictPatterns = map[outcome]*regexp.Regexp{
	confirmed: regexp.MustCompile(`^(✓ )?confirmed(, 1 node only)?(, risk unknown)?$`),
	final:     regexp.MustCompile(`^(✓ )?final$`),
	ruledOut:  regexp.MustCompile(`^(× )?ruled out(, 1 node only)?$`),
	undecided: regexp.MustCompile(`^not yet(, (replaced|canceled|conflicted|undone|held|lost))?$`),
}

var (
	riskLinePattern   = regexp.MustCompile(`(?m)^ (Risk |\S+ → \S+ is ).*`)
	riskFigurePattern = regexp.MustCompile(`^ Risk <?[\d.]+ % that .* undoes (\S+ → \S+)\.$`)
)

// checkRiskLine checks that some payment with the route of the line may have a figure, if the line has one.
func (c *screenCheck) checkRiskLine(line string) {
	said := riskFigurePattern.FindStringSubmatch(line)
	if said == nil {
		return
	}
	fault := "risk without a block"
	for _, tx := range c.payments {
		switch {
		case c.route(tx) != said[1], c.depth(tx, c.viewpoint().tip) < 1:
		case c.outcomeOn(c.names, tx) == confirmed && c.askWait(tx).hasEarlierRisk():
			fault = "contradicted risk"
		default:
			return
		}
	}
	c.fault("%s: %s", fault, line)
}

// checkVerdict checks the text after the last depth of a row. It must suit one of the payments, if there are any.
func (c *screenCheck) checkVerdict(row string, payments []*ledgerTx) {
	if len(payments) == 0 {
		return
	}
	cells := depthPattern.Split(row, -1)
	text := strings.TrimSpace(cells[len(cells)-1])
	for said, pattern := range verdictPatterns {
		if !pattern.MatchString(text) {
			continue
		}
		if !slices.ContainsFunc(payments, func(tx *ledgerTx) bool { return c.verdictFault(tx, said) == "" }) {
			c.fault("%s: %s", c.verdictFault(payments[0], said), row)
		}
		return
	}
	c.fault("unreadable verdict: %s", row)
}

// verdictFault returns the kind of fault if the screen says this about a payment, or "" if it may.
func (c *screenCheck) verdictFault(tx *ledgerTx, said outcome) string {
	switch onRunning, onAll := c.outcomeOn(c.running(), tx), c.outcomeOn(c.names, tx); {
	case said == final: // these networks have no validators
		return "false verdict"
	case said == undecided:
		if onRunning != undecided && c.askWait(tx).outcome() == onRunning {
			return "needless doubt"
		}
	case said != onRunning:
		return "false verdict"
	case said != onAll && said != c.askWait(tx).outcome(): // only a wait knows whether a killed node still counts
		return "false verdict"
	}
	return ""
}

// outcomeOn returns what the depths on all of some nodes support.
func (c *screenCheck) outcomeOn(names []string, tx *ledgerTx) outcome {
	own, rival := usualDepth, usualDepth
	for _, name := range names {
		own, rival = min(own, c.depth(tx, c.states[name].tip)), min(rival, c.rivalDepth(tx, c.states[name].tip))
	}
	switch usualDepth {
	case own:
		return confirmed
	case rival:
		return ruledOut
	}
	return undecided
}

// A waitAnswer is the JSON output of `cairn wait`.
type waitAnswer struct {
	Result, Trouble string
	Have            int
	Depths          []struct{}
	Verdict         struct {
		RiskDepth int `json:"risk_depth"`
	}
}

func (w waitAnswer) outcome() outcome {
	switch w.Result {
	case "agreed":
		return confirmed
	case "ruled out":
		return ruledOut
	}
	return undecided
}

// hasEarlierRisk reports whether the risk is that of a depth at which the payment was not confirmed yet.
func (w waitAnswer) hasEarlierRisk() bool {
	return 0 < w.Verdict.RiskDepth && w.Verdict.RiskDepth < usualDepth
}

// askWait returns what `cairn wait` says on the viewpoint. It asks once for each picture.
func (c *screenCheck) askWait(tx *ledgerTx) waitAnswer {
	if _, asked := c.waits[tx]; !asked {
		c.until("a wait gets an answer in time", func() bool {
			wait := c.try("wait", tx.ID.String(), "--timeout", "1ms", "--json", "--data-dir", c.dirs[c.viewpointName()])
			c.waits[tx] = testproc.Decode[waitAnswer](c, wait.Out)
			return c.waits[tx].Trouble == ""
		})
	}
	return c.waits[tx]
}
