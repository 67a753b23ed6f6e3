package query

import (
	"strings"
	"testing"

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
