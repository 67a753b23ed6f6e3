package rpc

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
)

// paymentOf returns a payment of 9 CRN to each of the space-separated owners. An owner with "?" has no name.
func paymentOf(payer, owners string) *Tx {
	t := &Tx{ID: chain.SumHash([]byte(owners)), Inputs: []Input{{Tx: new(chain.Hash), Index: new(uint32), Address: "in", Label: payer}}}
	for owner := range strings.FieldsSeq(owners) {
		o := Output{Value: Amount(9 * chain.CRN), Script: Script{Address: "of " + owner}}
		if !strings.HasPrefix(owner, "?") {
			o.Label = owner
		}
		t.Outputs = append(t.Outputs, o)
	}
	t.Transfer = transferOf(t)
	return t
}

func TestLossesCountPaymentUnlessRivalPaysItsPayee(t *testing.T) {
	for _, c := range []struct{ name, payer, undone, rival, want string }{
		{"double spend", "ann", "ben ann", "cat ann", "ben lost a payment of 9 CRN."},
		{"cancelled", "ann", "you ann", "ann", "You lost a payment of 9 CRN."},
		{"higher fee", "ann", "ben ann", "ben ann", ""},
		{"paid less", "ann", "ben ben ben ann", "ben ann", "ben lost a payment of 18 CRN."},
		{"paid more", "ann", "ben ann", "ben ben ann", ""},
		{"to oneself", "ann", "ann ann", "cat ann", ""},
		{"one payee is paid again", "ann", "ben cat ann", "cat ann", "ben lost a payment of 9 CRN."},
		{"unknown change", "", "?a ?b", "?c ?d", "Someone lost one payment."},
		{"unknown change, higher fee", "", "?a ?b", "?a ?c", ""},
		{
			"many payees", "ann", "ben cat dan eve ann", "ann",
			"ben lost a payment of 9 CRN; cat lost a payment of 9 CRN; 2 others lost 18 CRN in 2 payments.",
		},
	} {
		l := newLossTally()
		undone := paymentOf(c.payer, c.undone)
		l.addPayment(undone, paymentOf(c.payer, c.rival))
		if got := describeLosses(l.Losers); got != c.want || slices.Contains(l.Payments, undone.ID) != (c.want != "") {
			t.Errorf("%s: %q and the payments %v, want %q", c.name, got, l.Payments, c.want)
		}
	}
}

func TestLossesDeductOnlyRivalForOwnCoin(t *testing.T) {
	ofAncestor := paymentOf("ann", "ben ann")
	*ofAncestor.Inputs[0].Index = 1
	for cause, rivals := range map[string][]*Tx{"rival of an ancestor": {ofAncestor}, "abandoned reward": nil} {
		l := newLossTally()
		l.addPayment(paymentOf("ann", "ben"), rivals...)
		if got := describeLosses(l.Losers); got != "ben lost a payment of 9 CRN." {
			t.Errorf("%s: %q", cause, got)
		}
	}
}

func TestLossesDeductEachRival(t *testing.T) {
	l := newLossTally()
	l.addPayment(paymentOf("ann", "ben ben ben"), paymentOf("ann", "ben ann"), paymentOf("ann", "ben cat"))
	if got := describeLosses(l.Losers); got != "ben lost a payment of 9 CRN." {
		t.Error(got)
	}
}

func TestLossesDeductRivalOfTwoPaymentsOnce(t *testing.T) {
	l, rival := newLossTally(), paymentOf("ann", "ben cat")
	l.addPayment(paymentOf("ann", "ben"), rival)
	l.addPayment(paymentOf("ann", "ben ann"), rival)
	if got := describeLosses(l.Losers); got != "ben lost a payment of 9 CRN." {
		t.Error(got)
	}
}

func TestLossesNamePayeesBeforeMiners(t *testing.T) {
	reward := func(miner string, value chain.Amount) *Tx {
		return &Tx{Outputs: []Output{{Value: Amount(value), Label: miner}}}
	}
	l := newLossTally()
	l.addPayment(paymentOf("ann", "ben ann"), paymentOf("ann", "cat ann"))
	l.addRewards([]*Tx{
		reward("ann", 224), reward("ben", 50*chain.CRN+224), reward("cat", 1000*chain.CRN), reward("cat", 50*chain.CRN), reward("dan", 0),
	})
	const want = "ben lost a payment of 9 CRN and 50 CRN in rewards; cat lost 1,050 CRN in rewards; ann lost 0.00000224 CRN in rewards."
	if got := describeLosses(l.Losers); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// The work must not grow with the square of the outputs. The name of an address is built for each comparison, so
// allocations reveal it.
func TestLossesOfManyPayeesTakeLinearWork(t *testing.T) {
	const payees = 500
	owners := func(prefix string) (text string) {
		for i := range payees {
			text += fmt.Sprintf(" %s%04d", prefix, i)
		}
		return text
	}
	undone, rival := paymentOf(OwnLabel, owners("?a")), paymentOf(OwnLabel, owners("?b"))
	var l *lossTally
	allocations := testing.AllocsPerRun(1, func() {
		l = newLossTally()
		l.addPayment(undone, rival)
	})
	if len(l.Losers) != payees || allocations > 10*payees {
		t.Errorf("%d losers after %v allocations", len(l.Losers), allocations)
	}
}
