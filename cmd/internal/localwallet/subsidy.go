package localwallet

import (
	"fmt"

	"cairn/chain"
)

// SubsidyEnd says from which heights on mining creates no usable coins.
type SubsidyEnd struct {
	Dust uint64 // first block whose subsidy is not worth the usual fee of spending it
	Zero uint64 // first block without a subsidy
}

// SubsidyEndOf returns the end of a network's subsidy.
func SubsidyEndOf(p *chain.Params) SubsidyEnd {
	first := func(matches func(chain.Amount) bool) uint64 {
		var halving uint64
		for !matches(p.Subsidy(max(halving, 1))) {
			halving += p.HalvingInterval()
		}
		return max(halving, 1) // the genesis block has no subsidy
	}
	return SubsidyEnd{Dust: first(IsUsualDust), Zero: first(func(a chain.Amount) bool { return a == 0 })}
}

// EndedSubsidy returns a sentence that says why the block at a height creates no usable coins, or "" if it does.
func EndedSubsidy(p *chain.Params, height uint64) string {
	switch subsidy := p.Subsidy(height); {
	case subsidy == 0:
		return fmt.Sprintf("the rewards of %s ended at block %d, so miners earn only fees", p.Name, SubsidyEndOf(p).Zero)
	case IsUsualDust(subsidy):
		return fmt.Sprintf("the reward of %s is only %v CRN, which is not worth the fee of spending it", p.Name, subsidy.Text())
	}
	return ""
}
