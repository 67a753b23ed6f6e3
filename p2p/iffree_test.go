package p2p

import (
	"strings"
	"testing"
)

// An optional address that is in use is logged, and the node starts without it.
func TestOptionalListenAddressInUseIsLoggedAndSkipped(t *testing.T) {
	_, taken := listenTCP(t)
	cfg := dev()
	cfg.IfFree = []string{taken.String(), loopback}
	log := captureLog(&cfg)
	a := startPeer(t, cfg)
	if n := len(a.Addrs()); n != 2 {
		t.Errorf("it listens on %v", a.Addrs())
	}
	a.Close()
	if said := log.String(); strings.Count(said, "level=WARN") != 1 || !strings.Contains(said, taken.String()) {
		t.Errorf("the log says %q", said)
	}
}
