package store

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

var errPower = errors.New("power went")

// failingDisk fails one write: before it is done, or after.
type failingDisk struct {
	*narrowDisk
	writes int
	fail   int // the number of the write, from 1
	after  bool
}

func (d *failingDisk) write(b *batch) error {
	d.writes++
	fails := d.writes == d.fail
	if fails && !d.after {
		return errPower
	}
	err := d.narrowDisk.write(b)
	if fails && err == nil {
		err = errPower
	}
	return err
}

// A reorganisation that needs several database transactions is interrupted before and after each of them. The
// store must then hold the result of a prefix of the steps: exactly those in the transactions before the
// failure.
func TestInterruptedReorgLeavesPrefixOfItsSteps(t *testing.T) {
	p := chaintest.Easy()
	prelude, steps := longReorganisation(p)
	states := keysAfterEachStep(t, p, prelude, steps)
	for fail, done := 1, false; !done; fail++ {
		left := 0
		for _, after := range []bool{false, true} {
			d := &failingDisk{narrowDisk: newNarrow(150), after: after}
			b := openWithWriteBack(t, p, d, flushLimits{})
			commit(t, b, prelude...)
			d.fail = d.writes + fail
			err := b.Commit(steps...)
			if err == nil {
				done = true
				sameDisks(t, dump(t, d), states[len(steps)])
				continue
			}
			if !errors.Is(err, errPower) {
				t.Fatal(err)
			}
			n := stepsDone(t, dump(t, d), states)
			t.Logf("write %d fails (after: %v): %d of %d steps are there", fail, after, n, len(steps))
			if !after {
				left = n
			} else if n <= left {
				t.Errorf("write %d was made and holds no step", fail)
			}
			if fail == 1 && !after && n != 0 {
				t.Error("steps are there before the first write")
			}
			commit(t, b, steps[n:]...) // and life goes on
			sameDisks(t, dump(t, d), states[len(steps)])
		}
		if done && fail < 4 {
			t.Fatalf("only %d transactions: nothing was tried", fail-1)
		}
	}
}

// longReorganisation is a chain of 12 blocks, and steps that lead to another of
// 14 from the same genesis.
func longReorganisation(p *chain.Params) (prelude, steps []node.Step) {
	w := newModel(p, 3)
	genesis := w.tip
	for range 12 {
		prelude = append(prelude, w.extend(w.grow(w.tip)))
	}
	side := genesis
	for range 14 {
		side = w.grow(side)
		prelude = append(prelude, w.aside(side))
	}
	return prelude, w.reorganise(side)
}

// keysAfterEachStep returns the keys of a store after the prelude, and after each further step.
func keysAfterEachStep(t *testing.T, p *chain.Params, prelude, steps []node.Step) []map[string]string {
	t.Helper()
	alone := NewMemory(p)
	commit(t, alone, prelude...)
	states := []map[string]string{dump(t, alone.kv)}
	for _, s := range steps {
		commit(t, alone, s)
		states = append(states, dump(t, alone.kv))
	}
	return states
}

func stepsDone(t *testing.T, left map[string]string, states []map[string]string) int {
	t.Helper()
	for i, s := range states {
		if maps.Equal(left, s) {
			return i
		}
	}
	t.Fatal("what is left is the state after no step")
	return 0
}

// If the last of many steps is faulty, none is written, although they would need separate transactions.
func TestCommitWithInvalidLastStepWritesNothing(t *testing.T) {
	p := chaintest.Easy()
	d := newNarrow(150)
	b := openWithWriteBack(t, p, d, flushLimits{})
	prelude, steps := longReorganisation(p)
	commit(t, b, prelude...)
	before := dump(t, d)
	if err := b.Commit(append(steps, steps[0])...); !errors.Is(err, ErrLogic) {
		t.Errorf("got %v, want %v", err, ErrLogic)
	}
	sameDisks(t, dump(t, d), before)
}

// load rebuilds a model from the store, connecting every body again.
func load(t testing.TB, p *chain.Params, s testStore, seed uint64) *model {
	w := newModel(p, seed)
	entries, err := s.Recent(1 << 30)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.State.Height == 0 {
			continue
		}
		body, err := s.Body(e.State.ID)
		if err != nil {
			t.Fatalf("body of %v: %v", e.State.ID, err)
		}
		checked := chaintest.Check(p, body.Block())
		stone, err := w.connect(w.stones[e.Header.Prev], checked)
		if err != nil {
			t.Fatalf("stored block %v: %v", e.State.ID, err)
		}
		w.keep(stone)
		w.txs = append(w.txs, checked.Txs()...)
	}
	tip, err := s.Tip()
	if err != nil {
		t.Fatal(err)
	}
	w.tip = w.stones[tip.State.ID]
	return w
}

