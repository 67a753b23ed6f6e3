package regtest_test

import (
	"context"
	"fmt"
	"log"

	"cairn/chain"
	"cairn/regtest"
	"cairn/rpc"
)

// A shop is paid, and the payment gets six confirmations. Then a heavier branch spends its coins again.
func Example() {
	check := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	ctx := context.Background()
	node, err := regtest.Start(regtest.Config{})
	check(err)
	defer node.Close()
	client := node.Client()

	shop, err := chain.Regtest().ParseAddress("rcrn1qtj7lqerwtk6w4guc7djl96n6pc75rxm7qvcw888f90w7mjkylx7qzmgzl4")
	check(err)
	id, err := node.Send(ctx, shop, 5*chain.CRN)
	check(err)
	showVerdict := func(when string) {
		var info rpc.ConvergenceInfo
		check(client.Call(ctx, "getconvergence", &info, id))
		fmt.Printf("%s: %s\n", when, info.Verdict.Outcome)
	}
	showVerdict("in the mempool")

	check(client.Call(ctx, "generate", nil, 6))
	showVerdict("after six blocks")

	_, err = node.Reorg(ctx, 6, regtest.ReorgOptions{DoubleSpend: []chain.Hash{id}})
	check(err)
	showVerdict("after the double spend")
	// Output:
	// in the mempool: not yet
	// after six blocks: confirmed
	// after the double spend: ruled out
}

// A test saves the node's state, mines blocks, and returns to that state.
func ExampleNode_Revert() {
	node, err := regtest.Start(regtest.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	call := func(method string, out any, params ...any) {
		if err := node.Client().Call(context.Background(), method, out, params...); err != nil {
			log.Fatal(err)
		}
	}

	saved, err := node.Save()
	if err != nil {
		log.Fatal(err)
	}
	var before, after int
	call("generate", nil, 6)
	call("getblockcount", &before)
	if err := node.Revert(saved); err != nil {
		log.Fatal(err)
	}
	call("getblockcount", &after)
	fmt.Println(before, after)
	// Output: 6 0
}
