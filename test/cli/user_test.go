//go:build unix

package cli_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/rpc"
	"cairn/test/testproc"
)

// The program's exit codes.
const (
	exitOK      = 0
	exitFailure = 1
	exitUnknown = 2
)

// user runs commands with a separate home directory.
type user struct {
	testing.TB
	program, home string
}

func newUser(t testing.TB) *user {
	t.Helper()
	return &user{TB: t, program: cairntest.Program(t), home: t.TempDir()}
}

// newSlowUser is like newUser, for a parallel test that -short skips for the given reason.
func newSlowUser(t *testing.T, why string) *user {
	t.Helper()
	if testing.Short() {
		t.Skip(why)
	}
	t.Parallel()
	return newUser(t)
}

func (u *user) must(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

// path returns a path in the user's home directory.
func (u *user) path(names ...string) string { return filepath.Join(u.home, filepath.Join(names...)) }

func (u *user) command(ctx context.Context, args ...string) *exec.Cmd {
	return testproc.Command(ctx, u.home, u.program, args...)
}

func (u *user) try(args ...string) testproc.Result {
	u.Helper()
	return testproc.UntilAnswered(args, func(args []string) testproc.Result {
		ctx, cancel := context.WithTimeout(context.Background(), testproc.Patience)
		defer cancel()
		return testproc.Try(u, u.command(ctx, args...))
	})
}

// run is try for commands that must succeed.
func (u *user) run(args ...string) string {
	u.Helper()
	r := u.try(args...)
	if r.Code != 0 {
		u.Fatalf("cairn %s: exit %d\n%s%s", strings.Join(args, " "), r.Code, r.Out, r.Err)
	}
	return r.Out
}

// A runner is a user or a node.
type runner interface {
	testing.TB
	run(args ...string) string
}

// ask runs a command with --json and decodes its output.
func ask[T any](r runner, args ...string) T {
	r.Helper()
	return testproc.Decode[T](r, r.run(append(args, "--json")...))
}

func toJSON(t testing.TB, v any) string {
	t.Helper()
	raw, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// expectText fails the test unless an output contains all these texts.
func expectText(t testing.TB, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("the output lacks %q:\n%s", text, output)
		}
	}
}

// expectError fails the test unless a command has this exit code, and printed all these texts on standard error.
func expectError(t testing.TB, r testproc.Result, code int, texts ...string) {
	t.Helper()
	if r.Code != code {
		t.Errorf("exit code %d, want %d:\n%s%s", r.Code, code, r.Out, r.Err)
	}
	expectText(t, r.Err, texts...)
}

// expectExit waits for a process, which must end with this exit code and have printed all these texts.
func expectExit(t testing.TB, p *testproc.Process, code int, texts ...string) {
	t.Helper()
	if p.Wait() != code {
		t.Errorf("%v ended with %v, want exit code %d", p.Cmd, p.Cmd.ProcessState, code)
	}
	expectText(t, p.Log.String(), texts...)
}

// background starts a command. At the end of the test it interrupts the command and waits for it.
func (u *user) background(args ...string) *testproc.Process {
	u.Helper()
	return testproc.Background(u, u.command(context.Background(), args...))
}

func (u *user) until(what string, holds func() bool) {
	u.Helper()
	testproc.Until(u, what, holds)
}

// A node is one of a user's nodes. Its methods add --data-dir to commands.
type node struct {
	*user
	*testproc.Node
	dir     string            // Dir
	process *testproc.Process // a test may start it from nodeCommand, and then call awaitAnswer
}

var onRegtest = []string{"--network", "regtest"}

// newNode prepares a node without starting it.
func (u *user) newNode(dir string) *node {
	n := &node{user: u, Node: testproc.NewNode(u, u.program, dir), dir: dir}
	n.Home = u.home
	return n
}

// node starts a regtest node and waits until it answers.
func (u *user) node(dir string, flags ...string) *node {
	u.Helper()
	n := u.newNode(dir)
	n.start(slices.Concat(onRegtest, flags)...)
	return n
}

func (n *node) address() string { return n.Address() }

func (n *node) nodeCommand(flags ...string) *exec.Cmd { return n.NodeCommand(flags...) }

// start starts the node and waits until it answers.
func (n *node) start(flags ...string) {
	n.Helper()
	n.Start(flags...)
	n.process = n.Process
}

func (n *node) awaitAnswer() {
	n.Helper()
	n.Process = n.process
	n.AwaitAnswer()
}

func (n *node) try(args ...string) testproc.Result {
	n.Helper()
	return n.user.try(n.Args(args...)...)
}

// run runs a command that must succeed, and returns its output without surrounding space.
func (n *node) run(args ...string) string {
	n.Helper()
	return strings.TrimSpace(n.user.run(n.Args(args...)...))
}

// mine mines blocks, and returns the output of the command.
func (n *node) mine(blocks int) string {
	n.Helper()
	return n.run("mine", "generate", fmt.Sprint(blocks))
}

func (n *node) tip() string { return testproc.Ask[string](n, "getbestblockhash") }

func (n *node) height() int { return testproc.Ask[int](n, "getblockcount") }

func (n *node) status() rpc.Status { return testproc.Ask[rpc.Status](n, "getstatus") }
