//go:build unix

package cmdutil

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"cairn/internal/testproc"
)

// The test runs itself as a program whose shutdown never ends.
func TestSecondInterruptExitsImmediately(t *testing.T) {
	const asProgram = "TEST_ENDLESS_SHUTDOWN"
	if os.Getenv(asProgram) != "" {
		ctx, _ := endOnSignal()
		fmt.Println("running")
		<-ctx.Done()
		fmt.Println("stopping")
		select {}
	}
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	c.Env = append(os.Environ(), asProgram+"=1", "TMPDIR="+t.TempDir())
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
