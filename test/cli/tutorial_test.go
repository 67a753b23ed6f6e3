//go:build unix

package cli_test

import (
	"fmt"
	"strings"
	"testing"
)

// hiddenStep returns what a reader achieves before a command by typing slowly. Before a heal, node3 has stopped mining,
// so the other side only needs time to win.
func hiddenStep(command string) string {
	if !strings.HasPrefix(command, "cairn lab heal") {
		return ""
	}
	return "cairn rpc waitforblockheight $(($(cairn rpc getblockcount --node node3) + 3)) --node node1"
}

// runSteps runs a transcript in one shell, after the given setup, and compares each command's output with the page.
func runSteps(t *testing.T, setup string, steps []step) {
	t.Helper()
	const separator = "--- next command ---\n"
	script := []string{setup}
	for _, s := range steps {
		script = append(script, hiddenStep(s.command), fmt.Sprintf("printf -- %q", separator), s.command, fmt.Sprintf("printf -- %q", separator))
	}
	single := []string{"CAIRN_NETWORK=regtest", "CAIRN_METRICS=127.0.0.1:1"} // these apply only to a single node
	env := append(single, "CAIRN_LAB_UP_HASHRATE=100k")                      // blocks come as often, for a tenth of the CPU time
	outputs := strings.Split(newUser(t).runBlocks(t, env, script...), separator)
	for i, s := range steps {
		output := outputs[2*i+1]
		t.Logf("\n$ %s\n%s", s.command, output)
		if !hasShape(output, s.output) {
			t.Errorf("for `%s`, the tutorial shows:\n%s", s.command, s.output)
		}
	}
}

const scenarioChapter = "\n## Write a scenario\n"

func TestTutorialOnRealNodes(t *testing.T) {
	t.Parallel()
	text, _, _ := strings.Cut(page(t, "tutorial.md"), scenarioChapter)
	runSteps(t, "trap 'cairn lab down || true' EXIT", transcript(t, text))
}

func TestTutorialInTheSimulator(t *testing.T) {
	t.Parallel()
	_, text, _ := strings.Cut(page(t, "tutorial.md"), scenarioChapter)
	steps := transcript(t, text)
	if testing.Short() {
		steps = steps[:2] // the others take seconds of CPU time
	}
	runSteps(t, "cat > split.scenario <<'END'\n"+codeBlocks(t, text, "")[0]+"END", steps)
}
