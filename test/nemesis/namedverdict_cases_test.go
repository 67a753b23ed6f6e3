package nemesis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// A change adapts a node of a case.
type change func(*member)

func runs(m *member)       { m.Running, m.Noted, m.NotedID = true, false, false }
func restarted(m *member)  { m.StartedAt = time.Hour }
func killed(m *member)     { m.Killed, m.NotedID = true, false }
func unnoted(m *member)    { m.Noted, m.NotedID = false, false }
func withoutIDs(m *member) { m.NotedID = false }
func remote(m *member)     { m.Computer = 1 }

func diskFull(m *member)  { m.DiskFull = true }
func validator(m *member) { m.IsValidator = true }
func inMarket(m *member)  { m.Network = market }

func solitary(m *member) { m.Settings = settings{{"discover", "none", byFile}} }

func naming(peer string) change {
	return func(m *member) { m.Settings, m.Known = settings{{"peer", peer, byFlag}}, true }
}

func finalAt(block string) change     { return func(m *member) { m.Final = block } }
func invalidated(block string) change { return func(m *member) { m.Invalidated = []string{block} } }
func met(node int) change             { return func(m *member) { m.Met, m.Heard = []int{node}, []int{node} } }

func dismissed(node int, tip string) change {
	return func(m *member) { m.Dismissed = []dismissal{{name(node), time.Minute, []string{tip}}} }
}

func connected(node int) change {
	return func(m *member) { m.Running, m.Connected = true, []int{node} }
}

// at puts a node on a block of namedHistory.
func at(tip string) change {
	return func(m *member) { m.Tip, m.Height = tip, namedHistory().Blocks[tip].Height }
}

// nodes describes the existing nodes of a case.
type nodes map[int][]change

// household returns nodes on regtest that have stopped in order, with the changes.
func (n nodes) household() household {
	h := newHousehold(regtest)
	for node, changes := range n {
		h[node].folder, h[node].Noted, h[node].NotedID = folder{true, true, true}, true, true
		h[node].ID = name(node)
		if isCopy(node) {
			h[node].ID = name(originals[node])
		}
		for _, apply := range changes {
			apply(&h[node])
		}
	}
	return h
}

// namedHistory has "refund" in a1, so at depth 6 on a6. The branch b lacks it, and c8 has it at depth 1.
func namedHistory() *history {
	h := splitHistory()
	h.Blocks["a7"] = block{Parent: "a6", Height: 7, Work: 7}
	h.Blocks["c8"] = block{Parent: "b7", Height: 8, Work: 8, Txs: []string{"refund"}}
	h.Blocks["easy7"] = block{Parent: "b5", Height: 7, Work: 5.5}
	h.Blocks["hard6"] = block{Parent: "b5", Height: 6, Work: 6.2}
	return h
}

func rulesViolatedIn(h *history) (rules string) {
	for _, v := range check(h).Violations {
		rules += v.Rule
	}
	return rules
}

func rulesViolatedBy(w namedWait) string {
	h := namedHistory()
	w.Subject = "refund"
	h.NamedWaits = []namedWait{w}
	return rulesViolatedIn(h)
}

// waitOnHome returns a wait for "refund" on home, which runs on a6 unless the case moves it.
func (n nodes) waitOnHome(exit int) namedWait {
	n[home] = append([]change{at("a6"), runs}, n[home]...)
	now := n.household()
	return namedWait{answer: answer{Exit: exit}, Subject: "refund", Timeout: patientWait, Before: now, After: now}
}

// checkReunion checks a wait after which home has moved to a tip, and is connected to some peers.
func checkReunion(w namedWait, tip string, peers ...int) report {
	h, reunited := namedHistory(), slices.Clone(w.After)
	reunited[home].Tip, reunited[home].Connected = tip, peers
	h.Outcomes = []outcome{{[]namedWait{w}, reunited}}
	return check(h)
}

