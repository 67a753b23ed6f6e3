package labcmd

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab"
	"cairn/test/testfile"
)

func TestLabAcceptsDataDirFlag(t *testing.T) {
	one, other := t.TempDir(), t.TempDir()
	cmdtest.Run(t, "lab", "status", "--data-dir", one).Expect(t, cmdutil.ExitFailure, one)
	cmdtest.Run(t, "lab", "status", "--data-dir", one, "--dir", other).Expect(t, cmdutil.ExitFailure, other)
}

func TestLabUpContinuesOnlyTheLabThatWasAskedFor(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	// Without its network's file, this lab cannot be continued, so an accepted command line starts no nodes.
	last := lab.Lab{
		Dir: "old", Network: filepath.Join("old", "network.json"), HashRate: 50_000,
		Nodes: []lab.Node{{Name: "node1", Dir: "old/node1"}, {Name: "node2", Dir: "old/node2"}},
	}
	text, err := json.Marshal(last)
	if err = errors.Join(err, os.Mkdir("old", 0o700)); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join("old", "plan.json"), string(text))
	const up = "lab up --continue --dir old "
	cases := []cmdtest.Failure{
		{up + "5", cmdutil.ExitFailure, []string{"keeps its 2 nodes"}},
		{up + "--nodes 5", cmdutil.ExitFailure, []string{"keeps its 2 nodes"}},
		{up + "--hashrate 20k", cmdutil.ExitFailure, []string{"keeps its 50", "`cairn lab hashrate"}},
		{up + "2 --hashrate 50k", cmdutil.ExitFailure, []string{"no lab to continue"}},
		{up, cmdutil.ExitFailure, []string{"no lab to continue"}},
	}
	cmdtest.ExpectFailures(t, run, cases)
	t.Setenv("CAIRN_LAB_UP_NODES", "4") // settings are meant for new labs
	t.Setenv("CAIRN_HASHRATE", "7k")
	cmdtest.ExpectFailures(t, run, cases)
}

func TestLabAndSimRefuseFlagsThatTheyWouldIgnore(t *testing.T) {
	cmdtest.ExpectFailures(t, cmdtest.InEmptyHome(t), []cmdtest.Failure{
		{"lab up 0 --hashrate 0", cmdutil.ExitFailure, []string{"need a limit"}},
		{"lab up 0 --network test", cmdutil.ExitFailure, []string{"creates its own network"}},
		{"sim race --races 1 --network main", cmdutil.ExitUsage, []string{"creates its own network"}},
		{"sim replay history.jsonl --until 90s", cmdutil.ExitUsage, []string{"replayed whole"}},
	})
}

func TestLabRunAcceptsDataDirFlag(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "notes.txt"), "so that no lab starts here")
	testfile.Write(t, ".cairn", "nor in the default folder")
	run("lab", "run", "partition", "--data-dir", dir).Expect(t, cmdutil.ExitUnknown, "is not empty and contains no lab")
}
