package rpc

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

const testUser, testPassword = "someone", "hunter2"

// serveBackend starts a server on a free port and closes it at the end of the test.
func serveBackend(t testing.TB, b Backend, change ...func(*Config)) *Server {
	t.Helper()
	cfg := Config{
		Listen: "127.0.0.1:0", Cookie: filepath.Join(t.TempDir(), ".cookie"),
		User: testUser, Password: testPassword, Log: slog.New(slog.DiscardHandler),
	}
	for _, f := range change {
		f(&cfg)
	}
	s, err := Start(cfg, b)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(context.Background()); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return s
}

// serve starts a server for a fake node, and checks at the end of the test that all snapshots were closed.
func serve(t testing.TB, w *fakeNode, change ...func(*Config)) *Server {
	t.Helper()
	t.Cleanup(func() { // runs after the server has been closed
		w.mu.Lock()
		defer w.mu.Unlock()
		equal(t, "snapshots left open", w.opened, 0)
	})
	return serveBackend(t, w.backend(), change...)
}

func serveFakeNode(t testing.TB, change ...func(*Config)) (*fakeNode, *Server) {
	t.Helper()
	w := newFakeNode(t)
	return w, serve(t, w, change...)
}

// servePipes returns a server for a synctest bubble, where real sockets cannot be used, and a function that dials it.
func servePipes(t testing.TB, b Backend) (*Server, func(context.Context, string, string) (net.Conn, error)) {
	s := newServer(Config{User: testUser, Password: testPassword}, b, nil)
	return s, func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		t.Cleanup(func() { ours.Close() })
		_ = s.http.Serve(&oneConn{theirs}) // fails at the second Accept, but continues to serve the connection
		return ours, nil
	}
}

// oneConn is a listener that accepts a single connection.
type oneConn struct{ conn net.Conn }

func (o *oneConn) Accept() (c net.Conn, err error) {
	if o.conn == nil {
		return nil, net.ErrClosed
	}
	c, o.conn = o.conn, nil
	return c, nil
}

func (*oneConn) Close() error   { return nil }
func (*oneConn) Addr() net.Addr { return &net.TCPAddr{} }

func dial(s *Server) *Client { return Dial(s.Addr(), Password(testUser, testPassword)) }

func fromJSON[T any, Text ~string | ~[]byte](t testing.TB, text Text) (v T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v in %q", err, text)
	}
	return v
}

// testResponse is a response in any JSON-RPC version.
type testResponse struct {
	Version string          `json:"jsonrpc"`
	Result  json.RawMessage `json:"result"`
	Error   *Error          `json:"error"`
	ID      json.RawMessage `json:"id"`
}

// ask calls a method with JSON-RPC 1.0, without HTTP.
func ask(t testing.TB, s *Server, method string, params ...any) (testResponse, int) {
	t.Helper()
	return askWith(t, s, method, list(params))
}

// askWith is like ask, for a list or a map of parameters.
func askWith(t testing.TB, s *Server, method string, params any) (testResponse, int) {
	t.Helper()
	status, answer := s.executeRequestBody(t.Context(), marshal(map[string]any{"id": 1, "method": method, "params": params}))
	return fromJSON[testResponse](t, answer), status
}

// get returns the decoded result of a successful call.
func get[T any](t testing.TB, s *Server, method string, params ...any) T {
	t.Helper()
	a, status := ask(t, s, method, params...)
	if a.Error != nil || status != http.StatusOK {
		t.Fatalf("%s%v: status %d, %v", method, params, status, a.Error)
	}
	return fromJSON[T](t, a.Result)
}

// getJSON returns the result of a successful call as it was sent.
func getJSON(t testing.TB, s *Server, method string, params ...any) string {
	t.Helper()
	return string(get[json.RawMessage](t, s, method, params...))
}

// wantError checks that a call fails with a code and the matching HTTP status, and returns the message.
func wantError(t testing.TB, s *Server, code Code, method string, params ...any) string {
	t.Helper()
	a, status := ask(t, s, method, params...)
	if a.Error == nil {
		t.Fatalf("%s%.100v answers %s", method, params, a.Result)
	}
	wantStatus := map[bool]int{true: 404, false: 500}[code == UnknownMethod]
	if a.Error.Code != code || status != wantStatus || string(a.Result) != "null" {
		t.Errorf("%s%.100v: code %d (%v), status %d, result %s, want code %d", method, params, a.Error.Code, a.Error, status, a.Result, code)
	}
	return a.Error.Message
}

// failingCall is a call with the code of its error and a part of the message.
type failingCall struct {
	code   Code
	says   string
	method string
	params []any
}

func checkFailingCalls(t *testing.T, s *Server, calls []failingCall) {
	for _, c := range calls {
		t.Run(fmt.Sprint(c.method, c.params), func(t *testing.T) {
			contains(t, "message", wantError(t, s, c.code, c.method, c.params...), c.says)
		})
	}
}

// send sends a request on a new connection, without credentials. It does not follow redirects.
func send(t testing.TB, method, url, body string, change ...func(*http.Request)) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range change {
		f(r)
	}
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { answer.Body.Close() })
	return answer
}

// fetch is like send, but also reads the body of the response.
func fetch(t testing.TB, method, url, body string, change ...func(*http.Request)) (*http.Response, string) {
	t.Helper()
	answer := send(t, method, url, body, change...)
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer, string(text)
}

func withPassword(r *http.Request)    { r.SetBasicAuth(testUser, testPassword) }
func withoutPassword(r *http.Request) { r.Header.Del("Authorization") }
func unchanged(*http.Request)         {}

// post sends a request body over HTTP, with the password.
func post(t testing.TB, s *Server, body string, change ...func(*http.Request)) (int, string, http.Header) {
	t.Helper()
	answer, text := fetch(t, http.MethodPost, "http://"+s.Addr()+"/", body, slices.Insert(change, 0, withPassword)...)
	return answer.StatusCode, text, answer.Header
}

// checkPost checks the status of the response to a request body, and that the response contains a text.
func checkPost(t testing.TB, s *Server, body string, status int, says string, change ...func(*http.Request)) {
	t.Helper()
	if got, answer, _ := post(t, s, body, change...); got != status || !strings.Contains(answer, says) {
		t.Errorf("%.80s: status %d, %.300s, want status %d and %q", body, got, answer, status, says)
	}
}

func equal[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func same(t testing.TB, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func contains(t testing.TB, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s lacks %q:\n%s", what, part, text)
		}
	}
}

// errorContains checks that there is an error, and that its message contains a text.
func errorContains(t testing.TB, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got the error %v, want one with %q", err, part)
	}
}
