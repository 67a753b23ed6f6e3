//go:build unix

package cli_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// headline returns the sentences above the payments, in one line.
func (c *screenCheck) headline() string {
	_, text, _ := strings.Cut(c.screen, "\n")
	text, _, _ = strings.Cut(text, "PAYMENTS")
	return strings.Join(strings.Fields(text), " ")
}

// sideTips returns the tips of both sides. It returns nil unless there is a cut, and nodes run on both of its sides.
func (c *screenCheck) sideTips() (near, far *ledgerBlock) {
	tips := map[bool]*ledgerBlock{}
	for _, name := range c.running() {
		tips[c.states[name].isCut] = c.states[name].tip
	}
	if len(tips) < 2 {
		return nil, nil
	}
	return tips[false], tips[true]
}

// isWhole reports whether all nodes run, and none is cut off.
func (c *screenCheck) isWhole() bool { return len(c.sideOf(c.names[0])) == len(c.names) }

var sharedPattern = regexp.MustCompile(`They share the blocks up to (\d+)`)

// checkSplit checks that the headline describes a split if there is one, and the agreement if there is none.
func (c *screenCheck) checkSplit() {
	var texts []string
	near, far := c.sideTips()
	switch {
	case c.isWhole():
		texts = []string{fmt.Sprintf("All %d nodes agree up to block %d.", len(c.names), c.states[c.names[0]].tip.height)}
	case near == nil: // the node that is missing has been killed
		return
	default:
		texts = c.splitSentences(near, far)
		if said := sharedPattern.FindStringSubmatch(c.headline()); said != nil && integerOf(said[1]) != near.lastSharedWith(far).height {
			c.fault("wrong headline: %s", said[0])
		}
	}
	if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(c.headline(), text) }) {
		c.fault("wrong headline: it has none of %q", texts)
	}
}

// splitSentences returns the true sentences about a split.
func (c *screenCheck) splitSentences(near, far *ledgerBlock) (texts []string) {
	if near == far {
		return []string{"The network is cut in two."}
	}
	root := near.lastSharedWith(far)
	for _, tx := range paymentsIn(near.txsAbove(root)) {
		if len(far.rivalsOf(tx)) > 0 {
			payer, _, _ := c.transfer(tx)
			texts = append(texts, c.possessive(payer)+" coin is spent on both sides.")
		}
	}
	if len(texts) > 0 {
		return texts
	}
	a, b := near.height-root.height, far.height-root.height
	const lengths = "split: %s on one side, %d on the other."
	return []string{fmt.Sprintf(lengths, countBlocks(a), b), fmt.Sprintf(lengths, countBlocks(b), a)}
}

func countBlocks(n int) string {
	if n == 1 {
		return "1 block"
	}
	return fmt.Sprintf("%d blocks", n)
}

func (c *screenCheck) possessive(name string) string {
	if name == c.you {
		return "your"
	}
	return name + "’s"
}

// newsTime is the age up to which a reorganisation must be told. With screenPatience, it stays below 45 s.
const newsTime = 5 * time.Second

var (
	wonPattern       = regexp.MustCompile(`more work won, (\d+) blocks? to (\d+)\..*?([\w, ]+) gave up`)
	abandonedPattern = regexp.MustCompile(`Block (\d+) was abandoned`)
	undonePattern    = regexp.MustCompile(`\S+ payment to \S+ is undone`)
	loserPattern     = regexp.MustCompile(`(\d+ others|\S+) lost (?:a payment of (\S+) CRN|(\S+) CRN in (\d+) payments)?` +
		`(?: and )?(?:(\S+) CRN in rewards)?`)
)

// checkStory checks what the headline says about a reorganisation. It must tell of the newest one that has undone two
// blocks or cost a payment, or of a later one. It returns that reorganisation, or nil.
func (c *screenCheck) checkStory() *ledgerReorg {
	var notable *ledgerReorg
	current := c.reorgs
	for i, r := range c.reorgs {
		if r.undone() > 1 || len(c.lostPayments(r)) > 0 {
			notable, current = r, c.reorgs[i:]
		}
	}
	isDue := notable != nil && c.isWhole() && c.began.Sub(notable.at) < newsTime
	if isDue {
		current = current[:1]
	}
	var losses []string
	for _, r := range slices.Backward(current) {
		if !c.tellsOf(r) {
			continue
		}
		if losses = c.falseLosses(r); len(losses) == 0 {
			return r
		}
	}
	switch {
	case len(losses) > 0:
		c.faults = append(c.faults, losses...)
	case notable == nil && c.labDir != "": // its miners may have raced before the ledger began
	case regexp.MustCompile(` won, | lost |is undone`).MatchString(c.headline()):
		c.fault("wrong loser: the headline is not about the latest reorganisation")
	case isDue:
		c.fault("missing story: %s has given up %d blocks", notable.nodes, notable.undone())
	}
	return nil
}

// tellsOf reports whether the headline's numbers and nodes are those of a reorganisation. A node may switch before it
// has the whole winning branch.
func (c *screenCheck) tellsOf(r *ledgerReorg) bool {
	if routine := abandonedPattern.FindStringSubmatch(c.headline()); routine != nil {
		return integerOf(routine[1]) == r.from.height && r.undone() == 1
	}
	won := wonPattern.FindStringSubmatch(c.headline())
	if won == nil || integerOf(won[2]) != r.undone() {
		return false
	}
	if height := r.root.height + integerOf(won[1]); height > r.to.height || r.to.at(height).work <= r.from.work {
		return false
	}
	named := c.namesIn(won[3]) // the moves of the others may have expired
	return len(named) > 0 && !slices.ContainsFunc(named, func(name string) bool { return !slices.Contains(r.nodes, name) })
}

// falseLosses returns the differences between the losses in the headline and those in a reorganisation.
func (c *screenCheck) falseLosses(r *ledgerReorg) (faults []string) {
	unnamed := map[string]loss{}
	for name, l := range c.losses(r) {
		unnamed[c.party(name)] = l
	}
	for _, clause := range loserPattern.FindAllStringSubmatch(c.headline(), -1) {
		name := strings.ToLower(clause[1])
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
	if !c.namesUndonePayment(r) {
		faults = append(faults, "wrong loss: the headline must call a lost payment undone, and no other")
	}
	return faults
}

func (c *screenCheck) namesUndonePayment(r *ledgerReorg) bool {
	said, lost := undonePattern.FindString(c.headline()), c.lostPayments(r)
	for tx := range lost {
		payer, payee, _ := c.transfer(tx)
		if strings.EqualFold(said, c.possessive(payer)+" payment to "+c.party(payee)+" is undone") {
			return true
		}
	}
	return said == "" && len(lost) == 0
}
