package main

import (
	"context"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testproc"
)

func TestSearchTriesExactlyTheNoncesBelowItsLimit(t *testing.T) {
	header := chain.Header{Bits: 0x2007ffff} // one hash in 32 is a solution
	target, _ := header.Bits.Target()
	for header.Time = range 200 {
		first := header
		for !target.Met(first.ID()) {
			first.Nonce++
		}
		if got := search(header, first.Nonce); got != nil {
			t.Fatalf("below the first solution, %d, search finds %+v", first.Nonce, got)
		}
		if got := search(header, first.Nonce+1); got == nil || *got != first {
			t.Fatalf("search finds %+v, want %+v", got, first)
		}
	}
}

func TestCandidateFillsBlockAndClaimsWholeReward(t *testing.T) {
	for name, subsidy := range map[string]chain.Amount{"with a subsidy": chain.CRN, "after the last halving": 1} {
		t.Run(name, func(t *testing.T) {
			rules := easyRules(t)
			rules.MaxBlock = chain.MinBlockLimit
			rules.InitialSubsidy = subsidy
			rules.Halving = 1
			n := openTestNode(t, rules)
			tx := pay(rules, 0, 9)
			for range 70 {
				check(t, n.addPayment(tx))
				tx = payOn(rules, tx, 0)
			}
			for height := range uint64(3) { // a full block, the rest, and an empty block
				waiting, tip := n.waiting()
				b := candidate(rules, tip, waiting, chaintest.Address(9))
				b.Header = *search(b.Header, 1<<20)
				check(t, n.addBlock(b))
				if height == 0 && len(b.Bytes()) < rules.MaxBlock-2*tx.Size() {
					t.Errorf("the first block has only %d bytes", len(b.Bytes()))
				}
				unclaimed := rules.Subsidy(height+1) + 1000*chain.Amount(len(b.Txs))
				for _, output := range b.Coinbase.Outputs {
					unclaimed -= output.Value
				}
				if unclaimed != 0 {
					t.Errorf("block %d leaves %v unclaimed", height+1, unclaimed)
				}
			}
			if left := waitingIDs(n); len(left) > 0 {
				t.Errorf("%d payments still wait", len(left))
			}
		})
	}
}

// A payment that no block can hold would stay at the head of the mempool, and keep all later ones out of blocks.
func TestMempoolAcceptsPaymentOnlyIfCandidateHoldsIt(t *testing.T) {
	rules := easyRules(t)
	outputs := slices.Repeat([]chain.Output{{Value: 1, To: chaintest.Address(1)}}, 300)
	tx := chaintest.Pay(rules, chaintest.Funds(rules, 0), chaintest.Key(0), 1000, outputs...)
	for spare, want := range map[int]int{255: 0, 256: 1} {
		rules.MaxBlock = tx.Size() + spare
		n := openTestNode(t, rules)
		err := n.addPayment(tx)
		waiting, tip := n.waiting()
		if b := candidate(rules, tip, waiting, chaintest.Address(9)); len(waiting) != want || len(b.Txs) != want {
			t.Errorf("with %d bytes to spare, %d wait and %d are mined: %v", spare, len(waiting), len(b.Txs), err)
		}
	}
}

func TestMineFindsBlocksBelowOneHashPerRound(t *testing.T) {
	t.Parallel()
	n := openTestNode(t, easyRules(t))
	ctx, stop := context.WithTimeout(t.Context(), testproc.Patience)
	defer stop()
	var published *chain.Block
	mine(ctx, n, chaintest.Address(9), 19, func(b *chain.Block) {
		published = b
		stop()
	})
	if published == nil || published.ID() != n.tip().ID {
		t.Errorf("the miner has published %+v", published)
	}
}
