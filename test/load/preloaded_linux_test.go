package load_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testpeer"
	"cairn/test/testproc"
	"cairn/wallet"
)

const (
	coinValue  = chain.CRN / 10
	coinsOfOne = 20_000                 // outputs of one transaction that still fits into a block
	senders    = 50                     // goroutines that submit payments concurrently
	restTime   = 300 * time.Millisecond // a node is idle if it uses almost no CPU time for this long
)

// A preloadedNode is a regtest node with generated data. The test builds the blocks and submits them, so it works with
// any version of the program.
type preloadedNode struct {
	*peer
	p      *chain.Params
	ledger *chaintest.Ledger // the node's chain, until the node mines blocks itself
	funds  chain.Coin        // the source of new coins, owned by chaintest.Key(9)
}

func newPreloadedNode(t *testing.T) *preloadedNode {
	t.Helper()
	p := chain.Regtest()
	n := &preloadedNode{
		peer: newPeer(t, filepath.Join(t.TempDir(), "node"), "regtest"),
		p:    p, ledger: chaintest.Open(p), funds: chaintest.Funds(p, 9),
	}
	n.Start()
	return n
}

// confirm puts transactions on the chain, in as few blocks as possible.
func (n *preloadedNode) confirm(txs ...*chain.Tx) {
	n.T.Helper()
	for len(txs) > 0 {
		room, i := n.p.MaxBlock-1000, 0 // leaves room for the header and the coinbase
		for ; i < len(txs) && txs[i].Size() <= room; i++ {
			room -= txs[i].Size()
		}
		b := n.ledger.Add(chaintest.Plan{Pay: chaintest.Address(8), Txs: txs[:i]})
		testproc.Ask[any](n, "submitblock", testpeer.Hex(b.Block()))
		txs = txs[i:]
	}
}

// coins pays count coins to an address.
func (n *preloadedNode) coins(to chain.Address, count int) (made []chain.Coin) {
	n.T.Helper()
	for len(made) < count {
		outs := slices.Repeat([]chain.Output{{Value: coinValue, To: to}}, min(count-len(made), coinsOfOne))
		tx := chaintest.Pay(n.p, n.funds, chaintest.Key(9), 100*testpeer.Fee, outs...)
		n.confirm(tx)
		all := chaintest.Outs(tx, n.ledger.State.Height)
		made, n.funds = append(made, all[:len(outs)]...), all[len(outs)]
	}
	return made
}

// payEach returns one payment for each coin of chaintest.Key(0), to the same address.
func payEach(coins []chain.Coin) (txs []*chain.Tx) {
	p, key := chain.Regtest(), chaintest.Key(0)
	for _, c := range coins {
		txs = append(txs, chaintest.Pay(p, c, key, testpeer.Fee, chain.Output{Value: coinValue / 2, To: c.Owner}))
	}
	return txs
}

// payments returns count payments from the prefunded wallet. Each spends the change of an earlier one.
func payments(count int, to chain.Address) (txs []*chain.Tx) {
	p, lanes := chain.Regtest(), make([]chain.Coin, 9)
	for i := range lanes {
		lanes[i] = chaintest.Funds(p, i)
	}
	for i := range count {
		lane := i % len(lanes)
		tx := chaintest.Pay(p, lanes[lane], chaintest.Key(lane), testpeer.Fee, chain.Output{Value: coinValue, To: to})
		txs, lanes[lane] = append(txs, tx), chaintest.Outs(tx, 0)[1]
	}
	return txs
}

// offer submits transactions concurrently. The node writes each one to disk before it answers, and batches concurrent
// ones.
func (n *preloadedNode) offer(txs []*chain.Tx) {
	n.T.Helper()
	errs := make([]error, senders)
	var all sync.WaitGroup
	for i := range senders {
		all.Go(func() {
			for part := range slices.Chunk(txs[i*len(txs)/senders:(i+1)*len(txs)/senders], rpc.MaxBatch) {
				errs[i] = errors.Join(errs[i], n.submit(part))
			}
		})
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		n.T.Fatal(err)
	}
}

// mnemonic returns the words of a test wallet.
func mnemonic(t testing.TB, number int) string {
	t.Helper()
	words, err := wallet.Mnemonic(bytes.Repeat([]byte{byte(number)}, 16))
	if err != nil {
		t.Fatal(err)
	}
	return words
}

