package tui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/stall"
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
	f.Run(t, "tx", tx).Expect(t, cmdutil.ExitOK, "\nnode2 ", "\nnode3 ", nodeclient.Offline,
		"\n"+valuetext.ShortPeer(a.Peers[2].Peer), "\n"+valuetext.ShortPeer(a.Peers[3].Peer))
	f.Run(t, "wait", tx, "--nodes", "quorum", "--confirmations", "1").Expect(t, cmdutil.ExitOK, "node1 2 (this node), node2 2, node3 0, …")
	c := change{
		Nodes: nodeTips(&a), Txs: []watched{{ID: cmdtest.ID("tx"), Depths: confirmation.CountedRows(a)}},
		names: nodeclient.NamesOf(&a),
	}
	var line strings.Builder
	c.print(&line, terminal.Abbreviate)
	if !strings.Contains(line.String(), "node2 2, node3 0, …") || !strings.Contains(line.String(), "node3 9 ") || c.Nodes[2].Name != "node3" {
		t.Errorf("%s, %+v", line.String(), c.Nodes)
	}
	f.Answer("getnetworkinfo", rpc.NetworkInfo{Active: true})
	f.Run(t, "peers").Expect(t, cmdutil.ExitOK, "keeps trying: node3, /ip4/127.0.0.1/tcp/3")
	s := (&nodeSource{observer: newObserver(nil, maxShown)}).countedNodes(&rpc.ConvergenceInfo{Agreement: a})
	if len(s) != 5 || s[2].Name != "node3" || s[2].Away != nodeclient.Offline || s[1].Away != "" {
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
	names := nodeclient.NamesOf(&a)
	var got []string
	for _, o := range nodeclient.PeersByName(&a) {
		got = append(got, names.Label(o.Peer))
	}
	want := []string{"alice", "node1", "node2", "node10", valuetext.ShortPeer(a.Peers[1].Peer), valuetext.ShortPeer(a.Peers[4].Peer)}
	if !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestScreenCallsItsNodeByOneName(t *testing.T) {
	w := ownSplit(t)
	w.nodes[0].Answer("getlosses", rpc.Losses{
		Text: "You lost 100 CRN in rewards.", Losers: []rpc.Loser{{Name: rpc.OwnLabel, Rewards: rpc.Amount(100 * chain.CRN)}},
		Payments: []chain.Hash{cmdtest.ID("near")},
	})
	w.poll()
	w.part(0, 0, 0)
	w.mine(1, "", 1, 0, 2)
	w.poll()
	s := w.screen(130, 45)
	expectTexts(t, s.text(), "home’s payment to cat is undone", "home lost 100 CRN in rewards.", "home and cat gave up", "home → cat")
	for _, s.page = range []int{mainPage, txPage, balancePage} {
		if other := regexp.MustCompile(`\b([Yy]our?|Home)\b`).FindString(s.text()); other != "" {
			t.Errorf("home is called %q:\n%s", other, s.text())
		}
	}
}

func TestScreenKeepsSpellingOfNameThatBeginsNote(t *testing.T) {
	w := newWorld(t, false, "ann", "alice")
	w.follow("g", 0, 1)
	w.pay("tx", "ann", "alice", "coin", 5, 0)
	w.mine(2, "tx", 0, 1)
	w.follow("-", 1)
	w.mine(1, "", 0)
	w.poll()
	w.screen(80, 24).expect(t, "\n alice is away, so")
	w.nodes[0].stall = &rpc.Stall{Code: stall.PeerAway, Text: "alice is not connected"}
	w.poll()
	w.screen(80, 24).expect(t, "\n alice is not connected.")
}

// Each of these characters fills two columns.
func TestScreenAlignsColumnsBesideWideNames(t *testing.T) {
	const name = "日本語のとても長い名前です"
	w := newWorld(t, false, "ann", name)
	w.follow("g", 0, 1)
	w.pay("first", "ann", "ben", "first coin", 5, 0)
	w.pay("second", "ann", name, "second coin", 5, 0)
	w.mineWaiting(0, 1)
	w.poll()
	s := w.screen(100, 45)
	checkFits(t, s)
	expectColumn := func(pattern string, rows int) {
		t.Helper()
		var starts []int
		for _, before := range regexp.MustCompile(`(?m)^(.*?) `+pattern).FindAllStringSubmatch(s.text(), -1) {
			starts = append(starts, columns(before[1]))
		}
		if len(starts) != rows || slices.Min(starts) != slices.Max(starts) {
			t.Errorf("%s is in the columns %v:\n%s", pattern, starts, s.text())
		}
	}
	expectColumn(`■·+ 1`, 2)
	expectColumn(`( 9|10),\d+ CRN`, 2)
	expectColumn(`same\b`, 2)
	press(s, "enter")
	expectColumn(`(DEPTH|■·+ 1)`, 3)
	s.expect(t, "\n "+name+" ")
}
