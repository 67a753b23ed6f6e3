package chain_test

import (
	"fmt"
	"log"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// A block is first checked on its own, and then connected to its parent. Both steps are pure functions.
func ExampleConnect() {
	p := chain.Regtest()
	parent := p.GenesisState()
	b := chaintest.Next(p, parent, chain.Prefunded()[0])

	checked, err := chain.CheckBlock(p, b.Header, b.Coinbase, nil)
	if err != nil {
		log.Fatal(err)
	}
	state, diff, err := chain.Connect(p, parent, checked, nil) // the block has no payments, so it spends no coins
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("height %d creates %v CRN\n", state.Height, diff.Created[0].Value)

	_, _, err = chain.Connect(p, state, checked, nil)
	fmt.Println("valid on top of itself:", err == nil)
	// Output:
	// height 1 creates 50.00000000 CRN
	// valid on top of itself: false
}
