//go:build unix

package cli_test

import (
	"encoding/hex"
	"fmt"
	"slices"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/store"
	"cairn/store/chainnote"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// mineFirstBlock submits a block with the given payments at height 1. The node does not know them as its user's.
func (n *node) mineFirstBlock(txs ...*chain.Tx) {
	p := chain.Regtest()
	testproc.Ask[any](n, "submitblock", hex.EncodeToString(chaintest.Next(p, p.GenesisState(), chaintest.Address(3), txs...).Bytes()))
}

// expectStoppedAt checks the tip that neighbours and the exports of all releases find in a stopped node's folder.
func (n *node) expectStoppedAt(t *testing.T, tip string) {
	t.Helper()
	if note, _ := chainnote.Read(n.Dir); note.Tip.String() != tip || !note.Stopped {
		t.Errorf("the note is %+v, want the tip %s", note, tip)
	}
	s, err := store.Open(store.Config{Dir: n.Dir, Params: chain.Regtest()})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	stored, _ := s.Tip()
	if pending, err := store.ReadPendingReorg(s); pending != nil || err != nil || stored.State.ID.String() != tip {
		t.Errorf("the store ends at height %d, with the pending reorganisation %v: %v", stored.State.Height, pending, err)
	}
}

// The old branch has chained payments, and one that the new branch contradicts. Another waits in the mempool. Beyond
// 100 blocks, the reorganisation is a long one, and also keeps payments with too many ancestors for the mempool.
func TestDBImportKeepsPaymentsOfOldBranch(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	p := chain.Regtest()
	pay := func(key int, fee chain.Amount) *chain.Tx {
		return chaintest.Pay(p, chaintest.Funds(p, key), chaintest.Key(key), fee)
	}
	for depth, payments := range map[int]int{3: 2, 116: 55} {
		t.Run(fmt.Sprint(depth), func(t *testing.T) {
			t.Parallel()
			friend, u := newUser(t).node(t.TempDir()), newUser(t)
			friend.mineFirstBlock(pay(1, 500))
			friend.mine(depth + 10)
			tip, file := friend.tip(), u.path("heavy")
			friend.process.Stop(syscall.SIGTERM)
			friend.run("db", "export", file)

			last, waiting, contradicted := pay(0, 500), pay(2, 500), pay(1, 900)
			txs := []*chain.Tx{contradicted, last}
			for range payments - 1 {
				last = chaintest.Pay(p, chaintest.Outs(last, 1)[0], chaintest.Key(0), 500)
				txs = append(txs, last)
			}
			n := u.node(t.TempDir())
			n.mineFirstBlock(txs...)
			n.mine(depth - 1)
			testproc.Ask[any](n, "sendrawtransaction", hex.EncodeToString(waiting.Append(nil)))
			n.process.Stop(syscall.SIGTERM)
			for range 2 {
				n.run("db", "import", file)
				n.expectStoppedAt(t, tip)
			}

			n.start()
			n.mine(4)
			for name, tx := range map[string]*chain.Tx{"last": last, "waiting": waiting, "contradicted": contradicted} {
				if confirmed := testproc.Ask[any](n, "gettxout", tx.ID(), 0, false) != nil; confirmed != (tx != contradicted) {
					t.Errorf("the %s payment: confirmed is %v", name, confirmed)
				}
			}
			if list := testproc.Ask[[]struct{ Depth int }](n, "getreorgs"); len(list) != 1 || list[0].Depth != depth {
				t.Errorf("the reorganisations are %+v", list)
			}
		})
	}
}

// The invalidated branch is shorter or longer than the window that a starting node loads. Its rivals, if any, tie.
func TestDBImportAndReindexRespectInvalidatedBlocks(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, c := range []struct{ length, rivals int }{{5, 0}, {5, 3}, {2100, 0}, {2100, 1}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			t.Parallel()
			u := newUser(t)
			n, file := u.node(t.TempDir()), u.path("chain")
			n.mine(c.length)
			heavy, third := n.tip(), testproc.Ask[string](n, "getblockhash", 3)
			testproc.Ask[any](n, "invalidateblock", third)
			var rivals []string
			for range c.rivals {
				n.mine(1)
				rivals = append(rivals, n.tip())
				testproc.Ask[any](n, "invalidateblock", n.tip())
			}
			slices.Sort(rivals) // a rebuild adds the lowest id first, but the highest becomes the tip
			for _, id := range rivals {
				testproc.Ask[any](n, "reconsiderblock", id)
				testproc.Ask[any](n, "preciousblock", id)
			}
			tip := n.tip()
			n.process.Stop(syscall.SIGTERM)
			n.run("db", "export", file, "--side-branches")
			for _, command := range [][]string{{"import", file}, {"reindex"}, {"import", file}, {"verify"}} {
				u.db(n.Dir, command[0], command[1:]...).Expect(t, 0, tip)
				n.expectStoppedAt(t, tip)
			}
			n.start()
			testproc.Ask[any](n, "reconsiderblock", third)
			if n.tip() != heavy {
				t.Errorf("after reconsiderblock, the height is %d", n.height())
			}
		})
	}
}
