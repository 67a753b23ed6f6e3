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
	grow(t, peer.node, peer.node.tip(), "a", pay(rules, 0, 9))
	for range maxHeaders + 1 {
		_, err := peer.node.tree.add(chaintest.Next(rules, peer.node.tree.tip().State, chaintest.Address(9)))
		check(t, err)
	}
	waiting := pay(rules, 1, 9)
	check(t, peer.node.addPayment(waiting))

	n := openTestNetwork(t, rules, "-peer", addressOf(peer))
	got := logged(func() { n.sync(t.Context()) })
	want := "fetched a peer's chain up to block 2000\nfetched a peer's chain up to block 2002\n" +
		"payment " + waiting.ID().Short() + " waits for a block\nthe tip is block 2002 " + peer.node.tip().ID.Short() + "\n"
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

func TestLocatorLeadsPeerToBlocksAfterTheFork(t *testing.T) {
	rules := chaintest.Easy()
	extend := func(n *node, name string, blocks int) {
		for range blocks {
			_, err := n.tree.add(chaintest.Block(rules, n.tip().State, chaintest.Plan{Name: name, Pay: chaintest.Address(0)}))
			check(t, err)
		}
	}
	for _, own := range []int{0, 1, 2, 7, 8, 40} {
		const shared = 50
		asker, peer := &node{rules: rules, tree: newTree(rules)}, &node{rules: rules, tree: newTree(rules)}
		extend(asker, "shared", shared)
		extend(asker, "asker", own)
		extend(peer, "shared", shared)
		extend(peer, "peer", 3)
		known := len(peer.headersAfter(asker.locator())) - 3
		if known < 0 || known > own {
			t.Errorf("after %d blocks of its own, the asker is sent %d that it knows", own, known)
		}
	}
}
