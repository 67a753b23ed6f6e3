//go:build linux && amd64

package crash_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

// This test flips a bit in each kind of file, and then uses the store in random order. That must not enlarge the
// damage, and db verify must fail if the node does.
func TestVerifyAndReindexAfterUseOfDamagedStore(t *testing.T) {
	testenv.SkipIfShort(t)
	stopped, killed := storesDueForCompaction(t)
	rounds := 1
	if *faultsFlag == 0 {
		rounds = 5
	}
	files := []string{
		"chain/000002.sst", "chain/000004.sst", "chain/000001.vlog", "chain/000002.vlog", "chain/000005.vlog", "chain/00001.mem",
		"chain/MANIFEST", "chain/KEYREGISTRY", "chain/DISCARD", "store.json",
	}
	for i, file := range slices.Repeat(files, rounds) {
		for j, size := range []string{"small", "large"} {
			t.Run(fmt.Sprintf("%s %s seed %d", filepath.Base(file), size, *seedFlag), func(t *testing.T) {
				rnd := rand.New(rand.NewPCG(*seedFlag, uint64(2*i+j)))
				base := stopped
				if filepath.Ext(file) == ".mem" || rnd.IntN(2) == 0 {
					base = killed
				}
				d := &damagedNode{Node: testpeer.New(t, copyOf(t, base), "regtest"), t: t, rnd: rnd, isLarge: size == "large"}
				d.flipBit(file)
				d.useAndRepair()
			})
		}
	}
}

// startRecord is a named value that every start reads. The node ignores the unknown blocks in it.
const startRecord = "daemon/ruled-out"

// storesDueForCompaction returns a store after five runs, and the same one with its last run killed. The first value
// log contains only startRecord. Each further one begins with a value that no block needs, followed by a large block.
func storesDueForCompaction(t *testing.T) (stopped, killed string) {
	p, stopped := chain.Regtest(), filepath.Join(t.TempDir(), "live")
	l, large := chaintest.Open(p), bytes.Repeat([]byte{1}, 256<<10)
	outs := slices.Repeat([]chain.Output{{Value: 1000, To: chaintest.Address(3)}}, 2000)
	for run := range 5 {
		s, err := store.Open(store.Config{Dir: stopped, Params: p, PauseCompactors: neverResume})
		succeed(t, err)
		name, plan := startRecord, chaintest.Plan{}
		if run > 0 {
			name = fmt.Sprint("test/", run)
			plan.Txs = []*chain.Tx{chaintest.Pay(p, chaintest.Funds(p, run), chaintest.Key(run), testpeer.Fee, outs...)}
		}
		b, err := daemon.NewImportBuilder(0, p, s, chain.Hash{})
		succeed(t, err, s.Put(name, large), b.Add(l.Add(plan)))
		for _, block := range l.Grow(200, "", chaintest.Address(3)) {
			succeed(t, b.Add(block))
		}
		succeed(t, b.Flush(), s.Settle())
		if run == 4 {
			succeed(t, s.Put("test/5", large[:64<<10])) // a truncation at the block would delete it
			// Damage in the last two writes before a kill looks like a torn write, so these contain nothing.
			succeed(t, s.Put("test/none", nil), s.Put("test/none", nil))
			killed = copyOf(t, stopped)
		}
		succeed(t, s.Close())
	}
	return stopped, killed
}

// neverResume leaves a database without compactors, so that its last Close cannot compact it.
func neverResume(*badger.DB) (resume func()) { return func() {} }

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// A damagedNode is a node with a flipped bit in its store.
type damagedNode struct {
	*testproc.Node
	t       *testing.T
	rnd     *rand.Rand
	isLarge bool // whether the tables seem too large to be verified at each start

	hasFailed   bool // whether the node has stopped without a signal
	seemedSound bool // whether db verify has found no fault
}

func (d *damagedNode) flipBit(file string) {
	path := filepath.Join(d.Dir, file)
	size, err := used(path)
	succeed(d.t, err)
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	succeed(d.t, err)
	defer f.Close()
	at, b := d.rnd.Int64N(max(size, 16)), []byte{0} // DISCARD may contain only zeros
	_, err = f.ReadAt(b, at)
	succeed(d.t, err)
	b[0] ^= 1 << d.rnd.IntN(8)
	_, err = f.WriteAt(b, at)
	succeed(d.t, err)
}

