package regtest

import (
	"fmt"
	"testing"
	"time"

	"cairn/rpc"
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
