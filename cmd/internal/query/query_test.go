package query

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/converge/verdict"
	"cairn/rpc"
)

func TestStatusCommandPrintsNodeState(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getstatus", rpc.Status{
		Network: "dev", Version: "v1.2.3", ID: "12D3KooWself", Uptime: 3725, Height: 41, Tip: cmdtest.ID("tip"), Headers: 50, Syncing: true,
		Peers: 2, Active: true, Listen: []string{"/ip4/127.0.0.1/tcp/1"}, Pool: rpc.StatusPool{Count: 3, Bytes: 672},
		Mining: rpc.MiningStatus{
			On: true, Hashrate: 333_400, Threads: 2, Limit: 1_000_000, Found: 1, Expected: 120,
			Why: "the clock is behind",
		},
		Reorgs:   rpc.Reorgs{Count: 2, Deepest: 5},
		Warnings: []string{"careful" + cmdtest.Hostile},
	})
	s := f.Run(t, "status")
	s.Expect(t, cmdutil.ExitOK, "network  dev", "height   41 of 50, catching up", "tip      "+cmdtest.ID("tip").String(), "peers    2\n",
		"mempool  3 transactions, 672 bytes",
		"mining   on, 333 kH/s with 2 threads, at most 1 MH/s; paused: the clock is behind", "found    1 block, one in 2 min 0 s expected",
		"2 since the start, the deepest undid 5 blocks", "up 1 h 2 min", "listens  /ip4/127.0.0.1/tcp/1", "warning  careful")
	s.ExpectEscaped(t)
	type status struct {
		Network, Tip, Work string
		Height, Peers      int
		Mempool            struct{ Count, Bytes int }
		Mining             struct {
			On                bool
			Hashrate, Threads int
		}
	}
	got := cmdtest.Decode[status](t, f.Run(t, "status", "--json"))
	if got.Network != "dev" || got.Tip != cmdtest.ID("tip").String() || got.Height != 41 || got.Peers != 2 || got.Mempool.Count != 3 ||
		got.Mempool.Bytes != 672 || !got.Mining.On || got.Mining.Hashrate != 333_400 || got.Mining.Threads != 2 {
		t.Errorf("%+v", got)
	}
	f.Answer("getstatus", rpc.Status{
		Height: 41, Headers: 50_000, Syncing: true,
		Sync: &rpc.Sync{Height: 41, Target: 50_000, Blocks: 555.1, Txs: 12_345.6, Left: new(int64(90))},
	})
	f.Run(t, "status").Expect(t, cmdutil.ExitOK, "41, catching up: block 41 of 50000, 555 blocks/s, 12346 transactions/s, 1 min 30 s left")
}

func TestPeersCommandListsConnectedPeers(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getpeerinfo", []rpc.Peer{})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{})
	f.Answer("getnetworkinfo", rpc.NetworkInfo{Active: true})
	f.Run(t, "peers").Expect(t, cmdutil.ExitOK, "no peers: `cairn peers add HOST:PORT")
	f.Answer("getnetworkinfo", rpc.NetworkInfo{})
	f.Run(t, "peers").Expect(t, cmdutil.ExitOK, "no peers, because the node is disconnected: `cairn peers on")
	f.Answer("getpeerinfo", []rpc.Peer{
		{
			ID: "12D3KooWone", Address: "/ip4/127.0.0.1/tcp/1", Agent: cmdtest.Hostile, Inbound: true,
			Tip: new(cmdtest.ID("tip")), Height: 41, Age: rpc.Seconds(3 * time.Second), Ping: rpc.Seconds(time.Millisecond),
		},
		{ID: "12D3KooWtwo", Address: "/ip4/127.0.0.1/tcp/2", Agent: "cairn/2"},
	})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{
		{Address: "/ip4/127.0.0.1/tcp/2", Connected: true},
		{Address: "/ip4/127.0.0.1/tcp/3", Until: time.Now().Add(time.Hour).Unix(), Reason: cmdtest.Hostile},
		{Address: "/ip4/127.0.0.1/tcp/4"},
	})
	s := f.Run(t, "peers")
	s.Expect(t, cmdutil.ExitOK, "not connected, banned for another 59 min", "broke the rules", "the node keeps trying: /ip4/127.0.0.1/tcp/4")
	s.Expect(t, cmdutil.ExitOK, "12D3KooWone  in   41      "+cmdtest.ID("tip").String()+"  3.0 s ago  1 ms",
		`\x1b[2J`, "12D3KooWtwo  out  ?       ?")
	s.ExpectEscaped(t)
	if got := cmdtest.Decode[[]rpc.Peer](t, f.Run(t, "peers", "--json")); len(got) != 2 || got[0].Height != 41 {
		t.Errorf("%+v", got)
	}
}

