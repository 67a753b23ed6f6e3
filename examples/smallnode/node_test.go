package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	realstore "cairn/store"
)

func waitingIDs(n *node) (ids []chain.Hash) {
	waiting, _ := n.waiting()
	for _, payment := range waiting {
		ids = append(ids, payment.ID())
	}
	return ids
}

// In this test, b overtakes a:
//
//	genesis ── a1 (kept, returns, lost) ── a2 (child of returns, child of lost)
//	        └─ b1 (kept, rival of lost) ── b2 ── b3
func TestReorganisationReturnsOnlyValidPaymentsToMempool(t *testing.T) {
	rules := easyRules(t)
	n := openTestNode(t, rules)
	genesis := n.tip()
	kept, returns, lost := pay(rules, 0, 9), pay(rules, 1, 9), pay(rules, 2, 9)
	child := payOn(rules, returns, 1)
	grow(t, n, grow(t, n, genesis, "a", kept, returns, lost), "a", child, payOn(rules, lost, 2))
	grandchild := payOn(rules, child, 1)
	check(t, n.addPayment(grandchild))

	b2 := grow(t, n, grow(t, n, genesis, "b", kept, pay(rules, 2, 8)), "b")
	if got := waitingIDs(n); !slices.Equal(got, []chain.Hash{grandchild.ID()}) {
		t.Errorf("during the tie, %v wait", got)
	}
	grow(t, n, b2, "b")
	if got, want := waitingIDs(n), []chain.Hash{returns.ID(), child.ID(), grandchild.ID()}; !slices.Equal(got, want) {
		t.Errorf("%v wait, want %v", got, want)
	}
}

func TestAddPaymentSaysWhyMempoolRefuses(t *testing.T) {
	rules := easyRules(t)
	rules.Maturity = 2 // so after one block, the prefunded coins are mature, and its reward is not
	n := openTestNode(t, rules)
	coinbase := grow(t, n, n.tip(), "a").body.Coinbase
	reward := chain.Coin{OutPoint: chain.OutPoint{Tx: coinbase.ID()}, Value: coinbase.Outputs[0].Value, Owner: chaintest.Address(9)}
	check(t, n.addPayment(pay(rules, 0, 9)))
	for want, tx := range map[chain.Kind]*chain.Tx{
		chain.ImmatureCoin: chaintest.Pay(rules, reward, chaintest.Key(9), 1000),
		chain.MissingCoin:  pay(rules, 0, 8),
	} {
		err := n.addPayment(tx)
		if broken, ok := errors.AsType[*chain.RuleError](err); !ok || broken.Kind != want {
			t.Errorf("the error is %v, want %s", err, want)
		}
	}
}

func TestAddBlockPostponesBlockFromTheFuture(t *testing.T) {
	rules := easyRules(t)
	rules.Ahead = 7200
	n := openTestNode(t, rules)
	age := time.Now().Unix() - int64(rules.Genesis.Header.Time)
	for ahead, accepted := range map[int64]bool{rules.Ahead: true, 2 * rules.Ahead: false} {
		b := chaintest.Block(rules, rules.GenesisState(), chaintest.Plan{Gap: age + ahead, Pay: chaintest.Address(0)})
		if err := n.addBlock(b); (err == nil) != accepted {
			t.Errorf("%d s ahead: %v", ahead, err)
		}
	}
}

// Twelve blocks make sure that block 10 is not read before block 2.
func TestRestartRestoresAllBranchesAndTheIdentity(t *testing.T) {
	rules, dir := easyRules(t), t.TempDir()
	before, err := openNode(rules, dir)
	check(t, err)
	for i := range 6 {
		parent := before.tip()
		grow(t, before, parent, "first", pay(rules, i, 9))
		grow(t, before, parent, "rival", pay(rules, i, 8))
	}
	key, err := before.disk.identity()
	check(t, err)
	check(t, before.close())

	after, err := openNode(rules, dir)
	check(t, err)
	defer after.close()
	if after.tree.tip().State != before.tree.tip().State || !maps.Equal(after.tree.coins, before.tree.coins) {
		t.Error("the restart has changed the best chain")
	}
	if got, want := len(after.tree.blocks), len(before.tree.blocks); got != want {
		t.Errorf("%d of %d blocks are left", got, want)
	}
	if again, err := after.disk.identity(); err != nil || !bytes.Equal(again, key) {
		t.Errorf("the identity has changed: %v", err)
	}
}

func TestOpenNodeLeavesRealNodesDatabaseAlone(t *testing.T) {
	rules, dir := easyRules(t), t.TempDir()
	disk, err := realstore.Open(realstore.Config{Dir: dir, Params: rules})
	check(t, err)
	check(t, disk.Close())
	database := filepath.Join(dir, "chain")
	files := func() map[string]int64 {
		entries, err := os.ReadDir(database)
		check(t, err)
		sizes := map[string]int64{}
		for _, entry := range entries {
			info, err := entry.Info()
			check(t, err)
			sizes[entry.Name()] = info.Size()
		}
		return sizes
	}
	before := files()

	if _, err := openNode(rules, database); err == nil {
		t.Error("openNode accepts the folder of the database")
	}
	beside, err := openNode(rules, dir)
	check(t, err)
	grow(t, beside, beside.tip(), "a")
	check(t, beside.close())
	if after := files(); !maps.Equal(after, before) {
		t.Errorf("the database had the files %v, and now has %v", before, after)
	}
}

func TestLogNewTipFollowsConfirmations(t *testing.T) {
	rules := easyRules(t)
	n := openTestNode(t, rules)
	want := func(lines ...string) {
		t.Helper()
		text := ""
		for _, line := range lines {
			text += line + "\n"
		}
		if got := logged(n.logNewTip); got != text {
			t.Errorf("the log is:\n%swant:\n%s", got, text)
		}
	}
	extend := func(parent *block, name string, blocks int) *block {
		for range blocks {
			parent = grow(t, n, parent, name)
		}
		return parent
	}
	tipLine := func() string { return fmt.Sprintf("the tip is block %d %s", n.tip().Height, n.tip().ID.Short()) }
	first, second := pay(rules, 0, 9), pay(rules, 1, 9)
	one := "  block 2 with payment " + first.ID().String()[56:]
	three := "  block 3 with payment " + second.ID().String()[56:] + " and 2 more"

	fork := extend(n.tip(), "a", 1)
	want(tipLine())
	grow(t, n, fork, "a", first)
	want(tipLine(), one+": confirmations 1")
	grow(t, n, n.tip(), "a", second, pay(rules, 2, 9), pay(rules, 3, 9))
	extend(n.tip(), "a", 4)
	want(tipLine(), three+": confirmations 5", one+": confirmations 6")
	extend(n.tip(), "a", 1)
	want(tipLine(), three+": confirmations 6")

	rival := extend(fork, "b", 7)
	want()
	extend(rival, "b", 1)
	want("fork after block 1: the old branch, up to block 8, is undone",
		one+": confirmations drop from 7 to 0", three+": confirmations drop from 6 to 0", tipLine())
	want()
}
