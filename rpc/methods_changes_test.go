package rpc

import (
	"slices"
	"testing"

	"cairn/chain"
)

func TestAddressesChangedSinceBlockAreListed(t *testing.T) {
	w, s := serveFakeNode(t)
	for since, between := range map[string][]string{
		"a5": {},
		"a2": {"a3", "a4", "a5"},
		"b3": {"b1", "b2", "b3", "a1", "a2", "a3", "a4", "a5"},
	} {
		var txs []*Tx
		for _, e := range w.PoolTxs() {
			txs = append(txs, Describe(w.p, e.Tx.Tx()))
		}
		for _, name := range between {
			txs = append(txs, describeAll(w.p, w.names[name])...)
		}
		var want []string
		for _, tx := range txs {
			for _, in := range tx.Inputs {
				if in.Coinbase == nil {
					want = append(want, in.Address)
				}
			}
			for _, o := range tx.Outputs {
				want = append(want, o.Script.Address)
			}
		}
		size := len(want)
		slices.Sort(want)
		want = slices.Compact(want)
		if got := get[[]string](t, s, "getchangedaddresses", w.names[since].ID(), size); !slices.Equal(got, want) {
			t.Errorf("since %s: %v, want %v", since, got, want)
		}
		if got := get[[]string](t, s, "getchangedaddresses", w.names[since].ID(), size-1); got != nil {
			t.Errorf("since %s, with a limit that is too low: %v", since, got)
		}
	}
	paid, idle := w.p.FormatAddress(w.first.Outputs[0].To), w.p.FormatAddress(chain.Address{7})
	if got := get[[]string](t, s, "getchangedaddresses", w.names["a5"].ID(), 0, []string{idle, paid}); !slices.Equal(got, []string{paid}) {
		t.Errorf("of two given addresses: %v", got)
	}
	wantError(t, s, NotFound, "getchangedaddresses", chain.Hash{1})
}
