package cli_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// script returns a command that runs a script in the home directory, with the program in $C.
func (u *user) script(text string) *exec.Cmd {
	c := u.command(u.Context())
	c.Env = append(c.Env, "C="+c.Path)
	c.Path = checked(exec.LookPath("bash"))
	c.Args = []string{"bash", "-c", text}
	c.Dir = u.home
	return c
}

// The background process writes only after cairn has exited.
func TestRegtestLeavesBackgroundProcessItsOutput(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	got := testproc.Output(t, u.script(`mkfifo gate
		said=$("$C" regtest -- sh -c 'cat gate & echo passed'; echo "code $?"; echo late >gate)
		echo "$said"`))
	if strings.TrimSpace(got) != "passed\ncode 0\nlate" {
		t.Errorf("%q", got)
	}
}

func TestRegtestKeepsAllOutputInOrder(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	testproc.Output(t, u.script(`suite='for i in $(seq 2000); do echo out $i; printf "%1000s\n" $i >&2; done'
		sh -c "$suite" >alone 2>&1
		"$C" regtest -- sh -c "$suite" 2>&1 | cmp - alone`))
}

func TestRegtestKeepsExitCodeAfterInterrupt(t *testing.T) {
	t.Parallel()
	p := newUser(t).background("regtest", "--", "sh", "-c", `trap "exit 0" INT; echo ready; while :; do sleep 0.1; done`)
	p.AwaitOutput("ready")
	p.Signal(os.Interrupt)
	expectExit(t, p, 0)
}

// A regtestRun is `cairn regtest` in a script on a terminal. Unlike an interactive shell, the script does not
// repair the terminal afterwards.
type regtestRun struct {
	*terminal
	pid  int
	data string
}

// startRegtestRun runs a line of bash under `cairn regtest`, until it has printed "ready".
func startRegtestRun(t *testing.T, line string) regtestRun {
	u := newUser(t)
	testfile.Write(t, u.path("suite"), `echo $$ $PPID "$CAIRN_DATA_DIR" >started; export PS1='ready> '; `+line)
	term, _ := u.terminal(u.script(`trap : INT QUIT; ulimit -c 0; mode=$(stty -g)
		"$C" regtest -- bash suite
		echo "ended with $?"; read -r word; [ "$(stty -g)" = "$mode" ] && echo "restored $word"`))
	term.sees("ready", 1)
	s := regtestRun{terminal: term}
	var suite string
	_, err := fmt.Sscan(testfile.Text(t, u.path("started")), &suite, &s.pid, &s.data)
	u.must(err)
	// Between its prompt and its wait for a key, bash can overlook a signal.
	u.until("the suite waits", func() bool { return strings.Contains(testfile.Text(t, "/proc", suite, "stat"), ") S ") })
	return s
}

// insist repeats a signal until cairn has ended, because signals in quick succession count as one.
func (r regtestRun) insist(signal syscall.Signal) {
	r.until("cairn ends", func() bool {
		_ = syscall.Kill(r.pid, signal)
		return strings.Contains(r.shown.String(), "ended with")
	})
}

func (r regtestRun) terminate() { _ = syscall.Kill(r.pid, syscall.SIGTERM) }

// expectCleanEnd checks that the chain is gone, and that the script can read from a terminal in its former mode.
func (r regtestRun) expectCleanEnd(code int) {
	r.Helper()
	r.sees(fmt.Sprint("ended with ", code), 1)
	r.press("again\n")
	r.sees("restored again", 1)
	expectRemoved(r, r.data)
}

func TestRegtestRestoresTerminalAfterSignal(t *testing.T) {
	testenv.SkipIfShort(t)
	const (
		silent    = "stty -echo -icanon; echo ready; exec sleep 60"
		shell     = "exec bash --norc -i"
		deafShell = shell + ` -c "trap '' HUP; stty -echo; echo ready; while :; do read; done"`
	)
	for name, c := range map[string]struct {
		line string
		end  func(regtestRun)
		code int
	}{
		"Ctrl-C":           {silent, func(s regtestRun) { s.press(ctrlC) }, 130},
		"second Ctrl-C":    {"trap '' INT; " + silent, func(s regtestRun) { s.insist(syscall.SIGINT) }, 130},
		"SIGTERM":          {silent, regtestRun.terminate, 130},
		"SIGQUIT":          {silent, func(s regtestRun) { s.must(syscall.Kill(s.pid, syscall.SIGQUIT)) }, 130},
		"SIGTERM to shell": {shell, regtestRun.terminate, 129},
		"killed shell":     {deafShell, func(s regtestRun) { s.insist(syscall.SIGTERM) }, 143},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := startRegtestRun(t, c.line)
			c.end(s)
			s.expectCleanEnd(c.code)
		})
	}
}

func TestRegtestShellKeepsTerminalAndInterrupt(t *testing.T) {
	t.Parallel()
	s := startRegtestRun(t, "exec bash --norc -i")
	s.press(`sh -c '[ -t 1 ] && [ -t 2 ] && echo job $((1+1)); exec sleep 60'` + "\n")
	s.sees("job 2", 1)
	prompts := strings.Count(s.shown.String(), "ready> ")
	s.press(ctrlC)
	s.sees("ready> ", prompts+1)
	s.press(`"$C" mine generate 1 && exit 7` + "\n")
	s.expectCleanEnd(7)
}

// The suite counts interrupts until it is killed. Cairn is suspended at first, because the kernel would merge two that
// arrive together.
func TestRegtestDoesNotRepeatCtrlC(t *testing.T) {
	t.Parallel()
	s := startRegtestRun(t, `trap "echo interrupted" INT; echo ready; while :; do sleep 0.05; done`)
	s.must(syscall.Kill(s.pid, syscall.SIGSTOP))
	s.press(ctrlC)
	s.sees("interrupted", 1)
	s.must(syscall.Kill(s.pid, syscall.SIGCONT))
	s.insist(syscall.SIGTERM)
	if n := strings.Count(s.shown.String(), "interrupted"); n != 1 {
		t.Errorf("the suite got %d interrupts", n)
	}
}

// Like an interactive shell, timeout leads a process group.
func TestRegtestInBackgroundSendsNoHangup(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	_, err := exec.LookPath("timeout")
	testenv.Need(t, "timeout", err)
	term, _ := u.terminal(u.script(`set -m
		"$C" regtest -- timeout 60 sh -c 'trap "exit 3" INT; echo ready; while :; do sleep 0.05; done' &
		read -r; kill $!; wait $!; echo "ended with $?."`))
	term.sees("ready", 1)
	term.press("\n")
	term.sees("ended with 3.", 1)
}
