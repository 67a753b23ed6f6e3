package confirmation

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/stall"
	"cairn/rpc"
)

func TestWaitForFinalityEndsOnlyWithAFinalAnswer(t *testing.T) {
	const stalled, halt = "finality is stalled: 2 of 4 votes, 3 needed", "finality has halted: eve and fay are convicted"
	for _, c := range []struct {
		name, depths string
		final        chain.Hash // the transaction that is final, if any
		info         rpc.FinalityInfo
		code         int
		want         string
	}{
		{"final although the peers are behind", "2 0 ?", cmdtest.ID("tx"), rpc.FinalityInfo{}, cmdutil.ExitOK, "final at depth 2"},
		{"deep but not final", "50 50", chain.Hash{}, rpc.FinalityInfo{FinalityNote: stalled}, cmdutil.ExitUnknown, stalled},
		{"the rival may still be undone", "-1 3", chain.Hash{}, rpc.FinalityInfo{}, cmdutil.ExitUnknown, "--final --data-dir"},
		{"the rival is final", "-1 3", cmdtest.ID("rival"), rpc.FinalityInfo{}, cmdutil.ExitFailure, "ruled out by a final block"},
		{
			"final here, but a conflicting block elsewhere", "9 -1", cmdtest.ID("tx"),
			rpc.FinalityInfo{FinalityNote: halt, Halted: true},
			cmdutil.ExitUnknown, halt,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := cmdtest.NewFakeNode(t)
			c.info.FinalHeight = new(uint64(8))
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			asked := map[chain.Hash]int{}
			f.Answers["getconvergence"] = func(params []json.RawMessage) any {
				info := rpc.ConvergenceInfo{Kind: rpc.KindTx, Agreement: cmdtest.Agreement(c.depths), FinalityInfo: c.info}
				_ = json.Unmarshal(params[0], &info.ID)
				if asked[info.ID]++; asked[info.ID] > 1 { // the first answer has not ended the wait
					interrupt()
				}
				info.Final = new(info.ID == c.final)
				info.Basis = &rpc.Basis{Final: c.final != chain.Hash{}, Halted: c.info.Halted}
				if *info.Self.Depth < 0 {
					info.Conflict = new(cmdtest.ID("rival"))
				}
				return info
			}
			f.Answer("getstatus", rpc.Status{FinalityInfo: c.info})
			cmdtest.RunContext(t, ctx, "--data-dir", f.Dir, "wait", cmdtest.ID("tx").String(), "--final").Expect(t, c.code, c.want)
		})
	}
}

func TestSuccessfulWaitMentionsStalledFinalityOnce(t *testing.T) {
	const note = "finality is stalled"
	for _, depths := range [][]string{{"6 6"}, {"1 1", "6 6"}} {
		f := cmdtest.NewFakeNode(t)
		f.Answers["getconvergence"] = func([]json.RawMessage) any {
			info := rpc.ConvergenceInfo{Kind: rpc.KindTx, Agreement: cmdtest.Agreement(depths[0])}
			info.FinalityNote = note
			depths = depths[min(1, len(depths)-1):]
			return info
		}
		s := f.Run(t, "wait", cmdtest.ID("tx").String())
		s.Expect(t, cmdutil.ExitOK)
		if all := s.Err + s.Out; strings.Count(all, note) != 1 {
			t.Errorf("it prints\n%s", all)
		}
	}
}

func TestWaitForFinalityExplainsThatThereAreNoValidators(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getstatus", rpc.Status{Network: "dev"})
	f.Run(t, "wait", cmdtest.ID("tx").String(), "--final").Expect(t, cmdutil.ExitUsage, "network dev has no validators",
		"`cairn lab up --validators 4`")
}

func TestWaitForFinalitySaysThatBlockIsTooShallowForVotes(t *testing.T) {
	w := WaitResult{Result: pending, Depth: new(int64(1)), forFinal: true, voteDepth: 2}
	if got := w.progressMessage(nil); !strings.HasSuffix(got, "only once it is 2 deep, so it needs 1 more block") {
		t.Error(got)
	}
}

func TestWaitNamesConflictOfFinalBlocksWithoutRemedy(t *testing.T) {
	const halt = "finality has halted: two conflicting blocks are final"
	for name, isKnown := range map[string]bool{"a known payment": true, "an unknown payment": false} {
		t.Run(name, func(t *testing.T) {
			f := cmdtest.NewFakeNode(t)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			info := rpc.ConvergenceInfo{Agreement: cmdtest.Agreement("9 -1"), FinalityInfo: rpc.FinalityInfo{FinalityNote: halt, Halted: true}}
			info.Basis = &rpc.Basis{Halted: true}
			info.Conditions = &rpc.Conditions{Outvoted: true, Trouble: map[string]stall.Trouble{info.Peers[0].Peer: {Lag: 60}}}
			queries := 0
			f.Answers["getconvergence"] = func(params []json.RawMessage) any {
				if len(params) == 0 {
					return info
				}
				if queries++; queries > 1 {
					interrupt()
				}
				if !isKnown {
					return rpc.Errorf(rpc.NotFound, "unknown")
				}
				return info
			}
			got := cmdtest.RunContext(t, ctx, "--data-dir", f.Dir, "wait", cmdtest.ID("tx").String())
			got.Expect(t, cmdutil.ExitUnknown, halt)
			if !strings.Contains(got.Err, halt) {
				t.Errorf("the progress does not name the conflict:\n%s", got.Err)
			}
			for _, remedy := range []string{"wait until", "continue waiting"} {
				if strings.Contains(got.Out+got.Err, remedy) {
					t.Errorf("the wait advises %q:\n%s%s", remedy, got.Err, got.Out)
				}
			}
		})
	}
}
