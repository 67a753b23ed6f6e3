package confirmation

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/internal/datadir"
	"cairn/rpc"
)

// A search for payments makes the node read all of a miner's rewards.
func TestPaymentReaderSearchesAgainOnlyAfterManyRewards(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	var tip uint64
	var hasSearched bool
	f.Answers["getaddresshistory"] = func(params []json.RawMessage) any {
		var count int
		below := tip + 1
		withRewards := true
		for i, value := range []any{new(string), &count, &below, new(int), &withRewards}[:len(params)] {
			if err := json.Unmarshal(params[i], value); err != nil {
				t.Error(err)
			}
		}
		page := []rpc.Account{}
		if !withRewards {
			hasSearched = true
			return page
		}
		for height := below - 1; height > 0 && len(page) < count; height-- {
			id := cmdtest.ID(fmt.Sprint(height))
			page = append(page, rpc.Account{Tx: id, Block: &id, Height: new(height), Position: new(uint32(0)), Received: 1})
		}
		return page
	}
	node := rpc.Dial(f.Addr, rpc.Cookie(filepath.Join(f.Dir, datadir.Cookie)))
	r := paymentReader{payee: singleAddress("miner"), histories: map[string]history{}}
	for _, mined := range []uint64{5 * historyPage, firstPage - 1, firstPage, historyPage, 2 * historyPage} {
		tip += mined
		hasSearched = false
		payments, err := r.read(t.Context(), node)
		if err != nil || len(payments) > 0 || hasSearched != (mined > historyPage) {
			t.Errorf("after %d rewards: %d payments, searched: %v, %v", mined, len(payments), hasSearched, err)
		}
	}
}
