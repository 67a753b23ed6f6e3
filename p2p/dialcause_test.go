package p2p

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"

	ma "github.com/multiformats/go-multiaddr"
)

func TestDialErrorIsMappedToLikelyCause(t *testing.T) {
	own := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("192.168.1.0/24"), netip.MustParsePrefix("fe80::/64")}
	for _, c := range []struct {
		ip   string
		err  error
		want string
	}{
		{"192.168.1.7", syscall.ECONNREFUSED, "the port is wrong"},
		{"192.168.1.7", os.ErrDeadlineExceeded, "its firewall blocks the port"},
		{"192.168.1.7", syscall.EHOSTUNREACH, "its firewall blocks the port"},
		{"192.168.2.7", syscall.ENETUNREACH, "on another network (192.168.1.0/24)"},
		{"192.168.2.7", syscall.ECONNREFUSED, "the node has stopped"},
		{"192.0.2.7", os.ErrDeadlineExceeded, "its firewall blocks the port"},
	} {
		if got := dialCause(netip.MustParseAddr(c.ip), own, c.err); !strings.Contains(got, c.want) {
			t.Errorf("%s, %v: %s", c.ip, c.err, got)
		}
	}
}

// Only the failure of a dial says something about the way to the other computer.
func TestOnlyDialErrorsGetConnectivityExplanation(t *testing.T) {
	addr := ma.StringCast("/ip4/127.0.0.1/tcp/1")
	if err := explainDial(addr, errStranger); !errors.Is(err, ErrUnreached) || !errors.Is(err, errStranger) || LikelyCause(err) != "" {
		t.Errorf("%v", err)
	}
	if LikelyCause(nil) != "" || LikelyCause(errStranger) != "" {
		t.Error("a cause was named for another error")
	}
}

func TestFetchPeerIDTellsAnotherProtocolFromAClosedConnection(t *testing.T) {
	for want, closes := range map[string]bool{causeNoPeer: false, "": true} {
		server := httptest.NewUnstartedServer(http.NotFoundHandler())
		if closes {
			server.Config.ConnState = func(c net.Conn, _ http.ConnState) { _ = c.Close() }
		}
		server.Start()
		addr := ma.StringCast(multiaddrOf(server.Listener.Addr().String()))
		_, err := fetchPeerID(t.Context(), addr)
		server.Close()
		if got := LikelyCause(explainDial(addr, err)); err == nil || got != want {
			t.Errorf("error %v has the cause %q, want %q", err, got, want)
		}
	}
}

func TestExplainDialNamesAnUnknownHost(t *testing.T) {
	err := &net.OpError{Op: "dial", Err: &net.DNSError{Name: "typo.invalid", IsNotFound: true}}
	if got := LikelyCause(explainDial(ma.StringCast("/dns/typo.invalid/tcp/1"), err)); got != causeNoHost {
		t.Errorf("the cause is %q", got)
	}
}
