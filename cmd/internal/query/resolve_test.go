package query

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge/stall"
	"cairn/rpc"
)

// Commands accept shortened ids that are unique.
func TestResolveIDAcceptsAbbreviations(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	old, recent, waits := cmdtest.ID("old").String(), cmdtest.ID("recent").String(), cmdtest.ID("waits").String()
	twin := cmdtest.ID("recent") // differs only in its first digits
	twin[31] ^= 1
	f.AnswerIDs(cmdtest.ID("recent"), twin, cmdtest.ID("side block"), cmdtest.ID("waits"))
	f.Answer("getblockcount", 250)
	f.Answer("getbestblockhash", cmdtest.ID("block250"))
	f.Answers["getblockhash"] = func(params []json.RawMessage) any { return cmdtest.ID("block" + string(params[0])) }
	f.Answer("getblock", map[string]any{"tx": []chain.Hash{cmdtest.ID("coinbase")}})
	f.AnswerFor(t, "getblock", cmdtest.ID("block7"), map[string]any{"tx": []chain.Hash{cmdtest.ID("coinbase7"), cmdtest.ID("old")}})
	for typed, want := range map[string]string{
		waits: waits, "0x" + waits: waits, "0X" + strings.ToUpper(waits): waits, "0X" + strings.ToUpper(waits[:8]): waits,
		" " + waits[:20] + "\n" + waits[20:]: waits,
		"…" + waits[56:]:                     waits, "..." + waits[56:]: waits, waits[56:]: waits, waits[:8]: waits,
		waits[:4] + "…" + waits[60:]: waits,
		recent[:12]:                  recent, old[:8] + "…": old, old[:8]: old,
		"…" + cmdtest.ID("side block").Short(): cmdtest.ID("side block").String(),
	} {
		cmd, err := cmdtest.Configure(t, "wait", "--data-dir", f.Dir)
		if err != nil {
			t.Fatal(err)
		}
		cmd.SetContext(t.Context())
		if got, err := nodeclient.ResolveID(cmdutil.NewEnv(cmd), typed); err != nil || got.String() != want {
			t.Errorf("%q means %v, %v; want %s", typed, got, err, want)
		}
		if strings.HasPrefix(typed, "0X") {
			if got, err := blockID(cmdutil.NewEnv(cmd), nil, typed); err != nil || got.String() != want {
				t.Errorf("block %q is %v, %v; want %s", typed, got, err, want)
			}
		}
	}
	f.Run(t, "wait", "…"+recent[56:]).Expect(t, cmdutil.ExitUsage, "may be "+recent+" or "+twin.String())
	f.Run(t, "tx", "…0000").Expect(t, cmdutil.ExitUnknown, "knows no transaction or block with the id …0000")
	f.Run(t, "wait", "12").Expect(t, cmdutil.ExitUsage, `"12" is not an id`)
}

func TestRPCPassesOnlyWholeIDsToMethods(t *testing.T) {
	block, tx, twin := cmdtest.ID("block"), cmdtest.ID("tx"), cmdtest.ID("tx")
	twin[31] ^= 1
	end, whole := "…"+block.Short(), `"`+block.String()+`"`
	for line, want := range map[string]string{
		"reconsiderblock " + end:                                 "[" + whole + "]",
		"getblock verbosity=2 blockhash=" + block.Short():        "[" + whole + ",2]",
		"getblockstats " + end:                                   "[" + whole + "]",
		`gettxoutproof ["` + end + `",` + whole + "]":            "[[" + whole + "," + whole + "]]",
		`gettxspendingprevout [{"txid":"` + end + `","vout":1}]`: `[[{"txid":` + whole + `,"vout":1}]]`,
		"getblockstats 12345678":                                 "[12345678]",
		"invalidateblock " + block.Short()[1:]:                   `["` + block.Short()[1:] + `"]`, // it could be a height
		"help " + block.Short():                                  `["` + block.Short() + `"]`,
	} {
		f, words := cmdtest.NewFakeNode(t), strings.Fields("rpc "+line)
		f.AnswerIDs(block)
		f.Answer(words[1], nil)
		f.Run(t, words...).Expect(t, cmdutil.ExitOK)
		f.ExpectCalls(t, words[1]+want, words[1])
	}
	f := cmdtest.NewFakeNode(t)
	f.AnswerIDs(tx, twin)
	f.Run(t, "rpc", "invalidateblock", end).Expect(t, cmdutil.ExitUnknown, "knows no transaction or block")
	f.Run(t, "rpc", "invalidateblock", "…"+tx.Short()).Expect(t, cmdutil.ExitFailure, "is ambiguous")
	f.ExpectCalls(t, "", "invalidateblock")
}

