//go:build unix

package cli_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// step is a command in a page's transcript, with the output that the page shows for it.
type step struct {
	person          string // the name before the prompt, if several people take part
	command, output string
}

var promptLine = regexp.MustCompile(`^([a-z]*)\$ (.*)`)

// transcript returns the steps in the console blocks of a text.
func transcript(t *testing.T, text string) (steps []step) {
	t.Helper()
	for line := range strings.Lines(strings.Join(codeBlocks(t, text, "console"), "")) {
		if m := promptLine.FindStringSubmatch(line); m != nil {
			steps = append(steps, step{person: m[1], command: m[2]})
		} else {
			steps[len(steps)-1].output += line
		}
	}
	return steps
}

const (
	addressPattern  = `\b[a-z]{1,10}1q\w{58}\b`
	joinCodePattern = `\b[0-9A-Z]{5}-[0-9A-Z]{5}-[0-9A-Z]{4}\b`
)

// variables lists the parts of an output that differ from run to run, each with its placeholder.
var variables = []struct {
	pattern     *regexp.Regexp
	placeholder string
}{
	{regexp.MustCompile(addressPattern), "ADDRESS"},
	{regexp.MustCompile(joinCodePattern), "CODE"},
	{regexp.MustCompile(`\bwords +( [a-z]+){12}`), "words WORDS"},
	{regexp.MustCompile(`token=[\w-]+`), "token=TOKEN"},
	{regexp.MustCompile(`\b\d+\.\d{8}\b`), "N"}, // an amount, whose decimals are no id
	{regexp.MustCompile(`…?\b12D3KooW\w+`), "PEER"},
	{regexp.MustCompile(`…\w{8}\b|…?\b[0-9a-f]{8,}\b`), "ID"},
	{regexp.MustCompile(` \(deepest \d+\)`), ""}, // follows the number of reorganisations, which chance can raise from 0
	{regexp.MustCompile(` and \d+ stale`), ""},   // chance can make a miner's block stale
	{regexp.MustCompile(`connected to \w+ and \w+`), "connected to TWO_IN_ANY_ORDER"},
	{regexp.MustCompile(`(?m)( UTC +)node\d$`), "${1}MINER"},
	// If a guide keeps a payment from a node by a cut or a stop, that node falls silent after half a minute.
	{regexp.MustCompile(`( 0| \?) \(no recent message\)`), "$1"},
	// A depth is unknown if a cut falls between a tip claim and its block.
	{regexp.MustCompile(`(?m) \?(,|$)`), " N$1"},
	{regexp.MustCompile(`(\d),(\d{3})\b`), "$1$2"},
	{regexp.MustCompile(`\d[\d.]* [kMG]?H/s`), "RATE"},
	{regexp.MustCompile(`\b\d[\d.]* ([kMG]|[KMG]i)?B\b`), "SIZE"},
	{regexp.MustCompile(`\b(\d+ ?h ?)?(\d+m|\d+ min )?\d[\d.]* ?([mµ]?s|min|h)\b`), "TIME"},
	{regexp.MustCompile(`(< ?|below )?\b\d[\d.]*(e-\d+)? %`), "PERCENT"},
	{regexp.MustCompile(`\b\d+(\.\d+)?`), "N"},
	{regexp.MustCompile(`\b(N\s+(block|coin|payment|peer|reward|thread|transaction))s\b`), "$1"},
	{regexp.MustCompile(` +`), " "},
}

// shape replaces the ids, numbers and times in an output with placeholders.
func shape(output string) string {
	for _, v := range variables {
		output = v.pattern.ReplaceAllString(output, v.placeholder)
	}
	return output
}

// hasShape reports whether an output has the shape that a page shows. There, a line … stands for any lines, and …
// within a line for any part of it. The page may break a line at a space, as a terminal does.
func hasShape(output, shown string) bool {
	pattern, lineBreak := "", ""
	for line := range strings.Lines(shape(shown)) {
		if line == "…\n" {
			pattern += `(?:\n.*)*$`
			lineBreak = ""
			continue
		}
		text := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), "…", ".*")
		pattern += `(?:\n ?` + lineBreak + `)` + text
		lineBreak = "| "
	}
	return regexp.MustCompile(`(?m)\A` + pattern + `\n\z`).MatchString("\n" + shape(output))
}

var copyable = regexp.MustCompile(`\b[0-9a-f]{64}\b|\b12D3KooW\w+|` + addressPattern + "|" + joinCodePattern)

// copiedWords pairs each id, address and join code on the page with the one at the same place in an output.
func copiedWords(output, shown string) (pairs []string) {
	lines := slices.Collect(strings.Lines(output))
	for line := range strings.Lines(shown) {
		words := copyable.FindAllString(line, -1)
		i := slices.IndexFunc(lines, func(printed string) bool { return hasShape(printed, line) })
		if len(words) == 0 || i < 0 {
			continue
		}
		for j, printed := range copyable.FindAllString(lines[i], len(words)) {
			pairs = append(pairs, words[j], printed, idEnd(words[j]), idEnd(printed))
		}
		lines = lines[i+1:]
	}
	return pairs
}

// idEnd returns the end of an id, which screens show and readers type.
func idEnd(id string) string { return id[len(id)-8:] }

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

func TestHasShapeAllowsOnlyMarkedOmissions(t *testing.T) {
	for _, c := range []struct {
		output, shown string
		want          bool
	}{
		{"", "", true},
		{"", "…\n", true},
		{"paid\n", "", false},
		{"ann pays ben\n", "ann pays\n  ben\n", true},
		{"ann pays ben\n", "ann … ben\n", true},
		{"ann pays ben\n", "ann … cat\n", false},
		{"ann pays ben\n", "ann pays\n…\n", false},
		{"ann pays ben\n", "…\npays ben\n", false},
		{"ann\npays\nben\n", "ann … ben\n", false},
		{"1,050 CRN, 2 MB, risk <0.001 %\n", "950 CRN, 12.5 kB, risk 20 %\n", true},
		{"risk unknown\n", "risk 20 %\n", false},
	} {
		if hasShape(c.output, c.shown) != c.want {
			t.Errorf("%q for %q: want %v", c.output, c.shown, c.want)
		}
	}
}

func TestShapeIgnoresSilenceOnlyOfNodeWithoutPayment(t *testing.T) {
	const shown = "depths: node1 5, node2 0\n"
	for output, want := range map[string]bool{
		"depths: node1 5, node2 0 (no recent message)\n":  true,
		"depths: node1 5, node2 ? (no recent message)\n":  true,
		"depths: node1 10 (no recent message), node2 0\n": false,
	} {
		if hasShape(output, shown) != want {
			t.Errorf("%q: want %v", output, want)
		}
	}
}
