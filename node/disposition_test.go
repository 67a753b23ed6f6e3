package node_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
)

// rule describes the effect of a kind of error: the disposition of a message
// with it, and whether a body with it makes the block id invalid.
type rule struct {
	loose    node.Disposition
	condemns bool
}

// rules contains every kind of the packages chain and mempool.
var rules = map[chain.Kind]rule{
	chain.Malformed:     {node.Reject, false},
	chain.BadVersion:    {node.Reject, true},
	chain.HighHash:      {node.Reject, true},
	chain.BadBits:       {node.Reject, true},
	chain.TooOld:        {node.Reject, true},
	chain.BadRoot:       {node.Reject, false},
	chain.Mutated:       {node.Reject, false},
	chain.BadLength:     {node.Reject, true},
	chain.BadCoinbase:   {node.Reject, true},
	chain.BadHeight:     {node.Reject, true},
	chain.BadReward:     {node.Reject, true},
	chain.LooseCoinbase: {node.Reject, false},
	chain.NoInputs:      {node.Reject, false},
	chain.NoOutputs:     {node.Reject, true},
	chain.ZeroOutput:    {node.Reject, true},
	chain.TooLarge:      {node.Reject, true},
	chain.BelowOut:      {node.Reject, true},
	chain.RepeatedInput: {node.Reject, true},
	chain.BadSignature:  {node.Reject, true},
	chain.Mismatch:      {node.Reject, true},
	chain.BadParent:     {node.Ignore, true}, // the sender may not have the bodies yet
	chain.MissingCoin:   {node.Ignore, true},
	chain.ImmatureCoin:  {node.Ignore, true},

	mempool.Known:           {node.Ignore, true},
	mempool.TooBig:          {node.Ignore, true},
	mempool.LowFee:          {node.Ignore, true},
	mempool.LowPoolFee:      {node.Ignore, true},
	mempool.Conflict:        {node.Ignore, true},
	mempool.LowReplacement:  {node.Ignore, true},
	mempool.TooManyReplaced: {node.Ignore, true},
	mempool.SpendsConflict:  {node.Ignore, true},
	mempool.LongChain:       {node.Ignore, true},
	mempool.Full:            {node.Ignore, true},
}

func TestEveryErrorKindMapsToExpectedGossipDisposition(t *testing.T) {
	kinds := slices.Concat(chain.Kinds(), mempool.Kinds())
	if len(kinds) != len(rules) {
		t.Errorf("%d kinds, %d rules", len(kinds), len(rules))
	}
	for _, k := range kinds {
		want, ok := rules[k]
		if !ok {
			t.Errorf("%s has no rule", k)
		}
		err := fmt.Errorf("somewhere: %w", &chain.RuleError{Kind: k, Detail: "some"})
		if v, why, ours := node.Refuse(err); v != want.loose || why == nil || ours != nil {
			t.Errorf("%s: disposition %d, want %d, %v", k, v, want.loose, ours)
		}
	}
	for _, err := range node.Reasons() {
		if v, why, ours := node.Refuse(err); v != node.Ignore || !errors.Is(why, err) || ours != nil {
			t.Errorf("%v: disposition %d, %v", err, v, ours)
		}
	}
	if _, _, ours := node.Refuse(errDisk); !errors.Is(ours, errDisk) {
		t.Errorf("a store error gives %v", ours)
	}
	if _, _, ours := node.Refuse(node.ErrUnknown); ours == nil {
		t.Error("ErrUnknown is not treated as internal")
	}
}

// Each kind of error in a body either makes the block id invalid or leads to
// a request to another peer. It never blames the peer that relayed the block.
func TestBodyErrorInvalidatesBlockOrTriggersRefetch(t *testing.T) {
	for _, k := range chain.Kinds() {
		s := newHarness(t, chaintest.Easy())
		s.Fork("0", "a1")
		s.offer("peer", "a1")
		s.done(s.n.Broken(s.now, "peer", s.blocks["a1"].ID(), k.Err()))
		e, _ := s.n.Entry(s.blocks["a1"].ID())
		if s.out.Disposition == node.Reject || (e.Status == node.Condemned) != rules[k].condemns {
			t.Errorf("%s: disposition %d, status %d", k, s.out.Disposition, e.Status)
		}
		if again := s.n.Flying() > 0; again == rules[k].condemns {
			t.Errorf("%s: asked again: %v", k, again)
		}
	}
}

