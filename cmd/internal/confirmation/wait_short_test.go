package confirmation

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/test/testproc"
)

// A chainNode is a fake node whose findids finds nothing, so that only a scan of its blocks finds the payment "tx".
type chainNode struct {
	*cmdtest.FakeNode
	best    []chain.Hash
	headers map[chain.Hash]rpc.Header
	paidIn  chain.Hash
}

func newChainNode(t *testing.T, blocks int) *chainNode {
	n := &chainNode{FakeNode: cmdtest.NewFakeNode(t), headers: map[chain.Hash]rpc.Header{}}
	n.grow(0, blocks)
	n.AnswerIDs()
	n.AnswerDepths("6 6")
	n.Answer("getstatus", rpc.Status{})
	idOf := func(params []json.RawMessage) (id chain.Hash) {
		_ = json.Unmarshal(params[0], &id)
		return id
	}
	n.Answers["getblockcount"] = func([]json.RawMessage) any { return len(n.best) - 1 }
	n.Answers["getbestblockhash"] = func([]json.RawMessage) any { return n.best[len(n.best)-1] }
	n.Answers["getblockhash"] = func(params []json.RawMessage) any {
		height, _ := strconv.Atoi(string(params[0]))
		return n.best[height]
	}
	n.Answers["getblockheader"] = func(params []json.RawMessage) any {
		h, found := n.headers[idOf(params)]
		if !found {
			return rpc.Errorf(rpc.NotFound, "Block not found")
		}
		if slices.Contains(n.best, h.Hash) {
			h.Confirmations = 1
		}
		return h
	}
	n.Answers["getblock"] = func(params []json.RawMessage) any {
		if idOf(params) == n.paidIn {
			return map[string]any{"tx": []chain.Hash{cmdtest.ID("tx")}}
		}
		return map[string]any{}
	}
	return n
}

// grow replaces the best chain's blocks from a height on.
func (n *chainNode) grow(from, blocks int) {
	n.best = n.best[:from]
	for height := from; height < from+blocks; height++ {
		h := rpc.Header{Hash: cmdtest.ID(fmt.Sprint(len(n.headers))), Height: uint64(height), Confirmations: -1}
		if height > 0 {
			h.Previous = new(n.best[height-1])
		}
		n.headers[h.Hash] = h
		n.best = append(n.best, h.Hash)
	}
}

// atSecondSearch changes the node during the second call of findids.
func (n *chainNode) atSecondSearch(change func()) {
	answer := n.Answers["findids"]
	n.Answers["findids"] = func(params []json.RawMessage) any {
		if n.Count("findids") == 2 {
			change()
		}
		return answer(params)
	}
}

func TestWaitNeedsEightDigits(t *testing.T) {
	f, whole := cmdtest.NewFakeNode(t), cmdtest.ID("tx").String()
	for _, typed := range []string{whole[:4], whole[:7], whole[:7] + "…", "…" + whole[57:], whole[:3] + "…" + whole[60:]} {
		f.Run(t, "wait", whole, typed).Expect(t, cmdutil.ExitUsage, "give at least eight digits")
	}
	if len(f.Calls) > 0 {
		t.Error(f.Calls)
	}
}

func TestWaitNamesWhatAShortIDMatches(t *testing.T) {
	n, tx := newChainNode(t, 3), cmdtest.ID("tx")
	n.AnswerIDs(tx, n.best[1])
	s := n.Run(t, "wait", tx.Short(), n.best[1].Short())
	s.Expect(t, cmdutil.ExitOK, "found payment "+tx.String(), "found block "+n.best[1].String(), "both ids have reached")
	s.ExpectAbsent(t, "looking for")
	n.Run(t, "wait", tx.String()).ExpectAbsent(t, "found")
}

func TestWaitForShortIDReadsOnlyNewBlocks(t *testing.T) {
	n, tx := newChainNode(t, 250), cmdtest.ID("tx").String()
	n.atSecondSearch(func() {
		n.grow(247, 5)
		n.paidIn = n.best[247]
	})
	n.Run(t, "wait", tx[:8]).Expect(t, cmdutil.ExitOK, "looking for "+tx[:8], "found payment "+tx, "confirmed after")
	if got := n.Count("getblock"); got != 250+5 {
		t.Errorf("%d blocks were read", got)
	}
}

