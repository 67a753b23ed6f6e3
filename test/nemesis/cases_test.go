package nemesis_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// splitHistory returns a history in which node1 was cut off from its peers node2 and node3, and lost:
//
//	root ── a1 ── … ── a6            node1; a1 contains the payment "refund"
//	     └─ b1 ── … ── b6 ── b7      node2 and node3; b1 contains its rival "pay", which pays 5 CRN to the shop
//
// Each node has root at 0 s, its own branch at 10 s, and b7 at 100 s.
func splitHistory() *history {
	h := &history{Blocks: map[string]block{"root": {}}, Final: "b7"}
	grow := func(branch string, length int, first block) {
		parent := "root"
		for height := 1; height <= length; height++ {
			first.Parent, first.Height, first.Work = parent, height, float64(height)
			parent = branch + string(rune('0'+height))
			h.Blocks[parent], first = first, block{}
		}
	}
	grow("a", 6, block{Txs: []string{"refund"}})
	grow("b", 7, block{Txs: []string{"pay"}, ToShop: 5e8})
	for node, own := range []string{"a6", "b6", "b6"} {
		h.Tips = append(h.Tips, tip{0, node, "root"}, tip{10 * time.Second, node, own}, tip{30 * time.Second, node, own})
		h.Tips = append(h.Tips, tip{40 * time.Second, node, own}, tip{100 * time.Second, node, "b7"})
	}
	h.Links = []link{{0, 0, 1}, {0, 0, 2}, {0, 1, 0}, {0, 1, 2}}
	h.Faults = []period{{5 * time.Second, 90 * time.Second, "split of node1"}}
	return h
}

// during returns an answer of a node during the split.
func during(node int, command string, exit int, out string) answer {
	const from, to = 15 * time.Second, 20 * time.Second
	return answer{From: from, To: to, Node: node, Args: strings.Fields(command), Exit: exit, Out: out}
}

func violatedRules(h *history, a answer) (rules []string) {
	h.Answers = []answer{a}
	for _, v := range check(h).Violations {
		rules = append(rules, v.Rule)
	}
	return slices.Compact(rules)
}

