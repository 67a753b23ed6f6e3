package query

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/rpc"
)

func TestSayWhoCountsIsSilentIfTheConnectedPeersCount(t *testing.T) {
	for name, c := range map[string]struct {
		peer    rpc.Opinion
		isShown bool
	}{
		"connected": {rpc.Opinion{Connected: true, Counted: true}, false},
		"absent":    {rpc.Opinion{Counted: true}, true},
		"dismissed": {rpc.Opinion{Connected: true}, true},
	} {
		var out strings.Builder
		sayWhoCounts(&out, &rpc.Agreement{Peers: []rpc.Opinion{{Peer: "ann", Connected: true, Counted: true}, c.peer}})
		if strings.Contains(out.String(), "COUNTS") != c.isShown {
			t.Errorf("%s: %q", name, &out)
		}
	}
}

func TestDescribeCountNamesTheUsersBan(t *testing.T) {
	for name, o := range map[string]rpc.Opinion{
		"vanished":       {Counted: true, Why: string(census.Vanished)},
		"the only miner": {Counted: true, Why: string(census.Banned)},
		"relayed":        {Distant: true, Tip: &chain.Hash{1}},
		"once relayed":   {Distant: true},
	} {
		o.Banned = true
		if counts, why := describeCount(o); counts == "no" || !strings.HasPrefix(why, "banned by you") {
			t.Errorf("%s: %s, %s", name, counts, why)
		}
	}
}
