package labcmd

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/terminal"
	"cairn/rpc"
)

func TestLabStatusOfFourNodesFitsScreen(t *testing.T) {
	link := "http://127.0.0.1:14221/?token=" + strings.Repeat("a", 48)
	s := &labStatus{Page: link, Dir: "/home/ann/.cairn/lab"}
	for _, name := range []string{"node1", "node2", "node3", "node4"} {
		s.Nodes = append(s.Nodes, labview.Node{
			Name: name, PID: 4194304, RPC: "127.0.0.1:14221", Page: link, Height: 12345, Peers: 3, Pool: 2, Rate: 16_700, Found: 300,
			Reorgs: rpc.Reorgs{Count: 12, Deepest: 3}, Balance: new(rpc.Amount(118_000*chain.CRN - 224)),
		})
	}
	s.Nodes[1].Away, s.Nodes[1].Trouble = labview.NotRunning, "refused"
	s.Nodes[2].Away, s.Nodes[2].Unreached = labview.CutOff, 3
	s.Nodes[3].Away, s.Nodes[3].Faults = "not heard by node1", []string{"clock 5s ahead"}
	const table = `NODE   STATE        HEIGHT  TIP        PEERS  HASH RATE  BALANCE
node1  running      12345   …00000000  3      16.7 kH/s  117,999.99999776
node2  not running  –       –          –      –          –
node3  cut off      12345   …00000000  0      16.7 kH/s  117,999.99999776
node4  split        12345   …00000000  3      16.7 kH/s  117,999.99999776
  not heard by node1, clock 5s ahead
`
	out := &terminal.OutputBuffer{Width: 80}
	s.print(out)
	text := out.String()
	if !strings.HasPrefix(text, table) || strings.Count(text, "\n") >= 24 || !terminal.Fits(out, text) {
		t.Errorf("the status is not one table on one screen:\n%s", text)
	}
	if strings.Count(text, link) != 5 || strings.Count(text, "pid 4194304, rpc 127.0.0.1:14221, pool 2, found 300, reorgs 12") != 3 {
		t.Errorf("links or counters are missing:\n%s", text)
	}
}
