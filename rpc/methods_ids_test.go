package rpc

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
)

func TestShortIDMatchesLikeText(t *testing.T) {
	var ids []chain.Hash
	for i := range 40 {
		id := chain.SumHash([]byte{byte(i / 2)})
		id[i%32] ^= byte(i%2) << (i % 8) // every second id differs from the one before in a single digit
		ids = append(ids, id)
	}
	for i, from := range ids {
		for digits := fewestDigits; digits < idDigits; digits++ {
			first, last := from.String()[:digits], from.String()[idDigits-digits:]
			for _, id := range []chain.Hash{from, ids[i^1]} {
				text := id.String()
				for typed, want := range map[string]bool{
					first + "…":                strings.HasPrefix(text, first),
					"..." + last:               strings.HasSuffix(text, last),
					last:                       strings.HasSuffix(text, last) || strings.HasPrefix(text, last),
					first[:2] + "…" + last[2:]: strings.HasPrefix(text, first[:2]) && strings.HasSuffix(text, last[2:]),
				} {
					s, ok := ParseShortID(typed)
					if !ok || s.Matches(id) != want || (want && !strings.HasPrefix(string(id[:]), string(s.indexPrefix()))) {
						t.Fatalf("%s and %v: parsed %v, want match %v; prefix %x", typed, id, ok, want, s.indexPrefix())
					}
				}
			}
		}
	}
}

func TestFindIDsSearchesAllBranches(t *testing.T) {
	w, s := serveFakeNode(t)
	ids := slices.Collect(w.pool.AllIDs())
	for id, b := range w.bodies {
		ids = append(ids, id, b.Block().Coinbase.ID())
	}
	for _, id := range ids {
		for _, typed := range []string{id.Short(), "…" + id.Short()[1:]} {
			if got := get[[]chain.Hash](t, s, "findids", typed); !slices.Equal(got, []chain.Hash{id}) {
				t.Errorf("%s is %v, want %v", typed, got, id)
			}
		}
	}
	if got := get[[]chain.Hash](t, s, "findids", "…0123456789"); got == nil || len(got) > 0 {
		t.Errorf("an unknown id is %#v, want an empty list", got)
	}
}
