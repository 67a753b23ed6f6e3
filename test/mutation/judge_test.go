package mutation_test

import (
	"flag"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"

	"cairn/cmd/cairn/cairntest"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var judgeFlag = flag.Bool("judge", false, "build a faulty node for each rule of the judge, and check that the judge detects it")

// maxRuns is the number of runs within which a faulty node must violate its rule.
const maxRuns = 5

// A faultyNode violates one rule of the judge.
type faultyNode struct {
	bug
	rule     string // prefix of the name of the judge's check
	scenario string // a built-in scenario, or a file
	judged   func(t *testing.T, b faultyNode, program string, seed uint64) *judge.Report
}

var faultyNodes = []faultyNode{
	{
		bug{"miners take a grain too much", excessReward},
		"rule: every adopted block", "partition", judgedByOriginal,
	},
	{ // the judge's replay uses the same wrong rules, so only the sum of the coins reveals the bug
		bug{"the rules let miners take too much", excessReward},
		"rule: coins sum", "partition", judgedByMutant,
	},
	{
		bug{"never leaves its branch", []edit{{
			"node/blockchain_reorg.go",
			"\tslices.Reverse(p.undone)\n",
			"\tslices.Reverse(p.undone)\n\tif len(p.undone) > 0 {\n\t\tbc.candidates = slices.DeleteFunc(bc.candidates, " +
				"func(e *entry) bool { return e == target })\n\t\treturn p, false, nil\n\t}\n",
		}}},
		"rule: each node follows the heaviest", "partition", judgedByOriginal,
	},
	{
		bug{"acknowledges payments that are not on disk", []edit{{
			"daemon/internal/savedpool/slots.go",
			"sv.cfg.Store.Put(fmt.Sprintf(keyOwn, i), sealSaved(raw))",
			"sv.cfg.Store.Put(fmt.Sprintf(keyOwn, i), sealSaved(raw[:0]))",
		}}},
		"rule: what was acknowledged", "../lab/testdata/killed.scenario", judgedOnRealNodes,
	},
	{
		bug{"undone payments are forgotten", []edit{dropUndonePayments}},
		"rule: each undone payment", "partition", judgedByOriginal,
	},
	{
		bug{"never asks for missing parents", []edit{{
			"node/fetcher_headers.go",
			"if p == nil || !p.canAskHeaders(now) || f.longBranches[from] != nil {\n\t\treturn nil\n\t}\n\tids, err",
			"if p == nil || now > 0 {\n\t\treturn nil\n\t}\n\tids, err",
		}}},
		"rule: after the last heal", "partition", judgedByOriginal,
	},
}

func TestJudgeDetectsFaultyNodes(t *testing.T) {
	if !*judgeFlag {
		t.Skip("takes minutes: make mutation-judge")
	}
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "rule\tmutation\trun\tverdict")
	for _, b := range faultyNodes {
		t.Run(b.name, func(t *testing.T) {
			pkg := simulator
			if strings.HasSuffix(b.scenario, ".scenario") {
				pkg = wholeNode
			}
			program := b.build(t, pkg)
			for seed := uint64(1); seed <= maxRuns; seed++ {
				if c := b.check(t, b.judged(t, b, program, seed)); c.Verdict == judge.Fail {
					fmt.Fprintf(table, "%s\t%s\t%d\t%.150s\n", strings.TrimPrefix(c.Name, "rule: "), b.name, seed, c.Detail)
					return
				}
			}
			t.Errorf("the judge does not detect it: %s", b.rule)
		})
	}
	_ = table.Flush()
	t.Logf("\n%s", text.String())
}

// check finds the rule in a report.
func (n faultyNode) check(t *testing.T, r *judge.Report) judge.Check {
	t.Helper()
	i := slices.IndexFunc(r.Checks, func(c judge.Check) bool { return strings.HasPrefix(c.Name, n.rule) })
	if i < 0 {
		t.Fatalf("the judge has no check %q", n.rule)
	}
	return r.Checks[i]
}

// simulated is a run with faulty nodes, and the same run with correct ones.
type simulated struct {
	plan    *scenario.Scenario
	dir     string        // contains the faulty nodes' histories
	own     *judge.Report // by a judge that was built with the same bug
	correct *sim.Result
}

// simulate plays the scenario with faulty nodes and with correct ones, which must obey the rule.
func (n faultyNode) simulate(t *testing.T, program string, seed uint64) *simulated {
	t.Helper()
	text, err := scenario.Text(n.scenario)
	if err != nil {
		t.Fatal(err)
	}
	s := &simulated{dir: t.TempDir()}
	if s.plan, err = scenario.Parse(text); err != nil {
		t.Fatal(err)
	}
	if s.correct, err = sim.Play(t.Context().Err, s.plan, sim.Run{Seed: seed}); err != nil {
		t.Fatal(err)
	}
	if c := n.check(t, s.correct.Report); c.Verdict != judge.Pass {
		t.Fatalf("seed %d: correct nodes fail: %+v", seed, c)
	}
	file := filepath.Join(s.dir, "plan")
	testfile.Write(t, file, text)
	out := testproc.Output(t, exec.CommandContext(t.Context(), program, "play", file, strconv.FormatUint(seed, 10), s.dir))
	s.own = testproc.Decode[*judge.Report](t, out)
	return s
}

// judgedByMutant uses a judge that was built with the same wrong rules as the nodes.
func judgedByMutant(t *testing.T, b faultyNode, program string, seed uint64) *judge.Report {
	t.Helper()
	return b.simulate(t, program, seed).own
}

// judgedByOriginal passes the faulty nodes' histories to an unmodified judge.
func judgedByOriginal(t *testing.T, b faultyNode, program string, seed uint64) *judge.Report {
	t.Helper()
	s := b.simulate(t, program, seed)
	j := &judge.Judge{Params: s.correct.Params}
	read(t, filepath.Join(s.dir, "lab.jsonl"), j.Lab)
	for _, n := range s.plan.Nodes {
		read(t, filepath.Join(s.dir, n.Name, "history.jsonl"), func(r io.Reader) error { return j.Node(n.Name, r) })
	}
	r, err := j.Report()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func read(t *testing.T, path string, into func(io.Reader) error) {
	t.Helper()
	if err := into(strings.NewReader(testfile.Text(t, path))); err != nil {
		t.Fatal(err)
	}
}

// judgedOnRealNodes runs a lab with the faulty program, and judges it with the unmodified one.
func judgedOnRealNodes(t *testing.T, b faultyNode, program string, _ uint64) *judge.Report {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "lab")
	labtest.Run(t, program, "lab", "run", b.scenario, "--dir", dir)
	return labtest.Report(t, cairntest.Program(t), "lab", "judge", dir)
}
