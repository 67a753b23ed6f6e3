package target_test

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
)

func TestProbableNodeIsTheOneThatTheUserHasTurnedTo(t *testing.T) {
	networks := map[string]*chain.Params{devHome: chain.Dev(), ben: chain.Dev(), regtestHome: chain.Regtest(), cat: chain.Regtest()}
	for name, c := range map[string]struct {
		stopped, running []string
		settings, want   string
	}{
		"no other node":                       {},
		"a new default, and another network":  {stopped: []string{cat}, want: "cat on regtest"},
		"a home before a named node":          {stopped: []string{cat, regtestHome}, want: "home on regtest"},
		"a running node before a home":        {stopped: []string{regtestHome}, running: []string{cat}, want: "cat on regtest"},
		"a typed network excludes the others": {running: []string{cat}, settings: "--network=dev"},
		"a variable may be left over":         {running: []string{cat}, settings: "$network=dev", want: "cat on regtest"},
		"a variable prefers its network":      {stopped: []string{ben}, running: []string{cat}, settings: "$network=dev", want: "ben on dev"},
		"a typed folder is meant":             {running: []string{cat}, settings: "--data-dir=new"},
		"a typed address is meant":            {running: []string{cat}, settings: "--rpc=7"},

		"the default has stopped, and another network runs": {stopped: []string{devHome}, running: []string{cat}, want: "cat on regtest"},
		"all have stopped":                      {stopped: []string{devHome, cat}},
		"the default runs too":                  {running: []string{devHome, cat}},
		"another node of its network runs":      {stopped: []string{devHome}, running: []string{ben, cat}},
		"a variable selects a node that exists": {stopped: []string{devHome}, running: []string{cat}, settings: "$network=dev"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHome(t)
			for _, dir := range c.stopped {
				h.stopped(dir, networks[dir])
			}
			for _, dir := range c.running {
				h.running(dir, networks[dir], "127.0.0.1:1001")
			}
			got := ""
			if n, found := h.resolve(c.settings).ProbableNode(func(localnode.Node) bool { return true }); found {
				got = n.Name + " on " + n.Params.Name
			}
			h.expect("the probable node", got, nil, c.want)
		})
	}
}

func TestFlagsForNameTheNetworkOfAHome(t *testing.T) {
	h := newHomeWithNodes(t)
	h.stopped(regtestHome, chain.Regtest())
	for dir, want := range map[string]string{regtestHome: " --network regtest", cat: " --node cat", "shop": " --data-dir ~/shop"} {
		h.expect(dir, h.resolve("").FlagsFor(localnode.At(dir)), nil, want)
	}
}
