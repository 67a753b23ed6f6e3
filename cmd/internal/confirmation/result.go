package confirmation

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/internal/english"
	"cairn/rpc"
)

// Possible outcomes of waiting for a transaction.
const (
	Agreed   = "agreed"
	ruledOut = "ruled out"
	pending  = "pending" // the transaction was neither agreed nor ruled out when the wait ended
	unseen   = "unknown" // the node does not know the transaction
	halted   = "halted"  // the user waits for finality, but final blocks can no longer be trusted
)

// count says how many nodes have the requested depth.
type count = converge.Count

// WaitResult contains the state of a transaction at the last query. It is also the result of the wait.
type WaitResult struct {
	ID            chain.Hash `json:"txid,omitzero"` // zero while an abbreviated id matches none
	Result        string     `json:"result"`
	Confirmations int64      `json:"confirmations"` // requested number of confirmations
	count
	Depths []converge.Row `json:"depths"` // depth on each node that counts towards agreement
	Depth  *int64         `json:"depth"`  // depth on the queried node
	Judged
	Missing  []string    `json:"missing,omitempty"` // peers that count although they are not connected
	Conflict *chain.Hash `json:"conflict,omitempty"`
	State    string      `json:"state,omitempty"` // state of a transaction on the queried node
	Reason   string      `json:"reason,omitempty"`
	Seconds  rpc.Seconds `json:"seconds"`
	Stopped  bool        `json:"interrupted,omitempty"` // whether the user interrupted the wait
	Trouble  string      `json:"trouble,omitempty"`     // why the last query failed; the depths are then those of an earlier one
	Final    *bool       `json:"final,omitempty"`       // whether it is final on the queried node; absent on a network without validators
	Stall    *rpc.Stall  `json:"stall,omitempty"`       // main reason why the wait has no result; absent if there is none
	rpc.FinalityInfo

	isUnfinished   bool  // whether the wait has ended during its first query, although the node has answered
	forFinal       bool  // whether the user waits for finality
	voteDepth      int64 // as in Waiter
	claim          Claim
	place          listPlace
	sought         *rpc.ShortID // the abbreviated id that matches none; nil if ID is set
	names          nodeclient.PeerNames
	tips           *rpc.Agreement // nil if the node does not know the transaction
	distant        []string       // names of the nodes that only peers hear
	against        int64          // depth of the rival on the queried node
	stallAtTimeout *rpc.Stall     // replaces Stall if the wait times out now
	stallNote      string         // the sentence to print for Stall; set when the wait ends
	killedNote     string         // the sentence about the user's killed nodes; set when the wait ends
	toldFinality   string         // note about finality that was last printed during the wait
	history        string         // command line that lists the wallet's payments
	shortfall      string         // in a wait for an address, why there is no transaction to wait for
	received       string         // in a wait for an address, the line about the payments that count
	NextCommand    string         `json:"-"` // command line that continues to wait, which is suggested after a timeout
}

// recordQueryFailure records that a query has failed. The earlier depths remain, but they support no verdict.
func (w *WaitResult) recordQueryFailure(trouble string) {
	w.Trouble, w.Stall, w.stallAtTimeout = rpc.Clean(trouble), nil, nil
	if w.Result == unseen {
		return
	}
	for i := range w.Depths {
		w.Depths[i].Fresh = false
	}
	w.Have, w.Judged = 0, JudgedBy(verdict.Of(verdict.Facts{}, verdict.Usual))
	w.claim = Claim{}
}

// recordUnfinishedQuery records that the wait has ended during its first query. silence is the age of its last request.
func (w *WaitResult) recordUnfinishedQuery(silence time.Duration) {
	w.isUnfinished = true
	w.Trouble = "the node has answered, but the first round of queries is not finished"
	if silence > waitSeldom {
		w.Trouble += "; the last request was sent " + valuetext.FormatDuration(silence) + " ago"
	}
}

// ExitError returns the error that sets the exit code for the result, or nil if the nodes agree.
func (w *WaitResult) ExitError() error {
	switch w.Result {
	case Agreed:
		return nil
	case ruledOut:
		return cmdutil.Exit(cmdutil.ExitFailure)
	}
	return cmdutil.Exit(cmdutil.ExitUnknown)
}

