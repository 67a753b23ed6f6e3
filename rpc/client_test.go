package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"cairn/chain"
)

// dialFake returns a client of an HTTP server that responds with the given content type.
func dialFake(t *testing.T, contentType string, respond http.HandlerFunc) *Client {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", contentType)
		respond(w, r)
	}))
	t.Cleanup(server.Close)
	return Dial(server.Listener.Addr().String(), Password("a", "b"))
}

func TestClientDecodesResultsAndErrors(t *testing.T) {
	w, s := serveFakeNode(t)
	for _, c := range []*Client{Dial(s.Addr(), Cookie(s.cfg.Cookie)), dial(s)} {
		var h Header
		if err := c.Call(context.Background(), "getblockheader", &h, w.names["a3"].ID()); err != nil || h.Height != 3 {
			t.Errorf("height %d, %v", h.Height, err)
		}
		var count int
		if err := c.CallRaw(context.Background(), "getblockcount", &count, json.RawMessage(`{}`)); err != nil || count != 5 {
			t.Errorf("count %d, %v", count, err)
		}
		if err := c.Call(context.Background(), "setgenerate", nil, true); err != nil {
			t.Error(err)
		}
		err := c.Call(context.Background(), "getblockhash", nil, 99)
		if !errors.Is(err, InvalidParameter.Err()) || errors.Is(err, Misc.Err()) || err.Error() != "Block height out of range" {
			t.Errorf("a refusal arrives as %v", err)
		}
		err = c.Call(context.Background(), "getblockcount", new(string))
		errorContains(t, err, "result of getblockcount")
	}
}

// A response may contain the greeting of libp2p, for instance in a memo.
func TestClientAcceptsLibp2pGreetingInResponse(t *testing.T) {
	const memo = "\x13/multistream/1.0.0\n"
	c := dialFake(t, "application/json", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]string{"result": memo})
	})
	var got string
	err := c.Call(t.Context(), "getrawtransaction", &got)
	if err != nil || got != memo {
		t.Errorf("%q, %v", got, err)
	}
}

// The client reads the cookie again after the node has restarted with a new one.
func TestClientRereadsCookieAfterRestart(t *testing.T) {
	w, s := serveFakeNode(t)
	c := Dial(s.Addr(), Cookie(s.cfg.Cookie))
	if err := c.Call(context.Background(), "uptime", nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(context.Background()); err != nil {
		t.Fatal(err)
	}
	err := c.Call(context.Background(), "uptime", nil)
	if !errors.Is(err, ErrNoNode) || !strings.Contains(err.Error(), "no node answers at "+s.Addr()+": start one with `cairn node start`") {
		t.Errorf("nobody there: %v", err)
	}
	again := serve(t, w, func(cfg *Config) { cfg.Listen, cfg.Cookie = s.Addr(), s.cfg.Cookie })
	if err := c.Call(context.Background(), "uptime", nil); err != nil {
		t.Errorf("after the restart at %s: %v", again.Addr(), err)
	}
}

// Read-only calls share a connection, because each closed one occupies a local port for a minute. Time is virtual,
// because net/http drops a connection if its writing goroutine is delayed by 50 ms.
func TestClientReusesConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, pipe := servePipes(t, newFakeNode(t).backend())
		c, conns := Dial("localhost", Password(testUser, testPassword)), 0
		for _, by := range []*http.Client{c.kept, c.once} {
			by.Transport.(*http.Transport).DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
				conns++
				return pipe(ctx, network, addr)
			}
		}
		for range 50 {
			if err := c.Call(t.Context(), "getblockcount", nil); err != nil {
				t.Fatal(err)
			}
		}
		equal(t, "connections for 50 calls", conns, 1)
	})
}

