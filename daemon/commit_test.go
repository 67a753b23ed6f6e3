package daemon_test

import (
	"slices"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

// A holdingStore holds each commit, both before and after it is written, while a function runs.
type holdingStore struct {
	daemon.Store
	during atomic.Pointer[func()]
}

func (s *holdingStore) Commit(steps ...node.Step) error {
	if during := s.during.Load(); during != nil {
		(*during)()
		defer (*during)()
	}
	return s.Store.Commit(steps...)
}

// A heldNode is a node that is queried during its commits.
type heldNode struct {
	*testNode
	store *holdingStore
	ask   func(out any, method string, params ...any)
}

func startHeld(t *testing.T) heldNode {
	p := chain.Regtest()
	s := &holdingStore{Store: store.NewMemory(p)}
	n := startOn(t, p, s)
	return heldNode{n, s, asking(t, n)}
}

// duringCommits runs a check during each commit of an action.
func (n heldNode) duringCommits(action, check func()) {
	var checks atomic.Int32
	n.store.during.Store(new(func() {
		check()
		checks.Add(1)
	}))
	action()
	n.store.during.Store(nil)
	if checks.Load() == 0 {
		n.t.Error("nothing was committed")
	}
}

func (n heldNode) wantSyncTo(height uint64) {
	var status rpc.Status
	n.ask(&status, "getstatus")
	var info rpc.ChainInfo
	n.ask(&info, "getblockchaininfo")
	if !status.Syncing || !info.Syncing || info.Progress >= 1 {
		n.t.Errorf("the sync is finished too early: %+v, %+v", status, info)
	}
	metric, _ := n.counts("cairn_chain_headers_height")
	if status.Headers != height || info.Headers != height || metric != float64(height) {
		n.t.Errorf("headers %d, %d and %v, want %d", status.Headers, info.Headers, metric, height)
	}
}

func (n heldNode) wantNoSync() {
	var status rpc.Status
	n.ask(&status, "getstatus")
	if status.Syncing || status.Sync != nil || status.Headers != status.Height {
		n.t.Errorf("want no sync: %+v", status)
	}
}

func (n heldNode) wantOneTip() {
	var tips []rpc.Tip
	n.ask(&tips, "getchaintips")
	if len(tips) != 1 {
		n.t.Errorf("want one tip: %+v", tips)
	}
}

// announce submits the headers of a new chain, and returns its blocks.
func (tn *testNode) announce(length int) []chain.CheckedBlock {
	blocks := chaintest.Open(tn.Params).Grow(length, "announced", chaintest.Address(1))
	for _, b := range blocks {
		if err := tn.Node.SubmitHeader(tn.t.Context(), b.Header()); err != nil {
			tn.t.Fatal(err)
		}
	}
	return blocks
}

func TestCommitProlongsReportedSync(t *testing.T) {
	for _, length := range []uint64{1, 5} {
		n := startHeld(t)
		blocks := n.announce(int(length))
		n.wantSyncTo(length)
		n.duringCommits(func() {
			for _, b := range slices.Backward(blocks) { // the first block completes all others
				n.submitBlock(b.Block())
			}
		}, func() { n.wantSyncTo(length) })
		n.wantNoSync()
	}
}

func TestHeadersDoNotFallBackIfSyncEndsDuringCall(t *testing.T) {
	a := start(t, chain.Regtest())
	blocks := a.announce(3)
	for _, b := range blocks[1:] {
		a.submitBlock(b.Block())
	}
	var status rpc.Status
	askingDuring(t, a, blocks[:1])(&status, "getstatus")
	if status.Height != 0 || status.Headers != 3 || a.tip().Height != 3 {
		t.Errorf("%+v, want the state before the last commit", status)
	}
}

func TestHeadersOfSyncOmitInvalidBranch(t *testing.T) {
	n := startHeld(t)
	n.generate(1)
	first := n.tip().ID
	n.generate(4)
	n.invalidate(first)
	n.announce(3)
	n.wantSyncTo(3)
}

func TestCommitBeginsNoSync(t *testing.T) {
	n := startHeld(t)
	blocks := n.announce(3) // a sync whose end no query sees must not return
	n.wantSyncTo(3)
	for _, b := range blocks {
		n.submitBlock(b.Block())
	}
	n.duringCommits(func() {
		n.invalidate(blocks[1].ID())
		n.generate(3)
		n.ask(nil, "generatereorg", 2)
	}, n.wantNoSync)
}

func TestCommitOfNewBlockLeavesOneTip(t *testing.T) {
	n := startHeld(t)
	peer := n.startPeer()
	n.duringCommits(func() {
		peer.generate(1)
		until(t, "the peer's block arrives", sameTip(n.testNode, peer))
		n.generate(2)
	}, func() {
		n.wantNoSync()
		n.wantOneTip()
	})
}
