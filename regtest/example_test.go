package regtest_test

import (
	"context"
	"fmt"
	"log"

	"cairn/regtest"
)

// A test saves the node's state, mines blocks, and returns to that state.
func Example() {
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
