package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"path/filepath"

	"cairn/chain"
	"cairn/regtest"
	"cairn/rpc"
)

// A client logs in with the cookie in the node's data directory. The errors of a node match their codes.
func ExampleClient_Call() {
	node, err := regtest.Start(regtest.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	ctx, client := context.Background(), rpc.Dial(node.Addr(), rpc.Cookie(filepath.Join(node.Dir(), ".cookie")))

	var status rpc.Status
	if err := client.Call(ctx, "getstatus", &status); err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.Network, "at height", status.Height)

	err = client.Call(ctx, "getmempoolentry", nil, chain.Hash{})
	fmt.Println("not found:", errors.Is(err, rpc.NotFound.Err()))
	// Output:
	// regtest at height 0
	// not found: true
}
