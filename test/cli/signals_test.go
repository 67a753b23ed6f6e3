//go:build unix

package cli_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"cairn/test/testenv"
)

// A node whose data directory is moved or deleted exits with an error that says so. The moved
// directory is complete.
func TestNodeExitsIfDataDirIsRemoved(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	dir, aside := u.path("one"), u.path("aside")
	gone := "cairn: the node stopped: the data folder " + dir + " is gone"
	n := u.node(dir)
	n.mine(5)
	if err := os.Rename(dir, aside); err != nil {
		t.Fatal(err)
	}
	expectExit(t, n.process, 1, gone)
	n = u.node(aside)
	if height := n.height(); height != 5 {
		t.Errorf("the moved node is at height %d", height)
	}
	n.process.Stop(syscall.SIGTERM)
	n = u.node(dir)
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	expectExit(t, n.process, 1, gone)
}

// A command under `cairn regtest` may remove the data directory. The exit code is still the command's.
func TestRegtestCommandMayRemoveDataDir(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.run("regtest", "--", "sh", "-c", `rm -r "$CAIRN_DATA_DIR"`)
}

// The first Ctrl-C stops the program gracefully, which here waits for a command that ignores the
// signal. The second one kills that command, and still removes the chain.
func TestSecondInterruptEndsRegtestAndItsCommand(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p := u.background("regtest", "--", "sh", "-c", `trap "echo stays" INT; echo $$ "$CAIRN_DATA_DIR" ready; while :; do sleep 0.1; done`)
	var pid int
	var data string
	u.until("the command runs", func() bool {
		n, _ := fmt.Sscanf(p.Log.String(), "%d %s ready", &pid, &data)
		return n == 2
	})
	p.Signal(os.Interrupt)
	p.AwaitOutput("stays")                          // the command has received the first Ctrl-C
	u.until("another Ctrl-C ends it", func() bool { // the first ones may come too early to count
		_ = p.Cmd.Process.Signal(os.Interrupt)
		return !p.Running()
	})
	expectExit(t, p, 128+int(syscall.SIGINT))
	if syscall.Kill(pid, syscall.SIGKILL) == nil {
		t.Error("the command was still running")
	}
	expectRemoved(t, data)
}

func expectRemoved(t testing.TB, path string) {
	t.Helper()
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s was left behind: %v", path, err)
	}
}

// Signals in quick succession, such as those of timeout, are one request to stop gracefully.
func TestRepeatedSignalStopsGracefully(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p := u.background("regtest", "--", "sh", "-c", `echo "$CAIRN_DATA_DIR" ready; exec sleep 60`)
	var data string
	u.until("the command runs", func() bool {
		n, _ := fmt.Sscanf(p.Log.String(), "%s ready", &data)
		return n == 1
	})
	// A suspended process receives both signals when it resumes, however slowly they are sent. They differ, because the
	// kernel would merge equal ones.
	for _, s := range []os.Signal{syscall.SIGSTOP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGCONT} {
		p.Signal(s)
	}
	code := p.Wait()
	if _, err := os.Stat(data); err == nil || code == 128+int(syscall.SIGTERM) {
		t.Errorf("it ended with %v, and %s exists: %v", p.Cmd.ProcessState, data, err == nil)
		_ = os.RemoveAll(filepath.Dir(data))
	}
}
