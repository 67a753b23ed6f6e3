package stratum

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeNode is a fake node where a block takes two hashes on average.
type fakeNode struct {
	mu     sync.Mutex
	ledger *chaintest.Ledger
	moved  chan struct{}
	blocks []*chain.Block
	txs    []*chain.Tx // included in the next template
	broken error       // returned by Template, if not nil
	asked  int
}

func newFakeNode() *fakeNode {
	return &fakeNode{ledger: chaintest.Open(chaintest.Easy()), moved: make(chan struct{})}
}

// minedSlowly returns a node with adjusting difficulty whose blocks came from a slow
// miner: a block takes about a thousand hashes, a share at vardiff's first level four
// million.
func minedSlowly() *fakeNode {
	w := newFakeNode()
	p := chaintest.Retargeting() // headers need no proof of work until the chain is ready
	w.ledger = chaintest.Open(p)
	for range 13 {
		w.ledger.Add(chaintest.Plan{Name: "slow", Gap: p.Spacing + p.HalfLife})
	}
	p.Proof = nil
	return w
}

func (n *fakeNode) Template(context.Context) (*chain.Block, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.asked++
	if n.broken != nil {
		return nil, n.broken
	}
	b := chaintest.Block(n.ledger.Params, n.ledger.State, chaintest.Plan{Name: "pool", Gap: 1, Txs: n.txs})
	b.Header.Nonce = 0
	return b, nil
}

func (n *fakeNode) Submit(_ context.Context, b *chain.Block, _ string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if b.Header.Prev != n.ledger.State.ID {
		return errors.New("it builds on an old block")
	}
	n.ledger.Connect(chaintest.Check(n.ledger.Params, b))
	n.blocks = append(n.blocks, b)
	n.txs = nil
	n.move()
	return nil
}

func (n *fakeNode) move() {
	close(n.moved)
	n.moved = make(chan struct{})
}

func (n *fakeNode) Moved() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.moved
}

// rival adds another miner's block to the best chain.
func (n *fakeNode) rival() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ledger.Add(chaintest.Plan{Name: "rival", Gap: 1})
	n.move()
}

func (n *fakeNode) found() []*chain.Block {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.blocks)
}

var node = chaintest.Address(9)

var start = time.Unix(1_800_000_000, 0)

// open starts a server whose shares are all blocks.
func open(t testing.TB, w *fakeNode, change ...func(*Server)) *Server {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return openOn(t, w, listener, change...)
}

func openOn(t testing.TB, w *fakeNode, listener net.Listener, change ...func(*Server)) *Server {
	s := newServer(Config{Params: w.ledger.Params, Chain: w, Pay: func() (chain.Address, error) { return node, nil }}, listener)
	s.rules = shareRules{every: 5}
	for _, f := range change {
		f(s)
	}
	s.startLoops()
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return s
}

// client is a miner's connection to the server.
type client struct {
	t      testing.TB
	conn   net.Conn
	lines  *bufio.Scanner
	extra1 []byte          // extranonce1, set by login
	aside  []serverMessage // received lines that want has skipped
}

func dial(t testing.TB, s *Server) *client {
	t.Helper()
	conn, err := net.Dial("tcp", s.Addr())
	if err != nil {
		t.Fatal(err)
	}
	return talk(t, conn)
}

func talk(t testing.TB, conn net.Conn) *client {
	t.Cleanup(func() { _ = conn.Close() })
	return &client{t: t, conn: conn, lines: bufio.NewScanner(conn)}
}

func (c *client) send(format string, args ...any) {
	c.t.Helper()
	if _, err := fmt.Fprintf(c.conn, format+"\n", args...); err != nil {
		c.t.Fatal(err)
	}
}

// serverMessage is a line from the server.
type serverMessage struct {
	ID     json.RawMessage `json:"id"`
	Method string          `json:"method"`
	Params []any           `json:"params"`
	Result json.RawMessage `json:"result"`
	Error  json.RawMessage `json:"error"`
	line   string
}

