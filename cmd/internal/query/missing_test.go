package query

import (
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
