package p2p

import (
	"bytes"
	"log/slog"
	"net"
	"strings"
	"testing"
)

// An optional address that is in use is logged, and the node starts without it.
func TestOptionalListenAddressInUseIsLoggedAndSkipped(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, port, err := net.SplitHostPort(taken.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	cfg := dev()
	cfg.IfFree = []string{"/ip4/127.0.0.1/tcp/" + port, loopback}
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	a := startPeer(t, cfg)
	if n := len(a.Addrs()); n != 2 {
		t.Errorf("it listens on %v", a.Addrs())
	}
	a.Close()
	if said := log.String(); strings.Count(said, "level=WARN") != 1 || !strings.Contains(said, port) {
		t.Errorf("the log says %q", said)
	}
}
