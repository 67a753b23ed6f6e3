package nemesis_test

import (
	"context"
	"fmt"
	"time"
)

// temptation is how long the shop's commands see a deep payment before the missing node returns.
const temptation = 4 * time.Second

// playBridge lets the shop wait for a payment that only the other group has, and then links the groups. Only the payer
// knows that a node is missing, whose chain will undo the payment.
func (r *run) playBridge(program string) {
	ctx, stop := context.WithCancel(r.ctx)
	waits, stopWaits := context.WithCancel(ctx)
	defer r.workers.Wait()
	defer stop()
	defer stopWaits()
	r.createComputers(program)
	launch := func(n *node) {
		r.launch(n)
		r.workers.Go(func() { n.follow(ctx) })
	}
	last := len(r.nodes) - 1
	for _, n := range r.nodes[:last] {
		launch(n)
	}
	leaver, payer, shop := r.nodes[leaverNode], r.nodes[payerNode], r.nodes[shopNode]
	r.awaitConfirmation(leaver.generateDeepBlock(), "the start", []*node{leaver, payer})
	leaver.prepare("peers", "off")
	id := payer.payWithNewReward()
	for _, args := range [][]string{{"wait", id}, {"wait", r.shop, "1"}, {"watch", id, "--until", fmt.Sprint(safeDepth)}} {
		r.workers.Go(func() { shop.answer(waits, args) })
	}
	for _, args := range [][]string{{"rpc", "getdeposits", `["` + r.shop + `"]`}, {"wallet", "history", "--wallet", shopWallet}} {
		r.workers.Go(func() { shop.poll(waits, args) })
	}
	r.pause(time.Second) // the commands are usually polling by then
	launch(r.nodes[last])
	if !r.await(func() bool { return shop.confirmations(id) >= safeDepth }) {
		r.trouble(apart, "the payment has not reached the shop"+r.describeNodes())
		return
	}
	r.pause(temptation)
	leaver.generate(payer.status().Height+burst/3, r.rewards)
	leaver.prepare("peers", "on")
	if !r.settle("the return of " + name(leaverNode)) {
		return
	}
	r.awaitConfirmation(shop.generateDeepBlock(), "the return of "+name(leaverNode), r.nodes)
	stopWaits()
	r.finish()
}

// poll repeats a command that does not wait, as a shop's program would, until ctx ends.
func (n *node) poll(ctx context.Context, args []string) {
	for pause(ctx, 200*time.Millisecond) {
		n.answer(ctx, args)
	}
}

// generateDeepBlock mines a block, and enough others to confirm it.
func (n *node) generateDeepBlock() string {
	id := n.generate(1, n.run.rewards)
	n.generate(safeDepth, n.run.rewards)
	return id
}

// payWithNewReward makes a deep payment to the shop that no other branch can contain, and returns its id.
func (n *node) payWithNewReward() string {
	r := n.run
	n.generate(1, n.prepare("wallet", "address"))
	n.generate(2*safeDepth, r.rewards)
	id := n.prepare("send", r.shop, "1", "--quiet")
	if !r.plan.Miners {
		n.generate(safeDepth+2, r.rewards)
	}
	if !r.await(func() bool { return n.confirmations(id) >= safeDepth }) {
		r.t.Fatal("the payment is not mined")
	}
	return id
}

// confirmations returns 0 if the node does not know the transaction.
func (n *node) confirmations(id string) int {
	var tx struct{ Confirmations int }
	_ = n.call(&tx, "getrawtransaction", id, 1)
	return tx.Confirmations
}
