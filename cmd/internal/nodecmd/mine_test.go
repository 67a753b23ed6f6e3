package nodecmd

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/stall"
	"cairn/rpc"
)

func TestMineSubcommandsCallMiningRPCs(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Answer("setgenerate", nil)
	f.Answers["generatetoaddress"] = func([]json.RawMessage) any {
		return []chain.Hash{cmdtest.ID(fmt.Sprint("block", f.Calls["generatetoaddress"]))}
	}
	f.Run(t, "mine", "start").Expect(t, cmdutil.ExitOK, "mining is on")
	f.Run(t, "mine", "start", "--threads", "3").Expect(t, cmdutil.ExitOK)
	f.Run(t, "mine", "stop").Expect(t, cmdutil.ExitOK, "mining is off")
	f.Run(t, "mine", "generate", "2", "--to", cmdtest.OtherAddress()).Expect(t, cmdutil.ExitOK,
		cmdtest.ID("block1").String(), cmdtest.ID("block2").String())
	f.Run(t, "mine", "generate", "1").Expect(t, cmdutil.ExitOK) // pays the wallet's address
	f.Run(t, "mine", "generate", "0").Expect(t, cmdutil.ExitFailure, "give 1 or more")
	f.ExpectCalls(t, "setgenerate[true] setgenerate[true,3] setgenerate[false]", "setgenerate")
	f.ExpectCalls(t, fmt.Sprintf("generatetoaddress[1,%q] generatetoaddress[1,%[1]q] generatetoaddress[1,%q]",
		cmdtest.OtherAddress(), cmdtest.FirstAddress()), "generatetoaddress")
	f.Answer("getstatus", rpc.Status{})
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{}, NetworkRate: 2.5e6, Next: rpc.NextBlock{Height: 42}, Pooled: 1})
	f.Run(t, "mine", "status").Expect(t, cmdutil.ExitOK, "off\n", "no address yet: `cairn wallet create",
		"2.5 MH/s", "height 42", "1 transaction in the mempool")
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{
		On: true, Hashrate: 2_100_000, Threads: 2, Rates: []uint64{1_000_000, 1_100_000}, Found: 3, Expected: 75,
	}})
	f.Run(t, "mine", "status").Expect(t, cmdutil.ExitOK,
		"on, 2.1 MH/s with 2 threads\n", "3 blocks, one in 1 min 15 s expected", "threads", "1 MH/s, 1.1 MH/s")
}

func TestMineStatusShowsAccountAndEndsWithProblems(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{
		On: true, Threads: 1, Found: 5, Dropped: 1, Stale: 4, ExpectedBlocks: 4.71, Expected: 19.5,
		Own: rpc.OwnBlocks{OnChain: 12, Stale: 3, Rewards: rpc.Amount(600 * chain.CRN), Recent: 12, Window: 42},
	}})
	f.Answer("getstatus", rpc.Status{Warnings: []string{"careful"}, Stall: &rpc.Stall{Code: stall.Clock, Text: "set the clock"}})
	s := f.Run(t, "mine", "status")
	s.Expect(t, cmdutil.ExitOK, "found    5 blocks (4.7 with average luck), one in 19.5 s expected\n"+
		"         plus 10 from other sources, such as Stratum or `mine generate`\n"+
		"dropped  1 more block, found too late or rejected\n"+
		"rewards  600 CRN since the start: 12 blocks on the chain, 3 stale\n"+
		"share    12 of the last 42 blocks, 29 %\n")
	if !strings.HasSuffix(s.Out, "warning  careful\nheld up  set the clock\n") {
		t.Errorf("the problems are not at the end:\n%s", s.Out)
	}
}

func TestMineStopSaysThatAutomaticBlocksContinue(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Answer("setgenerate", nil)
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{AutoMine: 6, BlockTime: rpc.Seconds(5 * time.Second)}})
	f.Run(t, "mine", "stop").Expect(t, cmdutil.ExitOK,
		"automatic blocks continue: 6 for each payment, and one every 5s", "without --automine and --block-time")
	f.Run(t, "mine", "stop", "--json").Expect(t, cmdutil.ExitOK, `"mining is off"`, `"automatic_blocks"`)
}

// Blocks that were mined before an error are printed.
func TestMineGeneratePrintsBlocksBeforeError(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Answers["generatetoaddress"] = func([]json.RawMessage) any {
		if f.Calls["generatetoaddress"] > 1 {
			return &rpc.Error{Code: rpc.Misc, Message: "the node is stopping"}
		}
		return []chain.Hash{cmdtest.ID("one")}
	}
	f.Run(t, "mine", "generate", "3", "--to", cmdtest.OtherAddress()).Expect(t, cmdutil.ExitFailure,
		cmdtest.ID("one").String(), "the node is stopping")
}

// Without a wallet, generated blocks pay the first prefunded key. On networks without one, the
// command fails.
func TestMineGenerateWithoutWalletPaysPrefundedKey(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getnetworkparams", chain.Regtest())
	f.Answer("generatetoaddress", []chain.Hash{cmdtest.ID("one")})
	f.Run(t, "mine", "generate", "1").Expect(t, cmdutil.ExitOK)
	f.ExpectCalls(t, fmt.Sprintf("generatetoaddress[1,%q]", chain.Regtest().FormatAddress(chain.Prefunded()[0])), "generatetoaddress")
	f.Run(t, "mine", "generate", "1", "--wallet", f.Dir+"/none.json").Expect(t, cmdutil.ExitFailure, "--to", "no wallet there")
	f.Answer("getnetworkparams", chain.Test())
	f.Run(t, "mine", "generate", "1").Expect(t, cmdutil.ExitFailure, "--to", "no wallet there")
}

// If the ids cannot be written to standard output, they are printed on standard error.
func TestMineGeneratePrintsIDsToStderrIfStdoutFails(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Answer("generatetoaddress", []chain.Hash{cmdtest.ID("found")})
	f.RunOnFullDisk(t, "mine", "generate", "1").Expect(t, cmdutil.ExitUnknown, cmdtest.ID("found").String())
}

func TestDisplaysShowEveryPause(t *testing.T) {
	for _, code := range stall.PauseCodes() {
		pause := &stall.Pause{Code: code, All: true, Cause: "its cause"}
		f := cmdtest.NewFakeNode(t)
		f.Answer("setgenerate", nil)
		f.Answer("getstatus", rpc.Status{})
		f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{On: true, Threads: 1, Pause: pause}})
		f.Run(t, "mine", "status").Expect(t, cmdutil.ExitOK, pause.String(), pause.Cause)
		f.Run(t, "mine", "start").Expect(t, cmdutil.ExitOK, "For now, mining is paused until")

		var list strings.Builder
		printStates(&list, []nodeState{{State: stateRunning, Height: new(uint64), Mining: true, pause: pause}})
		if !strings.Contains(list.String(), "paused") {
			t.Errorf("%s: the list is\n%s", code, &list)
		}
	}
}
