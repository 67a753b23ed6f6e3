package course

import (
	"flag"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"cairn/docs"
	"cairn/lab/judge"
)

var (
	referenceSeeds = flag.Uint64("reference-seeds", 1, "the number of seeds that each reference node must pass")
	bugSeeds       = flag.Uint64("bug-seeds", 1, "the number of seeds with which each bug must be found")
)

func TestReferenceNodesPass(t *testing.T) {
	for _, node := range references {
		t.Run(node.folder, func(t *testing.T) {
			if testing.Short() && node.folder == pythonNode.folder {
				t.Skip("slow")
			}
			t.Parallel()
			p := node.program(t)
			for seed := range *referenceSeeds {
				for _, s := range Stages() {
					wantPass(t, s, p, seed+1)
				}
			}
		})
	}
}

// TestBugsFailAtTheirStage runs the earlier stages only with the first seed. With -short, it tests only a selection of
// the bugs, and only their own stage.
func TestBugsFailAtTheirStage(t *testing.T) {
	short := testing.Short()
	for _, node := range references {
		for i, bug := range node.variants(t, "bugs.txt") {
			if short && i%5 != 3 {
				continue
			}
			t.Run(node.folder+"/"+bug.name, func(t *testing.T) {
				t.Parallel()
				p, stage := node.program(t, bug.edits...), stageNamed(t, bug.stage)
				for _, earlier := range Stages()[:stage.Number-1] {
					if !short {
						wantPass(t, earlier, p, 1)
					}
				}
				for seed := range *bugSeeds {
					wantVerdict(t, runStage(t, stage, p, seed+1), "fail", bug.says)
				}
			})
		}
	}
}

func TestStagesNeedNothingFromLaterOnes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs 77 stages")
	}
	var edits []edit
	for _, step := range pythonNode.variants(t, "ladder.txt") { // each removes one more stage
		edits = append(edits, step.edits...)
		p := pythonNode.program(t, edits...)
		t.Run(step.name, func(t *testing.T) {
			t.Parallel()
			stage := stageNamed(t, step.stage)
			for _, earlier := range Stages()[:stage.Number-1] {
				wantPass(t, earlier, p, 1)
			}
			wantVerdict(t, runStage(t, stage, p, 1), "fail", "")
		})
	}
}

func TestSeedRepeatsRunOnAnyNumberOfCores(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	p, stage := pythonNode.program(t), stageNamed(t, "traitors")
	first := wantPass(t, stage, p, 7)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	if second := wantPass(t, stage, p, 7); *second != *first {
		t.Errorf("the same seed gave %+v and %+v", first, second)
	}
	if a, b := wantPass(t, Stages()[0], p, 1), wantPass(t, Stages()[0], p, 2); a.Hash == b.Hash {
		t.Error("two seeds gave the same run")
	}
}

// The judge validates the histories with its own code, and so gives a second opinion on a run that has passed.
func TestNetworksAgreeWithJudge(t *testing.T) {
	if testing.Short() {
		t.Skip("runs both networks")
	}
	for _, text := range []string{partitionScenario, traitorsScenario} {
		var r *run
		stage := Stage{Name: "network", parts: []func(*run) error{func(own *run) error {
			r = own
			return simulated(text)(own)
		}}}
		wantPass(t, stage, pythonNode.program(t), 1)
		report, err := r.judge().Report()
		if err != nil {
			t.Fatal(err)
		}
		found := map[string]int{}
		trace := report.Trace()
		for _, b := range trace.Blocks[1:] {
			if b.Invalid != nil {
				t.Errorf("block %v: %v", b.ID, b.Invalid)
			}
			if b.Finder >= 0 {
				found[trace.Nodes[b.Finder].Name]++
			}
		}
		if found["you1"] == 0 || found["you2"] == 0 || found["ann"] == 0 {
			t.Errorf("guests and simulated nodes should both find blocks: %v", found)
		}
		for _, c := range report.Checks {
			if c.Verdict == judge.Fail {
				t.Errorf("%s: %s", c.Name, c.Detail)
			}
		}
	}
}

func TestGuideDescribesStagesAndRules(t *testing.T) {
	page, err := docs.Pages.ReadFile("course.md")
	if err != nil {
		t.Fatal(err)
	}
	want := []string{fmt.Sprintf("| `protocol` | `%d` |", Protocol)}
	for _, s := range Stages() {
		want = append(want, fmt.Sprintf("## %d %s", s.Number, s.Name))
	}
	for _, cases := range [][]blockCase{headerCases, bodyCases, coinCases, signatureCases} {
		for _, c := range cases {
			want = append(want, strings.TrimPrefix(string(c.breaks), "bad-txns")+"`")
		}
	}
	for _, text := range want {
		if !strings.Contains(string(page), text) {
			t.Errorf("the guide lacks %q", text)
		}
	}
}
