package walletcmd

import (
	"strings"
	"testing"

	"cairn/rpc"
)

func TestDescribeParties(t *testing.T) {
	output := func(address string, grains rpc.Amount) rpc.Output {
		return rpc.Output{Value: grains, Script: rpc.Script{Address: address}}
	}
	from := func(addresses ...string) *rpc.Tx {
		tx := &rpc.Tx{
			Outputs:   []rpc.Output{output("b", 1), output("own", 2), output("s", 3), output("x", 4), output("s", 5)},
			NodeNames: map[string]string{"b": "ben"}, PeerNames: map[string]string{"s": "peer:sam"}, TracedNames: map[string]string{"c": "peer:sam"},
		}
		for _, a := range addresses {
			tx.Inputs = append(tx.Inputs, rpc.Input{Address: a})
		}
		return tx
	}
	received, sent := &historyEntry{Kind: kindReceived}, &historyEntry{Kind: kindSent, To: []string{"b", "s", "x", "s"}}
	for _, c := range []struct {
		got  []party
		want string
	}{
		{received.describeParties(from("c")), "from peer:sam"},
		{received.describeParties(from("x", "s", "c", "b")), "from peer:sam and ben"},
		{received.describeParties(from("x", "x")), "from x"},
		{received.describeParties(from("x", "y", "z")), "from x +2 more"},
		{
			sent.describeParties(from("own")),
			"to ben (b), 0.00000001 CRN; to peer:sam (s), 0.00000003 CRN; to x, 0.00000004 CRN; to peer:sam (s), 0.00000005 CRN",
		},
		{(&historyEntry{Kind: kindMoved}).describeParties(from("own")), ""},
	} {
		var lines []string
		for _, p := range c.got {
			lines = append(lines, p.String()+p.details)
		}
		if got := strings.Join(lines, "; "); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
