package nodecmd

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/stall"
	"cairn/rpc"
)

// hardBlock takes 200 s at 1 MH/s.
var hardBlock = rpc.NextBlock{Height: 500, Bits: 0x1d157990}

func TestMineStartSetsLimit(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("setgenerate", nil)
	f.Answer("sethashrate", nil)
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{On: true, Threads: 8}})
	f.Run(t, "mine", "start", "--hashrate", "0").Expect(t, cmdutil.ExitOK, "mining is on, with 8 threads at full speed")
	f.Run(t, "mine", "start", "--hashrate", "2M").Expect(t, cmdutil.ExitOK)
	f.Run(t, "mine", "start", "--hashrate", "0.5").Expect(t, cmdutil.ExitOK)
	f.Run(t, "mine", "start", "--hashrate", "fast").Expect(t, cmdutil.ExitFailure, "like 250000, 250k or 1M")
	t.Setenv("CAIRN_HASHRATE", "7") // is meant for `cairn node`
	f.Run(t, "mine", "start").Expect(t, cmdutil.ExitOK)
	f.ExpectCalls(t, "sethashrate[0] sethashrate[2000000] sethashrate[1]", "sethashrate")
}

func TestMineStartSaysHowLongLowerLimitStalls(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("setgenerate", nil)
	f.Answer("getnetworkparams", chain.Dev())
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{On: true, Threads: 2, Limit: 1e6}, Next: hardBlock})
	peer := rpc.Opinion{Counted: true, Tip: &chain.Hash{1}, Hashrate: new(uint64(99e6))}
	for _, connected := range []bool{true, false} {
		peer.Connected = connected
		f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: rpc.Agreement{Peers: []rpc.Opinion{peer}}})
		r := f.Run(t, "mine", "start")
		r.Expect(t, cmdutil.ExitOK, "at most 1 MH/s\n")
		if strings.Contains(r.Out, "the next block takes about 3 min 19 s, and blocks stay slow for about 8 min") == connected {
			t.Errorf("the other miner is connected: %v\n%s", connected, r.Out)
		}
	}
}

func TestEstimateSlowdownIsNilIfDifficultyCannotFall(t *testing.T) {
	p := chain.Regtest()
	if s := estimateSlowdown(p, rpc.NextBlock{Height: 5, Bits: p.Easiest}, 0.001); s != nil {
		t.Errorf("%+v", s)
	}
}

func TestMineStartPassesOnEachValueOfThreads(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("setgenerate", nil)
	for _, line := range []string{"mine start", "mine start --threads 3", "mine start --threads 0"} {
		f.Run(t, strings.Fields(line)...).Expect(t, cmdutil.ExitOK)
	}
	f.Run(t, "mine", "start", "--hashrate", "").Expect(t, cmdutil.ExitFailure, "give hashes per second")
	f.ExpectCalls(t, "setgenerate[true] setgenerate[true,3] setgenerate[true,-1]", "setgenerate")
}

func TestMineStartAndStatusSayThatJoinedMinerPauses(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("setgenerate", nil)
	f.Answer("getstatus", rpc.Status{})
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{On: true, Threads: 2, Pause: &stall.Pause{Code: stall.PauseNoClass}}})
	for _, command := range []string{"start", "status"} {
		r := f.Run(t, "mine", command)
		r.Expect(t, cmdutil.ExitOK, "paused until a node of its network is connected")
		r.ExpectAbsent(t, "peers off")
	}
}
