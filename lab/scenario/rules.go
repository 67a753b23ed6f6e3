package scenario

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
)

// Rules contains the rules in which a scenario's network differs from the network dev. A zero field keeps dev's rule.
type Rules struct {
	RandomTies bool          // whether nodes choose at random between branches that tie, instead of keeping the first
	HalfLife   time.Duration // half-life of the difficulty adjustment, in whole seconds
	BlockSize  int           // maximum size of a block in bytes
	FullBlocks bool          // whether miners fill their blocks with payments that no other node has; only in simulations
	Subsidy    chain.Amount  // new money in each block
}

// Params returns the parameters of the scenario's network: those of dev, adapted to the block interval and the rules.
// The caller must pass them to chain.NewParams.
func (s *Scenario) Params(genesis *chain.Block) *chain.Params {
	p := chain.DevLike("lab", genesis)
	p.SetSpacing(int64(s.Interval / time.Second))
	p.HalfLife = cmp.Or(int64(s.HalfLife/time.Second), p.HalfLife)
	if s.FixedDifficulty {
		p.HalfLife = 1 << 31
	}
	p.MaxBlock = cmp.Or(s.BlockSize, p.MaxBlock)
	p.InitialSubsidy, p.RandomTies = s.Subsidy, s.RandomTies
	return p
}

// ruleWords lists the first words of the statements that set Rules.
var ruleWords = []string{"ties", "half-life", "block-size", "subsidy"}

// parseRule parses a statement that begins with one of ruleWords.
func (p *parser) parseRule(w *words, first string) {
	r := &p.s.Rules
	switch first {
	case "ties":
		r.RandomTies = !w.consume("first seen") && w.parseOneOf("a tie rule", "first", "random") == "random"
	case "half-life":
		r.HalfLife = w.parseDuration(p.s.Interval)
		if w.err == nil && (r.HalfLife < p.s.Interval || r.HalfLife%time.Second != 0) {
			w.fail("the half-life must be at least the block interval, %v, and in whole seconds, not %v", p.s.Interval, r.HalfLife)
		}
	case "block-size":
		r.BlockSize, r.FullBlocks = w.parseBlockSize(), w.consume("full")
	case "subsidy":
		r.Subsidy = w.parseSubsidy()
	}
}

// checkRuleConflicts adds an error if two statements about the rules contradict each other.
func (p *parser) checkRuleConflicts() {
	if p.s.FixedDifficulty && p.s.HalfLife > 0 {
		problem := "a fixed difficulty has no half-life: remove this line or line " + strconv.Itoa(p.seen["difficulty"])
		p.errs = append(p.errs, &Error{p.seen["half-life"], problem})
	}
	if least := 3 * chain.Amount(p.s.BlockSize); p.s.FullBlocks && p.s.Subsidy != 0 && p.s.Subsidy < least {
		p.errs = append(p.errs,
			&Error{p.seen["subsidy"], "miners fill blocks by splitting their rewards: write a subsidy of at least " + least.Text()})
	}
}

// parseBlockSize parses a size such as 100kB or 2MB, and returns it in bytes.
func (w *words) parseBlockSize() int {
	word := w.next("a size, such as 100kB,")
	number := strings.TrimRight(word, "kMB")
	n, err := strconv.ParseUint(number, 10, 32)
	size := n * map[string]uint64{"kB": 1_000, "MB": 1_000_000}[word[len(number):]]
	if w.err == nil && (err != nil || size < chain.MinBlockLimit || size > chain.MaxBlockLimit) {
		w.fail("%q is not a valid block size: write a whole number of kB or MB, from %dkB to %dkB",
			word, (chain.MinBlockLimit+999)/1000, chain.MaxBlockLimit/1000)
	}
	return int(size)
}

func (w *words) parseSubsidy() chain.Amount {
	a := w.parseAmount("an amount of CRN")
	switch {
	case a == 0:
		w.fail("a block without a reward does not name its miner: write 0.00000001, the smallest amount, for no subsidy")
	case a > chain.MaxSubsidy:
		w.fail("the subsidy can be at most %d CRN", chain.MaxSubsidy/chain.CRN)
	}
	return a
}
