package store

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/internal/dirlock"
	"cairn/node"
	"cairn/test/testenv"
)

// copyBlocks puts at most so many blocks into the new database, as the caller of a Rebuild does.
func copyBlocks(t *testing.T, r *Rebuild, most int) {
	t.Helper()
	p, s := r.cfg.Params, r.Store()
	for raw, err := range r.Blocks() {
		if err != nil {
			t.Fatal(err)
		}
		if most--; most < 0 {
			return
		}
		b, err := chain.DecodeTrusted(raw.ID, raw.Bytes)
		if err != nil {
			continue // as one that fails its checks
		}
		parent, err := s.Entry(b.Header().Prev)
		if errors.Is(err, node.ErrUnknown) {
			continue
		}
		tip, err2 := s.Tip()
		found, err3 := s.Coins(b.Needs())
		if err := errors.Join(err, err2, err3); err != nil {
			t.Fatal(err)
		}
		step := node.Step{Bodies: []chain.CheckedBlock{b}, Tip: tip.State.ID}
		state, err := chain.ConnectHeader(p, parent.State, b.Header())
		if err == nil && parent.State.ID == tip.State.ID {
			step.Tip = raw.ID
			state, step.Diff, err = chain.Connect(p, parent.State, b, found)
		}
		if err != nil {
			t.Fatal(err)
		}
		step.Entries = []node.Entry{{Header: b.Header(), State: state, Status: node.Complete}}
		commit(t, s, step)
	}
}