// The commands that change peers call the RPC methods of Bitcoin Core.
func TestPeersSubcommandsCallRPC(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	methods := []string{"addnode", "disconnectnode", "setnetworkactive", "setban"}
	for _, method := range methods {
		f.Answer(method, nil)
	}
	f.Run(t, "peers", "add", "/ip4/127.0.0.1/tcp/1").Expect(t, cmdutil.ExitOK, "added")
	f.Run(t, "peers", "forget", "/ip4/127.0.0.1/tcp/1").Expect(t, cmdutil.ExitOK, "forgot")
	f.Run(t, "peers", "add", " [::1]:29421").Expect(t, cmdutil.ExitOK, "added")
	f.Run(t, "peers", "drop", "12D3KooWone", "--json").Expect(t, cmdutil.ExitOK, `"done": "dropped 12D3KooWone"`)
	f.Run(t, "peers", "ban", "12D3KooWone", "--for", "10m").Expect(t, cmdutil.ExitOK, "banned 12D3KooWone for 10 min")
	f.Run(t, "peers", "unban", "12D3KooWone").Expect(t, cmdutil.ExitOK, "unbanned")
	f.Run(t, "peers", "off").Expect(t, cmdutil.ExitOK, "cairn peers on")
	f.Run(t, "peers", "on").Expect(t, cmdutil.ExitOK, "the network is on")
	want := `addnode["/ip4/127.0.0.1/tcp/1","add"] addnode["/ip4/127.0.0.1/tcp/1","remove"] ` +
		`addnode["[::1]:29421","add"] disconnectnode["12D3KooWone"] setban["12D3KooWone","add",600] ` +
		`setban["12D3KooWone","remove"] setnetworkactive[false] setnetworkactive[true]`
	f.ExpectCalls(t, want, methods...)
	f.Answer("disconnectnode", rpc.Errorf(rpc.NotConnected, "Node not found in connected nodes"))
	f.Run(t, "peers", "drop", "nobody").Expect(t, cmdutil.ExitFailure, `no connected peer has the name, id or address "nobody"`, "cairn peers")
	f.Answer("listbanned", []rpc.Ban{})
	f.Run(t, "peers", "banned").Expect(t, cmdutil.ExitOK, "no bans")
	f.Answer("listbanned",
		[]rpc.Ban{{Address: "192.0.2.0/24", Duration: 86400, Remaining: 7200}, {Address: "12D3KooWone", Reason: cmdtest.Hostile}})
	f.Run(t, "peers", "banned").Expect(t, cmdutil.ExitOK, "192.0.2.0/24  24 h 0 min  2 h 0 min  manual", `\x1b[2J`)
	f.Answer("getconvergence",
		rpc.ConvergenceInfo{Agreement: rpc.Agreement{Peers: []rpc.Opinion{{Peer: "12D3KooWone", Agent: "cairn/1(node3)"}}}})
	f.Run(t, "peers", "banned").Expect(t, cmdutil.ExitOK, "node3, 12D3KooWone")
	f.Run(t, "peers", "cut").Expect(t, cmdutil.ExitFailure, `no command "cut"`)
}

// The external miners with the highest hash rates are listed, and their names are escaped.
func TestStatusShowsStratumMiners(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	miners := &rpc.StratumStatus{
		Listen: "127.0.0.1:29423", Connections: 3, Hashrate: 5_000_000, Found: 4, Lost: 1, Expected: 2,
		Shares: rpc.Shares{Accepted: 90, Stale: 2, Low: 1},
	}
	for i := range 10 + 1 {
		miners.Workers = append(miners.Workers, rpc.StratumWorker{
			Name: fmt.Sprintf("rig%d%s", i, cmdtest.Hostile), Connections: 1, Hashrate: uint64(1000 * i),
			Shares: rpc.Shares{Accepted: 9, Duplicate: 1, Invalid: 2},
		})
	}
	f.Answer("getstatus", rpc.Status{Stratum: miners})
	s := f.Run(t, "status")
	s.Expect(t, cmdutil.ExitOK, "127.0.0.1:29423, 3 connections, 5 MH/s, 4 blocks found, 1 lost, "+
		"one in 2.0 s expected; shares: 90 good, 2 stale, 1 above the target",
		"rig10", "10 kH/s, 0 blocks found; shares: 9 good, 1 duplicate, 2 invalid")
	s.ExpectAbsent(t, "rig0")
	s.ExpectEscaped(t)
}

