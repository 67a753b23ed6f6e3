package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/stall"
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
			if raw, err = localStatus(env, raw, &s); err != nil {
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
	AddMiningRows(env, &t, &s.Mining, s.Stratum)
	addOperatorRows(out, &t, s)
	addAddressRows(env, &t)
	AddProblemRows(env, &t, s)
	t.Print(out, "")
	terminal.WrapNote(out, "", s.FinalityNote)
}

// AddProblemRows adds the node's warnings to a table, and the reason why it makes no progress.
func AddProblemRows(env *cmdutil.Env, t *terminal.Table, s *rpc.Status) {
	for _, warning := range OtherWarnings(env, s) {
		t.Row("warning", warning)
	}
	if s.Stall != nil {
		t.Row("held up", StallNote(env, s.Stall))
	}
}

func addChainRows(out io.Writer, t *terminal.Table, s *rpc.Status) {
	t.Row("network", s.Network)
	t.Row("height", fmt.Sprintf("%d%s", s.Height, syncWords(s)))
	t.Row("tip", fmt.Sprintf("%s, of %s", terminal.AbbreviateFor(out, s.Tip.String()), valuetext.FormatTime(s.Time)))
	if f := s.Finality; f != nil {
		rule := fmt.Sprintf("%d of these validators must vote: %s", f.Quorum, english.List(f.Validators))
		if len(f.Validators) == 1 {
			rule = OnlyValidator(f.Validators[0])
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

// AddMiningRows adds rows to a table about each source of the node's blocks, and about their rewards and share.
func AddMiningRows(env *cmdutil.Env, t *terminal.Table, m *rpc.MiningStatus, miners *rpc.StratumStatus) {
	t.Row("mining", env.MessageOfNode(miningWords(m), ""))
	if (m.IsPaused() && m.Pause.Cause != "") || m.Pause.Is(stall.PausePayeeGone) {
		t.Row("", env.MessageOfNode(rpc.Clean(m.Pause.Cause), ""))
	}
	if m.On || m.Found+m.Dropped > 0 {
		addFoundRows(t, m)
	}
	if m.Refused != "" {
		t.Row("refused", rpc.Clean(m.Refused))
	}
	if words := DescribeAutomaticBlocks(m.AutoMine, time.Duration(m.BlockTime)); words != "" {
		t.Row("blocks", words)
	}
	if miners != nil {
		addStratumRows(t, miners)
	}
	addOwnBlockRows(t, &m.Own)
}

// addFoundRows adds the blocks of the built-in miner. It also counts those of other sources, so that the rows add up to
// those of addOwnBlockRows.
func addFoundRows(t *terminal.Table, m *rpc.MiningStatus) {
	found := english.Plural(int(m.Found), "block", "blocks")
	if m.ExpectedBlocks > 0 || m.Found == 0 { // blocks without an expectation mean that the node does not report it
		found += fmt.Sprintf(" (%.1f with average luck)", m.ExpectedBlocks)
	}
	t.Row("found", found+expectedWords(expectedTime(m)))
	if all := m.Own.OnChain + m.Own.Stale; all > m.Found {
		t.Row("", fmt.Sprintf("plus %d from other sources, such as Stratum or `mine generate`", all-m.Found))
	}
	if m.Dropped > 0 {
		t.Row("dropped", english.Plural(int(m.Dropped), "more block", "more blocks")+", found too late or rejected")
	}
}

func addOwnBlockRows(t *terminal.Table, own *rpc.OwnBlocks) {
	if own.OnChain+own.Stale == 0 {
		return
	}
	t.Row("rewards", fmt.Sprintf("%s CRN since the start: %s on the chain, %d stale",
		own.Rewards.Text(), english.Plural(int(own.OnChain), "block", "blocks"), own.Stale))
	if own.Window > 1 {
		t.Row("share", fmt.Sprintf("%d of the last %d blocks, %.0f %%", own.Recent, own.Window, 100*float64(own.Recent)/float64(own.Window)))
	}
}

func addStratumRows(t *terminal.Table, s *rpc.StratumStatus) {
	t.Row("stratum", fmt.Sprintf("%s, %s, %s, %s%s; shares: %s", s.Listen, english.Plural(s.Connections, "connection", "connections"),
		valuetext.FormatHashRate(s.Hashrate), foundWords(s.Found, s.Lost, "lost"), expectedWords(s.Expected), shareWords(s.Shares)))
	for _, w := range busiest(s.Workers) {
		t.Row("", fmt.Sprintf("%s, %s, %s, %s; shares: %s", rpc.Clean(w.Name), english.Plural(w.Connections, "connection", "connections"),
			valuetext.FormatHashRate(w.Hashrate), foundWords(w.Found, w.Lost, "dropped"), shareWords(w.Shares)))
	}
}

// mostWorkers is the maximum number of Stratum workers in the text output. With --json, all workers are listed.
const mostWorkers = 10

func busiest(workers []rpc.StratumWorker) []rpc.StratumWorker {
	list := slices.Clone(workers)
	slices.SortStableFunc(list, func(a, b rpc.StratumWorker) int { return cmp.Compare(b.Hashrate, a.Hashrate) })
	return list[:min(len(list), mostWorkers)]
}

func shareWords(s rpc.Shares) string {
	words := fmt.Sprintf("%d good", s.Accepted)
	for _, bad := range []struct {
		n    uint64
		word string
	}{{s.Stale, "stale"}, {s.Duplicate, "duplicate"}, {s.Low, "above the target"}, {s.Invalid, "invalid"}} {
		if bad.n > 0 {
			words += fmt.Sprintf(", %d %s", bad.n, bad.word)
		}
	}
	return words
}

// foundWords describes the blocks of external miners. The server's lost blocks include stale ones, but a worker's do
// not, so the caller names their fate.
func foundWords(found, lost uint64, fate string) string {
	words := english.Plural(int(found), "block", "blocks") + " found"
	if lost > 0 {
		words += fmt.Sprintf(", %d %s", lost, fate)
	}
	return words
}

// expectedWords continues a row with the average time that a miner needs for a block, unless that is 0.
func expectedWords(seconds float64) string {
	if seconds == 0 {
		return ""
	}
	return fmt.Sprintf(", one in %s expected", valuetext.FormatSeconds(seconds))
}

// DescribeAutomaticBlocks describes the values of --automine and --block-time. It returns "" if both are 0.
func DescribeAutomaticBlocks(depth int, interval time.Duration) string {
	perPayment, timed := fmt.Sprintf("%d for each payment", depth), fmt.Sprintf("one every %v", interval)
	switch {
	case depth > 0 && interval > 0:
		return perPayment + ", and " + timed
	case depth > 0:
		return perPayment
	case interval > 0:
		return timed
	}
	return ""
}

// expectedTime returns 0 during a pause, whose first moments still show a hash rate.
func expectedTime(m *rpc.MiningStatus) float64 {
	if m.IsPaused() {
		return 0
	}
	return m.Expected
}

func miningWords(m *rpc.MiningStatus) string {
	switch {
	case m.IsPaused():
		return m.Pause.String()
	case m.Pause.StopsAll():
		return "off; all other mining is " + m.Pause.String()
	case m.Pause.Is(stall.PausePayeeGone):
		return "off; other mining for this node's payee is " + m.Pause.String()
	case !m.On:
		return "off"
	}
	s := fmt.Sprintf("on, %s with %s", valuetext.FormatHashRate(m.Hashrate), english.Plural(m.Threads, "thread", "threads"))
	if m.Limit > 0 {
		s += ", at most " + valuetext.FormatHashRate(m.Limit)
	}
	if m.Why != "" && m.Why != m.Refused {
		s += "; paused: " + rpc.Clean(m.Why)
	}
	return s
}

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
