//go:build unix

package cmdutil

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/spf13/cobra"

	"cairn/test/testproc"
)

// asProgram is set in the environment of a test that runs as a program of its own, so that it can receive signals.
const asProgram = "TEST_AS_PROGRAM"

func testAsProgram(t *testing.T, name string) *exec.Cmd {
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+name+"$")
	c.Env = append(os.Environ(), asProgram+"=1", "TMPDIR="+t.TempDir())
	return c
}

// The program's shutdown never ends.
func TestSecondInterruptExitsImmediately(t *testing.T) {
	if os.Getenv(asProgram) != "" {
		ctx := endOnSignal()
		fmt.Println("running")
		<-ctx.Done()
		fmt.Println("stopping")
		select {}
	}
	c := testAsProgram(t, t.Name())
	p := testproc.Background(t, c)
	p.AwaitOutput("running")
	p.Signal(os.Interrupt)
	p.AwaitOutput("stopping")
	testproc.Until(t, "another Ctrl-C ends it", func() bool { // the first ones may come too early to count
		_ = c.Process.Signal(os.Interrupt)
		return !p.Running()
	})
	if code := p.Wait(); code != ExitBySignal+int(syscall.SIGINT) {
		t.Errorf("exit code %d", code)
	}
}

// The program waits for the end of its input between the command's end and its own exit, and receives a signal there.
func TestSignalAfterCommandKeepsExitCode(t *testing.T) {
	const want = 7
	if os.Getenv(asProgram) != "" {
		root := &cobra.Command{RunE: func(*cobra.Command, []string) error { return Exit(want) }}
		code := Execute(root, []string{}, nil)
		fmt.Println("done")
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(code)
	}
	name := t.Name()
	for _, s := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		t.Run(s.String(), func(t *testing.T) {
			c := testAsProgram(t, name)
			input, err := c.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			p := testproc.Background(t, c)
			p.AwaitOutput("done")
			p.Signal(s)
			input.Close()
			if p.Wait() != want {
				t.Errorf("it ended with %v, want exit code %d", c.ProcessState, want)
			}
		})
	}
}
