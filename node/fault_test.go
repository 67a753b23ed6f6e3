package node_test

import (
	"errors"
	"fmt"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
	"cairn/test/testenv"
)

// failureMode is what a failed call of the store has done.
type failureMode int

const (
	notDone  failureMode = iota
	butDone              // everything was stored, although the call returned an error
	halfDone             // half of the steps of a commit were stored
)

// faultyStore is a store whose calls fail at given positions.
type faultyStore struct {
	disk
	calls int
	fails map[int]failureMode
	hit   map[string]int // number of failed calls by method
	quiet bool           // the test is reading: calls neither fail nor count
}

// call counts a call, and reports whether it fails.
func (f *faultyStore) call(name string) (m failureMode, fails bool) {
	if f.quiet {
		return 0, false
	}
	f.calls++
	if m, fails = f.fails[f.calls]; fails {
		delete(f.fails, f.calls)
		f.hit[fmt.Sprintf("%s %d", name, m)]++
	}
	return m, fails
}

func newFaultyStore(p *chain.Params) *faultyStore {
	f := &faultyStore{disk: disk{Memory: store.NewMemory(p)}, fails: map[int]failureMode{}, hit: map[string]int{}}
	f.readFails = func(method string) bool {
		_, fails := f.call(method)
		return fails
	}
	f.commitFails = func(steps int) (int, bool) {
		m, fails := f.call("Commit")
		return [...]int{notDone: 0, butDone: steps, halfDone: steps / 2}[m], fails
	}
	return f
}

// faultTest is a node on a faultyStore, with a tree of test blocks.
type faultTest struct {
	rapid.TB
	*graph
	disk *faultyStore
	n    *node.Node
	now  chain.Time
	all  []string // names of all blocks, parents first
}

func newOrdeal(t rapid.TB) *faultTest {
	p := chaintest.Easy()
	return &faultTest{TB: t, graph: draw(p), now: startTime(p), disk: newFaultyStore(p)}
}

// Each store call of a test run fails once, in each way. The node must return the
// error immediately and mark no valid block as invalid. After a restart, it must
// follow the heaviest valid branch, with the same coins as a replay of the chain.
func TestNodeRecoversFromFailureOfEachStoreCall(t *testing.T) {
	testenv.SkipIfShort(t)
	hit := map[string]int{}
	for m := notDone; m <= halfDone; m++ {
		for nth := 1; ; nth++ {
			o := newOrdeal(t)
			o.disk.fails[nth], o.disk.hit = m, hit
			o.sendTree()
			if len(o.disk.fails) > 0 { // the run has fewer calls
				break
			}
		}
	}
	for _, name := range []string{"Tip 0", "Entry 0", "Recent 0", "Body 0", "Diff 0", "Coins 0", "Commit 0", "Commit 1", "Commit 2"} {
		if hit[name] == 0 {
			t.Errorf("no call of %s failed: the run is too short", name)
		}
	}
	t.Logf("calls that failed, and their meaning: %v", hit)
}

// sendTree sends the node a tree with a reorg, an invalid branch, and blocks that arrive before their parents.
func (f *faultTest) sendTree() {
	f.grow("0", numbered("a", 1, 5)...)
	f.grow("a2", numbered("b", 3, 6)...)
	f.Greedy("a5", "x6")
	f.all = append(f.all, "x6")
	f.grow("x6", "x7")
	f.start()
	for _, name := range []string{"a1", "a2", "a3", "b3", "a4", "a5", "b5", "x7", "x6", "b4", "b6"} {
		f.give(name)
		f.replay()
	}
	f.finish()
}

// TestNodeRecoversFromStoreFailuresInRandomBlockTrees does the same with random trees and several failures.
func TestNodeRecoversFromStoreFailuresInRandomBlockTrees(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		o := newOrdeal(r)
		for range rapid.IntRange(1, 4).Draw(r, "faults") {
			o.disk.fails[rapid.IntRange(1, 120).Draw(r, "call")] = failureMode(rapid.IntRange(0, int(halfDone)).Draw(r, "meaning"))
		}
		o.plant(r)
		o.start()
		for _, name := range rapid.Permutation(o.all).Draw(r, "order") {
			o.give(name)
			o.replay()
		}
		o.finish()
	})
}

// finish sends all blocks again, because failures may have lost
// some, until no call fails any more. Then it checks the result.
func (f *faultTest) finish() {
	for before := -1; before != len(f.disk.fails); {
		before = len(f.disk.fails)
		for _, name := range f.all {
			f.give(name)
		}
	}
	f.replay()
	f.judge()
}