func startRebuild(t *testing.T, p *chain.Params, dir string) *Rebuild {
	t.Helper()
	r, err := StartRebuild(Config{Dir: dir, Params: p})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

var noon = time.Date(2030, 1, 2, 12, 0, 0, 0, time.UTC)

// finishRebuild copies the remaining blocks, swaps the databases and closes r. It returns the name of the old one.
func finishRebuild(t *testing.T, r *Rebuild, damaged bool) string {
	t.Helper()
	copyBlocks(t, r, 1000)
	aside, err := r.Finish(noon, damaged)
	if err := errors.Join(err, r.Close()); err != nil {
		t.Fatal(err)
	}
	return aside
}

// A rebuilt database has the same keys and values as the old one, however often Rebuild was interrupted. The
// old one is kept unchanged.
func TestRebuildReproducesDatabase(t *testing.T) {
	p := chaintest.Easy()
	dir, w, want := livedFolder(t, p)
	old := files(t, filepath.Join(dir, databaseFolder))
	for range 3 {
		r := startRebuild(t, p, dir)
		copyBlocks(t, r, 3)
		if err := r.Store().Put("of an attempt", []byte("gone")); err != nil {
			t.Fatal(err)
		}
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
		sameFiles(t, filepath.Join(dir, databaseFolder), old)
	}
	r := startRebuild(t, p, dir)
	if r.Found != len(w.order)-1 || r.Lost != 0 || len(r.Broken) > 0 {
		t.Errorf("found %d of %d, lost %d, broken %v", r.Found, len(w.order)-1, r.Lost, r.Broken)
	}
	aside := finishRebuild(t, r, false)
	if aside != "chain.old-20300102-120000" {
		t.Errorf("the old one is called %s", aside)
	}
	sameFiles(t, filepath.Join(dir, aside), old)
	rebuilt := openBadger(t, p, dir)
	sameDisks(t, flushedKeys(t, rebuilt.chainDB), withoutPast(t, rebuilt, want))
	w.compare(t, rebuilt)
}

// Two rebuilds within one second keep both old databases, and the result of the second is used.
func TestTwoRebuildsInOneSecondKeepBothBackups(t *testing.T) {
	p := chaintest.Easy()
	dir, _, _ := livedFolder(t, p)
	for _, want := range []string{"chain.old-20300102-120000", "chain.old-20300102-120000-2", "chain.old-20300102-120000-3"} {
		aside := finishRebuild(t, startRebuild(t, p, dir), false)
		if aside != want {
			t.Errorf("the old one is called %s, want %s", aside, want)
		}
		if _, err := os.Stat(filepath.Join(dir, aside)); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(filepath.Join(dir, newFolder)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the new one was not put in its place: %v", err)
		}
	}
}

// After a crash between any two renames of the swap, CheckFiles reads the new database, and the next Open completes
// the swap.
func TestOpenCompletesInterruptedRebuildSwap(t *testing.T) {
	p := chaintest.Easy()
	from, _, want := livedFolder(t, p)
	for moves := range 3 {
		dir := copied(t, from)
		c := Config{Dir: dir, Params: p}
		r := startRebuild(t, p, dir)
		copyBlocks(t, r, 1000)
		if err := r.copyNamedValues(); err != nil {
			t.Fatal(err)
		}
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
		m := marker{Format: format, Network: p.Name, Genesis: p.GenesisID(), Swap: "chain.old"}
		if err := writeMark(c, m); err != nil {
			t.Fatal(err)
		}
		at := func(name string) string { return filepath.Join(dir, name) }
		for _, move := range [][2]string{{databaseFolder, m.Swap}, {newFolder, databaseFolder}}[:moves] {
			if err := os.Rename(at(move[0]), at(move[1])); err != nil {
				t.Fatal(err)
			}
		}
		old := m.Swap
		if moves == 0 {
			old = databaseFolder
		}
		edit(t, first(t, dir, old+"/*.sst"), bent(20))
		if err := CheckFiles(c); err != nil {
			t.Errorf("after %d moves: %v", moves, err)
		}
		again := openBadger(t, p, dir)
		sameDisks(t, flushedKeys(t, again.chainDB), withoutPast(t, again, want))
		if _, err := os.Stat(at(newFolder)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("after %d moves the new folder is still there: %v", moves, err)
		}
		if m, err := mark(c); err != nil || m.Swap != "" {
			t.Errorf("the mark still says %+v, %v", m, err)
		}
	}
}

// A crash during the first Open can leave the mark file without the database's folder.
func TestCheckFilesAcceptsInterruptedFirstOpen(t *testing.T) {
	c := Config{Dir: t.TempDir(), Params: chaintest.Easy()}
	if _, err := mark(c); err != nil {
		t.Fatal(err)
	}
	remove(t, c.Dir, databaseFolder)
	if err := CheckFiles(c); err != nil {
		t.Error(err)
	}
}

// If the database is too corrupt to open, Rebuild recovers all readable bodies.
func TestRebuildRecoversCorruptDatabase(t *testing.T) {
	testenv.SkipIfShort(t)
	p, whole := chaintest.Easy(), t.TempDir()
	large, _ := flippedIn(t, p, whole)
	sound := openBadger(t, p, whole)
	top, err := sound.Tip()
	if err != nil {
		t.Fatal(err)
	}
	if err := sound.Close(); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		spoil  func(dir string)
		height uint64
	}{
		"no manifest":   {func(dir string) { remove(t, dir, "chain/MANIFEST") }, top.State.Height},
		"bent manifest": {func(dir string) { edit(t, first(t, dir, "chain/MANIFEST"), bent(20)) }, top.State.Height},
		"no registry":   {func(dir string) { edit(t, first(t, dir, "chain/KEYREGISTRY"), none) }, top.State.Height},
		"no mark":       {func(dir string) { edit(t, first(t, dir, markFile), half) }, top.State.Height},
		"a body":        {func(dir string) { flip(t, dir, "*.vlog", large) }, top.State.Height - 1 - newestBlocks},
		"no value log":  {func(dir string) { remove(t, dir, "chain/*.vlog") }, top.State.Height - 1 - newestBlocks},
		"the tables":    {func(dir string) { remove(t, dir, "chain/*.sst") }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			dir := copied(t, whole)
			c.spoil(dir)
			finishRebuild(t, startRebuild(t, p, dir), true)
			s := openBadger(t, p, dir)
			tip, err := s.Tip()
			if err != nil || tip.State.Height != c.height {
				t.Errorf("height %d, want %d (%v)", tip.State.Height, c.height, err)
			}
			wantSound(t, s.chainDB)
			if v, ok, err := s.Get("name"); c.height == top.State.Height && (err != nil || !ok || len(v) != valueThreshold+1) {
				t.Errorf("what was kept by name: %d bytes, %v, %v", len(v), ok, err)
			}
		})
	}
}

func TestRebuildRejectsLockedOrUnrelatedFolder(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	s := openBadger(t, p, dir)
	var locked *dirlock.LockedError
	if _, err := StartRebuild(Config{Dir: dir, Params: p}); !errors.As(err, &locked) || locked.PID != os.Getpid() {
		t.Errorf("while another holds it: %v", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := StartRebuild(Config{Dir: dir, Params: chain.Regtest()}); !errors.As(err, new(*GenesisError)) {
		t.Errorf("of another network: %v", err)
	}
	strange := t.TempDir()
	writeFile(t, nil, strange, "thesis.tex")
	if _, err := StartRebuild(Config{Dir: strange, Params: p}); !errors.As(err, new(*ForeignError)) {
		t.Errorf("somebody else's folder: %v", err)
	}
}

// withoutPast is a dump without what blocks did that are no more on the best chain: a
// chain that is built anew never had them there.
func withoutPast(t *testing.T, s testStore, all map[string]string) map[string]string {
	t.Helper()
	all = maps.Clone(all)
	maps.DeleteFunc(all, func(key, _ string) bool { return key[0] == kindDiff && !onBest(t, s, key) })
	return all
}
