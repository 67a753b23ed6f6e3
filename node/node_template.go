package node

import (
	"encoding/binary"
	"fmt"
	"math"

	"cairn/chain"
	"cairn/node/mempool"
)

// ExtraNonce is the number of bytes at the start of the coinbase's Extra field that miners may change freely.
const ExtraNonce = 8

// tag is the text at the end of the Extra field in the coinbases of our blocks.
const tag = "cairn"

// Template returns a block that extends the best chain and lacks only its proof of work. Its coinbase pays the
// subsidy and the fees to the given address. If the node cannot provide a template at the moment, the error is
// ErrFuture, ErrClockBehind or ErrClockAhead.
func (n *Node) Template(now chain.Time, pay chain.Address) (*chain.Block, error) {
	switch {
	case n.Late():
		return nil, fmt.Errorf("%w: it is %d s behind, set it", ErrClockBehind, n.Behind().Seconds())
	case n.Early():
		return nil, fmt.Errorf("%w: it is %d s ahead, set it", ErrClockAhead, -n.Behind().Seconds())
	}
	parent := n.blockchain.tip.State
	time := max(now.Seconds(), int64(parent.Time))
	switch {
	case time > now.Seconds()+n.p.Ahead:
		return nil, fmt.Errorf("%w: the tip is %d s too far ahead", ErrFuture, time-now.Seconds())
	case time > math.MaxUint32:
		return nil, fmt.Errorf("the clock shows %d s, but headers can hold at most %d s: set it", time, uint32(math.MaxUint32))
	}
	txs := n.payments.pool.Select(TemplateRoom(n.p))
	return NewTemplate(n.p, parent, uint32(time), n.cfg.Salt, pay, txs), nil
}

// TemplateRoom returns the number of bytes that a template has for payments.
func TemplateRoom(p *chain.Params) int { return mempool.BlockRoom(p) }

// NewTemplate is like Node.Template, for any parent, timestamp and payments. The salt distinguishes its coinbase from
// those of other miners that pay the same address.
func NewTemplate(p *chain.Params, parent chain.State, time uint32, salt uint64, pay chain.Address, txs []chain.CheckedTx) *chain.Block {
	b := &chain.Block{Coinbase: newCoinbase(p, parent.Height+1, salt, txs, pay)}
	for _, t := range txs {
		b.Txs = append(b.Txs, t.Tx())
	}
	root, _ := chain.MerkleRoot(leaves(b.Coinbase, txs))
	b.Header = chain.Header{
		Version: chain.HeaderVersion, Prev: parent.ID, Root: root,
		Time: time, Bits: chain.NextBits(p, parent),
	}
	return b
}

func newCoinbase(p *chain.Params, height, salt uint64, txs []chain.CheckedTx, pay chain.Address) *chain.Coinbase {
	reward := p.Subsidy(height)
	for _, t := range txs {
		if sum, ok := reward.Plus(t.Fee()); ok {
			reward = sum
		}
	}
	extra := make([]byte, ExtraNonce, chain.MaxExtra)
	extra = binary.LittleEndian.AppendUint64(extra, salt)
	extra = append(extra, tag...)
	cb := &chain.Coinbase{Height: height, Extra: extra}
	if reward > 0 {
		cb.Outputs = []chain.Output{{Value: reward, To: pay}}
	}
	if short := chain.MinCoinbase - len(cb.Bytes()); short > 0 {
		cb.Extra = append(cb.Extra, make([]byte, short)...)
	}
	return cb
}

func leaves(cb *chain.Coinbase, txs []chain.CheckedTx) []chain.Hash {
	ids := []chain.Hash{cb.ID()}
	for _, t := range txs {
		ids = append(ids, t.ID())
	}
	return ids
}
