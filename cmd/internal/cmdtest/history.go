package cmdtest

import (
	"encoding/json"
	"testing"

	"cairn/chain"
	"cairn/rpc"
)

// IncomingTx returns a payment from another wallet to this wallet's first address.
func IncomingTx() *chain.Tx {
	return &chain.Tx{
		Inputs:  []chain.Input{{Prev: chain.OutPoint{Tx: ID("theirs")}, Value: 8 * chain.CRN, Owner: chain.Address(ID("somebody"))}},
		Outputs: []chain.Output{{Value: 7 * chain.CRN, To: chain.Prefunded()[0]}},
	}
}

// AnswerHistory sets the history of the wallet's first address on the fake node.
func AnswerHistory(t *testing.T, f *FakeNode, pages ...[]rpc.Account) {
	first := QuotedJSON(t, FirstAddress())
	f.Answers["getaddresshistory"] = func(params []json.RawMessage) any {
		if string(params[0]) != first || len(pages) == 0 {
			return []rpc.Account{}
		}
		for i := range pages[:len(pages)-1] {
			last := pages[i][len(pages[i])-1]
			if len(params) == 4 && string(params[2]) == QuotedJSON(t, last.Height) && string(params[3]) == QuotedJSON(t, last.Position) {
				return pages[i+1]
			}
		}
		if len(params) > 2 {
			return rpc.Errorf(rpc.InvalidParameter, "no page ends at %s", params[2])
		}
		return pages[0]
	}
}
