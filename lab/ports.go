package lab

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"syscall"

	"cairn/internal/oserr"
)

// The nodes' ports are between these two numbers, below the ranges from which operating systems assign ephemeral
// ports. An ephemeral port that is free now could be taken by another connection before a node listens on it.
const lowestPort, highestPort = 10_000, 32_000

// A portReservation keeps other labs from choosing the ports of a node that has stopped, or has not started yet. It
// holds each port for UDP: labs choose only ports that are free for both protocols, but their nodes use only TCP.
type portReservation struct {
	ports   []int
	sockets []net.PacketConn
}

// reservePorts reserves n different loopback ports.
func reservePorts(n int) (portReservation, error) {
	var r portReservation
	for tries := 0; len(r.ports) < n; tries++ {
		if tries > 100*n {
			r.release()
			return portReservation{}, fmt.Errorf("found only %d of %d free ports", len(r.ports), n)
		}
		r.tryPort(lowestPort + rand.IntN(highestPort-lowestPort))
	}
	return r, nil
}

// tryPort adds a port if it is free. It tries UDP first, so that it never listens on the TCP port of another lab.
func (r *portReservation) tryPort(port int) {
	if slices.Contains(r.ports, port) {
		return
	}
	addr := fmt.Sprintf("127.0.0.1:%d", port)
	udp, err := net.ListenPacket("udp", addr)
	if oserr.Is(err, syscall.EADDRINUSE) || oserr.Is(err, syscall.EACCES) {
		return
	}
	hasUDP := err == nil // some systems, such as Wine 8, cannot open Go's UDP sockets at all
	if !isFreeForTCP(addr) {
		if hasUDP {
			_ = udp.Close()
		}
		return
	}
	r.ports = append(r.ports, port)
	if hasUDP {
		r.sockets = append(r.sockets, udp)
	}
}

// release lets other labs choose the ports.
func (r *portReservation) release() {
	for _, s := range r.sockets {
		_ = s.Close()
	}
}

func isFreeForTCP(addr string) bool {
	l, err := net.Listen("tcp", addr)
	return err == nil && l.Close() == nil
}
