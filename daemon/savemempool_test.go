package daemon_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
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

// asKilled copies a store's folder while it is open, as kill -9 would leave it.
func asKilled(t *testing.T, dir string) string {
	t.Helper()
	left := t.TempDir()
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		name, _ := filepath.Rel(dir, path)
		switch {
		case err != nil:
			return err
		case e.IsDir():
			return os.MkdirAll(filepath.Join(left, name), 0o700)
		case e.Name() == "LOCK":
			return nil
		}
		return copyFile(path, filepath.Join(left, name))
	})
	if err != nil {
		t.Fatal(err)
	}
	return left
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	if _, err := io.Copy(out, in); err != nil {
		return err
	}
	return out.Close()
}

func owns(p *testNode, tx *chain.Tx) bool {
	e, ok := p.Node.PoolTx(tx.ID())
	return ok && e.Own
}

func TestSavedPaymentsAfterLostSlotAreRestored(t *testing.T) {
	p := chain.Regtest()
	a, lost, kept := start(t, p), pay(p, 0, 1000, 1), pay(p, 1, 1000, 1)
	a.submit(lost)
	a.submit(kept)
	a.Close()
	if err := errors.Join(a.cfg.Store.Put("daemon/own/0", nil), a.cfg.Store.WriteFile(store.MempoolFile, nil)); err != nil {
		t.Fatal(err)
	}
	if a = a.restart(); owns(a, lost) || !owns(a, kept) {
		t.Errorf("restored the lost payment: %v; the next one: %v", owns(a, lost), owns(a, kept))
	}
}

// Every acknowledged payment survives kill -9, including a child with its parent and payments submitted at the
// same time.
func TestAcknowledgedPaymentsSurviveKill(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	p := chain.Regtest()
	dir := t.TempDir()
	a := startOn(t, p, badger(t, p, dir))
	parent := pay(p, 0, 1000, 1)
	txs := []*chain.Tx{parent, payAll(p, chaintest.Outs(parent, 0)[0], 1, 500, 5)}
	for i := 1; i < 8; i++ {
		txs = append(txs, pay(p, i, 1000, 2))
	}
	a.submit(txs[0])
	a.submit(txs[1])
	var users sync.WaitGroup
	for _, tx := range txs[2:] {
		users.Go(func() {
			if err := a.submitTx(t.Context(), tx); err != nil {
				t.Error(err)
			}
		})
	}
	users.Wait()

	cfg := a.cfg
	cfg.Store = badger(t, p, asKilled(t, dir))
	b := startWith(t, cfg)
	for i, tx := range txs {
		if !owns(b, tx) {
			t.Errorf("payment %d is lost, or no longer our own", i)
		}
	}
	if n := b.Node.PoolInfo().Count; n != len(txs) {
		t.Errorf("%d wait, want %d", n, len(txs))
	}
}

// After a clean shutdown, other users' payments return to the mempool and do not become our own. Confirmed
// payments do not return.
func TestMempoolSurvivesCleanShutdown(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	gone, mine, theirs := pay(p, 0, 1000, 1), pay(p, 1, 1000, 1), pay(p, 2, 1000, 1)
	a.submit(gone)
	a.generate(1)
	a.submit(mine)
	b.submit(theirs)
	until(t, "both payments wait at a", func() bool { return a.Node.PoolInfo().Count == 2 })

	again := a.restart()
	e, ok := again.Node.PoolTx(theirs.ID())
	if !ok || e.Own {
		t.Errorf("another user's payment: present %v, own %v", ok, e.Own)
	}
	if !owns(again, mine) || again.Node.PoolInfo().Count != 2 {
		t.Errorf("our own waits: %v, of %d", owns(again, mine), again.Node.PoolInfo().Count)
	}
	again.generate(1)
	if empty := again.restart(); empty.Node.PoolInfo().Count != 0 {
		t.Error("the payments of an emptied mempool returned")
	}
}

// The slots of settled payments are reused, so that the store does not grow.
func TestStorageOfSettledPaymentsIsReused(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	a := startWith(t, cfg)
	for i := range 4 {
		a.submit(pay(p, i, 1000, 1))
		a.generate(101)
	}
	if _, ok, err := cfg.Store.Get("daemon/own/1"); ok || err != nil {
		t.Errorf("a second slot is used: %v, %v", ok, err)
	}
	if _, ok, err := cfg.Store.Get("daemon/own/0"); !ok || err != nil {
		t.Errorf("the first slot is empty: %v, %v", ok, err)
	}
}

