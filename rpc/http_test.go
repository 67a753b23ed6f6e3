package rpc

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"cairn/chain/chaintest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

func TestServerRejectsUnauthorisedRequests(t *testing.T) {
	s := serve(t, newFakeNode(t))
	const count = `{"method":"getblockcount"}`
	user, password, err := Cookie(s.cfg.Cookie).loadCredentials()
	if err != nil || user != "__cookie__" || len(password) != 64 {
		t.Fatalf("cookie %s:%s, %v", user, password, err)
	}
	for what, c := range map[string]struct {
		status int
		change func(*http.Request)
	}{
		"password":      {200, unchanged},
		"cookie":        {200, func(r *http.Request) { r.SetBasicAuth(user, password) }},
		"nobody":        {401, withoutPassword},
		"wrong":         {401, func(r *http.Request) { r.SetBasicAuth(user, testPassword) }},
		"empty":         {401, func(r *http.Request) { r.SetBasicAuth("", "") }},
		"colon":         {401, func(r *http.Request) { r.SetBasicAuth("some", "one:"+testPassword) }},
		"another kind":  {401, func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+password) }},
		"no base64":     {401, func(r *http.Request) { r.Header.Set("Authorization", "Basic ?") }},
		"localhost":     {200, func(r *http.Request) { r.Host = "localhost:1" }},
		"LocalHost":     {200, func(r *http.Request) { r.Host = "LocalHost" }},
		"IPv6":          {200, func(r *http.Request) { r.Host = "[::1]:29422" }},
		"bare IPv6":     {200, func(r *http.Request) { r.Host = "[::1]" }},
		"rebound":       {403, func(r *http.Request) { r.Host = "evil.example:29422" }},
		"looks local":   {403, func(r *http.Request) { r.Host = "127.0.0.1.evil.example" }},
		"other address": {403, func(r *http.Request) { r.Host = "192.0.2.1" }},
		"own origin":    {200, func(r *http.Request) { r.Header.Set("Origin", "http://"+s.Addr()) }},
		"other origin":  {403, func(r *http.Request) { r.Header.Set("Origin", "https://evil.example") }},
		"null origin":   {403, func(r *http.Request) { r.Header.Set("Origin", "null") }},
		"cross-site":    {403, func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") }},
		"PUT":           {405, func(r *http.Request) { r.Method = http.MethodPut }},
		"another path":  {404, func(r *http.Request) { r.URL.Path = "/elsewhere" }},
	} {
		status, answer, header := post(t, s, count, c.change)
		if status != c.status {
			t.Errorf("%s: status %d, want %d: %s", what, status, c.status, answer)
		}
		if challenge := header.Get("WWW-Authenticate"); (status == 401) != (challenge == `Basic realm="jsonrpc"`) {
			t.Errorf("%s: status %d with challenge %q", what, status, challenge)
		}
	}
}

// The accepted Host headers depend on the address that the server listens on.
func TestAllowedHostHeadersDependOnListenAddress(t *testing.T) {
	for _, c := range []struct {
		listen, host string
		allow        bool
	}{
		{"node.example:1", "node.example", true},
		{"node.example:1", "NODE.example:7", true},
		{"node.example:1", "other.example", false},
		{"192.0.2.1:1", "192.0.2.1:1", true},
		{"192.0.2.1:1", "192.0.2.2:1", false},
		{"192.0.2.1:1", "127.0.0.1", true},
		{"0.0.0.0:1", "192.0.2.2:1", true},
		{":1", "[2001:db8::1]:1", true},
		{":1", "evil.example", false},
		{":1", "", false},
		{"127.0.0.1:1", "", false},
	} {
		if got := newHosts(c.listen).allowsHostHeader(c.host); got != c.allow {
			t.Errorf("listening on %q, host %q: allowed %v", c.listen, c.host, got)
		}
	}
}

