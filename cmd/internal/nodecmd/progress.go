package nodecmd

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

const (
	catchUpEvery = 500 * time.Millisecond // time between two updates of the progress bar
	worthABar    = 50                     // number of blocks that the node must be behind before the progress bar appears
)

// catchUp shows a progress bar while a node is syncing. Log messages appear above the bar.
type catchUp struct {
	mu    sync.Mutex
	out   io.Writer
	bar   *progressbar.ProgressBar // the progress bar; nil unless the node is syncing; guarded by mu
	first uint64                   // height at which the sync started; guarded by mu
	since time.Time                // time at which the sync started; guarded by mu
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

// updateProgressBar updates the progress bar, given the node's height, the height that it will have after the sync, and
// the number of transactions that it validates per second.
func (c *catchUp) updateProgressBar(height, all uint64, txs float64, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.bar == nil && all < height+worthABar:
		return
	case c.bar == nil:
		c.first, c.since = height, now
		c.bar = cmdutil.NewBar(c.out, int64(all-height), "", "blocks", progressbar.OptionSetWidth(8))
	}
	if height < all {
		c.bar.Describe(fmt.Sprintf("height %d of %d, %.0f tx/s", height, all, txs))
		c.bar.ChangeMax64(int64(all - c.first))
		_ = c.bar.Set64(int64(height - min(height, c.first)))
		return
	}
	_ = c.bar.Finish()
	c.bar = nil
	fmt.Fprintf(c.out, "caught up: height %d, %s in %s\n",
		height, cmdutil.Plural(int(height-min(height, c.first)), "block", "blocks"), cmdutil.FormatDuration(now.Sub(c.since)))
}

// pollProgress reads the progress of the sync from the node, and updates the bar. It ignores errors, because the node
// logs them.
func (c *catchUp) pollProgress(at rpc.Backend) {
	v, err := at.Open()
	if err != nil {
		return
	}
	defer v.Close()
	tips, err := v.Tips()
	if err != nil || len(tips) == 0 {
		return
	}
	best := tips[0].State
	for _, t := range tips {
		if t.Beats(best) {
			best = t.State
		}
	}
	txs := 0.0
	if s := at.Node.Sync(); s != nil {
		txs = s.Txs
	}
	ours := tips[0].State.Height
	c.updateProgressBar(ours, max(ours, best.Height), txs, time.Now())
}
