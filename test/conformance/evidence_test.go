package conformance

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/node/finality"
)

// evidenceOfTraitors returns what an honest validator knows at the end of the scenario finality-traitors.
func evidenceOfTraitors(t *testing.T) finality.Evidence {
	t.Helper()
	text, err := scenario.Text("finality-traitors")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	run, err := sim.NewLive(s, 1)
	if err == nil {
		err = run.Pass(s.Until.Milliseconds())
	}
	if err != nil {
		t.Fatal(err)
	}
	return *run.Evidence(0)
}

// verdicts returns the output of evidence.mjs and of `cairn finality verify`, or "" if they refuse the evidence.
func verdicts(t *testing.T, e finality.Evidence) (noble, ours string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "evidence.json")
	text, _ := json.Marshal(e)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	theirs, _ := exec.Command("node", "evidence.mjs", path).Output()
	own, _ := exec.Command(program(t, "cairn"), "finality", "verify", path, "--json").Output()
	return string(theirs), string(own)
}

func TestNobleCurvesVerifiesEvidence(t *testing.T) {
	if _, err := os.Stat("node_modules/@noble/curves"); err != nil {
		t.Skip("not installed: run `npm ci` in this folder, or `make conformance`")
	}
	e := evidenceOfTraitors(t)
	noble, ours := verdicts(t, e)
	var found struct{ Final, Convicted []string }
	if err := json.Unmarshal([]byte(noble), &found); err != nil || len(found.Final) != 2 ||
		!slices.Equal(found.Convicted, []string{"eve", "fay"}) {
		t.Fatalf("@noble/curves finds %s, %v", noble, err)
	}
	for _, block := range found.Final {
		if !strings.Contains(ours, block) {
			t.Errorf("only @noble/curves finds that %s is final: %s", block, ours)
		}
	}

	forged := e
	forged.Votes = e.Votes[:len(e.Votes)-16] + strings.Repeat("0", 16)
	if noble, ours := verdicts(t, forged); noble != "" || ours != "" {
		t.Errorf("a forged signature is accepted: %s%s", noble, ours)
	}
	m := e.Committee.Members
	m[0].Name, m[2].Name = m[2].Name, m[0].Name
	if noble, ours := verdicts(t, e); noble != "" || ours != "" {
		t.Errorf("evidence that blames another validator is accepted: %s%s", noble, ours)
	}
}
