package p2p

import (
	"strings"
	"testing"
	"time"

	"cairn/test/testproc"
)

// startFullPeer starts a node whose only slot is taken by a guest.
func startFullPeer(t *testing.T) (full, guest testPeer) {
	t.Helper()
	cfg := eager()
	cfg.MaxPeers = 1
	cfg.Pace.Grace = time.Hour
	full, guest = startPeer(t, cfg), startPeer(t, eager())
	link(t, guest, full)
	return full, guest
}

func TestRefusedPeerLearnsThatNodeIsFull(t *testing.T) {
	full, guest := startFullPeer(t)
	_, _, err := FetchNetwork(t.Context(), full.addrWithoutID())
	mustFail(t, err, "full", "--max-peers")

	late := startPeer(t, eager())
	addPersistent(t, late, full.addrWithoutID())
	isTold := func() bool { return strings.Contains(late.PersistentPeers()[0].Unreached, "is full") }
	testproc.Until(t, "the peer knows the reason", isTold)
	expectNone(t, full.joined)

	full.SetActive(false)
	testproc.Until(t, "the reason is withdrawn", func() bool { return !isTold() })

	guest.Close()
	full.SetActive(true)
	expect(t, full.joined, late.ID())
}