// next returns the next line from the server.
func (c *client) next() (h serverMessage) {
	c.t.Helper()
	if !c.lines.Scan() {
		c.t.Fatalf("the server hung up: %v", c.lines.Err())
	}
	h.line = c.lines.Text()
	if err := json.Unmarshal([]byte(h.line), &h); err != nil {
		c.t.Fatalf("%v in %s", err, h.line)
	}
	return h
}

// want returns the next line with the given method, or the next response if it is "".
// Skipped lines are kept for later calls.
func (c *client) want(method string) serverMessage {
	c.t.Helper()
	for i, h := range c.aside {
		if h.Method == method {
			c.aside = slices.Delete(c.aside, i, i+1)
			return h
		}
	}
	for {
		h := c.next()
		if h.Method == method {
			return h
		}
		c.aside = append(c.aside, h)
	}
}

// hungUp waits until the server has closed the connection.
func (c *client) hungUp() {
	for c.lines.Scan() {
	}
}

// ask sends a request and returns the result and error of the response.
func (c *client) ask(format string, args ...any) (string, string) {
	c.t.Helper()
	c.send(format, args...)
	h := c.want("")
	return string(h.Result), string(h.Error)
}

// login subscribes and logs in. It returns c.
func (c *client) login(name string) *client {
	c.t.Helper()
	c.send(`{"id": 1, "method": "mining.subscribe", "params": ["test/1"]}`)
	h := c.next()
	var result []any
	if err := json.Unmarshal(h.Result, &result); err != nil || len(result) != 3 || result[2] != 4.0 {
		c.t.Fatalf("subscribe is answered with %s", h.line)
	}
	if _, why := c.ask(`{"id": 2, "method": "mining.authorize", "params": ["%s", "x"]}`, name); why != "null" {
		c.t.Fatalf("login of %s: %s", name, why)
	}
	c.extra1 = unhex(c.t, result[1])
	return c
}

// firstJob starts a server, and returns it with a logged-in miner and the parameters of its first job.
func firstJob(t testing.TB, w *fakeNode) (*Server, *client, []any) {
	t.Helper()
	s := open(t, w)
	c := dial(t, s).login("rig")
	return s, c, c.want("mining.notify").Params
}

func unhex(t testing.TB, v any) []byte {
	t.Helper()
	return testfile.Hex(t, v.(string))
}

// dig returns a nonce whose hash meets the easiest share target, or misses it if good is
// false. Like a miner, it uses only the content of mining.notify.
func (c *client) dig(params []any, extra2 string, good bool) string {
	c.t.Helper()
	header := assemble(c.t, params, c.extra1, unhex(c.t, extra2))
	for nonce := uint32(0); ; nonce++ {
		binary.LittleEndian.PutUint32(header[76:], nonce)
		if meets(sha256d(header), easiest.Difficulty()) == good {
			return fmt.Sprintf("%08x", nonce)
		}
	}
}

// mustShare finds a share for a job, and fails the test unless the server accepts it. It returns the nonce.
func (c *client) mustShare(name string, params []any, extra2 string) string {
	c.t.Helper()
	nonce := c.dig(params, extra2, true)
	if ok, why := c.submit(name, params, extra2, nonce); ok != "true" || why != "null" {
		c.t.Fatalf("a good share is answered with %s, %s", ok, why)
	}
	return nonce
}

// submit sends a share and returns the response.
func (c *client) submit(name string, params []any, extra2, nonce string) (string, string) {
	c.t.Helper()
	return c.ask(`{"method": "mining.submit", "params": ["%s", "%s", "%s", "%s", "%s"], "id":4}`, name, params[0], extra2, params[7], nonce)
}

// workersOf waits until done accepts the server's workers, and returns them.
func workersOf(s *Server, done func([]Worker) bool) []Worker {
	for {
		if list := s.Status().Workers; done(list) {
			return list
		}
		time.Sleep(time.Millisecond)
	}
}
