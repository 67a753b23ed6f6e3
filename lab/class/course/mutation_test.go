package course

import (
	"encoding/json"
	"flag"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
)

var mutantSeeds = flag.Uint64("mutant-seeds", 0, "run the mutants of the Python node with this number of seeds")

// TestMutantsFail changes the Python node mechanically. A mutant must fail a stage, unless survivors.txt says why
// it passes.
func TestMutantsFail(t *testing.T) {
	if *mutantSeeds == 0 {
		t.Skip("needs -mutant-seeds")
	}
	mutants, err := exec.Command(python(t), "testdata/python/mutate.py", "testdata/python/node.py").Output()
	if err != nil {
		t.Fatal(err)
	}
	survivors := strings.Split(pythonNode.read(t, "survivors.txt"), "\n")
	for line := range strings.Lines(string(mutants)) {
		var m struct{ Name, Source string }
		if err := json.Unmarshal([]byte(line), &m); err != nil {
			t.Fatal(err)
		}
		t.Run(m.Name, func(t *testing.T) {
			// Unlike a timeout, these limits end an endless loop regardless of the machine's load.
			p := Program{Command: []string{"prlimit", "--cpu=5", "--data=1000000000", python(t), "-S", "node.py"}, Dir: t.TempDir()}
			testfile.Write(t, filepath.Join(p.Dir, "node.py"), m.Source)
			switch r, survives := firstFailure(t, p), slices.Contains(survivors, m.Name); {
			case r == nil && !survives:
				t.Errorf("passes all stages: %s", m.Name)
			case r != nil && survives:
				t.Errorf("should pass, but: %.3000s", describe(r))
			case r != nil:
				t.Logf("fails %s, seed %d: %s", r.Stage, r.Seed, r.Failure.What)
			}
		})
	}
}

func firstFailure(t *testing.T, p Program) *Result {
	for seed := range *mutantSeeds {
		for _, s := range Stages() {
			if r := runStage(t, s, p, seed+1); r.Failure != nil {
				return r
			}
		}
	}
	return nil
}
