package daemon_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/daemon"
	"cairn/node"
	"cairn/store"
)

// CAIRN_BENCH_BLOCKS sets the length of the chains in these benchmarks: the number of full blocks, 500 by default.
// For each full block there are 200 empty ones.
func benchBlocks(b *testing.B) int { return numberFromEnv(b, "CAIRN_BENCH_BLOCKS", 500, 1) }

// CAIRN_BENCH_CACHE limits the write-back cache of a new node, in bytes.
func benchCache(b *testing.B) int64 { return int64(numberFromEnv(b, "CAIRN_BENCH_CACHE", 0, 0)) }

const (
	paymentsABlock = 400 // each with one input and two outputs
	benchPurses    = 2000
)

// A benchChain is a chain on disk that other nodes download.
type benchChain struct {
	p      *chain.Params
	dir    string
	store  *store.Badger
	blocks int
}

// longChain opens the chain of the given length. It is created once for all runs.
func longChain(b *testing.B, blocks, payments int) *benchChain {
	b.Helper()
	p := chain.Regtest()
	dir := filepath.Join(os.TempDir(), "cairn-bench", fmt.Sprintf("sync-%d-%d", blocks, payments))
	if _, err := os.Stat(dir); err != nil {
		begun := dir + ".begun"
		if err := os.RemoveAll(begun); err != nil {
			b.Fatal(err)
		}
		makeChain(b, begun, p, blocks, payments)
		if err := os.Rename(begun, dir); err != nil {
			b.Fatal(err)
		}
	}
	s := badger(b, p, dir)
	if e, err := s.Tip(); err != nil || e.State.Height != uint64(blocks) {
		b.Fatalf("the chain in %s ends at %d: %v", dir, e.State.Height, err)
	}
	return &benchChain{p, dir, s, blocks}
}

func makeChain(b *testing.B, dir string, p *chain.Params, blocks, payments int) {
	b.Logf("making a chain of %d blocks with %d payments each in %s", blocks, payments, dir)
	s := openStore(b, p, dir)
	defer s.Close()
	l, t, pay := chaintest.Open(p), newTill(p), chaintest.Address(9)
	atOnce := 20_000 / max(payments, 10)
	var steps []node.Step
	for i := range blocks {
		block := chaintest.Check(p, chaintest.Block(p, l.State, chaintest.Plan{Gap: -1, Pay: pay, Txs: t.payments(payments)}))
		steps = append(steps, connectStep(l, block))
		if payments == 0 {
			clear(l.Coins) // never spent, and there may be millions
		}
		if len(steps) == atOnce || i == blocks-1 {
			if err := s.Commit(steps...); err != nil {
				b.Fatal(err)
			}
			steps = nil
		}
	}
}

// connectStep adds a block to a ledger, and returns the step that stores it.
func connectStep(l *chaintest.Ledger, block chain.CheckedBlock) node.Step {
	diff := l.Connect(block)
	e := node.Entry{Header: block.Header(), State: l.State, Status: node.Complete}
	return node.Step{Entries: []node.Entry{e}, Bodies: []chain.CheckedBlock{block}, Tip: l.State.ID, Diff: diff}
}

// A coinSplitter splits coins in two, the oldest first, and pays them to one of many keys.
type coinSplitter struct {
	p     *chain.Params
	keys  []schnorr.PrivateKey
	coins []spendableCoin // oldest first
	next  int
}

type spendableCoin struct {
	coin chain.Coin
	key  schnorr.PrivateKey
}

func newTill(p *chain.Params) *coinSplitter {
	t := &coinSplitter{p: p}
	for i, c := range p.GenesisCoins().Created {
		t.coins = append(t.coins, spendableCoin{c, chaintest.Key(i)})
	}
	for i := range benchPurses {
		key, err := schnorr.NewPrivateKey(sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i))))
		if err != nil {
			panic(err)
		}
		t.keys = append(t.keys, key)
	}
	return t
}

// payments signs independent payments on all cores.
func (cs *coinSplitter) payments(n int) (txs []*chain.Tx) {
	for len(txs) < n {
		spent := cs.coins[:min(n-len(txs), len(cs.coins))]
		cs.coins = cs.coins[len(spent):]
		round := make([]*chain.Tx, len(spent))
		first := cs.next
		cs.next += 2 * len(spent)
		var g errgroup.Group
		g.SetLimit(runtime.GOMAXPROCS(0))
		for i, s := range spent {
			g.Go(func() error {
				round[i] = cs.pay(s, first+2*i)
				return nil
			})
		}
		_ = g.Wait()
		for i, tx := range round {
			for j, c := range chaintest.Outs(tx, 1) {
				cs.coins = append(cs.coins, spendableCoin{c, cs.key(first + 2*i + j)})
			}
		}
		txs = append(txs, round...)
	}
	return txs
}

