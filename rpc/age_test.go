package rpc

import (
	"errors"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// On an old chain, these calls would need more memory than the machine has.
func TestCallsRefuseTooManyCoinsAndNameAlternative(t *testing.T) {
	w, s := serveFakeNode(t)
	miner := chaintest.Address(9) // has a prefunded coin and five rewards
	for _, c := range []struct {
		name        string
		run         func(*call) error
		args        []any
		coins       int // that the call needs
		alternative string
	}{
		{"getaddresscoins", errorOf(getAddressCoins), []any{miner, nil}, 6, "getaddresssummary"},
		{"getaddresssummary", errorOf(getAddressSummary), []any{miner, nil, nil}, 6, "getaddresshistory"},
		{"getaddresscoins with minconf", errorOf(getAddressCoins), []any{miner, int64(5)}, 2, "getaddresssummary"},
	} {
		for _, limit := range []int{c.coins, c.coins - 1} {
			v := must(openView(w.open))
			v.maxCoins = limit
			err := c.run(&call{Backend: s.backend.Load(), ctx: t.Context(), args: c.args, open: v})
			v.Close()
			refused := errors.Is(err, Misc.Err()) && strings.Contains(err.Error(), c.alternative)
			if limit == c.coins && err != nil || limit < c.coins && !refused {
				t.Errorf("%s with room for %d coins: %v", c.name, limit, err)
			}
		}
	}
}

func errorOf[T any](method func(*call) (T, error)) func(*call) error {
	return func(c *call) error {
		_, err := method(c)
		return err
	}
}

// Block 1 creates three coins. Blocks 2 and 3 spend two of them, and an older one.
func TestSpentCoinsFindDamageWithAnyRoom(t *testing.T) {
	coin := func(i uint32, height uint64, value chain.Amount) chain.Coin {
		return chain.Coin{OutPoint: chain.OutPoint{Index: i}, Height: height, Value: value}
	}
	a, b, left, old := coin(0, 1, 5), coin(1, 1, 5), coin(2, 1, 5), coin(3, 0, 5)
	for name, spent := range map[string][]chain.Coin{
		"sound": {b}, "missing": {}, "other value": {coin(1, 1, 6)}, "other height": {coin(1, 0, 5)},
		"spent twice": {a, b}, "still unspent": {b, left}, "spent early": {b, coin(4, 3, 5)},
	} {
		for room := range 5 {
			s := newSpentCoins(&view{Snapshot: onlyCoin{coin: left}, maxCoins: room}, 1)
			err := errors.Join(s.undo(chain.Diff{Spent: []chain.Coin{a, old}}, 3), s.undo(chain.Diff{Spent: spent}, 2),
				s.undo(chain.Diff{Created: []chain.Coin{a, b, left}}, 1), s.finish())
			if (err == nil) != (name == "sound") || len(s.listed) > room {
				t.Errorf("%s, with room for %d coins: %v", name, room, err)
			}
		}
	}
}

// onlyCoin is a chain with one unspent coin.
type onlyCoin struct {
	Snapshot
	coin chain.Coin
}

func (c onlyCoin) Coins(want []chain.OutPoint) ([]*chain.Coin, error) {
	found := make([]*chain.Coin, len(want))
	for i, at := range want {
		if at == c.coin.OutPoint {
			found[i] = &c.coin
		}
	}
	return found, nil
}

// longChain is a best chain of any length, whose blocks have two transactions.
type longChain struct {
	Snapshot
	lowest uint64 // lowest height whose transactions were counted
}

func (*longChain) At(height uint64) (chain.Hash, error) {
	return chain.Hash{1, byte(height), byte(height >> 8)}, nil
}

func (c *longChain) TxCount(id chain.Hash) (int, error) {
	c.lowest = min(c.lowest, uint64(id[1])|uint64(id[2])<<8)
	return 2, nil
}

func TestTxCountsOfLongChainAreContinuedFromMarks(t *testing.T) {
	var counts txCounts
	for _, c := range []struct{ height, from uint64 }{
		{2*markEvery + 5, 0},
		{2*markEvery + 9, 2*markEvery + 1},
		{markEvery + 1, markEvery + 1},
		{markEvery - 1, 1},
	} {
		long := &longChain{lowest: c.height}
		equal(t, "transactions", must(counts.countUpTo(t.Context(), long, c.height)), 2*(c.height+1))
		equal(t, "first height that was read", long.lowest, c.from)
	}
}
