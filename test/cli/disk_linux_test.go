package cli_test

import (
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var diskFlag = flag.Int("disk", 515, "megabytes that are free when TestNodeSurvivesFullDisk starts its node")

// ballastSize is the number of megabytes that the test frees at its end. They must hold the cached indexes, which the
// database writes before the node can continue. That briefly takes about 100 megabytes.
const ballastSize = 300

// A node writes until its disk is almost full, and rejects data before Badger runs out of space. On a
// large disk, another program fills the disk for a moment while a compaction runs. Then other
// programs fill the disk, and the node is killed. It starts on the full disk and answers. Once space
// is freed, it continues automatically, and no acknowledged data is lost.
func TestNodeSurvivesFullDisk(t *testing.T) {
	u := newSlowUser(t, "fills a disk")
	dir := smallDisk(t, fmt.Sprintf("size=%dm", *diskFlag+ballastSize))
	data, ballast := filepath.Join(dir, "data"), filepath.Join(dir, "ballast")
	fill(t, ballast, ballastSize<<20)
	n := u.node(data)
	w := newWriter(t, data)
	status := func() string { return n.try("status").Out }
	if *diskFlag >= compactingDisk {
		n.fillDiskDuringCompaction(t, w, ballast+"2")
		w.compare()
	}
	if err := w.writeUntilFull(); err != nil {
		t.Fatal(err)
	}
	if len(w.blocks) == 0 {
		t.Fatal("the node accepted no block")
	}
	t.Logf("%d blocks and %d payments of %d MB before the disk was full", len(w.blocks), len(w.paid), w.bytes>>20)
	u.until("the status warns", func() bool { return strings.Contains(status(), "MB are free on the disk") })

	n.fillDisk(t, ballast+"2")
	w.compare()
	n.process.Stop(os.Kill)
	if r := u.verify(data); r.Code != 0 && !strings.Contains(r.Out, "make room") {
		t.Errorf("verify takes a full disk for damage: %s", r.Out)
	}
	n = u.node(data)
	w = w.dial(data)
	w.compare()
	if err := w.round(); err == nil || !strings.Contains(err.Error(), "make room") {
		t.Errorf("on a full disk it takes in a payment: %v", err)
	}

	u.must(os.Remove(ballast + "2"))
	u.must(os.Remove(ballast))
	u.until("the warning is gone", func() bool { return !strings.Contains(status(), "MB are free") })
	for range 3 {
		if err := w.round(); err != nil {
			t.Fatalf("it does not continue: %v", err)
		}
	}
	w.compare()
	n.process.Signal(syscall.SIGTERM)
	expectExit(t, n.process, 0)
	if log := n.process.Log.String(); strings.Contains(log, "fatal") || strings.Contains(log, "goroutine") {
		t.Errorf("it crashed:\n%s", log)
	}
	u.verify(data).Expect(t, 0, "no faults")
}

// The validator's chain is on a large disk, and only the disk with its votes becomes full.
func TestValidatorPausesWhileDiskOfItsVotesIsFull(t *testing.T) {
	c := newClub(t, "ann")
	small := smallDisk(t, "size=110m")
	data, ballast := filepath.Join(small, "ann"), filepath.Join(small, "ballast")
	c.up("ann").Stop(syscall.SIGTERM)
	c.must(os.Rename(c.path("ann", "chain"), c.path("chain")))
	c.must(os.CopyFS(data, os.DirFS(c.path("ann"))))
	c.must(os.Symlink(c.path("chain"), filepath.Join(data, "chain")))
	c.members["ann"] = c.newNode(data)
	c.up("ann")
	c.expectVotes("ann")

	fill(t, ballast, 20<<20)
	if !c.warns("ann", "MB are free on the disk of "+data) {
		t.Errorf("warnings: %q", c.status("ann").Warnings)
	}
	fill(t, ballast, 1<<30)
	c.waitEpochs("ann", 2)
	c.must(os.Remove(ballast))
	c.expectVotes("ann")
}

// fillDisk fills the disk with a file until the node reports that no space is left.
func (n *node) fillDisk(t *testing.T, ballast string) {
	n.until("the status warns", func() bool {
		fill(t, ballast, 1<<30) // each time, because the database may have deleted a file
		return strings.Contains(n.try("status").Out, "only 0 MB are free")
	})
}

func (n *node) fillDiskDuringCompaction(t *testing.T, w *writer, ballast string) {
	wrote := make(chan error, 1)
	go func() { wrote <- w.writeUntilFull() }()
	for !compacts(t, n.dir) {
		select {
		case err := <-wrote:
			t.Fatalf("the disk was full before a compaction: %v", err)
		case <-time.After(50 * time.Millisecond):
		}
	}
	n.fillDisk(t, ballast)
	n.must(os.Remove(ballast))
	if err := <-wrote; err != nil {
		t.Fatal(err)
	}
}

// If the disk is full, a report is not written, an earlier one is kept, and the next one succeeds.
func TestFullDiskLeavesEarlierReportIntact(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u, dir := newUser(t), smallDisk(t, "size=8m")
	ballast, page := filepath.Join(dir, "ballast"), filepath.Join(dir, "run.html")
	report := func(code int) {
		t.Helper()
		u.try("sim", "run", "partition", "--seeds", "1", "--report", page).Expect(t, code, "verdict: pass")
	}
	fill(t, ballast, 1<<30)
	report(2)
	if _, err := os.Stat(page); err == nil {
		t.Error("a part of the report exists")
	}
	u.must(os.Remove(ballast))
	report(0)
	before := testfile.Text(t, page)
	fill(t, ballast, 1<<30)
	report(2)
	if testfile.Text(t, page) != before {
		t.Error("the earlier report is damaged")
	}
}

// verify runs `cairn db verify` without a time limit, because it takes minutes on one busy core.
func (u *user) verify(data string) testproc.Result {
	u.Helper()
	p := u.background("db", "verify", "--network", "regtest", "--data-dir", data)
	return testproc.Result{Code: p.Wait(), Out: p.Log.String()}
}

// A writer fills a node's disk with large payments and blocks, and records those that were
// acknowledged.
type writer struct {
	t      *testing.T
	p      *chain.Params
	node   *rpc.Client
	coins  []chain.Coin // one of each prefunded key
	paid   []chain.Hash
	blocks []chain.Hash
	bytes  int
}

func newWriter(t *testing.T, data string) *writer {
	w := &writer{t: t, p: chain.Regtest()}
	for i := range 10 {
		w.coins = append(w.coins, chaintest.Funds(w.p, i))
	}
	return w.dial(data)
}

// dial connects the writer to a restarted node.
func (w *writer) dial(data string) *writer {
	w.t.Helper()
	addr := testfile.Text(w.t, filepath.Join(data, "rpc.addr"))
	w.node = rpc.Dial(strings.TrimSpace(addr), rpc.Cookie(filepath.Join(data, ".cookie")))
	return w
}

// round mines a block of the pending payments, and sends ten payments that fill the next one.
func (w *writer) round() error {
	var ids []chain.Hash
	if err := w.node.Call(w.t.Context(), "generatetoaddress", &ids, 1, w.p.FormatAddress(chaintest.Address(9))); err != nil {
		return err
	}
	w.blocks = append(w.blocks, ids...)
	for i, coin := range w.coins {
		outs := make([]chain.Output, 2200)
		for j := range outs {
			outs[j] = chain.Output{Value: 1000, To: chaintest.Address(j % 10)}
		}
		tx := chaintest.Pay(w.p, coin, chaintest.Key(i), 1_000_000, outs...)
		raw := tx.Append(nil)
		if err := w.node.Call(w.t.Context(), "sendrawtransaction", nil, hex.EncodeToString(raw)); err != nil {
			return err
		}
		made := chaintest.Outs(tx, 0)
		w.coins[i], w.paid, w.bytes = made[len(made)-1], append(w.paid, tx.ID()), w.bytes+len(raw)
	}
	return nil
}

func (w *writer) writeUntilFull() error {
	for {
		if err := w.round(); err != nil && strings.Contains(err.Error(), "make room") {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// compare checks that the node has everything that it acknowledged.
func (w *writer) compare() {
	w.t.Helper()
	var best chain.Hash
	if err := w.node.Call(w.t.Context(), "getbestblockhash", &best); err != nil || best != w.blocks[len(w.blocks)-1] {
		w.t.Errorf("the tip is %v, not %v: %v", best, w.blocks[len(w.blocks)-1], err)
	}
	for _, id := range w.paid {
		if err := w.node.Call(w.t.Context(), "getrawtransaction", nil, id); err != nil {
			w.t.Errorf("payment %v: %v", id, err)
		}
	}
}

// compactingDisk is the free space in megabytes from which a disk holds enough data for a compaction.
const compactingDisk = 1030

// compacts reports whether a compaction is writing tables, which are smaller than flushed ones.
func compacts(t *testing.T, data string) bool {
	t.Helper()
	tables, err := os.ReadDir(filepath.Join(data, "chain"))
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(tables, func(f os.DirEntry) bool {
		info, err := f.Info()
		return filepath.Ext(f.Name()) == ".sst" && err == nil && info.Size() < 16<<20 && time.Since(info.ModTime()) < time.Second
	})
}

// smallDisk returns a small file system in memory.
func smallDisk(t *testing.T, size string) string {
	t.Helper()
	dir := t.TempDir()
	testenv.Root(t)
	testenv.Need(t, "the right to mount", syscall.Mount("tmpfs", dir, "tmpfs", 0, size))
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// fill appends the given number of bytes to a file, or until the disk is full.
func fill(t *testing.T, name string, most int) {
	t.Helper()
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for part := make([]byte, 1<<20); most > 0; most -= len(part) {
		if _, err := f.Write(part); errors.Is(err, syscall.ENOSPC) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
	}
}