func (d *damagedNode) useAndRepair() {
	atOnce := recovered(d.t, copyOf(d.t, d.Dir))
	uses := []func(){d.start, d.verify, d.export, d.compact}
	padding := filepath.Join(d.Dir, "chain", "000900.sst") // each open deletes it
	for _, i := range d.rnd.Perm(len(uses)) {
		if d.isLarge {
			succeed(d.t, os.WriteFile(padding, nil, 0o600), os.Truncate(padding, 257<<20))
		}
		uses[i]()
		succeed(d.t, os.RemoveAll(padding))
	}
	if d.hasFailed && d.seemedSound {
		d.t.Error("the node has stopped, but db verify has found no fault")
	}
	later := recovered(d.t, d.Dir)
	if later != atOnce {
		d.t.Errorf("db reindex recovers %+v, but would have recovered %+v at once", later, atOnce)
	}
	if later.Tip != "" {
		d.Run("db", "verify")
	}
	d.t.Logf("the node failed: %v; recovered %+v", d.hasFailed, later)
}

func (d *damagedNode) start() { d.runUntil("answers", func() bool { return true }) }

func (d *damagedNode) compact() {
	d.runUntil("compacts", func() bool {
		_, err := os.Stat(filepath.Join(d.Dir, "chain", "000002.sst"))
		return err != nil
	})
}

// runUntil runs the node until it fails, or until it answers and a condition holds. It then stops or kills it.
func (d *damagedNode) runUntil(what string, holds func() bool) {
	signal := []os.Signal{syscall.SIGTERM, syscall.SIGKILL}[d.rnd.IntN(2)]
	d.Launch(d.NodeCommand())
	testproc.Until(d.t, "the node fails or "+what, func() bool {
		return !d.Process.Running() || (d.Call("uptime", nil) == nil && holds())
	})
	_ = d.Process.Cmd.Process.Signal(signal) // it can fail at any moment
	if d.Process.Wait() > 0 {
		d.hasFailed = true
		d.t.Log(lastLogLine(testfile.Text(d.t, d.LogFile)))
	}
}

func (d *damagedNode) verify() {
	r := testproc.Try(d.t, d.Command("db", "verify"))
	d.seemedSound = r.Code == 0
	if r.Code == 1 && !strings.Contains(r.Out+r.Err, "cairn db reindex") {
		d.t.Errorf("db verify names no repair: %s%s", r.Out, r.Err)
	}
}

func (d *damagedNode) export() {
	r := testproc.Try(d.t, d.Command("db", "export", d.Dir+".cairn", "--json"))
	if r.Code != 0 {
		return
	}
	if x := testproc.Decode[recovery](d.t, r.Out); x.Blocks != x.Height {
		d.t.Errorf("the backup is incomplete: %s", r.Out)
	}
}

// A recovery is the result of db reindex. It is empty if the command refuses the folder.
type recovery struct {
	Blocks, Lost, Height int // Lost counts the readable blocks that lack an ancestor
	Tip                  string
	values               int
}

func recovered(t *testing.T, dir string) (x recovery) {
	r := testproc.Try(t, testpeer.New(t, dir, "regtest").Command("db", "reindex", "--json"))
	if r.Code != 0 {
		if _, err := store.Open(store.Config{Dir: dir, Params: chain.Regtest()}); !namesOtherStore(err) {
			t.Fatalf("db reindex: %s", r.Err)
		}
		return x
	}
	x = testproc.Decode[recovery](t, r.Out)
	s := openStore(t, chain.Regtest(), dir)
	for _, name := range []string{startRecord, "test/1", "test/2", "test/3", "test/4", "test/5"} {
		if _, ok, _ := s.Get(name); ok {
			x.values++
		}
	}
	succeed(t, s.Close())
	return x
}

// namesOtherStore reports whether the mark file, which has no checksum, names another network or format.
func namesOtherStore(err error) bool {
	return errors.As(err, new(*store.GenesisError)) || errors.As(err, new(*store.FormatError))
}
