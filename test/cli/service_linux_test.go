package cli_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// startWith starts a regtest node through a shell, which first sets some variables. In them, $$ is the node's id.
func (n *node) startWith(variables string) {
	n.Helper()
	c := n.nodeCommand(onRegtest...)
	c.Path, c.Args = "/bin/sh", append([]string{"sh", "-c", variables + ` exec "$@"`, "sh"}, c.Args...)
	n.Launch(c)
	n.AwaitAnswer()
}

// expectNoRestart fails the test unless the node refuses a restart with these texts, and keeps its process.
func (n *node) expectNoRestart(texts ...string) {
	n.Helper()
	r := n.try("node", "restart", "--name", "server")
	if r.Code == exitOK {
		n.run("node", "stop")
	}
	expectError(n, r, exitFailure, texts...)
	if hasEnded(n.PID()) {
		n.Fatal("the node has ended")
	}
}

func TestNodeRestartLeavesServiceAlone(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	n := u.newNode(u.path("lib"))
	n.startWith("SYSTEMD_EXEC_PID=$$")
	n.expectNoRestart("runs as a service", "systemctl ", " restart ", " edit ")
	if out := n.try("node", "start", "--mine").Out; !strings.Contains(out, "systemctl") || strings.Contains(out, "node restart") {
		t.Errorf("the advice beside a running service is: %s", out)
	}

	n.run("node", "stop")
	expectError(t, n.try("status"), exitFailure, "start the service with", "systemctl ", "`cairn node start ")

	// A start is never refused, and the node is then no service, even if it inherits the variables.
	start := n.Command("node", "start")
	start.Env = append(start.Env, "STATE_DIRECTORY="+n.dir)
	defer n.run("node", "stop")
	testproc.Output(t, start)
	n.run("node", "restart")
}

func TestNodeRestartStartsStoppedService(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	n := u.newNode(u.path("lib"))
	n.startWith("SYSTEMD_EXEC_PID=$$")
	n.run("node", "stop")
	defer n.run("node", "stop")
	expectText(t, n.run("node", "restart"), "runs in the background")
}

func TestNodeRestartRefusesServiceThatHasNeverRun(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	for _, dir := range []string{u.path("lib"), u.path(".cairn", "nodes", "ann")} {
		n := u.newNode(dir)
		u.must(os.MkdirAll(dir, 0o700))
		testfile.Write(t, filepath.Join(dir, "start.json"), `{"service": {"unit": "coin"}}`)
		r := n.try("node", "restart")
		if r.Code == exitOK {
			n.run("node", "stop")
		}
		expectError(t, r, exitFailure, "has never run", "`sudo systemctl start coin`")
		if files := checked(os.ReadDir(dir)); len(files) != 1 || strings.Contains(r.Err, "node start") {
			t.Errorf("the folder contains %v, and the error is: %s", files, r.Err)
		}
	}
}

func TestNodeRestartReplacesNodeInTerminalOfService(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	n := u.newNode(u.path("lib"))
	n.startWith(`INVOCATION_ID=1 SYSTEMD_EXEC_PID=$PPID STATE_DIRECTORY="$HOME"`)
	defer n.run("node", "stop")
	expectText(t, n.run("node", "restart"), "runs in the background")
}

func TestNodeRestartLeavesProcessOneAlone(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	n := u.newNode(u.path("lib"))
	probe, c := u.command(t.Context(), "version"), n.nodeCommand(onRegtest...)
	c.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWPID,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	probe.SysProcAttr = c.SysProcAttr
	testenv.Need(t, "user namespaces", testenv.Probe(probe))
	n.Launch(c)
	n.AwaitAnswer()
	n.expectNoRestart("container", "docker restart")
}

// listenAsSystemd opens a socket for NOTIFY_SOCKET, and returns it with the entry for an environment.
func listenAsSystemd(t *testing.T) (socket net.PacketConn, entry string) {
	t.Helper()
	name := "@" + strings.ToLower(filepath.Base(filepath.Dir(t.TempDir()))) // unlike a path, it is short enough
	socket, err := net.ListenPacket("unixgram", name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	return socket, "NOTIFY_SOCKET=" + name
}

func (u *user) nextDatagram(socket net.PacketConn) string {
	u.Helper()
	u.must(socket.SetReadDeadline(time.Now().Add(testproc.Patience)))
	text := make([]byte, 100)
	size, _, err := socket.ReadFrom(text)
	u.must(err)
	return string(text[:size])
}

func TestServiceReportsReadinessOnceItAnswers(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	socket, entry := listenAsSystemd(t)
	n := u.newNode(u.path("lib"))
	c := n.nodeCommand(onRegtest...)
	c.Env = append(c.Env, entry)
	n.Launch(c)
	if got := u.nextDatagram(socket); got != "READY=1" {
		t.Errorf("systemd got %q", got)
	}
	testproc.Output(t, n.Command("status"))
}

func TestServiceWhoseFirstJoinFailsIsKnownAndNotReady(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	socket, entry := listenAsSystemd(t)
	n := u.newNode(u.path("lib"))
	u.must(os.Mkdir(n.dir, 0o700))
	c := n.Command("node", "--join", "127.0.0.1:"+testproc.FreePort(t))
	c.Env = append(c.Env, entry, "STATE_DIRECTORY="+n.dir)
	expectError(t, testproc.Try(t, c), exitFailure, "--join")
	expectError(t, n.try("status"), exitFailure, "start the service with", "systemctl ")

	_, err := socket.WriteTo([]byte("nothing"), socket.LocalAddr())
	u.must(err)
	if got := u.nextDatagram(socket); got != "nothing" {
		t.Errorf("systemd got %q", got)
	}
}
