package labview

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
)

// Both nodes have the same tip from the start, but the first one hears of that only at the third poll.
func TestWaitForOneChainWaitsUntilNodesKnowPeerTips(t *testing.T) {
	a, b := cmdtest.NewFakeNode(t), cmdtest.NewFakeNode(t)
	a.Answer("getstatus", rpc.Status{ID: "12D3KooWpeerA", Tip: cmdtest.ID("tip"), Height: 9})
	b.Answer("getstatus", rpc.Status{ID: "12D3KooWpeerB", Tip: cmdtest.ID("tip"), Height: 9})
	a.AnswerDepths("1 -1", "1 !1", "1 1")
	b.AnswerDepths("1")
	height, err := NewPoller(cmdtest.Lab(t, a, b)).WaitForOneChain(t.Context())
	if polls := a.Calls["getconvergence"]; err != nil || height != 9 || polls != 3 {
		t.Errorf("height %d after %d polls: %v", height, polls, err)
	}
}
