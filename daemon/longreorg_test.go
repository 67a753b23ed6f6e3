package daemon_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/store"
)

// storeWithChain returns a store with a chain of the given length, whose fourth block contains the transactions.
func storeWithChain(t *testing.T, p *chain.Params, name string, blocks int, txs ...*chain.Tx) *store.Memory {
	ledger, steps := chaintest.Open(p), make([]node.Step, blocks)
	for i := range steps {
		plan := chaintest.Plan{Name: name, Gap: -1, Pay: chaintest.Address(9)}
		if i == 3 {
			plan.Txs = txs
		}
		b := chaintest.Check(p, chaintest.Block(p, ledger.State, plan))
		diff := ledger.Connect(b)
		entry := node.Entry{Header: b.Header(), State: ledger.State, Status: node.Complete}
		steps[i] = node.Step{Entries: []node.Entry{entry}, Bodies: []chain.CheckedBlock{b}, Tip: b.ID(), Diff: diff}
	}
	s := store.NewMemory(p)
	if err := s.Commit(steps...); err != nil {
		t.Fatal(err)
	}
	return s
}

// pausingStore pauses after the first commit that disconnects the block at height 4.
type pausingStore struct {
	*store.Memory
	once           sync.Once
	paused, resume chan struct{}
}

func (s *pausingStore) Commit(steps ...node.Step) error {
	err := s.Memory.Commit(steps...)
	for _, step := range steps {
		if step.Undo && step.Bodies[0].Block().Coinbase.Height == 4 {
			s.once.Do(func() {
				close(s.paused)
				<-s.resume
			})
		}
	}
	return err
}

// Two nodes meet after more than 4,000 blocks. The loser has confirmed a chain of 30 payments, five more than fit into
// the mempool. A copy of its store from the middle of the reorganisation stands for kill -9.
func TestLongReorgHidesItsStridesAndSurvivesACrash(t *testing.T) {
	if testing.Short() {
		t.Skip("needs 8,000 blocks")
	}
	p := chain.Regtest()
	var txs []*chain.Tx
	for coin := chaintest.Funds(p, 0); len(txs) < 30; coin = chaintest.Outs(txs[len(txs)-1], 4)[0] {
		txs = append(txs, chaintest.Pay(p, coin, chaintest.Key(0), 500))
	}
	disk := &pausingStore{Memory: storeWithChain(t, p, "a", 4100, txs...), paused: make(chan struct{}), resume: make(chan struct{})}
	loser, winner := startOn(t, p, disk), startOn(t, p, storeWithChain(t, p, "b", 4110))
	resume := sync.OnceFunc(func() { close(disk.resume) })
	t.Cleanup(resume)
	old, heavier := loser.tip(), winner.tip()
	loser.connect(winner)
	finish(t, "the reorganisation has disconnected the payments", func() { <-disk.paused })
	if tip, s := loser.tip(), loser.Sync(); tip != old || s == nil || s.Phase != "switch" || s.Percent == 0 {
		t.Errorf("during the reorganisation, the tip is at height %d, and the progress is %+v", tip.Height, s)
	}
	crashed := disk.Clone()
	resume()

	wantPayments := func(n *testNode, when string) {
		until(t, when+", the node has switched", func() bool { return n.tip().Work.Cmp(old.Work) > 0 && n.Sync() == nil })
		_, pooled := n.Node.PoolTx(txs[24].ID())
		if _, held := n.Node.OwnTx(txs[29].ID()); !pooled || !held {
			t.Errorf("%s: the 25th payment is in the mempool: %v; the last one is held: %v", when, pooled, held)
		}
	}
	wantPayments(loser, "without a crash")
	if loser.tip() != heavier {
		t.Errorf("the tip is at height %d", loser.tip().Height)
	}
	if fork, err := loser.snapshot().ForkHeight(old.ID); fork != 0 || err != nil {
		t.Errorf("the old branch forks at height %d; %v", fork, err)
	}
	again := startOn(t, p, crashed)
	wantPayments(again, "after a crash, without peers")
	until(t, "the reorganisation is logged", func() bool { return strings.Contains(again.log.String(), "undone=4100") })
	last := startOn(t, p, crashed.Clone())
	wantPayments(last, "after a second crash")
	if strings.Contains(last.log.String(), "long reorganisation") {
		t.Errorf("the reorganisation is repeated: %s", last.log)
	}
	last.generate(1)
	if _, pooled := last.Node.PoolTx(txs[29].ID()); !pooled {
		t.Error("the held payments do not follow the confirmed ones")
	}
}

