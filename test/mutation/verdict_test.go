package mutation_test

import (
	"flag"
	"testing"
)

var verdictFlag = flag.Bool("verdict", false, "remove rules of the census and the verdict, and check that a test notices")

// verdictRules contains rules that decide whether a payment is called safe, and that ordinary networks never exercise.
var verdictRules = []missingRule{
	{
		"a node whose clock was set back returns", "TestUpdateRevives",
		edit{"converge/census/census.go", "case r.isRevivedBy(claim):", "case false:"},
	},
	{
		"a stuck node counts again only on our chain", "TestDismissLastsUntil",
		edit{"converge/census/census.go", "return !c.isOnOurChain(tip, height)", "return false"},
	},
	{"a named peer is never forgotten", "TestUpdateNeverForgetsNamed", edit{"converge/census/absence.go", " && !c.isNamed(p)", ""}},
	{
		"a named peer is never evicted", "TestEvictKeeps",
		edit{"converge/census/room.go", "r.State == Active || c.isPinned(p)", "r.State == Active || c.isConnected(p)"},
	},
	{
		"the rate of a departed node is unknown", "TestMembersKnowNoRate",
		edit{"converge/census/members.go", "case r.State == Gone: ", "case false: "},
	},
	{"outdated reports are ignored", "TestMergeIgnores", edit{"converge/census/merge.go", "case news.isOutdated(now):", "case false:"}},
	{
		"a correction does not end a dismissal", "TestIsNews",
		edit{"converge/census/merge.go", "case r.State == Dismissed:", "case false:"},
	},
	{"outdated cards are ignored", "TestMergeKeeps", edit{"converge/census/merge.go", "case !card.holdsAt(counter):", "case false:"}},
	{
		"paying again needs the usual goal", "TestOfJudges",
		edit{"converge/verdict/verdict.go", " && f.weigh(Usual, f.rivalDepth()).Met", ""},
	},
}

// Without -verdict, this test only checks that the edits still fit the code.
func TestVerdictTestsDetectMissingRules(t *testing.T) { checkRules(t, verdictRules, *verdictFlag) }
