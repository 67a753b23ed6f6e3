package testproc

import (
	"net"
	"strconv"
	"testing"
)

func canReserve(port int) bool {
	r := Reservation{Port: port}
	defer r.Release()
	return r.acquire(1)
}

func TestNetworkPortReservesPortsOfFurtherNodes(t *testing.T) {
	first := NetworkPort(t)
	for node := range networkNodes {
		port := first + node*portStep
		if canReserve(port) {
			t.Errorf("another test can reserve port %d", port)
		}
		l, err := net.Listen("tcp", loopback(port))
		if err != nil {
			t.Fatal(err)
		}
		_ = l.Close()
	}
}

func TestNodeKeepsItsPortWhileStopped(t *testing.T) {
	port, err := strconv.Atoi(NewNode(t, "cairn", t.TempDir()).Port)
	if err != nil {
		t.Fatal(err)
	}
	if port < firstPort || port >= firstPort+portCount || canReserve(port) {
		t.Errorf("port %d is not reserved", port)
	}
}
