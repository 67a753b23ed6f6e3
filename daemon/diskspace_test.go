package daemon_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/stall"
	"cairn/daemon"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

// disk simulates a disk that the test can fill.
type disk struct{ full atomic.Bool }

var errFull = errors.New("only 7 bytes are free")

func (d *disk) room() error {
	if d.full.Load() {
		return errFull
	}
	return nil
}

// A node without disk space warns, stops mining and accepts no blocks or payments. It still answers, and catches
// up once there is space.
func TestNodeWaitsForDiskSpace(t *testing.T) {
	p := chain.Regtest()
	var d disk
	cfg := config(t, p)
	cfg.CheckDiskSpace = d.room
	a, b := startPair(t, cfg)
	kept := pay(p, 0, 1000, 1)
	a.submit(kept)
	ids := a.generate(2)
	until(t, "b follows", sameTip(a, b))

	d.full.Store(true)
	until(t, "the person who runs it is warned", func() bool { return a.warns(errFull.Error()) })
	if err := a.Control.Refuses(); !errors.Is(err, errFull) {
		t.Errorf("Refuses returned %v", err)
	}
	refusedWithoutRoom(t, a)
	missed := b.generate(3)
	if tip := a.tip(); tip.ID != ids[1] {
		t.Errorf("it accepted a block, and is at height %d", tip.Height)
	}

	d.full.Store(false)
	until(t, "the warning is gone", func() bool { return len(a.warnings()) == 0 && a.Control.Refuses() == nil })
	a.submit(pay(p, 2, 1000, 1))
	next := b.generate(1)
	until(t, "it has caught up", func() bool { return a.tip().ID == next[0] })
	s := a.snapshot()
	defer s.Close()
	for _, id := range append(ids, missed...) {
		if _, err := s.Body(id); err != nil {
			t.Errorf("block %v: %v", id, err)
		}
	}
}

func refusedWithoutRoom(t *testing.T, a *testNode) {
	t.Helper()
	ctx := context.Background()
	if err := a.submitTx(ctx, pay(a.Params, 1, 1000, 1)); !errors.Is(err, errFull) {
		t.Errorf("a payment: %v", err)
	}
	if _, err := a.Node.Generate(ctx, 1, chaintest.Address(9), 0); !errors.Is(err, errFull) {
		t.Errorf("a block: %v", err)
	}
	if err := a.Node.Invalidate(ctx, a.tip().ID); !errors.Is(err, errFull) {
		t.Errorf("invalidating a block: %v", err)
	}
	if err := a.Node.StartMining(ctx, 1); err != nil {
		t.Error(err)
	}
	until(t, "the miner says why it waits", func() bool { return strings.Contains(a.Node.MiningStatus().Why, errFull.Error()) })
	if m := a.Node.MiningStatus(); !m.IsPaused() || *m.Pause != (stall.Pause{Code: stall.PauseDiskFull, All: true, Cause: errFull.Error()}) {
		t.Errorf("the status has the pause %+v", m.Pause)
	}
	if err := a.Node.StopMining(ctx); err != nil {
		t.Error(err)
	}
}

// slowStore is a store whose next commit blocks until the test releases it, either before or after the write.
type slowStore struct {
	daemon.Store
	begun, let   chan struct{}
	armed, after atomic.Bool
}

func (s *slowStore) Commit(steps ...node.Step) error {
	wait := func() {
		close(s.begun)
		<-s.let
	}
	switch {
	case !s.armed.CompareAndSwap(true, false):
		return s.Store.Commit(steps...)
	case s.after.Load():
		defer wait()
		return s.Store.Commit(steps...)
	}
	wait()
	return s.Store.Commit(steps...)
}

func newSlowStore(p *chain.Params) *slowStore {
	return &slowStore{Store: store.NewMemory(p), begun: make(chan struct{}), let: make(chan struct{})}
}

// duringCommit makes a node find a block, and runs the queries while its commit is blocked.
func (s *slowStore) duringCommit(a *testNode, queries func()) {
	a.t.Helper()
	let := sync.OnceFunc(func() { close(s.let) })
	a.t.Cleanup(let)
	s.armed.Store(true)
	found := a.generateInBackground()
	<-s.begun
	finish(a.t, "the queries are answered", queries)
	let()
	if err := <-found; err != nil {
		a.t.Fatal(err)
	}
}

func (tn *testNode) generateInBackground() <-chan error {
	found := make(chan error, 1)
	go func() {
		_, err := tn.Node.Generate(context.Background(), 1, chaintest.Address(9), 0)
		found <- err
	}()
	return found
}