// stoppingStore waits at the read of a block until the node is shutting down.
type stoppingStore struct {
	*store.Memory
	block           chain.Hash
	reads           int
	reached, resume chan struct{}
}

// Body pauses at the second read of the block. The first connects it, and the second updates the mempool.
func (s *stoppingStore) Body(id chain.Hash) (chain.CheckedBlock, error) {
	if id == s.block {
		if s.reads++; s.reads == 2 {
			close(s.reached)
			<-s.resume
		}
	}
	return s.Memory.Body(id)
}

// A payment in the mempool spends an output of the old branch, and is set aside when the node is stopped.
func TestLongReorgKeepsTheMempoolIfTheNodeIsStopped(t *testing.T) {
	p := chain.Regtest()
	parent := chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 500)
	child := chaintest.Pay(p, chaintest.Outs(parent, 4)[0], chaintest.Key(0), 500)
	rival := storeWithChain(t, p, "b", 111)
	disk := &stoppingStore{Memory: storeWithChain(t, p, "a", 110, parent), reached: make(chan struct{}), resume: make(chan struct{})}
	disk.block, _ = rival.At(1)
	loser := startOn(t, p, disk)
	if loser.GossipTx(t.Context(), "another node", child) != node.Accept {
		t.Fatal("the payment is not accepted")
	}
	loser.connect(startOn(t, p, rival))
	finish(t, "the reorganisation updates the mempool", func() { <-disk.reached })
	go func() {
		<-loser.Closing()
		close(disk.resume)
	}()
	loser.Close()
	again := startOn(t, p, disk.Memory)
	until(t, "the node has switched", func() bool { return again.tip().Height == 111 && again.Sync() == nil })
	if _, pooled := again.Node.PoolTx(child.ID()); !pooled {
		t.Error("the payment is lost")
	}
}

// neverRoom is a store on a full disk. It calls a function at each commit.
type neverRoom struct {
	*store.Memory
	tried func()
}

func (r neverRoom) Commit(...node.Step) error {
	r.tried()
	return &store.FullError{}
}

func TestNewContextEndsWhileTheReturnToTheOldChainWaitsForSpace(t *testing.T) {
	p := chain.Regtest()
	disk := storeWithChain(t, p, "a", 3)
	tip, err := disk.At(3)
	if err := errors.Join(err, store.WritePendingReorg(disk, &node.PendingReorg{From: p.GenesisID(), To: tip})); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg := config(t, p)
	cfg.Store = neverRoom{disk, cancel}
	finish(t, "the start ends", func() { _, err = daemon.NewContext(ctx, cfg) })
	if pending, _ := store.ReadPendingReorg(disk); !errors.Is(err, daemon.ErrStopped) || pending == nil {
		t.Errorf("error %v, pending reorganisation %v", err, pending)
	}
}

// watchedStore passes each mempool file to a function.
type watchedStore struct {
	*store.Memory
	written func(file []byte)
}

func (s watchedStore) WriteFile(name string, data []byte) error {
	if name == store.MempoolFile {
		s.written(data)
	}
	return s.Memory.WriteFile(name, data)
}

// The user saves the mempool again and again. The reorganisation sets a child aside, and then changes the mempool,
// because the new branch confirms another payment. A file from that moment would lack the child.
func TestLongReorgNeverSavesAnIncompleteMempool(t *testing.T) {
	p := chain.Regtest()
	parent, other := chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 500), pay(p, 1, 500, 2)
	child := chaintest.Pay(p, chaintest.Outs(parent, 4)[0], chaintest.Key(0), 500)
	var files atomic.Int32
	loser := startOn(t, p, watchedStore{storeWithChain(t, p, "a", 110, parent), func(file []byte) {
		files.Add(1)
		if !bytes.Contains(file, child.Append(nil)) {
			t.Error("a mempool file lacks the child")
		}
	}})
	for _, tx := range []*chain.Tx{child, other} {
		if loser.GossipTx(t.Context(), "another node", tx) != node.Accept {
			t.Fatal("a payment is not accepted")
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	var user sync.WaitGroup
	defer user.Wait()
	defer stop()
	user.Go(func() {
		for ctx.Err() == nil {
			_, _ = loser.Control.SavePool(ctx) // fails only when the test ends
		}
	})
	loser.connect(startOn(t, p, storeWithChain(t, p, "b", 111, other)))
	until(t, "the node has switched", func() bool { return loser.tip().Height == 111 && loser.Sync() == nil })
	loser.savePool()
	if _, pooled := loser.Node.PoolTx(other.ID()); pooled || files.Load() < 2 {
		t.Errorf("%d files were written; the confirmed payment is in the mempool: %v", files.Load(), pooled)
	}
}
