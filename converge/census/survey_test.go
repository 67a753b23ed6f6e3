package census

import (
	"testing"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/node"
	"cairn/node/timeouts"
)

// surveyedFork is a fork whose block 4 on our branch is final. It lacks the headers of all other branches.
type surveyedFork struct{ fork }

func (f surveyedFork) Final() chain.State { return forkBlock(0, 4) }

func (f surveyedFork) Entry(id chain.Hash) (node.Entry, bool) {
	return node.Entry{State: forkBlock(id[0], uint64(id[1]))}, true
}

func (f surveyedFork) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	if id[0] > 1 {
		return chain.Hash{}, 0, false, false
	}
	return f.fork.Header(id)
}

// chosenVotes are trustworthy votes for one block.
type chosenVotes chain.Hash

func (v chosenVotes) Chosen() []chain.Hash { return []chain.Hash{chain.Hash(v)} }
func (chosenVotes) Halted() bool           { return false }
func (chosenVotes) Betrayed() bool         { return false }

// survey surveys a block from the height 8 of a surveyedFork.
func (o *observer) survey(block chain.State) Survey {
	from := Viewpoint{Now: o.now, Tip: forkBlock(0, 8), Census: o.Census, Chain: surveyedFork{}}
	s, _ := from.Survey(BlockSubject(surveyedFork{}, block.ID))
	return s
}

func TestSurveyGivesTheDepthOnEachNodeThatCounts(t *testing.T) {
	o := newObserver("self").connected()
	o.records["ann"] = &Record{Heard: recently, Tip: forkBlock(0, 6).ID}
	o.records["bob"] = &Record{Heard: start - timeouts.Absence, Tip: forkBlock(1, 7).ID, Distant: true}
	o.Joined(o.now, "cat") // she has claimed no tip
	f := o.survey(forkBlock(0, 5)).Facts()
	if len(f.Nodes) != 2 || len(f.Distant) != 1 {
		t.Fatalf("the facts are %+v", f)
	}
	self, ann, bob := f.Nodes[0], f.Nodes[1], f.Distant[0]
	if self.Depth.N != 4 || !self.Fresh || ann.Depth.N != 2 || !ann.Fresh || ann.LongAgo {
		t.Errorf("the counted nodes are %+v", f.Nodes)
	}
	if bob.Depth.N != converge.Off || bob.Against != 4 || bob.Fresh || !bob.LongAgo {
		t.Errorf("the distant node is %+v", bob)
	}
}

func TestAgeIsZeroOnlyWithoutAClaim(t *testing.T) {
	for heard, want := range map[chain.Time]chain.Time{0: 0, start: 1, recently: 1000} {
		if got := (&Record{Heard: heard}).Age(start); got != want {
			t.Errorf("heard at %d: the age is %d, want %d", heard, got, want)
		}
	}
}

func TestIsRecentNeedsTheFreshTipOfARunningNode(t *testing.T) {
	for name, r := range map[string]Reading{
		"no tip":  {},
		"stopped": {HasTip: true, Reason: Heavier},
		"silent":  {HasTip: true, Age: timeouts.ClaimFresh},
	} {
		if r.IsRecent() {
			t.Errorf("%s: it is recent", name)
		}
	}
}

func TestDepthOfUsesTheForkPointOfAnUnknownLocalChain(t *testing.T) {
	unknown := forkBlock(2, 9).ID
	for name, c := range map[string]struct {
		reason       Reason
		tip          chain.Hash
		block        chain.State
		want         converge.Depth
		wantedRivals int64
	}{
		"below the fork point": {Heavier, unknown, forkBlock(0, 4), converge.Depth{N: 6, Known: true}, 0},
		"above it":             {Heavier, unknown, forkBlock(0, 6), converge.Depth{}, 0},
		"excluded below it":    {Heavier, unknown, forkBlock(1, 4), converge.Depth{N: converge.Off, Known: true}, 6},
		"a known chain":        {Heavier, forkBlock(0, 9).ID, forkBlock(0, 6), converge.Depth{N: 4, Known: true}, 0},
		"another user's node":  {Vanished, unknown, forkBlock(0, 4), converge.Depth{}, 0},
	} {
		m := Member{Record: Record{Tip: c.tip, Height: 9}, Reason: c.reason, Fork: Fork{Shared: forkBlock(0, 5).ID, SharedHeight: 5}}
		depth, against := m.depthOf(BlockSubject(surveyedFork{}, c.block.ID))
		if depth.N != c.want.N || depth.Known != c.want.Known || against != c.wantedRivals {
			t.Errorf("%s: depth %+v, against %d", name, depth, against)
		}
	}
}

func TestChainBasisReadsTheVotes(t *testing.T) {
	ours, theirs := chosenVotes(forkBlock(0, 6).ID), chosenVotes(forkBlock(1, 6).ID)
	for name, c := range map[string]struct {
		votes Votes
		depth int64
		want  verdict.Basis
	}{
		"no validators":     {nil, 5, verdict.Basis{}},
		"final":             {ours, 5, verdict.Basis{Validators: true, Final: true}},
		"not yet final":     {ours, 4, verdict.Basis{Validators: true}},
		"outvoted":          {theirs, 4, verdict.Basis{Validators: true, Outvoted: true}},
		"no deciding block": {theirs, 0, verdict.Basis{Validators: true}},
	} {
		if got := ChainBasis(surveyedFork{}, c.votes, forkBlock(0, 8), c.depth); got != c.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
