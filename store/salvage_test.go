package store

import (
	"bytes"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/store/salvage"
	"cairn/test/testenv"
)

// flippedIn makes a store with a body in the value log and one in a table, and
// returns their encodings.
func flippedIn(t *testing.T, p *chain.Params, dir string) (large, small []byte) {
	t.Helper()
	s := openBadger(t, p, dir)
	w := newModel(p, 9)
	grow(t, w, int(p.Maturity), s)
	small = w.tip.body.Block().Bytes()
	txs, people := make([]*chain.Tx, 0, 16), chain.Prefunded()
	for i := range 10 { // each pays many, so that the block is large
		c := chaintest.Funds(p, i)
		if _, there := w.tip.coins[c.OutPoint]; !there {
			continue
		}
		outs := make([]chain.Output, 220)
		for n := range outs {
			outs[n] = chain.Output{Value: 1 + chain.Amount(n), To: people[n%10]}
		}
		txs = append(txs, chaintest.Pay(p, c, chaintest.Key(i), 10, outs...))
	}
	block := chaintest.Check(p, chaintest.Block(p, w.tip.entry.State, chaintest.Plan{Pay: chaintest.Address(0), Txs: txs}))
	big, err := w.connect(w.tip, block)
	if err != nil {
		t.Fatal(err)
	}
	commit(t, s, w.extend(big))
	if large = block.Block().Bytes(); len(large) < valueThreshold {
		t.Fatalf("%d bytes do not go to the value log", len(large))
	}
	grow(t, w, newestBlocks, s) // which an open reads
	if err := s.Put("name", bytes.Repeat([]byte("v"), valueThreshold+1)); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return large, small
}

func copied(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}

// flip changes a bit in the middle of what stands somewhere in a database's files.
func flip(t *testing.T, dir, pattern string, what []byte) {
	t.Helper()
	for _, name := range matching(t, filepath.Join(dir, databaseFolder), pattern) {
		f, err := os.OpenFile(name, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		raw, err := io.ReadAll(f)
		if err != nil {
			t.Fatal(err)
		}
		if at := bytes.Index(raw, what) + len(what)/2; at >= len(what)/2 {
			if _, err := f.WriteAt([]byte{raw[at] ^ 4}, int64(at)); err != nil { // in place: it may be in use
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("no %s holds it", pattern)
}

// newestRelics are the newest versions of all keys that can be read, without those
// that were deleted.
func newestRelics(t *testing.T, dir string) (all map[string]string, broken []string) {
	t.Helper()
	type version struct {
		n       uint64
		deleted bool
		at      salvage.Place
	}
	newest := map[string]version{}
	folder := filepath.Join(dir, databaseFolder)
	broken, err := salvage.ReadEntries(folder, []byte{kindBody, kindNamed, kindTip}, func(r salvage.Entry) error {
		if v, there := newest[string(r.Key)]; !r.Elsewhere() && (!there || r.Version >= v.n) {
			newest[string(r.Key)] = version{r.Version, r.Deleted(), r.At}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	all = map[string]string{}
	for key, v := range newest {
		if v.deleted || key[0] == '!' {
			continue
		}
		raw, err := v.at.Read(folder)
		if err != nil {
			t.Fatal(err)
		}
		all[key] = string(raw)
	}
	return all, broken
}

// Reading the files directly gives the contents of the database, after a clean close and after a crash.
func TestSalvageReadsSameContentsAsDatabase(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	flippedIn(t, p, dir)
	s := openBadger(t, p, dir)
	if err := s.Put("name", nil); err != nil {
		t.Fatal(err)
	}
	want := flushedKeys(t, s.chainDB)
	got, broken := newestRelics(t, dir) // as a crash leaves it
	if len(broken) > 0 {
		t.Errorf("broken: %v", broken)
	}
	sameDisks(t, got, want)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	got, broken = newestRelics(t, dir)
	if len(broken) > 0 {
		t.Errorf("broken: %v", broken)
	}
	sameDisks(t, got, want)
}

// All data outside the damaged part is read.
func TestSalvageReadsAllDataOutsideDamagedRegion(t *testing.T) {
	testenv.SkipIfShort(t)
	p, dir := chaintest.Easy(), t.TempDir()
	large, _ := flippedIn(t, p, dir)
	whole, _ := newestRelics(t, dir)
	id := chain.SumHash(large[:chain.HeaderSize])
	saved := func(all map[string]string) map[string]string { // of the rest nothing need be
		maps.DeleteFunc(all, func(key, _ string) bool { return !strings.ContainsAny(key[:1], "bum") || key == string(keyBody(id)) })
		return all
	}
	saved(whole)
	for name, spoil := range map[string]func(dir string){
		"a bit":     func(dir string) { flip(t, dir, "*.vlog", large) },
		"its begin": func(dir string) { edit(t, first(t, dir, "chain/*.vlog"), bent(salvage.LogHeader+2)) },
		"a page": func(dir string) {
			edit(t, first(t, dir, "chain/*.vlog"), func(raw []byte) []byte {
				copy(raw[salvage.LogHeader:], make([]byte, 4096))
				return raw
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			at := copied(t, dir)
			spoil(at)
			got, broken := newestRelics(t, at)
			if len(broken) == 0 {
				t.Error("nothing is said")
			}
			sameDisks(t, saved(got), whole)
		})
	}
}
