package rpc

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// groupNode is a fakeNode that first passes each group of submitted payments to a function.
type groupNode struct {
	*fakeNode
	observe func(txs []*chain.Tx)
}

func (n groupNode) SubmitTxs(ctx context.Context, txs []*chain.Tx) []error {
	n.observe(txs)
	return n.fakeNode.SubmitTxs(ctx, txs)
}

func (n groupNode) ReportingTo(func(error)) Node { return n }

func sendCall(tx *chain.Tx) string {
	return fmt.Sprintf(`{"id":1,"method":"sendrawtransaction","params":["%x"]}`, tx.Bytes())
}

func TestBatchOfPaymentsHasSameResponsesAsSingleCalls(t *testing.T) {
	w := newFakeNode(t)
	pay := func(from int, fee chain.Amount) *chain.Tx {
		return chaintest.Pay(w.p, chaintest.Funds(w.p, from), chaintest.Key(from), fee)
	}
	const look = `{"id":"pool","method":"getmempoolinfo"}`
	calls := slices.Concat([]string{
		sendCall(pay(2, 2000)), sendCall(pay(3, chain.CRN)), sendCall(w.paid), sendCall(w.rival),
		`{"id":2,"method":"sendrawtransaction","params":["no hex"]}`,
		fmt.Sprintf(`{"jsonrpc":"2.0","method":"sendrawtransaction","params":{"hexstring":"%x"}}`, pay(3, 2000).Bytes()),
		look, sendCall(pay(4, 2000)), `7`,
	}, slices.Repeat([]string{sendCall(pay(5, 2000))}, maxGroup+1), []string{look})

	var want []string
	single := serve(t, w)
	for _, call := range calls {
		_, answer := single.executeRequestBody(t.Context(), []byte("["+call+"]"))
		if len(answer) > 0 {
			want = append(want, string(answer[1:len(answer)-2]))
		}
	}
	var sizes []int
	grouped := serve(t, newFakeNode(t))
	b := grouped.backend.Load()
	b.Node = groupNode{b.Node.(*fakeNode), func(txs []*chain.Tx) {
		sizes = append(sizes, len(txs))
		equal(t, "calls that count towards the limit", len(grouped.users.working), 1)
	}}
	_, got := grouped.executeRequestBody(t.Context(), []byte("["+strings.Join(calls, ",")+"]"))
	equal(t, "responses", string(got), "["+strings.Join(want, ",")+"]\n")
	equal(t, "groups", fmt.Sprint(sizes), fmt.Sprint([]int{4, 1, maxGroup, 1}))
}

func TestPanicInGroupOfPaymentsFailsOnlyThatGroup(t *testing.T) {
	w, s := serveFakeNode(t, func(c *Config) { c.MaxCalls = 1 })
	s.backend.Load().Node = groupNode{w, func([]*chain.Tx) { panic("a bug") }}
	_, body, _ := post(t, s, "["+sendCall(w.first)+","+sendCall(w.second)+`,{"id":3,"method":"uptime"}]`)
	var got []testResponse
	err := json.Unmarshal([]byte(body), &got)
	if err != nil || len(got) != 3 || got[0].Error.Code != Internal || got[1].Error.Code != Internal || got[2].Error != nil {
		t.Errorf("%v: %s", err, body)
	}
}