// If a disk becomes full between the check and a commit, the commit waits for space. The node neither stops nor
// loses the block, and it can be closed meanwhile.
func TestCommitWaitsForDiskSpace(t *testing.T) {
	p := chain.Regtest()
	s := &failingStore{Memory: store.NewMemory(p), why: &store.FullError{Dir: "here", Free: 1, Least: 2}}
	a := startOn(t, p, s)
	findOnFullDisk := func() <-chan error {
		s.fail.Store(true)
		before, found := s.tries.Load(), a.generateInBackground()
		until(t, "the commit fails", func() bool { return s.tries.Load() > before })
		return found
	}
	found := findOnFullDisk()
	finish(t, "a question is answered", func() {
		if tip := a.tip(); tip.Height != 0 {
			t.Errorf("at height %d", tip.Height)
		}
	})
	until(t, "the node logs why it waits", func() bool { return strings.Contains(a.log.String(), "waits for free disk space") })
	s.fail.Store(false)
	if err := <-found; err != nil {
		t.Fatal(err)
	}
	if tip := a.tip(); tip.Height != 1 || a.Err() != nil {
		t.Errorf("at height %d, %v", tip.Height, a.Err())
	}
	found = findOnFullDisk()
	finish(t, "the node stops", a.Close)
	if err := <-found; err == nil {
		t.Error("a block that was never written exists")
	}
}

// During a commit, the disk changes before the node does. Until the commit has finished, queries see the state
// before it, so a payment can still spend a coin that the new block spends.
func TestQueriesDuringCommitSeeConsistentState(t *testing.T) {
	p := chain.Regtest()
	s := newSlowStore(p)
	s.after.Store(true)
	a := startOn(t, p, s)
	a.submit(pay(p, 0, 1000, 1))
	dearer := pay(p, 0, 100_000, 2)
	try := func() error { return a.Node.TryTxs(context.Background(), []*chain.Tx{dearer})[0] }
	want := try()

	s.duringCommit(a, func() {
		if got := try(); chain.KindOf(got) != chain.KindOf(want) {
			t.Errorf("while the block is on its way: %v; before: %v", got, want)
		}
	})
	if err := try(); chain.KindOf(err) == chain.KindOf(want) {
		t.Errorf("once the block is there: %v", err)
	}
}

// Queries are answered while a commit waits for the disk.
func TestQueriesAreAnsweredDuringCommit(t *testing.T) {
	p := chain.Regtest()
	s := newSlowStore(p)
	a := startOn(t, p, s)
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	ask := asking(t, a)

	s.duringCommit(a, func() {
		var status rpc.Status
		ask(&status, "getstatus")
		if status.Height != 0 || status.Pool.Count != 1 {
			t.Errorf("during the first commit: height %d, %d transactions in the mempool", status.Height, status.Pool.Count)
		}
		var height int
		ask(&height, "getblockcount")
		if height != 0 {
			t.Errorf("height %d", height)
		}
		var raw string
		ask(&raw, "getrawtransaction", tx.ID())
		if raw == "" {
			t.Error("the payment is not there")
		}
		for _, method := range []string{
			"getblockchaininfo", "getmininginfo", "getnetworkinfo", "getpeerinfo", "getchaintips", "getmempoolinfo", "getrawmempool",
		} {
			ask(nil, method)
		}
		ask(nil, "getconvergence", tx.ID())
	})
	if tip := a.tip(); tip.Height != 1 {
		t.Errorf("at height %d", tip.Height)
	}
}

// asking returns a function that calls a node's RPC methods.
func asking(t *testing.T, a *testNode) func(out any, method string, params ...any) {
	t.Helper()
	client := rpc.Dial(a.serve().Addr(), rpc.Password(rpcUser, rpcPassword))
	return func(out any, method string, params ...any) {
		t.Helper()
		if err := client.Call(context.Background(), method, out, params...); err != nil {
			t.Errorf("%s: %v", method, err)
		}
	}
}

// asyncFailingStore is a store that fails in the background.
type asyncFailingStore struct {
	daemon.Store
	broken chan struct{}
}

func (f asyncFailingStore) Broken() <-chan struct{} { return f.broken }

func (f asyncFailingStore) Why() error { return errFull }

// A node whose store fails in the background stops immediately, since the next commit may be hours later.
func TestBackgroundStoreFailureStopsNode(t *testing.T) {
	cfg := config(t, chain.Regtest())
	s := asyncFailingStore{cfg.Store, make(chan struct{})}
	cfg.Store = s
	d := newDaemon(t, cfg)
	defer d.Close()
	if err := d.Err(); err != nil {
		t.Fatal(err)
	}
	close(s.broken)
	<-d.Done()
	if err := d.Err(); !errors.Is(err, errFull) {
		t.Errorf("it stopped with %v", err)
	}
}
