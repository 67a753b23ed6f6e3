package daemon_test

import (
	"errors"
	"io/fs"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

// branch returns the branch that ends at a block, from the tips that a node reports. The status of an unknown
// block is HeaderOnly.
func (tn *testNode) branch(id chain.Hash) (b rpc.Branch) {
	tn.t.Helper()
	s := tn.snapshot()
	defer s.Close()
	tips, err := s.Tips()
	if err != nil {
		tn.t.Fatal(err)
	}
	i := slices.IndexFunc(tips, func(b rpc.Branch) bool { return b.State.ID == id })
	if i < 0 {
		return b
	}
	return tips[i]
}

// A branch that was once our best chain is reported as connected; one that never was is not. This holds on both
// sides of a split, and after a restart. Time is virtual, because a must answer b's hello before it leaves its branch.
func TestFormerBestBranchIsReportedAsConnected(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		a, b := newVirtual(t, p).pair()
		b.online(false)
		linked(t, 0, a, b)
		loser, winner := pay(p, 0, 1000, 1), pay(p, 0, 2000, 2)
		a.submit(loser)
		b.submit(winner)
		lost, won := a.generate(2), b.generate(3)
		b.online(true)
		until(t, "a follows", sameTip(a, b))
		if !a.branch(lost[1]).Connected || !a.branch(won[2]).Connected {
			t.Error("a's former chain is not reported as connected")
		}
		until(t, "b has the branch that a left", func() bool { return b.branch(lost[1]).Status == node.Complete })
		if b.branch(lost[1]).Connected {
			t.Error("a branch that never was b's chain is reported as connected")
		}
		a.generate(1)
		again := a.restart()
		if !again.branch(lost[1]).Connected {
			t.Error("not reported as connected after a restart")
		}
		lived := again.Node.ReorgRecords()
		if len(lived) != 1 || len(lived[0].Txs) != 1 || lived[0].Txs[0].ID != loser.ID() || *lived[0].Txs[0].By != winner.ID() {
			t.Errorf("reorganisations after a restart: %+v", lived)
		}
		if past := again.Node.Past(loser.ID()); past.Seen != nil {
			t.Errorf("after a restart the ruled out payment arrived at %+v", past.Seen)
		}
	})
}

// savemempool writes the mempool to disk before it returns.
func TestSaveMempoolWritesToDiskBeforeReturning(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	cfg.DataDir = "/somewhere"
	a := startWith(t, cfg)
	a.submit(pay(p, 0, 1000, 1))
	if _, err := cfg.Store.ReadFile(store.MempoolFile); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("the file exists already: %v", err)
	}
	if path, err := a.Control.SavePool(t.Context()); err != nil || path != "/somewhere" {
		t.Errorf("saved at %q, %v", path, err)
	}
	if raw, err := cfg.Store.ReadFile(store.MempoolFile); err != nil || len(raw) < 100 {
		t.Errorf("%d bytes of the pool are there: %v", len(raw), err)
	}
}

// readOnly is a store on a full disk.
type readOnly struct{ daemon.Store }

func (readOnly) Put(string, []byte) error { return errFull }

// If the disk fills up while a record is written, the node can still start.
func TestNodeStartsAfterFullDiskTruncatedRecord(t *testing.T) {
	cfg := config(t, chain.Regtest())
	if err := cfg.Store.Put("daemon/reorg/0/0", []byte("{")); err != nil {
		t.Fatal(err)
	}
	cfg.Store = readOnly{cfg.Store}
	if list := startWith(t, cfg).Node.ReorgRecords(); len(list) != 0 {
		t.Errorf("the records are %+v", list)
	}
}

// The last run has stored a heavier branch, but was killed before it switched.
func TestReorgDuringTheStartIsRecorded(t *testing.T) {
	p := chain.Regtest()
	disk, ledger := storeWithChain(t, p, "a", 2), chaintest.Open(p)
	old, _ := disk.At(2)
	side := node.Step{Tip: old}
	for range 3 {
		b := chaintest.Check(p, chaintest.Block(p, ledger.State, chaintest.Plan{Name: "b"}))
		ledger.Connect(b)
		side.Entries = append(side.Entries, node.Entry{Header: b.Header(), State: ledger.State, Status: node.Complete})
		side.Bodies = append(side.Bodies, b)
	}
	if err := disk.Commit(side); err != nil {
		t.Fatal(err)
	}
	n := startOn(t, p, disk)
	until(t, "the switch is logged", func() bool { return n.moves() == 1 })
	if list := n.restart().Node.ReorgRecords(); len(list) != 1 || list[0].From.ID != old {
		t.Errorf("the records are %+v", list)
	}
}
