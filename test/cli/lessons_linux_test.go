package cli_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/rpc"
	"cairn/test/testproc"
)

// anyPorts keeps a node off the usual ports.
var anyPorts = []string{"--listen", "0", "--rpc", "0"}

var shortID = regexp.MustCompile(`\b[0-9a-f]{8}\b`)

var sentID = regexp.MustCompile(`(?m)^sent ([0-9a-f]{64})$`)

// An experiment types the steps of the guide's double spend.
type experiment struct {
	*testing.T
	class map[string]classmate
	steps []step // not typed yet
	id    string // of the payment to sam
}

// typeUpTo types the next steps, including the first that begins with a command, and returns its output.
func (e *experiment) typeUpTo(command string) string {
	e.Helper()
	for len(e.steps) > 0 {
		s := e.steps[0]
		e.steps = e.steps[1:]
		line := shortID.ReplaceAllString(strings.TrimPrefix(s.command, "cairn "), e.id)
		if failure.MatchString(s.output) {
			continue // the test checks the exit codes of waits itself
		}
		output := e.class[s.person].run(strings.Fields(line)...)
		if strings.HasPrefix(line, command) {
			return output
		}
	}
	e.Fatalf("the guide has no further step `cairn %s`", command)
	return ""
}

// awaitTipOf waits until the given nodes have the best chain of another.
func (e *experiment) awaitTipOf(leader string, followers ...string) {
	e.Helper()
	tip := e.class[leader].run("rpc", "getbestblockhash")
	for _, name := range followers {
		c := e.class[name]
		c.until(name+" follows "+leader, func() bool { return c.run("rpc", "getbestblockhash") == tip })
	}
}

// awaitOutput repeats a command until it succeeds, and prints a text.
func (c classmate) awaitOutput(text string, args ...string) {
	c.Helper()
	c.until("`cairn "+strings.Join(args, " ")+"` prints "+text, func() bool { return strings.Contains(c.try(args...).Out, text) })
}

// Blocks are mined only on request until the last step. Rosa has paid before, so the coin that she spends twice is
// change.
func TestGuideToClassUndoesPaymentOfStudent(t *testing.T) {
	port := testproc.FreePort(t)
	teacher, _ := newClassmate(newSlowUser(t, "starts three nodes"), "--name", "teacher", "--invite", "--listen", port, "--hashrate", "1")
	rosa, _ := newClassmate(newUser(t), "--name", "rosa", "--join", loopbackCode(port), "--listen", "0")
	sam, _ := newClassmate(newUser(t), "--name", "sam", "--join", loopbackCode(port), "--listen", "0")
	e := &experiment{T: t, class: map[string]classmate{"teacher": teacher, "rosa": rosa, "sam": sam}}
	_, text, _ := strings.Cut(page(t, "classroom.md"), "## Let a student spend a coin twice\n")
	e.steps = transcript(t, text)
	for _, c := range e.class {
		c.awaitOffers("peer:teacher", "peer:rosa", "peer:sam")
	}
	confirm := func(payer classmate, payee, amount string) {
		teacher.awaitOutput("FROM", "tx", strings.TrimSpace(payer.run("send", payee, amount, "--quiet")))
		teacher.run("mine", "generate", "1")
		e.awaitTipOf("teacher", "rosa", "sam")
	}
	teacher.run("mine", "generate", "2")
	confirm(teacher, "peer:all", "20")
	confirm(rosa, "peer:teacher", "1")
	teacher.awaitOutput("to peer:rosa (", "wallet", "history")

	e.id = sentID.FindStringSubmatch(e.typeUpTo("send"))[1]
	teacher.awaitOutput("\npeer:rosa ", "tx", e.id)
	e.typeUpTo("mine generate")
	e.awaitTipOf("teacher", "sam")
	expectText(t, e.typeUpTo("wallet balance"), "spendable  30 CRN")
	if r := sam.try("wait", e.id, "--timeout", "1s"); r.Code != exitUnknown {
		t.Errorf("while rosa is away, the wait ends with %d:\n%s", r.Code, r.Out)
	}

	e.typeUpTo("peers on")
	e.awaitTipOf("rosa", "teacher", "sam")
	expectText(t, e.typeUpTo("wallet balance"), "total      20 CRN")
	if r := sam.try("wait", e.id); r.Code != exitFailure {
		t.Errorf("after rosa's return, the wait ends with %d:\n%s", r.Code, r.Out)
	}
	expectText(t, sam.run("wallet", "history"), "conflicted", e.id, "from peer:rosa ")
	rosa.awaitOutput("to peer:sam ", "wallet", "history", "--limit", "0")
	expectText(t, teacher.run("tx", e.id), "\npeer:rosa ", "\npeer:sam ")
	expectText(t, teacher.try("watch", e.id, "--until", "1").Out, "peer:rosa → peer:sam")
	teacher.run("explain", e.id)

	sam.run("node", "stop")
	teacher.until("sam has left", func() bool {
		return !strings.Contains(teacher.run("rpc", "getrawtransaction", e.id, "1"), "peer_names")
	})
	expectText(t, teacher.run("tx", e.id), "\npeer:sam ")
	if n := strings.Count(teacher.run("tx", e.id), "\npeer:rosa "); n != 2 {
		t.Errorf("after sam has left, %d of rosa's two addresses have her name", n)
	}
	e.typeUpTo("mine start")
}

