package nodecmd

import (
	"fmt"
	"io"
	"math"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/node"
	"cairn/rpc"
)

// worthABar is the number of blocks that the node must be behind before the progress bar appears.
const worthABar = 50

// catchUp shows a progress bar while a node is syncing. Log messages appear above the bar.
type catchUp struct {
	mu         sync.Mutex
	out        io.Writer
	bar        *progressbar.ProgressBar // the progress bar; nil unless the node is syncing; guarded by mu
	phase      string                   // phase of the sync that the bar shows; guarded by mu
	first      int64                    // count at which the bar started; guarded by mu
	firstBlock uint64                   // height of the first block that the sync downloads; 0 until that is known; guarded by mu
	since      time.Time                // time at which the sync started; guarded by mu
}

// Write prints a log message above the bar.
func (c *catchUp) Write(line []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bar != nil {
		_ = c.bar.Clear()
		defer func() { _ = c.bar.RenderBlank() }()
	}
	return c.out.Write(line)
}

// showProgress updates the progress bar. Each phase of a sync gets a bar of its own.
func (c *catchUp) showProgress(s *rpc.Sync, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	text, unit, done, total := describePhase(s)
	switch {
	case c.bar == nil && s.Phase != string(node.PhaseSwitch) && total-done < worthABar:
		return
	case c.bar == nil:
		c.since, c.firstBlock = now, 0
		c.startBar(s, unit, done, total)
	case c.phase != s.Phase:
		_ = c.bar.Clear()
		c.startBar(s, unit, done, total)
	}
	if s.Phase == string(node.PhaseBlocks) && c.firstBlock == 0 {
		c.firstBlock = s.Height + 1
	}
	c.bar.Describe(text)
	c.bar.ChangeMax64(max(total-c.first, 1))
	_ = c.bar.Set64(max(min(done, total-1)-c.first, 0)) // a full bar would ignore later updates, although the target can rise
}

func (c *catchUp) startBar(s *rpc.Sync, unit string, done, total int64) {
	c.phase, c.first = s.Phase, done
	c.bar = terminal.NewBar(c.out, max(total-done, 1), "", unit, progressbar.OptionSetWidth(8))
}

// describePhase returns the text in front of the bar, and what the bar counts.
func describePhase(s *rpc.Sync) (text, unit string, done, total int64) {
	done, total = int64(s.Height), int64(min(s.Target, math.MaxInt64))
	switch node.Phase(s.Phase) {
	case node.PhaseHeaders:
		return fmt.Sprintf("header %d of %d", s.Height, s.Target), "headers", done, total
	case node.PhaseSwitch:
		return "switching to another branch", "%", int64(s.Percent), 100
	}
	return fmt.Sprintf("height %d of %d, %.0f tx/s", s.Height, s.Target, s.Txs), "blocks", done, total
}

// endProgress removes the progress bar, if there is one. If the sync has brought blocks, it prints a summary.
func (c *catchUp) endProgress(height uint64, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bar == nil {
		return
	}
	_ = c.bar.Finish()
	c.bar = nil
	if c.firstBlock > 0 && height >= c.firstBlock {
		fmt.Fprintf(c.out, "caught up: height %d, %s in %s\n",
			height, english.Plural(int(height-c.firstBlock+1), "block", "blocks"), valuetext.FormatDuration(now.Sub(c.since)))
	}
}

// pollProgress reads the progress of the sync from the node, and updates the bar. It ignores errors, because the node
// logs them.
func (c *catchUp) pollProgress(at rpc.Backend) {
	if s, _ := at.Node.Sync(); s != nil {
		c.showProgress(s, time.Now())
		return
	}
	v, err := at.Open()
	if err != nil {
		return
	}
	defer v.Close()
	if tip, err := v.Tip(); err == nil {
		c.endProgress(tip.State.Height, time.Now())
	}
}
