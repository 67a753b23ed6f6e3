package rpc

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// The server keeps responses in memory until the callers have read them. If too many bytes are unread, it therefore
// rejects large responses. It always sends small ones, because they include the results of calls with side effects.
const (
	maxUnsent   = 256 << 20 // total size in bytes of unread responses, above which the server rejects further large responses
	smallAnswer = 128 << 10 // maximum size of a small response in bytes; the response to a full batch of sendrawtransaction is smaller
)

// quota limits the resources that a group of callers can use. Callers with a password and those without one have
// separate quotas.
type quota struct {
	working chan struct{} // contains a token for each call in progress
	unsent  atomic.Int64  // total size of the responses that callers have not read yet, in bytes
	most    int64         // maximum value of unsent up to which the server sends large responses
}

func (q *quota) setLimits(calls int, unsent int64) {
	q.working, q.most = make(chan struct{}, calls), unsent
}

// walletPath is the prefix of the paths to which clients of Bitcoin Core send the calls for a named wallet. The node
// has no wallets, and handles such requests like those to /.
const walletPath = "/wallet/"

// httpRequest contains what some methods need to know about the HTTP request that called them.
type httpRequest struct {
	header http.Header // headers of the response, to which a method can add
	server string      // value of the request's Host header
	host   string      // IP address of the caller
	long   bool        // whether the path of the request was longPath
	page   bool        // whether the caller is the web page, which has no password

	authorized bool // whether the caller has the password or the page's token; never set for public routes
}

type httpRequestKey struct{}

// httpRequestOf returns the data about the HTTP request that made a call, or an empty httpRequest if there is none.
func httpRequestOf(ctx context.Context) httpRequest {
	v, ok := ctx.Value(httpRequestKey{}).(httpRequest)
	if !ok {
		v.header = http.Header{}
	}
	return v
}

// withAuthorization returns the context for a request outside JSON-RPC whose password has been checked.
func withAuthorization(ctx context.Context) context.Context {
	return context.WithValue(ctx, httpRequestKey{}, httpRequest{header: http.Header{}, authorized: true})
}

// serveCalls handles an HTTP request that contains JSON-RPC calls. The limit on concurrent calls applies only while a
// method runs, and not while the request and response are transferred. Otherwise, slow callers could block the
// others.
func (s *Server) serveCalls(w http.ResponseWriter, r *http.Request) {
	s.active.Add(1)
	defer s.active.Add(-1)
	long := r.URL.Path == longPath && s.backend.Load().HasPayout
	if r.URL.Path != "/" && !strings.HasPrefix(r.URL.Path, walletPath) && !long {
		refuse(w, http.StatusNotFound, "Unknown path: send calls to /.")
		return
	}
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		refuse(w, http.StatusMethodNotAllowed, "JSONRPC server handles only POST requests")
		return
	}
	if !s.authorize(w, r) {
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	if err != nil {
		s.replyBodyReadError(w, err)
		return
	}
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Time{}) // without this, the deadline for reading the request would also end the call's context
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	request := httpRequest{header: w.Header(), server: r.Host, host: host, long: long, page: !s.hasPassword(r), authorized: true}
	ctx := context.WithValue(r.Context(), httpRequestKey{}, request)
	status, answer := s.executeRequestBody(ctx, body)
	s.users.writeResponseIfRoom(w, status, "application/json", answer)
}

// writeResponseIfRoom writes a response. If the response is large and too many bytes of other responses are still
// unread, it sends an error instead.
func (q *quota) writeResponseIfRoom(w http.ResponseWriter, status int, contentType string, answer []byte) {
	control := http.NewResponseController(w)
	deadline(control.SetWriteDeadline, writeTimeout)
	unsent := q.unsent.Add(int64(len(answer)))
	defer q.unsent.Add(-int64(len(answer)))
	if len(answer) > smallAnswer && unsent > max(q.most, int64(len(answer))) {
		w.Header().Set("Retry-After", "1")
		refuse(w, http.StatusServiceUnavailable, "Too many large responses are still unread: read them, or try again later.")
		return
	}
	writeResponse(w, status, contentType, answer)
}

// writeResponse writes a whole response, and states its length as Bitcoin Core does. Otherwise, net/http would send one
// above 2 kB in chunks, which some clients cannot read.
func writeResponse(w http.ResponseWriter, status int, contentType string, answer []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(answer)))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	_, _ = w.Write(answer) // an error means that the caller has disconnected
}

// writeError is like http.Error, but states the length.
func writeError(w http.ResponseWriter, status int, why string) {
	writeResponse(w, status, "text/plain; charset=utf-8", line([]byte(why)))
}

