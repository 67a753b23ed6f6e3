package judge

import (
	"math"

	"cairn/daemon/history"
)

// Wait describes what it cost to wait for the payments that one side of a partition accepted. The waiting shop asks the
// node that accepted the payment. Times are in milliseconds, and cover the payments whose wait ended within the run.
type Wait struct {
	Depth   int   `json:"depth,omitempty"` // number of confirmations for which the shop waits; 0 if it waits for finality
	Served  int   `json:"served"`          // payments whose wait ended before the heal
	Waiting int   `json:"kept_waiting"`    // all other payments
	Median  int64 `json:"median_ms"`
	Longest int64 `json:"longest_ms"`
	Undone  int   `json:"undone"` // payments that a reorganisation disconnected after their wait had ended
}

// compareDepthAndFinality compares waiting for confirmations with waiting for finality. It returns nil if there are no
// validators.
func (j *Judge) compareDepthAndFinality(nodes []*node, s span) []Wait {
	if j.plan == nil || len(j.plan.Validators) == 0 {
		return nil
	}
	deepSince := func(n *node, p history.Entry) int64 {
		for _, t := range n.tips[n.tipIndexAfter(p.Time-settleMS):] {
			if j.tree.paymentDepth(t.block, *p.ID) >= int64(j.plan.Confirmed) {
				return t.time
			}
		}
		return math.MaxInt64
	}
	deep := j.measurePaymentWait(nodes, s, deepSince)
	deep.Depth = j.plan.Confirmed
	return []Wait{deep, j.measurePaymentWait(nodes, s, j.finalSince)}
}

// measurePaymentWait measures one way of waiting. The function ends returns when the wait for a payment ended, or
// math.MaxInt64.
func (j *Judge) measurePaymentWait(nodes []*node, s span, ends func(*node, history.Entry) int64) (w Wait) {
	var took []int64
	for _, n := range nodes {
		undone := undonePayments([]*node{n}, always)
		for r := range j.lab.ofKind(history.Pay, s) {
			if r.ID == nil || r.Via != n.name {
				continue
			}
			end := ends(n, r)
			if end < s.to {
				w.Served++
			} else {
				w.Waiting++
			}
			if end < math.MaxInt64 {
				took = append(took, max(end-r.Time, 0))
			}
			if undone[*r.ID] > end {
				w.Undone++
			}
		}
	}
	w.Median, w.Longest = medianAndMax(took)
	return w
}
