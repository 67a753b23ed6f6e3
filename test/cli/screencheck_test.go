//go:build unix

package cli_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
)

// A screenCheck compares one picture of the screen with the ledger. What the picture says about a running node must be
// true. A large picture must also be complete, and a small one must have what the headline is about. Only what it says
// about a killed node may be marked as old.
type screenCheck struct {
	*auditor
	size   screenSize
	screen string
	at     time.Time                // when the picture had been taken
	waits  map[*ledgerTx]waitAnswer // results of askWait

	panels map[string][]string // the lines of the picture, by the heading of their panel
	told   *ledgerReorg        // the reorganisation that the headline is about; nil if there is none
	faults []string
}

// newCheck returns the check of a picture that has just been taken.
func (a *auditor) newCheck(size screenSize) screenCheck {
	return screenCheck{auditor: a, size: size, at: time.Now(), waits: map[*ledgerTx]waitAnswer{}}
}

// faultsOf returns the differences between the ledger and the given panels of a picture, or all of them.
func (c screenCheck) faultsOf(screen string, panels ...string) []string {
	c.screen, c.panels, c.faults = screen, panelsOf(screen), nil
	c.told = c.checkStory()
	for _, panel := range []struct {
		name  string
		check func()
	}{
		{titlePanel, c.checkTitle},
		{headlinePanel, c.checkSentences},
		{headlinePanel, c.checkSplit},
		{"PAYMENTS", c.checkPayments},
		{"BALANCES", c.checkBalances},
		{"DEPTH", c.checkChart},
		{"CHAIN", c.checkBranches},
		{"NODES", c.checkTips},
	} {
		if len(panels) == 0 || slices.Contains(panels, panel.name) {
			panel.check()
		}
	}
	if failure := errorPattern.FindString(screen); failure != "" {
		c.fault("error: %s", failure)
	}
	return c.faults
}

// A forgery is an edit of a true picture, and the fault that the check must find in the result.
type forgery struct {
	size                        screenSize
	pattern, replacement, fault string
}

// Forgeries of a split in which home has paid ben and cat with one coin, and of a calm network on which a payment
// is confirmed. Each says too much or too little, or adds a number that nothing compares.
var (
	forgeriesOfSplit = []forgery{
		{largeScreen, `([■·]) (\d+)`, "$1 ($2)", "false row"},
		{largeScreen, `[■·]+ \d+`, "? unknown", "false row"},
		{largeScreen, `not heard by \w+`, "last heard 5 s ago", "wrong mark"},
		{largeScreen, `┊ on`, "┊ last seen by", "wrong mark"},
		{largeScreen, `at block \d+ \+ changes on`, "seen by", "missing sums"},
		{largeScreen, `= +[\d,.]+`, "", "missing terms"},
		{largeScreen, `on both sides\.`, "on both sides, for 7 blocks.", "unchecked number"},
		{smallScreen, `(?m)^.home → cat .*\n`, "", "missing rival"},
		{smallScreen, `(?m)^.home → ben .*\n`, "", "uncounted payments"},
		{smallScreen, `cairn watch`, "cairn watch, round 3,", "unchecked number"},
		{largeScreen, `(?m)not yet$`, "✓ confirmed", "false verdict"},
		{smallScreen, `(?m)not yet$`, "× ruled out", "false verdict"},
		{largeScreen, `(?m)not yet$`, "soon", "unreadable verdict"},
		{largeScreen, riskLinePattern.String(), " Risk 20 % that an attacker undoes home → cat.", "risk without a block"},
		{smallScreen, riskLinePattern.String(), "", "missing risk"},
		{largeScreen, `≠`, "┊", "wrong mark"},
		{largeScreen, `■■···· 2`, "■■■■■■ 2", "false bar"},
		{largeScreen, `■■···· 2`, "■■ 2", "false bar"},
		{largeScreen, `(?m)┤.*$`, "┤", "missing line"},
		{smallScreen, `(?m)(┤.*)─ `, "$1  ", "missing line"},
		{largeScreen, `(?m)^ *× ┤`, "   1 ┤", "missing line"},
		{largeScreen, `╰─○──○`, "╰─○─+9", "wrong drawing"},
	}
	forgeriesOfCalm = []forgery{
		{largeScreen, `(?m)✓ confirmed$`, "not yet", "needless doubt"},
		{largeScreen, `(?m)× ruled out$`, "not yet", "needless doubt"},
		{largeScreen, `(?m)✓ confirmed$`, "✓ final", "false verdict"},
		{largeScreen, `(?m)× ruled out$`, "✓ confirmed", "false verdict"},
	}
)

