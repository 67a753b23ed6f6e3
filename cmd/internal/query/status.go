package query

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// StatusCommand returns the command `cairn status`.
func StatusCommand() *cobra.Command {
	return cmdutil.ClientCommand("status", "Show the node's state", cmdutil.ExactArgs(),
		nodeclient.WithAnswerTimeout(func(env *cmdutil.Env, node *rpc.Client, _ []string) error {
			raw, s, err := nodeclient.CallRaw[rpc.Status](env.Context(), node, "getstatus")
			if err != nil {
				return err
			}
			if raw, err = statustext.LocalStatus(env, raw, &s); err != nil {
				return err
			}
			return env.Show(raw, func(out io.Writer) { sayStatus(env, out, &s) })
		}))
}

// sayStatus prints the node's status: its chain, its mining, and then the rows for operators. Problems come last, above
// the prompt, where they never scroll out of sight.
func sayStatus(env *cmdutil.Env, out io.Writer, s *rpc.Status) {
	var t terminal.Table
	addChainRows(out, &t, s)
	t.Row("peers", fmt.Sprintf("%d%s", s.Peers, valuetext.Unless(s.Active, ", disconnected")))
	t.Row("mempool", fmt.Sprintf("%s, %d bytes", english.Plural(s.Pool.Count, "transaction", "transactions"), s.Pool.Bytes))
	statustext.AddMiningRows(env, &t, &s.Mining, s.Stratum)
	addOperatorRows(out, &t, s)
	addAddressRows(env, &t)
	statustext.AddProblemRows(env, &t, s)
	t.Print(out, "")
	terminal.WrapNote(out, "", s.FinalityNote)
}

func addChainRows(out io.Writer, t *terminal.Table, s *rpc.Status) {
	t.Row("network", s.Network)
	t.Row("height", fmt.Sprintf("%d%s", s.Height, syncWords(s)))
	t.Row("tip", fmt.Sprintf("%s, of %s", terminal.AbbreviateFor(out, s.Tip.String()), valuetext.FormatTime(s.Time)))
	if f := s.Finality; f != nil {
		rule := fmt.Sprintf("%d of these validators must vote: %s", f.Quorum, english.List(f.Validators))
		if len(f.Validators) == 1 {
			rule = statustext.OnlyValidator(f.Validators[0])
		}
		t.Row("final", terminal.AbbreviateFor(out, fmt.Sprintf("height %d, block %v", f.Final.Height, f.Final.Block)))
		t.Row("votes", rule)
	}
	t.Row("work", workWords(s.Work)+" in total")
	t.Row("reorgs", reorgWords(&s.Reorgs))
}

func addOperatorRows(out io.Writer, t *terminal.Table, s *rpc.Status) {
	id := rpc.Clean(s.ID)
	if len(s.Listen) > 0 { // each address ends with the whole id
		id = terminal.AbbreviateFor(out, id)
	}
	t.Row("node", fmt.Sprintf("%s, version %s, up %s", id, rpc.Clean(s.Version),
		valuetext.FormatDuration(time.Duration(s.Uptime)*time.Second)))
	if due := s.Due; due != nil && due.Blocks >= sayDueFrom {
		t.Row("indexes",
			fmt.Sprintf("those of the last %d blocks are not on disk yet, and use %.1f MB of memory", due.Blocks, float64(due.Bytes)/1e6))
	}
	for _, l := range s.Listen {
		t.Row("listens", rpc.Clean(l))
	}
}

// addAddressRows adds the node's RPC address, and the link to its web page. The link contains a secret, and is
// omitted if neither the cookie file nor the node provides that.
func addAddressRows(env *cmdutil.Env, t *terminal.Table) {
	addr, auth, err := env.Target().Endpoint()
	if err != nil {
		return
	}
	t.Row("rpc", addr)
	if link, err := rpc.Dial(addr, auth).PageLink(env.Context()); err == nil {
		t.Row("page", link)
	}
}

func syncWords(s *rpc.Status) string {
	switch {
	case s.Sync == nil && s.Syncing:
		return fmt.Sprintf(" of %d, catching up", s.Headers)
	case s.Sync == nil:
		return ""
	case s.Sync.Left == nil:
		return ", " + s.Sync.String()
	}
	return fmt.Sprintf(", %v, %.0f blocks/s, %.0f transactions/s, %s left",
		s.Sync, s.Sync.Blocks, s.Sync.Txs, valuetext.FormatDuration(time.Duration(*s.Sync.Left)*time.Second))
}

// sayDueFrom is the smallest number of blocks for which `cairn status` mentions that their indexes are not on disk
// yet. Smaller numbers are normal, because indexes are written some time after the block.
const sayDueFrom = 100

func reorgWords(r *rpc.Reorgs) string {
	if r.Count == 0 {
		return "none since the start"
	}
	return fmt.Sprintf("%d since the start, the deepest undid %s", r.Count, english.Plural(r.Deepest, "block", "blocks"))
}

// TipsCommand returns the command `cairn tips`.
func TipsCommand() *cobra.Command {
	return cmdutil.ClientCommand("tips", "List the tips of all branches", cmdutil.ExactArgs(),
		func(env *cmdutil.Env, node *rpc.Client, _ []string) error {
			raw, tips, err := nodeclient.CallRaw[[]rpc.Tip](env.Context(), node, "getchaintips")
			if err != nil {
				return err
			}
			return env.Show(raw, func(out io.Writer) { sayTips(out, tips) })
		})
}

// sayTips prints one row for each tip. To fit 80 columns, the times have no year, and share the zone in their heading.
func sayTips(out io.Writer, tips []rpc.Tip) {
	now := time.Now()
	zone := time.FixedZone(now.Zone())
	var l terminal.List
	l.Row("HEIGHT", "STATUS", "BRANCH", "WORK", valuetext.LocalTime("TIME", now), "BLOCK")
	for _, tip := range tips {
		at := time.Unix(int64(tip.Time), 0).In(zone)
		l.Row(tip.Height, tip.Status, tip.Branch, workWords(tip.Work), at.Format(time.Stamp), tip.Hash)
	}
	l.Print(out)
}
