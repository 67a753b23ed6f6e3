package main

import (
	"slices"
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"

	"cairn/chain/chaintest"
	"cairn/test/testproc"
)

// Sync would hide a failure of gossip, so it does not run here.
func TestGossipAloneCarriesPaymentsAndBlocksBetweenRealNodes(t *testing.T) {
	t.Parallel()
	rules := easyRules(t)
	east, west := startRealNode(t, rules), startRealNode(t, rules)
	small := openTestNetwork(t, rules, "-peer", east.address()+","+west.address())
	small.reconnect(t.Context())
	testproc.Until(t, "the real nodes hear each other", func() bool {
		return east.opinion(west.address()) != nil && west.opinion(east.address()) != nil
	})

	tx := pay(rules, 0, 9)
	east.submit(tx)
	west.awaitPayment(tx)
	if west.Network().ByTopic()["tx"].In == 0 {
		t.Error("the payment was not relayed")
	}
	west.awaitTip(east.mine(1).ID)

	own := grow(t, small.node, small.node.tip(), "small", pay(rules, 1, 9))
	small.publishBlock(own.body)
	east.awaitTip(own.ID)
	west.awaitTip(own.ID)
}

// A real node would ban smallnode for relaying any of the invalid messages.
func TestHearRelaysOnlyValidMessages(t *testing.T) {
	t.Parallel()
	rules := easyRules(t)
	n := openTestNetwork(t, rules)
	b := grow(t, n.node, n.node.tip(), "a", pay(rules, 0, 9))
	compact := b.body.Announce().Brief(1).Bytes()
	report := n.encodeReport(n.claim())
	stolen := chaintest.Funds(rules, 2)
	stolen.Owner = chaintest.Address(3)
	changed := func(message []byte, at int) []byte {
		message = slices.Clone(message)
		message[(at+len(message))%len(message)]++
		return message
	}
	for _, c := range []struct {
		name, topic string
		data        []byte
		valid       bool
	}{
		{"a forged payment", paymentTopic, changed(pay(rules, 1, 9).Bytes(), 100), false},
		{"a payment with a false owner", paymentTopic, chaintest.Pay(rules, stolen, chaintest.Key(3), 1000).Bytes(), false},
		{"a payment", paymentTopic, pay(rules, 1, 9).Bytes(), true},
		{"its rival", paymentTopic, pay(rules, 1, 8).Bytes(), false},
		{"a compact block", blockTopic, compact, true},
		{"one with a false short id", blockTopic, changed(compact, -1), false},
		{"a claim", claimTopic, n.encodeSignedClaim(n.claim()), true},
		{"a forged claim", claimTopic, changed(n.encodeSignedClaim(n.claim()), 100), false},
		{"a report", reportTopic, report, true},
		{"one with a forged claim", reportTopic, changed(report, 100), false},
		{"one with a forged hash rate", reportTopic, changed(report, -70), false},
	} {
		m := &pubsub.Message{Message: &pb.Message{Topic: new(n.topics[c.topic].String()), Data: c.data}}
		if err := n.hear(t.Context(), n.host.ID(), m); (err == nil) != c.valid {
			t.Errorf("%s: %v", c.name, err)
		}
	}
	if _, err := n.decodeGoodbye(changed(n.encodeGoodbye(n.claim()), 100)); err == nil {
		t.Error("a forged farewell is published")
	}
}
