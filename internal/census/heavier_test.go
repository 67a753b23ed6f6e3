package census

import (
	"testing"

	"cairn/chain"
	"cairn/node"
)

// sideBlockAt returns a block of the branch that leaves the observer's chain above the height 40.
func sideBlockAt(height uint64) chain.Hash {
	if height <= 40 {
		return blockAt(height)
	}
	return chain.Hash{byte(height), 1}
}

// forked is an observer that has the blocks of the side branch up to the height 45.
type forked struct {
	*observer
	final   uint64
	invalid uint64 // height of the side branch's first invalid block; 0 if there is none
}

func newForked(o *observer, final, invalid uint64) *forked {
	f := &forked{o, final, invalid}
	o.chain = f
	return f
}

func (f *forked) Final() chain.State { return chain.State{ID: blockAt(f.final), Height: f.final} }

func (f *forked) Allowed(id chain.Hash) bool { return id != sideBlockAt(45) || f.final <= 40 }

func (f *forked) Invalid(id chain.Hash) bool {
	return f.invalid != 0 && id == sideBlockAt(uint64(id[0])) && uint64(id[0]) >= f.invalid
}

func (f *forked) Leaves() []node.Entry {
	side := node.Entry{State: chain.State{ID: sideBlockAt(45), Height: 45}, Status: node.Complete}
	if f.invalid != 0 {
		side.Status = node.Condemned
	}
	return []node.Entry{{State: f.Best(), Status: node.Complete}, side}
}

func (f *forked) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	switch tip {
	case sideBlockAt(45):
		return sideBlockAt(height), height <= 45
	case f.Final().ID:
		return blockAt(height), height <= f.final
	}
	return blockAt(height), height <= f.height
}

// compare notes the blocks of the side branch at some heights for all heavier nodes.
func (f *forked) compare(trustsFinal bool, heights ...uint64) *forked {
	blocks := NotedBlocks{}
	for _, h := range heights {
		id := sideBlockAt(h)
		blocks[h] = [8]byte(id[:])
	}
	noted := map[chain.Hash]NotedBlocks{}
	for _, n := range f.HeavierChains() {
		noted[n.Tip] = blocks
	}
	f.CompareChains(f, trustsFinal, noted)
	return f
}

func onSideBranch(n LocalNode) LocalNode {
	n.Tip = sideBlockAt(n.Height)
	return n
}

func killedAt(height uint64) LocalNode {
	n := stoppedAt(height)
	n.Stopped, n.StoppedAt, n.NotedAt = false, 0, recently
	return n
}

func TestMemberHasTheForkPointOfAHeavierChain(t *testing.T) {
	for _, c := range []struct {
		ours   uint64
		noted  []uint64
		shared uint64
		exact  bool
	}{
		{50, nil, 0, false},
		{50, []uint64{1, 30, 45, 60}, 30, false},
		{50, []uint64{1, 40, 41, 60}, 40, true},
		{35, []uint64{35, 60}, 35, true},
	} {
		o := stranger().beside(onSideBranch(stoppedAt(60)))
		o.height = c.ours
		want := Fork{Shared: blockAt(c.shared), SharedHeight: c.shared, Exact: c.exact}
		if got := newForked(o, 0, 0).compare(true, c.noted...).member("ann").Fork; got != want {
			t.Errorf("%+v: the fork is %+v", c, got)
		}
	}
}

