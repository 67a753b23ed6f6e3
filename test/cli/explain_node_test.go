//go:build unix

package cli_test

import (
	"encoding/hex"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// find mines blocks and names them.
func (n *node) find(names map[string]string, called ...string) {
	n.Helper()
	for _, name := range called {
		ids := ask[[]string](n, "rpc", "generatetoaddress", "1", chain.Regtest().FormatAddress(chaintest.Address(9)))
		names[ids[0]] = name
	}
}

func (n *node) pay(tx *chain.Tx) {
	n.Helper()
	n.run("rpc", "sendrawtransaction", hex.EncodeToString(tx.Bytes()))
}

// named replaces ids, times and peers with names.
func named(text string, names map[string]string) string {
	for id, name := range names {
		text = strings.ReplaceAll(strings.ReplaceAll(text, id, name), "…"+id[len(id)-8:], name)
	}
	text = regexp.MustCompile(`\d\d:\d\d:\d\d\.\d{3} on \d{4}-\d\d-\d\d UTC`).ReplaceAllString(text, "TIME")
	return regexp.MustCompile(`peer …[0-9A-Za-z]{8}`).ReplaceAllString(text, "peer PEER")
}

// Parts of several explanations.
const (
	lessWork = "after block BASE2 at height 2, where the two diverge, the best chain has 3 blocks with 6 hashes of work, " +
		"and the side branch 2 blocks with 4 hashes. The branch with more work wins."
	reorganised = "At TIME a reorganisation undid 2 blocks after block BASE2 at height 2: " +
		"3 blocks with 6 hashes of work replaced 2 blocks with 4 hashes, because the branch with more work wins."
)

// A coin is spent on both sides of a split. After the heal, both nodes explain what happened, each
// from its own point of view.
func TestExplainDescribesDoubleSpendOnBothNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	u := newUser(t)
	a := u.node(u.path("a"))
	b := u.node(u.path("b"), "--peer", a.address())
	names := map[string]string{}
	a.find(names, "BASE1", "BASE2")
	u.until("b follows", func() bool { return b.height() == 2 })
	b.run("peers", "off")
	u.until("the link is cut", func() bool { return ask[int](a, "rpc", "getconnectioncount") == 0 })

	p := chain.Regtest()
	pay := func(from int, fee chain.Amount, to int) *chain.Tx {
		return chaintest.Pay(p, chaintest.Funds(p, from), chaintest.Key(from), fee, chain.Output{Value: chain.CRN, To: chaintest.Address(to)})
	}
	left, right, both := pay(0, 1000, 1), pay(0, 2000, 2), pay(3, 1000, 4)
	names[left.ID().String()], names[right.ID().String()], names[both.ID().String()] = "LEFT", "RIGHT", "BYSTANDER"
	a.pay(left)
	a.pay(both)
	b.pay(right)
	a.find(names, "A3", "A4")
	b.find(names, "B3", "B4", "B5")
	b.run("peers", "on")
	u.until("both follow b's branch, and b has heard of a's", func() bool {
		return a.height() == 5 && len(ask[[]any](b, "rpc", "getchaintips")) == 2 &&
			b.try("explain", left.ID().String()).Code == 0 && b.try("rpc", "getmempoolentry", both.ID().String()).Code == 0
	})
	u.until("each node knows the other's tip", func() bool {
		for _, n := range []*node{a, b} {
			if !strings.Contains(n.run("explain", left.ID().String()), "2 have a chain that excludes it") {
				return false
			}
		}
		return true
	})

	for _, c := range []struct {
		who  *node
		what string
		want []string
	}{
		{a, left.ID().String(), []string{
			"Transaction LEFT.",
			"This node's own user submitted it at TIME.",
			"Block A3 at height 3 contains it; that block is on a side branch, which was this node's best chain before: " + lessWork,
			reorganised,
			"That removed its block from the best chain.",
			"Block B3 at height 3 confirms its rival RIGHT.",
			"It is now conflicted: the confirmed payment RIGHT spends the same coin; " +
				"this payment may still be confirmed, so paying again may pay twice.",
			"Of 2 nodes counted, 0 have it on their best chain, and 2 have a chain that excludes it.",
			"It is not ruled out yet: its rival is 3 deep on this node, and must be 6 deep on all 2 nodes.",
		}},
		{b, left.ID().String(), []string{
			"Transaction LEFT.",
			"This node first received it in a block, at TIME.",
			"Block A3 at height 3 contains it; that block is on a side branch, which was never this node's best chain: " + lessWork,
			"Block B3 at height 3 confirms its rival RIGHT.",
			"It is now conflicted: the confirmed payment RIGHT spends the same coin; " +
				"this payment may still be confirmed, so paying again may pay twice.",
			"Of 2 nodes counted, 0 have it on their best chain, and 2 have a chain that excludes it.",
			"It is not ruled out yet: its rival is 3 deep on this node, and must be 6 deep on all 2 nodes.",
		}},
		{a, both.ID().String(), []string{
			"Transaction BYSTANDER.",
			"This node's own user submitted it at TIME.",
			"Block A3 at height 3 contains it; that block is on a side branch, which was this node's best chain before: " + lessWork,
			reorganised,
			"That removed its block from the best chain. The transaction returned to the mempool.",
			"It is now in the mempool, unconfirmed.",
			"Of 2 nodes counted, 0 have it on their best chain, and 0 have a chain that excludes it.",
		}},
		{b, "3", []string{
			"Block B3 at height 3.",
			"This node, or a miner connected to it, found it at TIME.",
			"It is on the best chain, 3 blocks deep.",
			"Of 2 nodes counted, 2 have it on their best chain, and 0 have a chain that excludes it.",
		}},
		{a, "3", []string{
			"Block B3 at height 3.",
			"This node first received it at TIME, from its peer PEER.",
			"It is on the best chain, 3 blocks deep.",
			reorganised,
			"This block was among those that replaced them.",
			"Of 2 nodes counted, 2 have it on their best chain, and 0 have a chain that excludes it.",
		}},
		{a, "fork", []string{
			reorganised,
			"It undid 2 transactions; `cairn explain TXID` explains what happened to each.",
			"Block A4 at height 4 is on a side branch, which was this node's best chain before: " + lessWork,
		}},
		{b, "fork", []string{
			"This node has no record of a reorganisation.",
			"Block A4 at height 4 is on a side branch, which was never this node's best chain: " + lessWork,
		}},
	} {
		got, want := named(u.run("explain", c.what, "--data-dir", c.who.dir), names), strings.Join(c.want, "\n")+"\n"
		if got != want {
			t.Errorf("%s explains %s:\n%swant:\n%s", filepath.Base(c.who.dir), named(c.what, names), got, want)
		}
	}
	expectError(t, a.try("explain", strings.Repeat("0", 64)), 2, "does not know")
	expectError(t, a.try("explain", "forks"), 1, "neither an id")
}
