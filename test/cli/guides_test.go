//go:build unix

package cli_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/internal/testproc"
	"cairn/rpc"
)

// A reader types the commands of a guide's transcript, and compares their output with the page.
type reader struct {
	*typist
	ids  []string // pairs of a payment's id on the page, and its id in this run
	code int      // exit code of the last command
}

var (
	// queries matches the commands that change nothing. A reader who types slowly gives the nodes time to reach the state
	// that the page shows, so the test repeats these commands until they have.
	queries     = regexp.MustCompile(`^cairn (node list|status|tips|tx|explain|mine status|wallet balance|wallet history|peers( --|$))`)
	sentID      = regexp.MustCompile(`(?m)^(?:sent|  by) ([0-9a-f]{64})$`)
	buildCommit = regexp.MustCompile(`(?m)^(cairn \d+\.\d+\.\d+)\S*`)
)

// follow types a transcript. A command may fail only if the next one asks for its exit code.
func (r *reader) follow(steps []step) {
	for i, s := range steps {
		if flags, reconnects := strings.CutPrefix(s.command, "cairn peers on"); reconnects {
			r.decideFork(flags)
		}
		line := strings.NewReplacer(append(r.ids, "29421", r.port)...).Replace(s.command)
		output := r.typeUntilSettled(line, s.output)
		r.Logf("\n$ %s\n%s", s.command, output)
		if !hasShape(output, s.output) {
			r.Errorf("for `%s`, the page shows:\n%s", s.command, s.output)
		}
		if s.command == "echo $?" && output != s.output {
			r.Errorf("the exit code is %s", output)
		}
		if r.code != 0 && (i+1 == len(steps) || steps[i+1].command != "echo $?") {
			r.Fatalf("`%s` exits with %d", s.command, r.code)
		}
		shown, sent := sentID.FindStringSubmatch(s.output), sentID.FindStringSubmatch(output)
		if shown != nil && sent != nil {
			r.ids = append(r.ids, shown[1], sent[1], shown[1][:8], sent[1][:8])
		}
	}
}

// decideFork lets the node that the flags select win against home, as the guides do before they reconnect a node. It
// stops both miners, so that their luck does not matter.
func (r *reader) decideFork(flags string) {
	r.enter("cairn mine stop --node home")
	r.enter("cairn mine stop" + flags)
	r.enter("cairn mine generate 6" + flags) // its payments are then deep enough to rule out their rivals
	for r.work(flags).Cmp(r.work(" --node home")) <= 0 {
		r.enter("cairn mine generate 1" + flags)
	}
	r.enter("cairn mine generate 2" + flags) // home's miner may still deliver a block that it had just found
}

// work returns the total work of the best chain of the node that the flags select.
func (r *reader) work(flags string) chain.Work {
	return testproc.Decode[rpc.ChainInfo](r, r.enter("cairn rpc getblockchaininfo"+flags)).Work
}

// typeUntilSettled types a line, and repeats a query until its output has the shape that the page shows.
func (r *reader) typeUntilSettled(line, shown string) string {
	output := r.typeLine(line)
	if !queries.MatchString(line) {
		return output
	}
	defer func() {
		if !hasShape(output, shown) {
			r.Logf("\n$ %s\n%s", line, output)
		}
	}()
	r.until("`"+line+"` prints what the page shows", func() bool {
		if !hasShape(output, shown) {
			output = r.typeLine(line)
		}
		return hasShape(output, shown)
	})
	return output
}

// typeLine types a line, and returns both of its output streams.
func (r *reader) typeLine(line string) (output string) {
	last := r.code
	r.code = 0
	switch {
	case line == "echo $?":
		return strconv.Itoa(last) + "\n"
	case foregroundNode.MatchString(line):
		_, output = r.startNode(line)
	default:
		result := r.tryLine(line + " 2>&1")
		output, r.code = result.Out, result.Code
	}
	return strings.ReplaceAll(buildCommit.ReplaceAllString(output, "$1"), r.home, "/home/ann")
}

// readmeBlocks returns the README's code blocks from the five commands on.
func readmeBlocks(t *testing.T) []string {
	t.Helper()
	_, text, _ := strings.Cut(page(t, "../README.md"), "Then, in any folder:")
	return codeBlocks(t, text, "")
}

// readmeCommands returns the README's commands. Blocks on request save the wait for a mature reward, and most of the
// wait for the payment's depth.
func readmeCommands(t *testing.T) (lines []string) {
	t.Helper()
	for line := range strings.Lines(readmeBlocks(t)[0]) {
		switch line = strings.TrimSpace(line); {
		case strings.HasPrefix(line, "cairn send"):
			lines = append(lines, "cairn mine generate 3", line, "cairn mine generate 1")
		case strings.HasPrefix(line, "cairn watch"):
			lines = append(lines, "cairn mine generate 4", line)
		default:
			lines = append(lines, line)
		}
	}
	return lines
}

// followReadme types the README's commands up to its payment, and leaves the nodes running.
func (r *reader) followReadme(t *testing.T) {
	lines := readmeCommands(t)
	paid := slices.Index(lines, "cairn mine generate 1")
	if paid < 0 {
		t.Fatal("the README has no payment")
	}
	for _, line := range lines[:paid+1] {
		r.enter(line)
	}
}

// afterRecipe returns a script that fails unless a recipe has ended where it began: no node runs, no variable selects
// a node, and the README's commands work.
func afterRecipe(t *testing.T) string {
	t.Helper()
	const unchanged = `test -z "${CAIRN_NETWORK-}${CAIRN_DATA_DIR-}${CAIRN_NODE-}" || { echo 'a variable is still set'; exit 1; }
case $(cairn node list) in *' running '*) cairn node list; echo 'a node still runs'; exit 1; esac
`
	return unchanged + strings.Join(readmeCommands(t), "\n")
}

// Each guide works after the README, and the README after it. Those that do not begin with its first command also run
// in an empty home.
func TestGuidesOnRealNodes(t *testing.T) {
	newReader := func(t *testing.T) *reader {
		return &reader{typist: newTypist(newSlowUser(t, "types dozens of commands, and waits for real miners"), chain.Dev())}
	}
	for _, name := range []string{"wallet.md", "mining.md", "networks.md", "operating.md"} {
		t.Run(name+" after the README", func(t *testing.T) {
			r := newReader(t)
			r.followReadme(t)
			r.follow(transcript(t, page(t, name)))
			r.runBlocks(t, r.env, afterRecipe(t))
		})
	}
	for _, name := range []string{"wallet.md", "operating.md"} {
		t.Run(name+" alone", func(t *testing.T) { newReader(t).follow(transcript(t, page(t, name))) })
	}
}

func TestGuideToOwnCoinEndsWhereItBegan(t *testing.T) {
	u := newSlowUser(t, "starts four nodes")
	_, text, _ := strings.Cut(page(t, "networks.md"), "## Your own coin\n")
	text, _, _ = strings.Cut(text, "\n## ")
	script := append([]string{stopNodesAtExit}, codeBlocks(t, text, "sh")...)
	expectText(t, u.runBlocks(t, nil, append(script, afterRecipe(t))...), "on club", "on dev")
}
