package confirmation

import (
	"fmt"

	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/converge/verdict"
)

// UsualShare is the share of all work that an attacker is assumed to have if the user specifies none.
const UsualShare = verdict.UsualShare

// UsualAttacker names the attacker of a risk, unless the user has specified another.
var UsualAttacker = "an attacker with " + valuetext.FormatChance(UsualShare) + " of the mining"

// PlainAttack states the assumption of every risk that a command other than `cairn risk` shows. It follows such a
// risk, unless the command's help has RiskHelp.
const PlainAttack = "if he starts when the payment is made; `cairn risk` covers every attack"

// DepthOf converts a depth from an RPC result, where nil means unknown.
func DepthOf(d *int64) converge.Depth {
	if d == nil {
		return converge.Depth{}
	}
	return converge.Depth{N: *d, Known: true}
}

// UnknownRisk is the text shown instead of a percentage if the risk is unknown.
const UnknownRisk = "unknown"

// FormatRisk formats the risk at a depth, for use in tables. The depth may be that on a peer, and the attacker may have
// any share of the work, but the verdict decides whether there is a figure.
func FormatRisk(v verdict.Verdict, d converge.Depth, share float64) string {
	switch {
	case !d.Reaches(1):
		return "–"
	case v.Outcome == verdict.Final:
		return FinalMark
	case v.Risk == nil:
		return UnknownRisk
	}
	p := v.RiskAt(share, d.N)
	switch {
	case p > 0.995:
		return "100 %"
	case p >= 1e-5:
		return fmt.Sprintf("%.2g %%", 100*p)
	}
	return "<0.001 %"
}

// RiskNote explains what a risk is. It is printed below tables that contain risks.
var RiskNote = "risk: the probability that " + UsualAttacker + " ever undoes it, " + PlainAttack

// RiskHelp is a paragraph for the help of commands that users run often. These commands omit RiskNote from their
// output.
var RiskHelp = fmt.Sprintf("The risk is the probability that an attacker with %s of the work ever undoes a payment,\n%s.",
	valuetext.FormatChance(UsualShare), PlainAttack)

// PayAgainHelp is for the help of commands that can call a payment ruled out. It repeats none of the checks, because a
// user who follows only some of them can pay twice.
const PayAgainHelp = "\"Ruled out\" is not enough to pay again safely: first read \"When to pay again\" in\n" +
	"`cairn help wallet-limits`."

// Judged contains the fields with which the results of commands report a verdict.
type Judged struct {
	Risk    *float64         `json:"risk"`            // as in Verdict
	Doubt   string           `json:"doubt,omitempty"` // as in Verdict
	Verdict *verdict.Verdict `json:"verdict,omitempty"`
}

// JudgedBy returns the fields for a verdict.
func JudgedBy(v verdict.Verdict) Judged { return Judged{v.Risk, v.Doubt, &v} }

const WantedRisk = 0.001 // default of --risk

// Adversaries contains possible attackers. Each is given by the attacker's share of all work. `cairn verify-proof`
// and the live screen show the risk for each of them.
var Adversaries = []float64{0.1, 0.25, 0.4}
