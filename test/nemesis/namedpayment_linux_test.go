package nemesis_test

import (
	"fmt"
	"slices"
	"strings"

	"cairn/test/testproc"
)

// payByName pays another node by its name, which in a class is what the node calls itself.
func (r *namedRun) payByName(a action) {
	r.start(a.Peer)
	if !r.state[a.Node].Running { // the payee is a copy of it, or the other way round
		return
	}
	name := r.state[a.Peer].Name
	if r.state[a.Node].Network == class {
		name = classmatePrefix + name
	}
	r.payAndCompare(a, name, []int{a.Peer})
}

// payAndCompare pays a name that stands for the connected ones among the payees. Once the payment is confirmed, their
// balances must show it.
func (r *namedRun) payAndCompare(a action, name string, payees []int) {
	payer := a.Node
	r.generate(payer, rewardBlocks) // confirms earlier payments, and provides coins
	r.look()
	before := map[int]int64{}
	for _, payee := range payees {
		if slices.Contains(r.state.side(payer), payee) && r.state[payer].Tip == r.state[payee].Tip {
			r.awaitOffer(payer, payee)
			before[payee] = r.balance(payee)
		}
	}
	if len(before) == 0 {
		return
	}
	sent := r.use(payer, "send", name, "0.1", "--yes", "--quiet")
	if sent.Exit != 0 {
		r.trouble(refused, fmt.Sprintf("`%v` said: %s%v", sent.words(), sent.Message, r.state))
		return
	}
	id := strings.TrimSpace(sent.Out)
	r.generate(payer, safeDepth)
	r.look()
	w := r.wait(payer, id)
	for _, payee := range payees {
		if balance, isPaid := before[payee]; isPaid && w.Exit == 0 && r.depth(id, w.After[payee].Tip) > 0 {
			paid := namedPayment{w.To, w.After[payer].Name, name, w.After[payee].Name, grains(0.1), balance, r.balance(payee)}
			r.record(func(h *history) { h.NamedPayments = append(h.NamedPayments, paid) })
		}
	}
	r.observeOutcome([]namedWait{*w}, a.Reunite)
}

// awaitOffer waits until a node of the class has heard the address of a classmate. If that never happens, the
// payment says what is wrong.
func (r *namedRun) awaitOffer(node, classmate int) {
	type offer struct {
		Peer, Address string
		Heard         bool
	}
	isUsable := func(o offer) bool { return o.Peer == r.state[classmate].ID && o.Heard && o.Address != "" }
	r.await(func() bool {
		var offers []offer
		return r.state[node].Network != class || r.nodes[node].call(&offers, "listclassmates") != nil || slices.ContainsFunc(offers, isUsable)
	})
}

// balance returns the grains that a node's wallet has on its chain.
func (r *namedRun) balance(node int) int64 {
	b := testproc.Decode[struct{ Total float64 }](r.t, r.mustUse(node, "wallet", "balance", "--json"))
	return grains(b.Total)
}
