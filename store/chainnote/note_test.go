package chainnote

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/test/testfile"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFolder(t *testing.T) string {
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, chainFolder), 0o700))
	return dir
}

// branch returns a chain that leaves the main one above a height.
func branch(name string, fork uint64) BlockAt {
	return func(height uint64) (chain.Hash, error) {
		if height <= fork {
			return chain.SumHash(fmt.Append(nil, height)), nil
		}
		return chain.SumHash(fmt.Append(nil, name, height)), nil
	}
}

func noteOf(at BlockAt, height uint64) Note {
	tip, _ := at(height)
	n, _ := Of(chain.State{ID: tip, Height: height, Work: chain.NewWork(height)}, chain.State{}, at)
	return n
}

func TestReadKnowsOnlyANotedOrAMissingChain(t *testing.T) {
	if n, known := Read(t.TempDir()); !known || !n.Stopped {
		t.Errorf("without a database: %+v, %v", n, known)
	}
	dir := newFolder(t)
	testfile.Write(t, filepath.Join(dir, tipFile), `{"stopped": true, "height": "`)
	if n, known := Read(dir); known || n.Stopped {
		t.Errorf("with a damaged note: %+v, %v", n, known)
	}
}

func TestWriteOfAStopDeletesOnlyItsOwnFiles(t *testing.T) {
	dir := newFolder(t)
	must(t, Note{}.Write(dir))
	must(t, Note{Height: 1}.Update(dir))
	testfile.Write(t, filepath.Join(dir, datadir.RPCAddr), "127.0.0.1:1")
	must(t, Note{Height: 2, Stopped: true}.Write(dir))
	must(t, os.Remove(filepath.Join(dir, datadir.RPCAddr))) // fails if Write has deleted it
	files, _ := os.ReadDir(filepath.Join(dir, chainFolder))
	if n, _ := Read(dir); !n.Stopped || len(files) != 1 {
		t.Errorf("%+v, in %v", n, files)
	}
}

func TestIsCurrentOnlyForTheLastNote(t *testing.T) {
	dir, earlier := newFolder(t), time.Now().Add(-time.Second)
	first := noteOf(branch("", 9), 1)
	must(t, first.Write(dir))
	must(t, os.Chtimes(filepath.Join(dir, tipFile), earlier, earlier))
	read, _ := Read(dir)
	if !read.IsCurrent(dir) {
		t.Error("an unchanged note is read again")
	}
	second := noteOf(branch("", 9), 2)
	must(t, second.Update(dir))
	if read.IsCurrent(dir) {
		t.Error("the update went unnoticed")
	}
}

func TestUpdateKeepsTheFileAndItsLength(t *testing.T) {
	dir := newFolder(t)
	must(t, Note{}.Write(dir))
	path := filepath.Join(dir, tipFile)
	first, err := os.Stat(path)
	must(t, err)
	longest := noteOf(branch("", 0), 1<<40)
	longest.Final, longest.FinalHeight, longest.Bits, longest.StartedAt = longest.Tip, 1<<40, 1, 1<<45
	must(t, longest.Update(dir))
	must(t, Note{Height: 2}.Update(dir))
	var n Note
	must(t, json.Unmarshal(testfile.Read(t, path), &n)) // as version 0.9.0 reads it
	if last, err := os.Stat(path); n.Height != 2 || err != nil || last.Size() != noteSize || !os.SameFile(first, last) {
		t.Errorf("the note is %+v, in %v, %v", n, last, err)
	}
}

func TestReadSeesOnlyWholeUpdates(t *testing.T) {
	const last = 300
	dir, at := newFolder(t), branch("", 0)
	must(t, noteOf(at, 1).Write(dir))
	var writer sync.WaitGroup
	defer writer.Wait()
	writer.Go(func() {
		for height := uint64(2); height <= last; height++ {
			if err := noteOf(at, height).Update(dir); err != nil {
				t.Error(err)
			}
		}
	})
	for height := uint64(0); height < last && !t.Failed(); {
		n, _ := Read(dir)
		height, n.NotedAt = n.Height, 0
		if n != noteOf(at, height) {
			t.Errorf("read %+v", n)
		}
	}
}

func TestBlocksAreOnTheNotedChainAndLocateTheFork(t *testing.T) {
	ours, theirs := branch("ours", 500), branch("theirs", 100)
	for name, c := range map[string]struct {
		ids      BlockAt
		upTo     uint64
		hasFork  bool
		previous bool // whether version 0.9.0 has written the note
	}{
		"no ids":                {},
		"current ids":           {theirs, 300, true, false},
		"older ids":             {theirs, 200, true, false},
		"ids from before it":    {theirs, 50, false, false},
		"ids of another branch": {branch("third", 100), 400, false, false},
		"no ancestors":          {theirs, 300, true, true},
	} {
		dir, n := newFolder(t), noteOf(theirs, 300)
		if c.previous {
			n.Ancestors = ""
		}
		if c.ids != nil {
			must(t, WriteIDs(dir, 350, branch("replaced", 20)))
			must(t, WriteIDs(dir, c.upTo, c.ids))
		}
		blocks := n.Blocks(dir, 250, ours)
		for height, got := range blocks {
			if want, _ := theirs(height); got != shorten(want) {
				t.Errorf("%s: block %d is not on the noted chain", name, height)
			}
		}
		heights := slices.Sorted(maps.Keys(blocks))
		hasFork := slices.Contains(heights, 100) && slices.Contains(heights, 101)
		if hasFork != c.hasFork || heights[0] != 1 || slices.Contains(heights, 292) == c.previous {
			t.Errorf("%s: the heights are %v", name, heights)
		}
	}
}
