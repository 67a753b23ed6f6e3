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
		{"verifychain 3 2", errorOf(verifyOpenChain), []any{int64(3), int64(2)}, 2, "cairn db verify"},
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

func verifyOpenChain(c *call) (bool, error) { return verifyChain(c, c.open) }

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
