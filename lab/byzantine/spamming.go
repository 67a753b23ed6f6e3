package byzantine

import (
	"cairn/chain"
	"cairn/node"
)

// spamming is the behaviour of a node that floods the network with payments. Their fee is very low, and some have an
// invalid signature.
type spamming struct {
	honest
	purse Purse
	next  int // coin to spend next, as an index into purse.Coins, modulo the number of coins
	sent  int
}

const (
	floodEach = 50 // number of payments per tick; there is about one tick per second
	falseEach = 25 // one payment in this many has an invalid signature
	dust      = 1
	leastFee  = 300 // fee in grains, slightly above the minimum relay fee
)

// Tick sends a number of payments, each of which spends the change of the previous one. When this chain of
// unconfirmed payments is too long for the mempool, Tick continues with the next coin.
func (s *spamming) Tick(now chain.Time) (node.Outcome, error) {
	out, err := s.Node.Tick(now)
	for range floodEach {
		if len(s.purse.Coins) == 0 {
			break
		}
		coin := &s.purse.Coins[s.next%len(s.purse.Coins)]
		tx := s.purse.newPayment(s.Params(), *coin, chain.Output{Value: dust, To: coin.Owner}, leastFee)
		s.sent++
		if s.sent%falseEach == 0 {
			k := s.sent / falseEach // make each invalid payment different, because gossip drops duplicates
			tx.Inputs[0].Sig[32+k%32] ^= byte(k/32 + 1)
			s.broadcastSpamTx(&out, tx)
			continue
		}
		checked, bad := chain.CheckTx(s.Params(), tx)
		if bad != nil {
			break
		}
		taken, err := s.Node.Tx(now, node.Self, checked)
		if err != nil {
			return out, err
		}
		if taken.Disposition != node.Accept {
			s.next++ // the chain of unconfirmed payments is too long, or the coin is not confirmed yet
			continue
		}
		s.broadcastSpamTx(&out, tx)
		*coin = tx.Out(tx.ID(), 1, 0)
	}
	return out, err
}

func (s *spamming) broadcastSpamTx(out *node.Outcome, tx *chain.Tx) {
	s.recordDeviation("flooded its peers with payments")
	out.Say = append(out.Say, node.Message{Tx: tx})
}
