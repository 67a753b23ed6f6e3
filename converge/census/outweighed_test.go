package census

import (
	"testing"

	"cairn/chain"
	"cairn/node"
)

// fork has our branch 0 and another branch 1, which share the blocks up to the height 3.
type fork struct {
	synced, forbidden bool
	rivals, postponed []chain.Hash
	leaves            []node.Entry
}

func forkBlock(branch byte, height uint64) chain.State {
	if height <= 3 {
		branch = 0
	}
	return chain.State{ID: chain.Hash{branch, byte(height)}, Height: height, Work: chain.NewWork(2 * height), Bits: 0x207fffff}
}

func (f fork) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	return forkBlock(id[0], uint64(id[1]-1)).ID, uint64(id[1]), true, true
}

func (f fork) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	return forkBlock(tip[0], height).ID, true
}
func (f fork) Syncing() (uint64, bool) { return 0, !f.synced }
func (f fork) Rivals() []chain.Hash    { return f.rivals }
func (f fork) Leaves() []node.Entry    { return f.leaves }
func (f fork) Allowed(chain.Hash) bool { return !f.forbidden }

func (f fork) Postponed(chain.State) []chain.Hash { return f.postponed }

func TestOutweighedNeedsAHeavierBranchWithoutTheBlock(t *testing.T) {
	heavier := []node.Entry{{State: forkBlock(1, 6)}}
	for _, c := range []struct {
		name string
		fork
		depth int64
		want  bool
	}{
		{"it lacks the block", fork{leaves: heavier}, 2, true},
		{"only its first headers are known", fork{rivals: []chain.Hash{forkBlock(1, 4).ID}}, 2, true},
		{"it is in the future", fork{postponed: []chain.Hash{forkBlock(0, 3).ID}, synced: true}, 2, true},
		{"it is in the future, and has the block", fork{postponed: []chain.Hash{forkBlock(0, 4).ID}, synced: true}, 2, false},
		{"it has the block", fork{leaves: heavier}, 3, false},
		{"there is no block", fork{leaves: heavier}, 0, false},
		{"the node is not downloading it", fork{leaves: heavier, synced: true}, 2, false},
		{"finality forbids it", fork{leaves: heavier, forbidden: true}, 2, false},
		{"it is invalid", fork{leaves: []node.Entry{{State: forkBlock(1, 6), Status: node.Condemned}}}, 2, false},
		{"it ties", fork{leaves: []node.Entry{{State: forkBlock(1, 5)}}}, 2, false},
	} {
		if got := Outweighed(c.fork, forkBlock(0, 5), c.depth); got != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}
