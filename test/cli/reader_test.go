//go:build unix

package cli_test

import (
	"flag"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
	"cairn/test/testproc"
)

// A reader types the commands of a guide's transcript, and compares their output with the page.
type reader struct {
	*typist
	pauses pauses
	copied []string // pairs of a word on the page, such as a payment's id, and its value in this run
	code   int      // exit code of the last command
}

// pauses maps the beginning of a command to what happens before it while a person reads the page, or waits as the page
// tells them to.
type pauses map[string]func(*reader)

// typing returns a pause in which the reader types these lines.
func typing(lines ...string) func(*reader) {
	return func(r *reader) {
		for _, line := range lines {
			r.enter(r.adapt(line))
		}
	}
}

func newReader(u *user, p pauses) *reader {
	r := &reader{typist: newTypist(u, chain.Dev()), pauses: p}
	r.copied = []string{strconv.Itoa(chain.Dev().Ports.P2P), r.port}
	r.env = append(r.env, "CAIRN_LAB_UP_HASHRATE=20k") // blocks come as often, for less CPU time
	u.Cleanup(func() { u.try("lab", "down") })
	return r
}

var (
	settleTime = flag.Duration("settle", testproc.Patience, "how long to repeat a guide's query until it prints what the page shows")
	stepDelay  = flag.Duration("delay", 0, "how long to wait before each command of a guide, to find output that depends on time")
)

var (
	// queries matches the commands that change nothing. A reader who types slowly gives the nodes time to reach the state
	// that the page shows, so the test repeats these commands until they have.
	queries = regexp.MustCompile(`^cairn (node list|(lab |mine )?status|tips|tx|block|mempool|explain|wallet (balance|history)|` +
		`peers( --| banned|$)|wait .*--timeout)`)
	buildCommit = regexp.MustCompile(`(?m)^(cairn \d+\.\d+\.\d+)\S*`)
	failure     = regexp.MustCompile(`(?m)^(cairn: |(not \w+ yet: )?timed out after|ruled out after)`)
	assignment  = regexp.MustCompile(`^([A-Z]+)=\$\((.*)\)$`)
)

// follow types a transcript.
func (r *reader) follow(steps []step) {
	for i, s := range steps {
		r.followStep(s, steps[i+1:])
	}
}

// followStep types a command. It may fail only if the page shows the failure, or then asks for its exit code.
func (r *reader) followStep(s step, later []step) {
	time.Sleep(*stepDelay)
	for beginning, pause := range r.pauses {
		if strings.HasPrefix(s.command, beginning) {
			pause(r)
		}
	}
	output := r.typeUntilSettled(r.adapt(s.command), s.output)
	r.Logf("\n%s$ %s\n%s", s.person, s.command, output)
	if !hasShape(output, s.output) {
		r.Errorf("for `%s`, the page shows:\n%s", s.command, s.output)
	}
	if s.command == "echo $?" && output != s.output {
		r.Errorf("the exit code is %s", output)
	}
	showsCode := len(later) > 0 && later[0].command == "echo $?"
	if r.code != 0 && !showsCode && !failure.MatchString(s.output) {
		r.Fatalf("`%s` exits with %d", s.command, r.code)
	}
	r.copied = append(r.copied, copiedWords(output, s.output)...)
}

// adapt replaces the words of a line that a reader copies from an earlier output.
func (r *reader) adapt(line string) string { return strings.NewReplacer(r.copied...).Replace(line) }

// typeUntilSettled types a line, and repeats a query until its output has the shape that the page shows.
func (r *reader) typeUntilSettled(line, shown string) string {
	output := r.typeLine(line)
	deadline := time.Now().Add(*settleTime)
	for queries.MatchString(line) && !hasShape(output, shown) && time.Now().Before(deadline) {
		time.Sleep(200 * time.Millisecond)
		output = r.typeLine(line)
	}
	return output
}

// typeLine types a line, and returns both of its output streams. Each line runs in a new shell, so the reader keeps the
// variables and the exit code.
func (r *reader) typeLine(line string) (output string) {
	last := r.code
	r.code = 0
	switch first, rest, _ := strings.Cut(line, " "); {
	case line == "echo $?":
		return strconv.Itoa(last) + "\n"
	case first == "export":
		r.env = append(r.env, rest)
	case first == "unset":
		r.unset(rest)
	case assignment.MatchString(line):
		m := assignment.FindStringSubmatch(line)
		result := r.tryLine(m[2])
		r.env = append(r.env, m[1]+"="+strings.TrimSpace(result.Out))
		output, r.code = result.Err, result.Code
	case foregroundNode.MatchString(line):
		_, output = r.startNode(line)
	default:
		result := r.tryLine("2>&1; " + line) // follows the typist's exec, and so applies to the whole line
		output, r.code = result.Out, result.Code
	}
	return strings.ReplaceAll(buildCommit.ReplaceAllString(output, "$1"), r.home, "/home/ann")
}

func (r *reader) unset(name string) {
	r.env = slices.DeleteFunc(r.env, func(variable string) bool { return strings.HasPrefix(variable, name+"=") })
}
