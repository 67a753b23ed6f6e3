package nemesis_test

import (
	"fmt"
	"slices"
	"strings"

	"cairn/internal/testproc"
)

// payByName pays another node by its name, which in a class is what the node calls itself.
func (u *namedRun) payByName(a action) {
	u.start(a.Peer)
	if !u.state[a.Node].Running { // the payee is a copy of it, or the other way round
		return
	}
	name := u.state[a.Peer].Name
	if u.state[a.Node].Network == class {
		name = classmatePrefix + name
	}
	u.payAndCompare(a, name, []int{a.Peer})
}

// payAndCompare pays a name that stands for the connected ones among the payees. Once the payment is confirmed, their
// balances must show it.
func (u *namedRun) payAndCompare(a action, name string, payees []int) {
	payer := a.Node
	u.upgrade(payer)
	u.generate(payer, rewardBlocks) // confirms earlier payments, and provides coins
	u.look()
	before := map[int]int64{}
	for _, payee := range payees {
		if slices.Contains(u.state.side(payer), payee) && u.state[payer].Tip == u.state[payee].Tip {
			u.awaitOffer(payer, payee)
			before[payee] = u.balance(payee)
		}
	}
	if len(before) == 0 {
		return
	}
	sent := u.use(payer, "send", name, "0.1", "--yes", "--quiet")
	if sent.Exit != 0 {
		u.trouble(refused, fmt.Sprintf("`%v` said: %s%v", sent.words(), sent.Message, u.state))
		return
	}
	id := strings.TrimSpace(sent.Out)
	u.generate(payer, safeDepth)
	u.look()
	w := u.wait(payer, id)
	for _, payee := range payees {
		if balance, isPaid := before[payee]; isPaid && w.Exit == 0 && u.depth(id, w.After[payee].Tip) > 0 {
			paid := namedPayment{w.To, w.After[payer].Name, name, w.After[payee].Name, grains(0.1), balance, u.balance(payee)}
			u.record(func(h *history) { h.NamedPayments = append(h.NamedPayments, paid) })
		}
	}
	u.observeOutcome([]namedWait{*w}, a.Reunite)
}

// awaitOffer waits until a node of the class has heard the address of a classmate, unless it is too old to hear any.
// If that never happens, the payment says what is wrong.
func (u *namedRun) awaitOffer(node, classmate int) {
	type offer struct {
		Peer, Address string
		Heard         bool
	}
	isUsable := func(o offer) bool { return o.Peer == u.state[classmate].ID && o.Heard && o.Address != "" }
	u.await(func() bool {
		var offers []offer
		return u.state[node].Network != class || u.nodes[node].call(&offers, "listclassmates") != nil || slices.ContainsFunc(offers, isUsable)
	})
}

// balance returns the grains that a node's wallet has on its chain.
func (u *namedRun) balance(node int) int64 {
	b := testproc.Decode[struct{ Total float64 }](u.t, u.mustUse(node, "wallet", "balance", "--json"))
	return grains(b.Total)
}
