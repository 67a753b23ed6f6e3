package main

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/store/readcount"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

const (
	fewerRewards = 4000 // more than any page or window of blocks, and enough for a node to continue a sum
	addedRewards = 2000

	// A line grows if it reads a key for every fourth added reward, or receives 10 bytes for each.
	toleratedReads = addedRewards / 4
	toleratedBytes = addedRewards * 10
)

// All commands and RPC methods run at two lengths of a miner's chain. They must cost the same, unless they are listed
// with a reason.
func TestCostsDoNotGrowWithTheChain(t *testing.T) {
	testenv.SkipIfShort(t)
	readcount.Enabled.Store(true)
	defer readcount.Enabled.Store(false)
	var costs []map[string]cost
	for _, rewards := range []int{fewerRewards, fewerRewards + addedRewards} {
		t.Run(fmt.Sprint(rewards, " rewards"), func(t *testing.T) { costs = append(costs, newOldWorld(t, rewards).measureAll()) })
	}
	if t.Failed() {
		return
	}
	reads := map[string]int64{}
	bytes := map[string]int64{}
	for line, shorter := range costs[0] {
		reads[line] = costs[1][line].reads - shorter.reads
		bytes[line] = costs[1][line].bytes - shorter.bytes
	}
	checkGrowth(t, "reads", reads, toleratedReads, growsInReads)
	checkGrowth(t, "bytes", bytes, toleratedBytes, growsInBytes)
}

// checkGrowth also rejects exceptions that do not grow, which proves that the counters work.
func checkGrowth(t *testing.T, unit string, gains map[string]int64, tolerated int64, exceptions byReason) {
	mayGrow := exceptions.set()
	for line, gain := range gains {
		if gain > tolerated && !mayGrow[line] {
			t.Errorf("`%s` takes %d more %s after %d more rewards", line, gain, unit, addedRewards)
		}
	}
	for line := range mayGrow {
		if gains[line] <= tolerated {
			t.Errorf("`%s` does not grow in %s: remove its exception", line, unit)
		}
	}
}

type cost struct {
	reads int64 // keys of any database, whether the node or the command reads them
	bytes int64 // of the node's answers, and of the wallet's cache
}

// An oldWorld is a world whose wallet has continued to mine, so that its payments are far below the tip. A new payment
// is waiting. The stopped node ben has a copy of the wallet, and as many rewards.
type oldWorld struct {
	*world
	names    *strings.Replacer // fills in the upper-case words of a line
	received byteCounter
}

type byteCounter struct{ atomic.Int64 }

func (c *byteCounter) Write(p []byte) (int, error) {
	c.Add(int64(len(p)))
	return len(p), nil
}

func newOldWorld(t *testing.T, rewards int) *oldWorld {
	w := &oldWorld{world: newWorld(t)}
	w.proxy.node.ModifyResponse = func(r *http.Response) error {
		r.Body = struct {
			io.Reader
			io.Closer
		}{io.TeeReader(r.Body, &w.received), r.Body}
		return nil
	}
	miner := w.p.FormatAddress(w.address(wallet.Receive, 0))
	w.submit(w.strangerPays(4, usualFee, w.address(wallet.Receive, 0)))
	cmdtest.Run(t, "mine", "generate", fmt.Sprint(rewards), "--to", miner).Expect(t, cmdutil.ExitOK)
	w.addStoppedNode(rewards)
	w.remember(currentCache)
	tip := ask[[]chain.Hash](w.world, "generatetoaddress", 1, miner)[0]
	w.waiting = w.submit(w.walletPays(3, usualFee, 3, w.reward(3)))
	var err error
	w.saved, err = w.node.Save()
	w.must(err)
	w.names = strings.NewReplacer(
		"MINER", miner, "MOST", rpc.Amount(w.reward(1).Value*chain.Amount(rewards-100)).String(),
		"SHOP", w.p.FormatAddress(chaintest.Address(shopKey)),
		"EARLY", w.early.ID().String(), "REFUND", w.refund.ID().String(), "WAITING", w.waiting.ID().String(),
		"OLDBLOCK", w.blocks[2].ID().String(), "SIDEBLOCK", w.side.ID().String(), "TIP", tip.String(),
		"RAWTX", hex.EncodeToString(w.walletPays(3, usualFee, 4, w.reward(4)).Bytes()),
		"RAWBLOCK", ask[string](w.world, "getblock", tip, 0), "RAWHEADER", ask[string](w.world, "getblockheader", tip, false),
		"PROOF", ask[string](w.world, "gettxoutproof", []chain.Hash{w.early.ID()}), "STATE", fmt.Sprint(w.saved),
	)
	return w
}

// measureAll restarts the node before each line, so that none benefits from what another has read.
func (w *oldWorld) measureAll() map[string]cost {
	costs := map[string]cost{}
	for _, line := range w.lines() {
		w.reset(currentCache)
		costs[line] = w.measure(func() { w.runLine(line) })
	}
	w.reset(noCache)
	costs["wallet balance without a cache"] = w.measure(func() { w.runLine("wallet balance") })
	w.reset(currentCache)
	costs["wait home 1000 in its second poll"] = w.measure(w.pollTwice)
	w.reset(currentCache)
	costs["rpc getwalletbalances"] = w.measure(func() { w.walletBalances(&stepper{ctx: w.Context()}).Expect(w, cmdutil.ExitOK) })
	return costs
}

// pollTwice runs a wait that cannot succeed, and mines a burst of rewards at the end of its first poll. It then clears
// the counters, because the first poll may search the whole history, but later ones may not.
func (w *oldWorld) pollTwice() {
	const burst = 50 // more than the first page of a poll
	wait := checkedCommand{name: "wait", execute: func(s *stepper) cmdtest.Result {
		return cmdtest.RunContext(w.T, s.ctx, "wait", "home", "1000")
	}}
	polls := 0
	r := w.run(wait, func(r *run) delivery {
		if r.steps[len(r.steps)-1].name != "getconvergence" { // the last request of a poll
			return delivered
		}
		polls++
		if polls == 1 {
			ask[any](w.world, "generatetoaddress", burst, w.names.Replace("MINER"))
			w.clearCounters()
		} else {
			r.interrupt()
		}
		return delivered
	})
	r.Expect(w, cmdutil.ExitUnknown, "interrupted")
}

func (w *oldWorld) clearCounters() {
	readcount.Keys.Store(0)
	w.received.Store(0)
}

func (w *oldWorld) measure(work func()) cost {
	w.clearCounters()
	work()
	cache := testfile.Read(w, w.openWallet().CachePath())
	return cost{reads: readcount.Keys.Load(), bytes: w.received.Load() + int64(len(cache))}
}

// runLine rejects an unexpected failure, because it would hide the cost.
func (w *oldWorld) runLine(line string) {
	r := cmdtest.Run(w.T, strings.Fields(w.names.Replace(line))...)
	if refusal, isRefused := refusedLines[line]; isRefused {
		r.Expect(w, cmdutil.ExitFailure, refusal)
	} else if r.Code != cmdutil.ExitOK {
		w.Errorf("`%s` fails, so give it arguments in measuredLines, or a reason in unmeasured: %s", line, r.Err)
	}
}
