package nemesis_test

import (
	"reflect"
	"slices"
	"testing"
)

// cutScene returns a chain of three nodes, whose last one has switched its network off, and is the only miner.
func cutScene() scene {
	return scene{
		{Running: true, ID: "one", Connected: []int{1}, Tip: "a", BlockWork: 100},
		{Running: true, ID: "two", Connected: []int{0}, Tip: "a", BlockWork: 100},
		{Running: true, ID: "three", Off: true, Mines: true, Limit: 100, Tip: "b", BlockWork: 100},
	}
}

func TestCheckHoldsCausesAgainstWhatUserDid(t *testing.T) {
	slow := cutScene()
	slow[2].Limit = 10
	for name, c := range map[string]struct {
		scene scene
		node  int
		cause *cause
		want  string
	}{
		"switched off":               {cutScene(), 2, &cause{Code: "network_off"}, ""},
		"another is switched off":    {cutScene(), 0, &cause{Code: "network_off"}, falseCause},
		"absent peer":                {cutScene(), 0, &cause{Code: "peer_away", Peers: []string{"three"}}, ""},
		"deleted directory":          {cutScene(), 0, &cause{Code: "peer_away", Peers: []string{"former"}}, ""},
		"present peer called absent": {cutScene(), 0, &cause{Code: "peer_away", Peers: []string{"three", "two"}}, falseCause},
		"peer with the same tip":     {cutScene(), 0, &cause{Code: "peer_stuck", Peers: []string{"two"}}, falseCause},
		"not alone":                  {cutScene(), 0, &cause{Code: "alone"}, falseCause},
		"no miner on this side":      {cutScene(), 0, &cause{Code: "no_miner"}, ""},
		"the miner sees none":        {cutScene(), 2, &cause{Code: "no_miner"}, falseCause},
		"low limit":                  {slow, 2, &cause{Code: "difficulty"}, ""},
		"usual limit":                {cutScene(), 2, &cause{Code: "difficulty"}, falseCause},
		"nobody is banned":           {cutScene(), 0, &cause{Code: "banned", Peers: []string{"three"}}, falseCause},
		"the port is right":          {cutScene(), 0, &cause{Code: "wrong_port"}, falseCause},
		"nobody has set a clock":     {cutScene(), 0, &cause{Code: "clock"}, falseCause},
		"silence without a miner":    {cutScene(), 0, nil, unexplained},
		"silence with a slow miner":  {slow, 2, nil, unexplained},
		"silence after bad luck":     {cutScene(), 2, nil, ""},
	} {
		got := ""
		for _, v := range check(&history{Diagnoses: []diagnosis{{Node: c.node, Cause: c.cause, Before: c.scene, After: c.scene}}}).Violations {
			got += v.Rule
		}
		if got != c.want {
			t.Errorf("%s: violates %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckFindsPaymentThatWasUndoneAndConfirmedAgain(t *testing.T) {
	h := splitHistory()
	h.Miners, h.User = true, true
	h.Blocks["b7"] = block{Parent: "b6", Height: 7, Txs: []string{"refund"}}
	if rules := violatedRules(h, during(0, "wait refund", 0, `{"txid":"refund"}`)); !slices.Equal(rules, []string{undone}) {
		t.Errorf("on the losing side: %q", rules)
	}
	if rules := violatedRules(h, during(1, "wait pay", 0, `{"txid":"pay"}`)); rules != nil {
		t.Errorf("on the winning side: %q", rules)
	}
}

func TestFortyUserSeedsDrawEveryStep(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range uint64(40) {
		p := drawUserPlan(seed + 1)
		if !reflect.DeepEqual(p, drawUserPlan(seed+1)) {
			t.Errorf("seed %s draws different plans", p.label())
		}
		for _, e := range p.Episodes {
			for _, s := range e.Steps {
				drawn[s.Kind] = true
			}
		}
	}
	kinds := []string{peersOff, mineStop, mineMore, mineLess, ctrlC, kill, startAgain, startIdle, newDirectory, newChain, refuseTip}
	kinds = append(kinds, mineSome, ban, wrongPort, noPeer, shortPause, longPause)
	for _, want := range kinds {
		if !drawn[want] {
			t.Errorf("no seed draws %q", want)
		}
	}
}