// Payments with many confirmations are deleted from disk, so that the next start does not read them.
func TestDeeplyConfirmedPaymentsLeaveSavedMempool(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	a.submit(pay(p, 0, 1000, 1))
	a.generate(1)
	a.submit(pay(p, 1, 1000, 1))
	a.generate(101)
	a.submit(pay(p, 2, 1000, 1)) // goes into the slot of the second payment

	b := a.restart()
	if first, second := b.kept(0, 5), b.kept(1, 5); first > 5 || second < 100 {
		t.Errorf("a settled payment takes %d bytes, one that waits %d", first, second)
	}
	b.generate(101)

	c := b.restart()
	if first, second := c.kept(0, 0), c.kept(1, 0); first != 0 || second != 0 {
		t.Errorf("%d and %d bytes are left", first, second)
	}
}

// If a payment was replaced and the replacement is confirmed, both are deleted from disk.
func TestReplacedPaymentsLeaveSavedMempool(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	a.submit(pay(p, 0, 1000, 1))
	a.submit(pay(p, 0, 5000, 1))
	a.generate(1)

	b := a.restart()
	if first := b.kept(0, 5); first <= 5 {
		t.Error("deleted a payment that a reorganisation could restore")
	}
	b.generate(101)

	c := b.restart()
	if first, second := c.kept(0, 0), c.kept(1, 0); first != 0 || second != 0 {
		t.Errorf("%d and %d bytes are left", first, second)
	}
}

// A node starts without the block that created a payment's coin. The payment can be looked up and submitted again,
// and returns to the mempool once the chain is complete.
func TestSavedPaymentWithMissingInputIsKept(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	a := startWith(t, cfg)
	parent := pay(p, 0, 1000, 1)
	a.submit(parent)
	a.generate(1)
	child := payAll(p, chaintest.Outs(parent, 1)[0], 1, 500, 5)
	a.submit(child)

	behind := config(t, p)
	value, _, err := cfg.Store.Get("daemon/own/1")
	if err == nil {
		err = behind.Store.Put("daemon/own/0", value)
	}
	if err != nil {
		t.Fatal(err)
	}
	b := startWith(t, behind)
	if tx, ok := b.Node.OwnTx(child.ID()); !ok || tx.ID() != child.ID() || owns(b, child) {
		t.Error("the payment cannot be found")
	}
	b.submit(child)
	b.connect(a)
	until(t, "the payment waits in the mempool", func() bool { return owns(b, child) })
	if _, ok := b.Node.OwnTx(child.ID()); ok {
		t.Error("it still waits for its coin")
	}
}

// kept returns the size of a slot for own payments, once it is at most the given size or the node has had enough
// time to check its slots.
func (tn *testNode) kept(place, most int) int {
	tn.t.Helper()
	size := 0
	for range 100 {
		tn.savePool()
		value, _, err := tn.cfg.Store.Get(fmt.Sprintf("daemon/own/%d", place))
		if err != nil {
			tn.t.Fatal(err)
		}
		if size = len(value); size <= most {
			break
		}
	}
	return size
}

// Damaged data in the store does not prevent the node from starting.
func TestDamagedMempoolIsIgnored(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	a := startWith(t, cfg)
	lost, left := pay(p, 0, 1000, 1), pay(p, 1, 1000, 1)
	a.submit(lost)
	a.submit(left)
	a.Close()
	forget(t, cfg.Store)
	raw, _, err := cfg.Store.Get("daemon/own/0")
	if err != nil {
		t.Fatal(err)
	}
	for i, bad := range [][]byte{
		raw[:len(raw)-1],
		{},
		{1},
		append([]byte{9}, raw[1:]...),
		{1, 0, 0, 0, 0},
		append(raw[:len(raw):len(raw)], 0),
	} {
		if err := cfg.Store.Put("daemon/own/0", bad); err != nil {
			t.Fatal(err)
		}
		b := startWith(t, cfg)
		if owns(b, lost) || !owns(b, left) {
			t.Errorf("case %d: the damaged one waits: %v, the sound one: %v", i, owns(b, lost), owns(b, left))
		}
		b.Close()
		forget(t, cfg.Store)
	}
}

// forget damages the mempool's file.
func forget(t *testing.T, s daemon.Store) {
	t.Helper()
	if err := s.WriteFile(store.MempoolFile, []byte("dear")); err != nil {
		t.Fatal(err)
	}
}

// Payments that an older version saved in the database return to the mempool, and are deleted from the database
// with the first save.
func TestMempoolSavedByOlderVersionIsMigrated(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	a := startWith(t, cfg)
	a.submit(pay(p, 0, 1000, 1))
	a.submit(pay(p, 1, 1000, 1))
	a.Close()
	raw, err := cfg.Store.ReadFile(store.MempoolFile)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Store = store.NewMemory(p)
	nothing := []byte{1, 0, 0, 0, 0}
	for i, value := range [][]byte{raw, nothing, nothing} {
		if err := cfg.Store.Put(fmt.Sprintf("daemon/pool/%d", i), value); err != nil {
			t.Fatal(err)
		}
	}
	b := startWith(t, cfg)
	if n := b.Node.PoolInfo().Count; n != 2 {
		t.Errorf("%d wait, want 2", n)
	}
	b.savePool()
	for i := range 3 {
		if _, ok, err := cfg.Store.Get(fmt.Sprintf("daemon/pool/%d", i)); ok || err != nil {
			t.Errorf("value %d is still in the database: %v", i, err)
		}
	}
	if n := b.restart().Node.PoolInfo().Count; n != 2 {
		t.Errorf("after the save %d wait, want 2", n)
	}
}