// authorize reports whether the request contains the password or a valid token for the web page. Otherwise, it
// rejects the request.
func (s *Server) authorize(w http.ResponseWriter, r *http.Request) bool {
	if s.hasPassword(r) || s.hasBrowserSession(r) {
		return true
	}
	w.Header().Set("WWW-Authenticate", challenge(r))
	refuse(w, http.StatusUnauthorized,
		"Authenticate with the user and password of --rpc-user, or with those in the file .cookie of the node's data directory.")
	return false
}

// challenge returns the value of the WWW-Authenticate header. If the web page's token has become invalid, the page's
// calls must not make the browser ask the user for the password. Otherwise, the browser would send the password with
// every call, which would give the page full access.
func challenge(r *http.Request) string {
	mode := r.Header.Get("Sec-Fetch-Mode") // only browsers set this header; "navigate" means that the user opened a link
	if r.Header.Get(pageHeader) != "" || mode != "" && mode != "navigate" {
		return pageChallenge
	}
	return `Basic realm="jsonrpc"`
}

func (s *Server) hasPassword(r *http.Request) bool {
	user, password, _ := r.BasicAuth()
	return s.credentials.match(user, password)
}

// requirePassword returns a handler that rejects unauthorized requests and passes the others to the given handler.
func (s *Server) requirePassword(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.authorize(w, r) {
			next.ServeHTTP(w, r)
		}
	})
}

// withDeadlines limits the time for reading each request and for writing its response. Deadlines apply to a
// connection, so they must be set again for each request. Handlers that need more time set their own.
func (s *Server) withDeadlines(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)
		deadline(control.SetReadDeadline, cmp.Or(s.cfg.BodyTimeout, bodyTimeout))
		deadline(control.SetWriteDeadline, writeTimeout)
		next.ServeHTTP(w, r)
	})
}

// deadline sets a deadline on a connection, by calling the given method with the time at which it expires. It ignores
// errors, because they only occur if the connection is closing.
func deadline(set func(time.Time) error, after time.Duration) {
	_ = set(time.Now().Add(after))
}

func (s *Server) replyBodyReadError(w http.ResponseWriter, err error) {
	if large := (*http.MaxBytesError)(nil); errors.As(err, &large) {
		refuse(w, http.StatusRequestEntityTooLarge, "The request is larger than 9 MiB: send several smaller ones.")
		return
	}
	refuse(w, http.StatusRequestTimeout, "The request was not received completely in time: send it again.")
}

// executeRequestBody executes the calls in a request's body. It returns the HTTP status and the body of the response.
func (s *Server) executeRequestBody(ctx context.Context, body []byte) (int, []byte) {
	failed := func(c Code, why string) (int, []byte) {
		return statusOf(false, c), line(encode(message{}, nil, Errorf(c, "%s", why)))
	}
	if !nestsAtMost(body, MaxDepth) {
		return failed(ParseError, fmt.Sprintf("Parse error: nested too deeply, at most %d are allowed", MaxDepth))
	}
	if !json.Valid(body) {
		return failed(ParseError, "Parse error")
	}
	body = bytes.TrimSpace(body)
	if body[0] == '[' {
		return s.executeBatch(ctx, body)
	}
	if body[0] != '{' {
		return failed(ParseError, "Top-level object parse error")
	}
	j := newJob(ctx, body)
	s.invokeWithinQuota(ctx, &s.users, j)
	switch {
	case j.silent:
		return http.StatusNoContent, nil
	case j.failure != nil:
		return statusOf(j.two, j.failure.Code), line(encode(j.message, nil, j.failure))
	}
	return http.StatusOK, line(encode(j.message, j.result, nil))
}

func line(b []byte) []byte { return append(b, '\n') }

// statusOf returns the HTTP status for a failed call. It is 200 for JSON-RPC 2.0, and the same as in Bitcoin Core for
// earlier versions of JSON-RPC.
func statusOf(two bool, c Code) int {
	switch {
	case two:
		return http.StatusOK
	case c == InvalidRequest:
		return http.StatusBadRequest
	case c == UnknownMethod:
		return http.StatusNotFound
	}
	return http.StatusInternalServerError
}

