package nodecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
)

func TestRepeatLastStartNeverStartsAnotherNodeInSilence(t *testing.T) {
	miner := localnode.Flags{"mine": {"true"}, "peer": {"29421"}}
	for _, c := range []struct {
		last localnode.Start
		want string // the warnings and the error
	}{
		{localnode.Start{Complete: true, Flags: miner}, "[] <nil>"},
		{localnode.Start{Complete: true, Password: true}, "set CAIRN_RPC_PASSWORD"},
		{localnode.Start{Flags: miner}, " --mine --peer 29421`"},
		{localnode.Start{}, "give its flags once more] <nil>"},
	} {
		plan := startPlan{node: localnode.Node{Dir: t.TempDir(), Last: c.last}}
		err := plan.repeatLastStart(false)
		if got := fmt.Sprint(plan.warnings, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c.last, got)
		}
	}
}

// A failed first start leaves a key and no record. So did every start before 0.7.0, which had no named nodes.
func TestPlanGivesDefaultsOnlyToNamedNodeWithoutRecord(t *testing.T) {
	for dir, want := range map[string]string{".cairn/nodes/ben": "--name ben --peer all", ".cairn/dev": "", "elsewhere": ""} {
		cmdtest.InEmptyHome(t)
		n := stoppedNode(t, dir, chain.Dev(), localnode.Start{})
		if got := restartPlan(t, "--data-dir "+dir); got != "" {
			t.Errorf("%s has recorded no flags, and gets %q", dir, got)
		}
		if err := os.Remove(filepath.Join(n.Dir, datadir.LastStart)); err != nil {
			t.Fatal(err)
		}
		if got := restartPlan(t, "--data-dir "+dir); got != want {
			t.Errorf("%s has no record, and gets %q, want %q", dir, got, want)
		}
	}
}
