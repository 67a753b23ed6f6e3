package nodecmd

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"charm.land/lipgloss/v2"
)

func TestSyncProgressBarIsRedrawnBelowLogLines(t *testing.T) {
	synctest.Test(t, testSyncProgressBar) // the bar reads the clock to compute its speed
}

func testSyncProgressBar(t *testing.T) {
	start := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	var out bytes.Buffer
	c := &catchUp{out: &out}
	c.updateProgressBar(7, 7+worthABar-1, 0, start)
	if out.Len() > 0 {
		t.Errorf("a bar for a handful of blocks: %q", out.String())
	}
	c.updateProgressBar(100, 100_100, 0, start)
	time.Sleep(time.Millisecond)
	c.updateProgressBar(50_100, 100_100, 12_345.6, start.Add(time.Minute))
	if _, err := c.Write([]byte("a line of the log\n")); err != nil {
		t.Fatal(err)
	}
	now := out.String()
	if !strings.Contains(now, "height 50100 of 100100, 12346 tx/s  50% |████") || !strings.Contains(now, "blocks/s") {
		t.Errorf("%q", now)
	}
	// The bar is cleared before a log line, and drawn again below it.
	if !regexp.MustCompile("(?s)\x1b\\[2K\r?a line of the log\n.*height 50100").MatchString(now) {
		t.Errorf("%q", now)
	}
	for _, line := range regexp.MustCompile("\x1b\\[[0-9]*K|[\r\n]").Split(now, -1) {
		if w := lipgloss.Width(line); w > 80 {
			t.Errorf("%d columns: %q", w, line)
		}
	}
	c.updateProgressBar(100_100, 100_100, 0, start.Add(2*time.Minute))
	if !strings.HasSuffix(out.String(), "caught up: height 100100, 100000 blocks in 2 min 0 s\n") || c.bar != nil {
		t.Errorf("%q", out.String())
	}
	// A reorganisation may lower the height below that at the start.
	c.updateProgressBar(100, 1100, 0, start)
	c.updateProgressBar(90, 1100, 0, start)
	c.updateProgressBar(1101, 1100, 0, start)
	if c.bar != nil {
		t.Error("the bar stays")
	}
}