func TestTxCommandShowsDoubleSpentTransaction(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such mempool or blockchain transaction"))
	f.AnswerDepths("-1 0 ?")
	s := f.Run(t, "tx", cmdtest.ID("tx").String())
	s.Expect(t, cmdutil.ExitOK, "Neither a block nor the mempool contains this payment.", "which spends the same coin",
		"this node  -1", "…ooWpeerB  0", "…ooWpeerC  ?")
	s.ExpectEscaped(t)
	got := cmdtest.Decode[txView](t, f.Run(t, "tx", cmdtest.ID("tx").String(), "--json"))
	if *got.Depth != -1 || got.Tx != nil || len(got.Convergence.Peers) != 2 {
		t.Errorf("%+v", got)
	}
	f.AnswerDepths("never seen")
	f.Run(t, "tx", cmdtest.ID("tx").String()).Expect(t, cmdutil.ExitUnknown, "does not know", "forgotten")
	f.Answer("getconvergence", rpc.ConvergenceInfo{ID: cmdtest.ID("tx"), Kind: rpc.KindBlock, Agreement: cmdtest.Agreement("1 1")})
	f.Run(t, "tx", cmdtest.ID("tx").String()).Expect(t, cmdutil.ExitFailure, "is a block", "cairn block")
}

func TestTxCommandShowsConfirmedTransaction(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	fee := rpc.Amount(460)
	f.Answer("getrawtransaction", rpc.Tx{
		ID: cmdtest.ID("tx"), Size: 230, Fee: &fee, Block: new(cmdtest.ID("block")), Height: new(uint64(7)),
		Inputs:  []rpc.Input{{Tx: new(cmdtest.ID("before")), Index: new(uint32(2)), Value: new(rpc.Amount(chain.CRN)), Address: "dcrn1from"}},
		Outputs: []rpc.Output{{Value: rpc.Amount(chain.CRN) - fee, Script: rpc.Script{Address: "dcrn1to"}}},
		Memo:    []byte(cmdtest.Hostile), MemoText: cmdtest.Hostile,
	})
	f.AnswerDepths("3 2 (1)")
	s := f.Run(t, "tx", cmdtest.ID("tx").String())
	s.Expect(t, cmdutil.ExitOK, "block  "+cmdtest.ID("block").String()+" at height 7",
		"dcrn1from, output 2 of "+cmdtest.ID("before").String()+"  1\n", "\ndcrn1to ", " 0.9999954\n",
		"0.0000046 CRN for 230 bytes, 2000 grains per 1000 bytes", `cairn/1.0\x1b[2J`,
		"this node  3", "…ooWpeerC  1", "not counted")
	s.ExpectEscaped(t)
}

func TestTxFitsTerminalWithWholeAddressOfStranger(t *testing.T) {
	own, stranger := cmdtest.FirstAddress(), cmdtest.OtherAddress()
	k := &nodeclient.Knowledge{ConvergenceInfo: rpc.ConvergenceInfo{Agreement: cmdtest.Agreement("6 6 6 6")}}
	k.Facts = k.Agreement.Facts(rpc.Clean)
	in := rpc.Input{Tx: new(cmdtest.ID("before")), Index: new(uint32(2)), Value: new(rpc.Amount(10_000 * chain.CRN)), Address: own}
	view := &txView{Convergence: &k.ConvergenceInfo, known: k, Judged: confirmation.JudgedBy(k.Judge(verdict.Usual)), Tx: &rpc.Tx{
		Size: 230, Fee: new(rpc.Amount(461)), Block: new(cmdtest.ID("block")), Height: new(uint64(7)), Inputs: []rpc.Input{in, in},
		Outputs: []rpc.Output{
			{Value: 1_234_512_345_678, Script: rpc.Script{Address: stranger}}, {Value: 1, Label: "you", Script: rpc.Script{Address: own}},
		},
	}}
	screen := &terminal.OutputBuffer{Width: 80}
	view.print(screen)
	text := screen.String()
	if strings.Count(text, "\n") > 23 || !terminal.Fits(screen, text) ||
		!strings.Contains(text, stranger+"  12345.12345678\n") || !strings.Contains(text, "\nyou …"+own[len(own)-5:]) {
		t.Error(text)
	}
}

