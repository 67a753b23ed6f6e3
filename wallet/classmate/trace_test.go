package classmate

import (
	"maps"
	"slices"
	"testing"

	"cairn/chain"
)

// In these tests, an address is a letter. Those in upper case are offered.
var offered = map[chain.Address]bool{{'R'}: true, {'S'}: true, {'T'}: true}

type payments map[chain.Hash]Origin

func (p payments) find(id chain.Hash) Origin { return p[id] }

// mine adds a coinbase with a mark, and returns an input that spends its reward.
func (p payments) mine(to, mark byte) chain.Input {
	cb := &chain.Coinbase{Outputs: []chain.Output{{Value: 1, To: chain.Address{to}}}}
	cb = WithMark(&chain.Block{Coinbase: cb}, chain.Address{mark}).Coinbase
	p[cb.ID()] = Origin{Coinbase: cb}
	return chain.Input{Prev: chain.OutPoint{Tx: cb.ID()}, Owner: chain.Address{to}}
}

// pay adds a payment with an output for each letter.
func (p payments) pay(to string, inputs ...chain.Input) *chain.Tx {
	tx := &chain.Tx{Inputs: inputs}
	for _, letter := range []byte(to) {
		tx.Outputs = append(tx.Outputs, chain.Output{Value: 1, To: chain.Address{letter}})
	}
	p[tx.ID()] = Origin{Payment: tx}
	return tx
}

func reward(owner byte) chain.Input { return chain.Input{Owner: chain.Address{owner}} }

func output(tx *chain.Tx, i uint32) chain.Input {
	return chain.Input{Prev: chain.OutPoint{Tx: tx.ID(), Index: i}, Owner: tx.Outputs[i].To}
}

func TestTracePayment(t *testing.T) {
	p := payments{}
	change := output(p.pay("Sa", reward('R')), 1)
	mined := p.mine('m', 'R')
	forged := change
	forged.Owner = chain.Address{'z'}
	for name, c := range map[string]struct {
		tx   *chain.Tx
		want string // pairs of an address and its owner
	}{
		"first payment":              {p.pay("aS", reward('R')), "aR"},
		"to several classmates":      {p.pay("SaT", reward('R')), "aR"},
		"to herself":                 {p.pay("Ra", reward('R')), "aR"},
		"spends change":              {p.pay("Tb", change), "aR bR"},
		"change and an offered coin": {p.pay("Tb", reward('R'), change), "aR bR"},
		"change of change":           {p.pay("T", output(p.pay("bT", change), 0)), "bR"},
		"the payee pays on":          {p.pay("Tb", output(p[change.Prev.Tx].Payment, 0)), "bS"},
		"one output":                 {p.pay("b", change), "aR"},
		"after one output":           {p.pay("Tc", output(p.pay("b", change), 0)), ""},
		"to a stranger":              {p.pay("bc", change), "aR"},
		"after a stranger":           {p.pay("Td", output(p.pay("bc", change), 1)), ""},
		"with a reward":              {p.pay("Tb", reward('m'), change), "aR"},
		"after a reward":             {p.pay("Tc", output(p.pay("Tb", change, reward('m')), 1)), ""},
		"two payers":                 {p.pay("Tb", change, reward('S')), "aR"},
		"after two payers":           {p.pay("Tc", output(p.pay("Tb", change, reward('S')), 1)), ""},
		"false owner":                {p.pay("Tb", forged), ""},
		"marked reward":              {p.pay("Tb", mined), "mR bR"},
		"after a marked reward":      {p.pay("Tc", output(p.pay("Tb", change, mined), 1)), "bR cR"},
		"many marked rewards":        {p.pay("Tb", slices.Repeat([]chain.Input{mined}, 2*MaxTraced)...), "mR bR"},
		"another coin of a miner":    {p.pay("Tb", reward('m')), ""},
		"mark without an offer":      {p.pay("Tb", p.mine('m', 'x')), ""},
		"mark on an offered address": {p.pay("Tb", p.mine('S', 'R')), "bS"},
		"false owner of a reward":    {p.pay("Tb", chain.Input{Prev: mined.Prev, Owner: forged.Owner}), ""},
	} {
		want := map[chain.Address]chain.Address{}
		for i := 0; i < len(c.want); i += 3 {
			want[chain.Address{c.want[i]}] = chain.Address{c.want[i+1]}
		}
		if got := TracePayment(c.tx, offered, p.find); !maps.Equal(got, want) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestTracePaymentEndsAfterMaxTracedPayments(t *testing.T) {
	p := payments{}
	tx := p.pay("Sa", reward('R'))
	for earlier := 1; earlier <= MaxTraced+2; earlier++ {
		tx = p.pay("Sa", output(tx, 1))
		lookups := 0
		owners := TracePayment(tx, offered, func(id chain.Hash) Origin {
			lookups++
			return p[id]
		})
		if isNamed := len(owners) > 0; isNamed != (earlier <= MaxTraced) || lookups > MaxTraced {
			t.Fatalf("after %d payments, %d lookups find %q", earlier, lookups, owners)
		}
	}
}

func TestTraceCoinbase(t *testing.T) {
	mark := "/offer/R" + string(make([]byte, 31))
	for extra, want := range map[string]Owners{
		"nonce" + mark: {{'m'}: {'R'}}, "": nil, mark[1:]: nil, mark[:20]: nil, mark + "x": nil,
	} {
		cb := &chain.Coinbase{Extra: []byte(extra), Outputs: []chain.Output{{To: chain.Address{'m'}}, {To: chain.Address{'S'}}}}
		if got := TraceCoinbase(cb, offered); !maps.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", extra, got, want)
		}
	}
}
