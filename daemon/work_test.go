package daemon_test

import (
	"context"
	"errors"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// A block that an external miner made from our template becomes our tip and our peers' tip.
func TestBlockFromExternalMinerBecomesTip(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	moved := a.Node.Moved()
	block, err := a.Node.Template(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if len(block.Txs) != 1 || block.Coinbase.Outputs[0].To != chaintest.Address(9) {
		t.Errorf("the template holds %d transactions and pays %v", len(block.Txs), block.Coinbase.Outputs)
	}
	for limit, _ := block.Header.Bits.Target(); limit.Met(block.ID()); { // about every second nonce succeeds on this network
		block.Header.Nonce++
	}
	if err := a.Node.SubmitBlock(context.Background(), block); chain.KindOf(err) != chain.HighHash {
		t.Errorf("a block without proof of work: %v", err)
	}
	chaintest.Mine(p, block)
	a.submitBlock(block)
	<-moved
	if a.tip().ID != block.ID() {
		t.Error("the block is not the tip")
	}
	if err := a.Node.SubmitBlock(context.Background(), block); !errors.Is(err, node.ErrKnown) {
		t.Errorf("the same block again: %v", err)
	}
	until(t, "the peer has it", func() bool { return b.tip().ID == block.ID() })
}

// A node without an address for block rewards provides no templates over RPC. Over Stratum it does, as each miner
// has its own address.
func TestBlockTemplateNeedsRewardAddressExceptOverStratum(t *testing.T) {
	cfg := config(t, chain.Regtest())
	cfg.Pay = nil
	a := startWith(t, cfg)
	if a.Backend.HasPayout {
		t.Error("RPC provided a template")
	}
	if b, err := a.Daemon.Work().Template(context.Background()); err != nil || b.Coinbase.Height != 1 {
		t.Errorf("Stratum has %v, %v", b, err)
	}
}

// Miners begin each Stratum job with the same extra nonce, so the template alone must make the reward unique.
func TestStratumTemplateNeverRepeatsUndoneReward(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	seen := map[chain.Hash]bool{}
	for range 3 {
		base := a.generate(1)[0]
		b, err := a.Daemon.Work().Template(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if seen[b.Coinbase.ID()] {
			t.Fatalf("the reward at height %d is on two branches", b.Coinbase.Height)
		}
		seen[b.Coinbase.ID()] = true
		chaintest.Mine(p, b)
		a.submitBlock(b)
		if err := a.Node.Invalidate(t.Context(), base); err != nil {
			t.Fatal(err)
		}
	}
}
