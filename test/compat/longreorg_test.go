//go:build unix

package compat_test

import (
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/cairn/cairntest"
	"cairn/rpc"
	"cairn/test/testproc"
)

// The archive contains a node whose old branch has a chain of payments, twice: in the folder "interrupted", it was
// stopped in the middle of the switch to a branch without them. In "switched", it has completed the switch, and only
// mempool.dat contains the payments.
const (
	reorgArchive         = "longreorg.tar.gz"
	oldHeight, newHeight = 520, 521
)

var firstWithLongReorgs = release{"0.7.0", "38e27753"}

// chainedPayments returns more dependent payments than fit into the mempool in two turns.
func chainedPayments() (txs []*chain.Tx) {
	p := chain.Regtest()
	for coin := chaintest.Funds(p, 0); len(txs) < 55; coin = chaintest.Outs(txs[len(txs)-1], 1)[0] {
		txs = append(txs, chaintest.Pay(p, coin, chaintest.Key(0), 500))
	}
	return txs
}

func TestLongReorgOfOldReleaseKeepsAllPayments(t *testing.T) {
	if testing.Short() {
		t.Skip("starts four nodes")
	}
	for name, height := range map[string]float64{"interrupted": oldHeight, "switched": newHeight} {
		root := firstWithLongReorgs.extract(t, reorgArchive) // once for each node, because they share a file
		n := newNode(t, cairntest.Program(t), filepath.Join(root, name))
		if got := n.object("db", "export", name+".cairn"); got["height"] != height || got["blocks"] != height {
			t.Errorf("%s: the backup is %v", name, got)
		}
		n.start()
		n.awaitSwitch()
		n.generate(1, 1)
		n.ask("rpc", "invalidateblock", n.generate(1, 1)[0])
		n.ask("rpc", "savemempool")
		n.Stop(syscall.SIGKILL)
		n.start()
		n.generate(2, 2)
		last := chainedPayments()[54].ID()
		if n.ask("rpc", "gettxout", last.String(), "0", "false") == nil {
			t.Errorf("%s: the last payment is not confirmed again", name)
		}
		n.stop()
	}
}

func (n *node) awaitSwitch() {
	n.until("the node has switched", func() bool { return testproc.Ask[int](n.Node, "getblockcount") == newHeight })
}

// generate mines blocks for the chaintest address with the given number.
func (n *node) generate(blocks, miner int) []string {
	return testproc.Ask[[]string](n.Node, "generatetoaddress", blocks, chain.Regtest().FormatAddress(chaintest.Address(miner)))
}

func TestRecordBaselineOfLongReorg(t *testing.T) {
	r, root := firstWithLongReorgs, t.TempDir()
	if _, err := os.Stat(r.file(reorgArchive)); err == nil || !*record {
		t.Skip("only with -record, and only once")
	}
	a, b := newNode(t, r.program(t), filepath.Join(root, "interrupted")), newNode(t, r.program(t), filepath.Join(t.TempDir(), "b"))
	a.start()
	b.start()
	p := chain.Regtest()
	first := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Pay: chaintest.Address(3), Txs: chainedPayments()})
	a.ask("rpc", "submitblock", hex.EncodeToString(first.Bytes())) // so the payments have no slots
	a.generate(oldHeight-1, 3)
	b.generate(newHeight, 4)
	a.ask("rpc", "addnode", b.Address(), "onetry")
	a.stopInSwitch()
	b.stop()
	switched := newNode(t, r.program(t), filepath.Join(root, "switched"))
	if err := os.CopyFS(switched.Dir, os.DirFS(a.Dir)); err != nil {
		t.Fatal(err)
	}
	switched.start()
	switched.awaitSwitch()
	switched.stop()
	const table = "chain/000001.sst" // the same in both folders, so the archive needs it only once
	second := filepath.Join(switched.Dir, table)
	if err := errors.Join(os.Remove(second), os.Link(filepath.Join(a.Dir, table), second)); err != nil {
		t.Fatal(err)
	}
	r.pack(t, reorgArchive, root)
}

// stopInSwitch stops the node between two commits of its long reorganisation.
func (n *node) stopInSwitch() {
	for {
		s := testproc.Ask[rpc.Status](n.Node, "getstatus")
		if s.Height != oldHeight || s.Sync != nil && s.Sync.Phase == "switch" && s.Sync.Percent > 20 {
			break
		}
	}
	n.stop()
	if height := n.object("db", "verify")["height"]; height == float64(oldHeight) || height == float64(newHeight) {
		n.Fatalf("the node has stopped at height %v: record again", height)
	}
}