// walletAddress returns the first address of a wallet.
func walletAddress(t testing.TB, words string) chain.Address {
	t.Helper()
	keys, err := wallet.Derive(words, "regtest")
	if err != nil {
		t.Fatal(err)
	}
	a, err := keys.Account().Address(wallet.Receive, 0)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// beside returns a path next to the node's data directory.
func (n *preloadedNode) beside(name string) string { return filepath.Join(filepath.Dir(n.Dir), name) }

// restore creates a wallet file from its words.
func (n *preloadedNode) restore(name, words string) {
	n.T.Helper()
	file := n.beside("words.txt")
	testfile.Write(n.T, file, words)
	n.Run("wallet", "restore", "--no-passphrase", "--mnemonic-file", file, "--wallet", n.beside(name))
}

// replaceOne makes a payment, and replaces it.
func (n *preloadedNode) replaceOne(name string) {
	n.T.Helper()
	out := n.Run("send", n.p.FormatAddress(chaintest.Address(9)), "1", "--json", "--wallet", n.beside(name))
	sent := testproc.Decode[struct{ TxID chain.Hash }](n.T, out)
	n.Run("bump", sent.TxID.String(), "--wallet", n.beside(name))
}

// timeCommand measures a command's time and the node's peak memory.
func (n *preloadedNode) timeCommand(args ...string) (cost, error) {
	return n.timed(func() error {
		if r := testproc.Try(n.T, n.Command(args...)); r.Code != 0 {
			return fmt.Errorf("exit status %d: %s", r.Code, strings.TrimSpace(r.Err))
		}
		return nil
	})
}

// timed measures a function's time and the node's peak memory.
func (n *preloadedNode) timed(do func() error) (cost, error) {
	n.T.Helper()
	// This resets the peak: see clear_refs in proc(5).
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", n.PID()), []byte("5"), 0); err != nil {
		n.T.Fatal(err)
	}
	began := time.Now()
	err := do()
	return cost{time: time.Since(began), memory: n.memory("VmHWM")}, err
}

// restart measures the time until a node answers.
func (n *preloadedNode) restart(int) (cost, error) {
	n.T.Helper()
	n.Stop(syscall.SIGTERM)
	began := time.Now()
	n.Launch(n.NodeCommand())
	for n.Call("uptime", nil) != nil {
		if time.Since(began) > testproc.Patience {
			n.T.Fatal("the node does not answer")
		}
		time.Sleep(time.Millisecond)
	}
	return cost{time: time.Since(began), memory: n.memory("VmHWM")}, nil
}

// importedCopy returns a node that has imported this node's chain from a file.
func (n *preloadedNode) importedCopy() *preloadedNode {
	n.T.Helper()
	file := n.beside("chain.cairn")
	n.Run("db", "export", file)
	other := &preloadedNode{peer: newPeer(n.T, n.Dir+"-twin", "regtest"), p: n.p}
	other.Run("db", "import", file)
	other.Start()
	return other
}

// bury mines until the mempool is empty, and then the given number of further blocks.
func (n *preloadedNode) bury(deep int) {
	n.T.Helper()
	pay := n.p.FormatAddress(chaintest.Address(8))
	for testproc.Ask[rpc.Status](n, "getstatus").Pool.Count > 0 {
		testproc.Ask[any](n, "generatetoaddress", 1, pay)
	}
	testproc.Ask[any](n, "generatetoaddress", deep, pay)
}

// readSlowly makes the same call on many connections, and reads only the beginning of each answer until all have
// arrived. It returns how many calls were told to try again later.
func (n *preloadedNode) readSlowly(readers int, method string, params ...any) (later int, err error) {
	n.T.Helper()
	body, err := json.Marshal(map[string]any{"id": 1, "method": method, "params": params})
	if err != nil {
		n.T.Fatal(err)
	}
	address := n.URL().String()
	answers, errs := make([]*http.Response, readers), make([]error, readers)
	var all sync.WaitGroup
	for i := range readers {
		all.Go(func() { answers[i], errs[i] = http.Post(address, "application/json", bytes.NewReader(body)) })
	}
	all.Wait()
	for _, answer := range answers {
		if answer == nil {
			continue
		}
		_ = answer.Body.Close()
		if answer.StatusCode == http.StatusServiceUnavailable {
			later++
		}
	}
	return later, errors.Join(errs...)
}
