package nodecmd

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/node"
	"cairn/store"
)

// interruptReorg creates a chain of five blocks, of which a long reorganisation has disconnected two.
func interruptReorg(t *testing.T, dir string) (oldTip chain.Hash) {
	p := chain.Regtest()
	state := p.GenesisState()
	var steps []node.Step
	for range 5 {
		b := chaintest.Check(p, chaintest.Block(p, state, chaintest.Plan{Pay: chaintest.Address(9)}))
		next, diff, err := chain.Connect(p, state, b, nil)
		if err != nil {
			t.Fatal(err)
		}
		state = next
		entry := node.Entry{Header: b.Header(), State: state, Status: node.Complete}
		steps = append(steps, node.Step{Entries: []node.Entry{entry}, Bodies: []chain.CheckedBlock{b}, Tip: b.ID(), Diff: diff})
	}
	undo := func(i int) node.Step {
		return node.Step{Bodies: steps[i].Bodies, Tip: steps[i-1].Tip, Undo: true, Diff: steps[i].Diff.Inverse()}
	}
	err := withStore(store.Config{Dir: dir, Params: p}, func(s *store.Badger) error {
		pending := &node.PendingReorg{From: state.ID, To: p.GenesisID()}
		return errors.Join(s.Commit(steps...), store.WritePendingReorg(s, pending), s.Commit(undo(4), undo(3)))
	})
	if err != nil {
		t.Fatal(err)
	}
	return state.ID
}

func TestDBCommandsIgnoreTheIntermediateTipOfAnInterruptedReorg(t *testing.T) {
	dir, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	tip := interruptReorg(t, dir)
	for _, c := range []struct {
		dir  string
		args []string
	}{
		{dir, []string{"verify"}},
		{dir, []string{"export", backup, "--side-branches"}},
		{dir, []string{"export", backup, "--force"}},
		{t.TempDir(), []string{"import", backup}},
		{dir, []string{"reindex"}},
	} {
		r := cmdtest.Run(t, append([]string{"db", "--network", "regtest", "--json", "--data-dir", c.dir}, c.args...)...)
		got := cmdtest.DecodeOK[reindexResult](t, r)
		if got.Tip != tip || got.Height != 5 || got.Blocks != 5 || got.SameTip != (c.args[0] == "reindex") {
			t.Errorf("%v: %s", c.args, r.Out)
		}
		if strings.Contains(r.Err, "stopped while it switched") != (c.dir == dir) {
			t.Errorf("%v says %q", c.args, r.Err)
		}
	}
}

func TestDBImportEndsAnInterruptedReorg(t *testing.T) {
	dir, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	tip := interruptReorg(t, dir)
	for _, args := range [][]string{{"export", backup}, {"import", backup}, {"verify"}} {
		r := cmdtest.Run(t, append([]string{"db", "--network", "regtest", "--json", "--data-dir", dir}, args...)...)
		if cmdtest.DecodeOK[importResult](t, r).Tip != tip || strings.Contains(r.Err, "stopped while it switched") != (args[0] == "export") {
			t.Errorf("%v: %s%s", args, r.Out, r.Err)
		}
	}
}
