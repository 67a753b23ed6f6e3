package query

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// forkView is the result of `cairn explain fork`.
type forkView struct {
	*rpc.Story
	undone []undonePayment // the first payments that the last reorganisation undid
}

type undonePayment struct {
	id chain.Hash
	subject
}

// maxUndone is the number of undone payments that `cairn explain fork` lists.
const maxUndone = 20

func showFork(env *cmdutil.Env, node *rpc.Client, s *rpc.Story) (err error) {
	f := forkView{Story: s}
	if len(s.Reorgs) > 0 && s.Reorgs[0].Txs > 0 {
		if f.undone, err = fetchUndone(env, node, &s.Reorgs[0]); err != nil {
			return err
		}
	}
	return env.Show(s, f.print)
}

func fetchUndone(env *cmdutil.Env, node *rpc.Client, r *rpc.StoryReorg) (list []undonePayment, _ error) {
	records, err := nodeclient.Call[[]rpc.ReorgRecord](env.Context(), node, "getreorgs")
	if err != nil {
		return nil, err
	}
	fates := recordOf(r, records).Txs
	for _, fate := range fates[:min(len(fates), maxUndone)] {
		s, err := fetchSubject(env, node, rpc.KindTx, fate.ID)
		if err != nil {
			return nil, err
		}
		list = append(list, undonePayment{fate.ID, s})
	}
	return list, nil
}

func (f forkView) print(out io.Writer) {
	var details terminal.List
	switch rival := f.newestRival(); {
	case rival != nil:
		printKeptBranch(out, rival.Duel)
		if rival.Seen != nil {
			details.Row("time", formatMillis(rival.Seen.At))
		}
		details.Row("fork", "after "+blockLabel(rival.Duel.Fork))
		if len(f.Reorgs) > 0 {
			r := &f.Reorgs[0]
			fmt.Fprintln(out)
			f.printReorg(out, "earlier, ", r)
			details.Row("earlier", formatMillis(r.At)+", "+describeForkPoint(r))
		}
	case len(f.Reorgs) > 0:
		r := &f.Reorgs[0]
		f.printReorg(out, "", r)
		details.Row("time", formatMillis(r.At))
		details.Row("fork", describeForkPoint(r))
	default:
		fmt.Fprintln(out, "This node has no record of a reorganisation.")
	}
	details.Row("tip", blockLabel(f.Tip))
	for i := range f.Blocks {
		if b := &f.Blocks[i]; b.Duel != nil {
			isOldTip := len(f.Reorgs) > 0 && b.ID == f.Reorgs[0].From.ID
			details.Row("stale", describeStale(b, isOldTip))
		}
	}
	if len(f.Blocks) == 0 {
		details.Row("stale", "no recent side branch")
	}
	fmt.Fprintln(out)
	details.Print(out)
}

func formatMillis(at int64) string { return valuetext.LocalTime(time.DateTime, time.UnixMilli(at)) }

// newestRival returns the tip of the newest valid side branch, or nil if the last reorganisation is newer.
func (f forkView) newestRival() (newest *rpc.StoryBlock) {
	for i := range f.Blocks {
		switch b := &f.Blocks[i]; {
		case b.Duel == nil, b.Status == "invalid":
		case len(f.Reorgs) > 0 && !isAfterReorg(b, &f.Reorgs[0]):
		case newest == nil, compareArrivals(b, newest) > 0:
			newest = b
		}
	}
	return newest
}

// isAfterReorg reports whether the tip of a side branch belongs to a later fork than a reorganisation.
func isAfterReorg(b *rpc.StoryBlock, r *rpc.StoryReorg) bool {
	switch {
	case b.Duel.Fork == r.Ancestor: // the losing branch may have grown since
		return false
	case b.Seen != nil:
		return b.Seen.At > r.At
	}
	return b.Duel.Fork.Height >= r.To.Height // a restart has erased the times of arrival
}

// compareArrivals orders the tips of side branches by their arrival or, if that is forgotten, by their forks.
func compareArrivals(a, b *rpc.StoryBlock) int {
	arrival := func(b *rpc.StoryBlock) int64 {
		if b.Seen == nil {
			return 0
		}
		return b.Seen.At
	}
	return cmp.Or(cmp.Compare(arrival(a), arrival(b)), cmp.Compare(a.Duel.Fork.Height, b.Duel.Fork.Height))
}

// printKeptBranch describes a fork that has caused no reorganisation on this node.
func printKeptBranch(out io.Writer, d *rpc.Duel) {
	text := "In the newest fork, this node has kept its branch against one " + describeProspect(d) + "."
	if d.Final || d.OtherWork.Cmp(d.OurWork) < 0 {
		text += " To see which payments the fork undid, ask a node that was on that branch."
	}
	terminal.Wrap(out, "", text)
}

func (f forkView) printReorg(out io.Writer, when string, r *rpc.StoryReorg) {
	count := "no payment"
	if r.Txs > 0 {
		count = english.Plural(r.Txs, "payment", "payments")
	}
	terminal.Wrap(out, "", sentence(when+describeSwitch(r)+", and undid "+count))
	if len(f.undone) == 0 {
		return
	}
	fmt.Fprintln(out)
	for _, p := range f.undone {
		p.printParties(out)
		fmt.Fprintf(out, "  %v\n", p.id)
		p.printVerdict(out, "  ", false)
		terminal.WrapNote(out, terminal.MemoLabel, p.memo())
	}
	if more := r.Txs - len(f.undone); more > 0 {
		terminal.Wrap(out, "", fmt.Sprintf("and %d more: `cairn rpc getreorgs` lists up to %d", more, rpc.MaxFates))
	}
}
