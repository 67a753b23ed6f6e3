package mutation_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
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
)

var brokenFlag = flag.Bool("broken", false, "build a broken node for each rule of the judge, and see whether the judge finds it")

// brokenRuns is how many runs a broken node gets to break its rule.
const brokenRuns = 5

// brokenNode breaks one rule of the judge.
type brokenNode struct {
	bug
	rule     string // how the judge's check begins
	scenario string // one that comes with the program, or a file
	judged   func(t *testing.T, b brokenNode, program string, seed uint64) *judge.Report
}

var broken = []brokenNode{
	{
		bug{"miners take a grain too much", tooMuch},
		"rule: every adopted block", "partition", judgedByOthers,
	},
	{ // the rules themselves are wrong, and the judge's replay uses them too: only the sum can tell
		bug{"the rules let miners take too much", tooMuch},
		"rule: coins sum", "partition", judgedByItself,
	},
	{
		bug{"never leaves its branch", []edit{{
			"node/forkchoice.go",
			"\tslices.Reverse(p.undone)\n",
			"\tslices.Reverse(p.undone)\n\tif len(p.undone) > 0 {\n\t\tn.candidates = slices.DeleteFunc(n.candidates, func(e *entry) bool { return e == target })\n\t\treturn p, false, nil\n\t}\n",
		}}},
		"rule: each node follows the heaviest", "partition", judgedByOthers,
	},
	{
		bug{"acknowledges payments that are not on disk", []edit{{
			"daemon/saveown.go",
			"d.cfg.Store.Put(fmt.Sprintf(keyOwn, i), sealSaved(raw))",
			"d.cfg.Store.Put(fmt.Sprintf(keyOwn, i), sealSaved(raw[:0]))",
		}}},
		"rule: what was acknowledged", "../lab/testdata/killed.scenario", judgedOnRealNodes,
	},
	{
		bug{"undone payments are forgotten", []edit{forgetful}},
		"rule: each undone payment", "partition", judgedByOthers,
	},
	{
		bug{"never asks for missing parents", []edit{{
			"node/fetch.go",
			"if p == nil || p.busy(now) || p.pausedUntil > now {\n\t\treturn nil\n\t}\n\tids, err",
			"if p == nil || now > 0 {\n\t\treturn nil\n\t}\n\tids, err",
		}}},
		"rule: after the last heal", "partition", judgedByOthers,
	},
}

// TestBrokenNodes shows for each rule of the judge that it finds nodes that break it.
func TestBrokenNodes(t *testing.T) {
	if !*brokenFlag {
		t.Skip("takes minutes: make broken")
	}
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "rule\tbroken node\trun\twhat the judge says")
	for _, b := range broken {
		t.Run(b.name, func(t *testing.T) {
			pkg := simulator
			if strings.HasSuffix(b.scenario, ".scenario") {
				pkg = wholeNode
			}
			program := b.build(t, pkg)
			for seed := uint64(1); seed <= brokenRuns; seed++ {
				if c := b.check(t, b.judged(t, b, program, seed)); c.Verdict == judge.Fail {
					fmt.Fprintf(table, "%s\t%s\t%d\t%.150s\n", strings.TrimPrefix(c.Name, "rule: "), b.name, seed, c.Detail)
					return
				}
			}
			t.Errorf("the judge does not notice it: %s", b.rule)
		})
	}
	_ = table.Flush()
	t.Logf("\n%s", text.String())
}

// check finds the rule in a report.
func (b brokenNode) check(t *testing.T, r *judge.Report) judge.Check {
	t.Helper()
	i := slices.IndexFunc(r.Checks, func(c judge.Check) bool { return strings.HasPrefix(c.Name, b.rule) })
	if i < 0 {
		t.Fatalf("the judge has no check %q", b.rule)
	}
	return r.Checks[i]
}

// simulated is one run with broken nodes, beside the same run with sound ones.
type simulated struct {
	plan  *scenario.Scenario
	dir   string        // of the broken nodes' histories
	own   *judge.Report // by a judge that was built with the same bug
	sound *sim.Result
}

// simulate plays the scenario with broken nodes and with sound ones. The sound ones must keep the rule.
func (b brokenNode) simulate(t *testing.T, program string, seed uint64) *simulated {
	t.Helper()
	text, err := scenario.Text(b.scenario)
	if err != nil {
		t.Fatal(err)
	}
	s := &simulated{dir: t.TempDir(), own: new(judge.Report)}
	if s.plan, err = scenario.Parse(text); err != nil {
		t.Fatal(err)
	}
	if s.sound, err = sim.Play(t.Context().Err, s.plan, sim.Run{Seed: seed}); err != nil {
		t.Fatal(err)
	}
	if c := b.check(t, s.sound.Report); c.Verdict != judge.Pass {
		t.Fatalf("seed %d: sound nodes do not pass: %+v", seed, c)
	}
	file := filepath.Join(s.dir, "plan")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), program, "play", file, strconv.FormatUint(seed, 10), s.dir).Output()
	if err != nil {
		t.Fatalf("%s: %v", b.name, err)
	}
	if err := json.Unmarshal(out, s.own); err != nil {
		t.Fatal(err)
	}
	return s
}

// judgedByItself is for wrong rules that the judge shares with the nodes.
func judgedByItself(t *testing.T, b brokenNode, program string, seed uint64) *judge.Report {
	t.Helper()
	return b.simulate(t, program, seed).own
}

// judgedByOthers has a sound judge read what the broken nodes wrote.
func judgedByOthers(t *testing.T, b brokenNode, program string, seed uint64) *judge.Report {
	t.Helper()
	s := b.simulate(t, program, seed)
	j := &judge.Judge{Params: s.sound.Params}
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
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := into(f); err != nil {
		t.Fatal(err)
	}
}

// judgedOnRealNodes runs the broken program itself, and the sound one judges.
func judgedOnRealNodes(t *testing.T, b brokenNode, program string, _ uint64) *judge.Report {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "lab")
	labtest.Run(t, program, "lab", "run", b.scenario, "--dir", dir)
	return labtest.Report(t, cairntest.Program(t), "lab", "judge", dir)
}
