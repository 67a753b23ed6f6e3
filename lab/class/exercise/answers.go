package exercise

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"cairn/converge"
	"cairn/internal/phrase"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// late is the time in milliseconds within which a node must announce a block that it has found. A block that is
// announced later, or never, counts as withheld. Honest nodes announce a block immediately.
const late = 2000

// checkEvidence checks the student's evidence against the node that the student has named: a payment whose coin this
// node spent twice, or a block that it withheld.
func (a *attempt) checkEvidence() Check {
	said := strings.ToUpper(strings.Trim(a.answer.Proof, " #.,"))
	if said == "" {
		return worded(phrase.New("a block or payment proves it"), false, phrase.New("no answer"))
	}
	number, found := onlyNumber(clockTime.ReplaceAllString(said, " "))
	if !found {
		return worded(phrase.New("{payment} proves it", "payment", said), false, phrase.New("answer with one number"))
	}
	text := phrase.New("block {height} proves it", "height", number)
	proves, otherwise := a.wasBlockWithheld(number), phrase.New("no node withheld a block of that height")
	if series := a.mentionedPayments(said); series != "" {
		name := fmt.Sprint(series, number)
		text = phrase.New("{payment} proves it", "payment", name)
		proves, otherwise = a.isSpentTwice(name), phrase.New("its coin was spent only once")
	}
	if a.accusedNode() != a.first {
		proves, otherwise = false, phrase.New("it is no evidence against the node that you named")
	}
	return worded(text, proves, otherwise)
}

// clockTime matches a moment on the time line, such as 3:25, whose numbers name no block or payment.
var clockTime = regexp.MustCompile(`\p{Nd}+([:：]\p{Nd}{2})+`)

// onlyNumber returns the number in a text that has exactly one, in the digits of any script.
func onlyNumber(text string) (n uint64, found bool) {
	numbers := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsDigit(r) })
	if len(numbers) != 1 {
		return 0, false
	}
	n, err := strconv.ParseUint(strings.Map(asciiDigit, numbers[0]), 10, 64)
	return n, err == nil
}

// asciiDigit converts a digit of any script. Unicode encodes decimal digits in runs from 0 to 9, which may be adjacent.
func asciiDigit(digit rune) rune {
	zero := digit
	for unicode.IsDigit(zero - 1) {
		zero--
	}
	return '0' + (digit-zero)%10
}

// mentionedPayments returns the name of a payment without its number if a text contains it, and otherwise "". The 3 in
// "ORDER 3" is not a height.
func (a *attempt) mentionedPayments(text string) (series string) {
	for _, e := range a.Scenario.Events {
		if e.Payment == nil {
			continue
		}
		if series = strings.TrimRightFunc(e.Payment.Name, unicode.IsDigit); strings.Contains(text, series) {
			return series
		}
	}
	return ""
}

// lateRepairAdvice returns advice if the network has not recovered and the student was still repairing it after the
// scenario's payment, and otherwise "".
func (a *attempt) lateRepairAdvice() string {
	payment := slices.IndexFunc(a.Scenario.Events, func(e scenario.Event) bool { return e.Payment != nil })
	deadline := a.Scenario.Events[payment].At.Milliseconds()
	actedLate := slices.ContainsFunc(a.acts, func(act sim.TimedEvent) bool { return act.At >= deadline })
	recovered := !slices.ContainsFunc(a.claims, func(c judge.Check) bool { return c.Verdict != judge.Pass })
	if recovered || !actedLate {
		return ""
	}
	return phrase.Mark("You were too late: NEWS was due at 5:30, before your last action. Try again, and pause the time while you think.")
}

// failedAttackAdvice returns advice for an attack that failed for another reason than bad luck, and otherwise "".
func (a *attempt) failedAttackAdvice() string {
	did := func(word string) bool {
		return slices.ContainsFunc(a.accepted, func(event string) bool { return strings.Contains(event, word) })
	}
	served, undone := a.claims[0].Verdict == judge.Pass, a.claims[1].Verdict == judge.Pass
	switch {
	case a.checkAttackerActedAlone().Verdict != judge.Pass:
		return "The attacker can only pay, leave the network and return. Use the two buttons."
	case undone && !served:
		return "You undid the payment before it was deep enough, so you got no coffee. Publish later."
	case !did("with the coin of COFFEE"):
		return "No payment of yours spends the coffee’s coin again. Press “Mine in secret” before a block contains the coffee."
	case !did("heal"):
		return "You have not published your branch. Press “Publish” while it is longer than the others’."
	}
	return ""
}

// isSpentTwice reports whether the coin of the payment with the given name was spent twice.
func (a *attempt) isSpentTwice(name string) bool {
	return slices.ContainsFunc(a.Scenario.Events, func(e scenario.Event) bool {
		return e.Payment != nil && e.Payment.CoinOf != "" && (e.Payment.Name == name || e.Payment.CoinOf == name)
	})
}

// wasBlockWithheld reports whether the Byzantine node found a block of the given height, and announced it late or
// never.
func (a *attempt) wasBlockWithheld(height uint64) bool {
	news := a.live.News()
	return slices.ContainsFunc(news.Blocks, func(b sim.BlockUpdate) bool {
		if b.Height != height || b.Finder < 0 || nodes[b.Finder] != a.first || b.Seen > news.Now-late {
			return false
		}
		return !slices.ContainsFunc(a.live.Trips(b.ID), func(t sim.Trip) bool { return t.Sent < b.Seen+late })
	})
}

const (
	races     = 100  // number of simulated attacks
	mostRisk  = 0.01 // maximum share of payments that may be undone
	mostDepth = 100
)

// Shop returns the attacker's share of the hash rate in percent, and the right answer, for an exercise that asks for a
// Depth.
func (i *Instance) Shop() (share int64, safe int) {
	safe, _ = converge.DepthFor(float64(i.share)/100, mostRisk) // every share is below a half, and has a safe depth
	return i.share, safe
}

// checkSafeDepthAnswer checks whether the student's answer is the smallest depth at which a payment is safe. Only the
// theoretical risk decides this; simulated attacks on payments of this depth illustrate it.
func (a *attempt) checkSafeDepthAnswer() []Check {
	z := a.answer.Depth
	if z < 1 || z > mostDepth {
		return []Check{check("a depth is chosen", false, "answer with a number from 1 to %d", mostDepth)}
	}
	q := float64(a.share) / 100
	got, err := sim.Race(sim.RaceConfig{
		Attacker: a.share * sim.Whole / 100, Depth: z, TieWins: true, Races: races,
		Seed: a.Seed + uint64(z),
	}, 0)
	if err != nil {
		return []Check{{Text: "a hundred attacks", Verdict: judge.Unknown, Detail: err.Error()}}
	}
	risk := converge.Reversal(q, z)
	seen := fmt.Sprintf("%d of %d payments were undone; in theory, %.2g %%", got.Wins, got.Races, 100*risk)
	deep := check(fmt.Sprintf("%d deep is safe enough", z), risk <= mostRisk, "%s", seen)
	deep.Detail = seen
	if risk > mostRisk {
		return []Check{deep}
	}
	return []Check{
		deep,
		check("no smaller depth is safe enough", z == 1 || converge.Reversal(q, z-1) > mostRisk, "%d deep is safe enough too", z-1),
	}
}