func TestServerAcceptsOnlyChosenHostNames(t *testing.T) {
	_, s := serveFakeNode(t, func(c *Config) { c.Hosts = []string{"node1"} })
	for host, want := range map[string]int{"Node1:9": http.StatusOK, "node2": http.StatusForbidden, "node1.example": http.StatusForbidden} {
		answer := send(t, http.MethodPost, "http://"+s.Addr(), `{"method": "uptime"}`, withPassword, func(r *http.Request) { r.Host = host })
		equal(t, host, answer.StatusCode, want)
	}
}

func TestHealthEndpointReportsHealthyNode(t *testing.T) {
	s := serve(t, newFakeNode(t))
	answer, body := fetch(t, http.MethodGet, "http://"+s.Addr()+"/healthz", "")
	equal(t, "status", answer.StatusCode, 200)
	equal(t, "body", body, `{"status":"ok"}`+"\n")
}

// /healthz fails if the node accepts no blocks, and returns the reasons only to callers
// with a password.
func TestHealthReportsFailureReasons(t *testing.T) {
	w, s := serveFakeNode(t)
	for _, c := range []struct {
		refuses error
		login   func(*http.Request)
		status  int
		body    string
	}{
		{nil, withPassword, 200, `{"status":"ok","warnings":["peer \\x1b[31mX says no"]}`},
		{errors.New("only 7 bytes are free in /home/alice"), withoutPassword, 503, `{"status":"refuses"}`},
		{errors.New("only 7 bytes are free"), withPassword, 503, `{"status":"refuses","warnings":["peer \\x1b[31mX says no"]}`},
	} {
		w.refuses = c.refuses
		answer, body := fetch(t, http.MethodGet, "http://"+s.Addr()+"/healthz", "", c.login)
		equal(t, "status", answer.StatusCode, c.status)
		equal(t, "body", body, c.body+"\n")
	}
}

// Additional handlers have the same checks of Host and Origin as calls.
func TestCustomHandlersCheckHostAndOrigin(t *testing.T) {
	s := serve(t, newFakeNode(t), func(c *Config) {
		c.Handle = map[string]http.Handler{"/metrics": http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, "cairn_height 4")
		})}
	})
	path := func(r *http.Request) { r.URL.Path = "/metrics"; r.Header.Del("Authorization") }
	if status, body, _ := post(t, s, "", path); status != 200 || body != "cairn_height 4" {
		t.Errorf("%d %q", status, body)
	}
	checkPost(t, s, "", 403, "", path, func(r *http.Request) { r.Host = "evil.example" })
}

// Clients that specify a wallet get the usual responses.
func TestCallsToWalletURLPathAreServedNormally(t *testing.T) {
	s := serve(t, newFakeNode(t))
	at := func(path string) func(*http.Request) { return func(r *http.Request) { r.URL.Path = path } }
	for path, want := range map[string]int{"/wallet/": 200, "/wallet/savings": 200, "/wallets": 404} {
		checkPost(t, s, `{"method":"getblockcount"}`, want, "", at(path))
	}
	checkPost(t, s, `{"method":"stop"}`, 401, "", at("/wallet/x"), withoutPassword)
}

