package mempool

import "cairn/chain"

// spend identifies the input that spends a coin.
type spend struct {
	by     *entry
	input  int32 // index of the input in the transaction
	origin coinOrigin
}

// spender returns the input in the pool that spends a coin, or the zero value if there is none.
func (p *Pool) spender(o chain.OutPoint) spend {
	s := p.spends[o]
	if s.by != nil && s.by.removed {
		return spend{}
	}
	return s
}

// coinOrigin encodes the height of a coin and whether a coinbase created it. Zero means unknown: the coin is an
// output of an unconfirmed transaction, or Learn was not called for it. The pool keeps it so that the block of a
// payment need not read the coin from the store again.
type coinOrigin uint64

func originOf(c chain.Coin) coinOrigin {
	b := coinOrigin(c.Height)<<2 | 1
	if c.Coinbase {
		b |= 2
	}
	return b
}

// Learn stores details of the coins that a transaction in the pool spends, so that Recall can return them. The list
// found contains these coins in the order of the inputs. Learn ignores outputs of unconfirmed transactions, whose
// height is the constant Height.
func (p *Pool) Learn(tx chain.CheckedTx, found []*chain.Coin) {
	if !p.Has(tx.ID()) {
		return
	}
	for _, c := range found {
		if c.Height != Height {
			p.recordCoinOrigin(*c)
		}
	}
}

// recordCoinOrigin stores the origin of a coin if a transaction in the pool spends it.
func (p *Pool) recordCoinOrigin(c chain.Coin) {
	if s := p.spender(c.OutPoint); s.by != nil {
		s.origin = originOf(c)
		p.spends[c.OutPoint] = s
	}
}

// recordOutputOrigins stores the outputs of e for Recall, if e has descendants in the pool that may spend them. It is
// called when a block at the given height confirms e, which is still in the pool.
func (p *Pool) recordOutputOrigins(e *entry, height uint64) {
	if len(e.children) == 0 {
		return
	}
	for i := range e.tx.Tx().Outputs {
		p.recordCoinOrigin(e.tx.Tx().Out(e.tx.ID(), i, height))
	}
}

// Recall returns a coin on the chain that a transaction in the pool spends, if Learn or Confirm has stored it. After
// Confirm and Settle, such a coin is always unspent at the tip: a transaction stays in the pool only while its coins
// exist, and disconnecting a block removes the transactions that spend outputs in the block.
func (p *Pool) Recall(op chain.OutPoint) (chain.Coin, bool) {
	s := p.spender(op)
	if s.origin == 0 {
		return chain.Coin{}, false
	}
	in := &s.by.tx.Tx().Inputs[s.input]
	return chain.Coin{
		OutPoint: op, Value: in.Value, Owner: in.Owner,
		Height: uint64(s.origin >> 2), Coinbase: s.origin&2 != 0,
	}, true
}