// Print prints the outcome of the wait, and the depth on each node that counts towards agreement.
func (w *WaitResult) Print(out io.Writer) {
	after, over := "after "+valuetext.FormatDuration(time.Duration(w.Seconds)), "timed out"
	if w.Stopped {
		over = "interrupted"
	}
	switch {
	case w.isUnfinished:
		terminal.Wrap(out, "", fmt.Sprintf("%s %s: %s", over, after, w.Trouble))
	case w.Trouble != "":
		terminal.Wrap(out, "", fmt.Sprintf("%s %s: the node does not answer: %s", over, after, w.Trouble))
		if w.Result == pending {
			w.printPlace(out)
			fmt.Fprintf(out, "  at its last answer, the depth on it was %s\n", valuetext.FormatDepth(w.Depth))
		}
		terminal.WrapNote(out, "  ", w.received)
	case w.shortfall != "":
		fmt.Fprintf(out, "%s %s: %s\n", over, after, w.shortfall)
	case w.Result == unseen && w.Stall != nil && w.Stall.Code != stall.NoPeers: // a single node is often alone on purpose
		fmt.Fprintf(out, "%s %s: the node does not know %v, which may not have reached it\n", over, after, w.subject())
	case w.sought != nil:
		fmt.Fprintf(out, "%s %s: %s\n", over, after, nodeclient.DescribeNoMatch(*w.sought))
	case w.Result == unseen:
		fmt.Fprintf(out, "%s %s: %s\n", over, after, notKnown(w.ID, w.history))
	case w.forFinal:
		w.printFinalityOutcome(out, over, after)
	default:
		w.printDepthOutcome(out, over, after)
	}
	if isReason := w.Halted || (w.forFinal && w.Result == pending); isReason || w.FinalityNote != w.toldFinality {
		terminal.WrapNote(out, "  ", w.FinalityNote)
	}
	terminal.WrapNote(out, "  ", w.stallNote)
	terminal.WrapNote(out, "  ", w.killedNote)
	mayEnd := w.Result == pending && !w.Halted // no wait ends a conflict of final blocks
	if mayEnd && w.NextCommand != "" {
		fmt.Fprintf(out, "  to continue waiting: %s\n", w.NextCommand)
	}
}

// subject returns the id that the result is about, as far as it is known.
func (w *WaitResult) subject() fmt.Stringer {
	if w.sought != nil {
		return w.sought
	}
	return w.ID
}

func (w *WaitResult) printDepthOutcome(out io.Writer, over, after string) {
	fmt.Fprintln(out, w.describeDepthOutcome(over, after))
	w.printPlace(out)
	if w.Result == pending {
		lack := fmt.Sprintf("%d needed", w.Need)
		if w.Have >= w.Need {
			lack = "but that is not enough"
		}
		fmt.Fprintf(out, "  %s, %s\n", w.progressSummary(nil), lack)
	}
	terminal.WrapNote(out, "  ", w.received)
	if w.Result != Agreed {
		terminal.WrapNote(out, "  ", terminal.AbbreviateFor(out, w.Reason))
	}
	fmt.Fprintf(out, "  depths: %s\n", strings.Join(DepthLabels(w.names, w.Depths), ", "))
	if len(w.distant) > 0 {
		terminal.Wrap(out, "  ", "known only through peers, and so part of the risk, but not counted: "+english.List(w.distant))
	}
	switch v := *w.Verdict; {
	case v.Outcome == verdict.Final:
		terminal.Wrap(out, "  ", FinalNote)
	case v.Risk != nil:
		terminal.WrapNote(out, "  ", v.Away)
		risk := FormatRisk(v, DepthOf(w.Depth), UsualShare)
		where := valuetext.Unless(w.Have == len(w.Nodes), " on this node") // on another, the payment may be less deep
		terminal.Wrap(out, "  ", fmt.Sprintf("risk %s at depth %d%s, against %s", risk, *w.Depth, where, UsualAttacker))
	default:
		terminal.WrapNote(out, "  ", cmp.Or(v.Doubt, w.claim.Note))
	}
	if w.Note != "" {
		fmt.Fprintf(out, "  %s\n", w.Note)
	}
}

// describeDepthOutcome returns the first line of the result of a wait for confirmations.
func (w *WaitResult) describeDepthOutcome(over, after string) string {
	c := w.claim
	if w.Result == Agreed && w.place.isInList() { // the last id may be final, although the others are not
		c = c.WithoutFinality()
	}
	switch {
	case w.Result == pending:
		return fmt.Sprintf("not confirmed yet: %s %s", over, after)
	case w.Result == ruledOut && c.IsProven():
		return "ruled out " + after
	case w.Result == ruledOut:
		return c.Reached() + ", " + after
	case c.IsProven():
		return fmt.Sprintf("%s %s: %s", c.Outcome, after, c.Reached())
	}
	return c.Reached() + ", as asked, " + after
}