// In each case, home confirms, and the reunion moves it to b7.
func TestOnlyWordsOfUserAndStatedLimitsExcuseLoss(t *testing.T) {
	const direct, indirect = true, false
	heavier := []change{at("b7")}
	for name, c := range map[string]struct {
		nodes    nodes
		isDirect bool   // whether home ends up connected to the others
		want     string // a part of the excuse; "" if there is none
	}{
		"a stopped node":         {nodes{ben: heavier}, direct, ""},
		"one that is cut off":    {nodes{ben: {at("b7"), runs}}, direct, ""},
		"a chain of no one":      {nodes{ben: {at("a5")}}, direct, ""},
		"a lighter, final chain": {nodes{ben: {at("b3"), finalAt("b2")}}, direct, ""},
		"a backup of home":       {nodes{ben: heavier, homeBackup: nil}, direct, ""},
		"a backup of ben":        {nodes{benBackup: heavier, ben: nil}, direct, ""},
		"a killed node":          {nodes{ben: {at("b7"), killed}}, direct, ""},
		"killed too early":       {nodes{ben: {at("b7"), killed, unnoted}}, direct, "killed"},
		"another computer":       {nodes{ben: {at("b7"), remote}}, direct, "another computer"},
		"the same in the market": {nodes{home: {inMarket}, bob: heavier}, direct, ""},
		"a full disk":            {nodes{home: {inMarket, diskFull, connected(bob)}, bob: {at("b7"), runs}}, direct, ""},
		"a judge behind a relay": {nodes{home: {inMarket}, eve: {at("b3"), finalAt("b2")}}, indirect, ""},

		"a dismissal":                    {nodes{home: {dismissed(ben, "b1")}, ben: heavier}, direct, "dismissed"},
		"a restart after it":             {nodes{home: {dismissed(ben, "b7")}, ben: {at("b7"), restarted}}, direct, "dismissed"},
		"a restart and new blocks":       {nodes{home: {dismissed(ben, "b1")}, ben: {at("b7"), restarted}}, direct, ""},
		"a second node has that chain":   {nodes{home: {dismissed(cat, "b7")}, ben: heavier, cat: heavier}, direct, ""},
		"a second node has a light part": {nodes{home: {dismissed(cat, "b7")}, ben: {at("b3")}, cat: heavier}, direct, "dismissed"},

		"a backup of a connected peer":     {nodes{home: {connected(ben)}, ben: {at("a6"), runs}, benBackup: heavier}, direct, "same id"},
		"a test's copy":                    {nodes{benCopy: heavier}, direct, "--data-dir"},
		"a copy that home has met":         {nodes{home: {met(benCopy)}, benCopy: heavier}, direct, ""},
		"a copied node that names another": {nodes{ben: {at("b7"), naming("cat")}, benBackup: nil}, direct, "address book"},
		"an uncopied one":                  {nodes{ben: {at("b7"), naming("cat")}}, direct, ""},
		"a node behind a third":            {nodes{ben: {at("b7"), naming("cat")}, cat: nil}, indirect, "third node"},
		"the same, after a meeting":        {nodes{home: {met(ben)}, ben: {at("b7"), naming("cat")}, cat: nil}, indirect, ""},
		"a node that names home":           {nodes{ben: {at("b7"), naming("home")}}, indirect, ""},
		"a node that home has named":       {nodes{home: {naming("ben")}, ben: heavier}, indirect, ""},
	} {
		w := c.nodes.waitOnHome(0)
		var peers []int
		if c.isDirect {
			peers = w.Before.others(home)
		}
		r := checkReunion(w, "b7", peers...)
		isFault := len(r.Violations) == 1 && r.Violations[0].Rule == overruled && r.Outcomes[lost] == 1
		if isFault != (c.want == "") || !strings.Contains(fmt.Sprint(r.Outcomes), c.want) {
			t.Errorf("%s: the result is %v, with %d violations; want the excuse %q", name, r.Outcomes, len(r.Violations), c.want)
		}
	}
}

func TestOutcomeCountsUnderOneResult(t *testing.T) {
	for _, c := range []struct {
		nodes     nodes
		exit      int
		tip, want string
	}{
		{nodes{ben: {at("a5")}}, 0, "a6", stoodAlone},
		{nodes{ben: {at("b5")}}, 0, "a6", stood},
		{nodes{ben: {at("a7")}}, 0, "a7", stood},
		{nodes{ben: {at("c8")}}, 0, "c8", lost},
		{nodes{ben: {at("b7")}}, timedOut, "b7", neededWait},
		{nodes{home: {at("a5")}}, timedOut, "a5", tooShallow},
		{nodes{ben: {at("b5"), killed}}, timedOut, "a6", needlessWait + "a node was killed"},
		{nodes{ben: {at("b5")}}, timedOut, "a6", needlessWait + "without a reason"},
	} {
		if got := checkReunion(c.nodes.waitOnHome(c.exit), c.tip, ben).Outcomes; len(got) != 1 || got[c.want] != 1 {
			t.Errorf("the results are %v, want %q", got, c.want)
		}
	}
	counts := map[string]int{stood: 1, lost: 2, lostExcused + "x": 3, neededWait: 4, needlessWait + "x": 5, needlessWait + "y": 6}
	if got, want := describeOutcomes(counts), "outcomes=21 lost=2 excused=3 needed=4 needless=11"; got != want {
		t.Errorf("the totals are %q, want %q", got, want)
	}
}

