package rpc

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// hosts checks the Host header of requests. This prevents DNS rebinding, in which a web page makes the browser call
// this server under the page's own domain name.
type hosts struct {
	name string // host name or address that the server listens on
	any  bool   // whether the server listens on all addresses; then any IP address is accepted, but no host name except localhost
}

func newHosts(listen string) hosts {
	name, _, _ := net.SplitHostPort(listen)
	ip, err := netip.ParseAddr(name)
	return hosts{name: name, any: name == "" || err == nil && ip.IsUnspecified()}
}

// allowsHostHeader reports whether a Host header is accepted. It ignores the port, which may be different if the caller
// uses a tunnel.
func (h hosts) allowsHostHeader(header string) bool {
	name := header
	if n, _, err := net.SplitHostPort(header); err == nil {
		name = n
	}
	name = strings.TrimSuffix(strings.TrimPrefix(name, "["), "]")
	ip, err := netip.ParseAddr(name)
	if err == nil {
		return ip.IsLoopback() || h.any || name == h.name
	}
	return strings.EqualFold(name, "localhost") || name != "" && strings.EqualFold(name, h.name)
}

// rejectCrossSite rejects requests that a browser sends on behalf of other web sites.
func (h hosts) rejectCrossSite(next http.Handler) http.Handler {
	origin := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !h.allowsHostHeader(r.Host) {
			refuse(w, http.StatusForbidden,
				"The Host header must be the node's own address: call localhost or 127.0.0.1, or let the node listen on the host name that you use.")
			return
		}
		if err := origin.Check(r); err != nil {
			refuse(w, http.StatusForbidden, "Requests from web pages of another origin are rejected: use a program, or the node's own page.")
			return
		}
		next.ServeHTTP(w, r)
	})
}

// refuse responds with an error without reading the request's body, and closes the connection.
func refuse(w http.ResponseWriter, status int, why string) {
	w.Header().Set("Connection", "close")
	http.Error(w, why, status)
}
