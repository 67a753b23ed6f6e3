package rpc

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"cairn/chain"
	"cairn/internal/oserr"
)

// maxAnswer is the maximum size of a response, in bytes.
const maxAnswer = 512 << 20

// Client calls the RPC methods of one node. It is safe for concurrent use.
type Client struct {
	addr string // address of the node as host:port
	auth Auth
	kept *http.Client  // HTTP client that reuses connections
	once *http.Client  // HTTP client that opens a new connection for each request
	last atomic.Uint64 // id of the last JSON-RPC request

	advice       func() string // returns the advice to add to the error if no node answers; nil means the default advice
	hangUpAdvice func() string // see AdviseOnHangUp; may be nil
	denial       func() error  // see ExplainDenial; may be nil
}

// Dial returns a client for the node at addr (host:port). The client connects when its first method is called.
//
// Read-only calls share connections, because each closed connection occupies a local port for a minute. If a shared
// connection turns out to be broken, for example because the node was restarted, the client repeats the call on a new
// one. It must not repeat calls with side effects, because the node may have received the first request, so each of
// them uses a new connection.
func Dial(addr string, auth Auth) *Client {
	return &Client{
		addr: addr, auth: auth,
		kept: &http.Client{Transport: &http.Transport{DialContext: dialHTTP, IdleConnTimeout: keepIdle, MaxIdleConnsPerHost: maxIdle}},
		once: &http.Client{Transport: &http.Transport{DialContext: dialHTTP, DisableKeepAlives: true}},
	}
}

const (
	keepIdle = 5 * time.Second // idle connections are closed after this time
	maxIdle  = 8               // maximum number of idle connections that are kept
)

// repeatable reports whether calls of a method can safely be repeated. This requires that the method has no side
// effects, and that it returns without waiting for an event.
func repeatable(name string) bool {
	m, known := byName[name]
	return known && !m.blocking && name != "sendrawtransaction" && name != "logging" && name != "stop"
}

// Advise registers a function that the client calls if no node answers. The function returns advice for the user,
// which the client adds to the error. If the result is "", the client adds its default advice. Call Advise before any
// other method.
func (c *Client) Advise(advice func() string) { c.advice = advice }

// AdviseOnHangUp is like Advise for a connection that ends without an answer. A tunnel or a container's port behaves so
// if no node is behind it. There is no default advice.
func (c *Client) AdviseOnHangUp(advice func() string) { c.hangUpAdvice = advice }

// ExplainDenial registers a function that the client calls if the node rejects its credentials. The client returns the
// function's error instead of ErrDenied, unless that is nil. Call ExplainDenial before the first call to the node.
func (c *Client) ExplainDenial(explain func() error) { c.denial = explain }

// Addr returns the node's address as host:port.
func (c *Client) Addr() string { return c.addr }

// ErrNoNode is returned if nothing listens at the node's address.
var ErrNoNode = errors.New("no node answers")

// ErrDenied is returned if the node rejects the client's cookie or password.
var ErrDenied = errors.New("the node requires authentication")

// Call calls a method with positional parameters. It decodes the result into out, unless out is nil. If the node
// responds with an error, Call returns it as an *Error.
func (c *Client) Call(ctx context.Context, method string, out any, params ...any) error {
	return c.call(ctx, method, out, list(params))
}

// CallRaw is like Call, but accepts the parameters as JSON: an array, or an object with named parameters.
func (c *Client) CallRaw(ctx context.Context, method string, out any, params json.RawMessage) error {
	return c.call(ctx, method, out, params)
}

func (c *Client) call(ctx context.Context, method string, out, params any) error {
	request, err := c.encodeRequest(method, params)
	if err != nil {
		return err
	}
	answer, err := c.post(ctx, request, repeatable(method))
	if err != nil {
		return err
	}
	return decode(method, answer, out)
}

// encodeRequest returns the request for a call. The id of each request is different.
func (c *Client) encodeRequest(method string, params any) (json.RawMessage, error) {
	raw, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": c.last.Add(1), "method": method, "params": params})
	if err != nil {
		return nil, fmt.Errorf("parameters of %s: %w", method, err)
	}
	return raw, nil
}

func decode(method string, answer []byte, out any) error {
	var r struct {
		Result json.RawMessage
		Error  *Error
	}
	if err := json.Unmarshal(answer, &r); err != nil {
		return fmt.Errorf("response to %s: %w", method, err)
	}
	if r.Error != nil {
		return r.Error
	}
	if out == nil {
		return nil
	}
	if err := json.Unmarshal(r.Result, out); err != nil {
		return fmt.Errorf("result of %s: %w", method, err)
	}
	return nil
}

