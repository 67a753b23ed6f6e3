//go:build unix

package cli_test

// This file checks what the headline says about a reorganisation.

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"time"
)

// newsTime returns the age up to which a reorganisation must be told. The screen promises 45 s, or 10 s if a payment
// has followed.
func (c *screenCheck) newsTime(r *ledgerReorg) time.Duration {
	if len(c.payments) > r.payments {
		return 9 * time.Second
	}
	return 44 * time.Second
}

var (
	storyPattern     = regexp.MustCompile(` won, | lost |is undone`)
	wonPattern       = regexp.MustCompile(`more work won, (\d+) (?:harder )?blocks? to (\d+)\.`)
	gaveUpPattern    = regexp.MustCompile(`([\w, ]+) gave up (\d+) blocks?`)
	abandonedPattern = regexp.MustCompile(`Block (\d+) was abandoned`)
	undonePattern    = regexp.MustCompile(`\S+ payment to \S+ is undone`)
	loserPattern     = regexp.MustCompile(`(\d+ others|\S+) lost (?:a payment of (\S+) CRN|(\S+) CRN in (\d+) payments)?` +
		`(?: and )?(?:(\S+) CRN in rewards)?`)
)

// checkStory checks that the headline is true of a reorganisation since the latest cut, and hides no more important
// one. It returns that reorganisation, or nil.
func (c *screenCheck) checkStory() *ledgerReorg {
	told, faults := c.toldReorg()
	c.faults = append(c.faults, faults...)
	if told == nil && storyPattern.MatchString(c.headline()) {
		c.fault("old story: the headline is about no reorganisation since the latest cut")
		return nil
	}
	for _, r := range c.reorgs {
		switch isNews := c.isWhole() && c.at.Sub(r.after) < c.newsTime(r); {
		case !isNews || c.importance(r) <= c.importance(told):
		case told == nil:
			c.fault("missing story: %s has given up %d blocks", r.nodes, r.undone())
		case c.importance(r) == lostPayment:
			c.fault("unnamed victim: the branch of %s has lost a payment", r.nodes)
		default:
			c.fault("missing story: %s has given up more than one block", r.nodes)
		}
	}
	return told
}

// Degrees of a reorganisation's importance.
const (
	routine = iota
	severalBlocks
	lostPayment
)

// importance returns routine if the reorganisation is nil.
func (c *screenCheck) importance(r *ledgerReorg) int {
	switch {
	case r == nil:
		return routine
	case len(c.lostPayments(r)) > 0:
		return lostPayment
	case r.undone() > 1:
		return severalBlocks
	}
	return routine
}

// toldReorg returns the reorganisation that the headline describes best, or nil, and the differences from it.
func (c *screenCheck) toldReorg() (told *ledgerReorg, faults []string) {
	for _, r := range c.reorgs {
		if !c.tellsOf(r) {
			continue
		}
		if differences := append(c.falseScore(r), c.falseLosses(r)...); told == nil || len(differences) < len(faults) {
			told, faults = r, differences
		}
	}
	return told, faults
}

// tellsOf reports whether the headline is about the branch that a reorganisation has abandoned.
func (c *screenCheck) tellsOf(r *ledgerReorg) bool {
	if one := abandonedPattern.FindStringSubmatch(c.headline()); one != nil {
		return integerOf(one[1]) == r.from.height && r.undone() == 1
	}
	won := wonPattern.FindStringSubmatch(c.headline())
	return won != nil && integerOf(won[2]) == r.undone()
}

// falseScore returns the differences between the winner and the losers in the headline and those in a reorganisation.
// Other nodes may have passed through the abandoned branch, and the moves of some losers may have expired.
func (c *screenCheck) falseScore(r *ledgerReorg) (faults []string) {
	won, applied := wonPattern.FindStringSubmatch(c.headline()), r.to.height-r.root.height
	if won != nil && integerOf(won[1]) != applied {
		faults = append(faults, fmt.Sprintf("false score: the branches had %d and %d blocks", applied, r.undone()))
	}
	if won != nil && strings.Contains(won[0], "harder") != (applied <= r.undone()) {
		faults = append(faults, "false score: the blocks are harder exactly if the winner is not longer")
	}
	gaveUp := gaveUpPattern.FindStringSubmatch(c.headline())
	if gaveUp == nil {
		return faults
	}
	var reorganised []string
	for _, other := range c.reorgs {
		reorganised = append(reorganised, other.nodes...)
	}
	named := c.namesIn(gaveUp[1])
	if len(named) == 0 || len(without(named, reorganised)) > 0 || integerOf(gaveUp[2]) != r.undone() {
		faults = append(faults, fmt.Sprintf("wrong loser: %s gave up %d blocks", r.nodes, r.undone()))
	}
	return faults
}

// falseLosses returns the differences between the losses in the headline and those in a reorganisation.
func (c *screenCheck) falseLosses(r *ledgerReorg) (faults []string) {
	unnamed := maps.Clone(c.losses(r))
	for _, clause := range loserPattern.FindAllStringSubmatch(c.headline(), -1) {
		name := clause[1]
		want := unnamed[name]
		delete(unnamed, name)
		if name == fmt.Sprintf("%d others", len(unnamed)) {
			for _, l := range unnamed {
				want = want.plus(l)
			}
			clear(unnamed)
		}
		got := loss{integerOf(clause[4]), grainsOf(clause[2] + clause[3]), grainsOf(clause[5])}
		if clause[2] != "" {
			got.payments = 1
		}
		if want == (loss{}) || got.payments != want.payments || got.paid != want.paid || !isNear(got.rewards, want.rewards, cent) {
			faults = append(faults, fmt.Sprintf("wrong loss: %q, but the ledger has %+v", clause[0], want))
		}
	}
	for name, l := range unnamed {
		faults = append(faults, fmt.Sprintf("unnamed loss: %s has lost %+v", name, l))
	}
	if len(c.calledUndone(r)) == 0 && (len(c.lostPayments(r)) > 0 || undonePattern.MatchString(c.headline())) {
		faults = append(faults, "wrong loss: the headline must call a lost payment undone, and no other")
	}
	return faults
}

// calledUndone returns the lost payments of a reorganisation that fit the headline's sentence about one.
func (c *screenCheck) calledUndone(r *ledgerReorg) (payments []*ledgerTx) {
	said := undonePattern.FindString(c.headline())
	for tx := range c.lostPayments(r) {
		payer, payee, _ := c.transfer(tx)
		if said == payer+"’s payment to "+payee+" is undone" {
			payments = append(payments, tx)
		}
	}
	return payments
}
