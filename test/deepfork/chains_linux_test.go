package deepfork

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
)

const blocksPerCommit = 1000

// chainDir returns a data directory below root with a regtest chain of empty blocks, and creates it if necessary.
// Chains with different names have only the genesis in common.
func chainDir(t *testing.T, root, name string, blocks int) string {
	dir := filepath.Join(root, fmt.Sprint(name, blocks))
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	partial := dir + ".partial"
	must(t, os.RemoveAll(partial))
	writeChain(t, partial, name, blocks)
	must(t, os.Rename(partial, dir))
	return dir
}

// writeChain writes blocks directly to a new store, which is several times as fast as letting a node mine them.
func writeChain(t *testing.T, dir, name string, blocks int) {
	p := chain.Regtest()
	s, err := store.Open(store.Config{Dir: dir, Params: p})
	must(t, err)
	ledger := chaintest.Open(p)
	for done := 0; done < blocks; done += blocksPerCommit {
		steps := make([]node.Step, min(blocksPerCommit, blocks-done))
		for i := range steps {
			b := chaintest.Check(p, chaintest.Block(p, ledger.State, chaintest.Plan{Name: name, Gap: -1, Pay: chaintest.Address(0)}))
			diff := ledger.Connect(b)
			entry := node.Entry{Header: b.Header(), State: ledger.State, Status: node.Complete}
			steps[i] = node.Step{Entries: []node.Entry{entry}, Bodies: []chain.CheckedBlock{b}, Tip: b.ID(), Diff: diff}
		}
		must(t, s.Commit(steps...))
	}
	must(t, s.Close())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
