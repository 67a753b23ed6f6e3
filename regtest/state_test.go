package regtest

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/store/chainnote"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestSaveKeepsStreamsAndRevertSendsGap(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		node, events := startIn(t, dir).Client(), make(chan string, 10)
		go func() {
			defer close(events)
			_ = node.Follow(t.Context(), "", func(e rpc.StreamEvent) { events <- e.Name })
		}()
		expect := func(want string) {
			t.Helper()
			if got := <-events; got != want {
				t.Fatalf("the next event is %q, want %q", got, want)
			}
		}
		expect("")
		state := call[int64](t, node, "savestate")
		wantError(t, node, rpc.Misc, "no state 7", "revertstate", 7)
		call[any](t, node, "generate", 1)
		expect(rpc.EventConnected)
		call[any](t, node, "revertstate", state)
		expect(rpc.EventGap)
		call[any](t, node, "generate", 1)
		expect(rpc.EventConnected)
	}
}

// The copy of a running store needs several transactions, and the indexes of its newest blocks may be unflushed.
func TestRevertOnDiskRestoresCoinsAndIndexes(t *testing.T) {
	if testing.Short() {
		t.Skip("writes 600 blocks to disk")
	}
	n := startIn(t, t.TempDir())
	node := n.Client()
	submit(t, node, payFunds(1, 0))
	call[any](t, node, "generate", 600)
	if err := n.disk.Settle(); err != nil {
		t.Fatal(err)
	}
	call[any](t, node, "generatereorg", 5)
	state := call[int64](t, node, "savestate")
	describe := func() string {
		return fmt.Sprint(call[any](t, node, "gettxoutsetinfo"), call[any](t, node, "getdeposits", address(0), "", 1))
	}
	want := describe()
	call[any](t, node, "generatereorg", 9)
	call[any](t, node, "revertstate", state)
	if got := describe(); got != want {
		t.Errorf("the state is %.300s, want %.300s", got, want)
	}
}

func TestSettingsSurviveSaveSetClockAndRevert(t *testing.T) {
	node := start(t).Client()
	call[any](t, node, "setnetworkactive", false)
	call[any](t, node, "addnode", start(t).Peer(), "add")
	call[any](t, node, "setban", "192.0.2.0/24", "add")
	call[any](t, node, "sethashrate", 1)
	call[any](t, node, "setgenerate", true, 1)
	expect := func(after string, peers int) {
		t.Helper()
		mining := call[rpc.MiningInfo](t, node, "getmininginfo").Mining
		got := fmt.Sprintf("mining %v at %d, online %v, %d banned, %d added", mining.On, mining.Limit,
			call[struct{ NetworkActive bool }](t, node, "getnetworkinfo").NetworkActive,
			len(call[[]any](t, node, "listbanned")), len(call[[]any](t, node, "getaddednodeinfo")))
		if want := fmt.Sprintf("mining true at 1, online false, 1 banned, %d added", peers); got != want {
			t.Errorf("after %s: %s, want %s", after, got, want)
		}
	}
	state := call[int64](t, node, "savestate")
	expect("savestate", 1)
	call[any](t, node, "setmocktime", time.Now().Add(-time.Minute).Unix())
	expect("setmocktime", 1)
	call[any](t, node, "setgenerate", false)
	call[any](t, node, "revertstate", state)
	expect("revertstate", 0)
}

// The function pay does what `cairn send` does: it opens and locks the wallet, and then calls the node.
func TestRevertWaitsForProgramThatUsesWallet(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, dir := range []string{"", t.TempDir()} {
		n := startIn(t, dir)
		node := n.Client()
		pay := func(meanwhile func()) {
			w, err := wallet.Open(n.path(datadir.Wallet))
			if err != nil {
				t.Fatal(err)
			}
			release, err := w.Lock(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer release()
			meanwhile()
			for range 20 {
				call[any](t, node, "generate", 1)
			}
		}
		pay(func() {})
		state, reverted := call[int64](t, node, "savestate"), make(chan error)
		pay(func() { go func() { reverted <- n.Revert(state) }() })
		if err := <-reverted; err != nil {
			t.Fatal(err)
		}
		wantHeight(t, node, 20, "the revert")
	}
}

func TestCommandsFindTheNodeAfterEachRestart(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		n := startIn(t, dir)
		node := n.Client()
		for _, restart := range [][]any{{"revertstate", call[int64](t, node, "savestate")}, {"setmocktime", time.Now().Unix() - 600}} {
			call[any](t, node, restart[0].(string), restart[1])
			if addr := testfile.Text(t, n.path(datadir.RPCAddr)); addr != n.Addr()+"\n" {
				t.Errorf("after %s, the announced address is %q, want %s", restart[0], addr, n.Addr())
			}
		}
	}
}

func TestFailedStartLeavesNoAddressOfACrash(t *testing.T) {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, datadir.RPCAddr), "127.0.0.1:1\n")
	if _, err := Start(Config{Dir: dir, RPC: startIn(t, "").Addr()}); err == nil {
		t.Fatal("two nodes have one port")
	}
	if note, _ := chainnote.Read(dir); !note.Stopped {
		t.Errorf("the node passes for running or killed: %+v", note)
	}
}
