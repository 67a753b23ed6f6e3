package timeouts

import "cairn/chain"

// OverdueLag is the number of blocks, and of block intervals, by which a node lags before its claim can be overdue.
const OverdueLag = 3

// ClaimOverdue returns the age of its last claim from which screens call a lagging node silent. A node that is merely
// stuck repeats its claim before that. Verdicts wait for ClaimFresh.
func ClaimOverdue(blockInterval chain.Time) chain.Time {
	return max(OverdueLag*blockInterval, ClaimPoll)
}
