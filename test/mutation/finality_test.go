package mutation_test

import (
	"flag"
	"testing"
)

var finalityFlag = flag.Bool("finality", false, "remove each rule of finality, and check that a test notices")

var finalityRules = []missingRule{
	{"a quorum is over two thirds", "TestQuorum", edit{"node/finality/committee.go", "2*len(c.Members)/3 + 1", "(2*len(c.Members) + 2) / 3"}},
	{"propose a block that descends", "TestActProposes", edit{"node/finality/vote.go", " && contains(on, &parent.Link) {", " {"}},
	{"vote once per epoch", "TestActSaves", edit{"node/finality/vote.go", "g.voted.Epoch >= epoch", "false"}},
	{"vote in the current epoch", "TestActVotes", edit{"node/finality/vote.go", "t.Epoch != epoch || ", ""}},
	{"the parent is notarised", "TestActVotes", edit{"node/finality/vote.go", " || !g.hasQuorum(parent)", ""}},
	{"extend a longest chain", "TestActVotes", edit{"node/finality/vote.go", "parent.Length < g.best.Length:", "false:"}},
	{"a repeat is acceptable", "TestActVotes", edit{"node/finality/vote.go", "return l.Height == parent.Height", "return contains(on, l)"}},
	{"a new block descends", "TestActVotes", edit{"node/finality/vote.go", "parent.Height && contains(on, &parent.Link)", "parent.Height"}},
	{"a new block is deep", "TestActVotes", edit{"node/finality/vote.go", " && l.Height+g.Depth <= on.Best().Height+1", ""}},
	{"the leader votes second", "TestActLetsLeader", edit{"node/finality/vote.go", "g.Quorum() > 1", "false"}},
	{"save the vote first", "TestActSaves", edit{"node/finality/vote.go", "err := g.saveVote(); err != nil", "err != nil"}},
	{
		"save it before the archive", "TestActSurvives",
		edit{"node/finality/gadget.go", "err := g.saveVote(); err != nil", "err := error(nil); err != nil"},
	},
	{"do not serve an unsaved vote", "TestActSurvives", edit{"node/finality/gadget.go", "if g.unsaved {", "if false {"}},
	{"listen after losing votes", "TestOpenGuarded", edit{"node/finality/vote.go", " && !g.isListeningOnly()", ""}},
	{"listen for current rounds", "TestListenNeedsCurrent", edit{"node/finality/guard.go", " && (at == epoch || at+1 == epoch)", ""}},
	{"or for all other validators", "TestListenNeedsProposal", edit{"node/finality/guard.go", " && t.Length <= g.best.Length+1", ""}},
	{"stop if the key votes elsewhere", "TestHearStops", edit{"node/finality/guard.go", "g.guard.twin = true", ""}},
	{"save the best link", "TestActKeeps", edit{"node/finality/store.go", "g.best.id[:]", "g.root.id[:]"}},
	{"a proof has three links", "TestHearFinalises", edit{"node/finality/proof.go", "p != nil && c.hasQuorum(p) &&", "p != nil &&"}},
	{"their epochs are consecutive", "TestHearFinalises", edit{"node/finality/proof.go", " && p.Epoch+1 == t.Epoch", ""}},
	{
		"two votes of one epoch convict", "TestVerifyRefuses|TestHearIsBounded",
		edit{"node/finality/link.go", "a.Epoch == b.Epoch && *a != *b || ", ""},
	},
	{"a vote for a shorter chain convicts", "TestConflict", edit{"node/finality/link.go", " || a.Length > b.Length", ""}},
	{"validators keep an archive", "TestArchiveConvicts", edit{"node/finality/store.go", "g.convictions.convictClashingVoters(t, list)", ""}},
	{"stop voting after a conflict", "TestConflict", edit{"node/finality/vote.go", " || g.Halted()", ""}},
	{"stop finalising after a conflict", "TestConflict", edit{"node/finality/proof.go", "\tcase g.Halted():\n", ""}},
	{
		"follow the final block", "TestFinalizeOverrides",
		edit{"node/blockchain_forkchoice.go", "!bc.prefersToTip(e) || !bc.containsFinalBlock(e)", "!bc.prefersToTip(e)"},
	},
	{"keep it after a restart", "TestFinalizeOverrides", edit{"node/blockchain_start.go", "cfg.Final != (chain.Hash{})", "false"}},
	{
		"download it, however far behind", "TestFinalizeDownloads",
		edit{"node/blockchain_prune.go", " && !bc.leadsToPendingFinal(e)", ""},
	},
	{"ask for missed votes", "TestMachineRequestsMissedVotes", edit{"p2p/netsync/votes.go", "from != node.Self && (", "false && ("}},
}

// Without -finality, this test only checks that the edits still fit the code.
func TestFinalityTestsDetectMissingRules(t *testing.T) { checkRules(t, finalityRules, *finalityFlag) }
