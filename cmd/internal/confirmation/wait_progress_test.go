package confirmation

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/converge"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testfile"
)

func TestWaitPrintsALineOnlyWhenItsResultGetsNearer(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("1 0 0 0", "1 1 0 0", "2 1 0 0", "2 2 0 0", "2 2 1 1", "2 2 2 1", "2 2 2 2")
	s := f.Run(t, "wait", cmdtest.ID("tx").String(), "--confirmations", "2")
	s.Expect(t, cmdutil.ExitOK, "0 of 4 nodes", "1 of 4 nodes", "2 of 4 nodes")
	if lines := strings.Count(s.Err, "reached depth"); lines != 3 {
		t.Errorf("%d lines:\n%s", lines, s.Err)
	}
}

func TestAdviseOnValidatorsStartsNoOtherNode(t *testing.T) {
	stopped := func(name string, validates bool) localnode.Node {
		n := localnode.Node{Kind: localnode.Named, Name: name, Dir: t.TempDir(), Params: chain.Dev()}
		if validates {
			testfile.Write(t, filepath.Join(n.Dir, datadir.ValidatorKey), "")
		}
		return n
	}
	a, b, miner := stopped("a", true), stopped("b", true), stopped("miner", false)
	for want, nodes := range map[string]localnode.Nodes{
		"": {miner},
		"your validator a is not running: run `cairn node start a`":                                  {a, miner},
		"your validators a and b are not running: run `cairn node start --all --network dev`":        {a, b},
		"your validators a and b are not running: run `cairn node start a` and `cairn node start b`": {a, b, miner},
	} {
		if got := adviseOnValidators(nodes, "dev"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := adviseOnValidators(nodes, "club"); got != "" {
			t.Errorf("on another network: %q", got)
		}
	}
}

// One of three miners is away, and the price moves with every measurement of the others.
func TestProgressPrinterRepeatsOnlyNoticeableChanges(t *testing.T) {
	var lines []string
	p := progressPrinter{env: cmdutil.NewEnv(cmdtest.Tree()), note: func(line string) { lines = append(lines, line) }}
	for depth := range int64(300) {
		row := converge.Row{Fresh: true, Depth: converge.Depth{N: depth, Known: true}}
		w := WaitResult{Result: pending, Confirmations: 6, Depth: &depth, Depths: []converge.Row{row, row}, Missing: []string{"cat"}}
		w.Judged = JudgedBy(verdict.Verdict{Needed: 330 + depth%7, Away: fmt.Sprintf("so %d confirmations are needed", 330+depth%7)})
		if depth >= 100 {
			w.Stall = &rpc.Stall{Code: stall.PeerAway, Text: fmt.Sprint("cat is away for ", depth)}
		}
		p.print(&w, nil)
	}
	// Depths 0 to 6; 12, 24, 48 and 96; the cause; and depth 192, still with the price.
	if len(lines) != 7+4+2 || lines[11] != "cat is away for 100" || !strings.Contains(lines[12], "confirmations are needed") {
		t.Errorf("%d lines:\n%s", len(lines), strings.Join(lines, "\n"))
	}
}
