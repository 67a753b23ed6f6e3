//go:build unix

package cli_test

// This file makes sure that the screen's check misses no number. It falsifies one at a time, and the check must notice.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// uncheckable lists the numbers on the main screen that the ledger cannot know. A pattern matches nothing else.
var uncheckable = []struct {
	reason  string
	pattern *regexp.Regexp
}{
	{"the ledger has no clock", regexp.MustCompile(`\b[\d.]+ (ms|s|min|h)\b`)},
	{"events describe earlier states, and the steps of single nodes", eventPattern},
	{"ids, versions and addresses are names", regexp.MustCompile(`…[0-9a-f]+|cairn/\S+|127\.0\.0\.1:\d+`)},
	{"a suggested command is advice, and no claim about the nodes", regexp.MustCompile("`cairn [^`]*`")},
	{"the chart's axis is a scale", regexp.MustCompile(`(?m)^ +[\d–+]+ ┤`)},
	{"packages converge and verdict test the risk, and the reasons why it has no figure", riskLinePattern},
	{"hash rates and shares of mining are settings or estimates", regexp.MustCompile(`[\d.]+ (% of the mining|[kMG]?H/s)`)},
	{"connections outlast a lab's cut until they time out", regexp.MustCompile(`\d+ peers?`)},
	{"a node's counters begin with its process, before the ledger", regexp.MustCompile(`\d+ found|\d+ reorgs?( \(deepest \d+\))?`)},
}

var numberPattern = regexp.MustCompile(`\b\d+(,\d{3})*(\.\d+)?`)

// uncheckedNumbers returns a fault for each number that is not uncheckable, and that could be false without the check
// noticing. The picture must have no other fault.
func (c screenCheck) uncheckedNumbers(screen string) (faults []string) {
	const falseDigits = "99" // no height or amount of a test is so much greater than another
	panels := panelsOf(screen)
	var excepted [][]int
	for _, e := range uncheckable {
		excepted = append(excepted, e.pattern.FindAllStringIndex(screen, -1)...)
	}
	for _, at := range numberPattern.FindAllStringIndex(screen, -1) {
		if slices.ContainsFunc(excepted, func(e []int) bool { return e[0] <= at[0] && at[0] < e[1] }) {
			continue
		}
		before, number, after := screen[:at[0]], screen[at[0]:at[1]], screen[at[1]:]
		falsified := before + falseDigits + number + after
		if len(c.faultsOf(falsified, changedPanel(panels, panelsOf(falsified)))) == 0 {
			rest, _, _ := strings.Cut(after, "\n")
			faults = append(faults, fmt.Sprintf("unchecked number: %s«%s»%s", before[strings.LastIndex(before, "\n")+1:], number, rest))
		}
	}
	return faults
}

// changedPanel returns the name of a panel that differs between two pictures, or "".
func changedPanel(before, after map[string][]string) string {
	for name, lines := range after {
		if !slices.Equal(lines, before[name]) {
			return name
		}
	}
	return ""
}