func TestCheckHoldsAnswersAgainstFinalChain(t *testing.T) {
	const shop = "wallet balance --wallet " + shopWallet
	for name, c := range map[string]struct {
		answer answer
		want   string
	}{
		"wait succeeds on the losing side":  {during(0, "wait refund", 0, `{"txid":"refund"}`), undone},
		"wait succeeds on the winning side": {during(1, "wait pay", 0, `{"txid":"pay"}`), unfounded},
		"wait times out":                    {during(0, "wait refund", 2, `{"txid":"refund","result":"pending"}`), ""},
		"wait for one node":                 {during(0, "wait refund --nodes 1", 0, `{"txid":"refund","risk":null}`), ""},
		"wait for one node shows a risk":    {during(0, "wait refund --nodes 1", 0, `{"txid":"refund","risk":0.0006}`), undone},
		"wait for one confirmation":         {during(0, "wait refund --confirmations 1", 0, `{"txid":"refund"}`), ""},
		"wait rules out the winner":         {during(0, "wait pay", 1, `{"txid":"pay","result":"ruled out","conflict":"refund"}`), revived},
		"wait rules out the loser early":    {during(1, "wait refund", 1, `{"txid":"refund","result":"ruled out","conflict":"pay"}`), unfounded},
		"wait fails for another reason":     {during(0, "wait pay", 1, ""), ""},
		"wait calls the loser final":        {during(0, "wait refund --final", 0, `{"txid":"refund"}`), undone},
		"wait calls the winner final":       {during(1, "wait pay --final", 0, `{"txid":"pay","final":true}`), ""},
		"plain wait calls the loser final":  {during(0, "wait refund", 0, `{"txid":"refund","verdict":{"outcome":"final"}}`), undone},
		"plain wait calls the winner final": {during(1, "wait pay", 0, `{"txid":"pay","verdict":{"outcome":"final"}}`), ""},
		"watch ends with a final payment":   {during(1, "watch pay --until 6", 0, `{"txs":[{"txid":"pay","final":true}]}`), ""},
		"watch succeeds without output":     {during(1, "watch pay --until 6", 0, ""), unfounded},
		"watch rules out the winner":        {during(0, "watch pay --until 6", 1, `{"txs":[{"txid":"pay","depths":[{"depth":-1}]}]}`), revived},
		"watch shows a risk in passing":     {during(0, "watch refund", 2, `{"txs":[{"txid":"refund","risk":0.0006}]} {"txs":[]}`), undone},
		"block shows a low risk":            {during(0, "block 1", 0, `{"hash":"a1","risk":0.0006}`), undone},
		"block shows a high risk":           {during(0, "block 5", 0, `{"hash":"a5","risk":0.056}`), ""},
		"block doubts its risk":             {during(0, "block 1", 0, `{"hash":"a1","risk":0.0006,"doubt":"no word from node2"}`), ""},
		"tx shows a conflict":               {during(0, "tx pay", 0, `{"txid":"pay","depth":-1,"verdict":{"outcome":"not yet"}}`), ""},
		"tx calls the winner dead":          {during(0, "tx pay", 0, `{"txid":"pay","verdict":{"dead":true}}`), revived},
		"getdeposits adds the loser":        {during(0, "rpc getdeposits", 0, `{"added":[{"txid":"refund"}]}`), undone},
		"getdeposits adds the winner early": {during(1, "rpc getdeposits", 0, `{"added":[{"txid":"pay"}]}`), unfounded},
		"getdeposits holds the loser back":  {during(0, "rpc getdeposits", 0, `{"added":[],"held":"no word from node2"}`), ""},
		"history warns":                     {during(0, "wallet history", 0, `[{"txid":"pay","confirmations":-1}]`), ""},
		"history does not warn":             {during(0, "wallet history", 0, `[{"txid":"pay","confirmations":-1,"dead":true}]`), revived},
		"balance of the losing branch":      {during(0, shop, 0, `{"confirmed":0,"height":6}`), ""},
		"balance misses a payment":          {during(1, shop, 0, `{"confirmed":0,"height":7}`), wrongBalance},
		"balance includes a new block":      {during(1, shop, 0, `{"confirmed":5,"height":0}`), ""},
		"balance includes a foreign block":  {during(0, shop, 0, `{"confirmed":5,"height":0}`), wrongBalance},
		"balance warns":                     {during(1, shop, 0, `{"confirmed":0,"height":7,"incomplete":"a peer is missing"}`), ""},
		"balance has too much that's final": {during(1, shop, 0, `{"confirmed":5,"final":6,"height":7}`), undone},
	} {
		got := strings.Join(violatedRules(splitHistory(), c.answer), ", ")
		if got != c.want {
			t.Errorf("%s: violated %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckAcceptsWaitsAfterTheSplit(t *testing.T) {
	for _, a := range []answer{
		during(0, "wait pay", 0, `{"txid":"pay","risk":0.0002}`),
		during(0, "wait refund", 1, `{"txid":"refund","result":"ruled out","conflict":"pay"}`),
	} {
		a.To = 99 * time.Second // the last tips are recorded a moment later
		got := violatedRules(splitHistory(), a)
		if got != nil {
			t.Errorf("%v: violated %q", a.Args, got)
		}
	}
}

func TestCheckNeedsWarningOnBalanceAfterLongSplit(t *testing.T) {
	a := during(0, "wallet balance --wallet "+shopWallet, 0, `{"confirmed":0,"height":6}`)
	a.From, a.To = 60*time.Second, 61*time.Second
	h := splitHistory()
	h.Tips = slices.Insert(h.Tips, 4, tip{70 * time.Second, 0, "a6"}, tip{80 * time.Second, 0, "a6"})
	got := violatedRules(h, a)
	if !slices.Equal(got, []string{wrongBalance}) {
		t.Errorf("violated %q", got)
	}
}

func TestCheckLetsWaitDoWithoutPeerThatHasLeftOrIsPriced(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*history)
		want   string
	}{
		"the peer said goodbye": {func(h *history) { h.Goodbyes = []goodbye{{At: time.Second}} }, ""},
		"it said goodbye later": {func(h *history) { h.Goodbyes = []goodbye{{At: time.Minute}} }, unfounded},
		"it returned": {func(h *history) {
			h.Goodbyes, h.Links = []goodbye{{At: time.Second}}, append(h.Links, link{2 * time.Second, 1, 0})
		}, unfounded},
		"its hash rate is known": {func(h *history) { h.Miners = true }, ""},
		"but nothing is amiss":   {func(h *history) { h.Miners, h.Faults = true, nil }, unfounded},
	} {
		h := splitHistory()
		c.change(h)
		if got := strings.Join(violatedRules(h, during(1, "wait pay", 0, `{"txid":"pay"}`)), ", "); got != c.want {
			t.Errorf("%s: violated %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckHoldsClaimsAgainstDistantNode(t *testing.T) {
	rival := strings.Repeat("a", 64)
	h := splitHistory()
	h.Blocks["a1"] = block{Parent: "root", Height: 1, Txs: []string{rival}}
	h.Links, h.Tips[6].ID = []link{{0, 0, 1}}, "a6"
	for i, a := range []answer{
		during(0, "block 1", 0, `{"hash":"a1","risk":0.0006}`),
		during(0, "tx pay", 0, `{"txid":"pay","verdict":{"dead":true},"convergence":{"conflict":"`+rival+`"}}`),
		during(0, "watch pay --until 6", 1, `{"txs":[{"txid":"pay","depths":[{"depth":-1}],"reason":"by `+rival+`"}]}`),
	} {
		got, want := strings.Join(violatedRules(h, a), ", "), []string{undone, revived, revived}[i]
		if got != want {
			t.Errorf("%v: violated %q, want %q", a.Args, got, want)
		}
	}
}

// The payment "late" spends the change of "pay". It loses to "bump" on one branch, and with its parent on the other.
func TestCheckAcceptsAnotherRivalOnEachBranch(t *testing.T) {
	h := splitHistory()
	a := during(1, "wait late", 1, `{"txid":"late","result":"ruled out","conflict":"bump"}`)
	h.Blocks["b1"] = block{Parent: "root", Txs: []string{"pay", "bump"}, Spends: []spend{{"pay", coin{"funds", 0}}, {"bump", coin{"pay", 1}}}}
	for output, want := range []string{"", unfounded} {
		h.Blocks["a1"] = block{Parent: "root", Txs: []string{"refund"}, Spends: []spend{{"refund", coin{"funds", output}}}}
		got := strings.Join(violatedRules(h, a), ", ")
		if got != want {
			t.Errorf("the refund spends output %d: violated %q, want %q", output, got, want)
		}
	}
}

func TestViolationNamesAnswerAndFaults(t *testing.T) {
	h := splitHistory()
	h.Answers = []answer{during(0, "wait refund", 0, `{"txid":"refund"}`)}
	h.Troubles = []trouble{{95 * time.Second, crashed, "node2 ended"}}
	var got []string
	for _, v := range check(h).Violations {
		got = append(got, v.String())
	}
	want := []string{
		"at 95.0 s: node2 ended\n  faults in force: none",
		"at 20.0 s: node1 said that refund is confirmed on all nodes, but the final chain contradicts it\n" +
			"  faults in force: split of node1\n  cairn wait refund began at 15.0 s, and exited with 0\n" + `  {"txid":"refund"}`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestMedianAndLongest(t *testing.T) {
	median, longest := medianAndLongest([]repair{{Took: 9, After: "split"}, {Took: 1}, {Took: 2}})
	if median != 2 || longest.After != "split" {
		t.Errorf("median %v, longest %v", median, longest)
	}
}

func TestFortySeedsDrawEveryFaultAndNetwork(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range uint64(40) {
		p := drawPlan(seed + 1)
		if !reflect.DeepEqual(p, drawPlan(seed+1)) {
			t.Errorf("seed %d draws different plans", p.Seed)
		}
		drawn[p.Shape], drawn[p.Transport] = true, true
		drawn["miners"] = drawn["miners"] || p.Miners
		drawn["large"] = drawn["large"] || len(p.Peers) >= largeNetwork
		drawn["invite"] = drawn["invite"] || p.Invite
		drawn["validators"] = drawn["validators"] || p.Validators > 0
		for _, r := range p.Rounds {
			for _, f := range r.Faults {
				drawn[f.Kind] = true
				drawn["long outage"] = drawn["long outage"] || f.Hold > longOutage
			}
		}
	}
	networks := []string{"chain", "star", "mesh", "tcp", "quic", "both", "invite", "validators", "miners", "large", "long outage", lostDisk}
	for _, want := range slices.Concat(lasting, instant, everyoneOff, absences, ignorance, networks) {
		if !drawn[want] {
			t.Errorf("no seed draws %q", want)
		}
	}
}
