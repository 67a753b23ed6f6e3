// Package testproc runs commands, nodes and other processes for tests, reads their output, and measures them.
package testproc

import (
	"bytes"
	"context"
	"flag"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/test/testenv"
)

// Program is the file that cairntest.Program returns instead of building one, if it is not "". make builds it
// once for all packages.
var Program = os.Getenv("CAIRN_TEST_PROGRAM")

// DefineProgramFlag lets the flag -program set Program. Tests call it, because other modules can import cairntest, and
// may have such a flag themselves.
func DefineProgramFlag() {
	flag.StringVar(&Program, "program", Program, "test this `FILE` instead of a program built from the sources")
}

// Patience limits how long a test waits for an event that must happen.
const Patience = 2 * time.Minute

// stopLimit limits how long a process may take to stop at the end of its test.
const stopLimit = 30 * time.Second

// Until polls until the condition holds, and ends the test if that takes longer than Patience.
func Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(Patience); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %v waiting until %s", Patience, what)
		}
	}
}

var unfinishedWait = regexp.MustCompile("no answer for|the node has answered, but")

// UntilAnswered runs a command, and returns its result. A short --timeout can end a wait before the node's first
// answer. UntilAnswered then repeats the command with twice the timeout.
//
// A test that expects a wait to time out gives it --timeout 1ms. It then waits no longer than it must, and without
// UntilAnswered it fails at once, and not only on a busy machine.
func UntilAnswered(args []string, run func(args []string) Result) Result {
	args = slices.Clone(args)
	value := slices.Index(args, "--timeout") + 1
	for {
		r := run(args)
		if value == 0 || !unfinishedWait.MatchString(r.Out) {
			return r
		}
		timeout, err := time.ParseDuration(args[value])
		if err != nil || timeout > time.Minute {
			return r
		}
		args[value] = (2 * timeout).String()
	}
}

// Command returns a command that runs a program with the given home directory.
func Command(ctx context.Context, home, program string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, program, args...)
	c.Env = append(os.Environ(), testenv.HomeVariables(home)...)
	return c
}

// Try runs a command that may fail. It ends the test only if the command cannot be started.
func Try(t testing.TB, c *exec.Cmd) Result {
	t.Helper()
	var out, errs strings.Builder
	c.Stdout, c.Stderr = &out, &errs
	err := c.Run()
	if c.ProcessState == nil {
		t.Fatalf("%v: %v", c, err)
	}
	return Result{Code: c.ProcessState.ExitCode(), Out: out.String(), Err: errs.String()}
}

// Output runs a command that must succeed, and returns its standard output.
func Output(t testing.TB, c *exec.Cmd) string {
	t.Helper()
	r := Try(t, c)
	if r.Code != 0 {
		t.Fatalf("%v: %v\n%s%s", c, c.ProcessState, r.Out, r.Err)
	}
	return r.Out
}

// A Process is a command that runs in the background, at most until the end of its test.
type Process struct {
	Cmd *exec.Cmd
	Log Buffer // the output of a process from Background

	t     testing.TB
	ended chan struct{}
}

// Start starts a command. At the end of the test, it stops the command with SIGTERM.
func Start(t testing.TB, c *exec.Cmd) *Process {
	t.Helper()
	return new(Process).start(t, c, (*exec.Cmd).Start)
}

// Background is like Start, but collects the command's output, and logs it if the test fails.
func Background(t testing.TB, c *exec.Cmd) *Process {
	t.Helper()
	p := new(Process)
	p.collectOutput(t, c)
	return p.start(t, c, (*exec.Cmd).Start)
}

func (p *Process) collectOutput(t testing.TB, c *exec.Cmd) {
	c.Stdout, c.Stderr = &p.Log, &p.Log
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("output of %v:\n%s", c, &p.Log)
		}
	})
}

func (p *Process) start(t testing.TB, c *exec.Cmd, spawn func(*exec.Cmd) error) *Process {
	t.Helper()
	if err := spawn(c); err != nil {
		t.Fatal(err)
	}
	p.Cmd, p.t, p.ended = c, t, make(chan struct{})
	go func() {
		_ = c.Wait() // ProcessState has the result
		close(p.ended)
	}()
	t.Cleanup(func() {
		_ = c.Process.Signal(syscall.SIGTERM) // fails if the process has exited
		p.waitOrKill(stopLimit)
	})
	return p
}

// Running reports whether the process has not exited yet.
func (p *Process) Running() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// Signal sends a signal to the process, which must be running.
func (p *Process) Signal(s os.Signal) {
	p.t.Helper()
	if err := p.Cmd.Process.Signal(s); err != nil {
		p.t.Fatalf("%v: %v", p.Cmd, err)
	}
}

// Wait waits without a time limit until the process exits. It returns the exit code, or -1 if a signal ended the
// process.
func (p *Process) Wait() int {
	<-p.ended
	return p.Cmd.ProcessState.ExitCode()
}

// Stop sends a signal that must end the process, and returns what Wait returns.
func (p *Process) Stop(s os.Signal) int {
	p.t.Helper()
	p.Signal(s)
	return p.waitOrKill(Patience)
}

func (p *Process) waitOrKill(limit time.Duration) int {
	select {
	case <-p.ended:
	case <-time.After(limit):
		_ = p.Cmd.Process.Kill()
		p.t.Errorf("%v did not stop", p.Cmd)
	}
	return p.Wait()
}

// Until is like the function Until, but also ends the test if the process exits first.
func (p *Process) Until(what string, holds func() bool) {
	p.t.Helper()
	Until(p.t, what, func() bool {
		running := p.Running()
		if holds() {
			return true
		}
		if !running {
			p.t.Fatalf("%v ended with %v before %s", p.Cmd, p.Cmd.ProcessState, what)
		}
		return false
	})
}

// AwaitOutput waits until a process from Background has printed a text.
func (p *Process) AwaitOutput(text string) {
	p.t.Helper()
	p.Until("it prints "+text, func() bool { return strings.Contains(p.Log.String(), text) })
}

// A Buffer collects output. It is safe for concurrent use.
type Buffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}
