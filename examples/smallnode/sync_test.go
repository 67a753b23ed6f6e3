package main

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

func TestSyncFetchesBlocksAndPaymentsWithoutRetellingHistory(t *testing.T) {
	rules := easyRules(t)
	peer := openTestNetwork(t, rules)
	grow(t, peer.node, tipOf(peer.node), "a", pay(rules, 0, 9))
	for range maxHeaders + 1 {
		_, err := peer.node.tree.add(chaintest.Next(rules, peer.node.tree.tip().State, chaintest.Address(9)))
		check(t, err)
	}
	waiting := pay(rules, 1, 9)
	check(t, peer.node.addPayment(waiting))

	n := openTestNetwork(t, rules, "-peer", addressOf(peer))
	got := logged(func() { n.sync(t.Context()) })
	want := "fetched a peer's chain up to block 2000\nfetched a peer's chain up to block 2002\n" +
		"payment " + waiting.ID().Short() + " waits for a block\nthe tip is block 2002 " + tipOf(peer.node).ID.Short() + "\n"
	if got != want {
		t.Errorf("the log is:\n%swant:\n%s", got, want)
	}
}

func TestSyncLogsEachProblemOnce(t *testing.T) {
	rules := easyRules(t)
	stopped, foreign, similar := openTestNetwork(t, rules), openTestNetwork(t, chain.Regtest()), openTestNetwork(t, rules)
	similar.genesis[0]++ // the names of its protocols stay the same
	n := openTestNetwork(t, rules, "-peer", addressOf(stopped)+","+addressOf(foreign), "-peer", addressOf(similar))
	check(t, stopped.host.Close())
	got := logged(func() {
		for range 3 {
			n.sync(t.Context())
		}
	})
	counts := []int{strings.Count(got, "\n"), strings.Count(got, "cannot connect"), strings.Count(got, "another network")}
	if !slices.Equal(counts, []int{3, 1, 2}) {
		t.Errorf("the log is:\n%s", got)
	}
}
