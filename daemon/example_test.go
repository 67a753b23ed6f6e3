package daemon_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"cairn/chain"
	"cairn/daemon"
	"cairn/p2p"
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
