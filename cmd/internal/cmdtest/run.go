package cmdtest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// A fake node must not count as unresponsive only because the machine is busy.
func init() { nodeclient.NodeTimeout = testproc.Patience }

// Hostile contains an escape sequence that clears a terminal.
const Hostile = "cairn/1.0\x1b[2J\u202e"

// Configure parses a command line and applies the environment and the config file.
func Configure(t *testing.T, args ...string) (*cobra.Command, error) {
	t.Helper()
	root := NewTree()
	cmd, rest, err := root.Find(args)
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.ParseFlags(rest); err != nil {
		t.Fatal(err)
	}
	return cmd, cmdutil.Configure(cmd)
}

// Version is the version of the program in trees from Tree.
const Version = "0.0.0-test"

// NewTree returns the command tree that the helpers run. Main sets it.
var NewTree func() *cobra.Command

// Main runs the tests of a package with testenv.Run. The helpers then use trees from newTree.
func Main(m *testing.M, newTree func() *cobra.Command) {
	NewTree = newTree
	testenv.Run(m)
}

// Tree returns a command tree that has only the given commands.
func Tree(commands ...*cobra.Command) *cobra.Command {
	root := cmdutil.NewRoot(Version)
	cmdutil.AddCommands(root, commands...)
	return root
}

// Result is the output and exit code of one run of the program.
type Result = testproc.Result

// Run runs the program in this process. A wait lasts until the node has answered: see testproc.UntilAnswered.
func Run(t *testing.T, args ...string) Result {
	t.Helper()
	return testproc.UntilAnswered(args, func(args []string) Result { return RunContext(t, t.Context(), args...) })
}

// RunContext runs the program until it ends or ctx is cancelled.
func RunContext(t *testing.T, ctx context.Context, args ...string) Result {
	t.Helper()
	var out bytes.Buffer
	code, errs := execute(t, ctx, &out, args)
	return Result{Code: code, Out: out.String(), Err: errs}
}

// execute runs the program with the given standard output, and returns its exit code and standard error.
func execute(t *testing.T, ctx context.Context, out io.Writer, args []string) (int, string) {
	t.Helper()
	var err bytes.Buffer
	root := NewTree()
	root.SetIn(strings.NewReader(""))
	root.SetOut(out)
	root.SetErr(&err)
	cmd, failure := cmdutil.RunLine(ctx, root, args)
	if failure != nil && cmd == root && root.Version == Version { // the test must not mistake this for the error that it expects
		t.Fatalf("%v: add the command to the tree in TestMain", failure)
	}
	code := cmdutil.PrintError(cmd, failure)
	return code, err.String()
}

// DecodeOK is like Decode, but also fails the test unless the run succeeded.
func DecodeOK[T any](t *testing.T, s Result) T {
	t.Helper()
	s.Expect(t, cmdutil.ExitOK)
	return Decode[T](t, s)
}

// Decode parses standard output as one JSON value.
func Decode[T any](t *testing.T, s Result) (v T) {
	t.Helper()
	if err := json.Unmarshal([]byte(s.Out), &v); err != nil {
		t.Fatalf("%v in %q, exit code %d, stderr %q", err, s.Out, s.Code, s.Err)
	}
	return v
}

// ID returns the hash of a name, as the id of a test object.
func ID(name string) chain.Hash { return chain.SumHash([]byte(name)) }

// Failure is a command line that must fail, with its exit code and parts of its error message. It is an alias so that
// tables in other packages can omit the field names.
type Failure = struct {
	Args     string
	Code     int
	Messages []string
}

// ExpectFailures runs commands and checks their exit codes and error messages. Standard output must be
// empty.
func ExpectFailures(t *testing.T, run func(args ...string) Result, list []Failure) {
	t.Helper()
	for _, r := range list {
		s := run(strings.Fields(r.Args)...)
		t.Logf("$ cairn %s\n%s[exit %d]", r.Args, s.Err, s.Code)
		if s.Code != r.Code || s.Out != "" {
			t.Errorf("cairn %s: exit %d, want %d; stdout %q", r.Args, s.Code, r.Code, s.Out)
		}
		for _, words := range r.Messages {
			if !strings.Contains(s.Err, words) {
				t.Errorf("cairn %s: the error lacks %q", r.Args, words)
			}
		}
		s.ExpectAbsent(t, "strconv", "parsing \"", "invalid syntax", "arg(s)", "shorthand", "\x1b", "%!")
	}
}

// InEmptyHome returns a function that runs commands in an empty home directory without a node.
func InEmptyHome(t *testing.T) func(args ...string) Result {
	t.Helper()
	t.Chdir(testenv.NewHome(t))
	return func(args ...string) Result { return Run(t, args...) }
}

// QuotedJSON returns a value as JSON, for comparison with the parameters of a call.
func QuotedJSON(t *testing.T, v any) string {
	t.Helper()
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
