package noderun

import (
	"fmt"
	"net"
	"runtime"
	"slices"
	"syscall"
	"time"

	"cairn/internal/oserr"
)

// Port has the ports that one of a node's servers may use. It is zero if the user has chosen an address.
type Port struct {
	candidates []int // ports to try, in order; 0 stands for any free one
	Own        int   // the port that the data directory had before; 0 if it has none
	// Except on Linux, a server can listen on loopback beside another one on all addresses, and take its local clients.
	DialFirst bool
}

// NewPort returns a Port that tries the directory's own port first.
func NewPort(candidates []int, own int) Port {
	if own != 0 {
		candidates = append([]int{own}, slices.DeleteFunc(candidates, func(port int) bool { return port == own })...)
	}
	return Port{candidates: candidates, Own: own, DialFirst: runtime.GOOS != "linux"}
}

// Listen calls open with each candidate in turn, until it no longer fails because a port is in use or reserved.
func (p Port) Listen(open func(port int) error) (taken int, err error) {
	for _, port := range p.candidates {
		if p.DialFirst && port != 0 && isAnswered(port) {
			err = fmt.Errorf("listen on port %d: %w", port, syscall.EADDRINUSE)
			continue
		}
		if err = open(port); !oserr.Is(err, syscall.EADDRINUSE) && !oserr.Is(err, syscall.EACCES) {
			return port, err
		}
	}
	return 0, err
}

// isAnswered reports whether a server accepts connections at a port on loopback.
func isAnswered(port int) bool {
	c, err := net.DialTimeout("tcp", fmt.Sprint("127.0.0.1:", port), time.Second)
	return err == nil && c.Close() == nil
}

// HasMoved reports whether a server on the given candidate could not get the data directory's own port.
func (p Port) HasMoved(taken int) bool { return p.Own != 0 && taken != p.Own }

// toRemember returns the port that the next start tries first, given the recorded one. A node that had to move keeps
// its own port, because other nodes and programs still look for it there.
func (p Port) toRemember(taken int, recorded uint16) uint16 {
	if len(p.candidates) == 0 || p.Own != 0 {
		return recorded
	}
	return uint16(taken)
}
