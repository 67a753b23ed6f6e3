package terminal

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/valuetext"
)

func TestAbbreviateForShortensOnlyOnTerminal(t *testing.T) {
	id, peer := chain.Hash{0xaa}, "12D3KooW"+strings.Repeat("x", 36)+"12345678"
	address := chain.Dev().FormatAddress(chain.Address{})
	for text, want := range map[string]string{
		"block 7 (" + id.String() + ")":    "block 7 (" + valuetext.Short(id) + ")",
		"to " + address + ", 1 CRN":        "to …" + address[len(address)-5:] + ", 1 CRN",
		"to ben (" + address + "), 1 CRN":  "to ben, 1 CRN",
		peer:                               valuetext.ShortPeer(peer),
		"/ip4/192.0.2.7/tcp/1/p2p/" + peer: "/ip4/192.0.2.7/tcp/1/p2p/" + peer,
	} {
		if got := AbbreviateFor(&OutputBuffer{Width: 80}, text); got != want {
			t.Errorf("a terminal gets %s, want %s", got, want)
		}
		if got := AbbreviateFor(&OutputBuffer{}, text); got != text {
			t.Errorf("a pipe gets %s, want %s", got, text)
		}
	}
}
