package rpc

import (
	"errors"
	"strings"
	"testing"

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
