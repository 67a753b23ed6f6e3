package labcmd

import (
	"os"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

// withStrategyFiles changes to a new folder with two strategies: that of Eyal and Sirer, and honest mining.
func withStrategyFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "a.strategy", "0 wait match\n1 wait override\n2 wait match\n")
	testfile.Write(t, "b.strategy", "0 adopt\n1 override\n")
}

func TestSimSelfishFollowsStrategyFile(t *testing.T) {
	withStrategyFiles(t)
	type result struct {
		Stale      float64 `json:"stale_fraction"`
		Parameters struct{ Strategy string }
		Theory     map[string]theory
	}
	args := []string{"sim", "selfish", "--gamma", "0.5", "--blocks", "200", "--strategy"}
	for file, selfish := range map[string]bool{"a.strategy": true, "b.strategy": false} {
		r := cmdtest.Decode[result](t, cmdtest.Run(t, append(args, file, "--json")...))
		if r.Parameters.Strategy != file || r.Stale > 0 != selfish || len(r.Theory) > 0 != selfish {
			t.Errorf("%s: %+v", file, r)
		}
	}
	cmdtest.Run(t, append(args, "b.strategy")...).Expect(t, cmdutil.ExitOK, "the miner following b.strategy")
	cmdtest.Run(t, append(args, "c.strategy")...).Expect(t, cmdutil.ExitUsage, "--strategy c.strategy")
	cmdtest.Run(t, "sim", "selfish", "--strategy", "b.strategy", "--difficulty", "dev").Expect(t, cmdutil.ExitUsage,
		"needs a fixed difficulty")
}

func TestSweepLabelsFilesByName(t *testing.T) {
	withStrategyFiles(t)
	testfile.Write(t, "path.edgelist", "0 1 {}\n1 2 {}\n")
	testfile.Write(t, "my.scenario", "nodes ann ben eve\nuntil 40s\nat 0s turn eve selfish\n")
	testfile.Write(t, "short.scenario", "experiment selfish\nblocks 50\nstrategy b.strategy\n")
	for _, c := range []struct{ scenario, set, show, label, contents string }{
		{"short.scenario", "strategy=a.strategy,b.strategy", "revenue", "b.strategy", "1 override"},
		{
			"my.scenario", "at 0s turn eve=following a.strategy,following b.strategy", "nodes.eve.revenue_crn",
			"following b.strategy", "1 override",
		},
		{"my.scenario", "at 0s turn eve=selfish", "interval_s", "selfish", "turn eve selfish"},
		{"my.scenario", "topology=ring,path.edgelist", "stale_fraction", "path.edgelist", "1 2 {}"},
	} {
		if err := os.RemoveAll("t.csv"); err != nil {
			t.Fatal(err)
		}
		r := cmdtest.Run(t, "sim", "sweep", c.scenario, "--set", c.set, "--seeds", "1..2", "--show", c.show,
			"--csv", "t.csv", "--report", "r.html")
		r.Expect(t, cmdutil.ExitOK, "  "+c.label+" ")
		if table, page := testfile.Text(t, "t.csv"), testfile.Text(t, "r.html"); !strings.Contains(table, "\n"+c.label+",") ||
			!strings.Contains(page, c.contents) {
			t.Errorf("%s:\n%s\n%s", c.set, table, page)
		}
	}
	cmdtest.Run(t, "sim", "sweep", "selfish", "--set", "strategy=a.strategy,./a.strategy").Expect(t, cmdutil.ExitUsage, "the same contents")
	cmdtest.Run(t, "sim", "sweep", "selfish", "--set", "strategy=mine").Expect(t, cmdutil.ExitUsage, "write selfish, or a file")

	again := []string{"sim", "sweep", "my.scenario", "--set", "topology=ring,path.edgelist", "--seeds", "1..2", "--csv", "t.csv"}
	testfile.Write(t, "path.edgelist", "0 2\n1 2\n")
	cmdtest.Run(t, again...).Expect(t, cmdutil.ExitUsage, "a run of another sweep")
	if err := os.Remove("path.edgelist"); err != nil {
		t.Fatal(err)
	}
	cmdtest.Run(t, "sim", "show", "t.csv").Expect(t, cmdutil.ExitOK, "path.edgelist")
}

func TestLabRunRefusesFullBlocks(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "full.scenario", "nodes 2\nuntil 10s\nblock-size 20kB full\n")
	if r := cmdtest.Run(t, "lab", "run", "full.scenario", "--dir", "lab"); r.Code == cmdutil.ExitOK ||
		!strings.Contains(r.Err, "only simulated nodes fill their blocks") {
		t.Errorf("%+v", r)
	}
}
