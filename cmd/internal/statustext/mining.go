package statustext

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/stall"
	"cairn/internal/english"
	"cairn/rpc"
)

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
