package load_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

var watchFlag = flag.Duration("watch", 0, "how long each measurement of `cairn watch` lasts; 0 skips them")

const (
	leastClimbs  = 3  // payments per minute that the screen must show converge
	completeRate = 20 // payments per second up to which JSON must report every payment
	framePeriod  = 500 * time.Millisecond
)

// This test watches ann, one of three mining nodes under steady payments, on a terminal of 80 × 24. The cost of ann's
// queries is what it uses beyond cat, whose work is otherwise equal. Each node has a wallet for its rewards.
func TestWatchShowsConvergenceAtSteadyRates(t *testing.T) {
	needWatchFlag(t)
	peers := startMinersAfter(t, func(p *peer) { p.Run("wallet", "create", "--no-passphrase") }, "ann", "ben", "cat")
	f := newTraffic(chain.Dev(), peers...)
	atEachRate(t, func(t *testing.T, rate int) { watchAtRate(t, f, rate) })
}

func needWatchFlag(t *testing.T) {
	if *watchFlag == 0 {
		t.Skip("takes some minutes: make watch-load")
	}
	testenv.Need(t, "tmux", testenv.Probe(exec.Command("tmux", "-V")))
}

func atEachRate(t *testing.T, test func(t *testing.T, rate int)) {
	for field := range strings.SplitSeq(*ratesFlag, ",") {
		rate, err := strconv.Atoi(field)
		if err != nil || rate < 1 {
			t.Fatalf("-rates: %q is not a positive number of payments per second", field)
		}
		t.Run(field, func(t *testing.T) { test(t, rate) })
	}
}

func watchAtRate(t *testing.T, f *traffic, rate int) {
	program, idle := f.peers[0].Program, f.peers[2]
	s := openWatchScreen(t, f.peers[0])
	var report *testproc.Buffer
	if rate <= completeRate {
		c := testproc.Command(t.Context(), t.TempDir(), program, "watch", "--json", "--data-dir", idle.Dir)
		report = new(testproc.Buffer)
		c.Stdout, c.Stderr = report, os.Stderr
		testproc.Start(t, c)
		testproc.Until(t, "watch has begun", func() bool { return report.String() != "" })
	}
	began, stop := time.Now(), f.start(rate)
	idleBefore, height := testproc.CPUTime(t, idle.PID()), testproc.Ask[int](idle, "getblockcount")
	s.observe(*watchFlag)
	baseline := testproc.CPUTime(t, idle.PID()) - idleBefore
	blocks := testproc.Ask[int](idle, "getblockcount") - height
	stop()
	fmt.Printf("%d payments per second: %d payments climbed to depth 6 in %d blocks; watch took %v, and its node %v",
		rate, s.climbs, blocks, s.cpu, s.nodeCPU)
	if report == nil { // otherwise cat has answered queries too
		fmt.Printf(", against %v without queries", baseline)
	}
	fmt.Printf("\n%s\n", s.frame)
	if want := int(leastClimbs * watchFlag.Minutes()); s.climbs < want {
		t.Errorf("the screen showed %d payments converge, want %d; each needs about 8 blocks, which a busy machine may not find",
			s.climbs, want)
	}
	if report != nil {
		expectAllConfirmed(t, report, f, began)
	}
}

// expectAllConfirmed waits until the JSON of watch has called every payment since a time confirmed.
func expectAllConfirmed(t *testing.T, report *testproc.Buffer, f *traffic, since time.Time) {
	open := map[chain.Hash]bool{}
	for id, at := range f.sent {
		if at.After(since) {
			open[id] = true
		}
	}
	sent, read := len(open), 0
	testproc.Until(t, "watch has reported every payment", func() bool {
		for line := range strings.Lines(report.String()[read:]) {
			var change struct {
				Txs []struct {
					ID      chain.Hash `json:"txid"`
					Verdict rpc.Verdict
				}
			}
			if !strings.HasSuffix(line, "\n") || json.Unmarshal([]byte(line), &change) != nil {
				break
			}
			read += len(line)
			for _, tx := range change.Txs {
				if tx.Verdict.Outcome == "confirmed" {
					delete(open, tx.ID)
				}
			}
		}
		return len(open) == 0
	})
	fmt.Printf("--json reported all %d payments as confirmed\n", sent)
}

// A watchScreen is `cairn watch` in a terminal of tmux.
type watchScreen struct {
	t      *testing.T
	socket string
	node   *peer
	pid    int

	frame        string // the latest capture
	isClimbing   bool   // whether the selected payment was seen at the start of its climb
	climbs       int
	cpu, nodeCPU time.Duration
}

func openWatchScreen(t *testing.T, node *peer) *watchScreen {
	s := &watchScreen{t: t, socket: filepath.Join(t.TempDir(), "s"), node: node}
	pid := s.tmux("new", "-d", "-P", "-F", "#{pane_pid}", "-x", "80", "-y", "24", node.Program, "watch", "--data-dir", node.Dir)
	t.Cleanup(func() { s.tmux("kill-server") })
	s.pid, _ = strconv.Atoi(strings.TrimSpace(pid))
	testproc.Until(t, "the screen has balances", func() bool { return strings.Contains(s.tmux("capture-pane", "-p"), "BALANCES") })
	return s
}

func (s *watchScreen) tmux(args ...string) string {
	c := exec.Command("tmux", append([]string{"-u", "-S", s.socket}, args...)...)
	c.Env = slices.Concat(os.Environ(), testenv.HomeVariables(s.node.Home), []string{"LC_ALL=C.UTF-8"})
	out, err := c.CombinedOutput()
	if err != nil {
		s.t.Fatalf("%v: %v: %s", c, err, out)
	}
	return string(out)
}

// observe captures the screen for a duration, and measures its CPU time and that of its node.
func (s *watchScreen) observe(d time.Duration) {
	s.cpu, s.nodeCPU = -testproc.CPUTime(s.t, s.pid), -testproc.CPUTime(s.t, s.node.PID())
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(framePeriod) {
		s.capture()
	}
	s.cpu += testproc.CPUTime(s.t, s.pid)
	s.nodeCPU += testproc.CPUTime(s.t, s.node.PID())
}

// Rows of the selected payment: at most 2 deep on a node, and with the verdict that it is 6 deep on all nodes.
var (
	shallowRow = regexp.MustCompile(`(?m)^›.*···· `)
	deepRow    = regexp.MustCompile(`(?m)^›.*■■■■■■ .*✓`)
)

func (s *watchScreen) capture() {
	switch s.frame = s.tmux("capture-pane", "-p"); {
	case shallowRow.MatchString(s.frame):
		s.isClimbing = true
	case s.isClimbing && deepRow.MatchString(s.frame):
		s.isClimbing = false
		s.climbs++
	}
}
