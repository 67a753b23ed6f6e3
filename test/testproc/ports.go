package testproc

import (
	"math/rand/v2"
	"net"
	"runtime"
	"strconv"
	"syscall"
	"testing"
)

// Tests reserve ports from a range below those of labs, and below those that operating systems assign. An assigned port
// is unsafe for a restart, because any other socket can get it in between.
//
// A reservation listens on the port that is portCount lower, so that tests in other processes respect it.
const firstPort, portCount = 6000, 4000

// Further nodes on a computer listen on their network's port plus portStep, plus twice portStep, and so on.
const portStep = 10

// networkNodes is the number of nodes for which NetworkPort reserves ports.
const networkNodes = 10

// FreePort reserves a free loopback port until the test ends.
func FreePort(t testing.TB) string {
	t.Helper()
	r := Reserve(t, 1)
	t.Cleanup(r.Release)
	return strconv.Itoa(r.Port)
}

// NetworkPort is like FreePort for a port in a network file. It also reserves the ports of further nodes.
func NetworkPort(t testing.TB) int {
	t.Helper()
	r := Reserve(t, networkNodes)
	t.Cleanup(r.Release)
	return r.Port
}

// A Reservation keeps other tests away from ports, until it is released or garbage collected.
type Reservation struct {
	Port  int // the lowest
	locks []net.Listener
}

// Reserve reserves free loopback ports that are portStep apart.
func Reserve(t testing.TB, count int) Reservation {
	t.Helper()
	for _, i := range rand.Perm(portCount - (count-1)*portStep) {
		r := Reservation{Port: firstPort + i}
		if r.acquire(count) {
			return r
		}
		r.Release()
	}
	t.Fatalf("too few ports from %d to %d are free", firstPort, firstPort+portCount-1)
	return Reservation{}
}

func (r *Reservation) acquire(count int) bool {
	for step := range count {
		port := r.Port + step*portStep
		lock, err := net.Listen("tcp", loopback(port-portCount))
		if err != nil {
			return false
		}
		r.locks = append(r.locks, lock)
		if !isFree(loopback(port)) {
			return false
		}
	}
	return true
}

// Release lets other tests reserve the ports.
func (r *Reservation) Release() {
	for _, lock := range r.locks {
		_ = lock.Close()
	}
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// isFree reports whether a node can listen on an address with TCP and, where the system has it, with UDP.
func isFree(address string) bool {
	// A process that another test forks now would keep these sockets open until its exec. On macOS, package net takes
	// this lock itself, so holding it could deadlock.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return false
	}
	defer tcp.Close()
	return canListenUDP(address) || !canListenUDP(loopback(0))
}

func canListenUDP(address string) bool {
	udp, err := net.ListenPacket("udp", address)
	return err == nil && udp.Close() == nil
}
