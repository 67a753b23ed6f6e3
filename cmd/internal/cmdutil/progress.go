package cmdutil

import (
	"io"
	"time"

	"github.com/schollz/progressbar/v3"
)

// Progress shows a progress bar with the speed and the remaining time, if standard error is a terminal. The total
// number of units may be unknown, which is expressed by -1. The returned function step advances the bar by a number
// of units, and finish removes it.
func (env *Env) Progress(all int64, what, units string) (step func(int), finish func()) {
	if !IsTerminal(env.Err) {
		return func(int) {}, func() {}
	}
	bar := NewBar(env.Err, all, what, units, progressbar.OptionShowCount(), progressbar.OptionThrottle(100*time.Millisecond))
	// Ignore errors from drawing the bar, because they must not stop the command.
	return func(n int) { _ = bar.Add(n) }, func() {
		_ = bar.Finish()
		_ = bar.Clear() // Finish does not remove the bar from the screen if the total is unknown
	}
}

// NewBar returns a progress bar that fits into 80 columns. If units is not empty, the bar also shows the number of
// units per second.
func NewBar(w io.Writer, all int64, what, units string, more ...progressbar.Option) *progressbar.ProgressBar {
	options := []progressbar.Option{
		progressbar.OptionSetWriter(w), progressbar.OptionSetDescription(what), progressbar.OptionSetWidth(20),
		progressbar.OptionUseANSICodes(true), progressbar.OptionClearOnFinish(),
	}
	if units != "" {
		options = append(options, progressbar.OptionShowIts(), progressbar.OptionSetItsString(units))
	}
	return progressbar.NewOptions64(all, append(options, more...)...)
}
