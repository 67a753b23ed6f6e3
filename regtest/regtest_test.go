package regtest

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/rpc"
	"cairn/store"
	"cairn/wallet"
)

func start(t *testing.T) *Node {
	t.Helper()
	return startIn(t, "")
}

func startIn(t testing.TB, dir string) *Node {
	t.Helper()
	return startWith(t, Config{Dir: dir})
}

func startWith(t testing.TB, cfg Config) *Node {
	t.Helper()
	n, err := Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(n.temporary); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s was not removed: %v", n.temporary, err)
		}
	})
	return n
}

func call[T any](t testing.TB, node *rpc.Client, method string, params ...any) (out T) {
	t.Helper()
	if err := node.Call(context.Background(), method, &out, params...); err != nil {
		t.Fatalf("%s: %v", method, err)
	}
	return out
}

// pay spends the prefunded coin of the first address.
func pay(t *testing.T, n *Node, node *rpc.Client) chain.Hash {
	t.Helper()
	w, err := wallet.Open(n.path(datadir.Wallet))
	if err != nil {
		t.Fatal(err)
	}
	from, c := chain.Prefunded()[0], rpc.Coin{}
	for _, c = range call[[]rpc.Coin](t, node, "getaddresscoins", n.params.FormatAddress(from)) {
		if c.SpentBy == nil {
			break
		}
	}
	coin := chain.Coin{
		OutPoint: chain.OutPoint{Tx: c.Tx, Index: c.Index}, Value: chain.Amount(c.Amount),
		Owner: from, Height: c.Height, Coinbase: c.Coinbase,
	}
	tx, _, err := wallet.Build(wallet.Request{
		Coins: []chain.Coin{coin}, Params: n.params, Height: 100,
		To: []chain.Output{{Value: 100_000_000, To: chain.Prefunded()[1]}}, Change: from, FeeRate: 2000,
	})
	if err != nil {
		t.Fatal(err)
	}
	keys, err := w.Unlock("")
	if err != nil {
		t.Fatal(err)
	}
	if err := keys.Sign(tx, n.params.GenesisID()); err != nil {
		t.Fatal(err)
	}
	return call[chain.Hash](t, node, "sendrawtransaction", hex.EncodeToString(tx.Bytes()))
}

// A saved state can be restored completely and repeatedly, and the node keeps its addresses.
func TestRevertRestoresSavedStateRepeatedly(t *testing.T) {
	t.Run("in memory", func(t *testing.T) { testRevertRestoresSavedState(t, start(t)) })
	t.Run("on disk", func(t *testing.T) { testRevertRestoresSavedState(t, startIn(t, t.TempDir())) })
}

func testRevertRestoresSavedState(t *testing.T, n *Node) {
	node := n.Client()
	call[[]chain.Hash](t, node, "generatetoaddress", 2, n.params.FormatAddress(chain.Prefunded()[2]))
	waits := pay(t, n, node)
	tip, peer := call[chain.Hash](t, node, "getbestblockhash"), n.Peer()
	state := call[int64](t, node, "savestate")
	for range 2 {
		call[[]chain.Hash](t, node, "generatetoaddress", 3, n.params.FormatAddress(chain.Prefunded()[2]))
		if pool := call[[]chain.Hash](t, node, "getrawmempool"); len(pool) != 0 {
			t.Errorf("after the blocks the mempool holds %v", pool)
		}
		call[any](t, node, "revertstate", state)
		pool := call[[]chain.Hash](t, node, "getrawmempool")
		if got := call[chain.Hash](t, node, "getbestblockhash"); got != tip || len(pool) != 1 || pool[0] != waits || n.Peer() != peer {
			t.Errorf("tip %v with %v at %s, want %v with %v at %s", got, pool, n.Peer(), tip, waits, peer)
		}
	}
	if info, err := os.Stat(n.path(datadir.Wallet)); err != nil || info.Mode().Perm()&0o077 != 0 && runtime.GOOS != "windows" {
		t.Errorf("other users can read the wallet after a revert: %v, %v", info.Mode(), err)
	}
	if err := n.Revert(7); err == nil {
		t.Error("reverted to a state that was never saved")
	}
	if got := call[chain.Hash](t, node, "getbestblockhash"); got != tip {
		t.Errorf("the tip is %v after a failed revert", got)
	}
}

