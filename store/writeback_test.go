package store

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// gatedDisk is a disk whose writes of what is unflushed can fail, and be held up but for the first.
type gatedDisk struct {
	*narrowDisk
	mu     sync.Mutex
	flushs int             // transactions of a flush so far; guarded by mu
	fails  func(int) error // asked before each; guarded by mu
	gate   chan struct{}   // if not nil, each waits for one; guarded by mu
	waits  chan struct{}   // signalled for each blocked write; buffered
}

func newGated(most int64) *gatedDisk {
	return &gatedDisk{narrowDisk: newNarrow(most), waits: make(chan struct{}, 1<<10)}
}

func (g *gatedDisk) write(b *batch) error {
	if err := g.pass(b); err != nil {
		return err
	}
	return g.narrowDisk.write(b)
}

func (g *gatedDisk) pass(b *batch) error {
	_, begins := b.changes[string(keyFlushTarget)]
	if _, ends := b.changes[string(keyFlushed)]; len(b.run) == 0 && !ends && !begins {
		return nil
	}
	if c, marks := b.changes[string(keyTip)]; marks && c.value != nil {
		return nil
	}
	g.mu.Lock()
	g.flushs++
	n, fails, gate := g.flushs, g.fails, g.gate
	g.mu.Unlock()
	if gate != nil && !begins {
		g.waits <- struct{}{}
		<-gate
	}
	if fails != nil {
		return fails(n)
	}
	return nil
}

func (g *gatedDisk) set(gate chan struct{}, fails func(int) error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.gate, g.fails, g.flushs = gate, fails, 0
}

// crashed is a disk as a crash at this moment leaves it.
func crashed(d *gatedDisk) *gatedDisk {
	again := newGated(d.most.entries)
	again.kvStore.(*tree).latest.Store(d.kvStore.(*tree).snapshot())
	return again
}

// keysAfterCrash returns the keys of a store that has recovered from a crash of d at this moment.
func keysAfterCrash(t *testing.T, p *chain.Params, d *gatedDisk) map[string]string {
	t.Helper()
	return flushedKeys(t, openWithWriteBack(t, p, crashed(d), idle).chainDB)
}

// openGated returns a store with a write-back cache on a disk that takes so many entries at a time.
func openGated(t *testing.T, most int64, g flushLimits) (*Memory, *gatedDisk) {
	t.Helper()
	d := newGated(most)
	return openWithWriteBack(t, chaintest.Easy(), d, g), d
}

// crashedWithout is like crashed, but the disk lacks a key.
func crashedWithout(t *testing.T, d *gatedDisk, key []byte) *gatedDisk {
	t.Helper()
	left, change := crashed(d), newBatch()
	change.remove(key)
	do(t, left.kvStore.write(change))
	return left
}

func commitBoth(t *testing.T, s, twin node.Store, steps ...node.Step) {
	t.Helper()
	commit(t, s, steps...)
	commit(t, twin, steps...)
}

var errFull = &FullError{Dir: "somewhere"}

// Random steps give the same keys, values and retained snapshots with and without the write-back cache, after
// any complete or partial flush, and after a crash at any time.
func TestWriteBackMatchesWriteThrough(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { tellTheSame(t, seed) })
	}
}

