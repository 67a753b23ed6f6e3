package walletcmd

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/nodeclient"
	"cairn/internal/datadir"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var program = flag.String("program", "", "test this cairn `PROGRAM`, and its node, instead of the source")

// words is the mnemonic of the wallet under test. It has no prefunded coins.
const words = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"

// stranger is the number of the chaintest key that receives the rewards of other miners.
const stranger = 7

// network is a real regtest node, a wallet, and a proxy between the two. The test creates all blocks.
type network struct {
	*testing.T
	p      *chain.Params
	dir    string
	node   *rpc.Client
	proxy  *proxy
	wallet string // path of the wallet file
	blocks map[chain.Hash]*chain.Block
	states map[chain.Hash]chain.State

	minGap int64 // least number of seconds between a block of mineOn and its parent
}

func newNetwork(t *testing.T) *network { return newNetworkWith(t, (*network).startNode) }

func newNetworkWith(t *testing.T, startNode func(*network) (addr string)) *network {
	testenv.NewHome(t)
	p := chain.Regtest()
	n := &network{
		T: t, p: p, dir: filepath.Join(t.TempDir(), "node"),
		blocks: map[chain.Hash]*chain.Block{}, states: map[chain.Hash]chain.State{p.GenesisID(): p.GenesisState()},
	}
	addr := startNode(n)
	n.node = rpc.Dial(addr, rpc.Cookie(filepath.Join(n.dir, datadir.Cookie)))
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addr})
	forward.ErrorLog = log.New(io.Discard, "", 0) // cairn wait ends its event stream abruptly
	n.proxy = &proxy{node: forward}
	forward.ModifyResponse = func(r *http.Response) error {
		r.Body = countedBody{r.Body, n.proxy}
		return nil
	}
	server := httptest.NewServer(n.proxy)
	t.Cleanup(server.Close)
	n.proxy.addr = server.Listener.Addr().String()
	n.restore("--gap", "20")
	return n
}

// startNode starts the node, and returns its RPC address.
func (n *network) startNode() string {
	if *program == "" {
		node, err := regtest.Start(regtest.Config{Dir: n.dir})
		n.must(err)
		n.Cleanup(func() { n.must(node.Close()) })
		return node.Addr()
	}
	cmd := exec.CommandContext(n.Context(), *program, "regtest", "--json", "--data-dir", n.dir)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	out, err := cmd.StdoutPipe()
	n.must(errors.Join(err, cmd.Start()))
	n.Cleanup(func() { _ = cmd.Wait() })
	var ready struct{ RPC string }
	n.must(json.NewDecoder(out).Decode(&ready))
	return ready.RPC
}

