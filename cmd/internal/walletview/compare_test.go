package walletview

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
)

const viewHeight = 200

func confirmedAt(height uint64, position uint32, item rpc.Account) rpc.Account {
	item.Height = &height
	item.Position = &position
	return item
}

func TestCompareWithHistoryJudgesEachChange(t *testing.T) {
	type page = []rpc.Account
	var (
		known     = rpc.Account{Tx: chain.Hash{1}, Spent: 1} // the address's coins include it
		elsewhere = rpc.Account{Tx: chain.Hash{2}}           // only another address's coins do
		incoming  = rpc.Account{Tx: chain.Hash{3}}
		outgoing  = rpc.Account{Tx: chain.Hash{4}, Spent: 1}
		reward    = confirmedAt(viewHeight+1, 0, rpc.Account{})
	)
	later := func(item rpc.Account) rpc.Account { return confirmedAt(viewHeight+1, 1, item) }
	many := func(n int, item rpc.Account) page { return append(page{known}, slices.Repeat(page{item}, n)...) }
	const ok, changed, grown = consistent, paymentChanged, tooManyBlocks
	for name, c := range map[string]struct {
		page                  page
		balance, send, strict inconsistency
	}{
		"nothing new":             {page{known, confirmedAt(viewHeight, 1, outgoing)}, ok, ok, ok},
		"100 rewards":             {many(100, reward), ok, ok, ok},
		"101 rewards":             {many(101, reward), grown, grown, grown},
		"arrived":                 {page{incoming, known}, ok, ok, changed},
		"arrived in a block":      {many(100, later(incoming)), ok, ok, changed},
		"more than a page":        {many(101, later(incoming)), changed, changed, changed},
		"confirmed since":         {page{later(known)}, ok, ok, changed},
		"confirmed before":        {page{confirmedAt(viewHeight, 1, known)}, changed, changed, changed},
		"replaced":                {page{incoming}, changed, changed, changed},
		"counted in part":         {page{elsewhere, known}, changed, changed, changed},
		"in part, and in a block": {page{known, later(elsewhere)}, changed, changed, changed},
		"spent by a copy":         {page{outgoing, known}, ok, changed, changed},
		"spent, and in a block":   {page{known, later(outgoing)}, ok, changed, changed},
	} {
		check := func(kind string, v View, want inconsistency) {
			v.Height = viewHeight
			a := &address{waiting: map[chain.Hash]bool{known.Tx: true}}
			if got := v.compareWithHistory(a, c.page, map[chain.Hash]bool{known.Tx: true, elsewhere.Tx: true}); got != want {
				t.Errorf("%s, %s: %q, want %q", name, kind, got, want)
			}
		}
		check("balance", View{}, c.balance)
		check("send", View{maySpend: true}, c.send)
		check("history", View{attempt: attempt{hasLedger: true}}, c.strict)
	}
}

func TestCompareWithHistoryRefusesCoinsOfLaterBlock(t *testing.T) {
	v := View{Params: chain.Dev(), Height: viewHeight}
	mature := viewHeight + 1 - v.Params.Maturity
	for name, c := range map[string]struct {
		address address
		want    inconsistency
	}{
		"payment at the tip":       {address{payments: []rpc.Place{{Height: viewHeight}}}, consistent},
		"payment above it":         {address{payments: []rpc.Place{{Height: viewHeight + 1}}}, paymentChanged},
		"sum of mature rewards":    {address{rewards: rpc.RewardSum{Count: 1, Height: mature}}, consistent},
		"sum with an immature one": {address{rewards: rpc.RewardSum{Count: 1, Height: mature + 1}}, tooManyBlocks},
	} {
		if got := v.compareWithHistory(&c.address, nil, nil); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestCompareWithNodeNoticesOwnHeldPayments(t *testing.T) {
	paying := func(key int) []*chain.Tx {
		return []*chain.Tx{{Outputs: []chain.Output{{Value: 1, To: chaintest.Address(key)}}}}
	}
	for name, c := range map[string]struct {
		before, after []*chain.Tx
		want          inconsistency
	}{
		"still held":   {paying(0), paying(0), consistent},
		"a stranger's": {nil, paying(1), consistent},
		"newly held":   {nil, paying(0), paymentChanged},
		"released":     {paying(0), nil, paymentChanged},
	} {
		v := new(Tracker).newView(viewKey{purse: chaintest.Address(0)}, nil)
		v.held = c.before
		if got, err := v.compareWithNode(t.Context(), changes{}, c.after, nil); got != c.want || err != nil {
			t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
		}
	}
}
