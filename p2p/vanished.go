package p2p

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	"github.com/multiformats/go-multistream"

	"cairn/internal/oserr"
	"cairn/node"
)

// VanishWatcher is an optional interface of a Handler. Vanished is called instead of Left if the peer may still be
// running where we cannot reach it: its last connection timed out or broke, it had stopped answering pings, or
// SetActive closed the connection. Left is then called only for a peer that closed its connection, or that we dropped,
// banned or evicted.
type VanishWatcher interface {
	Vanished(p node.Peer)
}

// maxSilence is the time without an answered ping after which a peer is silent: it has missed a ping.
const maxSilence = 2 * pingEvery * time.Second

// vanished reports whether the peer has vanished, given the error that ended its last connection.
//
// A silent peer has vanished even if the connection looks closed. If the peer gave up on us during a partition, its
// system answers our first packet afterwards with a TCP reset, and libp2p also ends every orderly close with a reset.
func (m *connectedPeer) vanished(cause error) bool {
	switch {
	case m.unwanted:
		return false
	case time.Since(m.answered.Round(0)) > maxSilence: // use the wall clock, because the monotonic clock stops while the computer sleeps
		return true
	}
	return m.hasSlot && !closedByPeer(cause) // an evicted peer has no slot
}

// closeCause returns the error that ended a closed connection. libp2p does not pass it to its subscribers, but yamux
// and QUIC both return it from every later attempt to open a stream.
func closeCause(ctx context.Context, c network.Conn) error {
	s, err := c.NewStream(ctx)
	if err == nil {
		_ = s.Reset()
	}
	return err
}

// closedByPeer reports whether err means that the peer, or its operating system, closed the connection. It tests for
// the known forms of a close, because a lost link does not always cause a timeout: QUIC gives up as soon as there is
// no route to the peer.
func closedByPeer(err error) bool {
	if closed, ok := errors.AsType[*network.ConnError](err); ok {
		return closed.Remote
	}
	closes := []error{io.EOF, io.ErrUnexpectedEOF, syscall.EPIPE}
	return oserr.Is(err, syscall.ECONNRESET) || slices.ContainsFunc(closes, func(e error) bool { return errors.Is(err, e) })
}

func (n *Network) notifyVanished(p node.Peer) {
	if w, ok := n.handler.(VanishWatcher); ok {
		w.Vanished(p)
		return
	}
	n.handler.Left(p)
}

// pingPeers pings every peer. The answers show which peers are silent, and libp2p averages their latency.
func (n *Network) pingPeers() {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.Pace.First)
	defer cancel()
	sent := time.Now()
	var all sync.WaitGroup
	for p := range n.connected.joined() {
		all.Go(func() {
			one, done := context.WithCancel(network.WithNoDial(ctx, "ping"))
			defer done()
			got, ok := <-ping.Ping(one, n.host, p)
			if ok && (got.Error == nil || errors.Is(got.Error, multistream.ErrNotSupported[protocol.ID]{})) { // a refusal is also an answer
				n.connected.change(p, func(m *connectedPeer) { m.answered = sent })
			}
		})
	}
	all.Wait()
}

// unwant records that we are about to disconnect p because we or our user do not want it as a peer.
func (r *connectedPeers) unwant(p peer.ID) {
	r.change(p, func(m *connectedPeer) { m.unwanted = true })
}

// change calls f with the entry of p, if p is connected.
func (r *connectedPeers) change(p peer.ID, f func(*connectedPeer)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if m := r.peers[p]; m != nil {
		f(m)
	}
}