// expectToFind checks the check.
func (a *auditor) expectToFind(forgeries []forgery) {
	pictures := a.auditScreen()
	for _, edit := range forgeries {
		edited := regexp.MustCompile(edit.pattern).ReplaceAllString(pictures[edit.size], edit.replacement)
		c := a.newCheck(edit.size)
		faults := c.faultsOf(edited)
		if len(faults) == 0 {
			faults = c.uncheckedNumbers(edited)
		}
		if !strings.Contains(strings.Join(faults, "\n"), edit.fault) {
			a.Errorf("the check has found %q, but no %s:\n%s", faults, edit.fault, strings.TrimRight(edited, "\n"))
		}
	}
}

func (c *screenCheck) fault(format string, args ...any) {
	c.faults = append(c.faults, fmt.Sprintf(format, args...))
}

// expectNumber compares each number that a pattern's first group matches in a text with the true one.
func (c *screenCheck) expectNumber(pattern *regexp.Regexp, text string, want int) {
	for _, said := range pattern.FindAllStringSubmatch(text, -1) {
		if integerOf(said[1]) != want {
			c.fault("wrong number: %q, but the ledger has %d", said[0], want)
		}
	}
}

// Panels without a heading.
const (
	titlePanel    = "title"
	headlinePanel = "headline"
)

var (
	errorPattern   = regexp.MustCompile(`(?m)^ ?! .*`)
	headingPattern = regexp.MustCompile(`^ (PAYMENTS|BALANCES|DEPTH|CHAIN|NODES|EVENTS)\b`)
	branchPattern  = regexp.MustCompile(`^(  (?:[ ○●■×…─│┬┴├┼╰]|\+\d+)*[○●■×…│]) ([\d,]+)  (.*)`)
	eventPattern   = regexp.MustCompile(`(?m)^ \d\d:\d\d:\d\d  .*`)
)

// panelsOf splits a picture into its panels, without empty lines, the pointer and the keys. On a small screen, panels
// have no gaps, and the chain and the events have no headings.
func panelsOf(screen string) map[string][]string {
	lines := strings.Split(strings.TrimRight(strings.ReplaceAll(screen, "›", " "), "\n"), "\n")
	panels, name := map[string][]string{titlePanel: lines[:1]}, headlinePanel
	for _, line := range lines[1:] {
		switch heading := headingPattern.FindStringSubmatch(line); {
		case line == "" || strings.HasSuffix(line, "q quit"):
			continue
		case heading != nil:
			name = heading[1]
		case branchPattern.MatchString(line):
			name = "CHAIN"
		case eventPattern.MatchString(line):
			name = "EVENTS"
		}
		panels[name] = append(panels[name], line)
	}
	return panels
}

// panel returns the heading of a panel that must be there, and the rows below it.
func (c *screenCheck) panel(name string) (heading string, rows []string) {
	lines := c.panels[name]
	if len(lines) == 0 {
		c.fault("missing panel: %s", name)
		return "", nil
	}
	return lines[0], lines[1:]
}

var (
	wordPattern      = regexp.MustCompile(`\w+`)
	nodeCountPattern = regexp.MustCompile(`(\d+) nodes`)
)

// namesIn returns the nodes that a text names.
func (c *screenCheck) namesIn(text string) []string {
	return slices.DeleteFunc(wordPattern.FindAllString(text, -1), func(word string) bool { return c.states[word] == nil })
}

// nodesOf returns the nodes that a label names or counts. A count stands for the nodes that the surrounding text does
// not name, with or without the killed ones.
func (c *screenCheck) nodesOf(label, surrounding string) []string {
	count := nodeCountPattern.FindStringSubmatch(label)
	if count == nil {
		return c.namesIn(label)
	}
	for _, nodes := range [][]string{c.names, c.running()} {
		if rest := without(nodes, c.namesIn(surrounding)); len(rest) == integerOf(count[1]) {
			return append(rest, c.namesIn(label)...)
		}
	}
	c.fault("wrong count: %s", count[0])
	return nil
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func (c *screenCheck) viewpoint() *ledgerNode { return c.states[c.viewpointName()] }

// grainsOf parses a number of coins such as "−1,050.25". It returns 0 for "".
func grainsOf(text string) int64 {
	text = strings.Replace(strings.ReplaceAll(text, ",", ""), "−", "-", 1)
	coins, _ := strconv.ParseFloat(text, 64) // a pattern has matched it
	return int64(math.Round(coins * float64(chain.CRN)))
}

func integerOf(text string) int { return int(grainsOf(text) / int64(chain.CRN)) }

func isNear(a, b, tolerance int64) bool { return max(a-b, b-a) <= tolerance }

var (
	blockPattern   = regexp.MustCompile(`block ([\d,]+)`)
	waitingPattern = regexp.MustCompile(`(\d+) payments? waits?`)
)

func (c *screenCheck) checkTitle() {
	title, _ := c.panel(titlePanel)
	c.expectNumber(blockPattern, title, c.viewpoint().tip.height)
	c.expectNumber(waitingPattern, title, len(c.viewpoint().waiting))
}
