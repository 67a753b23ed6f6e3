package localnode

import (
	"os"
	"path/filepath"
	"testing"

	"cairn/chain"
)

func TestHeightIsThatOfTheHeaviestChain(t *testing.T) {
	noting := func(height, work uint64) Node {
		n := Node{Dir: t.TempDir()}
		if err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := (Chain{Tip: chain.Hash{1}, Height: height, Work: chain.NewWork(work)}).Write(n.Dir); err != nil {
			t.Fatal(err)
		}
		return n
	}
	if got := (Nodes{noting(240, 500), noting(95, 600), noting(120, 250)}).Height(); got != 95 {
		t.Errorf("the height is %d, want 95", got)
	}
}
