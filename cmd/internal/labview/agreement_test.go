package labview

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab"
	"cairn/rpc"
)

// Both nodes have the same tip from the start, but the first one hears of that only at the third poll.
func TestWaitForOneChainWaitsUntilNodesKnowPeerTips(t *testing.T) {
	l := &lab.Lab{Dir: t.TempDir()}
	var nodes []*cmdtest.FakeNode
	for _, name := range []string{"A", "B"} {
		f := cmdtest.NewFakeNode(t)
		addr, err := os.ReadFile(filepath.Join(f.Dir, cmdutil.RPCAddrFile))
		if err != nil {
			t.Fatal(err)
		}
		f.Answer("getstatus", rpc.Status{ID: "12D3KooWpeer" + name, Tip: cmdtest.ID("tip"), Height: 9})
		nodes, l.Nodes = append(nodes, f), append(l.Nodes, lab.Node{Name: name, RPC: strings.TrimSpace(string(addr)), Dir: f.Dir})
	}
	nodes[0].AnswerDepths("1 -1", "1 !1", "1 1")
	nodes[1].AnswerDepths("1")
	height, err := NewPoller(l).WaitForOneChain(t.Context())
	if polls := nodes[0].Calls["getconvergence"]; err != nil || height != 9 || polls != 3 {
		t.Errorf("height %d after %d polls: %v", height, polls, err)
	}
}