// Responses have the format of the request's JSON-RPC version.
func TestResponseMatchesJSONRPCVersion(t *testing.T) {
	s := serve(t, newFakeNode(t))
	for _, c := range []struct {
		call   string
		status int
		answer string
	}{
		{`{"method":"getblockcount"}`, 200, `{"result":5,"error":null,"id":null}`},
		{`{"method":"getblockcount","params":null,"id":7}`, 200, `{"result":5,"error":null,"id":7}`},
		{`{"jsonrpc":"1.0","method":"getblockcount","params":[],"id":"x"}`, 200, `{"result":5,"error":null,"id":"x"}`},
		{`{"jsonrpc":"1.1","method":"getblockcount","params":{},"id":"x"}`, 200, `{"result":5,"error":null,"id":"x"}`},
		{`{"jsonrpc":"2.0","method":"getblockcount","id":null}`, 200, `{"jsonrpc":"2.0","result":5,"id":null}`},
		{`{"jsonrpc":"2.0","method":"getblockcount"}`, 204, ``},
		{`{"jsonrpc":"2.0","method":"nothing"}`, 204, ``},
		{`{"jsonrpc":"2.0","method":"gettxout","params":["` + zeros + `",0],"id":1}`, 200, `{"jsonrpc":"2.0","result":null,"id":1}`},
		{`{"jsonrpc":"2.0","method":"nothing","id":1}`, 200, `{"jsonrpc":"2.0","error":{"code":-32601,"message":"Method not found"},"id":1}`},
		{`{"method":"nothing","id":1}`, 404, `{"result":null,"error":{"code":-32601,"message":"Method not found"},"id":1}`},
		{
			`{"method":"getblockhash","params":[-1],"id":1}`, 500,
			`{"result":null,"error":{"code":-8,"message":"Block height out of range"},"id":1}`,
		},
		{
			`{"jsonrpc":"2.0","method":"getblockhash","params":[-1],"id":1}`, 200,
			`{"jsonrpc":"2.0","error":{"code":-8,"message":"Block height out of range"},"id":1}`,
		},
		{`{"method":7,"id":1}`, 400, `{"result":null,"error":{"code":-32600,"message":"Method must be a string"},"id":1}`},
		{`{"method":null,"id":1}`, 400, `{"result":null,"error":{"code":-32600,"message":"Method must be a string"},"id":1}`},
		{`{"id":1}`, 400, `{"result":null,"error":{"code":-32600,"message":"Missing method"},"id":1}`},
		{`{"jsonrpc":"2.0"}`, 200, `{"jsonrpc":"2.0","error":{"code":-32600,"message":"Missing method"},"id":null}`},
		{
			`{"jsonrpc":"3.0","method":"uptime","id":1}`, 400,
			`{"result":null,"error":{"code":-32600,"message":"JSON-RPC version not supported"},"id":1}`,
		},
		{`{"jsonrpc":1,"method":"getblockcount","id":1}`, 200, `{"result":5,"error":null,"id":1}`},
		{`{"jsonrpc":1.0,"method":"getblockcount","id":1}`, 200, `{"result":5,"error":null,"id":1}`},
		{`{"jsonrpc":2,"method":"getblockcount","id":1}`, 200, `{"jsonrpc":"2.0","result":5,"id":1}`},
		{
			`{"jsonrpc":3,"method":"uptime","id":1}`, 400,
			`{"result":null,"error":{"code":-32600,"message":"JSON-RPC version not supported"},"id":1}`,
		},
		{
			`{"jsonrpc":true,"method":"uptime","id":1}`, 400,
			`{"result":null,"error":{"code":-32600,"message":"jsonrpc field must be a string"},"id":1}`,
		},
		{
			`{"method":"uptime","params":5,"id":1}`, 400,
			`{"result":null,"error":{"code":-32600,"message":"Params must be an array or object"},"id":1}`,
		},
		{`{`, 500, `{"result":null,"error":{"code":-32700,"message":"Parse error"},"id":null}`},
		{``, 500, `{"result":null,"error":{"code":-32700,"message":"Parse error"},"id":null}`},
		{`5`, 500, `{"result":null,"error":{"code":-32700,"message":"Top-level object parse error"},"id":null}`},
		{`{"method":"uptime"} {}`, 500, `{"result":null,"error":{"code":-32700,"message":"Parse error"},"id":null}`},
		{
			" \n{\"method\" : \"getblockhash\" , \"params\" : [ 99 ] }\t", 500,
			`{"result":null,"error":{"code":-8,"message":"Block height out of range"},"id":null}`,
		},
		{`[]`, 200, `[]`},
		{
			`[{"method":"getblockcount","id":1},{"jsonrpc":"2.0","method":"uptime"},5,{"jsonrpc":"2.0","method":"uptime","id":"b"}]`, 200,
			`[{"result":5,"error":null,"id":1},{"result":null,"error":{"code":-32600,"message":"Invalid Request ` +
				`object"},"id":null},{"jsonrpc":"2.0","result":90,"id":"b"}]`,
		},
		{`[{"jsonrpc":"2.0","method":"uptime"},{"jsonrpc":"2.0","method":"uptime"}]`, 204, ``},
		{`[[]]`, 200, `[{"result":null,"error":{"code":-32600,"message":"Invalid Request object"},"id":null}]`},
	} {
		status, answer, _ := post(t, s, c.call)
		if status != c.status || strings.TrimSuffix(answer, "\n") != c.answer {
			t.Errorf("%s\n got %d %s\nwant %d %s", c.call, status, answer, c.status, c.answer)
		}
	}
}

