package labcmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/dirlock"
	"cairn/lab/labdir"
	"cairn/lab/scenario"
	"cairn/test/testfile"
)

// earlierLab writes the plan of a lab that has run on pc-1. It has no network file, so it cannot be continued.
func earlierLab(t *testing.T, dir string, isStopped bool) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	const plan = `{"computer": "pc-1", "network_file": "network.json", "nodes": [{"name": "node1", "data_dir": "node1"}]}`
	testfile.Write(t, filepath.Join(dir, labdir.PlanFile), plan)
	if !isStopped {
		testfile.Write(t, filepath.Join(dir, labdir.StateFile), plan)
		testfile.Write(t, filepath.Join(dir, dirlock.File), "13\n") // as without shared locks
	}
}

// The commands are interrupted from the start, so that they start no nodes if the guard lets them pass.
func interruptedRun(t *testing.T) func(args ...string) cmdtest.Result {
	cmdtest.InEmptyHome(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return func(args ...string) cmdtest.Result { return cmdtest.RunContext(t, ctx, args...) }
}

func TestLabOnOtherComputerKeepsItsFolder(t *testing.T) {
	run := interruptedRun(t)
	earlierLab(t, filepath.Join("runs", "partition"), false)
	earlierLab(t, "busy", false)
	earlierLab(t, "free", true)
	earlierLab(t, "free.old", false)
	doubt := []string{"was not stopped on the computer pc-1", "add --force"}
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{"lab up --dir busy", cmdutil.ExitFailure, doubt},
		{"lab up --dir busy --continue", cmdutil.ExitFailure, doubt},
		{"lab up --dir busy --detach", cmdutil.ExitFailure, doubt},
		{"lab up --dir free", cmdutil.ExitFailure, append(doubt, "free.old")},
		{"lab run partition --dir busy", cmdutil.ExitUnknown, doubt},
		{"lab run --all --dir runs", cmdutil.ExitUnknown, doubt},
		{"lab status --dir busy", cmdutil.ExitFailure, doubt[:1]},
		{"lab up --dir free --continue", cmdutil.ExitFailure, []string{"no lab to continue"}},
		{"lab up --dir busy --continue --force", cmdutil.ExitFailure, []string{"no lab to continue"}},
	})
}

func TestLabRunAllTouchesNoFolderAfterInterrupt(t *testing.T) {
	run := interruptedRun(t)
	finished := scenario.Builtin()[1:]
	for _, name := range finished {
		earlierLab(t, filepath.Join("runs", name), true)
	}
	files := func() string {
		folders, _ := filepath.Glob(filepath.Join("runs", "*")) // the pattern is valid
		inside, _ := filepath.Glob(filepath.Join("runs", "*", "*"))
		return fmt.Sprint(folders, inside)
	}
	before := files()
	run("lab", "run", "--all", "--dir", "runs").Expect(t, cmdutil.ExitUnknown, context.Canceled.Error())
	if after := files(); after != before {
		t.Errorf("the files\n%s\nhave become\n%s", before, after)
	}
}
