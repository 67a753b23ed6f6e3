package netsync_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
)

// serve answers every request with an empty answer. It returns the number of requests by peer, and the highest
// number in flight.
func (h *harness) serve() (asked map[node.Peer]int, most int) {
	h.Helper()
	asked = map[node.Peer]int{}
	h.work()
	for list := take[*netsync.Ask](h); len(list) > 0; list = take[*netsync.Ask](h) {
		most = max(most, len(list))
		for _, a := range list {
			asked[a.To]++
			h.answer(a, node.Answer{}, nil)
		}
	}
	return asked, most
}

// At most 12 requests to one peer are in flight, and at most 1024 are queued. Another peer's queue is not
// affected.
func TestRequestsToOnePeerAreBounded(t *testing.T) {
	b := newHarness(t, nil)
	headers := func(p node.Peer) node.Ask {
		return node.Ask{From: p, Request: node.Request{Want: node.WantHeaders}}
	}
	b.request(slices.Repeat([]node.Ask{headers("loud")}, 5000)...)
	b.request(headers("quiet"))
	if n := len(take[netsync.Note](b)); n != 1 {
		t.Errorf("%d notes about dropped requests", n)
	}
	asked, most := b.serve()
	if asked["loud"] != 12+1024 || asked["quiet"] != 1 || most != 12+1 {
		t.Errorf("asked %v, %d at a time", asked, most)
	}
	b.request(headers("loud"))
	if asked, _ = b.serve(); asked["loud"] != 1 {
		t.Error("a peer that had answered was not asked again")
	}
}

// failures sends one request, answers it, and returns how many failures the machine has noted, and how many penalties.
func (h *harness) failures(ask node.Ask, got node.Answer) (notes, penalties int) {
	h.Helper()
	h.request(ask)
	h.answer(take[*netsync.Ask](h)[0], got, nil)
	return len(take[netsync.Note](h)), len(take[netsync.Penalise](h))
}

func TestAnswerThatLacksABlockFailsWithoutPenalty(t *testing.T) {
	b := newHarness(t, nil)
	ask := node.Ask{From: "peer", Request: node.Request{Want: node.WantBodies, IDs: []chain.Hash{{1}}}}
	if notes, penalties := b.failures(ask, node.Answer{}); notes != 1 || penalties != 0 {
		t.Errorf("%d failures and %d penalties, want 1 and 0", notes, penalties)
	}
}

func TestAnswerWithAnotherTransactionIsPenalised(t *testing.T) {
	for wrong := range 2 {
		b := newHarness(t, nil)
		pay := func(i int) *chain.Tx { return chaintest.Pay(b.p, chaintest.Funds(b.p, i), chaintest.Key(i), 1000) }
		txs := []*chain.Tx{pay(0), pay(1)}
		ask := node.Ask{
			From: "peer", Request: node.Request{Want: node.WantTxs, IDs: []chain.Hash{{1}}},
			Expect: []chain.Hash{txs[0].ID(), txs[1].ID()},
		}
		txs[wrong] = pay(2)
		if _, penalties := b.failures(ask, node.Answer{Txs: txs}); penalties != 1 {
			t.Errorf("transaction %d was not requested: %d penalties, want 1", wrong, penalties)
		}
	}
}

// While a peer does not deliver the transactions that it listed, its pool is not requested again. Once it has
// answered, it is.
func TestMempoolIsNotRequestedAgainUntilPeerDelivers(t *testing.T) {
	b := newHarness(t, nil)
	look := node.Ask{From: "slow", Request: node.Request{Want: node.WantPool}}
	rest := node.Ask{From: "slow", Request: node.Request{Want: node.WantPoolTxs, IDs: []chain.Hash{{1}}}}
	for range 100 {
		b.request(look)
		if len(take[netsync.Note](b)) == 0 {
			b.request(slices.Repeat([]node.Ask{rest}, 20)...)
		}
	}
	if asked, _ := b.serve(); asked["slow"] > 80 {
		t.Errorf("%d requests were waiting", asked["slow"])
	}
	b.request(look)
	if asked, _ := b.serve(); asked["slow"] != 1 {
		t.Error("the peer had answered but was not asked again")
	}
}