func tellTheSame(t *testing.T, seed uint64) {
	p, rnd := chaintest.Easy(), rand.New(rand.NewPCG(seed, 3))
	w, twin := newModel(p, seed), NewMemory(p)
	s, d := openGated(t, 130, []flushLimits{idle, {bytes: 1 << 40, blocks: 12}, {bytes: 30_000, blocks: 1000}}[seed%3])
	kept := map[*Reader]map[string]string{}
	for range 45 {
		steps := w.act()
		if rnd.IntN(3) > 0 { // long runs of extensions, too
			if c := w.grow(w.tip); w.stones[c.id()] == nil {
				steps = append(steps, w.extend(c))
			}
		}
		commitBoth(t, s, twin, steps...)
		switch rnd.IntN(6) {
		case 0:
			d.set(nil, after(rnd.IntN(6)))
			if err := s.flushAlongsideCommits(); err != nil && !errors.Is(err, errFull) {
				t.Fatal(err)
			}
			d.set(nil, nil)
		case 1:
			if err := s.flushAlongsideCommits(); err != nil {
				t.Fatal(err)
			}
		case 2:
			kept[reader(t, s)] = visibleKeys(t, twin.chainDB)
		}
		want := visibleKeys(t, twin.chainDB)
		sameDisks(t, visibleKeys(t, s.chainDB), want)
		sameValues(t, s.chainDB, want)
		sameSpans(t, rnd, s.chainDB, want)
		w.compareHistory(t, s)
		w.compareIndexes(t, s)
		again := crashed(d)
		sameDisks(t, flushedKeys(t, openWithWriteBack(t, p, again, flushLimits{}).chainDB), want)
	}
	w.compare(t, s)
	for r, want := range kept {
		sameDisks(t, visibleKeysOf(t, r.withSnapshot), want)
		r.Close()
	}
}

