package query

import (
	"fmt"
	"io"
	"strings"
	"time"

	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/rpc"
)

// sayAgreement prints a table that shows the transaction's depth and risk on each node.
func sayAgreement(out io.Writer, info *rpc.ConvergenceInfo, v verdict.Verdict) {
	var t terminal.Table
	a := &info.Agreement
	names := nodeclient.NamesOf(a)
	risk := func(depth *int64) string {
		return confirmation.FormatRisk(v, confirmation.DepthOf(depth), confirmation.UsualShare)
	}
	own, note := risk(a.Self.Depth), valuetext.Unless(v.Risk == nil, confirmation.RiskNote)
	if v.Outcome == verdict.Final { // peers do not report what is final on them, and the risks of their depths would mislead
		note, risk = "", func(*int64) string { return "" }
	}
	t.Row("NODE", "DEPTH", "RISK", "HEIGHT", "TIP", "HEARD", "")
	t.Row(names.SelfLabel(a.Self.Peer), valuetext.FormatDepth(a.Self.Depth), own, a.Self.Height, idOr(out, a.Self.Tip, "?"), "now", "")
	for _, o := range nodeclient.PeersByName(a) {
		height, heard := "?", "never"
		if o.Tip != nil {
			height = fmt.Sprint(o.Height)
		}
		if o.Tip != nil || o.Age > 0 {
			heard = valuetext.FormatDuration(time.Duration(o.Age)) + " ago"
		}
		t.Row(names.Label(o.Peer), valuetext.FormatDepth(o.Depth), risk(o.Depth), height, idOr(out, o.Tip, "?"), heard, standing(o))
	}
	t.Print(out, "")
	terminal.WrapNote(out, "", tally(confirmation.CountedRows(*a)))
	terminal.WrapNote(out, "", note)
	if info.FinalHeight != nil && !info.Basis.Final && !info.Basis.Void() {
		fmt.Fprintf(out, "not final: the best chain is final up to height %d\n", *info.FinalHeight)
	}
}

// standing returns a remark for a peer that does not count towards agreement, or whose row may be outdated. For any
// other peer, it returns "".
func standing(o rpc.Opinion) string {
	switch {
	case o.Distant && o.Recent():
		return "distant"
	case !o.Counted && !o.Distant:
		return "not counted"
	case o.Counted && !o.Connected:
		return nodeclient.Offline
	case !o.Recent():
		return "no recent message"
	}
	return ""
}

// The states of a transaction on one node. Only a verdict can say that it is confirmed or ruled out.
const (
	inBlock   = "in a block"
	inNoBlock = "waiting"
	excluded  = "excluded"
	notSeen   = "unknown"
)

// tally says on how many nodes a transaction is in a block, waiting, excluded or unknown. It returns "" if all nodes
// have the same state.
func tally(rows []converge.Row) string {
	counts := map[string]int{}
	for _, r := range rows {
		counts[depthState(r)]++
	}
	var parts []string
	for _, state := range []string{inBlock, inNoBlock, excluded, notSeen} {
		switch n := counts[state]; {
		case n == len(rows):
			return ""
		case n > 0 && parts == nil:
			parts = append(parts, fmt.Sprintf("%s on %d of %d nodes", state, n, len(rows)))
		case n > 0:
			parts = append(parts, fmt.Sprintf("%s on %d", state, n))
		}
	}
	return strings.Join(parts, ", ")
}

func depthState(r converge.Row) string {
	switch {
	case !r.Depth.Known, !r.Fresh && r.Depth.N < 1:
		return notSeen
	case r.Depth.N == converge.Off:
		return excluded
	case r.Depth.N == 0:
		return inNoBlock
	}
	return inBlock
}