func (cs *coinSplitter) key(i int) schnorr.PrivateKey { return cs.keys[i%len(cs.keys)] }

func (cs *coinSplitter) pay(from spendableCoin, to int) *chain.Tx {
	c := from.coin
	left := c.Value - 1000
	return chaintest.Sign(cs.p, &chain.Tx{
		Inputs: []chain.Input{{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner}},
		Outputs: []chain.Output{
			{Value: left / 2, To: cs.key(to).Public()},
			{Value: left - left/2, To: cs.key(to + 1).Public()},
		},
	}, from.key)
}

// txs returns the transactions of the blocks from the first height to the last.
func (c *benchChain) txs(b *testing.B, first, last uint64) (all []*chain.Tx) {
	b.Helper()
	for h := first; h <= last; h++ {
		all = append(all, c.body(b, h).Block().Txs...)
	}
	return all
}

// verify checks transactions on all cores, in batches large enough to be efficient.
func verify(b *testing.B, p *chain.Params, txs []*chain.Tx) time.Duration {
	b.Helper()
	start := time.Now()
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for some := range slices.Chunk(txs, 2000) {
		g.Go(func() error {
			_, err := chain.CheckTxs(p, some)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		b.Fatal(err)
	}
	return time.Since(start)
}

func (c *benchChain) daemon(b *testing.B, s daemon.Store, peers ...string) *daemon.Daemon {
	b.Helper()
	return newDaemon(b, c.config(b, s, peers...))
}

func (c *benchChain) config(b *testing.B, s daemon.Store, peers ...string) daemon.Config {
	b.Helper()
	cfg := config(b, c.p)
	cfg.Store, cfg.Network.Peers = s, peers
	return cfg
}

// effort is the cost of catching up.
type effort struct {
	time, work time.Duration // until the node reaches the end of the chain: wall-clock time, and CPU time of all cores
	settled    effortOf      // the same until all index entries are on disk
	peak       int           // peak of the anonymous memory in bytes
}

type effortOf struct{ time, work time.Duration }

// catchUp runs a new node with an empty store until it reaches the end of the chain.
func (c *benchChain) catchUp(b *testing.B, peers []string) (e effort) {
	b.Helper()
	dir, err := os.MkdirTemp("", "cairn-bench-")
	if err != nil {
		b.Fatal(err)
	}
	defer os.RemoveAll(dir)
	s, err := store.Open(store.Config{Dir: dir, Params: c.p, Cache: benchCache(b)})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	end := c.at(b, uint64(c.blocks))
	defer debug.SetGCPercent(debug.SetGCPercent(daemon.GCPercent)) // the same setting as in cairn node
	debug.FreeOSMemory()
	stop := watchMemory(&e.peak)
	start, before := time.Now(), work()
	d := c.daemon(b, s, peers...)
	arrive(b, d, s, end)
	e.time, e.work = time.Since(start), work()-before
	if err := s.Settle(); err != nil {
		b.Fatal(err)
	}
	e.settled = effortOf{time.Since(start), work() - before}
	stop()
	d.Close()
	return e
}

// watchMemory measures the peak increase of the process's anonymous memory.
func watchMemory(peak *int) (stop func()) {
	before := anonymous()
	done := make(chan struct{})
	var w sync.WaitGroup
	w.Go(func() {
		t := time.NewTicker(20 * time.Millisecond)
		defer t.Stop()
		for {
			select {
			case <-t.C:
				*peak = max(*peak, anonymous()-before)
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		w.Wait()
	}
}

// anonymous returns RssAnon of this process in bytes, or 0 if the system does not report it.
func anonymous() (n int) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	if _, line, ok := bytes.Cut(status, []byte("RssAnon:")); ok {
		_, _ = fmt.Sscan(string(line), &n)
	}
	return n << 10
}

// work returns the CPU time of this process, or 0 if the system does not report it.
func work() time.Duration {
	stat, err := os.ReadFile("/proc/self/stat")
	if err != nil {
		return 0
	}
	const ticks = 100 // ticks per second, a fixed value in Linux's interface
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	user, _ := strconv.Atoi(string(fields[11]))
	system, _ := strconv.Atoi(string(fields[12]))
	return time.Duration(user+system) * time.Second / ticks
}

// BenchmarkFirstSync runs the initial sync of a chain with 200,000 payments in 500 blocks over loopback. For
// comparison, it measures how long all cores take just to verify the same signatures in batches. Both nodes share
// the cores. On a busy machine, only the ratios of CPU time are meaningful.
func BenchmarkFirstSync(b *testing.B) {
	l := longChain(b, benchBlocks(b), paymentsABlock)
	for _, n := range []int{1, 4} {
		b.Run(fmt.Sprintf("%d-peers", n), func(b *testing.B) {
			var peers []string
			for range n {
				d := l.daemon(b, l.store)
				defer d.Close()
				peers = append(peers, d.Network().Addrs()[0])
			}
			var raw, rawWork time.Duration
			var sum effort
			var count int
			for range b.N {
				b.StopTimer()
				txs := l.txs(b, 1, uint64(l.blocks))
				count += len(txs)
				before := work()
				raw += verify(b, l.p, txs)
				rawWork += work() - before
				txs = nil
				b.StartTimer()
				e := l.catchUp(b, peers)
				sum.time, sum.work = sum.time+e.time, sum.work+e.work
				sum.settled.time, sum.settled.work = sum.settled.time+e.settled.time, sum.settled.work+e.settled.work
				sum.peak = max(sum.peak, e.peak)
			}
			b.ReportMetric(float64(count)/sum.time.Seconds(), "tx/s")
			b.ReportMetric(float64(raw)/float64(sum.time), "of-raw-verification")
			b.ReportMetric(float64(raw)/float64(sum.settled.time), "of-it-with-indexes")
			b.ReportMetric(float64(rawWork)/float64(sum.work), "of-it-in-work")
			b.ReportMetric(float64(rawWork)/float64(sum.settled.work), "of-it-in-work-with-indexes")
			b.ReportMetric(float64(sum.peak)/1e6, "MB-peak")
		})
	}
}

// BenchmarkFirstSyncEmpty does the same with 100,000 blocks without payments.
func BenchmarkFirstSyncEmpty(b *testing.B) {
	blocks := 200 * benchBlocks(b)
	l := longChain(b, blocks, 0)
	d := l.daemon(b, l.store)
	defer d.Close()
	var sync time.Duration
	var most int
	for range b.N {
		e := l.catchUp(b, d.Network().Addrs())
		sync += e.time
		most = max(most, e.peak)
	}
	b.ReportMetric(float64(b.N*blocks)/sync.Seconds(), "blocks/s")
	b.ReportMetric(float64(most)/1e6, "MB-peak")
}

// BenchmarkHeaders runs the sync of the headers of 100,000 blocks from a peer that serves no bodies, up to the
// limit by which headers may be ahead of bodies.
func BenchmarkHeaders(b *testing.B) {
	l := longChain(b, 200*benchBlocks(b), 0)
	mute := &liar{}
	mute.bend(only(refuse, node.WantBodies))
	server := newDaemon(b, mute.amid(l.config(b, l.store)))
	defer server.Close()
	var took time.Duration
	var count uint64
	for range b.N {
		s := openStore(b, l.p, b.TempDir())
		start := time.Now()
		d := l.daemon(b, s, server.Network().Addrs()...)
		count += headersOf(b, d, uint64(min(l.blocks, 1<<15)))
		took += time.Since(start)
		d.Close()
		closeStore(b, s)
	}
	b.ReportMetric(float64(count)/took.Seconds(), "headers/s")
}

// headersOf waits until a node knows at least the given number of headers.
func headersOf(b *testing.B, d *daemon.Daemon, least uint64) (known uint64) {
	b.Helper()
	t := time.NewTicker(time.Millisecond)
	defer t.Stop()
	for known < least {
		select {
		case <-t.C:
		case <-d.Done():
			b.Fatal(d.Err())
		}
		if at := d.Sync(); at != nil {
			known = at.Target
		}
	}
	return known
}

// BenchmarkStart starts a node with a long chain of empty blocks and reports the cost. As old headers stay on
// disk, only the disk usage and the time for the newest 2,016 headers should depend on the length.
// CAIRN_BENCH_BLOCKS=5000 gives a million blocks and 50000 ten million, which take minutes and 10 GB: delete them
// from the temporary folder afterwards.
func BenchmarkStart(b *testing.B) {
	blocks := 200 * benchBlocks(b)
	l := longChain(b, blocks, 0)
	var took time.Duration
	var most int
	for range b.N {
		debug.FreeOSMemory()
		before := anonymous()
		start := time.Now()
		d := l.daemon(b, l.store)
		took += time.Since(start)
		runtime.GC()
		debug.FreeOSMemory()
		most = max(most, anonymous()-before)
		d.Close()
	}
	b.ReportMetric(took.Seconds()/float64(b.N), "s/start")
	b.ReportMetric(float64(most)/float64(blocks), "B-memory/block")
	b.ReportMetric(float64(diskOf(b, l.dir))/float64(blocks), "B-disk/block")
}

// diskOf returns the disk usage of files in bytes. Badger creates some files that are larger than that.
func diskOf(b *testing.B, dir string) (n int64) {
	b.Helper()
	out, err := exec.Command("du", "-sk", dir).Output()
	if err != nil {
		b.Logf("du failed: %v", err)
		return 0
	}
	if _, err := fmt.Sscan(string(out), &n); err != nil {
		b.Fatal(err)
	}
	return n << 10
}

// BenchmarkFilledFromPool announces blocks whose transactions are already in the mempool. For comparison, it
// measures how long all cores take to verify their signatures.
func BenchmarkFilledFromPool(b *testing.B) {
	blocks := min(benchBlocks(b), 50)
	l := longChain(b, benchBlocks(b), paymentsABlock)
	var filled, raw, filledWork, rawWork time.Duration
	for range b.N {
		b.StopTimer()
		s := openStore(b, l.p, b.TempDir())
		at := l.copyTo(b, s, 5) // until there are enough coins for a block of new payments
		d := l.daemon(b, s)
		for h := at + 1; h <= uint64(blocks); h++ {
			block := l.body(b, h)
			for _, tx := range block.Block().Txs {
				if v := d.GossipTx(b.Context(), "somebody", tx); v != node.Accept {
					b.Fatalf("a payment of block %d was not accepted: %d", h, v)
				}
			}
			if err := s.Settle(); err != nil { // writes the index entries of the previous block, which a real node does between blocks
				b.Fatal(err)
			}
			before := work()
			raw += verify(b, l.p, block.Block().Txs)
			rawWork += work() - before
			brief := block.Announce().Announcement().Brief(len(block.Txs()))
			before = work()
			b.StartTimer()
			start := time.Now()
			d.GossipBlock(b.Context(), "somebody", brief)
			filled += time.Since(start)
			b.StopTimer()
			filledWork += work() - before
			if tip, err := s.Tip(); err != nil || tip.State.Height != h {
				b.Fatalf("block %d was not filled: the tip is at %d, %v", h, tip.State.Height, err)
			}
		}
		d.Close()
		closeStore(b, s)
		b.StartTimer()
	}
	b.ReportMetric(float64(filled.Microseconds())/float64(b.N*(blocks-5)), "µs/block")
	b.ReportMetric(float64(raw)/float64(filled), "times-verification")
	b.ReportMetric(float64(rawWork)/float64(filledWork), "times-it-in-work")
}

// BenchmarkSyncFromPool downloads the second half of the chain from a peer over loopback, with all its
// transactions already in the mempool. It reports the time from the hello and from the dial. For comparison, it
// measures how long all cores take to verify the signatures. The mempool may be larger than usual:
// CAIRN_BENCH_BLOCKS=400 fits into its default size, 1000 gives 200,000 payments.
func BenchmarkSyncFromPool(b *testing.B) {
	known := uint64(benchBlocks(b) / 2) // its coins are sufficient for the same number of further blocks
	l := longChain(b, benchBlocks(b), paymentsABlock)
	var meet, sync, raw, syncWork, rawWork time.Duration
	for range b.N {
		b.StopTimer()
		server, met, ended := l.first(b, 2*known)
		s := openStore(b, l.p, b.TempDir())
		l.copyTo(b, s, known)
		d := l.shy(b, s)
		txs := l.txs(b, known+1, 2*known)
		percent := debug.SetGCPercent(daemon.GCPercent) // the same setting as in cairn node
		rest(b)
		before := work()
		raw += verify(b, l.p, txs)
		rawWork += work() - before
		gossip(b, d, txs)
		txs = nil
		rest(b)
		before = work()
		b.StartTimer()
		start := time.Now()
		if err := d.Network().Connect(b.Context(), server.Network().Addrs()[0]); err != nil {
			b.Fatal(err)
		}
		arrive(b, d, s, l.at(b, 2*known))
		end := time.Now()
		b.StopTimer()
		hello := <-met
		meet += hello.Sub(start)
		sync += end.Sub(hello)
		syncWork += work() - before
		debug.SetGCPercent(percent)
		if n := d.Verified(); n != 0 {
			b.Fatalf("%d signatures were verified again", n)
		}
		d.Close()
		ended()
		closeStore(b, s)
		b.StartTimer()
	}
	b.ReportMetric(float64(sync.Microseconds())/float64(uint64(b.N)*known*paymentsABlock), "µs/tx")
	b.ReportMetric(float64(raw.Microseconds())/float64(uint64(b.N)*known*paymentsABlock), "µs-raw/tx")
	b.ReportMetric(float64(raw)/float64(sync), "times-verification")
	b.ReportMetric(float64(rawWork)/float64(syncWork), "times-it-in-work")
	b.ReportMetric(float64(raw)/float64(meet+sync), "times-it-from-the-dial")
	b.ReportMetric(float64(meet.Microseconds())/1000/float64(b.N), "ms-dial-to-hello")
}

// gossip passes payments to a node as gossip, one at a time per core.
func gossip(b *testing.B, d *daemon.Daemon, txs []*chain.Tx) {
	b.Helper()
	var g errgroup.Group
	for some := range slices.Chunk(txs, (len(txs)+runtime.GOMAXPROCS(0)-1)/runtime.GOMAXPROCS(0)) {
		g.Go(func() error {
			for _, tx := range some {
				if v := d.GossipTx(b.Context(), "somebody", tx); v != node.Accept {
					return fmt.Errorf("payment %v was not accepted: %d", tx.ID(), v)
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		b.Fatal(err)
	}
}

// shy is a daemon that does not list its mempool, because a peer without the payments would fetch and verify them
// during the measurement.
func (c *benchChain) shy(b *testing.B, s daemon.Store) *daemon.Daemon {
	b.Helper()
	me := &liar{}
	me.bend(hidePool)
	cfg := c.config(b, s)
	cfg.Pool.MaxBytes = max(20_000_000, c.blocks*paymentsABlock*chain.TxSize(1, 2, 0))
	return newDaemon(b, me.amid(cfg))
}

// first serves the first blocks of the chain. met receives the time of the first hello.
func (c *benchChain) first(b *testing.B, blocks uint64) (d *daemon.Daemon, met <-chan time.Time, end func()) {
	b.Helper()
	s := openStore(b, c.p, b.TempDir())
	c.copyTo(b, s, blocks)
	me, hello := &liar{}, make(chan time.Time, 1)
	me.bend(only(edit(func(*node.Answer) {
		select {
		case hello <- time.Now():
		default:
		}
	}), node.WantHello))
	d = newDaemon(b, me.amid(c.config(b, s)))
	return d, hello, func() {
		d.Close()
		closeStore(b, s)
	}
}

// arrive waits until the tip of a node is the given block.
func arrive(b *testing.B, d *daemon.Daemon, s daemon.Store, end chain.Hash) {
	b.Helper()
	for {
		moved := d.Moved()
		tip, err := s.Tip()
		if err != nil {
			b.Fatal(err)
		}
		if tip.State.ID == end {
			return
		}
		select {
		case <-moved:
		case <-d.Done():
			b.Fatal(d.Err())
		}
	}
}

func (c *benchChain) at(b *testing.B, height uint64) chain.Hash {
	b.Helper()
	id, err := c.store.At(height)
	if err != nil {
		b.Fatal(err)
	}
	return id
}

func (c *benchChain) body(b *testing.B, height uint64) chain.CheckedBlock {
	b.Helper()
	block, err := c.store.Body(c.at(b, height))
	if err != nil {
		b.Fatal(err)
	}
	return block
}

// copyTo adds the first blocks to another store, and writes all index entries to disk.
func (c *benchChain) copyTo(b *testing.B, s *store.Badger, blocks uint64) uint64 {
	b.Helper()
	ledger := chaintest.Open(c.p)
	for h := uint64(1); h <= blocks; h++ {
		if err := s.Commit(connectStep(ledger, c.body(b, h))); err != nil {
			b.Fatal(err)
		}
	}
	if err := s.Settle(); err != nil {
		b.Fatal(err)
	}
	return blocks
}

// rest waits until the process is idle, because a compaction, for example, would slow down the next measurement.
func rest(b *testing.B) {
	b.Helper()
	runtime.GC()
	const look = 200 * time.Millisecond
	for range 300 {
		before := work()
		time.Sleep(look)
		if work()-before <= look/10 {
			return
		}
	}
	b.Fatal("the process does not become idle, so the measurement would be wrong")
}

// BenchmarkReorg replaces a branch of 100 blocks with 1,000 payments each by one of 101 blocks with the same
// payments. For comparison, it measures how long the first branch took to check and connect. It does so with index
// entries still in the write-back cache, and with all of them on disk.
func BenchmarkReorg(b *testing.B) {
	b.Run("due", func(b *testing.B) { benchmarkReorg(b, func(*store.Badger) error { return nil }) })
	b.Run("written", func(b *testing.B) { benchmarkReorg(b, (*store.Badger).Settle) })
}

func benchmarkReorg(b *testing.B, before func(*store.Badger) error) {
	depth := max(2, benchBlocks(b)/5)
	p := chain.Regtest()
	var first, reorg time.Duration
	for range b.N {
		b.StopTimer()
		ours, theirs := rivals(p, depth, 1000)
		s := openStore(b, p, b.TempDir())
		now := chain.Time(time.Now().UnixMilli())
		n, err := node.New(now, node.Config{Params: p, Store: s})
		if err != nil {
			b.Fatal(err)
		}
		first += giveAll(b, p, n, now, ours)
		giveAll(b, p, n, now, theirs[:depth])
		if err := before(s); err != nil {
			b.Fatal(err)
		}
		last := theirs[depth:]
		b.StartTimer()
		reorg += giveAll(b, p, n, now, last)
		b.StopTimer()
		if n.Best().ID != last[0].ID() {
			b.Fatalf("the tip is %v", n.Best().ID)
		}
		closeStore(b, s)
		b.StartTimer()
	}
	b.ReportMetric(float64(reorg)/float64(first), "of-first-validation")
	b.ReportMetric(reorg.Seconds()/float64(b.N), "s/reorg")
}

// giveAll checks blocks and passes them to a node. It returns the time that this took.
func giveAll(b *testing.B, p *chain.Params, n *node.Node, now chain.Time, blocks []*chain.Block) time.Duration {
	b.Helper()
	start := time.Now()
	for _, block := range blocks {
		if out, err := n.Block(now, "somebody", checkOnAllCores(b, p, block)); err != nil || out.Disposition != node.Accept {
			b.Fatal(out.Why, err)
		}
	}
	return time.Since(start)
}

// rivals returns two branches from the genesis block with the same payments. The second one is longer by one
// block.
func rivals(p *chain.Params, depth, payments int) (ours, theirs []*chain.Block) {
	t, a, b := newTill(p), p.GenesisState(), p.GenesisState()
	for range depth {
		txs := t.payments(payments)
		ours = append(ours, chaintest.Block(p, a, chaintest.Plan{Gap: -1, Name: "ours", Pay: chaintest.Address(8), Txs: txs}))
		theirs = append(theirs, chaintest.Block(p, b, chaintest.Plan{Gap: -1, Name: "theirs", Pay: chaintest.Address(9), Txs: txs}))
		a, b = chaintest.After(p, a, ours[len(ours)-1]), chaintest.After(p, b, theirs[len(theirs)-1])
	}
	return ours, append(theirs, chaintest.Block(p, b, chaintest.Plan{Gap: -1, Name: "last", Pay: chaintest.Address(9)}))
}

func checkOnAllCores(b *testing.B, p *chain.Params, block *chain.Block) chain.CheckedBlock {
	b.Helper()
	checked := make([]chain.CheckedTx, len(block.Txs))
	var g errgroup.Group
	piece := max(1, (len(block.Txs)+1)/runtime.GOMAXPROCS(0))
	for i := 0; i < len(block.Txs); i += piece {
		end := min(i+piece, len(block.Txs))
		g.Go(func() error {
			part, err := chain.CheckTxs(p, block.Txs[i:end])
			copy(checked[i:], part)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		b.Fatal(err)
	}
	c, err := chain.CheckBlock(p, block.Header, block.Coinbase, checked)
	if err != nil {
		b.Fatal(err)
	}
	return c
}
