package testproc

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// URL returns the address of the node's RPC server, with the credentials. While the node is stopped, the parts that
// come from its files may be empty or outdated, and requests fail.
func (n *Node) URL() *url.URL {
	read := func(name string) string {
		text, _ := os.ReadFile(filepath.Join(n.Dir, name))
		return strings.TrimSpace(string(text))
	}
	u := &url.URL{Scheme: "http", User: n.Login, Host: n.RPC}
	if u.Host == "" {
		u.Host = read(rpcAddrFile)
	}
	if u.User == nil {
		user, password, _ := strings.Cut(read(".cookie"), ":")
		u.User = url.UserPassword(user, password)
	}
	return u
}

// Client returns a client for the node's current process.
func (n *Node) Client() Client {
	return Client{HTTP: &http.Client{Transport: &n.transport, Timeout: Patience}, URL: n.URL().String()}
}

// Call is like Client.Call, for the node's current process.
func (n *Node) Call(method string, result any, params ...any) error {
	return n.Client().Call(context.Background(), method, result, params...)
}

func (n *Node) base() *Node { return n }

// Ask makes a call that must succeed. It accepts a *Node, and any type that embeds one.
func Ask[T any](node interface{ base() *Node }, method string, params ...any) (result T) {
	n := node.base()
	n.T.Helper()
	if err := n.Call(method, &result, params...); err != nil {
		n.T.Fatalf("%v: %v", n, err)
	}
	return result
}

// A Client makes JSON-RPC calls. Unlike rpc.Client, it can dial into a namespace, and tests of every layer can use it.
type Client struct {
	HTTP *http.Client
	URL  string // includes the credentials
}

// An RPCError is an error that a server has answered with.
type RPCError struct {
	Code    int
	Message string
}

func (e *RPCError) Error() string { return e.Message }

// Call calls a method. It decodes the answer into result, unless that is nil.
func (c Client) Call(ctx context.Context, method string, result any, params ...any) error {
	if result == nil {
		result = new(json.RawMessage)
	}
	answer := struct {
		Result any
		Error  *RPCError
	}{Result: result}
	if err := c.Post(ctx, Request(method, params...), &answer); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	if answer.Error != nil {
		return fmt.Errorf("%s: %w", method, answer.Error)
	}
	return nil
}

// Request returns a call for Post.
func Request(method string, params ...any) any {
	return map[string]any{"jsonrpc": "2.0", "id": 1, "method": method, "params": append([]any{}, params...)}
}

// Post sends a request or a list of requests, and decodes the response.
func (c Client) Post(ctx context.Context, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.HTTP.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(out); err != nil {
		return fmt.Errorf("%s: %w", response.Status, err)
	}
	return nil
}
