package load_test

import (
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

// A peer is a node, with this package's methods that load and measure it.
type peer struct{ *testproc.Node }

func newPeer(t testing.TB, dir, network string, flags ...string) *peer {
	t.Helper()
	return &peer{testpeer.New(t, dir, network, flags...)}
}

// converge waits until the nodes follow one chain.
func converge(peers ...*peer) {
	var nodes []*testproc.Node
	for _, p := range peers {
		nodes = append(nodes, p.Node)
	}
	testpeer.Converge(nodes...)
}
