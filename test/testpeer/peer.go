// Package testpeer contains what the crash and load tests share: real nodes that can be restarted, payments that must
// not be lost, an independent replay of a node's chain, and report files.
package testpeer

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testproc"
)

// New prepares a node without starting it. Its ports and its log outlive its processes.
func New(t testing.TB, dir, network string, flags ...string) *testproc.Node {
	t.Helper()
	n := testproc.NewNode(t, cairntest.Program(t), dir, flags...)
	n.Network = "--network=" + network
	n.LogFile = dir + ".log" // outside the data directory, which contains only the node's own files
	n.ReserveRPC()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			log, _ := os.ReadFile(n.LogFile) // the node may not have started
			t.Logf("log of %v:\n%s", n, Tail(string(log)))
		}
	})
	return n
}

// Converge waits until the nodes follow one chain.
func Converge(peers ...*testproc.Node) {
	first, looks := peers[0], 0
	first.T.Helper()
	testproc.Until(first.T, "the nodes follow one chain", func() bool {
		if looks++; looks%40 == 0 { // a new block breaks a tie between two branches
			testproc.Ask[any](first, "generate", 1)
		}
		tip := testproc.Ask[string](first, "getbestblockhash")
		return !slices.ContainsFunc(peers, func(p *testproc.Node) bool { return testproc.Ask[string](p, "getbestblockhash") != tip })
	})
}

// Refused reports whether the node answered with an error.
func Refused(err error) bool {
	_, ok := errors.AsType[*testproc.RPCError](err)
	return ok
}

// Tail returns the end of a log.
func Tail(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	return strings.Join(lines[max(0, len(lines)-25):], "\n")
}