func TestWaitEndsIfShortIDBecomesAmbiguous(t *testing.T) {
	n, twin := newChainNode(t, 1), cmdtest.ID("tx")
	twin[0] ^= 1
	n.Answers["findids"] = func([]json.RawMessage) any {
		return []chain.Hash{cmdtest.ID("tx"), twin}[:2*min(n.Count("findids")-1, 1)]
	}
	n.Run(t, "wait", twin.String()[:8]).Expect(t, cmdutil.ExitUsage, "is ambiguous")
}

func TestWaitTimesOutAfterOneScanForAllShortIDs(t *testing.T) {
	var n *chainNode
	s := testproc.UntilAnswered([]string{"wait", "deadbeef", "feedface", "--timeout", "100ms"}, func(args []string) cmdtest.Result {
		n = newChainNode(t, 250)
		return cmdtest.RunContext(t, t.Context(), append(args, "--data-dir", n.Dir)...)
	})
	s.Expect(t, cmdutil.ExitUnknown, "looking for 2 ids", "timed out after", "no transaction or block with the id deadbeef")
	if got := n.Count("getblock"); got != 250 {
		t.Errorf("%d blocks were read", got)
	}
	s = n.Run(t, "wait", cmdtest.ID("tx").String(), "deadbeef", "--timeout", "1ms", "--json")
	got := cmdtest.Decode[map[string]any](t, s)
	if _, hasID := got["txid"]; s.Code != cmdutil.ExitUnknown || got["result"] != "unknown" || hasID {
		t.Errorf("%+v", s)
	}
}

func TestWaitTimesOutDuringFirstScan(t *testing.T) {
	n := newChainNode(t, 3)
	ctx, release := context.WithTimeout(t.Context(), time.Minute)
	defer release()
	n.Answers["getblockcount"] = func([]json.RawMessage) any {
		<-ctx.Done()
		return cmdtest.HangUp
	}
	s := cmdtest.RunContext(t, ctx, "--data-dir", n.Dir, "wait", "deadbeef", "--timeout", "200ms")
	s.Expect(t, cmdutil.ExitUnknown, "timed out after")
	s.ExpectAbsent(t, "knows no transaction")
}

func TestWaitReportsRivalOfIDBeforeMissingOne(t *testing.T) {
	n, tx := newChainNode(t, 1), cmdtest.ID("tx").String()
	n.AnswerDepths("2 2")
	n.Run(t, "wait", tx, "deadbeef", "--timeout", "1ms").
		Expect(t, cmdutil.ExitUnknown, "id 1 of 2", "to continue waiting: cairn wait "+tx+" deadbeef")
	n = newChainNode(t, 1)
	n.AnswerDepths("-6 -6")
	n.Run(t, "wait", tx, "deadbeef").Expect(t, cmdutil.ExitFailure, "ruled out after", "id 1 of 2")
}

func TestFewBareDigitsAreAlsoSoughtAtTheBeginning(t *testing.T) {
	n, tx := newChainNode(t, 250), cmdtest.ID("tx")
	n.paidIn = n.best[3]
	digits := tx.String()[:4]
	other := chain.Hash{tx[30], tx[31]} // ends with the digits
	n.AnswerIDs(other)
	n.Run(t, "tx", digits).Expect(t, cmdutil.ExitFailure, "is ambiguous", tx.String(), other.String())
}

func TestWaitOutlastsNodeThatStopsDuringScan(t *testing.T) {
	n, tx := newChainNode(t, 3), cmdtest.ID("tx").String()
	n.paidIn = n.best[1]
	failures := []any{rpc.Errorf(rpc.Misc, "stopping"), rpc.Errorf(rpc.Misc, "stopping"), cmdtest.HangUp}
	answer := n.Answers["getblockcount"]
	n.Answers["getblockcount"] = func(params []json.RawMessage) any {
		if call := n.Count("getblockcount"); call <= len(failures) {
			return failures[call-1]
		}
		return answer(params)
	}
	n.Run(t, "wait", tx[:8]).Expect(t, cmdutil.ExitOK, "found payment "+tx)
	n.Answer("getblockcount", rpc.Errorf(rpc.Misc, "broken"))
	n.Run(t, "wait", tx[:8]).Expect(t, cmdutil.ExitUnknown, "cairn: broken")
}
