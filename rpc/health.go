package rpc

import (
	"net/http"
)

// health is the response to a request for /healthz. Warnings may contain file names and peers, so only callers with a
// password receive them.
type health struct {
	Status   string   `json:"status"`             // "ok", or "refuses" if the node accepts neither blocks nor payments
	Warnings []string `json:"warnings,omitempty"` // the same warnings as in the result of getstatus
}

// serveHealth handles requests for /healthz. The status is 200 if the node accepts blocks and payments. If the disk is
// full or has failed, the node accepts neither, and the status is 503.
func (s *Server) serveHealth(w http.ResponseWriter, r *http.Request) {
	answer, status := health{Status: "ok"}, http.StatusOK
	b, _, release := s.leaseBackend(r.Context())
	if b.Control.Refuses() != nil {
		answer.Status, status = "refuses", http.StatusServiceUnavailable
	}
	if s.hasPassword(r) {
		c := call{Backend: b, ctx: withAuthorization(r.Context())}
		answer.Warnings = c.warnings()
	}
	release()
	w.Header().Set("Cache-Control", "no-store")
	writeResponse(w, status, "application/json", line(marshal(answer)))
}
