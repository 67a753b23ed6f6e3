package confirmation

import (
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// A progressPrinter tells the user how a wait is going. It prints only noticeable changes.
type progressPrinter struct {
	env       *cmdutil.Env
	note      func(string)
	message   string     // last message
	state     string     // result of progressState for the last message
	stall     *rpc.Stall // last cause that was printed
	stallNote string     // its sentence
	finality  string     // last note about finality

	killed     statustext.KilledPeers
	killedNote string // the last one
}

// print prints what has changed. trouble is the error of the last query, or nil.
func (p *progressPrinter) print(w *WaitResult, trouble error) {
	state := w.progressState()
	if trouble != nil {
		state = "trouble" // the error's text contains a different port each time
	}
	shown := *w
	if w.Reason != "" {
		shown.Reason = terminal.AbbreviateFor(p.env.Err, w.Reason)
	}
	message := shown.progressMessage(trouble)
	isNews := state != p.state && message != p.message
	if isNews {
		p.note(message)
		p.state, p.message = state, message
	}
	if trouble != nil {
		return
	}
	if w.Stall != nil && (isNews || !w.Stall.Same(p.stall)) {
		p.printStall(w.Stall)
	}
	p.printKilled(w)
	if w.Result == unseen && !w.Halted { // such a result has no other note on finality
		return
	}
	if news := statustext.FinalityNews(p.finality, w.FinalityNote); news != "" {
		p.note(news)
	}
	p.finality = w.FinalityNote
}

// printStall prints a new cause, or a lab's new cure for the same cause.
func (p *progressPrinter) printStall(s *rpc.Stall) {
	note := statustext.LocalStallNote(p.env, s)
	if note == s.Text && s.Same(p.stall) { // only its figures can differ
		return
	}
	if note != p.stallNote {
		p.note(note)
	}
	p.stall = s
	p.stallNote = note
}

// printKilled names the user's killed nodes, if they have changed.
func (p *progressPrinter) printKilled(w *WaitResult) {
	note := p.describeKilled(w)
	if note != "" && note != p.killedNote {
		p.note(note)
	}
	p.killedNote = note
}

// describeKilled returns the note about the user's killed nodes, or "".
func (p *progressPrinter) describeKilled(w *WaitResult) string {
	if w.tips == nil || w.Trouble != "" {
		return ""
	}
	return p.killed.Note(w.tips, w.Stall)
}

var figures = regexp.MustCompile(`[0-9][0-9.,]*`)

// progressState returns a text that changes only if the result gets nearer, or a remark changes. The wait first needs
// blocks on this node, and then on the last of the nodes that must have them. The text leaves out the figures in the
// remarks, which move with every measurement of a hash rate.
func (w *WaitResult) progressState() string {
	own := DepthOf(w.Depth)
	state := fmt.Sprint(w.place, w.Result, w.shortfall, own.Known, w.coarseDepth(own.N), w.coarseDepth(w.against))
	if !w.forFinal && own.Reaches(w.Confirmations) {
		state += fmt.Sprint(" ", w.agreedDepth())
	}
	return state + figures.ReplaceAllString(strings.Join(w.progressRemarks(), "\n"), "")
}

// agreedDepth returns the depth that the required number of nodes have had, up to the requested one.
func (w *WaitResult) agreedDepth() int64 {
	var depths []int64
	for _, row := range w.Depths {
		depths = append(depths, min(max(row.Depth.N, 0), w.Confirmations))
	}
	slices.Sort(depths)
	if w.Need < 1 || w.Need > len(depths) {
		return 0
	}
	return depths[len(depths)-w.Need]
}

// coarseDepth tells apart all depths up to the requested one. Beyond that, it changes only when the depth has doubled.
func (w *WaitResult) coarseDepth(depth int64) int64 {
	goal := max(w.Confirmations, w.voteDepth, 1)
	if depth <= goal {
		return depth
	}
	return goal + int64(bits.Len64(uint64(depth/goal))) - 1
}

// progressSummary describes the state of the wait in a few words. If the last query failed, it describes the given
// error instead.
func (w *WaitResult) progressSummary(trouble error) string {
	switch {
	case trouble != nil:
		return fmt.Sprintf("the node does not answer, retrying: %v", trouble)
	case w.shortfall != "":
		return w.shortfall
	case w.Result == unseen:
		return "the node does not know it"
	case w.forFinal:
		return fmt.Sprintf("not final, depth %s on this node", valuetext.FormatDepth(w.Depth))
	}
	return w.claim.Progress()
}

// fewNodes is the maximum number of nodes that a progress message lists.
const fewNodes = 8

func (w *WaitResult) listsDepths() bool {
	return !w.forFinal && len(w.Depths) >= 2 && len(w.Depths) <= fewNodes
}

// progressMessage returns the progress message for the user: its summary and, unless there are too many nodes, the
// transaction's depth on each of them. Remarks follow on further lines.
func (w *WaitResult) progressMessage(trouble error) string {
	s := w.progressSummary(trouble)
	if trouble != nil {
		return s
	}
	if w.listsDepths() {
		s += ": " + strings.Join(DepthLabels(w.names, w.Depths), ", ")
	}
	return strings.Join(append([]string{w.place.prefix() + s}, w.progressRemarks()...), "\n  ")
}

// progressRemarks says why the transaction cannot be confirmed at present, unless the depths or the stall explain that.
// It always names a depth that absent nodes have raised.
func (w *WaitResult) progressRemarks() (lines []string) {
	if w.Reason != "" {
		lines = append(lines, w.Reason)
	}
	if w.claim.Note != "" {
		lines = append(lines, w.claim.Note)
	}
	switch {
	case w.voteNote() != "":
		lines = append(lines, w.voteNote())
	case w.forFinal, w.Verdict == nil:
	case w.Stall == nil && w.Have >= w.Need && w.Doubt != "":
		lines = append(lines, w.Doubt)
	case w.Verdict.Needed > 0 && w.Verdict.Away != "" && (w.Have >= w.Need || len(w.Missing) > 0 || w.Stall != nil):
		lines = append(lines, w.Verdict.Away)
	}
	return lines
}