const zeros = "0000000000000000000000000000000000000000000000000000000000000000"

func TestParametersCanBePassedByName(t *testing.T) {
	w, s := serveFakeNode(t)
	id := w.names["a3"].ID().String()
	for _, c := range []struct {
		params string
		code   Code
	}{
		{`{"blockhash":"` + id + `","verbosity":0}`, 0},
		{`{"args":["` + id + `"],"verbosity":0}`, 0},
		{`{"args":["` + id + `",0]}`, 0},
		{`{"blockhash":"` + id + `","verbosity":null}`, 0},
		{`{"verbosity":0}`, Misc},
		{`{"blockhash":"` + id + `","colour":0}`, InvalidParameter},
		{`{"args":["` + id + `"],"blockhash":"` + id + `"}`, InvalidParameter},
		{`{"args":["` + id + `",0,0]}`, Misc},
		{`{"args":5}`, InvalidRequest},
	} {
		_, answer, _ := post(t, s, `{"method":"getblock","params":`+c.params+`}`)
		a := fromJSON[testResponse](t, answer)
		if a.Error == nil && c.code != 0 || a.Error != nil && a.Error.Code != c.code {
			t.Errorf("%s: %v, want code %d", c.params, a.Error, c.code)
		}
	}
}

func TestRequestSizeAndNestingLimitsAreEnforced(t *testing.T) {
	testenv.SkipIfShort(t)
	s := serve(t, newFakeNode(t))
	const largest = 1 << 22 // maximum size of a block in a network file, in bytes
	if status, answer, _ := post(t, s,
		`{"method":"submitblock","params":["`+strings.Repeat("00", largest)+`"]}`); status == http.StatusRequestEntityTooLarge {
		t.Errorf("the largest block is not heard: %d, %s", status, answer)
	}
	checkPost(t, s, strings.Repeat(" ", MaxBody)+`{"method":"uptime"}`, http.StatusRequestEntityTooLarge, "")
	checkPost(t, s, `{"method":"uptime"`+strings.Repeat(" ", MaxBody-19)+`}`, 200, "") // the largest request
	deep := func(n int) string {
		return `{"method":"help","params":` + strings.Repeat("[", n) + strings.Repeat("]", n) + `}`
	}
	checkPost(t, s, deep(MaxDepth), 500, "too deeply")
	checkPost(t, s, deep(MaxDepth-1), 500, "not of expected type")
	checkPost(t, s, `{"method":"help","params":["`+strings.Repeat(`\"[{`, 100)+`"]}`, 500, "unknown command") // brackets in a string
	calls := func(n int) string {
		return "[" + strings.TrimSuffix(strings.Repeat(`{"method":"uptime"},`, n), ",") + "]"
	}
	checkPost(t, s, calls(MaxBatch+1), 400, "at most 1000")
	if status, answer, _ := post(t, s, calls(MaxBatch)); status != 200 || strings.Count(answer, `"result":90`) != MaxBatch {
		t.Errorf("the largest batch: %d, %d answers", status, strings.Count(answer, `"result":90`))
	}
}

// The total size of a batch's responses is limited.
func TestBatchResponseSizeIsLimited(t *testing.T) {
	s := serve(t, newFakeNode(t))
	after := func(used int, call string) string {
		group := []*job{newJob(t.Context(), json.RawMessage(call))}
		return string(s.runGroupAndAppend(t.Context(), make([]byte, used), group)[used:])
	}
	const call = `{"method":"uptime","id":3}`
	contains(t, "the response at the limit", after(maxReply, call), `"result":90`)
	contains(t, "the response above the limit", after(maxReply+1, call), "send smaller batches", `"id":3`)
	if answer := after(maxReply+1, `{"jsonrpc":"2.0","method":"uptime"}`); answer != "" {
		t.Errorf("a notification above the limit: %s", answer)
	}
}

