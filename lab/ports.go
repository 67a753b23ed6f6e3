package lab

import (
	"fmt"
	"math/rand/v2"
	"net"
	"syscall"

	"cairn/internal/oserr"
)

// The nodes' ports are between these two numbers, below the ranges from which operating systems assign ephemeral
// ports. An ephemeral port that is free now could be taken by another connection before a node listens on it.
const lowestPort, highestPort = 10_000, 32_000

// FreePorts returns n different loopback ports that are free for both TCP and UDP. Another process can still take one
// of them before a node listens on it; the node then reports the conflict.
func FreePorts(n int) ([]int, error) {
	var ports []int
	for tries := 0; len(ports) < n; tries++ {
		if tries > 100*n {
			return nil, fmt.Errorf("found only %d of %d free ports", len(ports), n)
		}
		port := lowestPort + rand.IntN(highestPort-lowestPort)
		addr := fmt.Sprintf("127.0.0.1:%d", port)
		l, err := net.Listen("tcp", addr)
		if err != nil {
			continue
		}
		defer l.Close()
		if !takenForUDP(addr) {
			ports = append(ports, port)
		}
	}
	return ports, nil
}

// takenForUDP reports whether a UDP address is in use or reserved. Other errors do not count, because some systems,
// such as Wine 8, cannot open Go's UDP sockets at all, and a lab's nodes need only TCP.
func takenForUDP(addr string) bool {
	u, err := net.ListenPacket("udp", addr)
	if err == nil {
		_ = u.Close()
	}
	return oserr.Is(err, syscall.EADDRINUSE) || oserr.Is(err, syscall.EACCES)
}