func TestCheckWantsWaitToEndWithoutDoubt(t *testing.T) {
	const mustEnd, mayStay = needless, ""
	heavier := []change{at("b7")}
	for name, c := range map[string]struct {
		nodes nodes
		want  string
	}{
		"a heavier chain":                     {nodes{ben: heavier}, mayStay},
		"a heavier one that has it less deep": {nodes{ben: {at("c8")}}, mayStay},
		"a heavier one that has the depth":    {nodes{ben: {at("a7")}}, mustEnd},
		"the same, without ids":               {nodes{ben: {at("a7"), withoutIDs}}, mayStay},
		"an equal chain":                      {nodes{ben: {at("b6")}}, mustEnd},
		"a longer chain with less work":       {nodes{ben: {at("easy7")}}, mustEnd},
		"an empty chain":                      {nodes{ben: nil}, mustEnd},
		"home lacks the depth":                {nodes{home: {at("a5")}}, mayStay},

		"a peer with the depth":       {nodes{home: {connected(ben)}, ben: {at("a6"), runs}}, mustEnd},
		"a peer without it":           {nodes{home: {connected(ben)}, ben: {at("a5"), runs}}, mayStay},
		"a node that cannot be heard": {nodes{ben: {at("a6"), runs}}, mayStay},
		"another computer":            {nodes{ben: {at("b5"), remote}}, mayStay},
		"another network":             {nodes{kim: heavier}, mustEnd},
		"killed with less work":       {nodes{ben: {at("b5"), killed}}, mayStay},
		"a full disk":                 {nodes{home: {diskFull, connected(ben)}, ben: {at("a6"), runs}}, mayStay},
		"the same, but final":         {nodes{home: {diskFull, connected(ben), finalAt("a1")}, ben: {at("a6"), runs}}, mustEnd},

		"a node that wants no peers":       {nodes{ben: {at("b7"), runs, solitary}}, mustEnd},
		"a lighter one that names a peer":  {nodes{ben: {at("b5"), naming("cat")}}, mustEnd},
		"a leftover copy":                  {nodes{home: {met(ben)}, ben: {at("a5")}, benCopy: heavier}, mustEnd},
		"a copy that home has met":         {nodes{home: {met(benCopy)}, ben: {at("a5")}, benCopy: heavier}, mayStay},
		"a lighter node with a backup":     {nodes{ben: {at("b5")}, benBackup: nil, homeBackup: nil}, mustEnd},
		"a fork below the final block":     {nodes{home: {finalAt("a1")}, ben: heavier}, mustEnd},
		"a final payment and a killed one": {nodes{home: {finalAt("a1")}, ben: {at("b7"), killed}}, mustEnd},
		"a fork above the final block":     {nodes{home: {finalAt("root")}, ben: heavier}, mayStay},
		"a lighter, final chain":           {nodes{ben: {at("b3"), finalAt("b2")}}, mayStay},

		"an invalidated chain":        {nodes{home: {invalidated("b2")}, ben: heavier}, mustEnd},
		"an invalidated one, no ids":  {nodes{home: {invalidated("b2")}, ben: {at("b7"), withoutIDs}}, mayStay},
		"a peer could still adopt it": {nodes{home: {invalidated("b2"), connected(cat)}, ben: heavier, cat: {at("a6"), runs}}, mayStay},
	} {
		if got := rulesViolatedBy(c.nodes.waitOnHome(timedOut)); got != c.want {
			t.Errorf("%s: a timeout violates %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckWantsWinningNodeStartedBeforeMining(t *testing.T) {
	const mine = "cairn mine generate 6"
	for _, c := range []struct {
		ben, cure, then string
		isFault         bool
	}{{"b7", mine, "b7", true}, {"b7", "cairn node start ben", "b7", false}, {"b5", mine, "a6", false}} {
		w := nodes{home: {at("a5")}, ben: {at(c.ben)}}.waitOnHome(timedOut)
		w.Cause = &cause{Commands: []string{c.cure}}
		if got := checkReunion(w, c.then, ben).Violations; (len(got) == 1 && got[0].Rule == newBranch) != c.isFault {
			t.Errorf("%s beside %s: violates %v", c.cure, c.ben, got)
		}
	}
}

func TestCheckAllowsMiningAfterSwitchDuringWait(t *testing.T) {
	w := nodes{home: {at("a5")}, ben: {at("b7")}}.waitOnHome(timedOut)
	w.After = nodes{home: {at("b7")}, ben: {at("b7")}}.waitOnHome(timedOut).After
	w.Cause = &cause{Commands: []string{"cairn mine start"}}
	if got := checkReunion(w, "b7", ben).Violations; len(got) > 0 {
		t.Errorf("violates %v", got)
	}
}

func TestNodeIsBehindOnlyByHalfOfBlock(t *testing.T) {
	for tip, want := range map[string]bool{"b6": false, "hard6": false, "b7": true} {
		now := nodes{home: {at("a6"), connected(ben)}, ben: {at(tip), runs}}.household()
		if got := namedHistory().isBehind(now, home); got != want {
			t.Errorf("beside %s, a node on a6 is behind: %v", tip, got)
		}
	}
}

func TestValidatorIsBehindOnlyWithQuorum(t *testing.T) {
	for peers, want := range []bool{false, false, true, true} {
		n := nodes{}
		for _, node := range traders {
			n[node] = []change{at("a6"), runs, validator}
		}
		now := n.household()
		now[shop].Connected = traders[1 : 1+peers]
		if got := namedHistory().isBehind(now, shop); got != want {
			t.Errorf("with %d of the other three validators, a node without a final block is behind: %v", peers, got)
		}
	}
}

func TestStartMustNotWarnOfOwnBlocks(t *testing.T) {
	const message = "behind cat has stopped with a heavier chain, which may undo payments"
	for tip, want := range map[string]int{"a3": cat, "b7": nobody} {
		now := nodes{home: {at("a6"), runs}, ben: {at("a6"), connected(home)}, cat: {at(tip)}}.household()
		started := &typedCommand{answer: answer{From: time.Minute}, Message: message, Before: now}
		if got := namedHistory().falseAlarm(started, now, ben); got != want {
			t.Errorf("with cat on %s, the false alarm is about node %d, want %d", tip, got, want)
		}
	}
}

func TestCheckAllowsForChangesAndDelaysDuringNamedWait(t *testing.T) {
	before := nodes{home: {at("a5"), runs}, ben: {at("b6")}}.household()
	after := nodes{home: {at("a6"), runs}, ben: {at("b6")}}.household()
	for name, w := range map[string]namedWait{
		"home catches up too late": {answer: answer{Exit: timedOut}, Timeout: patientWait, Before: before, After: after},
		"the wait was short":       {answer: answer{Exit: timedOut}, Timeout: patientWait / 2, Before: after, After: after},
	} {
		if got := rulesViolatedBy(w); got != "" {
			t.Errorf("%s: violates %q", name, got)
		}
	}
}

func TestCureMustNameBlocksThatItUndoes(t *testing.T) {
	for _, c := range []struct {
		ben  []change
		text string
		want int
	}{
		{[]change{at("b7")}, "run `cairn node start ben`, after which payments may be undone", 6},
		{[]change{at("b7")}, "starting it undoes 5 blocks", 6},
		{[]change{at("b7")}, "starting it undoes 6 blocks", 0},
		{[]change{at("b7"), killed}, "starting it undoes up to 9 blocks", 0},
		{[]change{at("b7"), killed, unnoted}, "it has stopped", 0},
		{[]change{at("a7")}, "it has stopped", 0},
	} {
		w := &namedWait{Cause: &cause{Text: c.text}, After: nodes{home: {at("a6"), runs}, ben: c.ben}.household()}
		after := nodes{home: {at(w.After[ben].Tip), runs}}.household()
		if got := namedHistory().silentlyUndone(w, ben, after); got != c.want {
			t.Errorf("%q: %d blocks are undone in silence, want %d", c.text, got, c.want)
		}
	}
}

func TestCheckWantsNamedPaymentInBalance(t *testing.T) {
	for after, want := range map[int64]string{100: unpaid, 109: unpaid, 110: "", 5110: ""} {
		if got := rulesViolatedIn(&history{NamedPayments: []namedPayment{{Amount: 10, Before: 100, After: after}}}); got != want {
			t.Errorf("a balance of %d violates %q, want %q", after, got, want)
		}
	}
}

// wordsOf splits a command line, in which two quotes are an empty word.
func wordsOf(line string) (w words) {
	for word := range strings.FieldsSeq(line) {
		w = append(w, strings.Trim(word, `"`))
	}
	return w
}