// live extends the stored chain until the process is killed, and prints each commit before and after it. It stops
// after 40 commits, so that the size of the database does not depend on how late the signal arrives.
func live(s *Badger, p *chain.Params, task string) error {
	seed, err := strconv.ParseUint(task, 10, 64)
	if err != nil {
		return err
	}
	w := load(panicking{}, p, s, seed)
	for range 40 {
		var steps []node.Step
		for range 1 + w.rnd.IntN(3) {
			steps = append(steps, w.liveOn()...)
		}
		fmt.Println("try", w.tip.id(), len(w.order))
		if err := s.Commit(steps...); err != nil {
			return err
		}
		fmt.Println("done", w.tip.id(), len(w.order))
	}
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

// liveOn acts, but condemns nothing: load does not know what was condemned.
func (m *model) liveOn() []node.Step {
	if m.rnd.IntN(4) == 0 {
		if s := m.some(true); s != nil {
			return m.reorganise(s)
		}
	}
	parent := m.tip
	if m.rnd.IntN(3) == 0 {
		parent = m.order[max(0, len(m.order)-5)]
	}
	s := m.grow(parent)
	switch {
	case m.stones[s.id()] != nil:
		return nil
	case parent == m.tip:
		return []node.Step{m.extend(s)}
	}
	return []node.Step{m.aside(s)}
}

// panicking stands in for a test in a process that runs none.
type panicking struct{ testing.TB }

func (panicking) Fatal(args ...any)                 { panic(fmt.Sprint(args...)) }
func (panicking) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
func (panicking) Helper()                           {}

// A process is killed repeatedly while it commits. Acknowledged commits survive, the pending one is atomic,
// and all indexes match the stored bodies.
func TestKilledProcessLosesNoCommit(t *testing.T) {
	testenv.SkipIfShort(t)
	p, dir := chaintest.Easy(), t.TempDir()
	rnd := rand.New(rand.NewPCG(5, 5))
	for round := range 5 {
		c, lines := spawn(t, strconv.Itoa(round), dir)
		done, try := listen(lines, 3+round%2+2*rnd.IntN(30), func() { kill(t, c) })
		_ = c.Wait() // says that it was killed
		if done == "" {
			t.Fatal("the process was killed before it did anything")
		}
		s := openBadger(t, p, dir)
		w := load(t, p, s, 0)
		now := fmt.Sprint(w.tip.id(), " ", len(w.order))
		t.Logf("round %d: said %s, was at %s, is %s", round, done, try, now)
		if now != done && now != try {
			t.Errorf("round %d: neither what was done nor what was tried", round)
		}
		w.compare(t, s)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// killedFolder returns the folder of a process that was killed after twenty to forty commits.
func killedFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	c, lines := spawn(t, "7", dir)
	listen(lines, 41, func() { kill(t, c) })
	_ = c.Wait() // says that it was killed
	return dir
}

// listen hears n words, so that some rounds end within a commit and some between
// two; it calls stop, hears what else was said until then, and gives the last
// words.
func listen(lines *bufio.Scanner, n int, stop func()) (done, try string) {
	hear := func() bool {
		if !lines.Scan() {
			return false
		}
		n--
		word, rest, _ := strings.Cut(lines.Text(), " ")
		if word == "done" {
			done = rest
		} else {
			try = rest
		}
		return true
	}
	for n > 0 && hear() {
	}
	stop()
	for hear() {
	}
	return done, try
}

// Readers query the store during commits. Each result comes from a single snapshot.
func TestReadersSeeConsistentSnapshots(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, open := range map[string]func(*chain.Params) testStore{
		"memory": func(p *chain.Params) testStore { return NewMemory(p) },
		"badger": func(p *chain.Params) testStore { return openBadger(t, p, t.TempDir()) },
		"badger, restless": func(p *chain.Params) testStore {
			return openWith(t, Config{Dir: t.TempDir(), Params: p, Cache: 1})
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := chaintest.Easy()
			s, w := open(p), newModel(p, 11)
			over := make(chan struct{})
			var wg sync.WaitGroup
			for range 4 {
				wg.Go(func() { watch(t, p, s, over) })
			}
			for range 40 {
				if err := s.Commit(w.act()...); err != nil {
					t.Error(err)
				}
			}
			close(over)
			wg.Wait()
			w.compare(t, s)
		})
	}
}

// watch asks until the writer is through, and once more.
func watch(t *testing.T, p *chain.Params, s testStore, over <-chan struct{}) {
	for last := false; !last; {
		select {
		case <-over:
			last = true
		default:
		}
		info, err := s.SetInfo(context.Background())
		if err != nil {
			t.Error(err)
			return
		}
		if want := supply(p, info.Tip.Height); info.Total != want {
			t.Errorf("%v in all at height %d, want %v", info.Total, info.Tip.Height, want)
		}
		tip, err := s.Tip()
		if err != nil {
			t.Error(err)
		}
		if _, err := s.Body(tip.State.ID); err != nil {
			t.Errorf("body of the tip: %v", err)
		}
		if _, err := s.History(chaintest.Address(1), node.Newest, 5); err != nil {
			t.Error(err)
		}
	}
}

// supply is what all coins sum up to at a height, if every miner took all.
func supply(p *chain.Params, height uint64) (sum chain.Amount) {
	for _, c := range p.GenesisCoins().Created {
		sum += c.Value
	}
	for h := range height {
		sum += p.Subsidy(h + 1)
	}
	return sum
}

func TestUTXOSetInfoStopsOnContextCancel(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := NewMemory(chaintest.Easy()).SetInfo(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
