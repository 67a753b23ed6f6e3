package cli_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/internal/dirlock"
	"cairn/internal/filelock"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// holdStarts stands for a suspended `cairn node start`, until release is called. The user must have had a node.
func (u *user) holdStarts() (release func()) {
	lock, err := filelock.TryLock(u.path(".cairn", "nodes", ".starting"), 0o600)
	u.must(err)
	u.Cleanup(func() { _ = lock.Close() })
	return func() { u.must(lock.Close()) }
}

// waitsAtLock enters a command in a new terminal, and returns when it says that it waits.
func (ty *typist) waitsAtLock(line, typedAhead string) (*terminal, *testproc.Process) {
	ty.Helper()
	term, p := ty.terminal(ty.shell(line))
	term.press(typedAhead)
	term.sees("waiting for another command", 1)
	term.sees("`fg`", 1)
	return term, p
}

func TestPaymentWaitsForSuspendedOneAndSaysSo(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits three seconds at a lock"), chain.Regtest())
	y.enter("cairn node start")
	y.generate(3, "home")
	job := y.user.shell(`cairn send home 1; echo "stopped: $?"; read; fg`)
	job.Env = append(job.Env, y.env...)
	first, suspended := y.terminal(job)
	first.sees("[y/N]", 1)
	first.press(ctrlZ)
	first.sees("stopped: 148", 1)

	_, waiting := y.waitsAtLock("cairn send home 2 --yes", "")
	first.press("\ny\n")
	expectExit(t, suspended, 0)
	expectExit(t, waiting, 0)
	if pool := testproc.Decode[[]string](t, y.enter("cairn rpc getrawmempool")); len(pool) != 2 {
		t.Errorf("the mempool has %v", pool)
	}
}

func TestStartWaitsForSuspendedOneAndSaysSo(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits three seconds at a lock"), chain.Regtest())
	y.enter("cairn node start ben")
	release := y.holdStarts()
	_, start := y.waitsAtLock("cairn node start cat", "")
	release()
	expectExit(t, start, 0)
}

func TestRemovalDeletesNothingAfterSignalAtLock(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line, answer string
		signal       syscall.Signal
	}{
		{"cairn node rm home --network club", "y\n", syscall.SIGINT},
		{"cairn node rm home --network club --yes", "", syscall.SIGHUP},
		{"cairn network rm club --yes", "", syscall.SIGTERM},
	} {
		t.Run(c.signal.String(), func(t *testing.T) {
			y := &typist{user: newSlowUser(t, "waits three seconds at a lock")}
			y.env = []string{y.searchPath()}
			y.enter("cairn network new club")
			y.enter("cairn node start --network club " + strings.Join(anyPorts, " "))
			y.enter("cairn node stop --all")
			wallet := testfile.Text(t, y.path(".cairn", "club", "wallet.json"))
			y.holdStarts()
			term, removal := y.waitsAtLock(c.line, c.answer)
			removal.Signal(c.signal)
			expectExit(t, removal, 2)
			term.sees("nothing was deleted", 1)
			if testfile.Text(t, y.path(".cairn", "club", "wallet.json")) != wallet {
				t.Error("the wallet has changed")
			}
			y.enter("cairn db verify --network club")
		})
	}
}

// enterAsOnSMB enters a command that cannot read the lock file of a data directory. On an SMB mount, only the holder
// of a lock can read its file: see "CIFS details" in flock(2).
func (ty *typist) enterAsOnSMB(dir, line string) {
	ty.Helper()
	const strace = "strace -f -b execve -qq -o reads.log -e trace=read,pread64 -e inject=read,pread64:error=EACCES"
	ty.enter(fmt.Sprintf("%s -P %q %s", strace, filepath.Join(dir, dirlock.File), line))
	expectText(ty, testfile.Text(ty, ty.path("reads.log")), "INJECTED")
}

func TestStopAndRestartWorkIfLockedFileCannotBeRead(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]string{"stop": "stopped", "restart": "running"} {
		t.Run(command, func(t *testing.T) {
			y := newTypist(newSlowUser(t, "traces a command"), chain.Regtest())
			testenv.Program(t, "strace")
			y.enter("cairn node start")
			before := y.listed()["home"]
			y.enterAsOnSMB(y.path(".cairn", "regtest"), "cairn node "+command)
			if after := y.listed()["home"]; after.State != want || after.PID == before.PID {
				t.Errorf("home was %+v, and is %+v", before, after)
			}
		})
	}
}
