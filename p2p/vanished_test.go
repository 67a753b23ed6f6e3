package p2p

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"cairn/node"
)

func TestPeerIsReportedLostDependingOnCloseCauseAndSilence(t *testing.T) {
	now, earlier := time.Now(), time.Now().Add(-2*maxSilence)
	reset := &net.OpError{Op: "read", Err: os.NewSyscallError("read", syscall.ECONNRESET)}
	for name, c := range map[string]struct {
		peer  connectedPeer
		cause error
		want  bool
	}{
		"end of file":         {connectedPeer{hasSlot: true, answered: now}, io.EOF, false},
		"reset":               {connectedPeer{hasSlot: true, answered: now}, reset, false},
		"reset after silence": {connectedPeer{hasSlot: true, answered: earlier}, reset, true},
		"timeout":             {connectedPeer{hasSlot: true, answered: now}, os.ErrDeadlineExceeded, true},
		"no route":            {connectedPeer{hasSlot: true, answered: now}, syscall.ENETUNREACH, true},
		"evicted":             {connectedPeer{answered: now}, &network.ConnError{}, false},
		"evicted when silent": {connectedPeer{answered: earlier}, &network.ConnError{}, true},
		"dropped when silent": {connectedPeer{hasSlot: true, answered: earlier, unwanted: true}, &network.ConnError{}, false},
	} {
		if got := c.peer.vanished(c.cause); got != c.want {
			t.Errorf("%s: vanished is %v", name, got)
		}
	}
}

// departures is a Handler that reports for each disconnected peer whether it has vanished.
type departures struct {
	*testHandler
	vanished chan bool
}

func (d departures) Left(node.Peer)     { d.vanished <- false }
func (d departures) Vanished(node.Peer) { d.vanished <- true }

// watchDeparture connects a new network to the peer at addr, and returns the network's Handler.
func watchDeparture(t *testing.T, addr string) departures {
	t.Helper()
	cfg, d := dev(), departures{newTestHandler(), make(chan bool, 1)}
	cfg.Key = newKey(t)
	n, err := New(t.Context(), cfg, d)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	if err := n.Connect(t.Context(), addr); err != nil {
		t.Fatal(err)
	}
	next(t, d.joined)
	return d
}

func TestPeerThatClosesCleanlyIsNotReportedLost(t *testing.T) {
	for name, listen := range map[string]string{"tcp": loopback, "quic": "/ip4/127.0.0.1/udp/0/quic-v1"} {
		t.Run(name, func(t *testing.T) {
			cfg := dev()
			cfg.Listen = []string{listen}
			other := startPeer(t, cfg)
			d := watchDeparture(t, other.Addrs()[0])
			other.Close()
			expect(t, d.vanished, false)
		})
	}
}

// The operating system closes the TCP connections of a killed process.
func TestKilledTCPPeerIsNotReportedLost(t *testing.T) {
	addr, kill := spawn(t, filepath.Join(t.TempDir(), "host.key"), loopback)
	d := watchDeparture(t, addr)
	kill()
	expect(t, d.vanished, false)
}