// States on different branches share most of their data, but do not change each other.
func TestRevertMovesBetweenBranches(t *testing.T) {
	n := start(t)
	node := n.Client()
	root := call[int64](t, node, "savestate")
	states := map[int64]string{}
	describe := func() string { return fmt.Sprint(call[map[string]any](t, node, "gettxoutsetinfo")) }
	for branch := range 3 {
		call[any](t, node, "revertstate", root)
		pay(t, n, node)
		call[[]chain.Hash](t, node, "generate", 1+branch)
		states[call[int64](t, node, "savestate")] = describe()
	}
	for state, want := range states {
		call[any](t, node, "revertstate", state)
		if got := describe(); got != want {
			t.Errorf("state %d is %s, want %s", state, got, want)
		}
	}
}

// Only a node with Config.Dir writes a database, but both kinds keep other nodes out of their folder.
func TestTemporaryNodeHasNoDatabaseButLocksItsFolder(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		n := startIn(t, dir)
		call[int64](t, n.Client(), "savestate")
		if got := store.Exists(n.Dir()); got != (dir != "") {
			t.Errorf("with Dir %q, a database exists: %v", dir, got)
		}
		if _, held := dirlock.Holder(n.Dir()); !held {
			t.Errorf("with Dir %q, the folder is not locked", dir)
		}
	}
}

func TestTemporaryNodeReportsSizeOfItsChain(t *testing.T) {
	node := start(t).Client()
	size := func() int64 { return call[rpc.ChainInfo](t, node, "getblockchaininfo").Disk }
	empty, state := size(), call[int64](t, node, "savestate")
	call[[]chain.Hash](t, node, "generate", 3)
	grown := size()
	call[any](t, node, "revertstate", state)
	if reverted := size(); empty <= 0 || grown <= empty || reverted != empty {
		t.Errorf("size_on_disk is %d at first, %d after three blocks, and %d after the revert", empty, grown, reverted)
	}
}

