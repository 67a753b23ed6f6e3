package mutation_test

import (
	"flag"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"cairn/lab/sim"
	"cairn/test/testproc"
)

var simFlag = flag.Bool("sim", false, "build known bugs into the simulator, and look for each in random networks")

// maxSeeds is the number of random networks within which each bug must show up.
const maxSeeds = 1000

var simulatorBugs = []bug{
	{"ties switch", []edit{{
		"node/blockchain_forkchoice.go",
		"!e.valid() || !bc.prefersToTip(e) ||",
		"!e.valid() || e == bc.tip || bc.tip.heavier(e) ||",
	}}},
	{"height counts, not work", []edit{{
		"node/blockchain_entry.go",
		"{ return e.State.Work.Cmp(o.State.Work) > 0 }",
		"{ return e.State.Height > o.State.Height }",
	}, {
		"node/blockchain_forkchoice.go",
		"if e.State.Beats(bc.tip.State) {",
		"if e.heavier(bc.tip) {",
	}}},
	{"maturity off by one", []edit{{
		"chain/state.go",
		"height >= c.Height+p.Maturity",
		"height+1 >= c.Height+p.Maturity",
	}}},
	{"undo drops a coin", []edit{{
		"node/blockchain_reorg.go",
		"\tcoins.Apply(d.Inverse())\n",
		"\tback := d.Inverse()\n\tback.Created = back.Created[:max(0, len(back.Created)-1)]\n\tcoins.Apply(back)\n",
	}}},
	{"a branch forgets its own coins", []edit{{
		"node/blockchain_reorg.go",
		"\tcoins.Apply(diff)\n",
		"",
	}}},
	{"miners take a grain too much", excessReward},
	{"a conflict stays in the mempool", []edit{{
		"node/mempool/reorg.go",
		"p.removeWithFate(p.withDescendants(rivals...), f)",
		"_ = f",
	}}},
	{"undone payments are forgotten", []edit{dropUndonePayments}},
	{"an orphan's child is not retried", []edit{{
		"node/node_headers.go",
		"\tif err := n.admitOrphans(now, e, out); err != nil {\n\t\treturn nil, err\n\t}\n",
		"",
	}}},
	{"a torn reorganisation is not finished", []edit{{
		"node/blockchain_start.go",
		"\tbc.rebuildCandidates()\n\tvar out",
		"\tvar out",
	}, {
		"node/node_peers.go",
		"err = n.blockchain.recoverMissedBranch(now, complete, &out)",
		"",
	}}},
	{"a failed request is never repeated", []edit{{
		"node/fetcher_bodies.go",
		"\tcase WantTxs, WantBodies:\n\t\tf.failBodyRequests(now, from, q, out)\n\t\treturn f.requestBodies(now, out)\n",
		"",
	}}},
}

// excessReward changes both validation and mining, so that nodes accept each other's blocks.
var excessReward = []edit{
	{"chain/connect.go", "if paid > allowed {", "if paid > allowed+1 {"},
	{"node/node_template.go", "reward := p.Subsidy(height)", "reward := p.Subsidy(height) + 1"},
}

var dropUndonePayments = edit{"node/mempool/reorg.go", "for _, l := range a.list() {", "for _, l := range a.list()[:0] {"}

// Correct nodes must pass in the network in which a bug shows up.
func TestSimCheckDetectsInjectedBugs(t *testing.T) {
	if !*simFlag {
		t.Skip("takes minutes: make mutation-sim")
	}
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "bug\tseed\tseconds\tfound by")
	for _, b := range simulatorBugs {
		t.Run(b.name, func(t *testing.T) {
			program := b.build(t, simulator)
			begun := time.Now()
			found := search(t, program)
			if len(found.Violations) == 0 {
				t.Fatalf("it does not show in %d random networks", maxSeeds)
			}
			correct, err := sim.Check(t.Context().Err, sim.CheckConfig{}, found.Seed)
			if err != nil || len(correct.Violations) > 0 {
				t.Fatalf("seed %d: correct nodes fail as well: %v %v", found.Seed, err, correct)
			}
			fmt.Fprintf(table, "%s\t%d\t%.1f\t%.150s\n", b.name, found.Seed, time.Since(begun).Seconds(), found.Violations[0])
		})
	}
	_ = table.Flush()
	t.Logf("\n%s", text.String())
}

// search finds the first random network in which a bug shows.
func search(t *testing.T, program string) *sim.Checked {
	t.Helper()
	out := testproc.Output(t, exec.CommandContext(t.Context(), program, "check", "1", strconv.Itoa(maxSeeds)))
	return testproc.Decode[*sim.Checked](t, out)
}
