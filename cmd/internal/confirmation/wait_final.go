package confirmation

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// FinalMark stands where a risk would be shown, if the payment or block is final.
const FinalMark = "final"

// FinalNote explains what it means that a payment or block is final.
const FinalNote = "final: no amount of mining can undo it, as long as the validators keep the rules"

// IsFinal interprets the field final of an RPC result, which is absent on a network without validators.
func IsFinal(final *bool) bool { return final != nil && *final }

// CheckFinal returns an error if the Waiter is to wait for finality on a network that has none.
func (w *Waiter) CheckFinal(ctx context.Context) error {
	if !w.Final {
		return nil
	}
	node, err := w.Dial()
	if err != nil {
		return err
	}
	ctx, cancel := w.withTimeLimit(ctx)
	defer cancel()
	s, err := nodeclient.Call[rpc.Status](ctx, node, "getstatus")
	w.HasAnswered = err == nil
	if s.Finality != nil {
		w.voteDepth = int64(s.Finality.Depth)
		w.validators = len(s.Finality.Validators)
		w.network = s.Network
	}
	if err != nil || s.FinalHeight != nil {
		return err
	}
	return cmdutil.BadInput(fmt.Errorf("network %s has no validators, so nothing on it ever becomes final: "+
		"wait for a number of confirmations instead, "+
		"which `cairn risk` helps to choose; or try validators with `cairn lab up --validators 4`", rpc.Clean(s.Network)))
}

// voteNote says that a block is too shallow for votes. On a network with blocks on demand, it stays so.
func (w *WaitResult) voteNote() string {
	if w.Result != pending || w.Depth == nil || *w.Depth < 1 || *w.Depth >= w.voteDepth {
		return ""
	}
	return fmt.Sprintf("validators vote on a block only once it is %d deep, so it needs %s",
		w.voteDepth, english.Plural(int(w.voteDepth-*w.Depth), "more block", "more blocks"))
}

func (w *WaitResult) printFinalityOutcome(out io.Writer, over, after string) {
	switch w.Result {
	case Agreed:
		fmt.Fprintf(out, "final at depth %s %s\n", valuetext.FormatDepth(w.Depth), after)
	case ruledOut:
		fmt.Fprintf(out, "ruled out by a final block %s\n", after)
	case halted:
		fmt.Fprintf(out, "gave up %s: on this network, final blocks can no longer be trusted\n", after)
	default:
		fmt.Fprintf(out, "not final yet: %s %s, at depth %s on this node\n", over, after, valuetext.FormatDepth(w.Depth))
	}
	w.printPlace(out)
	if w.Result == pending {
		terminal.WrapNote(out, "  ", cmp.Or(w.claim.Note, w.voteNote()))
	}
	terminal.WrapNote(out, "  ", w.received)
	terminal.WrapNote(out, "  ", terminal.AbbreviateFor(out, w.Reason))
}
