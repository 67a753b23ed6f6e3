package p2p

import (
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"

	"cairn/node"
)

// Useful transactions cost the sender nothing. The clock stands still, so only refunds can refill the bucket.
func TestValidateTxRefundsAcceptedTransaction(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, _ := simulatedPair(t, 0)
		if a.validateAndChargeGossip(t.Context(), a.validateTx, "sender", tx("useful").Bytes()) != pubsub.ValidationAccept {
			t.Fatal("the transaction was not accepted")
		}
		if got := a.limits.get("sender").bucket.Tokens(); got != costBurst {
			t.Errorf("the sender's bucket holds %v, want %d", got, costBurst)
		}
	})
}

func TestValidateTxGivesReasonForBan(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, _ := simulatedPair(t, 0)
		a.judge(func(node.Peer, string) node.Disposition { return node.Reject })
		_, sender := newIdentity(t)
		for range maxFaults {
			if a.validateAndChargeGossip(t.Context(), a.validateTx, sender, tx("forged").Bytes()) != pubsub.ValidationReject {
				t.Fatal("the transaction was not rejected")
			}
		}
		const want = "invalid gossip: a transaction that breaks the rules"
		if bans := a.Bans(); len(bans) != 1 || bans[0].Why != want {
			t.Errorf("the bans are %+v, want one because of %q", bans, want)
		}
	})
}
