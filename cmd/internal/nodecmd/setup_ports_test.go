package nodecmd

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/internal/dirlock"
)

func TestChoosePortsKeepsThoseOfDataDirectory(t *testing.T) {
	for _, c := range []struct {
		name     string
		previous uint16
		peers    []string
		busy     []int
		want     int
		moved    bool
	}{
		{name: "first node", want: 29421},
		{name: "second node", busy: []int{29421}, want: 29431},
		{name: "second node restarts first", previous: 29431, want: 29431},
		{name: "own port is in use", previous: 29421, busy: []int{29421}, want: 29431, moved: true},
		{name: "own port is now the peer's", previous: 29421, peers: []string{"127.0.0.1:29421"}, want: 29431},
		{name: "all nodes share a list of peers", previous: 29421, peers: []string{"29421", "29431"}, want: 29421},
		{name: "a new node with such a list", peers: []string{"29421", "29431"}, want: 29441},
		{name: "the user has edited the port", previous: 4000, want: 4000},
	} {
		chooser := portChooser{peers: c.peers, self: localnode.Node{Last: localnode.Start{PeerPort: c.previous}}}
		m := startOnFreePort(t, chooser, syscall.EADDRINUSE, c.busy...)
		if m.started.PeerPort != c.want {
			t.Errorf("%s: listens on %d", c.name, m.started.PeerPort)
		}
		note := strings.Join(m.movedNotes(), "\n")
		if strings.Contains(note, "port 29421 is in use, so peers must dial port 29431") != c.moved {
			t.Errorf("%s: says %q", c.name, note)
		}
	}
}

func TestChoosePortsLeavesThoseOfOtherNodes(t *testing.T) {
	at := func(name string, port uint16) localnode.Node {
		return localnode.Node{Name: name, Dir: t.TempDir(), Last: localnode.Start{PeerPort: port, RPCPort: port + 1, Reserved: true}}
	}
	ann, ben, cat := at("ann", 29421), at("ben", 29431), at("cat", 29441)
	lock, err := dirlock.Acquire(ben.Dir) // only ben runs
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Release()
	usual, outdated := at("home", 29431), at("old", 80)
	usual.Kind, outdated.Params = localnode.Usual, chain.Regtest()
	script := at("yesterday", 29421)
	script.Last.Reserved = false
	var ten localnode.Nodes
	for i := range uint16(10) {
		ten = append(ten, at("other", 29421+10*i))
	}
	for name, c := range map[string]struct {
		portChooser
		busy, want int
		note       string
	}{
		"beside a running node":       {portChooser{name: "dan", others: localnode.Nodes{ann, ben}}, 0, 29441, ""},
		"in the background":           {portChooser{background: true, others: localnode.Nodes{ann}}, 0, 29431, ""},
		"the first named node":        {portChooser{self: localnode.Node{Kind: localnode.Named}}, 0, 29431, ""},
		"a node that must move":       {portChooser{name: "ann", self: ann, others: localnode.Nodes{ben, cat}}, 29421, 29451, ""},
		"the eleventh node":           {portChooser{background: true, others: ten}, 0, 29521, ""},
		"a script's next run":         {portChooser{name: "dan", others: localnode.Nodes{ann}}, 0, 29421, "has the same ports"},
		"its further nodes":           {portChooser{name: "cat", others: localnode.Nodes{ann, ben, cat}}, 0, 29441, "has the same ports"},
		"after another script":        {portChooser{name: "dan", others: localnode.Nodes{script, ben}}, 0, 29421, "has the same ports"},
		"its own address as a peer":   {portChooser{self: ann, peers: []string{"29421"}}, 0, 29421, ""},
		"a peer with its port":        {portChooser{self: ann, peers: []string{"29421"}, others: ten[:1]}, 0, 29431, "has given up"},
		"the usual directory":         {portChooser{self: usual}, 0, 29431, "set peer_port to 29421 and rpc_port to 29422"},
		"the network had other ports": {portChooser{self: outdated}, 0, 29421, "has given up port 80"},
	} {
		m := startOnFreePort(t, c.portChooser, syscall.EACCES, c.busy) // as Windows reports a reserved port
		note := m.portNote(c.others)
		if m.started.PeerPort != c.want || !strings.Contains(note, c.note) || c.note == "" && note != "" {
			t.Errorf("%s: port %d, %q", name, m.started.PeerPort, note)
		}
	}
}

// startOnFreePort returns the start message of a node on dev, which gets the given error on the busy ports.
func startOnFreePort(t *testing.T, c portChooser, refusal error, busy ...int) startMessage {
	t.Helper()
	port, _ := c.choose(chain.Dev())
	port.DialFirst = false
	taken, err := port.Listen(func(port int) error {
		if slices.Contains(busy, port) {
			return refusal
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return startMessage{
		Setup:   noderun.Setup{Before: c.self, Params: chain.Dev(), Network: noderun.Network{Port: port}},
		started: noderun.Started{PeerPort: taken, PeerAddrs: []string{fmt.Sprint("/ip4/127.0.0.1/tcp/", taken)}},
	}
}