// An idle node saves its mempool 144 times a day, which must not make its folder grow.
func TestRepeatedMempoolSavesDoNotIncreaseDiskUsage(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	p, dir := chain.Regtest(), t.TempDir()
	grown := map[int]int64{}
	for _, saves := range []int{1, 300} {
		s := openStore(t, p, dir)
		a := startOn(t, p, s)
		if saves == 1 {
			large := make([]chain.Output, 2000)
			for i := range large {
				large[i] = chain.Output{Value: 1000, To: chaintest.Address(i % 10)}
			}
			a.submit(chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 1_000_000, large...))
		}
		for i := range saves {
			a.submit(pay(p, 1, chain.Amount(2000*(saves+i)), 1)) // replaces the previous payment, so that there is something to save
			a.savePool()
		}
		a.Close()
		closeStore(t, s)
		grown[saves] = folderSize(t, dir)
	}
	t.Logf("bytes after so many saves: %v", grown)
	if more := grown[300] - grown[1]; more > 1<<20 {
		t.Errorf("300 saves of the pool cost %d bytes", more)
	}
}

func folderSize(t *testing.T, dir string) (sum int64) {
	t.Helper()
	err := filepath.WalkDir(dir, func(_ string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		sum += info.Size()
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// A reorganisation can undo the confirmation of a payment from before a restart, so a new payment must not
// overwrite it on disk.
func TestSavedConfirmedPaymentIsNotOverwrittenAfterRestart(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	a := startWith(t, cfg)
	first, second := pay(p, 0, 1000, 1), pay(p, 1, 1000, 1)
	a.submit(first)
	block := a.generate(1)[0]

	b := startWith(t, cfg) // as if a had been killed
	b.submit(second)
	b.invalidate(block)

	c := startWith(t, cfg)
	for name, tx := range map[string]*chain.Tx{"first": first, "second": second} {
		if !owns(c, tx) {
			t.Errorf("the %s payment is lost", name)
		}
	}
}

// After a restart, a node does not request payments that its chain contains, even if peers list them, but it
// requests new ones.
func TestConfirmedPaymentsAreNotFetchedAgain(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		v := newVirtual(t, p)
		a := v.join(nil)
		var old []chain.Hash
		for i := range 5 {
			tx := pay(p, i, 1000, 1)
			a.submit(tx)
			old = append(old, tx.ID())
		}
		a.generate(1)

		b, l := v.joinLiar()
		wanted := pay(p, 5, 1000, 1)
		b.submit(wanted)
		var asked atomic.Int64
		l.bend(func(_ context.Context, q node.Request, a node.Answer) (node.Answer, error) {
			switch q.Want {
			case node.WantPool:
				a.IDs = append(a.IDs, old...)
			case node.WantPoolTxs:
				asked.Add(int64(len(q.IDs)))
			}
			return a, nil
		})
		a.cfg.Network.Peers = []string{b.addr()}
		again := a.restart()
		until(t, "the payment comes", func() bool { return again.Node.PoolInfo().Count == 1 })
		if n := asked.Load(); n != 1 {
			t.Errorf("asked for %d payments, where 1 is new", n)
		}
	})
}

// Saved payments that are confirmed are not checked again at the start.
func TestConfirmedPaymentsAreNotRevalidatedAtStartup(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	a := startWith(t, cfg)
	for i := range 5 {
		a.submit(pay(p, i, 1000, 1))
	}
	a.generate(1)
	b := startWith(t, cfg) // as if a had been killed, so the payments are still saved
	if strings.Contains(b.log.String(), "kept=") {
		t.Errorf("confirmed payments are taken up: %s", b.log)
	}
}

// No transaction conflicts with a payment that spends a stale reward, but the block that has replaced the reward does.
func TestPaymentOfStaleRewardLeavesSavedMempool(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	mined := chaintest.Next(p, p.GenesisState(), chaintest.Address(0))
	a.submitBlock(mined)
	a.generate(int(p.Maturity))
	coins, err := a.snapshot().Owned(chaintest.Address(0))
	if err != nil {
		t.Fatal(err)
	}
	reward := coins[slices.IndexFunc(coins, func(c chain.Coin) bool { return c.Height == 1 })]
	a.submit(payAll(p, reward, 0, 1000, 1))
	a.invalidate(mined.ID())
	a.generate(101)
	if left := a.restart().kept(0, 0); left != 0 {
		t.Errorf("%d bytes are left", left)
	}
}
