package rpc

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// hosts checks the Host header of requests. This prevents DNS rebinding, in which a web page makes the browser call
// this server under the page's own domain name.
type hosts struct {
	names []string // host names and addresses that the operator has chosen
	any   bool     // whether the server listens on all addresses; then any IP address is accepted
}

// newHosts accepts the host on which a server listens, and further ones.
func newHosts(listen string, further ...string) hosts {
	name, _, _ := net.SplitHostPort(listen)
	ip, err := netip.ParseAddr(name)
	return hosts{names: append([]string{name, "localhost"}, further...), any: name == "" || err == nil && ip.IsUnspecified()}
}

// allowsHostHeader reports whether a Host header is accepted. It ignores the port, which may be different if the caller
// uses a tunnel.
func (h hosts) allowsHostHeader(header string) bool {
	name := hostOf(header)
	if ip, err := netip.ParseAddr(name); err == nil && (ip.IsLoopback() || h.any) {
		return true
	}
	return name != "" && slices.ContainsFunc(h.names, func(allowed string) bool { return strings.EqualFold(name, hostOf(allowed)) })
}

// hostOf removes the port from an address, if it has one.
func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return strings.TrimSuffix(strings.TrimPrefix(address, "["), "]")
}

// rejectCrossSite rejects requests that a browser sends on behalf of other web sites.
func (h hosts) rejectCrossSite(next http.Handler) http.Handler {
	origin := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !h.allowsHostHeader(r.Host) {
			refuse(w, http.StatusForbidden,
				"The Host header must be the node's own address: call localhost or 127.0.0.1, or start the node with --rpc-host NAME.")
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
	writeError(w, status, why)
}