// post sends a request body and returns the response body.
func (c *Client) post(ctx context.Context, body []byte, repeatable bool) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+c.addr+"/", bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("address %q of the node: write HOST:PORT: %w", c.addr, err)
	}
	req.Header.Set("Content-Type", "application/json")
	user, password, unread := c.auth.loadCredentials()
	if unread == nil {
		req.SetBasicAuth(user, password)
	}
	by := c.once
	if repeatable {
		by = c.kept
		req.Header["Idempotency-Key"] = nil // a nil header is not sent, but it allows net/http to repeat the request on a new connection
	}
	resp, err := by.Do(req)
	if err != nil {
		return nil, c.unreachableError(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("connection to the node at %s failed: %w", c.addr, err)
	case len(answer) > maxAnswer:
		return nil, fmt.Errorf("the response of the node at %s exceeds %d bytes", c.addr, maxAnswer)
	case resp.StatusCode == http.StatusUnauthorized:
		return nil, c.deniedError(unread)
	case !strings.HasPrefix(resp.Header.Get("Content-Type"), "application/json"):
		return nil, &noJSONError{fmt.Sprintf("the node at %s: %s: %.200s", c.addr, resp.Status, Clean(strings.TrimSpace(string(answer))))}
	}
	return answer, nil
}

// noJSONError is returned if the HTTP response is not a JSON-RPC response.
type noJSONError struct{ text string }

func (e *noJSONError) Error() string { return e.text }

func (c *Client) unreachableError(err error) error {
	var op *net.OpError
	if errors.Is(err, syscall.ECONNREFUSED) || errors.As(err, &op) && op.Op == "dial" && !errors.Is(err, context.Canceled) {
		advice := ""
		if c.advice != nil {
			advice = c.advice()
		}
		if advice != "" && oserr.Is(err, syscall.ECONNREFUSED) { // the cause would only repeat that no node answers
			return fmt.Errorf("%w at %s: %s", ErrNoNode, c.addr, advice)
		}
		return fmt.Errorf("%w at %s: %s (%v)", ErrNoNode, c.addr,
			cmp.Or(advice, "start one with `cairn node start`, or name another with --rpc"), cause(err))
	}
	if errors.Is(err, errPeerPort) {
		return fmt.Errorf("%s is a node's port for peers: use its RPC port, which `cairn node` prints when it starts", c.addr)
	}
	failure := fmt.Errorf("call the node at %s: %w", c.addr, cause(err))
	hasGivenUp := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
	if c.hangUpAdvice == nil || hasGivenUp {
		return failure
	}
	if advice := c.hangUpAdvice(); advice != "" {
		return fmt.Errorf("%w: %s", failure, advice)
	}
	return failure
}

// cause removes the URL that net/http adds to its errors.
func cause(err error) error {
	for {
		inner := errors.Unwrap(err)
		if inner == nil || !strings.HasPrefix(err.Error(), "Post ") {
			return err
		}
		err = inner
	}
}

func (c *Client) deniedError(unread error) error {
	if c.denial != nil {
		if err := c.denial(); err != nil {
			return err
		}
	}
	switch {
	case errors.Is(unread, fs.ErrNotExist):
		return fmt.Errorf("%w: there is no cookie at %s: use the --data-dir of the node at %s, or --rpc-user", ErrDenied, c.auth.path, c.addr)
	case unread != nil:
		return fmt.Errorf("%w: cannot read its cookie: %w", ErrDenied, unread)
	case c.auth.path != "":
		return fmt.Errorf("%w: the cookie at %s is not from the node at %s: use its --data-dir", ErrDenied, c.auth.path, c.addr)
	}
	return fmt.Errorf("%w: the node at %s rejects the user or password", ErrDenied, c.addr)
}

// Network returns the parameters of the network to which the node belongs, as reported by the node. A malicious node
// could name the wrong network. Transactions signed for that network do no harm, because signatures commit to the
// genesis block and are invalid on other networks.
func (c *Client) Network(ctx context.Context) (*chain.Params, error) {
	var raw json.RawMessage
	if err := c.Call(ctx, "getnetworkparams", &raw); err != nil {
		return nil, err
	}
	p, err := chain.ParseParams(raw)
	if err != nil {
		return nil, fmt.Errorf("the node at %s: %w", c.addr, err)
	}
	known, err := chain.Network(p.Name)
	if err == nil && known.GenesisID() != p.GenesisID() {
		const format = "the node at %s claims to be on %q, but has another genesis block (%v): do not trust it"
		return nil, fmt.Errorf(format, c.addr, p.Name, p.GenesisID())
	}
	return p, nil
}

// errPeerPort is returned if a client of the RPC interface has connected to the port for peers.
var errPeerPort = errors.New("this is a libp2p port")

// dialHTTP connects to an HTTP server. If the server turns out to be a libp2p node, reading from the connection fails
// with errPeerPort.
func dialHTTP(ctx context.Context, network, addr string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return &httpConn{Conn: c}, nil
}

// httpConn is a connection that checks whether the server begins with libp2p's greeting instead of an HTTP response.
// Only one goroutine may read from it.
type httpConn struct {
	net.Conn
	heard    bool
	peerPort atomic.Bool // whether the server has sent the greeting
}

func (c *httpConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if !c.heard && n > 0 {
		c.heard = true
		if bytes.HasPrefix(b[1:n], []byte("/multistream/")) { // the first byte is the length of the greeting
			c.peerPort.Store(true)
			return 0, errPeerPort
		}
	}
	return n, err
}

// Write fails with errPeerPort once Read has. net/http closes the connection after a failed read, and may then report
// the error of either.
func (c *httpConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if c.peerPort.Load() {
		return n, errPeerPort
	}
	return n, err
}
