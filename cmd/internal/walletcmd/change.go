package walletcmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/walletview"
	"cairn/node/mempool"
	"cairn/rpc"
	"cairn/wallet"
)

// buildWithPendingChange returns a payment that may also spend the change of this wallet's unconfirmed payments, as far
// as the mempool's limits allow it. shortfall is the error for the confirmed coins alone.
func (s *spender) buildWithPendingChange(r wallet.Request, shortfall error) (draft, error) {
	change, err := s.pendingChangeCoins(r.Height)
	if err != nil {
		return draft{}, err
	}
	if len(change) == 0 {
		return draft{}, s.explainChangeShortfall(shortfall, nil, nil)
	}
	pool, err := s.fetchAncestors(parentsOf(change))
	if err != nil {
		return draft{}, err
	}
	selector := changeSelector{request: r, pool: pool, change: change}
	plain, offered, err := selector.build()
	if err != nil {
		return draft{}, s.explainChangeShortfall(err, offered, change)
	}
	if !s.paysForAncestors() {
		return plain, nil
	}
	d, ok := selector.buildWithAncestorFee(plain)
	if sum := d.total(); !ok || s.checkFee(rpc.Amount(sum.Fee), rpc.Amount(sum.Sent)) != nil {
		return plain, nil
	}
	return d, nil
}

// explainChangeShortfall completes the error for a payment that could use only the offered part of the change.
func (s *spender) explainChangeShortfall(err error, offered, change []chain.Coin) error {
	err = s.explainShortfall(err, func(c walletview.Coin) bool {
		return slices.ContainsFunc(offered, func(o chain.Coin) bool { return o.OutPoint == c.OutPoint })
	})
	if lacksCoins(err) && len(offered) < len(change) {
		return fmt.Errorf("%w (%w)", err, errLongChain)
	}
	return err
}

var errLongChain = fmt.Errorf("%s: the mempool admits at most %d payments or %d bytes that depend on each other; wait for a block",
	mempool.LongChain, mempool.DefaultMaxAncestors, mempool.DefaultMaxFamily)

// pendingChangeCoins returns the unspent coins that the wallet's own unconfirmed payments create, largest first. It
// gives them the height of the next block.
func (s *spender) pendingChangeCoins(next uint64) (change []chain.Coin, err error) {
	ledger, err := s.Ledger(s.env.Context())
	if err != nil {
		return nil, err
	}
	for _, c := range s.Coins {
		if c.Confirmed || c.Held || c.SpentBy != nil {
			continue
		}
		parent, err := ledger.Tx(c.Tx)
		if err != nil {
			return nil, err
		}
		if s.Made(parent) {
			c.Height = next
			change = append(change, c.Coin)
		}
	}
	slices.SortStableFunc(change, func(a, b chain.Coin) int { return cmp.Compare(b.Value, a.Value) })
	return change, nil
}

// A changeSelector completes a payment with unconfirmed coins that the mempool allows it to spend together.
type changeSelector struct {
	request wallet.Request // its coins are the confirmed ones
	change  []chain.Coin   // sorted by value, largest first
	pool    poolEntries    // the ancestors of the change
	backlog backlog        // those for which the payment pays
}

// build returns a payment that pays for no ancestor. If there is none, the error describes the offered change, which
// is the largest coins that can be spent together.
func (s changeSelector) build() (_ draft, offered []chain.Coin, err error) {
	for _, c := range s.change {
		if more := append(offered, c); s.fitsLimits(more, s.minSize(len(more))) {
			offered = more
		}
	}
	d, err := s.buildFrom(offered)
	if !lacksCoins(err) && !errors.Is(err, errLongChain) {
		return d, offered, err
	}
	if len(offered) == len(s.change) && lacksCoins(err) { // no other combination has more
		return draft{}, offered, err
	}
	if d, ok := s.findCheapest(); ok {
		return d, offered, nil
	}
	return draft{}, offered, err
}

// buildWithAncestorFee returns a payment that miners take at the request's fee rate, together with its ancestors. That
// is the result of build, unless its ancestors pay less. If the coins allow no such payment, ok is false.
func (s changeSelector) buildWithAncestorFee(plain draft) (_ draft, ok bool) {
	spent := plain.spentOf(s.change)
	ancestors := s.pool.withAncestors(parentsOf(spent)...)
	if len(newBacklog(ancestors, s.request.FeeRate, s.request.Params).entries) == 0 {
		return plain, true
	}
	s.backlog = newBacklog(s.pool, s.request.FeeRate, s.request.Params)
	same, err := s.buildFrom(spent)
	if s.request.All { // it leaves no choice
		return same, err == nil
	}
	if cheapest, ok := s.findCheapest(); ok && (err != nil || cheapest.total().Fee < same.total().Fee) {
		return cheapest, true
	}
	return same, err == nil
}

// buildFrom builds a payment from the confirmed coins and the given ones. It returns errLongChain if the payment is too
// large for its ancestors.
func (s changeSelector) buildFrom(change []chain.Coin) (draft, error) {
	r := s.request
	r.Coins = slices.Concat(r.Coins, change)
	r.AncestorFee = s.backlog.ancestorFee(parentsOf(change))
	d, err := buildDraft(r)
	if err != nil {
		return draft{}, err
	}
	spent := d.spentOf(change)
	parents := parentsOf(spent)
	if s.backlog.ancestorFee(parents) != r.AncestorFee { // the payment needs only some of the coins
		return s.buildFrom(spent)
	}
	if size := d.total().Size; !s.pool.withinLimits(parents, len(d.payments), size) || !s.backlog.fitsBlock(parents, size) {
		return draft{}, errLongChain
	}
	return d, nil
}

// fitsLimits reports whether the mempool and a block have room for a payment that spends all the given coins.
func (s changeSelector) fitsLimits(change []chain.Coin, size int) bool {
	parents := parentsOf(change)
	return s.pool.withinLimits(parents, 1, size) && s.backlog.fitsBlock(parents, size)
}

// minSize returns the size of the payment if it has the given number of inputs, and no change output.
func (s changeSelector) minSize(inputs int) int {
	return chain.TxSize(inputs, len(s.request.To), len(s.request.Memo))
}
