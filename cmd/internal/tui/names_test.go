package tui

import (
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/rpc"
)

// All commands show the name of a disconnected node.
func TestNodeNamesAppearInAllCommands(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	a := cmdtest.Agreement("2 2 0 2 2")
	a.Self.Agent = "cairn/1.0(node1)"
	a.Peers[0].Agent = "cairn/1.0(node2)"
	a.Peers[1].Agent, a.Peers[1].Connected = "cairn/1.0(node3)", false
	a.Peers[2].Agent, a.Peers[3].Agent = "cairn/1.0(twin)", "cairn/1.0(twin)"
	f.Answer("getconvergence", rpc.ConvergenceInfo{ID: cmdtest.ID("tx"), Kind: rpc.KindTx, Agreement: a})
	f.Answer("getrawtransaction", rpc.Tx{ID: cmdtest.ID("tx")})
	f.Answer("getrawmempool", []string{})
	f.Answer("getpeerinfo", []rpc.Peer{})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{{Address: "/ip4/127.0.0.1/tcp/3/p2p/" + a.Peers[1].Peer}})
	tx := cmdtest.ID("tx").String()
	f.Run(t, "tx", tx).Expect(t, cmdutil.ExitOK, "\nnode2 ", "\nnode3 ", cmdutil.Offline,
		"\n"+cmdutil.ShortPeer(a.Peers[2].Peer), "\n"+cmdutil.ShortPeer(a.Peers[3].Peer))
	f.Run(t, "wait", tx, "--nodes", "quorum", "--confirmations", "1").Expect(t, cmdutil.ExitOK, "node1 2 (this node), node2 2, node3 0, …")
	c := change{Nodes: nodeTips(&a), Txs: []watched{{ID: cmdtest.ID("tx"), Depths: query.CountedRows(a)}}, names: cmdutil.NamesOf(&a)}
	var line strings.Builder
	c.print(&line, cmdutil.Short)
	if !strings.Contains(line.String(), "node2 2, node3 0, …") || !strings.Contains(line.String(), "node3 9 ") || c.Nodes[2].Name != "node3" {
		t.Errorf("%s, %+v", line.String(), c.Nodes)
	}
	f.Answer("getnetworkinfo", rpc.NetworkInfo{Active: true})
	f.Run(t, "peers").Expect(t, cmdutil.ExitOK, "keeps trying: node3, /ip4/127.0.0.1/tcp/3")
	s := (&nodeSource{observer: newObserver(nil, maxShown)}).countedNodes(&rpc.ConvergenceInfo{Agreement: a})
	if len(s) != 5 || s[2].Name != "node3" || s[2].Away != cmdutil.Offline || s[1].Away != "" {
		t.Errorf("%+v", s)
	}
}

func TestPeersAreSortedByNameInNaturalOrder(t *testing.T) {
	a := cmdtest.Agreement("1 1 1 1 1 1 1")
	for i, name := range []string{"node10", "", "node2", "alice", "", "node1"} {
		if name != "" {
			a.Peers[i].Agent = "cairn/1.0(" + name + ")"
		}
	}
	names := cmdutil.NamesOf(&a)
	var got []string
	for _, o := range cmdutil.PeersByName(&a) {
		got = append(got, names.Label(o.Peer))
	}
	want := []string{"alice", "node1", "node2", "node10", cmdutil.ShortPeer(a.Peers[1].Peer), cmdutil.ShortPeer(a.Peers[4].Peer)}
	if !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
