package invoice

import (
	"net/url"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/rpc"
)

var address = chain.Dev().FormatAddress(chain.Prefunded()[9])

// A request survives encoding and parsing, and other URI parsers can read it.
func TestRequestURIRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v := Request{
			Address: address,
			Amount:  rpc.Amount(rapid.Uint64Range(0, uint64(chain.MaxAmount)).Draw(t, "amount")),
			Label:   rapid.String().Draw(t, "label"), Message: rapid.String().Draw(t, "message"),
		}
		uri := v.URI()
		got, err := parseURI(uri)
		if err != nil || got != v {
			t.Fatalf("%s reads %+v, %v; want %+v", uri, got, err, v)
		}
		if u, err := url.Parse(uri); err != nil || u.Scheme != "cairn" || strings.ContainsAny(uri, "+ ") {
			t.Fatalf("%q: %v", uri, err)
		}
	})
}

func TestParseURI(t *testing.T) {
	a := address
	for uri, want := range map[string]Request{
		"cairn:" + a:                              {Address: a},
		"CAIRN:" + a + "?amount=50":               {Address: a, Amount: rpc.Amount(50 * chain.CRN)},
		"cairn:" + a + "?label=a;b&message=;":     {Address: a, Label: "a;b", Message: ";"},
		"cairn:" + a + "?label=a+b":               {Address: a, Label: "a+b"},
		"cairn:" + a + "?label=Order#12&amount=3": {Address: a, Amount: rpc.Amount(3 * chain.CRN), Label: "Order#12"},
		"CAIRN:" + a + "?AMOUNT=3&Message=HI":     {Address: a, Amount: rpc.Amount(3 * chain.CRN), Message: "HI"},
	} {
		if got, err := parseURI(uri); err != nil || got != want {
			t.Errorf("%s: %+v, %v", uri, got, err)
		}
	}
	for uri, says := range map[string]string{
		"cairn:":                             "invalid payment request",
		"cairn://" + a:                       "invalid payment request",
		"cairn:" + a + "?amount=-1":          "negative",
		"cairn:" + a + "?amount=0":           "must be above 0",
		"cairn:" + a + "?amount=0.123456789": "decimals",
		"cairn:" + a + "?amount=1&amount=2":  "2 times",
		"cairn:" + a + "?req-escrow=1":       "req-escrow",
		"cairn:" + a + "?amount=1&AMOUNT=2":  "2 times",
		"cairn:" + a + "?amount=1;label=a":   "1;label=a",
		"cairn:" + a + "?amount=1#2":         "1#2",
		"cairn:" + a + "?ammount=3":          `"ammount"`,
		"cairn:" + a + "?label=Tom&Jerry":    `"jerry"`,
		"cairn:" + a + "?label=%zz":          "mistyped",
	} {
		if _, err := parseURI(uri); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, want it to say %q", uri, err, says)
		}
	}
}
