package p2p

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/node"
	"cairn/test/testproc"
)

// childKey names the key file of a child process of this test binary, and childListen the address where
// it listens.
const (
	childKey    = "CAIRN_P2P_TEST_KEY"
	childListen = "CAIRN_P2P_TEST_LISTEN"
)

// TestHelperProcess is not a test but the child process of the one below: it listens until its input ends or it
// is killed.
func TestHelperProcess(t *testing.T) {
	if os.Getenv(childKey) == "" {
		t.Skip("only a child process runs this")
	}
	key, err := LoadKey(os.Getenv(childKey))
	if err != nil {
		t.Fatal(err)
	}
	cfg := dev()
	cfg.Key, cfg.Listen = key, []string{os.Getenv(childListen)}
	fmt.Println("at", startPeer(t, cfg).Addrs()[0])
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// rerun returns a command that runs one test of this binary with additional environment variables.
func rerun(t *testing.T, test string, env ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, "-test.run=^"+test+"$", "-test.v")
	cmd.Env = append(os.Environ(), env...)
	return cmd
}

// spawn starts the child, and returns its address and a function that kills it.
func spawn(t *testing.T, keyFile, listen string) (addr string, kill func()) {
	t.Helper()
	cmd := rerun(t, "TestHelperProcess", childKey+"="+keyFile, childListen+"="+listen)
	if _, err := cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	child := testproc.Background(t, cmd)
	child.AwaitOutput("/p2p/")
	addr = regexp.MustCompile(`(?m)^at (.*)`).FindStringSubmatch(child.Log.String())[1]
	return addr, func() { child.Stop(os.Kill) }
}

// A killed process does not close its connections. The node still reconnects to its successor.
func TestNodeReconnectsAfterPeerProcessIsKilled(t *testing.T) {
	for name, listen := range transports {
		t.Run(name, func(t *testing.T) {
			if listen == loopback {
				listen = freePort(t)
			}
			keyFile := filepath.Join(t.TempDir(), "host.key")
			addr, kill := spawn(t, keyFile, listen)
			cfg := eager()
			cfg.Peers = []string{addr}
			a := startPeer(t, cfg)
			info, err := peer.AddrInfoFromString(addr)
			if err != nil {
				t.Fatal(err)
			}
			expect(t, a.joined, node.Peer(info.ID))
			kill()
			where, _, _ := strings.Cut(addr, "/p2p/")
			spawn(t, keyFile, where)
			expect(t, a.left, node.Peer(info.ID))
			expect(t, a.joined, node.Peer(info.ID))
		})
	}
}
