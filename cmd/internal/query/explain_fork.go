package query

import (
	"fmt"
	"io"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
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
	records, err := cmdutil.Call[[]rpc.ReorgRecord](env.Context(), node, "getreorgs")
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
	var details cmdutil.Table
	if len(f.Reorgs) == 0 {
		fmt.Fprintln(out, "This node has no record of a reorganisation.")
	} else {
		r := &f.Reorgs[0]
		f.printReorg(out, r)
		details.Row("time", cmdutil.LocalTime(time.DateTime, time.UnixMilli(r.At)))
		details.Row("fork", describeForkPoint(r))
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
	details.Print(out, "")
}

func (f forkView) printReorg(out io.Writer, r *rpc.StoryReorg) {
	count := "no payment"
	if r.Txs > 0 {
		count = cmdutil.Plural(r.Txs, "payment", "payments")
	}
	cmdutil.Wrap(out, "", sentence(describeSwitch(r)+", and undid "+count))
	if len(f.undone) == 0 {
		return
	}
	fmt.Fprintln(out)
	for _, p := range f.undone {
		p.printParties(out)
		fmt.Fprintf(out, "  %v\n", p.id)
		for _, line := range p.verdictLines(false) {
			cmdutil.Wrap(out, "  ", line)
		}
	}
	if more := r.Txs - len(f.undone); more > 0 {
		cmdutil.Wrap(out, "", fmt.Sprintf("and %d more: `cairn rpc getreorgs` lists up to %d", more, rpc.MaxFates))
	}
}