// halfRequest is an authenticated request whose body is incomplete.
var halfRequest = "POST / HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic " +
	base64.StdEncoding.EncodeToString([]byte(testUser+":"+testPassword)) + "\r\nContent-Length: 100\r\n\r\n{"

// connect opens a TCP connection to the server until the end of the test, and sends some data.
func connect(t *testing.T, s *Server, data string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", s.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if _, err := io.WriteString(c, data); err != nil {
		t.Fatal(err)
	}
	return c
}

// startHeldCall returns once a call waits in the fake node for w.hold. The channel receives the call's error.
func startHeldCall(ctx context.Context, w *fakeNode, s *Server) <-chan error {
	w.mu.Lock()
	w.hold, w.held = make(chan struct{}), make(chan struct{})
	w.mu.Unlock()
	ended := make(chan error, 1)
	go func() {
		ended <- dial(s).Call(ctx, "generatetoaddress", nil, 1, w.p.FormatAddress(chaintest.Address(1)))
	}()
	<-w.held
	return ended
}

// Slowly transferred requests do not count as calls in progress: even with a limit of one
// call, other callers are served immediately.
func TestSlowUploadsDoNotBlockOtherCalls(t *testing.T) {
	s := serve(t, newFakeNode(t), func(c *Config) { c.MaxCalls = 1 })
	for range 50 {
		connect(t, s, halfRequest)
	}
	equal(t, "served", get[int](t, s, "uptime"), 90)
	checkPost(t, s, `{"method":"uptime"}`, 200, "")
}

// A call that waits for a block does not delay others, and ends when the server is
// closed.
func TestWaitingCallDoesNotBlockOthers(t *testing.T) {
	w := newFakeNode(t)
	w.hold, w.held = make(chan struct{}), make(chan struct{})
	s := serve(t, w, func(c *Config) { c.MaxCalls = 1 })
	var call sync.WaitGroup
	t.Cleanup(call.Wait)
	call.Go(func() {
		checkPost(t, s, `{"method":"generatetoaddress","params":[1,"`+w.p.FormatAddress(chaintest.Address(1))+`"]}`, 500, "context canceled")
	})
	<-w.held
	checkPost(t, s, `{"method":"uptime"}`, 200, "")
	if err := s.Close(context.Background()); err != nil {
		t.Error(err)
	}
	call.Wait() // the end of the test would cancel the request
}

// Close aborts calls that are not finished in time, and returns an error.
func TestCloseAbortsUnfinishedCalls(t *testing.T) {
	w := newFakeNode(t)
	w.deaf = true
	s := serve(t, w)
	ended := startHeldCall(t.Context(), w, s)
	over, end := context.WithCancel(context.Background())
	end()
	if err := s.Close(over); !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "1 RPC calls were aborted") {
		t.Errorf("close: %v", err)
	}
	if err := <-ended; err == nil {
		t.Error("the call was answered")
	}
	if _, err := os.Stat(s.cfg.Cookie); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the cookie is still there: %v", err)
	}
	close(w.hold)
}

// A waiting call ends when its caller disconnects.
func TestWaitingCallEndsOnDisconnect(t *testing.T) {
	w, s := serveFakeNode(t)
	ctx, hangUp := context.WithCancel(t.Context())
	ended := startHeldCall(ctx, w, s)
	hangUp()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the call ends with %v", err)
	}
	for s.active.Load() != 0 { // the test fails with a timeout if the request never ends
		runtime.Gosched()
	}
}

// Connections without a request do not delay Close.
func TestIdleConnectionDoesNotDelayClose(t *testing.T) {
	s := serve(t, newFakeNode(t))
	c := connect(t, s, "")
	if err := s.Close(context.Background()); err != nil {
		t.Error(err)
	}
	if _, err := bufio.NewReader(c).ReadByte(); err == nil {
		t.Error("the connection is still open")
	}
	if c, err := net.Dial("tcp", s.Addr()); err == nil {
		c.Close()
		t.Error("the port is still open")
	}
}

