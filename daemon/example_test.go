package daemon_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"time"

	"cairn/chain"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// Two nodes run in one program. One mines six blocks, and waits for the verdict that both have confirmed the first.
func Example() {
	ann := startNode()
	defer ann.Close()
	ben := startNode(ann.Network().Addrs()[0])
	defer ben.Close()

	node := ben.Backend().Node
	blocks, err := node.Generate(context.Background(), 6, chain.Prefunded()[0], 0)
	if err != nil {
		log.Fatal(err)
	}
	for range time.Tick(50 * time.Millisecond) {
		agreement, err := node.BlockAgreement(blocks[0]) // TxAgreement does the same for a payment
		if err != nil {
			log.Fatal(err)
		}
		// A verdict covers the nodes that ben has met, so ann must be one of them.
		if agreement.Counted == 2 && agreement.Verdict.Outcome == "confirmed" {
			fmt.Println(*agreement.All, "confirmations on", agreement.Counted, "nodes")
			return
		}
	}
	// Output: 6 confirmations on 2 nodes
}

// A program receives the events of its own node through an RPC server on the loopback interface.
func Example_events() {
	d := startNode()
	defer d.Close()
	password := rand.Text()
	server, err := rpc.Start(rpc.Config{Listen: "127.0.0.1:0", User: "me", Password: password}, d.Backend())
	if err != nil {
		log.Fatal(err)
	}
	defer server.Close(context.Background())

	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	err = rpc.Dial(server.Addr(), rpc.Password("me", password)).Follow(ctx, "", func(e rpc.StreamEvent) {
		switch e.Name {
		case "": // the first event confirms that no later one is missed
			if _, err := d.Backend().Node.Generate(ctx, 1, chain.Prefunded()[0], 0); err != nil {
				log.Fatal(err)
			}
		case rpc.EventConnected: // rpc.EventReorg announces a reorganisation
			var block rpc.BlockEvent
			if err := json.Unmarshal(e.Data, &block); err != nil {
				log.Fatal(err)
			}
			fmt.Println(e.Name, "at height", block.Height)
			stop()
		}
	})
	if !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
	// Output: block_connected at height 1
}

// startNode starts a node that keeps its chain in memory, listens on a free port, and connects to the given peers.
func startNode(peers ...string) *daemon.Daemon {
	params := chain.Regtest()
	key, err := p2p.NewKey()
	if err != nil {
		log.Fatal(err)
	}
	d, err := daemon.New(daemon.Config{
		Params:  params,
		Store:   store.NewMemory(params),
		Network: p2p.Config{Key: key, Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Peers: peers},
	})
	if err != nil {
		log.Fatal(err)
	}
	return d
}
