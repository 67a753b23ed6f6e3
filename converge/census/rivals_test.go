package census

import (
	"testing"

	"cairn/chain"
	"cairn/converge/neighbour"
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
	blocks := neighbour.Blocks{}
	for _, h := range heights {
		id := sideBlockAt(h)
		blocks[h] = [8]byte(id[:])
	}
	noted := map[chain.Hash]neighbour.Blocks{}
	for _, n := range f.Contenders() {
		if n.Blocks != nil {
			noted[n.Tip] = blocks
		}
	}
	f.CompareChains(f, trustsFinal, noted)
	return f
}

func onSideBranch(n folder) folder {
	n.Tip = sideBlockAt(n.Height)
	n.Blocks = func(uint64, func(uint64) (chain.Hash, error)) neighbour.Blocks { return nil } // compare stands in for it
	return n
}

func killedAt(height uint64) folder {
	n := stoppedAt(height)
	n.State, n.StoppedAt, n.NotedAt = neighbour.Killed, 0, recently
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
		local          folder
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
	tree.CompareChains(tree, true, map[chain.Hash]neighbour.Blocks{blockAt(60): {1: [8]byte(id[:])}})
	if tree.asked > 0 {
		t.Error("each side branch costs a lookup for each noted block")
	}
}

func TestRejectedChainCountsWhileAnotherNodeMayAdoptIt(t *testing.T) {
	for name, c := range map[string]struct {
		bob       folder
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
		o.beside(onSideBranch(stoppedAt(60)), of("bob", c.bob))
		delete(o.compare(true, 43).forks, forkKey{tip: blockAt(c.bob.Height)})
		if got := o.member("ann").Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

func TestRejectedChainIgnoresANodeThatLacksTheFinalBlock(t *testing.T) {
	o := newForked(stranger().beside(onSideBranch(stoppedAt(60)), of("bob", stoppedAt(55))), 0, 43).compare(true, 43)
	o.forks[forkKey{tip: blockAt(55)}] = Fork{LacksFinal: true}
	o.wantCounted(t)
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
		local folder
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

func TestMemberOfKilledNodeWasLastHeardAtItsClaimOrItsNote(t *testing.T) {
	for heard, want := range map[chain.Time]chain.Time{start: start, longAgo: recently} {
		if got := newForked(claiming(45, heard).beside(killedAt(43)), 0, 0).member("ann").Heard; got != want {
			t.Errorf("after a claim at %d, it was heard at %d", heard, got)
		}
	}
}

func withFinal(height uint64, f folder) folder {
	f.Final, f.FinalHeight = sideBlockAt(height), height
	return f
}

func TestReasonFollowsTheForkChoice(t *testing.T) {
	lighter := func(final uint64) folder { return withFinal(final, onSideBranch(stoppedAt(45))) }
	leading := func(by uint64) folder {
		f := onSideBranch(stoppedAt(50))
		f.Bits = 0x2000ffff // 256 hashes
		f.Work = chain.NewWork(51 + by)
		return f
	}
	for name, c := range map[string]struct {
		final, invalid uint64
		local          folder
		want           Reason
	}{
		"a final block on its branch":      {local: lighter(43), want: Finalized},
		"the same, and killed":             {local: withFinal(43, onSideBranch(killedAt(45))), want: Finalized},
		"a final block before the fork":    {local: lighter(40)},
		"a final block and more work":      {local: withFinal(43, onSideBranch(stoppedAt(60))), want: Heavier},
		"conflicting final blocks":         {final: 43, local: lighter(43)},
		"its final block is invalid":       {invalid: 43, local: lighter(43)},
		"only a later block is invalid":    {invalid: 44, local: lighter(43), want: Finalized},
		"a lead of half a block":           {local: leading(128), want: Heavier},
		"a lead of less than half a block": {local: leading(127)},
	} {
		o := newForked(stranger().beside(c.local), c.final, c.invalid).compare(true, 40, 41, 43, 44)
		if m := o.member("ann"); m.Reason != c.want || c.want != "" && (m.Fork.SharedHeight != 40 || m.Tip != c.local.Tip) {
			t.Errorf("%s: the member is %+v", name, m)
		}
	}
}

func TestMemberHasTheCopyThatForksFirst(t *testing.T) {
	extension := in("extension", stoppedAt(70))
	o := newForked(stranger().beside(extension, in("fork", onSideBranch(stoppedAt(60)))), 0, 0).compare(true, 40)
	o.forks[forkKey{tip: extension.Tip}] = Fork{SharedHeight: 50}
	if m := o.member("ann"); m.Tip != sideBlockAt(60) || !o.Strangers()["extension"] {
		t.Errorf("the member is %+v, and the strangers are %v", m, o.Strangers())
	}
}

func TestMemberOfKilledNodeLeavesABranchThatItsNoteHasLeft(t *testing.T) {
	running := runningAt(48)
	running.NotedAt = recently
	for name, c := range map[string]struct {
		claimed chain.Hash
		heard   chain.Time
		local   folder
		want    chain.Hash
	}{
		"it has joined this chain": {sideBlockAt(45), longAgo, killedAt(48), blockAt(48)},
		"its note is older":        {sideBlockAt(45), start, killedAt(48), sideBlockAt(45)},
		"it is on its old branch":  {sideBlockAt(45), longAgo, onSideBranch(killedAt(48)), sideBlockAt(45)},
		"it was on this chain":     {blockAt(45), longAgo, killedAt(40), blockAt(45)},
		"it still runs":            {sideBlockAt(45), longAgo, running, sideBlockAt(45)},
	} {
		if m := knowing(Record{Heard: c.heard, Tip: c.claimed, Height: 45}).beside(c.local).member("ann"); m.Tip != c.want {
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

func TestContendersOmitsHarmlessNodes(t *testing.T) {
	o := newForked(stranger().beside(killedAt(50)), 0, 0).compare(true)
	if got := o.Contenders(); len(got) != 0 || len(o.forks) != 0 {
		t.Errorf("the driver must read %+v, and the forks are %+v", got, o.forks)
	}
}