func TestBlockCommandPrintsBlockDetails(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getblockhash", rpc.Errorf(rpc.InvalidParameter, "Block height out of range"))
	f.AnswerFor(t, "getblockhash", 41, cmdtest.ID("block"))
	f.Answer("getblock", rpc.FullBlock{
		Header: rpc.Header{
			Hash: cmdtest.ID("block"), Height: 41, Confirmations: 3, Previous: new(cmdtest.ID("parent")),
			Time: 1_800_000_000,
		}, Size: 900,
		Coinbase: rpc.Coinbase{Text: cmdtest.Hostile},
		Body: []*rpc.Tx{
			{ID: cmdtest.ID("coinbase"), Outputs: []rpc.Output{{Value: rpc.Amount(50 * chain.CRN)}}},
			{ID: cmdtest.ID("tx"), Fee: new(rpc.Amount(5)), MemoText: cmdtest.Hostile},
		},
	})
	for _, name := range []string{"41", cmdtest.ID("block").String()} {
		f.AnswerDepths("3 3 3")
		s := f.Run(t, "block", name)
		s.Expect(t, cmdutil.ExitOK, "block   "+cmdtest.ID("block").String(), "height  41, 3 confirmations",
			"2027-01-15 08:00:00 UTC", "parent  "+cmdtest.ID("parent").String(),
			"900 bytes, 2 transactions", "50 CRN", cmdtest.ID("coinbase").String(), "0.00000005")
		s.ExpectEscaped(t)
	}
	if got := cmdtest.Decode[rpc.FullBlock](t, f.Run(t, "block", "41", "--json")); got.Height != 41 || len(got.Body) != 2 {
		t.Errorf("%+v", got)
	}
	f.Run(t, "block", "42").Expect(t, cmdutil.ExitUnknown, "no block at height 42")
	f.Answer("getblock", rpc.Errorf(rpc.NotFound, "Block not found"))
	f.Run(t, "block", cmdtest.ID("other").String()).Expect(t, cmdutil.ExitUnknown, "cairn tips")
}

func TestTipsAndMempoolCommandsListTheirEntries(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getchaintips", []rpc.Tip{
		{Height: 41, Hash: cmdtest.ID("a"), Status: "active"},
		{Height: 39, Hash: cmdtest.ID("b"), Branch: 2, Status: "valid-headers"},
	})
	f.Run(t, "tips").Expect(t, cmdutil.ExitOK, "41      active", "39      valid-headers  2", cmdtest.ID("b").String())
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such transaction"))
	f.Answer("getmempoolinfo", rpc.PoolInfo{Count: 2, Bytes: 460, Fees: 1000, MinFee: 1000})
	f.Answer("getrawmempool", []chain.Hash{cmdtest.ID("good"), cmdtest.ID("gone meanwhile"), cmdtest.ID("poor")})
	f.AnswerFor(t, "getrawmempool", true, map[string]rpc.PoolEntry{
		cmdtest.ID("good").String(): {VSize: 230, Fees: rpc.PoolFees{Base: 690}, Own: true},
		cmdtest.ID("poor").String(): {VSize: 230, Fees: rpc.PoolFees{Base: 310}},
	})
	s := f.Run(t, "mempool")
	s.Expect(t, cmdutil.ExitOK, "2 transactions, 460 bytes, 0.00001 CRN of fees", "0.0000069  3000", "  yes\n")
	s.Expect(t, cmdutil.ExitOK, "minimum fee rate 1000 grains per 1000 bytes")
	if strings.Index(s.Out, cmdtest.ID("good").String()) > strings.Index(s.Out, cmdtest.ID("poor").String()) {
		t.Error("the best payer does not come first")
	}
	got := cmdtest.Decode[pool](t, f.Run(t, "mempool", "--json"))
	if got.Count != 2 || len(got.Txs) != 2 || got.Txs[0].ID != cmdtest.ID("good") {
		t.Errorf("%+v", got)
	}
}

func TestRPCCommandPassesArgumentsAndPrintsResult(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getblock", "00ff")
	f.Run(t, "rpc", "getblock", cmdtest.ID("a").String(), "0").Expect(t, cmdutil.ExitOK, "00ff\n")
	f.ExpectCalls(t, fmt.Sprintf(`getblock["%v",0]`, cmdtest.ID("a")), "getblock")
	f.Run(t, "rpc", "getblock", cmdtest.ID("a").String(), "--json").Expect(t, cmdutil.ExitOK, `"00ff"`)
	f.Answer("getblockcount", 41)
	f.Run(t, "rpc", "getblockcount").Expect(t, cmdutil.ExitOK, "41\n")
	f.Answer("gettxout", nil)
	f.Run(t, "rpc", "gettxout", cmdtest.ID("a").String(), "0").Expect(t, cmdutil.ExitOK, "null\n")
	f.Answer("getpeerinfo", []any{})
	f.Run(t, "rpc", "getpeerinfo").Expect(t, cmdutil.ExitOK, "[]\n")
	f.Run(t, "rpc", "help").Expect(t, cmdutil.ExitFailure, "the test has no answer to help")
}
