package cli_test

import (
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testproc"
)

// A homeLine is a user's two nodes, and a friend's node that hears ben only through home:
//
//	ben ── home ── friend
type homeLine struct {
	*typist
	friend *node
}

func newHomeLine(u *user) homeLine {
	l := homeLine{typist: newTypist(u, chain.Regtest())}
	l.enter("cairn node start --discover none")
	l.enter("cairn node start ben --peer home --discover none")
	l.friend = newUser(u.TB).node(u.TempDir(), "--peer", l.port, "--discover", "none")
	l.until("the friend has home's report on ben", func() bool { return l.opinionOf("ben") != nil })
	l.generate(1, "ben")
	l.until("gossip carries ben's claims to the friend", func() bool { return l.opinionOf("ben").Height == 1 })
	return l
}

// opinionOf returns what the friend knows about a node, or nil if that node plays no part in her verdicts.
func (l homeLine) opinionOf(name string) *rpc.Opinion {
	peers := testproc.Ask[rpc.ConvergenceInfo](l.friend, "getconvergence", l.friend.tip()).Peers
	for _, o := range peers {
		if strings.HasSuffix(o.Agent, "("+name+")") {
			return &o
		}
	}
	return nil
}

func TestNodeStopLetsHomeRelayGoodbyes(t *testing.T) {
	t.Parallel()
	l := newHomeLine(newUser(t))
	if got, want := l.enter("cairn node stop --all"), "home has stopped\nben has stopped\n"; got != want {
		t.Errorf("the output is %q, want %q", got, want)
	}
	l.until("the friend forgets both", func() bool { return l.opinionOf("ben") == nil && l.opinionOf("home") == nil })
}

// The command gives up on ben after over a minute, and then fails. So its success shows that home has not waited for
// that.
func TestNodeStopEndsHomeWhileAnotherNodeHangs(t *testing.T) {
	l := newHomeLine(newSlowUser(t, "waits for a suspended node"))
	nodes := l.listed()
	l.must(syscall.Kill(nodes["ben"].PID, syscall.SIGSTOP))
	resume := func() { _ = syscall.Kill(nodes["ben"].PID, syscall.SIGCONT) } // fails once ben has ended
	defer resume()

	stop := testproc.Background(t, l.shell("cairn node stop --all"))
	stop.Until("home has ended", func() bool { return hasEnded(nodes["home"].PID) })
	resume()
	expectExit(t, stop, exitOK, "home has stopped\nben has stopped\n")
}