// If the node has restarted, the next call opens a new connection.
func TestClientReconnectsAfterRestart(t *testing.T) {
	w, s := serveFakeNode(t)
	c := dial(s)
	if err := c.Call(t.Context(), "getblockcount", nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(context.Background()); err != nil {
		t.Fatal(err)
	}
	serve(t, w, func(cfg *Config) { cfg.Listen = s.Addr() })
	if err := c.Call(context.Background(), "getblockcount", nil); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

// Calls with side effects are never repeated.
func TestOnlyReadOnlyCallsAreRetried(t *testing.T) {
	for name, want := range map[string]bool{
		"getblock": true, "getaddresscoins": true, "testmempoolaccept": true,
		"sendrawtransaction": false, "submitblock": false, "generate": false, "setban": false, "stop": false, "logging": false,
		"waitfornewblock": false, "unknown": false,
	} {
		if got := repeatable(name); got != want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestClientExplainsAuthenticationFailures(t *testing.T) {
	s := serve(t, newFakeNode(t))
	foreign := filepath.Join(t.TempDir(), "foreign")
	broken := filepath.Join(t.TempDir(), "broken")
	if err := errors.Join(os.WriteFile(foreign, []byte("__cookie__:00"), 0o600), os.WriteFile(broken, []byte("crumbs"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for want, auth := range map[string]Auth{
		"there is no cookie at":        Cookie(filepath.Join(t.TempDir(), "none")),
		"is not from the node":         Cookie(foreign),
		"it has no colon":              Cookie(broken),
		"rejects the user or password": Password("someone", "else"),
	} {
		err := Dial(s.Addr(), auth).Call(context.Background(), "uptime", nil)
		if !errors.Is(err, ErrDenied) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The client reports servers that are not nodes.
func TestClientReportsServerThatIsNotANode(t *testing.T) {
	answer := func(kind, body string) error {
		c := dialFake(t, kind, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) })
		return c.Call(t.Context(), "uptime", nil)
	}
	errorContains(t, answer("text/html", "<h1>hello\x1b[2J"), `200 OK: <h1>hello\x1b[2J`)
	errorContains(t, answer("application/json", "{"), "response to uptime")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	go func() {
		if c, err := silent.Accept(); err == nil {
			c.Close()
		}
		if c, err := silent.Accept(); err == nil {
			_, _ = c.Write([]byte("\x13/multistream/1.0.0\n"))
			c.Close()
		}
	}()
	err = Dial(silent.Addr().String(), Password("a", "b")).Call(context.Background(), "uptime", nil)
	if err == nil || errors.Is(err, ErrNoNode) || !strings.Contains(err.Error(), "call the node at") {
		t.Errorf("hung up on: %v", err)
	}
	err = Dial(silent.Addr().String(), Password("a", "b")).Call(context.Background(), "getrawmempool", nil)
	errorContains(t, err, "port for peers")
}

// If the greeting arrives before the request is sent, net/http closes the connection, and may report the failed write.
func TestWriteAfterLibp2pGreetingReportsPeerPort(t *testing.T) {
	ours, theirs := net.Pipe()
	go io.WriteString(theirs, "\x13/multistream/1.0.0\n")
	c := &httpConn{Conn: ours}
	_, err := c.Read(make([]byte, 100))
	equal(t, "read", err, errPeerPort)
	c.Close()
	_, err = io.WriteString(c, "POST")
	equal(t, "write", err, errPeerPort)
}

func TestClientFetchesAndVerifiesNetworkParameters(t *testing.T) {
	w, s := serveFakeNode(t)
	p, err := Dial(s.Addr(), Cookie(s.cfg.Cookie)).Network(context.Background())
	if err != nil || p.Name != "easy" || p.GenesisID() != w.p.GenesisID() || p.Maturity != w.p.Maturity {
		t.Errorf("%+v, %v", p, err)
	}
	liar := *w.p
	liar.Name = "main"
	b := w.backend()
	b.Params = &liar
	s.setBackend(b)
	_, err = Dial(s.Addr(), Cookie(s.cfg.Cookie)).Network(context.Background())
	errorContains(t, err, "do not trust it")
}

func TestCommandLineArgumentsBecomeJSONParameters(t *testing.T) {
	for _, c := range []struct {
		method string
		words  []string
		want   string
	}{
		{"getblockcount", nil, `[]`},
		{"getblockhash", []string{"12"}, `[12]`},
		{"getblock", []string{"00ff", "2"}, `["00ff",2]`},
		{"getblock", []string{"123", "true"}, `["123",true]`},
		{"getblock", []string{"verbosity=0", "blockhash=12"}, `{"blockhash":"12","verbosity":0}`},
		{"testmempoolaccept", []string{`["00"]`}, `[["00"]]`},
		{"testmempoolaccept", []string{"[\"00\r\n11\r\", \"\t22\"]"}, `[["0011","22"]]`},
		{"generatereorg", []string{"rivals=[\"00\n11\"]"}, `{"rivals":["0011"]}`},
		{"sendrawtransaction", []string{"00", "0.1"}, `["00",0.1]`},
		{"getblockhash", []string{"twelve"}, `["twelve"]`},
		{"help", []string{"help", "me"}, `["help","me"]`},
	} {
		got, err := Arguments(c.method, c.words)
		if err != nil || string(got) != c.want {
			t.Errorf("%s %q: %s, %v, want %s", c.method, c.words, got, err, c.want)
		}
	}
	_, err := Arguments("getblok", nil)
	errorContains(t, err, "cairn rpc help")
	_, err = Arguments("getblock", []string{"blockhash=1", "2"})
	errorContains(t, err, "name=value")
}

func TestAmountParsesValidAndRejectsInvalidJSON(t *testing.T) {
	for text, want := range map[string]chain.Amount{
		"0": 0, "1": chain.CRN, "0.00000001": 1, `"0.5"`: chain.CRN / 2, "1e-8": 1, "2.5E+1": 25 * chain.CRN, "12e-1": 120_000_000,
		"92233720368.54775807": chain.MaxAmount,
	} {
		var a Amount
		if err := json.Unmarshal([]byte(text), &a); err != nil || chain.Amount(a) != want {
			t.Errorf("%s reads as %v, %v", text, a, err)
		}
	}
	for _, text := range []string{
		"-1", "-1e-8", "1e-9", "0.000000001", "92233720368.54775808", "1e31",
		"1e999999999", `"e5"`, `"1e"`, `""`, `"1/2e0"`, `"0x1e0"`, "true",
	} {
		var a Amount
		if err := json.Unmarshal([]byte(text), &a); err == nil {
			t.Errorf("%s reads as %v", text, a)
		}
	}
}

func TestCleanEscapesControlCharacters(t *testing.T) {
	for dirty, want := range map[string]string{
		"cairn/1.0 (ä, 世界)":  "cairn/1.0 (ä, 世界)",
		`back\slash "quote"`: `back\slash "quote"`,
		"a\x1b[2Jb":          `a\x1b[2Jb`,
		"a\nb\tc":            `a\nb\tc`,
		"right\u202eleft":    `right\u202eleft`,
		"\x9b31m":            `\x9b31m`,
		"\u009b31m":          `\u009b31m`,
		"null\x00":           `null\x00`,
	} {
		if got := Clean(dirty); got != want {
			t.Errorf("%q is shown as %s, want %s", dirty, got, want)
		}
	}
}
