package nemesis_test

import (
	"strings"
	"testing"
)

// A change adapts a node of a case.
type change func(*member)

func runs(m *member)       { m.Running, m.Noted, m.NotedID = true, false, false }
func killed(m *member)     { m.Killed, m.NotedID = true, false }
func unnoted(m *member)    { m.Noted, m.NotedID = false, false }
func withoutIDs(m *member) { m.NotedID = false }
func remote(m *member)     { m.Computer = 1 }

func solitary(m *member) { m.Settings = settings{{"discover", "none", byFile}} }

func choosy(m *member) { m.Settings, m.Known = settings{{"peer", "home", byFlag}}, true }

func finalAt(block string) change     { return func(m *member) { m.Final = block } }
func invalidated(block string) change { return func(m *member) { m.Invalidated = []string{block} } }
func dismissed(node int) change       { return func(m *member) { m.Dismissed = []int{node} } }
func met(node int) change             { return func(m *member) { m.Met = []int{node} } }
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

// In each case, home runs on a6 unless the case moves it, and waits for "refund".
func TestCheckHoldsWaitsAgainstChainsOfNamedNodes(t *testing.T) {
	const holds, ends, either = "must stay open", "must end", "may do either"
	heavier := []change{at("b7")}
	for name, c := range map[string]struct {
		nodes nodes
		want  string
	}{
		"a heavier chain":                     {nodes{ben: heavier}, holds},
		"a heavier one that is cut off":       {nodes{ben: {at("b7"), runs}}, holds},
		"a heavier one that has it less deep": {nodes{ben: {at("c8")}}, holds},
		"a heavier one that has the depth":    {nodes{ben: {at("a7")}}, ends},
		"the same, without ids":               {nodes{ben: {at("a7"), withoutIDs}}, either},
		"an equal chain":                      {nodes{ben: {at("b6")}}, ends},
		"a longer chain with less work":       {nodes{ben: {at("easy7")}}, ends},
		"an empty chain":                      {nodes{ben: nil}, ends},
		"home lacks the depth":                {nodes{home: {at("a5")}}, either},

		"a peer with the depth":       {nodes{home: {connected(ben)}, ben: {at("a6"), runs}}, ends},
		"a peer without it":           {nodes{home: {connected(ben)}, ben: {at("a5"), runs}}, either},
		"a node that cannot be heard": {nodes{ben: {at("a6"), runs}}, either},
		"a dismissed node":            {nodes{home: {dismissed(ben)}, ben: heavier}, either},
		"another computer":            {nodes{ben: {at("b7"), remote}}, either},
		"another network":             {nodes{kim: heavier}, ends},

		"killed after its chain has stood": {nodes{ben: {at("b7"), killed}}, holds},
		"killed at once":                   {nodes{ben: {at("b7"), killed, unnoted}}, either},
		"killed with less work":            {nodes{ben: {at("b5"), killed}}, either},
		"stopped by an earlier release":    {nodes{ben: {at("b7"), unnoted}}, either},

		"a node that wants no peers":        {nodes{ben: {at("b7"), runs, solitary}}, ends},
		"one that chooses its peer":         {nodes{ben: {at("b7"), choosy}}, either},
		"one that chooses it, and has met":  {nodes{home: {met(ben)}, ben: {at("b7"), choosy}}, holds},
		"a leftover copy":                   {nodes{home: {met(ben)}, ben: {at("a5")}, benCopy: heavier}, ends},
		"a copied node that home has met":   {nodes{home: {met(ben)}, ben: heavier, benCopy: nil}, holds},
		"a copied one that it has not":      {nodes{ben: heavier, benCopy: nil}, either},
		"a fork below the final block":      {nodes{home: {finalAt("a1")}, ben: heavier}, ends},
		"a final payment and a killed node": {nodes{home: {finalAt("a1")}, ben: {at("b7"), killed}}, ends},
		"a fork above the final block":      {nodes{home: {finalAt("root")}, ben: heavier}, holds},

		"an invalidated chain":        {nodes{home: {invalidated("b2")}, ben: heavier}, ends},
		"an invalidated one, no ids":  {nodes{home: {invalidated("b2")}, ben: {at("b7"), withoutIDs}}, either},
		"a peer could still adopt it": {nodes{home: {invalidated("b2"), connected(cat)}, ben: heavier, cat: {at("a6"), runs}}, holds},
		"the peer refuses it too": {
			nodes{home: {invalidated("b2"), connected(cat)}, ben: heavier, cat: {at("a6"), runs, invalidated("b2")}}, either,
		},
	} {
		c.nodes[home] = append([]change{at("a6"), runs}, c.nodes[home]...)
		now := c.nodes.household()
		w := namedWait{Timeout: patientWait, Before: now, After: now}
		got := rulesViolatedBy(w)
		w.Exit = timedOut
		got += rulesViolatedBy(w)
		if want := map[string]string{holds: overruled, ends: needless}[c.want]; got != want {
			t.Errorf("%s: the wait %s, but its two results violate %q", name, c.want, got)
		}
	}
}

func TestCheckWantsHeavierNodeStartedBeforeMining(t *testing.T) {
	const mine = "cairn mine generate 6"
	for _, c := range []struct{ tip, cure, want string }{{"b7", mine, newBranch}, {"b7", "cairn node start ben", ""}, {"b5", mine, ""}} {
		now := nodes{home: {at("a5"), runs}, ben: {at(c.tip)}}.household()
		w := namedWait{answer: answer{Exit: timedOut}, Cause: &cause{Commands: []string{c.cure}}, Before: now, After: now}
		if got := rulesViolatedBy(w); got != c.want {
			t.Errorf("%s beside %s: violates %q, want %q", c.cure, c.tip, got, c.want)
		}
	}
}

func TestCheckAllowsForChangesAndDelaysDuringNamedWait(t *testing.T) {
	before := nodes{home: {at("a5"), runs}, ben: {at("b6")}}.household()
	after := nodes{home: {at("a6"), runs}, ben: {at("b6")}}.household()
	for name, w := range map[string]namedWait{
		"home catches up, and confirms": {Before: before, After: after},
		"home catches up too late":      {answer: answer{Exit: timedOut}, Timeout: patientWait, Before: before, After: after},
		"the wait was short":            {answer: answer{Exit: timedOut}, Timeout: patientWait / 2, Before: after, After: after},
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