// Connections beyond the limit wait until others are closed.
func TestConnectionsBeyondLimitWaitForFreeSlot(t *testing.T) {
	s := serve(t, newFakeNode(t), func(c *Config) { c.MaxConns = 2 })
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			checkPost(t, s, `{"method":"uptime"}`, 200, "")
		})
	}
	wg.Wait()
}

// panickingNode panics in all other methods, because its Node is nil.
type panickingNode struct{ Node }

func (n panickingNode) ReportingTo(func(error)) Node { return n }

// A panic in a handler fails only that call, and its snapshot is closed.
func TestHandlerPanicFailsOnlyItsCall(t *testing.T) {
	w, s := serveFakeNode(t)
	s.backend.Load().Node = panickingNode{}
	wantError(t, s, Internal, "getmempoolinfo")
	wantError(t, s, Internal, "getaddresscoins", w.p.FormatAddress(chaintest.Address(1))) // panics after taking a snapshot
	equal(t, "next", get[int](t, s, "uptime"), 90)
}

// Each response is consistent, even if the chain grows during the call.
func TestResponsesAreConsistentWhileChainGrows(t *testing.T) {
	w, s := serveFakeNode(t)
	address := w.p.FormatAddress(chaintest.Address(7))
	tx := w.paid.ID().String()
	var wg sync.WaitGroup
	for worker := range 8 {
		wg.Go(func() {
			for range 10 {
				switch worker {
				case 0:
					get[[]any](t, s, "generatetoaddress", 1, address)
				case 1:
					info := get[ChainInfo](t, s, "getblockchaininfo")
					h := get[Header](t, s, "getblockheader", info.Best)
					equal(t, "height", h.Height, info.Blocks)
				case 2:
					post(t, s, `[{"method":"getstatus"},{"method":"getmininginfo"},{"method":"getchaintips"},{"method":"getrawmempool","params":[true]}]`)
				case 3:
					get[any](t, s, "setgenerate", true, 1)
				case 4:
					for _, c := range get[[]Coin](t, s, "getaddresscoins", address) {
						if c.Confirmations < 1 {
							t.Errorf("a coin of height %d above its own tip", c.Height)
						}
					}
				default:
					if tx := get[Tx](t, s, "getrawtransaction", tx, 1); *tx.Confirmations < 3 {
						t.Errorf("%d confirmations", *tx.Confirmations)
					}
				}
			}
		})
	}
	wg.Wait()
	equal(t, "grown", get[int](t, s, "getblockcount"), 15)
}

