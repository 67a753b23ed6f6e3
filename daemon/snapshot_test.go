package daemon_test

import (
	"errors"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
)

// askingDuring is like asking, but the node gets the next of the blocks right after each snapshot for a call.
func askingDuring(t *testing.T, a *testNode, blocks []chain.CheckedBlock) func(out any, method string, params ...any) {
	next := make(chan chain.CheckedBlock, len(blocks))
	for _, b := range blocks {
		next <- b
	}
	disturbed := *a
	disturbed.Backend.Open = func() (rpc.Snapshot, error) {
		s, err := a.Backend.Open()
		select {
		case b := <-next:
			return s, errors.Join(err, a.Node.SubmitBlock(t.Context(), b.Block()))
		default:
			return s, err
		}
	}
	return asking(t, &disturbed)
}

func TestNodeIsNotBehindBlockThatArrivesDuringCall(t *testing.T) {
	p := chain.Regtest()
	ask := askingDuring(t, start(t, p), chaintest.Open(p).Grow(4, "own", chaintest.Address(1)))
	var status rpc.Status
	ask(&status, "getstatus")
	if status.Height != 0 || status.Headers != 0 || status.Syncing {
		t.Errorf("getstatus: %+v", status)
	}
	var info rpc.ChainInfo
	ask(&info, "getblockchaininfo")
	if info.Headers != 1 || info.Syncing || info.Progress != 1 {
		t.Errorf("getblockchaininfo: %+v", info)
	}
	var states rpc.ChainStates
	ask(&states, "getchainstates")
	if states.Headers != 2 {
		t.Errorf("getchainstates: %+v", states)
	}
	var tips []rpc.Tip
	ask(&tips, "getchaintips")
	if len(tips) != 1 || tips[0].Height != 3 {
		t.Errorf("getchaintips: %+v", tips)
	}
}

// The last block arrives during the second call, which still reports the tip before it.
func TestNodeIsBehindHeaderUntilItReportsItsBlock(t *testing.T) {
	a := start(t, chain.Regtest())
	ask := askingDuring(t, a, a.announce(2))
	for height, behind := range []bool{true, true, false} {
		var status rpc.Status
		ask(&status, "getstatus")
		if status.Height != uint64(height) || status.Syncing != behind {
			t.Errorf("at height %d: %+v", height, status)
		}
	}
}
