//go:build unix

package cli_test

import (
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestNodeKeepsAcknowledgedDataAfterKill(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	for round := 1; round <= 3; round++ {
		n := u.node(u.path("one"))
		n.mine(5)
		tip := n.tip()
		n.process.Stop(os.Kill)
		n = u.node(n.dir)
		if again := n.tip(); again != tip {
			t.Errorf("round %d: the tip was %s, after kill -9 it is %s", round, tip, again)
		}
		if height := n.height(); height != 5*round {
			t.Errorf("round %d: height %d", round, height)
		}
		n.process.Signal(syscall.SIGTERM)
		expectExit(t, n.process, 0)
	}
}

func TestNodesConvergeAfterConnecting(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	a, b := u.node(u.path("a")), u.node(u.path("b"), "--rpc", "0.0.0.0:0")
	u.until("a link shows that browsers can open, unlike 0.0.0.0", func() bool {
		text := b.process.Log.String()
		return strings.Contains(text, "page     http://127.0.0.1:") || strings.Contains(text, "page     http://[::1]:")
	})
	a.mine(12)
	b.mine(15)
	best := b.tip()
	b.run("peers", "add", a.address())
	u.until("both follow the heavier branch", func() bool { return a.tip() == best })
}
