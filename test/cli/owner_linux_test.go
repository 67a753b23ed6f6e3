package cli_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/datadir"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// Two users who need no account.
const serviceUser, administrator = 60001, 60002

// A sharedServer has the data directory of serviceUser, and a program that every user can run.
type sharedServer struct {
	*testing.T
	program, dir string
}

func newSharedServer(t *testing.T) sharedServer {
	testenv.Root(t)
	t.Parallel()
	top := t.TempDir()
	s := sharedServer{t, filepath.Join(top, "cairn"), filepath.Join(top, "lib")}
	testproc.Output(t, exec.Command("install", cairntest.Program(t), s.program))
	testproc.Output(t, exec.Command("chmod", "755", top, filepath.Dir(top)))
	testproc.Output(t, exec.Command("mkdir", "-m", "700", s.dir))
	if err := os.Chown(s.dir, serviceUser, serviceUser); err != nil {
		t.Skip(err) // a user namespace may have only one user
	}
	if err := testenv.Probe(s.command(serviceUser, "version")); err != nil {
		t.Skip("other users cannot reach the temporary folder: ", err)
	}
	return s
}

// command returns a user's command. Its home is the service's, as after sudo -E.
func (s sharedServer) command(uid uint32, line string, more ...string) *exec.Cmd {
	c := testproc.Command(s.Context(), s.dir, s.program, slices.Concat(strings.Fields(line), more)...)
	c.Dir, c.SysProcAttr = "/", &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
	return c
}

// run runs a user's command on the service's data directory.
func (s sharedServer) run(uid uint32, line string) string {
	s.Helper()
	return strings.TrimSpace(testproc.Output(s, s.command(uid, line, "--data-dir", s.dir)))
}

func TestRootLeavesWalletAndSettingsToOwnerOfFolder(t *testing.T) {
	s := newSharedServer(t)
	s.run(0, "config init")
	s.run(0, "wallet create --no-passphrase --network regtest")
	testproc.Output(t, s.command(0, "network new pals --validators ann"))
	n := testproc.NewNode(t, s.program, s.dir, onRegtest...)
	n.Home = s.dir
	c := n.NodeCommand()
	c.Dir, c.SysProcAttr = "/", s.command(serviceUser, "").SysProcAttr
	n.Launch(c)
	n.AwaitAnswer()
	s.run(0, "mine generate 3")
	s.run(0, "send --yes "+s.run(0, "wallet address")+" 1")
	s.run(0, "wallet history")
	err := filepath.Walk(s.dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Sys().(*syscall.Stat_t).Uid != serviceUser {
			t.Errorf("%s belongs to root", path)
		}
		return nil // the node may have removed a temporary file
	})
	if err != nil {
		t.Fatal(err)
	}
	s.run(serviceUser, "send --yes "+s.run(serviceUser, "wallet address")+" 1")
}

func TestPermissionErrorNamesOwnerOfDataDirectory(t *testing.T) {
	s := newSharedServer(t)
	const advice = "put `sudo -u '#60001'` before the command"
	for _, dir := range []string{s.dir, filepath.Join(s.dir, "hidden")} {
		for _, line := range []string{"status", "node stop"} {
			expectError(t, testproc.Try(t, s.command(administrator, line, "--data-dir", dir)), exitFailure, "permission denied", advice)
		}
	}
	private := filepath.Join(t.TempDir(), "cairn.toml")
	testfile.Write(t, private, "")
	r := testproc.Try(t, s.command(administrator, "status --data-dir", s.dir, "--config", private))
	if !strings.Contains(r.Err, "permission denied") || strings.Contains(r.Err, "sudo") {
		t.Errorf("the error for a file outside the data directory is: %s", r.Err)
	}
}

func TestStopDoesNotOverlookNodeInReadableFolderOfAnotherUser(t *testing.T) {
	s := newSharedServer(t)
	s.run(serviceUser, "node start "+strings.Join(onRegtest, " "))
	defer s.run(serviceUser, "node stop")
	testproc.Output(t, exec.Command("chmod", "-R", "go+X", s.dir))
	testproc.Output(t, exec.Command("chmod", "go+r", filepath.Join(s.dir, datadir.Network), filepath.Join(s.dir, datadir.LastStart)))
	expectError(t, testproc.Try(t, s.command(administrator, "node stop --data-dir", s.dir)), exitFailure, "sudo -u '#60001'")
}