// TestInvalidUnconfirmedTransactionsAreRejected sends a transaction for each reason to reject it that the node itself
// checks.
func TestInvalidUnconfirmedTransactionsAreRejected(t *testing.T) {
	s := newFunded(t)
	good := chaintest.CheckTx(s.p, s.pay(0, 1, 500))
	coin := chaintest.Funds(s.p, 1)
	bend := func(change func(*chain.Coin)) chain.CheckedTx {
		c := coin
		change(&c)
		return s.sweep(c, 500)
	}
	young := s.blocks["r3"].Block().Coinbase.Out(s.blocks["r3"].CoinbaseID(), 0)
	for _, c := range []struct {
		name string
		tx   chain.CheckedTx
		want node.Disposition
		why  error
	}{
		{"good", good, node.Accept, nil},
		{"again", good, node.Ignore, node.ErrKnown},
		{"another value", bend(func(c *chain.Coin) { c.Value-- }), node.Reject, chain.Mismatch.Err()},
		{"another owner", bend(func(c *chain.Coin) { c.Owner = chaintest.Address(5) }), node.Reject, chain.Mismatch.Err()},
		{"no such output", bend(func(c *chain.Coin) { c.Index = 99 }), node.Ignore, chain.MissingCoin.Err()},
		{"too young", s.sweep(young, 500), node.Ignore, chain.ImmatureCoin.Err()},
		{"no fee", chaintest.CheckTx(s.p, s.pay(2, 1, 0)), node.Ignore, mempool.LowFee.Err()},
		{"double spend", chaintest.CheckTx(s.p, s.pay(0, 2, 500)), node.Ignore, mempool.Conflict.Err()},
		{"a little more", chaintest.CheckTx(s.p, s.pay(0, 2, 501)), node.Ignore, mempool.LowReplacement.Err()},
	} {
		err := s.n.TryInOrder(s.now, []chain.CheckedTx{c.tx})[0]
		s.tx("peer", c.tx)
		if s.out.Disposition != c.want || c.why != nil && !errors.Is(s.out.Why, c.why) {
			t.Errorf("%s: disposition %d because %v, want %d because %v", c.name, s.out.Disposition, s.out.Why, c.want, c.why)
		}
		if !errors.Is(err, c.why) {
			t.Errorf("%s: TryInOrder returns %v", c.name, err)
		}
	}
	s.confirm("r3", "a4", good.Tx())
	s.tx("peer", good)
	s.disposition(node.Ignore, node.ErrKnown)
}

func TestInvalidHeadersAreRejected(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	s.extend("0", "a1", "a2")
	for name, change := range map[chain.Kind]func(*chain.Header){
		chain.BadBits: func(h *chain.Header) { h.Bits-- },
		chain.TooOld:  func(h *chain.Header) { h.Time = s.states["a2"].Time - 1 },
	} {
		b := chaintest.Block(s.p, s.states["a2"], chaintest.Plan{Name: string(name)})
		change(&b.Header)
		s.announce("peer", b.Announce())
		s.disposition(node.Reject, name.Err())
		s.done(s.n.Headers(s.now, "peer", []chain.Header{b.Header}))
		s.disposition(node.Reject, name.Err())
	}
}