// Revert neither removes nor restores the user's own files in the data directory.
func TestRevertLeavesUserFilesUntouched(t *testing.T) {
	n := start(t)
	write := func(name, text string) {
		t.Helper()
		if err := errors.Join(os.MkdirAll(filepath.Dir(n.path(name)), 0o700), os.WriteFile(n.path(name), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write("notes.txt", "before")
	write("more/notes.txt", "before")
	state := call[int64](t, n.Client(), "savestate")
	theirs := []string{"notes.txt", "more/notes.txt", "alice.json", "alice.json.journal", "wallet.json.bak"}
	for _, name := range append(theirs, "wallet.json.journal") {
		write(name, "after")
	}
	call[any](t, n.Client(), "revertstate", state)
	for _, name := range theirs {
		if text, err := os.ReadFile(n.path(name)); string(text) != "after" {
			t.Errorf("%s contains %q (%v)", name, text, err)
		}
	}
	if _, err := os.Stat(n.path("wallet.json.journal")); err == nil {
		t.Error("the journal of the node's wallet was not reverted")
	}
}

// Sending a payment again returns its id while it is unconfirmed, and an error once it is confirmed.
func TestResendingPaymentSucceedsOnlyWhileUnconfirmed(t *testing.T) {
	n := start(t)
	node := n.Client()
	id := pay(t, n, node)
	raw := call[string](t, node, "getrawtransaction", id)
	if again := call[chain.Hash](t, node, "sendrawtransaction", raw); again != id {
		t.Errorf("the answer is %v, want %v", again, id)
	}
	call[[]chain.Hash](t, node, "generatetoaddress", 1, n.params.FormatAddress(chain.Prefunded()[2]))
	err := node.Call(t.Context(), "sendrawtransaction", nil, raw)
	if refused := (*rpc.Error)(nil); !errors.As(err, &refused) || refused.Code != rpc.TxInChain {
		t.Errorf("once the payment is confirmed, the error is %v", err)
	}
}

func TestMockClockSetsTimestampOfGeneratedBlocks(t *testing.T) {
	n := start(t)
	node := n.Client()
	// The clock keeps running, so a block's time is at least the earlier reading, in whole seconds.
	expectNextBlockAfter := func(want time.Time) {
		t.Helper()
		id := call[[]chain.Hash](t, node, "generatetoaddress", 1, n.params.FormatAddress(chain.Prefunded()[2]))[0]
		got := time.Unix(call[struct{ Time int64 }](t, node, "getblockheader", id).Time, 0)
		if d := got.Sub(want.Truncate(time.Second)); d < 0 || d > time.Minute {
			t.Errorf("the block's time is %v, want %v", got, want)
		}
	}
	state, err := n.Save()
	if err != nil {
		t.Fatal(err)
	}
	later := time.Now().Add(24 * time.Hour)
	call[any](t, node, "setmocktime", later.Unix())
	expectNextBlockAfter(later)
	if err := n.Revert(state); err != nil {
		t.Fatal(err)
	}
	expectNextBlockAfter(time.Now())
	if err := n.SetClock(later); err != nil {
		t.Fatal(err)
	}
	earlier := later.Add(-time.Hour)
	call[any](t, node, "setmocktime", earlier.Unix())
	expectNextBlockAfter(earlier)
	if err := n.Client().Call(t.Context(), "setmocktime", nil, earlier.UnixMilli()); err == nil ||
		!strings.Contains(err.Error(), "seconds, not milliseconds") {
		t.Errorf("a time in milliseconds: %v", err)
	}
}

func TestStopRPCSignalsThatNodeHasEnded(t *testing.T) {
	n := start(t)
	call[string](t, n.Client(), "stop")
	<-n.Ended()
}

// If the node cannot be restarted, for example after revertstate, Err says why.
func TestErrExplainsWhyNodeCouldNotRestart(t *testing.T) {
	n := start(t)
	if err := os.WriteFile(n.path(datadir.HostKey), []byte("no key"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := n.Revert(call[int64](t, n.Client(), "savestate"))
	<-n.Ended()
	if failed := n.Err(); failed == nil || err == nil || failed.Error() != err.Error() {
		t.Errorf("Err returns %v after %v", failed, err)
	}
}

// Start refuses the data directory of another network without modifying it.
func TestFolderOfOtherNetworkIsNotModified(t *testing.T) {
	dev := chain.Dev()
	for name, fill := range map[string]func(dir string) error{
		"a chain": func(dir string) error {
			s, err := store.Open(store.Config{Dir: dir, Params: dev})
			if err != nil {
				return err
			}
			return errors.Join(s.Close(), os.WriteFile(filepath.Join(dir, datadir.Network), []byte("dev"), 0o600))
		},
		"a wallet": func(dir string) error {
			_, err := wallet.Create(filepath.Join(dir, datadir.Wallet), dev.Name, wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := fill(dir); err != nil {
				t.Fatal(err)
			}
			before := files(t, dir)
			n, err := Start(Config{Dir: dir})
			if err == nil {
				t.Errorf("a regtest node started in this folder: %v", n.Close())
			}
			if after := files(t, dir); !maps.Equal(after, before) {
				t.Errorf("%v became %v", before, after)
			}
		})
	}
}

// files returns the contents of all files in a folder.
func files(t *testing.T, dir string) map[string]string {
	t.Helper()
	held, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, f := range held {
		if text, err := os.ReadFile(filepath.Join(dir, f.Name())); err == nil {
			texts[f.Name()] = string(text)
		}
	}
	return texts
}
