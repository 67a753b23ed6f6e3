package store

import (
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store/salvage"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// Badger judges its own health once a minute, which no test with real nodes waits for. This one uses virtual time.
func TestReopenedStoreLogsNoWarnings(t *testing.T) {
	testenv.SkipIfShort(t)
	testproc.InBubble(t, func(t *testing.T) {
		const blocks = 3_000
		c := Config{Dir: t.TempDir(), Params: chaintest.Easy(), Log: func(level slog.Level, text string) {
			if level >= slog.LevelWarn {
				t.Errorf("%v: %s", level, text)
			}
		}}
		b := openWith(t, c)
		steps := emptySteps(c.Params, blocks)
		commit(t, b, steps...)
		do(t, b.Close())

		b = openWith(t, c)
		for _, s := range steps { // the table is sorted by id, so these reads jump around in it
			_, err := b.Body(s.Tip)
			do(t, err)
			time.Sleep(3 * time.Minute / blocks)
		}
		do(t, b.Close())
	})
}

// emptySteps returns the steps that connect so many empty blocks to the genesis block.
func emptySteps(p *chain.Params, blocks int) (steps []node.Step) {
	l := chaintest.Open(p)
	for range blocks {
		b := chaintest.Check(p, chaintest.Next(p, l.State, chaintest.Address(0)))
		diff := l.Connect(b)
		e := node.Entry{Header: b.Header(), State: l.State, Status: node.Complete}
		steps = append(steps, node.Step{Entries: []node.Entry{e}, Bodies: []chain.CheckedBlock{b}, Tip: l.State.ID, Diff: diff})
	}
	return steps
}

// A dev chain has more than wholeTables after a week. Open then reads only the ends of its tables.
func TestDamageInLargeDatabaseIsLeftToCheckFiles(t *testing.T) {
	c := Config{Dir: t.TempDir(), Params: chaintest.Easy()}
	b := openWith(t, c)
	commit(t, b, emptySteps(c.Params, 100)...)
	do(t, b.Close())
	l := databaseCheck{dir: c.Dir, folder: filepath.Join(c.Dir, databaseFolder)}
	do(t, l.run(badgerOptions(c)))
	id := slices.Min(slices.Collect(maps.Keys(l.manifest)))
	name := filepath.Join(l.folder, salvage.TableName(id))
	table, err := os.ReadFile(name)
	do(t, err)
	table[100] ^= 1
	do(t, os.WriteFile(name, table, 0o600))

	if _, err := l.checkTable(id, l.manifest[id], wholeTables); err == nil {
		t.Error("the damage is not found in a small database")
	}
	if _, err := l.checkTable(id, l.manifest[id], wholeTables+1); err != nil {
		t.Errorf("a large database is read in full: %v", err)
	}
	if _, damaged := errors.AsType[*DamageError](CheckFiles(c)); !damaged {
		t.Error("CheckFiles does not find the damage")
	}
}