func TestAuthCookieFileIsPrivateAndRemovedOnlyByItsOwner(t *testing.T) {
	path := filepath.Join(t.TempDir(), ".cookie")
	if err := os.WriteFile(path, []byte("old:cookie"), 0o644); err != nil {
		t.Fatal(err)
	}
	first, err := writeCookie(path)
	if err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
	second, err := writeCookie(path)
	if err != nil || first.text == second.text {
		t.Fatalf("two cookies are the same, or %v", err)
	}
	if err := first.remove(); err != nil {
		t.Error(err)
	}
	if raw, err := os.ReadFile(path); err != nil || string(raw) != second.text {
		t.Errorf("the first server took the second's cookie away: %q, %v", raw, err)
	}
	if err := errors.Join(second.remove(), second.remove()); err != nil {
		t.Error(err)
	}
	if left, _ := os.ReadDir(filepath.Dir(path)); len(left) != 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestServerStartRejectsInvalidConfig(t *testing.T) {
	w, s := serveFakeNode(t)
	cookie := filepath.Join(t.TempDir(), "missing", ".cookie")
	for want, cfg := range map[string]Config{
		"listen for RPC on " + s.Addr(): {Listen: s.Addr(), User: "a", Password: "b"},
		"or a user is required":         {Listen: "127.0.0.1:0"},
		"must be set together":          {Listen: "127.0.0.1:0", User: "a"},
		"write the cookie":              {Listen: "127.0.0.1:0", Cookie: cookie},
	} {
		_, err := Start(cfg, w.backend())
		errorContains(t, err, want)
	}
	b := w.backend()
	b.Network = nil
	if _, err := Start(Config{Listen: "127.0.0.1:0", User: "a", Password: "b"}, b); err == nil {
		t.Error("a backend without mining was taken")
	}
}

// A server also listens on its additional addresses, except those in use.
func TestServerSkipsExtraListenAddressesInUse(t *testing.T) {
	w := newFakeNode(t)
	one, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	other := one.Addr().String()
	var log bytes.Buffer
	blocked := serve(t, w, func(c *Config) { c.IfFree, c.Log = []string{other}, slog.New(slog.NewTextHandler(&log, nil)) })
	contains(t, "the log", log.String(), "level=WARN", other)
	equal(t, "without it", get[int](t, blocked, "uptime"), 90)
	if err := one.Close(); err != nil {
		t.Fatal(err)
	}
	s := serve(t, w, func(c *Config) { c.IfFree = []string{other} })
	for _, addr := range []string{s.Addr(), other} {
		if err := Dial(addr, Cookie(s.cfg.Cookie)).Call(context.Background(), "uptime", nil); err != nil {
			t.Error(err)
		}
	}
}

// Without a stated length, net/http sends an answer above 2 kB in chunks.
func TestLargeAnswersStateTheirLength(t *testing.T) {
	w, s := serveFakeNode(t)
	const call = `{"method":"getblockchaininfo"}`
	for _, c := range []struct{ method, path, body string }{
		{http.MethodPost, "/", `{"method":"help"}`},
		{http.MethodPost, "/", "[" + strings.Repeat(call+",", 50) + call + "]"},
		{http.MethodGet, "/rest/block/" + w.names["a3"].ID().String() + ".json", ""},
	} {
		answer, body := fetch(t, c.method, "http://"+s.Addr()+c.path, c.body, withPassword)
		if len(body) <= 2048 || answer.ContentLength != int64(len(body)) {
			t.Errorf("%s %.30s: %d bytes, stated as %d", c.path, c.body, len(body), answer.ContentLength)
		}
	}
}

// The total size of unread responses is limited, but small responses are always sent.
func TestUnreadResponsesAreBoundedInSize(t *testing.T) {
	w, s := serveFakeNode(t)
	header := `{"method":"getblockheader","params":["` + w.names["a3"].ID().String() + `"]}`
	large := "[" + strings.Repeat(header+",", MaxBatch-1) + header + "]"
	if status, answer, _ := post(t, s, large); status != http.StatusOK || len(answer) <= smallAnswer {
		t.Fatalf("status %d, %d bytes", status, len(answer))
	}
	s.users.unsent.Add(maxUnsent) // unread responses of other callers
	if status, answer, sent := post(t, s, large); status != http.StatusServiceUnavailable || sent.Get("Retry-After") == "" {
		t.Errorf("a large answer: status %d, %d bytes", status, len(answer))
	}
	checkPost(t, s, header, 200, "")
	s.users.unsent.Add(-maxUnsent)
	checkPost(t, s, large, 200, "")
}

// A large result is copied into its response only once, because responses stay in memory
// until the callers have read them.
func TestLargeResultIsCopiedIntoResponseOnce(t *testing.T) {
	result := json.RawMessage(`"` + strings.Repeat("a", 8<<20) + `"`)
	var answer []byte
	took := testproc.Allocated(func() { answer = line(encode(message{id: json.RawMessage("1")}, result, nil)) })
	if took > uint64(len(answer))*5/4 {
		t.Errorf("an answer of %d bytes took %d", len(answer), took)
	}
	if want := `{"result":` + string(result) + `,"error":null,"id":1}` + "\n"; string(answer) != want {
		t.Errorf("the answer begins with %.40s", answer)
	}
}
