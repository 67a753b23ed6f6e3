//go:build unix

package main_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"cairn/cmd/cairn/cairntest"
)

// A node whose data directory is moved or deleted exits with an error that says so. The moved
// directory is complete.
func TestNodeExitsIfDataDirIsRemoved(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	dir, aside := filepath.Join(u.home, "one"), filepath.Join(u.home, "aside")
	ended := func(p *process) {
		t.Helper()
		<-p.ended
		log := p.log.String()
		if p.ProcessState.ExitCode() != 1 || !strings.Contains(log, "cairn: the node stopped: the data folder "+dir+" is gone") {
			t.Errorf("it ended with %v:\n%s", p.ProcessState, log)
		}
	}
	p := u.node(dir, cairntest.FreePort(t))
	u.run("mine", "generate", "5", "--data-dir", dir, "--network", "regtest")
	if err := os.Rename(dir, aside); err != nil {
		t.Fatal(err)
	}
	ended(p)
	p = u.node(aside, cairntest.FreePort(t))
	if n := ask[int](u, "rpc", "getblockcount", "--data-dir", aside, "--network", "regtest"); n != 5 {
		t.Errorf("the moved node is at height %d", n)
	}
	p.interrupt(u)
	p = u.node(dir, cairntest.FreePort(t))
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	ended(p)
}

// A command under `cairn regtest` may remove the data directory. The exit code is still the command's.
func TestRegtestCommandMayRemoveDataDir(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	if r := u.try("regtest", "--", "sh", "-c", `rm -r "$CAIRN_DATA_DIR"`); r.code != 0 {
		t.Errorf("it ended with %d: %s", r.code, r.err)
	}
}

// The first Ctrl-C stops the program gracefully, which here waits for a command that ignores the
// signal. The second one exits immediately.
func TestSecondInterruptExitsImmediately(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p := u.background("regtest", "--", "sh", "-c", `trap "echo stays" INT; echo $$ "$CAIRN_DATA_DIR" ready; while :; do sleep 0.1; done`)
	var pid int
	var data string
	u.until("the command runs", func() bool {
		n, _ := fmt.Sscanf(p.log.String(), "%d %s ready", &pid, &data)
		return n == 2
	})
	defer func() {
		_ = syscall.Kill(pid, syscall.SIGKILL)
		_ = os.RemoveAll(filepath.Dir(data))
	}()
	p.signal(u, os.Interrupt)
	u.until("the command hears the first Ctrl-C", func() bool { return strings.Contains(p.log.String(), "stays") })
	u.until("another Ctrl-C ends it", func() bool { // the first ones may come too early to count
		_ = p.Process.Signal(os.Interrupt)
		select {
		case <-p.ended:
			return true
		default:
			return false
		}
	})
	if code := p.ProcessState.ExitCode(); code != 128+int(syscall.SIGINT) {
		t.Errorf("it ended with %d", code)
	}
}

// Signals in quick succession, such as those of timeout, are one request to stop gracefully.
func TestRepeatedSignalStopsGracefully(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p := u.background("regtest", "--", "sh", "-c", `echo "$CAIRN_DATA_DIR" ready; exec sleep 60`)
	var data string
	u.until("the command runs", func() bool {
		n, _ := fmt.Sscanf(p.log.String(), "%s ready", &data)
		return n == 1
	})
	for range 20 {
		_ = p.Process.Signal(syscall.SIGTERM)
	}
	<-p.ended
	if _, err := os.Stat(data); err == nil || p.ProcessState.ExitCode() == 128+int(syscall.SIGTERM) {
		t.Errorf("it ended with %v, and %s exists: %v", p.ProcessState, data, err == nil)
		_ = os.RemoveAll(filepath.Dir(data))
	}
}

func (p *process) signal(u *user, s os.Signal) {
	u.Helper()
	if err := p.Process.Signal(s); err != nil {
		u.Fatal(err)
	}
}

// interrupt sends SIGTERM to a process and waits until it exits.
func (p *process) interrupt(u *user) {
	u.Helper()
	p.signal(u, syscall.SIGTERM)
	<-p.ended
}