func TestReasonIgnoresAChainThatCannotWin(t *testing.T) {
	knownTip := onSideBranch(stoppedAt(60))
	knownTip.Tip = sideBlockAt(45)
	for name, c := range map[string]struct {
		final, invalid uint64
		void           bool
		noted          []uint64
		local          LocalNode
		want           Reason
	}{
		"it forks below the final block": {final: 43, noted: []uint64{43, 60}},
		"its known tip does":             {final: 43, local: knownTip},
		"it forks at the final block":    {final: 40, noted: []uint64{40, 41, 60}, want: Heavier},
		"its fork point is unknown":      {final: 43, noted: []uint64{30, 44, 60}, want: Heavier},
		"final blocks can conflict":      {final: 43, void: true, noted: []uint64{43}, local: knownTip, want: Heavier},
		"it has the invalid block":       {invalid: 43, noted: []uint64{43, 60}},
		"it has a descendant":            {invalid: 43, noted: []uint64{45}},
		"it may lack the invalid block":  {invalid: 43, noted: []uint64{42, 46, 60}, want: Heavier},
	} {
		if c.local.Name == "" {
			c.local = onSideBranch(stoppedAt(60))
		}
		o := newForked(stranger().beside(c.local), c.final, c.invalid).compare(!c.void, c.noted...)
		if got := o.member("ann").Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

// countingTree counts the blocks that are asked for.
type countingTree struct {
	*forked
	asked int
}

func (c *countingTree) Invalid(chain.Hash) bool {
	c.asked++
	return false
}

func TestCompareChainsSkipsValidBranches(t *testing.T) {
	tree, id := &countingTree{forked: newForked(stranger().beside(stoppedAt(60)), 0, 0)}, blockAt(1)
	tree.CompareChains(tree, true, map[chain.Hash]NotedBlocks{blockAt(60): {1: [8]byte(id[:])}})
	if tree.asked > 0 {
		t.Error("each side branch costs a lookup for each noted block")
	}
}

func TestRejectedChainCountsWhileAnotherNodeMayAdoptIt(t *testing.T) {
	for name, c := range map[string]struct {
		bob       LocalNode
		connected bool
		want      Reason
	}{
		"a connected peer":             {connected: true, want: Heavier},
		"a running node":               {bob: runningAt(1), want: Heavier},
		"a lighter stopped node":       {bob: stoppedAt(1)},
		"a stopped node between":       {bob: stoppedAt(55), want: Heavier},
		"a still heavier stopped node": {bob: stoppedAt(61)},
		"a node on the same branch":    {bob: onSideBranch(stoppedAt(55))},
	} {
		o := newForked(stranger(), 0, 43)
		if c.connected {
			o.meet("bob", 50)
		}
		o.SetLocal(map[node.Peer]LocalNode{"ann": onSideBranch(stoppedAt(60)), "bob": c.bob})
		delete(o.compare(true, 43).forks, blockAt(c.bob.Height))
		if got := o.member("ann").Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

func TestKilledNodeWhoseChainCannotWinCountsByItsRecord(t *testing.T) {
	o := knowing(Record{Heard: longAgo}).beside(onSideBranch(killedAt(60)))
	newForked(o, 0, 43).compare(true, 43).wantReason(t, "ann", Vanished)
}

func TestReasonOfKilledNode(t *testing.T) {
	gone, vanished := Record{State: Gone, Heard: longAgo}, Record{Heard: longAgo}
	for name, c := range map[string]struct {
		*observer
		want Reason
	}{
		"heavier, never met":         {stranger().beside(killedAt(51)), Heavier},
		"heavier, after a goodbye":   {knowing(gone).beside(killedAt(51)), Heavier},
		"heavier, vanished":          {knowing(vanished).beside(killedAt(51)), Heavier},
		"heavier, dismissed":         {knowing(Record{State: Dismissed}).beside(killedAt(51)), ""},
		"heavier, but connected":     {knowing(Record{Heard: recently}).connected().beside(killedAt(51)), Connected},
		"heavier, but running":       {knowing(gone).beside(runningAt(51)), Unheard},
		"heavier, of another script": {stranger().beside(unlinked(killedAt(51))), ""},
		"as heavy, never met":        {stranger().beside(killedAt(50)), ""},
		"as heavy, after a goodbye":  {knowing(gone).beside(killedAt(50)), ""},
		"as heavy, vanished":         {knowing(vanished).beside(killedAt(50)), Vanished},
	} {
		if got := c.member("ann").Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

// claiming returns an observer at the height 35, which has heard ann claim a block of the side branch.
func claiming(height uint64, heard chain.Time) *observer {
	o := knowing(Record{Heard: heard, Tip: sideBlockAt(height), Height: height, Work: chain.NewWork(1 + height)})
	o.height = 35
	return o
}

func TestMemberOfKilledNodeHasOnlyALaterAndHeavierClaim(t *testing.T) {
	stopped := stoppedAt(43)
	stopped.NotedAt = recently
	for name, c := range map[string]struct {
		*observer
		local LocalNode
		want  uint64
	}{
		"later and heavier": {claiming(45, start), killedAt(43), 45},
		"older":             {claiming(45, longAgo), killedAt(43), 43},
		"lighter":           {claiming(45, start), killedAt(46), 46},
		"an unknown tip":    {claiming(46, start), killedAt(43), 43},
		"a clean stop":      {claiming(45, start), stopped, 43},
	} {
		m := newForked(c.beside(onSideBranch(c.local)), 0, 0).compare(true, 30).member("ann")
		if m.Tip != sideBlockAt(c.want) || m.Height != c.want || m.Expires != 0 || (m.Fork.SharedHeight == 30) == (c.want == 45) {
			t.Errorf("%s: the member is %+v", name, m)
		}
	}
}

func TestLaterClaimDoesNotHideThatAChainCannotWin(t *testing.T) {
	for _, claimed := range []uint64{45, 46} { // this node knows only the first
		o := claiming(claimed, start).beside(onSideBranch(killedAt(43)))
		newForked(o, 0, 42).compare(true, 43).wantReason(t, "ann", Vanished)
	}
}

func TestHeavierChainsOmitsHarmlessNodes(t *testing.T) {
	o := newForked(stranger().beside(killedAt(50)), 0, 0).compare(true)
	if got := o.HeavierChains(); len(got) != 0 || len(o.forks) != 0 {
		t.Errorf("the driver must read %+v, and the forks are %+v", got, o.forks)
	}
}
