//go:build unix

package compat_test

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
)

var previous = flag.String("previous", newest.version, "compare the behaviour of scripts with that of this `release`")

// rewards is the number of blocks that separate the old payments from the new ones. It exceeds a page of the RPC
// methods, and the limits of all lists.
const rewards = 2000

// Scripts that create blocks do not list a's history, because the order of its new entries depends on the second in
// which each is made.
var scripts = []script{
	{name: "queries", lines: slices.Concat([]string{"foreground"}, queries)},
	{name: "limits", lines: []string{
		"foreground", "wallet history --limit 1", "wallet history --limit 3", "wallet history --limit 50", "wallet history --limit 0",
		"rpc getaddresshistory $a 2", "rpc getaddresshistory $b", "rpc getreorgs 1", "rpc getaddresssummary $a",
	}},
	{name: "failures", lines: []string{
		"status", "wallet balance", "foreground", "wait $loser --timeout 1m", "block 99999", "tx $tip",
		"send $b 1e9 --yes", "bump $undone --yes", "wallet create --no-passphrase", "db verify",
	}},
	{name: "payment", creates: true, lines: []string{ // only the rewards cover the amount, and they are equal
		"foreground", "send $b 49 --dry-run", "txid=.txid send $b 49 --memo hello --yes", "txid=.txid bump $txid --fee-rate 9000 --yes",
		"mine generate 6", "wait $txid --timeout 1m", "wallet balance", "stop", "foreground",
		"wait $txid --confirmations 6 --timeout 1m",
		"wallet balance --wallet $dir/b/wallet.json", "wallet history --wallet $dir/b/wallet.json",
	}},
	{name: "reorganisation", creates: true, lines: []string{
		"foreground", "rpc invalidateblock $paid", "rpc getblockcount", "wallet balance", "tx $waiting", "mine generate 1", "tx $waiting",
		"rpc reconsiderblock $paid", "rpc getblockcount", "rpc getreorgs", "wallet balance", "tx $waiting",
	}},
	{name: "wallet of a node that does not mine", lines: []string{"CAIRN_WALLET=$dir/spare.json", "foreground", "status", "mine status"}},
	{name: "wallet that is created after the node", creates: true, lines: []string{
		"CAIRN_DATA_DIR=$dir/shop", "foreground", "wallet create --no-passphrase", "rpc generate 1", "wallet balance",
	}},
	{name: "relative path in a config file", lines: []string{
		"CAIRN_DATA_DIR=", "CAIRN_CONFIG=conf/n1.toml", "foreground", "rpc getblockcount",
	}},
	{name: "temporary node", lines: []string{"regtest -- $cairn rpc getblockchaininfo", "regtest -- $cairn wallet balance"}},
	{name: "database", lines: []string{
		"db verify", "db export $dir/again.cairn", "db import $dir/again.cairn --data-dir $dir/c", "wallet list", "wallet address",
		"config init",
	}},
}

// The same scripts run with the previous release and with this program, on copies of one folder. They must get the
// same exit codes and values, and change the same files.
func TestScriptsBehaveAsInPreviousRelease(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the previous release")
	}
	before, now := previousProgram(t), cairntest.Program(t)
	initial := createOldChain(t, before)
	for _, s := range scripts {
		for _, difference := range s.differences(s.run(t, before, initial), s.run(t, now, initial)) {
			if !isAllowed(*previous, difference) {
				t.Errorf("%s: %s", s.name, difference)
			}
		}
	}
}

func previousProgram(t *testing.T) string {
	if !slices.ContainsFunc(releases, func(r release) bool { return r.version == *previous }) {
		t.Fatalf("-previous %s: the releases are %v", *previous, releases)
	}
	return since(*previous)[0].program(t)
}

// createOldChain returns the folder in which scripts start. Node a has lost a fork with a payment, mined many rewards,
// confirmed another payment, and has side branches and waiting payments.
func createOldChain(t *testing.T, program string) initialData {
	root, names := t.TempDir(), map[string]string{}
	file := func(name string) string { return filepath.Join(root, name) }
	a, b := newNode(t, program, file("a")), newNode(t, program, file("b"))
	names["a"] = field(t, a.ask("wallet", "create", "--no-passphrase"), "address")
	names["b"] = field(t, b.ask("wallet", "create", "--no-passphrase"), "address")
	a.ask("wallet", "create", "--no-passphrase", "--wallet", file("spare.json"))
	a.start()
	b.start()
	splitAndHeal(a, b, names)
	a.ask("mine", "generate", strconv.Itoa(rewards))
	a.ask("send", names["b"], "7", "--yes")
	a.ask("mine", "generate", "1")
	names["paid"] = a.tip()
	addBranches(a, names)
	follows(b, a, "blocks")
	addPayments(a, b, names)
	paidAt := time.Now().Unix()
	save(t, file("proof.txt"), a.try("proof", names["undone"], "--headers", file("chain.headers")).Out)
	save(t, file("conf/n1.toml"), "data-dir = \"n1\"\n")
	b.stop() // first, so that it says goodbye, and a does not wait for it
	a.awaitPeers("b has left", 0)
	a.ask("peers", "forget", b.Address())
	a.stop()
	if err := os.RemoveAll(file("b/chain")); err != nil { // scripts need only its wallet
		t.Fatal(err)
	}
	// A history dates waiting payments by the node's start, and cancelled ones by their creation. A tie changes its order.
	a.until("the second of the last payment has ended", func() bool { return time.Now().Unix() > paidAt })
	return initialData{root, names, fingerprints(t, root)}
}
