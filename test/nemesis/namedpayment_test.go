package nemesis_test

import (
	"fmt"
	"time"
)

// A namedPayment records a payment to a name that a wait has confirmed. The payee has paid nothing in the meantime.
type namedPayment struct {
	At            time.Duration
	Payer, Name   string
	Payee         string // one of the nodes that the name stands for
	Amount        int64
	Before, After int64 // balances of the payee
}

// checkNamedPayment checks that a payment has reached the node that it names. That node may also have found a block.
func (r *report) checkNamedPayment(p namedPayment) {
	r.Claims[paidByName]++
	if p.After < p.Before+p.Amount {
		text := fmt.Sprintf("%s paid %d grains to %s, and the balance of %s went from %d to %d",
			p.Payer, p.Amount, p.Name, p.Payee, p.Before, p.After)
		r.Violations = append(r.Violations, violation{trouble: trouble{p.At, unpaid, text}})
	}
}
