package nodecmd

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"charm.land/lipgloss/v2"

	"cairn/cmd/internal/terminal"
	"cairn/rpc"
)

func TestSyncProgressBarIsRedrawnBelowLogLines(t *testing.T) {
	synctest.Test(t, testSyncProgressBar) // the bar reads the clock to compute its speed
}

func downloading(height, target uint64, txs float64) *rpc.Sync {
	return &rpc.Sync{Phase: "blocks", Height: height, Target: target, Txs: txs}
}

func TestSyncProgressBarShowsEachPhaseOfALongFork(t *testing.T) { synctest.Test(t, testSyncPhases) }

func testSyncPhases(t *testing.T) {
	start := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	var out bytes.Buffer
	c := &catchUp{out: &out}
	c.showProgress(&rpc.Sync{Phase: "headers", Height: 2000, Target: 9000}, start)
	c.endProgress(8000, start)
	if strings.Contains(out.String(), "caught up") {
		t.Errorf("a false claim ends with %q", out.String())
	}
	for want, s := range map[string]*rpc.Sync{
		"header 4000 of 9000":         {Phase: "headers", Height: 4000, Target: 9000},
		"height 1000 of 9000":         downloading(1000, 9000, 0),
		"switching to another branch": {Phase: "switch", Height: 9000, Target: 9000, Percent: 40},
	} {
		c.showProgress(s, start)
		time.Sleep(terminal.ProgressDelay)
		if _, err := c.Write(nil); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("%q lacks %q; %v", out.String(), want, err)
		}
	}
	c.endProgress(9000, start.Add(time.Minute))
	if !strings.Contains(out.String(), "caught up: height 9000, 8000 blocks in 1 min") {
		t.Errorf("%q", out.String())
	}
}

func testSyncProgressBar(t *testing.T) {
	start := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	var out bytes.Buffer
	c := &catchUp{out: &out}
	c.showProgress(downloading(7, 7+worthABar-1, 0), start)
	if out.Len() > 0 {
		t.Errorf("a bar for a handful of blocks: %q", out.String())
	}
	c.showProgress(downloading(100, 100_100, 0), start)
	time.Sleep(terminal.ProgressDelay)
	c.showProgress(downloading(50_100, 100_100, 12_345.6), start.Add(time.Minute))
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
	c.endProgress(100_100, start.Add(2*time.Minute))
	if !strings.HasSuffix(out.String(), "caught up: height 100100, 100000 blocks in 2 min 0 s\n") || c.bar != nil {
		t.Errorf("%q", out.String())
	}
	// A reorganisation may lower the height below that at the start.
	c.showProgress(downloading(100, 1100, 0), start)
	c.showProgress(downloading(90, 1100, 0), start)
	c.endProgress(1101, start)
	if c.bar != nil {
		t.Error("the bar stays")
	}
}