// sameValues asks for each key alone, those included that are on disk and no more true.
func sameValues(t *testing.T, b *chainDB, want map[string]string) {
	t.Helper()
	keys := dump(t, b.kv)
	maps.Copy(keys, want)
	maps.DeleteFunc(keys, func(key, _ string) bool { return isWriteBackKey(key) })
	if err := b.viewLatest(func(s snapshot) error {
		for key := range keys {
			value, err := s.get([]byte(key))
			if err != nil {
				return err
			}
			if text, there := want[key]; string(value) != text || (value != nil) != there {
				t.Fatalf("key %q: got %x (%v), want %x (%v)", key, value, value != nil, text, there)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

func reader(t *testing.T, s testStore) *Reader {
	t.Helper()
	r, err := s.Reader()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// after lets so many writes pass; then there is no room.
func after(n int) func(int) error {
	return func(k int) error {
		if k > n {
			return errFull
		}
		return nil
	}
}

// growing is a chain of so many blocks in a store and in a twin that writes at once.
func growing(t *testing.T, s *Memory, blocks int) (*model, *Memory) {
	t.Helper()
	w, twin := newModel(s.params, 21), NewMemory(s.params)
	grow(t, w, blocks, s, twin)
	return w, twin
}

func grow(t *testing.T, w *model, blocks int, stores ...node.Store) {
	t.Helper()
	for range blocks {
		step := w.extend(w.grow(w.tip))
		for _, s := range stores {
			commit(t, s, step)
		}
	}
}

// The process crashes before each transaction of a flush while more blocks arrive, and before each
// transaction of the recovery. The next Open completes the work.
func TestOpenRecoversFromCrashDuringFlush(t *testing.T) {
	testenv.SkipIfShort(t)
	p, points := chaintest.Easy(), 0
	for first, done := 0, false; !done; first++ {
		s, d := openGated(t, 60, idle)
		w, twin := growing(t, s, 14)
		d.set(nil, after(first))
		done = s.flushAlongsideCommits() == nil
		grow(t, w, 6, s, twin) // they spend what may be on disk by now
		d.set(nil, nil)
		want := flushedKeys(t, twin.chainDB)
		sameDisks(t, visibleKeys(t, s.chainDB), want)
		points += crashAgain(t, p, d, want)
		older := crashedWithout(t, d, keyFlushTarget) // as the format before has it
		points += crashAgain(t, p, older, want)
	}
	t.Logf("%d crashes", points)
	if points < 100 {
		t.Error("too few: nothing was tried")
	}
}

// crashAgain opens what a crash left, which is cut short by a crash before each of its
// transactions, and opens what that leaves.
func crashAgain(t *testing.T, p *chain.Params, d *gatedDisk, want map[string]string) (points int) {
	t.Helper()
	for over := false; !over; points++ {
		once := crashed(d)
		once.set(nil, after(points))
		_, err := newChainDB(p, once, flushLimits{bytes: 1 << 40, blocks: 12})
		if over = err == nil; !over && !errors.Is(err, errFull) {
			t.Fatal(err)
		}
		twice := crashed(once)
		twice.set(nil, after(points/2))
		if _, err := newChainDB(p, twice, flushLimits{bytes: 1 << 40, blocks: 7}); err != nil && !errors.Is(err, errFull) {
			t.Fatal(err)
		}
		sameDisks(t, keysAfterCrash(t, p, twice), want)
	}
	return points
}

// Two branches from one fork, both stored, the first one the best chain. What follows
// from all of them is written.
func twoBranches(t *testing.T, d *gatedDisk, seed uint64) (w *model, s, twin *Memory, ends [2]*modelBlock) {
	t.Helper()
	p := chaintest.Easy()
	w, twin = newModel(p, seed), NewMemory(p)
	s = openWithWriteBack(t, p, d, idle)
	grow(t, w, 3, s, twin)
	ends = [2]*modelBlock{w.tip, w.tip}
	for range 8 {
		for i := range ends {
			ends[i] = w.grow(ends[i])
			if w.stones[ends[i].id()] == nil { // otherwise, both branches begin with it
				commitBoth(t, s, twin, w.aside(ends[i]))
			}
		}
	}
	commitBoth(t, s, twin, w.reorganise(ends[0])...)
	sameDisks(t, flushedKeys(t, s.chainDB), flushedKeys(t, twin.chainDB))
	return w, s, twin, ends
}

func up(s *modelBlock, n int) *modelBlock {
	for range n {
		s = s.parent
	}
	return s
}

// The process crashes while it flushes a reorganisation, after the tip has moved again.
func TestOpenRecoversFromCrashWhileFlushingReorg(t *testing.T) {
	if testing.Short() {
		t.Skip("tries every crash point")
	}
	points := 0
	for seed, elsewhere := range []func(from, to *modelBlock, move func(*modelBlock), grow func(int)){
		func(from, to *modelBlock, move func(*modelBlock), grow func(int)) { grow(2) },
		func(from, to *modelBlock, move func(*modelBlock), grow func(int)) { move(up(to, 5)); grow(2) },
		func(from, to *modelBlock, move func(*modelBlock), grow func(int)) { move(up(to, 1)); move(from) },
		func(from, to *modelBlock, move func(*modelBlock), grow func(int)) { move(from); grow(1); move(from) },
		func(from, to *modelBlock, move func(*modelBlock), grow func(int)) { move(up(from, 6)) },
	} {
		for first, done := 0, false; !done; first++ {
			d := newGated(60)
			w, s, twin, ends := twoBranches(t, d, uint64(seed))
			move := func(to *modelBlock) {
				commitBoth(t, s, twin, w.reorganise(to)...)
			}
			d.most.entries = 20
			move(ends[1])
			d.set(nil, after(first))
			done = s.flushAlongsideCommits() == nil
			elsewhere(ends[0], ends[1], move, func(n int) { grow(t, w, n, s, twin) })
			d.set(nil, nil)
			d.most.entries = 60
			want := visibleKeys(t, twin.chainDB)
			sameDisks(t, visibleKeys(t, s.chainDB), want)
			sameValues(t, s.chainDB, want)
			points += crashAgain(t, s.params, d, want)
			sameDisks(t, flushedKeys(t, s.chainDB), want)
			w.compare(t, s)
		}
	}
	t.Logf("%d crashes", points)
	if points < 500 {
		t.Error("too few: nothing was tried")
	}
}

// Disconnecting flushed blocks writes none of their keys. The next flush writes only the differences between
// the branches.
func TestReorganisationWritesOnlyDifferences(t *testing.T) {
	d := newGated(1 << 20)
	w, s, twin, ends := twoBranches(t, d, 5)
	before := flushedKeys(t, s.chainDB)
	log := &writeCounter{kvStore: d, keys: map[string]int{}}
	s.kv = log
	commitBoth(t, s, twin, w.reorganise(ends[1])...)
	for key := range dump(t, d) {
		if _, was := before[key]; !was && isDerived(key[0]) {
			t.Errorf("key %q is there at once", key)
		}
	}
	after := flushedKeys(t, s.chainDB)
	sameDisks(t, after, flushedKeys(t, twin.chainDB))
	for key, n := range log.keys {
		if was, there := before[key]; n > 1 || was == after[key] && there == has(after, key) {
			t.Errorf("key %q was written %d times, and is as it was", key, n)
		}
	}
	if len(log.keys) == 0 {
		t.Error("nothing was written")
	}
}

// While a flush waits for the disk, commits and queries continue until the cache is full.
func TestFlushDoesNotBlockCommitsOrQueries(t *testing.T) {
	s, d := openGated(t, 100, flushLimits{bytes: 1 << 40, blocks: 20})
	w, twin := growing(t, s, 9)
	gate := make(chan struct{})
	d.set(gate, nil)
	flushed := make(chan error, 1)
	go func() { flushed <- s.flushAlongsideCommits() }()
	<-d.waits
	grow(t, w, 10, s, twin)
	sameDisks(t, visibleKeys(t, s.chainDB), visibleKeys(t, twin.chainDB))
	w.compare(t, s)

	last, done := w.extend(w.grow(w.tip)), make(chan error, 1)
	commit(t, twin, last)
	go func() { done <- s.Commit(last) }()
	r := reader(t, s)
	defer r.Close()
	if _, err := r.Coins([]chain.OutPoint{{}}); err != nil {
		t.Error(err)
	}
	select {
	case err := <-done:
		t.Errorf("more is due than may be: %v", err)
	case gate <- struct{}{}:
	}
	close(gate)
	if err := errors.Join(<-flushed, <-done); err != nil {
		t.Fatal(err)
	}
	w.compare(t, s)
	sameDisks(t, flushedKeys(t, s.chainDB), flushedKeys(t, twin.chainDB))
}

// Without disk space for a flush, blocks are accepted until the cache is full. Then commits fail until space
// is available.
func TestCommitsContinueOnFullDiskUntilCacheIsFull(t *testing.T) {
	p := chaintest.Easy()
	s, d := openGated(t, 130, flushLimits{bytes: 1 << 40, blocks: 8})
	d.most.entries = 40
	d.set(nil, after(1))
	w, twin := newModel(p, 4), NewMemory(p)
	var step node.Step
	var err error
	for n := 0; err == nil; n++ {
		if n > 8 {
			t.Fatal("there is no bound")
		}
		step = w.extend(w.grow(w.tip))
		if err = s.Commit(step); err == nil {
			commit(t, twin, step)
		}
	}
	if full := (*FullError)(nil); !errors.As(err, &full) {
		t.Fatal(err)
	}
	sameDisks(t, visibleKeys(t, s.chainDB), visibleKeys(t, twin.chainDB))
	d.set(nil, nil)
	commitBoth(t, s, twin, step)
	w.compare(t, s)
	sameDisks(t, flushedKeys(t, s.chainDB), flushedKeys(t, twin.chainDB))
	d.set(nil, after(0))
	grow(t, w, 1, s, twin)
	if err := s.Close(); err != nil {
		t.Errorf("without room it is closed as a crash would: %v", err)
	}
	sameDisks(t, keysAfterCrash(t, p, d), flushedKeys(t, twin.chainDB))
}

// After a flush fails for another reason, the store accepts no more commits. The next Open determines the
// state on disk.
func TestFailedFlushStopsCommits(t *testing.T) {
	p := chaintest.Easy()
	s, d := openGated(t, 100, idle)
	w, twin := growing(t, s, 6)
	d.set(nil, func(int) error { return errPower })
	if err := s.flushAlongsideCommits(); !errors.Is(err, errPower) {
		t.Errorf("got %v", err)
	}
	d.set(nil, nil)
	want := visibleKeys(t, twin.chainDB)
	if err := s.Commit(w.extend(w.grow(w.tip))); !errors.Is(err, errPower) {
		t.Errorf("the next commit: %v", err)
	}
	sameDisks(t, visibleKeys(t, s.chainDB), want)
	sameDisks(t, keysAfterCrash(t, p, d), want)
	if err := s.Close(); err != nil {
		t.Errorf("the error is reported twice: %v", err)
	}
}

// If no commit follows a failed flush, the log and Close report the error.
func TestBackgroundFlushErrorIsLoggedAndReturnedByClose(t *testing.T) {
	s, d := openGated(t, 100, idle)
	var logged []string
	s.log = func(level slog.Level, text string) {
		if level >= slog.LevelError {
			logged = append(logged, text)
		}
	}
	growing(t, s, 6)
	d.set(nil, func(int) error { return errPower })
	_ = s.flushAlongsideCommits()
	if len(logged) != 1 || !strings.Contains(logged[0], errPower.Error()) {
		t.Errorf("logged: %q", logged)
	}
	if err := s.Close(); !errors.Is(err, errPower) {
		t.Errorf("closing: %v", err)
	}
}

func TestStatsReportUnflushedBlocksAndFlushes(t *testing.T) {
	s, d := openGated(t, 100, idle)
	growing(t, s, 6)
	if due := s.FlushStats(); due.Blocks != s.countUnflushedBlocks() || due.Blocks == 0 || due.Bytes != s.layers[0].weight {
		t.Errorf("%d blocks are unflushed, but the stats are %+v", s.countUnflushedBlocks(), due)
	}
	full := &FullError{}
	d.set(nil, func(int) error { return full })
	_ = s.flushAlongsideCommits()
	d.set(nil, nil)
	if due := s.FlushStats(); due.Failures != 1 || due.Blocks == 0 {
		t.Errorf("after a failed flush, the stats are %+v", due)
	}
	if err := s.Settle(); err != nil {
		t.Fatal(err)
	}
	if due := s.FlushStats(); due.Blocks != 0 || due.Bytes != 0 || due.Flushes != 1 || due.Took <= 0 {
		t.Errorf("after a flush, the stats are %+v", due)
	}
}

// Waiting goroutines are notified immediately if a flush or the database's own maintenance fails.
func TestBackgroundFailureNotifiesWaitingGoroutines(t *testing.T) {
	s, d := openGated(t, 100, idle)
	growing(t, s, 6)
	if err := s.Why(); err != nil {
		t.Errorf("nothing failed: %v", err)
	}
	d.set(nil, func(int) error { return errPower })
	_ = s.flushAlongsideCommits()
	<-s.Broken()
	if err := s.Why(); !errors.Is(err, errPower) {
		t.Errorf("got %v", err)
	}
	if err := s.Close(); err != nil {
		t.Errorf("the error is reported twice: %v", err)
	}
	b := openBadger(t, chaintest.Easy(), t.TempDir())
	b.kv.(*badgerKV).log.Errorf("while compacting: %v", errPower)
	<-b.Broken()
	if err := b.Why(); err == nil || !strings.Contains(err.Error(), errPower.Error()) {
		t.Errorf("got %v", err)
	}
}

// While a full layer is being written, the next one grows until it is full as well.
// Time is virtual, because after flushPause the flusher would take a layer that is not full.
func TestCacheGrowsDuringFlush(t *testing.T) { synctest.Test(t, checkCacheGrowsDuringFlush) }

func checkCacheGrowsDuringFlush(t *testing.T) {
	s, d := openGated(t, 100, flushLimits{bytes: 1 << 40, blocks: 20})
	s.flusher = startFlusher(s.chainDB)
	w := newModel(s.params, 4)
	gate := make(chan struct{})
	d.set(gate, nil)
	grow(t, w, 10, s) // a full layer
	<-d.waits
	for n := range 9 {
		grow(t, w, 1, s)
		if len(s.flusher.full) > 0 {
			t.Errorf("a layer of %d blocks is to be flushed at once", n+1)
		}
	}
	grow(t, w, 1, s)
	if len(s.flusher.full) == 0 {
		t.Error("a full layer is not to be flushed")
	}
	close(gate)
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// Writes that run concurrently with Close return.
func TestWritesConcurrentWithCloseDoNotHang(t *testing.T) {
	for range 50 {
		s, _ := openGated(t, 1000, idle)
		w := newModel(s.params, 5)
		var all sync.WaitGroup
		begun := make(chan struct{}, 64)
		until := func(write func() error) {
			all.Go(func() {
				for write() == nil {
					select {
					case begun <- struct{}{}:
					default:
					}
				}
			})
		}
		until(func() error { return s.Put("name", []byte{1}) })
		until(s.Settle)
		until(func() error { return s.Commit(w.extend(w.grow(w.tip))) })
		<-begun
		if err := s.Close(); err != nil {
			t.Error(err)
		}
		all.Wait()
	}
}

// After a failed commit, exactly the blocks that reached the disk are unflushed.
func TestFailedCommitCachesOnlyBlocksThatReachedDisk(t *testing.T) {
	p := chaintest.Easy()
	for fail := 2; fail < 5; fail++ {
		for _, after := range []bool{false, true} {
			d := &failingDisk{narrowDisk: newNarrow(130), fail: fail, after: after}
			s := openWithWriteBack(t, p, d, idle)
			w, twin := newModel(p, 6), NewMemory(p)
			var steps []node.Step
			for range 60 {
				steps = append(steps, w.extend(w.grow(w.tip)))
			}
			if err := s.Commit(steps...); !errors.Is(err, errPower) {
				t.Fatalf("write %d of the steps' own: %v", fail, err)
			}
			tip, err := s.Tip()
			if err != nil {
				t.Fatal(err)
			}
			done := steps[:tip.State.Height]
			if len(done) > 0 {
				commit(t, twin, done...)
			}
			sameDisks(t, visibleKeys(t, s.chainDB), visibleKeys(t, twin.chainDB))
			commitBoth(t, s, twin, steps[len(done):]...)
			sameDisks(t, flushedKeys(t, s.chainDB), flushedKeys(t, twin.chainDB))
		}
	}
}

// A reorganisation of unflushed blocks does not write the changes that it undoes. It may fail before or after
// any of its transactions.
func TestReorgOfUnflushedBlocksSkipsUndoneWrites(t *testing.T) {
	p := chaintest.Easy()
	prelude, steps := longReorganisation(p)
	states := keysAfterEachStep(t, p, prelude, steps)
	for fail, done := 1, false; !done; fail++ {
		for _, after := range []bool{false, true} {
			d := &failingDisk{narrowDisk: newNarrow(70), after: after}
			s := openWithWriteBack(t, p, d, idle)
			d.most.entries = 16
			commit(t, s, prelude...)
			old := reader(t, s)
			d.fail = d.writes + fail
			err := s.Commit(steps...)
			d.fail = 0
			if done = err == nil; !done && !errors.Is(err, errPower) {
				t.Fatal(err)
			}
			n := stepsDone(t, visibleKeys(t, s.chainDB), states)
			t.Logf("write %d fails (after: %v): %d of %d steps are there", fail, after, n, len(steps))
			if len(s.layers) > 0 && s.layers[0].frozen {
				t.Error("something was written")
			}
			again := &tree{}
			again.latest.Store(d.kvStore.(*tree).snapshot())
			sameDisks(t, flushedKeys(t, openWithWriteBack(t, p, again, flushLimits{}).chainDB), states[n])
			commit(t, s, steps[n:]...)
			sameDisks(t, flushedKeys(t, s.chainDB), states[len(steps)])
			sameDisks(t, visibleKeysOf(t, old.withSnapshot), states[0])
			old.Close()
		}
		if done && fail < 3 {
			t.Fatalf("only %d transactions: nothing was tried", fail-1)
		}
	}
}

// A coin that is created and spent between two flushes never reaches the disk.
func TestFlushWritesOnlyNetChanges(t *testing.T) {
	s, d := openGated(t, 1<<20, idle)
	_, twin := growing(t, s, 30)
	before := dump(t, d)
	log := &writeCounter{kvStore: d, keys: map[string]int{}}
	s.kv = log
	want := flushedKeys(t, twin.chainDB)
	if err := s.Settle(); err != nil {
		t.Fatal(err)
	}
	sameDisks(t, dump(t, d), want)
	for key, n := range log.keys {
		_, was := before[key]
		if _, is := want[key]; n > 1 || !was && !is {
			t.Errorf("key %q was written %d times, was there: %v, is there: %v", key, n, was, is)
		}
	}
	if log.unsorted > 0 {
		t.Errorf("%d keys came before their neighbours", log.unsorted)
	}
}

// writeCounter counts what is written, and how often a key is below the one before it in a
// transaction.
type writeCounter struct {
	kvStore
	keys     map[string]int
	unsorted int
}

func (c *writeCounter) write(b *batch) error {
	last := ""
	for _, p := range b.run {
		c.keys[string(p.key)]++
		if key := string(p.key); p.key[0] != kindOwned && key < last {
			c.unsorted++
		} else {
			last = key
		}
	}
	return c.kvStore.write(b)
}

// Unflushed data uses about as much memory as estimated.
func TestCacheMemoryEstimateIsCloseToActualUsage(t *testing.T) {
	before, l := heap(), newDirtyLayer(chain.Hash{})
	for h := range uint64(40) {
		txs, coins := manyTxs(90_000)
		for i, tx := range txs {
			coin := coins[tx.Inputs[0].Prev]
			coin.Tx = number('h', int(h)<<10|i)
			tx.Inputs = spending(coins, coin)
		}
		s := unsigned(t, chain.Regtest(), txs, coins)
		l.addMove(move{block: unflushedBlock{id: number('b', int(h)), height: h + 1, filter: newBlockFilter(s.body)}, diff: s.diff, fresh: true})
	}
	taken := heap() - before
	t.Logf("%d coins: counted %d bytes, taken %d", l.coins.count, l.weight, taken)
	if l.weight < taken*2/3 || l.weight > taken*3/2 {
		t.Errorf("%d bytes are counted, and %d taken", l.weight, taken)
	}
	runtime.KeepAlive(l)
}

// heap is how many bytes are in use.
func heap() int64 {
	runtime.GC()
	runtime.GC() // frees what the first one found
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// A folder in an old format is opened as it is, and then has the current format.
func TestOpenUpgradesOldFormat(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	s := openWith(t, Config{Dir: dir, Params: p, Cache: -1})
	w := lived(t, s, p)
	want := flushedKeys(t, s.chainDB)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	rewrite(t, dir, 1, p)
	s = openBadger(t, p, dir)
	sameDisks(t, dump(t, s.kv), want)
	w.compare(t, s)
	grow(t, w, 3, s)
	w.compare(t, s)
	if m, err := mark(Config{Dir: dir, Params: p}); err != nil || m.Format != format {
		t.Errorf("the folder says %+v, %v", m, err)
	}
}

// If a process exits with unflushed blocks, the next Open derives the missing data and reports it. This
// includes blocks left unflushed in the previous format.
func TestOpenReplaysUnflushedBlocks(t *testing.T) {
	for _, f := range []int{2, format} {
		t.Run(fmt.Sprint("format ", f), func(t *testing.T) { rollForward(t, f) })
	}
}

func rollForward(t *testing.T, f int) {
	p, dir := chaintest.Easy(), t.TempDir()
	s := openBadger(t, p, dir)
	s.flusher.stop()
	s.flusher = nil
	w, twin := newModel(p, 9), NewMemory(p)
	grow(t, w, 40, s, twin)
	s.failure = errPower // so that it is closed as it is
	if err := s.Close(); !errors.Is(err, errPower) {
		t.Fatal(err)
	}
	rewrite(t, dir, f, p)
	var said []string
	again := openWith(t, Config{Dir: dir, Params: p, Cache: -1, Log: func(l slog.Level, text string) {
		if l == slog.LevelInfo {
			said = append(said, text)
		}
	}})
	sameDisks(t, dump(t, again.kv), flushedKeys(t, twin.chainDB))
	w.compare(t, again)
	if len(said) != 2 || !strings.Contains(said[0], "40 blocks") {
		t.Errorf("said %q", said)
	}
}

// A tip that is disconnected and reconnected before a crash leaves nothing to derive and no marker, even when
// it is disconnected again.
func TestCrashAfterReconnectingTipNeedsNoReplay(t *testing.T) {
	s, d := openGated(t, 1<<20, idle)
	w, twin := growing(t, s, 5)
	if err := s.Settle(); err != nil {
		t.Fatal(err)
	}
	tip := w.tip
	commitBoth(t, s, twin, w.reorganise(tip.parent)...)
	commitBoth(t, s, twin, w.reorganise(tip)...)
	sound := func(left *gatedDisk) {
		t.Helper()
		again := openWithWriteBack(t, s.params, left, idle)
		wantSound(t, again.chainDB)
		sameDisks(t, dump(t, left), flushedKeys(t, twin.chainDB))
	}
	d.set(nil, after(1)) // where the flush leads is written, and no more
	left := crashed(d)
	sound(left)
	if err := s.flushAlongsideCommits(); !errors.Is(err, errFull) {
		t.Fatalf("got %v", err)
	}
	sound(crashed(d))
	sound(crashedWithout(t, d, keyFlushed)) // as where a flush ended between the two moves

	again := openWithWriteBack(t, s.params, left, idle)
	z := w.grow(tip.parent)
	for w.stones[z.id()] != nil {
		z = w.grow(tip.parent)
	}
	steps := []node.Step{w.aside(z), w.condemn(z), w.extend(w.grow(tip))}
	commitBoth(t, again, twin, steps...) // at once: it condemns what it brings
	commitBoth(t, again, twin, w.reorganise(tip)...)
	sameDisks(t, keysAfterCrash(t, s.params, left), flushedKeys(t, twin.chainDB))
}

// A block can be disconnected and marked invalid at once, however much of it was flushed.
func TestBlockCanBeDisconnectedAndInvalidatedInOneCommit(t *testing.T) {
	s, d := openGated(t, 1<<20, idle)
	w, twin := growing(t, s, 5)
	if err := s.Settle(); err != nil {
		t.Fatal(err)
	}
	bad := w.tip
	steps := append(w.reorganise(bad.parent), w.condemn(bad))
	commitBoth(t, s, twin, steps...)
	w.compare(t, s)
	sameDisks(t, keysAfterCrash(t, s.params, d), flushedKeys(t, twin.chainDB))
}

// unreadableDisk is a disk of which nothing can be read any more.
type unreadableDisk struct{ kvStore }

func (unreadableDisk) hold() (snapshot, func()) { return unreadable{&treeSnapshot{}}, func() {} }

type unreadable struct{ snapshot }

func (unreadable) get([]byte) ([]byte, error) { return nil, errPower }

// Unreadable data fails the store in the same way as a failed flush.
func TestReadErrorPutsStoreInFailedState(t *testing.T) {
	s, _ := openGated(t, 100, idle)
	growing(t, s, 3)
	s.kv = unreadableDisk{s.kv}
	if err := s.Put("name", []byte{1}); !errors.Is(err, errPower) {
		t.Fatalf("got %v", err)
	}
	select {
	case <-s.Broken():
	default:
		t.Fatal("nobody hears of it")
	}
	if err := s.Why(); !errors.Is(err, errPower) {
		t.Errorf("got %v", err)
	}
}