// newTeacher starts the teacher's node on the network class, without selecting that network for later commands.
func newTeacher(u *user, rules ...string) {
	u.Cleanup(func() { u.run("node", "stop", "--all") })
	u.run(append([]string{"network", "new", "class", "--premine", "1000", "--difficulty", "2"}, rules...)...)
	u.run("node", "start", "--network", "class", "--name", "teacher", "--invite", "--listen", testproc.FreePort(u), "--rpc", "0")
}

func TestGuideToClassStartsValidatorInSecondLesson(t *testing.T) {
	u := newSlowUser(t, "starts two nodes twice")
	newTeacher(u, "--validators", "judge")
	u.run(append([]string{"node", "start", "judge", "--network", "class"}, anyPorts...)...)
	u.run("node", "stop", "--all")

	_, line, _ := strings.Cut(page(t, "classroom.md"), "Next time, `cairn ")
	line, _, _ = strings.Cut(line, "`")
	expectText(t, u.run(strings.Fields(line)...), "teacher", "judge")
	u.until("judge makes a block final", func() bool {
		u.run("mine", "generate", "1", "--network", "class")
		final := ask[rpc.ConvergenceInfo](u, "rpc", "getconvergence", "--network", "class").FinalHeight
		return final != nil && *final > 0
	})
}

// The student has a stopped node and then a running one on dev, as after the README.
func TestClassIsFoundFromNewTerminal(t *testing.T) {
	port := testproc.FreePort(t)
	teacher, _ := newClassmate(newSlowUser(t, "starts three nodes"), "--name", "Ana Maria", "--invite", "--listen", port)
	sam, _ := newClassmate(newUser(t), "--name", "sam", "--join", loopbackCode(port), "--listen", "0")
	sam.run("mine", "generate", "2")
	sam.awaitOffers("peer:AnaMaria")
	terminal := sam.user
	expectError(t, terminal.try("send", "peer:all", "1"), exitFailure, "your node sam on regtest is in one: add --network regtest")

	terminal.run(append([]string{"node", "start"}, anyPorts...)...)
	for _, payee := range []string{"peer:all", "peer:AnaMaria", "peer:nobody", "Ana Maria"} {
		expectError(t, terminal.try("send", payee, "1"), exitFailure, "your node sam on regtest", "add --network regtest")
	}
	expectError(t, terminal.try("send", "peer:all", "1", "--network", "dev"), exitFailure, "replace --network with --network regtest")
	for _, r := range []string{terminal.try("send", "nobody", "1").Err, sam.try("send", "peer:nobody", "1").Err} {
		if strings.Contains(r, "your node sam") {
			t.Errorf("the advice leads to a class without this name, or to the same one: %s", r)
		}
	}
	sam.run("send", "peer:AnaMaria", "1")
	sam.run("send", teacher.wordByID(), "2")
	sam.run("mine", "generate", "1")
	teacher.awaitBalance("3.00000000")

	term, p := sam.terminal(sam.command(context.Background(), "peers", "--network", "regtest"))
	term.sees("peer:AnaMaria  Ana Maria", 1)
	expectExit(t, p, exitOK)
}

// A node with a folder of its own cannot be renamed, so its user is told to join with another.
func TestAdviceOnTakenNameWorksForNamedNode(t *testing.T) {
	port := testproc.FreePort(t)
	teacher, _ := newClassmate(newSlowUser(t, "starts three nodes"), "--name", "rosa", "--invite", "--listen", port)
	kim, message := newClassmate(newUser(t), "rosa", "--join", loopbackCode(port), "--listen", "0")
	for _, said := range []string{message, kim.run("peers", "--node", "rosa")} {
		expectText(t, said, "run `cairn node stop rosa`", "`cairn node start NAME --join "+loopbackCode(port)+"`")
	}
	kim.run("node", "stop", "rosa")
	kim.run(slices.Concat([]string{"node", "start", "kim", "--join", loopbackCode(port)}, anyPorts)...)
	teacher.awaitOffers("peer:kim", "peer:rosa")
}
