package query

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

func TestOutputNamesPeerThatDisappeared(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("6 6 vanished")
	f.Answer("getrawtransaction", rpc.Tx{})
	f.Answer("getpeerinfo", []rpc.Peer{{}})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{})
	id := cmdtest.ID("tx").String()
	named := []string{"…ooWpeerC is not connected", "`cairn peers dismiss 12D3KooWpeerC --data-dir " + f.Dir + "`"}
	f.Run(t, "tx", id).Expect(t, cmdutil.ExitOK, named...)
	f.Run(t, "peers").Expect(t, cmdutil.ExitOK, append(named, "…ooWpeerC  yes, for 28 min or longer  not connected")...)
	// A quorum does not need the peer, but the risk does.
	f.Run(t, "wait", id, "--nodes", "quorum").Expect(t, cmdutil.ExitOK, "risk unknown: there is no recent word from …ooWpeerC")
}

func TestWaitNamesAMissingPeerOnce(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("5 0", "6 vanished", "7 vanished", "8 8")
	s := f.Run(t, "wait", cmdtest.ID("tx").String())
	s.Expect(t, cmdutil.ExitOK, "at least 6 blocks deep on both nodes")
	if strings.Count(s.Err, "is not connected") != 1 || strings.Contains(s.Out, "is not connected") {
		t.Errorf("stderr:\n%s\nstdout:\n%s", s.Err, s.Out)
	}
}

func TestWaitExplainsThePriceOfAMissingMiner(t *testing.T) {
	f, a := cmdtest.NewFakeNode(t), cmdtest.Agreement("9 9 vanished")
	a.Basis, a.Self.Height, a.Peers[1].Height = &rpc.Basis{}, 109, 100
	a.Self.Hashrate, a.Peers[0].Hashrate, a.Peers[1].Hashrate = new(uint64(8)), new(uint64(7)), new(uint64(1))
	f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: a})
	s := f.Run(t, "wait", cmdtest.ID("tx").String(), "--timeout", "1ms")
	s.Expect(t, cmdutil.ExitUnknown, "but that is not enough", "1 of 3 miners is away, so 10 confirmations are needed instead of 6")
	if strings.Contains(s.Err, "dismiss") || !strings.Contains(s.Out, "dismiss") { // the price is small, so only the timeout suggests it
		t.Errorf("stderr:\n%s\nstdout:\n%s", s.Err, s.Out)
	}
}

func TestPeersDismissForgetsMissingPeers(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("6 vanished")
	f.Answer("dismisspeer", []string{"12D3KooWpeerB", "/ip4/127.0.0.1/tcp/1"})
	f.Run(t, "peers", "dismiss").Expect(t, cmdutil.ExitOK, "dismissed …ooWpeerB and /ip4/127.0.0.1/tcp/1")
	f.Answer("dismisspeer", []string{"12D3KooWpeerB"})
	f.Run(t, "peers", "dismiss", "peerB", "12D3KooWpeerB").Expect(t, cmdutil.ExitOK, "dismissed …ooWpeerB and …ooWpeerB")
	f.Answer("dismisspeer", []string{})
	f.Run(t, "peers", "dismiss").Expect(t, cmdutil.ExitOK, "no peer is missing")
	f.Answer("dismisspeer", rpc.Errorf(rpc.NotAdded, "No missing peer"))
	f.Run(t, "peers", "dismiss", "peerB").Expect(t, cmdutil.ExitFailure, `"peerB" is not a missing peer`)
}