// executeBatch executes the calls in a batch in order. The HTTP status is 200 even if calls fail, as in Bitcoin Core.
func (s *Server) executeBatch(ctx context.Context, body []byte) (int, []byte) {
	var calls []json.RawMessage
	if err := json.Unmarshal(body, &calls); err != nil {
		return http.StatusInternalServerError, line(encode(message{}, nil, Errorf(ParseError, "Parse error")))
	}
	if len(calls) > MaxBatch {
		e := Errorf(InvalidRequest, "%d calls in one request, at most %d are allowed: send several requests", len(calls), MaxBatch)
		return http.StatusBadRequest, line(encode(message{}, nil, e))
	}
	jobs := make([]*job, len(calls))
	for i, raw := range calls {
		jobs[i] = newJob(ctx, raw)
	}
	out := []byte{'['}
	for len(jobs) > 0 {
		n := groupLength(jobs)
		out, jobs = s.runGroupAndAppend(ctx, out, jobs[:n]), jobs[n:]
	}
	if len(calls) > 0 && len(out) == 1 {
		return http.StatusNoContent, nil
	}
	return http.StatusOK, line(append(out, ']'))
}

// maxGroup is the maximum number of calls in a batch that run together. A group counts as one concurrent call, so a
// longer one would make other callers wait longer.
const maxGroup = 128

// groupLength returns how many of the first calls in a batch run together.
func groupLength(jobs []*job) int {
	first, n := jobs[0].known, 1
	for first != nil && first.grouped && n < min(len(jobs), maxGroup) && jobs[n].known == first {
		n++
	}
	return n
}

// runGroupAndAppend executes a group of calls, and appends their responses to those of the batch. If these already have
// more than maxReply bytes, it rejects the calls to save memory.
func (s *Server) runGroupAndAppend(ctx context.Context, out []byte, group []*job) []byte {
	if len(out) > maxReply {
		failAll(group, Errorf(Misc, "the batch's responses exceed %d bytes: send smaller batches", maxReply))
	} else {
		s.invokeWithinQuota(ctx, &s.users, group...)
	}
	for _, j := range group {
		if !j.silent {
			if len(out) > 1 {
				out = append(out, ',')
			}
			out = append(out, encode(j.message, j.result, j.failure)...)
		}
		j.result = nil // it may be large
	}
	return out
}

// job is a decoded call and its outcome.
type job struct {
	message
	known   *method // nil if the call is refused; failure then says why
	result  json.RawMessage
	failure *Error
}

// newJob decodes a call, and looks up its method.
func newJob(ctx context.Context, raw json.RawMessage) *job {
	m, err := parse(raw)
	j := &job{message: m}
	switch known := byName[m.method]; {
	case err != nil:
		j.failure = asError(err)
	case known == nil:
		j.failure = Errorf(UnknownMethod, "Method not found%s", hint(m.method))
	case httpRequestOf(ctx).page && !pageCalls[m.method]:
		j.failure = Errorf(Misc, "the web page must not call %s: use `cairn rpc`", m.method)
	default:
		j.known = known
	}
	return j
}

func failAll(group []*job, failure *Error) {
	for _, j := range group {
		j.result, j.failure = nil, failure
	}
}

// invokeWithinQuota waits until the limits on concurrent calls allow another call, and then executes a group of calls
// to one method.
func (s *Server) invokeWithinQuota(ctx context.Context, by *quota, group ...*job) {
	known := group[0].known
	if known == nil {
		return
	}
	tokens := by.working
	if known.blocking {
		tokens = s.blocking
	}
	select {
	case tokens <- struct{}{}:
		defer func() { <-tokens }()
	case <-ctx.Done():
		failAll(group, Errorf(Misc, "the node is stopping, or the caller has disconnected"))
		return
	}
	defer s.running.begin(known.name)()
	s.invokeWithRecover(ctx, known, group)
}

// invokeWithRecover calls a method. It converts a panic to an error, so that a bug in one method does not stop the
// node.
func (s *Server) invokeWithRecover(ctx context.Context, known *method, group []*job) {
	defer func() {
		if p := recover(); p != nil {
			s.log.Error("RPC method panicked", "method", known.name, "panic", p, "stack", string(debug.Stack()))
			failAll(group, Errorf(Internal, "Internal error"))
		}
	}()
	b := s.backend.Load()
	if !known.restarts {
		var release func()
		b, ctx, release = s.leaseBackend(ctx)
		defer release()
	}
	ctx, done := b.withLifetimeContext(ctx)
	defer done()
	params := make([]json.RawMessage, len(group))
	for i, j := range group {
		params[i] = j.params
	}
	for i, c := range b.invokeForEach(ctx, known, params...) {
		if c.err != nil {
			group[i].failure = asError(c.err)
		} else {
			group[i].result = marshal(c.result)
		}
	}
}