func TestCommandsNameTheCauseOfAnUnknownID(t *testing.T) {
	id, notFound := cmdtest.ID("tx"), rpc.Errorf(rpc.NotFound, "No such transaction or block")
	f := cmdtest.NewFakeNode(t)
	f.AnswerIDs()
	for _, method := range []string{"getrawtransaction", "getstory", "getblock"} {
		f.Answer(method, notFound)
	}
	for sync, want := range map[string]string{"": "check the id|cairn tips", "catching up": "may not have reached it: .*catching up"} {
		f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: cmdtest.Agreement("1 1"), Conditions: &rpc.Conditions{Sync: sync}})
		f.AnswerFor(t, "getconvergence", id, notFound)
		for _, command := range []string{"tx", "explain", "block"} {
			for _, typed := range []string{id.String(), "…" + id.Short()} {
				if r := f.Run(t, command, typed); r.Code != cmdutil.ExitUnknown || !regexp.MustCompile(want).MatchString(r.Err) {
					t.Errorf("%s %s: %+v, want %s", command, typed, r, want)
				}
			}
		}
	}
}

func TestResolvePeerAcceptsNames(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	a := cmdtest.Agreement("2 2 0")
	a.Peers[0].Agent, a.Peers[1].Agent = "cairn/1.0(node2)", "cairn/1.0(node3)"
	f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: a})
	f.Run(t, "peers", "ban", "node9").Expect(t, cmdutil.ExitFailure, `no peer is called "node9" (the node knows node2 and node3)`)
	var banned string
	f.Answers["setban"] = func(params []json.RawMessage) any { banned = string(params[0]); return nil }
	for typed, want := range map[string]string{
		"node3": a.Peers[1].Peer, "…" + a.Peers[0].Peer[8:]: a.Peers[0].Peer, "192.0.2.0/24": "192.0.2.0/24",
		"192.0.2.7": "192.0.2.7",
	} {
		f.Run(t, "peers", "ban", typed).Expect(t, cmdutil.ExitOK, "banned "+typed+" for")
		if banned != `"`+want+`"` {
			t.Errorf("%s: %s was banned", typed, banned)
		}
	}
}

func TestPeersCommandsAcceptNamesOfClassmates(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	const rosa, sam, twin, kim = "12D3KooWrosa1111", "12D3KooWsam22222", "12D3KooWsam33333", "12D3KooWkim44444"
	const address = "/ip4/192.0.2.7/tcp/29421"
	f.Answer("listclassmates", []rpc.Classmate{{ID: rosa, Name: "rosa"}, {ID: sam, Name: "sam"}, {ID: twin, Name: "sam"}})
	f.Answer("getconvergence", rpc.ConvergenceInfo{})
	f.Answer("listbanned", []rpc.Ban{{Address: kim, Agent: "cairn/1.0(kim)"}})
	f.Answer("getnodeaddresses", []rpc.KnownNode{{Multiaddr: address + "/p2p/" + rosa}})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{{Address: address, ID: rosa}})
	var got string
	for _, method := range []string{"addnode", "disconnectnode", "dismisspeer", "setban"} {
		f.Answers[method] = func(params []json.RawMessage) any { got = string(params[0]); return nil }
	}
	for line, want := range map[string]string{
		"add peer:rosa": address + "/p2p/" + rosa, "forget peer:rosa": address, "drop peer:rosa": rosa, "dismiss peer:rosa": rosa,
		"ban PEER:Rosa": rosa, "ban peer:sam33333": twin, "ban peer:" + sam: sam, "unban peer:kim": kim, "add peer:29421": "peer:29421",
	} {
		got = ""
		f.Run(t, strings.Fields("peers "+line)...).Expect(t, cmdutil.ExitOK)
		if got != `"`+want+`"` {
			t.Errorf("peers %s: the node got %s, want %s", line, got, want)
		}
	}
	for word, want := range map[string]string{"peer:sam": "ambiguous", "peer:ada": "no peer is called", "peer:all": "name one node"} {
		f.Run(t, "peers", "ban", word).Expect(t, cmdutil.ExitFailure, want)
	}
}

func TestPeersUnbanKnowsWhichNamesAreBanned(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	const kim = "12D3KooWkim44444"
	f.Answer("getconvergence", rpc.ConvergenceInfo{Conditions: &rpc.Conditions{Former: []stall.FormerPeer{{ID: kim, Name: "kim"}}}})
	f.Answer("listbanned", []rpc.Ban{{Address: kim}})
	f.Answer("setban", nil)
	f.Run(t, "peers", "unban", "kim").Expect(t, cmdutil.ExitOK, "unbanned kim")
	f.Run(t, "peers", "unban", "rosa").Expect(t, cmdutil.ExitFailure, "rosa is not banned")
}
