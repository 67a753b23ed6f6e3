//go:build unix

package cli_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// step is a command in a page's transcript, with the output that the page shows for it.
type step struct{ command, output string }

// transcript returns the steps in the console blocks of a text.
func transcript(t *testing.T, text string) (steps []step) {
	t.Helper()
	for line := range strings.Lines(strings.Join(codeBlocks(t, text, "console"), "")) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			steps = append(steps, step{command: strings.TrimSpace(command)})
		} else {
			steps[len(steps)-1].output += line
		}
	}
	return steps
}

// variables lists the parts of an output that differ from run to run, each with its placeholder.
var variables = []struct {
	pattern     *regexp.Regexp
	placeholder string
}{
	{regexp.MustCompile(`\bdcrn1\w+`), "ADDRESS"},
	{regexp.MustCompile(`…?\b12D3KooW\w+`), "PEER"},
	{regexp.MustCompile(`…?\b[0-9a-f]{8,}\b`), "ID"},
	{regexp.MustCompile(` \(deepest \d+\)`), ""}, // follows the number of reorganisations, which chance can raise from 0
	{regexp.MustCompile(`\d[\d.]* [kM]?H/s`), "RATE"},
	{regexp.MustCompile(`\b(\d+m|\d+ min )?\d[\d.]*( |m)?s\b`), "TIME"},
	{regexp.MustCompile(`\bnode(\d)\b`), "node_$1"}, // keeps the digit from the next pattern
	{regexp.MustCompile(`\b\d+(\.\d+)?`), "N"},
	{regexp.MustCompile(`\bN (block|payment|thread)s\b`), "N $1"},
	{regexp.MustCompile(` +`), " "},
}

// shape replaces the ids, numbers and times in an output with placeholders.
func shape(output string) string {
	for _, v := range variables {
		output = v.pattern.ReplaceAllString(output, v.placeholder)
	}
	return output
}

// hasShape reports whether an output has the shape that a page shows. There, a line … stands for any lines, and … at
// the end of a line for the rest of it.
func hasShape(output, shown string) bool {
	pattern := ""
	for line := range strings.Lines(shape(shown)) {
		switch start, shortened := strings.CutSuffix(line, "…\n"); {
		case shortened && start == "":
			pattern += `(?:.*\n)*`
		case shortened:
			pattern += regexp.QuoteMeta(start) + `.*\n`
		default:
			pattern += regexp.QuoteMeta(line)
		}
	}
	return regexp.MustCompile(`\A` + pattern + `\z`).MatchString(shape(output))
}

func TestHasShape(t *testing.T) {
	const shown = "…\nnode1  has 3 blocks after 2.5 s, tip …0ef27d0d\nlink …\n"
	for output, want := range map[string]bool{
		"node1 has 1 block after 10.0 s, tip …12345678\nlink x\n":             true,
		"a\nb\nnode1   has 12 blocks after 0.1 s, tip …abcdefab\nlink x y\n":  true,
		"node1 has 3 blocks after 1 min 2 s, tip …0ef27d0d\nlink x\n":         true,
		"node2 has 3 blocks after 2.5 s, tip …0ef27d0d\nlink x\n":             false,
		"node1 has -1 blocks after 2.5 s, tip …0ef27d0d\nlink x\n":            false,
		"node1 lost 3 blocks after 2.5 s, tip …0ef27d0d\nlink x\n":            false,
		"node1 has 3 blocks after 2.5 s, tip …0ef27d0d\nlink x\nextra line\n": false,
	} {
		if hasShape(output, shown) != want {
			t.Errorf("%q: want %v", output, want)
		}
	}
}

// Two nodes of a new lab can find a block at the same time.
func TestHasShapeAllowsChanceReorganisation(t *testing.T) {
	const (
		shown  = "node2  335 kH/s   0  0              10,000\n"
		output = "node2  33.2 kH/s  2  1 (deepest 1)  10,050\n"
	)
	if !hasShape(output, shown) {
		t.Errorf("%q differs from %q", shape(output), shape(shown))
	}
}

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
