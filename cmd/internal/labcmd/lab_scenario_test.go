package labcmd

import (
	"path/filepath"
	"syscall"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

func TestLabExplainDescribesScenariosAndTerms(t *testing.T) {
	cmdtest.Run(t, "lab", "explain", "partition").Expect(t, cmdutil.ExitOK, "cut ann ben | cat dan") // a scenario comes first
	cmdtest.Run(t, "lab", "explain", "partition", "--json").Expect(t, cmdutil.ExitOK, `"scenario": "`)
	cmdtest.Run(t, "lab", "explain", "CAP", "theorem").Expect(t, cmdutil.ExitOK, "either consistency or availability",
		"cairn lab run partition")
	cmdtest.Run(t, "lab", "explain", "reorg").Expect(t, cmdutil.ExitOK, "In a reorganisation,", "cairn lab up --detach")
	cmdtest.Run(t, "lab", "explain", "finalty").Expect(t, cmdutil.ExitUsage, `did you mean "finality"?`)
	cmdtest.Run(t, "lab", "explain", "selfish-minin").Expect(t, cmdutil.ExitUsage, `did you mean "selfish-mining"?`)
	cmdtest.Run(t, "lab", "explain", "./fork").Expect(t, cmdutil.ExitUsage, syscall.ENOENT.Error())
}

// A scenario names a strategy file relative to its own folder, and the command copies the strategy into the scenario.
func TestScenarioIncludesStrategyFile(t *testing.T) {
	dir := t.TempDir()
	plan, strategy := filepath.Join(dir, "my.scenario"), filepath.Join(dir, "my.csv")
	testfile.Write(t, plan, "nodes ann eve\nuntil 60s\nat 0s turn eve following my.csv\n")
	cmdtest.Run(t, "lab", "explain", plan).Expect(t, cmdutil.ExitUsage, "my.csv")
	testfile.Write(t, strategy, "lead;0;1\r\n0;wait;match\r\n1;publish\r\n")
	cmdtest.Run(t, "lab", "explain", plan).Expect(t, cmdutil.ExitUsage,
		`my.csv: line 3: unknown move "publish" in the column for 0 honest blocks: write adopt, override, match or wait`)
	testfile.Write(t, strategy, "lead;0;1\r\n0;wait;match\r\n1;wait;override\r\n")
	cmdtest.Run(t, "lab", "explain", plan).Expect(t, cmdutil.ExitOK, "at 0s turn eve following 0 w m / 1 w o\n")
	cmdtest.Run(t, "sim", "run", plan, "--seeds", "1").Expect(t, cmdutil.ExitOK, "eve was following: it withheld a block")
}

func TestNamedScenarioOverridesTheSettingAll(t *testing.T) {
	t.Setenv("CAIRN_ALL", "true")
	cmdtest.Run(t, "lab", "run", "missing.scenario").Expect(t, cmdutil.ExitUsage, "open missing.scenario")
	cmdtest.Run(t, "lab", "run", "--all", "partition").Expect(t, cmdutil.ExitUsage, "--all runs every scenario")
}
