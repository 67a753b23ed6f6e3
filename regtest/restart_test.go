package regtest

import (
	"context"
	"errors"
	"flag"
	"net"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"cairn/rpc"
)

var reverts = flag.Int("reverts", 8, "the `NUMBER` of reverts during which clients call a node")

// Eight clients make quick calls, slow ones and long polls. Only the long polls may notice a revert.
func TestRevertFailsNoCallButLongPolls(t *testing.T) {
	t.Run("in memory", func(t *testing.T) { testRevertFailsNoCall(t, Config{AutoMine: 2}) })
	t.Run("on disk", func(t *testing.T) {
		if testing.Short() {
			t.Skip("opens a database for each revert")
		}
		testRevertFailsNoCall(t, Config{Dir: t.TempDir()})
	})
}

func testRevertFailsNoCall(t *testing.T, cfg Config) {
	n := startWith(t, cfg)
	node := n.Client()
	call[any](t, node, "generate", 10)
	tip, state := call[string](t, node, "getbestblockhash"), call[int64](t, node, "savestate")
	calls := [][]any{
		{"getblock", tip, 2},
		{"getdeposits", address(9), "", 1},
		{"getstatus"},
		{"verifychain", 4, 10},
		{"generate", 1},
		{"sendrawtransaction", rpc.Hex(payFunds(1, 9).Bytes())},
		{"gettxoutsetinfo"},
		{"waitforblockheight", 1_000_000},
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var clients sync.WaitGroup
	answered := make(chan struct{})
	for _, c := range calls {
		clients.Go(func() {
			for ctx.Err() == nil {
				var result any
				err := node.Call(ctx, c[0].(string), &result, c[1:]...)
				if ctx.Err() == nil && (result == false || !isExpectedDuringRevert(c[0], err)) {
					t.Errorf("%s returns %v, %v", c[0], result, err)
				}
				select {
				case answered <- struct{}{}:
				case <-ctx.Done():
				}
			}
		})
	}
	for range *reverts {
		for range 2 * len(calls) { // each client starts its next call
			<-answered
		}
		if err := node.Call(ctx, "revertstate", nil, state); err != nil {
			t.Error(err)
		}
	}
	stop()
	clients.Wait()
}

func isExpectedDuringRevert(method any, err error) bool {
	switch {
	case method == "waitforblockheight":
		return err != nil && strings.Contains(err.Error(), "the node has restarted")
	case method == "sendrawtransaction" && errors.Is(err, rpc.TxInChain.Err()):
		return true
	}
	return err == nil
}

func TestRestartMovesToFreePortIfItsOwnIsTaken(t *testing.T) {
	n := start(t)
	before := n.Peer()
	n.mu.Lock()
	err := n.restart(func(*settings) error {
		rival, err := net.Listen("tcp", "127.0.0.1:"+path.Base(before))
		if err == nil {
			t.Cleanup(func() { _ = rival.Close() })
		}
		return err
	})
	n.mu.Unlock()
	if err != nil || n.Peer() == before {
		t.Fatalf("the restart returns %v, and the node has moved from %s to %s", err, before, n.Peer())
	}
	call[any](t, n.Client(), "generate", 1)
	peer := start(t).Client()
	call[any](t, peer, "addnode", n.Peer(), "add")
	eventually(t, "a peer has the block", func() bool { return call[int](t, peer, "getblockcount") == 1 })
}

func TestRevertWaitsForCallInProgress(t *testing.T) {
	node := start(t).Client()
	state, generated := call[int64](t, node, "savestate"), make(chan error)
	go func() { generated <- node.Call(t.Context(), "generate", nil, 300) }()
	call[any](t, node, "waitforblockheight", 1)
	call[any](t, node, "revertstate", state)
	if err := <-generated; err != nil {
		t.Error(err)
	}
	wantHeight(t, node, 0, "the revert")
}

func TestCloseSucceedsDuringSlowCall(t *testing.T) {
	n := start(t)
	node, saved := n.Client(), make(chan error)
	n.mu.Lock() // makes savestate slow
	go func() { saved <- node.Call(t.Context(), "savestate", nil) }()
	eventually(t, "savestate runs", func() bool {
		running := call[struct {
			Commands []struct{ Method string } `json:"active_commands"`
		}](t, node, "getrpcinfo").Commands
		return slices.ContainsFunc(running, func(c struct{ Method string }) bool { return c.Method == "savestate" })
	})
	go func() {
		<-saved // Close has aborted the call
		n.mu.Unlock()
	}()
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}
