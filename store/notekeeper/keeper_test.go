package notekeeper

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/store/chainnote"
)

// branch is a Store whose blocks depend on its name.
type branch struct {
	name   string
	height uint64
}

func (b *branch) block(height uint64) chain.State {
	return chain.State{ID: chain.SumHash(fmt.Append(nil, b.name, height)), Height: height}
}

func (b *branch) ReadBestChain(read func(chain.State, chainnote.BlockAt) error) error {
	return read(b.block(b.height), func(height uint64) (chain.Hash, error) { return b.block(height).ID, nil })
}

func (*branch) IsInLongReorg() (bool, error) { return false, nil }

func newFolder(t *testing.T) Config {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "chain"), 0o700); err != nil {
		t.Fatal(err)
	}
	return Config{Dir: dir}
}

func (cfg Config) note() chainnote.Note {
	n, _ := chainnote.Read(cfg.Dir)
	return n
}

// follow runs Follow for a chain that never moves, until the test ends.
func follow(t *testing.T, k *Keeper) {
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	go k.Follow(ctx, func() <-chan struct{} { return nil })
	synctest.Wait()
}

func TestFollowRetriesAFailedWriteWithoutANewBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := newFolder(t)
		obstacle := filepath.Join(cfg.Dir, "chain", "tip.json")
		if err := os.MkdirAll(filepath.Join(obstacle, "file"), 0o700); err != nil {
			t.Fatal(err)
		}
		follow(t, Open(cfg, &branch{height: 3}))
		_ = os.RemoveAll(obstacle) // otherwise, the note stays unknown
		time.Sleep(2 * noteEvery)
		if n := cfg.note(); n.Height != 3 {
			t.Errorf("the note is %+v", n)
		}
	})
}

func TestFollowNotesAFinalBlockWithoutANewBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, db := newFolder(t), &branch{height: 9}
		k := Open(cfg, db)
		follow(t, k)
		k.SetFinal(db.block(7))
		time.Sleep(2 * noteEvery)
		if n := cfg.note(); n.Final != db.block(7).ID || n.FinalHeight != 7 {
			t.Errorf("the note is %+v", n)
		}
	})
}

func TestOpenKeepsOnlyAFinalBlockThatIsStillOnTheChain(t *testing.T) {
	for db, want := range map[branch]uint64{{height: 12}: 7, {height: 6}: 0, {"other", 12}: 0} {
		cfg, before := newFolder(t), &branch{height: 9}
		k := Open(cfg, before)
		k.SetFinal(before.block(7))
		k.Close()
		Open(cfg, &db).Close()
		if n := cfg.note(); n.FinalHeight != want {
			t.Errorf("%+v: the note is %+v", db, n)
		}
	}
}

func TestUpdateNotesTheChainUntilTheStop(t *testing.T) {
	cfg, db := newFolder(t), &branch{}
	k := Open(cfg, db)
	db.height = 20
	k.Update()
	running := cfg.note()
	k.Close()
	db.height = 21
	k.Update()
	if n := cfg.note(); running.Height != 20 || running.StartedAt == 0 || !n.Stopped || n.StartedAt != running.StartedAt {
		t.Errorf("the note was %+v, and is %+v", running, n)
	}
}

func TestUpdateNamesOnlyBlocksOfThePresentBranch(t *testing.T) {
	cfg, db := newFolder(t), &branch{}
	k := Open(cfg, db)
	for _, *db = range []branch{{"a", 20}, {"a", 21}, {"b", 22}, {"b", 30}, {"c", 10}, {"c", 40}} {
		k.Update()
		want, _ := chainnote.Of(db.block(db.height), chain.State{}, func(h uint64) (chain.Hash, error) { return db.block(h).ID, nil })
		if n := cfg.note(); n.Ancestors != want.Ancestors || n.First != want.First {
			t.Errorf("%+v: the note is %+v", *db, n)
		}
	}
}

func TestFinishRebuildKeepsTheMarkAtEachStepOfTheSwap(t *testing.T) {
	cfg := newFolder(t)
	at := func(name string) string { return filepath.Join(cfg.Dir, name) }
	if err := errors.Join(chainnote.SetMinedApart(cfg.Dir, true), os.Mkdir(at("chain.new"), 0o700)); err != nil {
		t.Fatal(err)
	}
	_, err := FinishRebuild(cfg, &branch{height: 9}, true, func() (string, error) {
		for _, move := range [][2]string{{"chain", "old"}, {"chain.new", "chain"}} {
			if err := os.Rename(at(move[0]), at(move[1])); err != nil {
				return "", err
			}
			if !chainnote.HasMinedApart(cfg.Dir) {
				t.Errorf("a crash after renaming %s loses the mark", move[0])
			}
		}
		return "old", nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestFinishRebuildIsNoStart(t *testing.T) {
	cfg, db := newFolder(t), &branch{height: 9}
	before := chainnote.Note{StartedAt: 1, Mining: true, Final: db.block(7).ID, FinalHeight: 7}
	if err := before.Write(cfg.Dir); err != nil {
		t.Fatal(err)
	}
	_, err := FinishRebuild(cfg, db, true, func() (string, error) { return "old", nil })
	if n := cfg.note(); err != nil || !n.Stopped || !n.Mining || n.StartedAt != 1 || n.FinalHeight != 7 || n.Height != 9 {
		t.Errorf("the note is %+v; %v", n, err)
	}
}
