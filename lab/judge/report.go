package judge

import "fmt"

// Verdict is the result of a single check, or of the whole report.
type Verdict string

// The verdicts, from best to worst.
const (
	Pass    Verdict = "pass"
	Unknown Verdict = "unknown" // nothing is proven, for example because the run was too short or a fault had no effect
	Open    Verdict = "open"    // the run is still in progress and can change the result
	Fail    Verdict = "fail"
)

// ExitCode returns the exit code of a command that reports v.
func (v Verdict) ExitCode() int { return map[Verdict]int{Pass: 0, Fail: 1, Unknown: 2, Open: 2}[v] }

// Worse returns the worse of two verdicts.
func Worse(a, b Verdict) Verdict {
	order := map[Verdict]int{Pass: 0, Unknown: 1, Open: 2, Fail: 3}
	if order[b] > order[a] {
		return b
	}
	return a
}

// Check is the result of one check.
type Check struct {
	Name    string    `json:"name"` // Text, after "rule:", "fault:" or "expect"
	Kind    CheckKind `json:"kind"`
	Text    string    `json:"text"`           // the rule, or the event or claim as in the scenario
	Line    int       `json:"line,omitempty"` // line number in the scenario; 0 for a rule
	Verdict Verdict   `json:"verdict"`
	Detail  string    `json:"detail"`
	Meaning string    `json:"meaning"` // one sentence that explains what the check means

	// the parts of a claim's Text, as in scenario.Expectation
	When      string `json:"when,omitempty"`
	Condition string `json:"condition,omitempty"`
}

// CheckKind says what a Check is about.
type CheckKind string

// The kinds of checks.
const (
	OfClaim CheckKind = "claim" // whether an `expect` statement holds
	OfFault CheckKind = "fault" // whether a planned event had an effect
	OfRule  CheckKind = "rule"  // whether the nodes kept a rule that holds in every run
)

// Name returns the name of a check of this kind.
func (k CheckKind) Name(text string) string {
	if k == OfClaim {
		return "expect " + text
	}
	return string(k) + ": " + text
}

// Report is the result of evaluating a run.
type Report struct {
	Verdict Verdict `json:"verdict"`
	Seed    uint64  `json:"seed"`
	Checks  []Check `json:"checks"`
	Scores  []Score `json:"nodes"`
	CAP     CAP     `json:"cap"`

	Simulated bool `json:"simulated,omitempty"` // whether the nodes were simulated, so that their blocks have no proof of work

	Payments Payments    `json:"payments"`
	Idle     []IdleEvent `json:"idle_events"`

	ByHand []string `json:"by_hand,omitempty"` // events that a user triggered by hand during the run

	judge *Judge
	power []int64 // share of the hash rate of each node in Scores, in millionths
}

func (r *Report) addCheck(c Check, meaning string) {
	if c.Verdict == Open && r.judge.interrupted {
		c.Verdict, c.Detail = Unknown, "the run was interrupted: "+c.Detail
	}
	c.Meaning = meaning
	r.Checks = append(r.Checks, c)
	r.Verdict = Worse(r.Verdict, c.Verdict)
}

// newCheck returns a Check. Its detail is formatted as by fmt.Sprintf.
func newCheck(kind CheckKind, text string, line int, v Verdict, format string, args ...any) Check {
	return Check{Name: kind.Name(text), Kind: kind, Text: text, Line: line, Verdict: v, Detail: fmt.Sprintf(format, args...)}
}

func newRuleCheck(rule string, v Verdict, format string, args ...any) Check {
	return newCheck(OfRule, rule, 0, v, format, args...)
}
