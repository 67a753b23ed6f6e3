package query

import (
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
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
