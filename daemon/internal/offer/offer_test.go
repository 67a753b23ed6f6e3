package offer

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/node"
)

func offerOf(author node.Peer, counter uint64) Offer {
	return Offer{Author: author, Counter: counter, Agent: "c(a)", Address: chain.Address{7}, Sig: bytes.Repeat([]byte{9}, sigBytes)}
}

func TestEncodeMatchesGoldenBytes(t *testing.T) {
	want := "026964" + "0201000000000000" + "0463286129" + "07" + strings.Repeat("00", 31) + strings.Repeat("09", 64)
	if got := hex.EncodeToString(Encode([]Offer{offerOf("id", 0x102)})); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestDecodeRefusesMalformedMessages(t *testing.T) {
	one, long := Encode([]Offer{offerOf("id", 1)}), offerOf("id", 1)
	long.Agent = strings.Repeat("a", node.MaxAgent+1)
	for name, raw := range map[string][]byte{
		"truncated": one[:len(one)-1], "long agent": Encode([]Offer{long}), "too many": slices.Repeat(one, MaxOffers+1),
	} {
		if _, err := Decode(raw); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if list, err := Decode(slices.Repeat(one, MaxOffers)); err != nil || len(list) != MaxOffers {
		t.Errorf("a full message gives %d offers: %v", len(list), err)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(Encode([]Offer{offerOf("a", 1), offerOf("b", 2)}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if list, err := Decode(raw); err == nil && !bytes.Equal(Encode(list), raw) {
			t.Errorf("%x is encoded as %x", raw, Encode(list))
		}
	})
}
