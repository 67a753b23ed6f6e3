package p2p

import (
	"errors"
	"testing"

	"cairn/node"
)

// Another implementation may speak only the sync protocol.
func TestReportsAndOffersAreOptionalProtocols(t *testing.T) {
	a, h := startPeer(t, dev()), bare(t)
	h.SetStreamHandler(a.protocol, say(nil, true))
	dialHost(t, a, h)
	other := node.Peer(h.ID())
	expect(t, a.joined, other)
	if raw, err := a.FetchReports(t.Context(), other); raw != nil || err != nil {
		t.Errorf("the peer's reports are %x, %v", raw, err)
	}
	if err := a.SendOffers(t.Context(), other, []byte("offer")); !errors.Is(err, ErrNotSupported) {
		t.Errorf("sending offers returned %v", err)
	}
	if err := a.PublishReport([]byte("report")); err != nil {
		t.Error(err)
	}
	if len(a.Peers()) != 1 || a.misbehaviour.faultScore(h.ID()) != 0 {
		t.Error("the peer is dropped or blamed")
	}
}
