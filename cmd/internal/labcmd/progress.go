package labcmd

import (
	"fmt"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
)

// simulations shows the progress of several simulator runs on a terminal. A run can take minutes, so the progress bar
// also advances during a run.
type simulations struct {
	mu    sync.Mutex
	bar   *progressbar.ProgressBar // the progress bar; nil if standard error is not a terminal
	all   uint64
	ended int // number of completed runs; guarded by mu
}

// wholeRun is the number of steps by which the progress bar advances during one run.
const wholeRun = 1000

func showSimulations(env *cmdutil.Env, all uint64) *simulations {
	s := &simulations{all: all}
	if terminal.IsTerminal(env.Err) {
		s.bar = terminal.NewBar(env.Err, int64(all)*wholeRun, "", "", progressbar.OptionThrottle(100*time.Millisecond))
	}
	return s
}

// newProgressCallback returns a function to which a run reports its progress, as a number from 0 to wholeRun.
func (s *simulations) newProgressCallback() (reached func(int)) {
	if s.bar == nil {
		return func(int) {}
	}
	last := 0
	return func(part int) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if part == wholeRun {
			s.ended++
		}
		s.updateProgressLabel() // this also draws a bar that is still at 0 %
		part = max(last, part)
		_ = s.bar.Add(part - last) // ignore errors from drawing the bar, because they must not stop the run
		last = part
	}
}

func (s *simulations) updateProgressLabel() {
	what := "simulating"
	if s.all > 1 {
		what = fmt.Sprintf("simulated %d of %d runs", s.ended, s.all)
	}
	s.bar.Describe(what)
}

func (s *simulations) finishProgressBar() {
	if s.bar != nil {
		_ = s.bar.Finish()
	}
}
