package terminal

import (
	"io"
	"os"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/schollz/progressbar/v3"
)

// ProgressDelay is how long work must take before its progress is shown. A line that came sooner would only flash.
const ProgressDelay = 500 * time.Millisecond

// NewBar returns a progress bar that keeps to one line, and draws nothing during the first ProgressDelay. If units is
// not empty, the bar also shows the number of units per second.
func NewBar(w io.Writer, all int64, what, units string, more ...progressbar.Option) *progressbar.ProgressBar {
	lipgloss.EnableLegacyWindowsANSI(os.Stderr) // or Windows' classic console would print the codes that erase the bar
	line := barLine{to: w, from: time.Now().Add(ProgressDelay)}
	options := []progressbar.Option{
		progressbar.OptionSetWriter(line), progressbar.OptionSetDescription(what), progressbar.OptionSetWidth(20),
		progressbar.OptionUseANSICodes(true), progressbar.OptionClearOnFinish(),
	}
	if units != "" {
		options = append(options, progressbar.OptionShowIts(), progressbar.OptionSetItsString(units))
	}
	bar := progressbar.NewOptions64(all, append(options, more...)...)
	bar.StartWithoutRender() // otherwise its clock starts with the first step, which then seems to have taken no time
	return bar
}

// barLine drops the early frames of a bar, and cuts the others to the terminal's width.
type barLine struct {
	to   io.Writer
	from time.Time
}

func (l barLine) Write(frame []byte) (int, error) {
	if time.Now().Before(l.from) {
		return len(frame), nil
	}
	text := string(frame)
	if width := terminalWidth(l.to); width > 1 {
		text = lipgloss.NewStyle().MaxWidth(width - 1).Render(text)
	}
	_, err := io.WriteString(l.to, text)
	return len(frame), err
}