// Bodies that are invalid on their branch make the block id invalid, without blame for the sender.
func TestContextuallyInvalidBodyInvalidatesBlockNotSender(t *testing.T) {
	p := chaintest.Easy()
	for k, plan := range map[chain.Kind]func(*harness) *chain.Block{
		chain.MissingCoin: func(s *harness) *chain.Block {
			return s.bent(chaintest.Plan{Txs: []*chain.Tx{s.pay(0, 1, 500), s.pay(0, 2, 500)}}, nil)
		},
		chain.ImmatureCoin: func(s *harness) *chain.Block {
			c := s.blocks["r3"].Block().Coinbase.Out(s.blocks["r3"].CoinbaseID(), 0)
			return s.bent(chaintest.Plan{Txs: []*chain.Tx{chaintest.Pay(p, c, chaintest.Key(9), 500)}}, nil)
		},
		chain.Mismatch: func(s *harness) *chain.Block {
			c := chaintest.Funds(p, 0)
			c.Value++
			return s.bent(chaintest.Plan{Txs: []*chain.Tx{chaintest.Pay(p, c, chaintest.Key(0), 500)}}, nil)
		},
		chain.BadReward: func(s *harness) *chain.Block {
			return s.bent(chaintest.Plan{}, func(b *chain.Block) { b.Coinbase.Outputs[0].Value++ })
		},
		chain.BadHeight: func(s *harness) *chain.Block {
			return s.bent(chaintest.Plan{}, func(b *chain.Block) { b.Coinbase.Height++ })
		},
	} {
		s := newFunded(t)
		b := chaintest.Check(p, plan(s))
		s.done(s.n.Block(s.now, "peer", b))
		s.disposition(node.Ignore, k.Err())
		if e, ok := s.n.Entry(b.ID()); !ok || e.Status != node.Condemned {
			t.Errorf("%s: status %d", k, e.Status)
		}
		s.start()
		s.done(s.n.Block(s.now, "peer", b))
		s.disposition(node.Ignore, node.ErrKnown)
	}
}

// bent returns a block on top of r3, after change modified it.
func (hn *harness) bent(plan chaintest.Plan, change func(*chain.Block)) *chain.Block {
	plan.Pay = chaintest.Address(9)
	b := chaintest.Block(hn.p, hn.states["r3"], plan)
	if change != nil {
		change(b)
	}
	return chaintest.Seal(hn.p, b)
}

func TestOrphanTransactionsAreAcceptedWhenParentsArrive(t *testing.T) {
	s := newFunded(t)
	first := chaintest.CheckTx(s.p, s.pay(0, 1, 500))
	second := s.sweep(chaintest.Outs(first.Tx(), 0)[0], 500)
	third := s.sweep(chaintest.Outs(second.Tx(), 0)[0], 500)
	s.tx("peer", third, second, third)
	if s.n.Loose() != 2 {
		t.Fatalf("%d orphan transactions", s.n.Loose())
	}
	s.tx("peer", first)
	if len(s.out.Relay) != 2 || s.out.Relay[0].ID() != second.ID() || s.n.Mempool().Len() != 3 || s.n.Loose() != 0 {
		t.Errorf("relays %d, %d in the mempool, %d orphans", len(s.out.Relay), s.n.Mempool().Len(), s.n.Loose())
	}
	own := s.sweep(chaintest.Outs(s.pay(5, 1, 500), 0)[0], 500)
	s.tx(node.Self, own)
	s.disposition(node.Ignore, chain.MissingCoin.Err())
	if s.n.Loose() != 0 {
		t.Error("a rejected transaction of our own user is kept")
	}
}

func TestOrphanTransactionIsAcceptedWhenParentIsMined(t *testing.T) {
	s := newFunded(t)
	first := s.pay(0, 1, 500)
	second := s.sweep(chaintest.Outs(first, 0)[0], 500)
	s.tx("peer", second)
	s.confirm("r3", "a4", first)
	if len(s.out.Relay) != 1 || !s.n.Mempool().Has(second.ID()) || s.n.Loose() != 0 {
		t.Errorf("relays %d, %d orphans", len(s.out.Relay), s.n.Loose())
	}
}

func TestOrphanTransactionsAreLimited(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.floodOrphanTxs()
	if s.n.Loose() != node.MaxLoose {
		t.Errorf("%d orphans are kept", s.n.Loose())
	}
}
