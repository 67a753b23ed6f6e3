package rpc

import (
	"encoding/hex"
	"regexp"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// savedForms returns a text in hex as editors, mail programs and Windows save it.
func savedForms(digits string) map[string]string {
	after := func(width, separator string) string {
		return regexp.MustCompile(".{"+width+"}").ReplaceAllString(digits, "${0}"+separator)
	}
	return map[string]string{
		"line end of Windows": digits + "\r\n",
		"indented":            "\n\t " + digits + " ",
		"wrapped in a byte":   after("75", "\r\n"),
		"in pairs":            after("2", " "),
		"no-break spaces":     after("8", "\u00a0"),
		"byte-order mark":     "\ufeff" + digits,
	}
}

func TestTransactionInHexIsReadWithAnyWhiteSpace(t *testing.T) {
	w, s := serveFakeNode(t)
	tx := chaintest.Pay(w.p, chaintest.Funds(w.p, 2), chaintest.Key(2), 2000)
	raw := hex.EncodeToString(tx.Bytes())
	for form, text := range savedForms(raw) {
		equal(t, form+", decoded", get[Tx](t, s, "decoderawtransaction", text).ID, tx.ID())
		equal(t, form+", tried", get[[]Tried](t, s, "testmempoolaccept", []string{text})[0].Allowed, true)
	}
	for form, text := range savedForms(raw) {
		equal(t, form+", sent", get[chain.Hash](t, s, "sendrawtransaction", text), tx.ID())
	}
	checkFailingCalls(t, s, []failingCall{
		{Decoding, "bytes after the end", "sendrawtransaction", []any{raw + "\n" + raw}},
		{Decoding, "the text is empty", "sendrawtransaction", []any{" \r\n"}},
		{Decoding, "U+003E '>'", "sendrawtransaction", []any{"\r\n> " + raw}},
	})
}

func TestProofInHexIsReadWithAnyWhiteSpace(t *testing.T) {
	w, s := serveFakeNode(t)
	proved := []chain.Hash{w.paid.ID()}
	for form, text := range savedForms(get[string](t, s, "gettxoutproof", proved)) {
		same(t, form, get[[]chain.Hash](t, s, "verifytxoutproof", text), proved)
	}
}

func TestBlockInHexIsReadWithAnyWhiteSpace(t *testing.T) {
	_, s := serveMiningNode(t)
	b, raw := solve(t, new(get[BlockTemplate](t, s, "getblocktemplate")))
	equal(t, "submitted", get[any](t, s, "submitblock", raw+"\r\n"), nil)
	equal(t, "tip", get[chain.Hash](t, s, "getbestblockhash"), b.ID())
	for form, text := range savedForms(raw) {
		equal(t, form, get[string](t, s, "submitblock", text), "duplicate")
	}
}
