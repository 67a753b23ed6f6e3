package main

import (
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/census"
	realnode "cairn/node"
)

func TestLimitsAreThoseOfRealNode(t *testing.T) {
	got := []int{maxHeaders, maxMempoolIDs, maxPayments, len("smallnode()") + maxNameBytes}
	want := []int{realnode.MaxHeaders, realnode.MaxPoolIDs, realnode.MaxPoolTxs, realnode.MaxAgent}
	if !slices.Equal(got, want) {
		t.Errorf("the limits are %v, want %v", got, want)
	}
	for size := range 256 {
		message := claim{author: peer.ID(make([]byte, size))}.encode()
		small, real := chain.NewReader(message), chain.NewReader(message)
		readClaim(small)
		realnode.ReadTipClaim(real)
		if (small.Close() == nil) != (real.Close() == nil) {
			t.Errorf("an author of %d bytes: %v, but in a real node %v", size, small.Err(), real.Err())
		}
	}
}

// docs/protocol.md allows an answer with payments "up to about 2 MiB".
func TestEncodeListEndsWithTheItemThatReachesTwoMiB(t *testing.T) {
	for size, want := range map[int]uint64{1<<20 - 1: 3, 1 << 20: 2} {
		list := encodeList([]int{size, size + 1, size, size}, func(size int) []byte { return make([]byte, size) })
		if got := chain.NewReader(list).Varint(); got != want {
			t.Errorf("the list has %d items of about %d bytes, want %d", got, size, want)
		}
	}
}

// The digest is that of "abc" in FIPS 180-2.
func TestMessageIDIsShortHashOfTopicAndData(t *testing.T) {
	id := messageID(&pb.Message{Topic: new("a"), Data: []byte("bc")})
	if got := hex.EncodeToString([]byte(id)); got != "ba7816bf8f01cfea414140de5dae2223b00361a3" {
		t.Errorf("the id is %s", got)
	}
}

// A real node's Ask fails if an answer is malformed or too long, which it would count as a fault.
func TestRealNodeAcceptsAnswerToEachRequest(t *testing.T) {
	t.Parallel()
	rules := easyRules(t)
	name := strings.Repeat("n", maxNameBytes)
	small, real := openTestNetwork(t, rules, "-name", name), startRealNode(t, rules)
	b := grow(t, small.node, small.node.tip(), "a", pay(rules, 0, 9))
	waiting := pay(rules, 1, 9)
	check(t, small.node.addPayment(waiting))
	check(t, real.Network().Connect(t.Context(), addressOf(small)))
	id := realnode.Peer(small.host.ID())
	ask := func(r realnode.Request) realnode.Answer {
		t.Helper()
		a, err := real.Network().Ask(t.Context(), id, r, nil)
		check(t, err)
		return a
	}
	var unknown chain.Hash
	justBlock := []chain.Hash{b.ID}

	hello := ask(realnode.Request{Want: realnode.WantHello}).Hello
	want := realnode.TipClaim{Peer: id, Header: b.body.Header, Height: 1, Work: b.Work, Counter: uint64(hello.Time)}
	if hello.Genesis != rules.GenesisID() || hello.Tip != want || hello.Agent != "smallnode("+name+")" {
		t.Errorf("the hello is %+v", hello)
	}
	headers := ask(realnode.Request{Want: realnode.WantHeaders, Locator: []chain.Hash{unknown, rules.GenesisID()}}).Headers
	if !slices.Equal(headers, []chain.Header{b.body.Header}) {
		t.Errorf("the headers are %v", headers)
	}
	blocks := ask(realnode.Request{Want: realnode.WantBodies, IDs: []chain.Hash{unknown, b.ID}}).Blocks
	if len(blocks) != 1 || blocks[0].ID() != b.ID {
		t.Errorf("the blocks are %v", blocks)
	}
	if ids := ask(realnode.Request{Want: realnode.WantPool}).IDs; !slices.Equal(ids, []chain.Hash{waiting.ID()}) {
		t.Errorf("the mempool is %v", ids)
	}
	txs := ask(realnode.Request{Want: realnode.WantPoolTxs, IDs: []chain.Hash{unknown, waiting.ID()}}).Txs
	if len(txs) != 1 || txs[0].ID() != waiting.ID() {
		t.Errorf("the payments are %v", txs)
	}
	ask(realnode.Request{Want: realnode.WantTxs, IDs: justBlock, Index: []uint32{0}})
	ask(realnode.Request{Want: realnode.WantAnnouncement, IDs: justBlock})
}

func TestRealNodeAndSmallnodeAcceptEachOthersReports(t *testing.T) {
	t.Parallel()
	rules := easyRules(t)
	small := openTestNetwork(t, rules, "-mine-to", rules.FormatAddress(chaintest.Address(0)), "-hashrate", "1234")
	real := startRealNode(t, rules)
	own, err := real.Reports(t.Context())
	check(t, err)
	check(t, small.checkReport(own))

	check(t, real.Network().Connect(t.Context(), addressOf(small)))
	author := realnode.Peer(small.host.ID())
	raw, err := real.Network().FetchReports(t.Context(), author)
	check(t, err)
	reports, err := census.DecodeReports(raw, 0)
	if err != nil || len(reports) != 1 {
		t.Fatalf("the reports are %+v: %v", reports, err)
	}
	r := reports[0]
	if r.Card.Rate == nil || *r.Card.Rate != 1234 || r.Card.Counter != r.Claim.Counter {
		t.Errorf("the card is %+v", r.Card)
	}
	if !real.Network().Verify(author, "cairn/card", r.Card.Append(nil), r.CardSig) {
		t.Error("the card's signature is wrong")
	}
	r.Card = census.Card{}
	check(t, small.checkReport(r.Append(nil, 0)))
}

func FuzzDecodersDoNotPanic(f *testing.F) {
	f.Add(append([]byte{0, 0, 0}, claim{}.encode()...))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, message []byte) {
		var n network
		decodeRequest(message)
		for w := range wantPayments + 1 {
			n.decodeAnswer(message, w)
		}
		if n.checkClaim(message) == nil || n.checkReport(message) == nil {
			t.Error("a signature was guessed")
		}
	})
}
