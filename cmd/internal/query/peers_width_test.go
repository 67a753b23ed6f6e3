package query

import (
	"strings"
	"testing"
	"time"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

func TestPeersFitTerminal(t *testing.T) {
	const name = "Maximiliane-Wolkenstein"
	id, address := "12D3KooW"+strings.Repeat("x", 36)+"ABCDEFGH", cmdtest.FirstAddress()
	agent, at := "cairn/0.11.0("+name+")", "/ip4/192.168.178.123/tcp/20421"
	class := classmate.Class{{ID: id, Agent: agent, Name: name, Payee: "peer:" + name, Address: address}}
	peer := rpc.Peer{ID: id, Agent: agent, Address: at, Tip: new(cmdtest.ID("tip")), Age: rpc.Seconds(time.Second)}
	for width, want := range map[int][]string{
		0:   {id, address, at, agent},
		130: {"cairn/0.11.0", "OFFERS", "192.168.178.123:20421"},
		80:  {"peer:" + name, "…ABCDEFGH", "(not heard now)", "TIP", "192.168.178.123:20421"},
		60:  {"peer:" + name, "…ABCDEFGH", "HEIGHT"},
	} {
		out, names := &terminal.OutputBuffer{Width: width}, nodeclient.PeerNames{id: name}
		sayClass(nil, out, class)
		sayPeers(out, []rpc.Peer{peer}, names, nil)
		sayUnreached(out, []rpc.AddedNode{{Address: at + "/p2p/" + id}}, names)
		if !terminal.Fits(out, out.String()) {
			t.Errorf("too wide for %d columns:\n%s", width, out)
		}
		for _, text := range want {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%q is missing in %d columns:\n%s", text, width, out)
			}
		}
	}
}

func TestPeersListsClassmatesFirst(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getpeerinfo", []rpc.Peer{{ID: "12D3KooWone"}})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{})
	f.Answer("listclassmates", classmate.Class{
		{ID: "12D3KooWone", Name: "Ana Maria", Payee: "peer:one", Address: "a", Self: true},
		{ID: "12D3KooWtwo", Name: "anamaria", Agent: "cairn/1(" + cmdtest.Hostile + ")", Payee: "peer:two", Address: "b"},
	})
	s := f.Run(t, "peers")
	s.Expect(t, cmdutil.ExitOK, "classmates can pay you only as peer:one\n\nPEER")
	s.ExpectEscaped(t)
	if !strings.HasPrefix(s.Out, "PAY AS") {
		t.Error(s.Out)
	}
}

func TestPeersMarksTipsOnForks(t *testing.T) {
	a := cmdtest.Agreement("1 1 0 2 -1 ? ? ?") // the same tip, behind, ahead, on a fork, and three unknown ones
	a.Peers[4].Tip = new(cmdtest.ID("not higher"))
	a.Peers[5].Tip, a.Peers[5].Height = new(cmdtest.ID("higher")), a.Self.Height+1
	var peers []rpc.Peer
	for _, o := range a.Peers {
		peers = append(peers, rpc.Peer{ID: o.Peer, Tip: o.Tip, Height: o.Height, Address: "/ip4/192.168.178.123/tcp/20421"})
	}
	for _, width := range []int{0, 80, 50} {
		out := &terminal.OutputBuffer{Width: width}
		sayPeers(out, peers, nil, forkedPeers(&a))
		rows := strings.Split(out.String(), "\n")[1:]
		for i := range peers {
			if isMarked := strings.HasSuffix(rows[i], "on a fork"); isMarked != (i == 3 || i == 4) {
				t.Errorf("the mark of peer %d is wrong in %d columns:\n%s", i, width, out)
			}
		}
	}
}