func (n *network) must(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

// run runs a command against the node.
func (n *network) run(args ...string) cmdtest.Result {
	n.Helper()
	return n.runExactly(append(args, "--data-dir", n.dir, "--rpc", n.proxy.addr)...)
}

func (n *network) runExactly(args ...string) cmdtest.Result {
	n.Helper()
	if *program == "" {
		return cmdtest.Run(n.T, args...)
	}
	return testproc.UntilAnswered(args, func(args []string) cmdtest.Result {
		return testproc.Try(n.T, exec.CommandContext(n.Context(), *program, args...))
	})
}

// use runs a command with the wallet.
func (n *network) use(args ...string) cmdtest.Result {
	n.Helper()
	return n.run(append(args, "--wallet", n.wallet)...)
}

// result runs a command with the wallet, and returns its JSON result.
func result[T any](n *network, args ...string) T {
	n.Helper()
	return cmdtest.Decode[T](n.T, n.use(append(args, "--json")...))
}

func call[T any](n *network, method string, params ...any) T {
	n.Helper()
	out, err := nodeclient.Call[T](n.Context(), n.node, method, params...)
	n.must(err)
	return out
}

// restore replaces the wallet by a new file from the same words.
func (n *network) restore(flags ...string) createdWallet {
	n.Helper()
	dir := n.TempDir()
	n.wallet = filepath.Join(dir, "mine.json")
	testfile.Write(n.T, filepath.Join(dir, "words"), words)
	return result[createdWallet](n,
		append([]string{"wallet", "restore", "--no-passphrase", "--mnemonic-file", filepath.Join(dir, "words")}, flags...)...)
}

// restart restarts the node, which is a side effect of revertstate.
func (n *network) restart() { call[any](n, "revertstate", call[int64](n, "savestate")) }

// address returns the result of `cairn wallet address`.
func (n *network) address(flags ...string) chain.Address {
	n.Helper()
	r := n.runExactly(append([]string{"wallet", "address", "--data-dir", n.dir, "--wallet", n.wallet}, flags...)...)
	a, err := n.p.ParseAddress(strings.TrimSpace(r.Out))
	n.must(err)
	return a
}

// mine adds a block with the current time to the best chain, and returns it.
func (n *network) mine(miner chain.Address, txs ...*chain.Tx) *chain.Block {
	n.Helper()
	b, why := n.mineOn(call[chain.Hash](n, "getbestblockhash"), miner, txs...)
	if why != nil {
		n.Fatalf("the node rejects the block: %s", *why)
	}
	return b
}

// mineOn submits a block with the given parent, and also returns the result of submitblock.
func (n *network) mineOn(id chain.Hash, miner chain.Address, txs ...*chain.Tx) (*chain.Block, *string) {
	n.Helper()
	parent := n.states[id]
	plan := chaintest.Plan{Name: fmt.Sprint(len(n.blocks)), Pay: miner, Txs: txs, Gap: -1}
	if gap := max(time.Now().Unix()-int64(parent.Time), n.minGap); gap > 0 {
		plan.Gap = gap
	}
	b := chaintest.Block(n.p, parent, plan)
	n.blocks[b.ID()], n.states[b.ID()] = b, chaintest.After(n.p, parent, b)
	return b, call[*string](n, "submitblock", hex.EncodeToString(b.Bytes()))
}

// submitHeaders gives the node the headers of blocks, but not their bodies.
func (n *network) submitHeaders(blocks []*chain.Block) {
	for _, b := range blocks {
		header := b.Header.Bytes()
		call[any](n, "submitheader", hex.EncodeToString(header[:]))
	}
}

func rewardOf(b *chain.Block) chain.Coin { return b.Coinbase.Out(b.Coinbase.ID(), 0) }

// A fault is what the proxy does to the payments that pass through it.
type fault int

const (
	deliver fault = iota
	reject        // answer with the error of a mempool that is full
	swallow       // close the connection without an answer
)

// proxy passes RPC calls on to the node, and observes them.
type proxy struct {
	addr string
	node http.Handler

	mu       sync.Mutex
	fault    fault
	bytes    int         // size of the node's answers
	payments []*chain.Tx // payments that commands have tried to send
	calls    int         // number of calls, including those in batches

	before func(request []byte) // called with mu held, before a request is passed on; may be nil
}

// A countedBody adds the bytes that are read from it to the proxy's count.
type countedBody struct {
	io.ReadCloser
	p *proxy
}

func (b countedBody) Read(buf []byte) (int, error) {
	n, err := b.ReadCloser.Read(buf)
	b.p.with(func() { b.p.bytes += n })
	return n, err
}

// with calls a function that accesses the proxy's fields.
func (p *proxy) with(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	p.with(func() {
		if p.before != nil {
			p.before(body)
		}
	})
	r.Body = io.NopCloser(bytes.NewReader(body))
	var c struct {
		Method string
		Params []any
		ID     json.RawMessage
	}
	_ = json.Unmarshal(body, &c) // a batch has no method
	var refusal *rpc.Error
	p.with(func() {
		p.calls += bytes.Count(body, []byte(`"method"`))
		if c.Method != "sendrawtransaction" {
			return
		}
		raw, _ := hex.DecodeString(c.Params[0].(string))
		tx, _ := chain.DecodeTx(raw)
		switch p.payments = append(p.payments, tx); p.fault {
		case reject:
			refusal = rpc.Errorf(rpc.TxRejected, "mempool full")
		case swallow:
			panic(http.ErrAbortHandler)
		}
	})
	if refusal == nil {
		p.node.ServeHTTP(w, r)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{"jsonrpc": "2.0", "id": c.ID, "error": refusal})
}

// spend runs a command with the wallet while the proxy has a fault. It also returns the payment that the command has
// tried to send, or nil.
func (n *network) spend(f fault, args ...string) (r cmdtest.Result, tx *chain.Tx) {
	n.Helper()
	n.proxy.with(func() { n.proxy.fault, n.proxy.payments = f, nil })
	r = n.use(args...)
	n.proxy.with(func() {
		n.proxy.fault = deliver
		if len(n.proxy.payments) > 0 {
			tx = n.proxy.payments[0]
		}
	})
	return r, tx
}