// plant creates a random tree with some invalid blocks.
func (f *faultTest) plant(r *rapid.T) {
	places := []string{"0"}
	for i := range rapid.IntRange(4, 14).Draw(r, "blocks") {
		parent := places[max(0, len(places)-1-rapid.IntRange(0, 4).Draw(r, "back"))]
		name := "b" + strconv.Itoa(i)
		if rapid.IntRange(0, 9).Draw(r, "greedy") == 0 {
			f.Greedy(parent, name)
			f.all = append(f.all, name)
		} else {
			f.grow(parent, name)
		}
		places = append(places, name)
	}
}

// grow adds consecutive blocks to parent. Each spends the genesis coin for its height, so that no branch spends a coin
// twice.
func (f *faultTest) grow(parent string, names ...string) {
	for _, name := range names {
		h := f.states[parent].Height + 1
		plan := chaintest.Plan{Name: name, Pay: chaintest.Address(9)}
		if i := int(h - f.p.Maturity); h >= f.p.Maturity && i < 10 {
			plan.Txs = []*chain.Tx{chaintest.Pay(f.p, chaintest.Funds(f.p, i), chaintest.Key(i), 1000)}
		}
		f.Block(parent, plan)
		f.all, parent = append(f.all, name), name
	}
}

// start starts the node, again and again until no store call fails.
func (f *faultTest) start() {
	for {
		n, err := node.New(f.now, node.Config{Params: f.p, Store: f.disk, Peer: "me", Agent: "ordeal"})
		if err == nil {
			f.n = n
			return
		}
		f.must(err)
	}
}

// must fails the test if err is not the error of the store.
func (f *faultTest) must(err error) {
	if !errors.Is(err, errDisk) {
		f.Fatalf("the store failed, but the node returns %v", err)
	}
}

// give sends the node a block. If the store fails, it restarts the node, as a driver would.
func (f *faultTest) give(name string) {
	before := len(f.disk.fails)
	_, err := f.n.Block(f.now, "peer", f.blocks[name])
	failed := len(f.disk.fails) < before
	if err != nil {
		f.must(err)
		f.start()
	} else if failed {
		f.Fatalf("the store failed while the node accepted %s, but there was no error", name)
	}
}

// replay compares the node with a replay of the stored chain.
func (f *faultTest) replay() {
	f.disk.quiet = true
	defer func() { f.disk.quiet = false }()
	checkNode(f.TB, f.n, f.disk.Memory)
}

// judge compares the tip with a brute-force fork choice, and checks that no valid block is marked as invalid.
func (f *faultTest) judge() {
	f.disk.quiet = true
	most := uint64(0)
	for _, name := range f.all {
		id := f.blocks[name].ID()
		if !f.branchHas(id, func(id chain.Hash) bool { return f.wrong[id] }) {
			most = max(most, f.states[name].Height)
			if e, ok := f.n.Entry(id); ok && e.Status == node.Condemned {
				f.Fatalf("%s is valid but marked as invalid", name)
			}
		}
	}
	if got := f.n.Best().Height; got != most {
		f.Fatalf("the tip %s is at height %d, the best valid branch reaches %d", f.name(f.n.Best().ID), got, most)
	}
}

func TestFailedReadOfQueryIsReturnedByErrAndTick(t *testing.T) {
	for name, query := range map[string]func(n *node.Node, old chain.Hash){
		"Entry":        func(n *node.Node, old chain.Hash) { n.Entry(old) },
		"Header":       func(n *node.Node, old chain.Hash) { n.Header(old) },
		"Invalid":      func(n *node.Node, old chain.Hash) { n.Invalid(old) },
		"FirstInvalid": func(n *node.Node, old chain.Hash) { n.FirstInvalid(old) },
		"Allowed":      func(n *node.Node, old chain.Hash) { n.Allowed(old) },
		"CanWeigh":     func(n *node.Node, old chain.Hash) { n.CanWeigh(old) },
		"Ancestor":     func(n *node.Node, old chain.Hash) { n.Ancestor(old, 0) },
		"At":           func(n *node.Node, _ chain.Hash) { n.At(1) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newHarness(t, chaintest.Easy())
			s.extend("0", numbered("a", 1, 8)...)
			s.cfg.Window = 2 // a1 is then only in the store
			s.start()
			query(s.n, s.states["a1"].ID)
			if err := s.n.Err(); err != nil {
				t.Fatal(err)
			}

			s.disk.failReads("Entry", "At")
			query(s.n, s.states["a1"].ID)
			s.disk.failReads()
			if err := s.n.Err(); !errors.Is(err, errDisk) {
				t.Errorf("Err returns %v", err)
			}
			if _, err := s.n.Tick(s.now); !errors.Is(err, errDisk) {
				t.Errorf("Tick returns %v", err)
			}
		})
	}
}
