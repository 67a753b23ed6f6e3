package p2p

import (
	"context"
	"errors"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// A node without a free slot completes the handshake, and then closes the connection with an error code, so that the
// peer can tell its user. The code may get lost, because some systems discard unread data when a connection is reset.

// noFreeSlot is that error code. libp2p leaves the codes below 0x1000 to applications.
const noFreeSlot network.ConnErrorCode = 1

// refusalCode returns the error code for a connection that admitConn has refused.
func refusalCode(refused error) network.ConnErrorCode {
	if errors.Is(refused, ErrFull) {
		return noFreeSlot
	}
	return network.ConnGated
}

// isRefusalByFullPeer reports whether err means that the peer has closed the connection for lack of a slot.
func isRefusalByFullPeer(err error) bool {
	return errors.Is(err, &network.ConnError{Remote: true, ErrorCode: noFreeSlot})
}

// closeReason returns why a connection has closed. libp2p reveals that only in the error of a further operation.
func closeReason(closed network.Conn) error {
	s, err := closed.NewStream(context.Background())
	if err == nil {
		return s.Reset()
	}
	return err
}

// recordClosedConn records whether a persistent peer has refused a connection for lack of a slot. That can happen
// before the dial has returned the peer's id.
func (d *dialer) recordClosedConn(c network.Conn) {
	var refusedAt time.Time
	if isRefusalByFullPeer(closeReason(c)) {
		refusedAt = time.Now()
	}
	d.forEachTarget(func(t *target) {
		if t.id == c.RemotePeer() || t.addr.Equal(c.RemoteMultiaddr()) {
			t.fullAt = refusedAt
		}
	})
}
