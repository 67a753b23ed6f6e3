package judge

import (
	"cmp"
	"fmt"
	"iter"

	"cairn/chain"
	"cairn/daemon/history"
)

// Payments counts what became of the payments that the scenario planned or a user added. It does not count the
// payments with which the lab tests each side of a partition. Payments that were planned but never made, for example
// because the run ended first, are only in Planned.
type Payments struct {
	Planned int `json:"planned"`
	// payments that could not be funded, that their node did not accept, or that repeated an earlier one
	Refused int `json:"refused"`
	InBlock int `json:"confirmed"` // payments on the best chain of the honest nodes at the end
	// payments that their node accepted, but that are not on this chain: they are still waiting, or were ruled out or
	// lost
	InNoBlock int `json:"unconfirmed"`
}

// Plus returns the sum of the counts of two runs.
func (p Payments) Plus(other Payments) Payments {
	return Payments{p.Planned + other.Planned, p.Refused + other.Refused, p.InBlock + other.InBlock, p.InNoBlock + other.InNoBlock}
}

func (p Payments) String() string {
	text := fmt.Sprintf("%d planned, %d refused, %d in blocks", p.Planned, p.Refused, p.InBlock)
	if p.InNoBlock > 0 {
		text += fmt.Sprintf(", %d accepted but in no block at the end", p.InNoBlock)
	}
	if rest := p.Planned - p.Refused - p.InBlock - p.InNoBlock; rest > 0 {
		text += fmt.Sprintf(", %d not made", rest)
	}
	return text
}

// paymentRecords yields the record of each payment that is not a probe, and the reason if it counts as refused. A node
// accepts a transaction that it already has, but that is no further payment.
func (j *Judge) paymentRecords() iter.Seq2[history.Entry, string] {
	return func(yield func(history.Entry, string) bool) {
		seen := map[chain.Hash]bool{}
		for _, r := range j.lab.list {
			refusal := ""
			switch {
			case r.Kind != history.Pay || r.Probe:
				continue
			case r.ID == nil:
				refusal = cmp.Or(r.Why, "the node did not accept it")
			case seen[*r.ID]:
				refusal = "it is the same transaction as an earlier payment"
			default:
				seen[*r.ID] = true
			}
			if !yield(r, refusal) {
				return
			}
		}
	}
}

func (j *Judge) countPayments() (p Payments) {
	planned, made, byHand := 0, 0, 0
	if j.plan != nil {
		for i := range j.plan.Events {
			if j.plan.Events[i].Payment != nil {
				planned++
			}
		}
	}
	best := j.bestTipAt(j.end)
	for r, refusal := range j.paymentRecords() {
		switch {
		case refusal != "":
			p.Refused++
		case j.tree.paymentDepth(best, *r.ID) > 0:
			p.InBlock++
		default:
			p.InNoBlock++
		}
		made++
		if r.Hand {
			byHand++
		}
	}
	p.Planned = max(planned+byHand, made) // without a running scenario, a user's payments are not marked as made by hand
	return p
}

// paymentText returns the event that caused a record of a payment. Histories up to version 0.3.0 do not contain it.
func paymentText(r *history.Record) string {
	return cmp.Or(r.Text, fmt.Sprintf("%s pays %s", r.From, r.To))
}
