package crash_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/wallet"
)

const (
	coinValue  = chain.CRN / 10
	coinsOfOne = 20_000                 // outputs of one transaction: a block has room for them
	senders    = 50                     // who offer payments at the same time
	restTime   = 300 * time.Millisecond // a node that rests uses no processor time meanwhile
)

// stockedNode is a node of network regtest with data that was made for it. Blocks are made
// here and handed over, so any version of the program takes them.
type stockedNode struct {
	*peer
	p      *chain.Params
	ledger *chaintest.Ledger // the node's chain, until the node makes blocks of its own
	funds  chain.Coin        // of chaintest.Key(9): what new coins are made from
}

func newStockedNode(t *testing.T) *stockedNode {
	t.Helper()
	p := chain.Regtest()
	n := &stockedNode{
		peer: newPeer(t, filepath.Join(t.TempDir(), "node"), "regtest"),
		p:    p, ledger: chaintest.Open(p), funds: chaintest.Funds(p, 9),
	}
	n.up()
	return n
}

// confirm puts transactions on the chain, in as few blocks as hold them.
func (n *stockedNode) confirm(txs ...*chain.Tx) {
	n.t.Helper()
	for len(txs) > 0 {
		room, i := n.p.MaxBlock-1000, 0 // the header and coinbase take less
		for ; i < len(txs) && txs[i].Size() <= room; i++ {
			room -= txs[i].Size()
		}
		b := n.ledger.Add(chaintest.Plan{Pay: chaintest.Address(8), Txs: txs[:i]})
		ask[any](n.peer, "submitblock", hexOf(b.Block()))
		txs = txs[i:]
	}
}

// coins gives an address so many coins.
func (n *stockedNode) coins(to chain.Address, count int) (made []chain.Coin) {
	n.t.Helper()
	for len(made) < count {
		outs := slices.Repeat([]chain.Output{{Value: coinValue, To: to}}, min(count-len(made), coinsOfOne))
		tx := chaintest.Pay(n.p, n.funds, chaintest.Key(9), 100*fee, outs...)
		n.confirm(tx)
		all := chaintest.Outs(tx, n.ledger.State.Height)
		made, n.funds = append(made, all[:len(outs)]...), all[len(outs)]
	}
	return made
}

// payEach spends each coin of chaintest.Key(0) for itself, and pays the same address.
func payEach(coins []chain.Coin) (txs []*chain.Tx) {
	p, key := chain.Regtest(), chaintest.Key(0)
	for _, c := range coins {
		txs = append(txs, chaintest.Pay(p, c, key, fee, chain.Output{Value: coinValue / 2, To: c.Owner}))
	}
	return txs
}

// payments are so many of the wallet with the prefunded coins. Each spends the change of
// an earlier one.
func payments(count int, to chain.Address) (txs []*chain.Tx) {
	p, lanes := chain.Regtest(), make([]chain.Coin, 9)
	for i := range lanes {
		lanes[i] = chaintest.Funds(p, i)
	}
	for i := range count {
		lane := i % len(lanes)
		tx := chaintest.Pay(p, lanes[lane], chaintest.Key(lane), fee, chain.Output{Value: coinValue, To: to})
		txs, lanes[lane] = append(txs, tx), chaintest.Outs(tx, 0)[1]
	}
	return txs
}

// offer sends transactions to the node, which keeps them as its user's: on disk at once,
// those together that come at the same time.
func (n *stockedNode) offer(txs []*chain.Tx) {
	n.t.Helper()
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
		n.t.Fatal(err)
	}
}

// submit sends transactions in one request.
func (n *stockedNode) submit(txs []*chain.Tx) error {
	calls := make([]rpc.BatchCall, len(txs))
	for i, tx := range txs {
		calls[i] = rpc.BatchCall{Method: "sendrawtransaction", Params: []any{hexOf(tx)}}
	}
	err := n.CallBatch(n.t.Context(), calls)
	for _, call := range calls {
		err = cmp.Or(err, call.Err)
	}
	return err
}

// mnemonic are the words of a wallet for tests.
func mnemonic(t *testing.T, number int) string {
	t.Helper()
	words, err := wallet.Mnemonic(bytes.Repeat([]byte{byte(number)}, 16))
	if err != nil {
		t.Fatal(err)
	}
	return words
}

// walletAddress is the first address of a wallet.
func walletAddress(t *testing.T, words string) chain.Address {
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

// beside is the path of a file that does not belong to the node.
func (n *stockedNode) beside(name string) string { return filepath.Join(filepath.Dir(n.dir), name) }

// restore makes a wallet file from its words.
func (n *stockedNode) restore(name, words string) {
	n.t.Helper()
	file := n.beside("words.txt")
	if err := os.WriteFile(file, []byte(words), 0o600); err != nil {
		n.t.Fatal(err)
	}
	n.run("wallet", "restore", "--no-passphrase", "--mnemonic-file", file, "--wallet", n.beside(name))
}

// replaceOne makes a payment and puts another in its place.
func (n *stockedNode) replaceOne(name string) {
	n.t.Helper()
	var sent struct {
		ID chain.Hash `json:"txid"`
	}
	out := n.run("send", n.p.FormatAddress(chaintest.Address(9)), "1", "--json", "--wallet", n.beside(name))
	if err := json.Unmarshal(out, &sent); err != nil {
		n.t.Fatalf("%v: %s", err, out)
	}
	n.run("bump", sent.ID.String(), "--wallet", n.beside(name))
}

// command runs a command of the program.
func (n *stockedNode) command(args ...string) ([]byte, error) {
	cmd := exec.CommandContext(n.t.Context(), program(n.t), append(args, "--network", "regtest", "--data-dir", n.dir)...)
	cmd.Env = append(os.Environ(), "HOME="+filepath.Dir(n.dir))
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, bytes.TrimSpace(errs.Bytes()))
	}
	return out.Bytes(), nil
}

// run is command for what must succeed.
func (n *stockedNode) run(args ...string) []byte {
	n.t.Helper()
	out, err := n.command(args...)
	if err != nil {
		n.t.Fatalf("cairn %s: %v", strings.Join(args, " "), err)
	}
	return out
}

// timeCommand measures a command, and the node meanwhile.
func (n *stockedNode) timeCommand(args ...string) (cost, error) {
	return n.timed(func() error {
		_, err := n.command(args...)
		return err
	})
}

// timed measures what is done, and the node meanwhile.
func (n *stockedNode) timed(do func() error) (cost, error) {
	n.t.Helper()
	// The system then counts the peak from now on: proc(5), clear_refs.
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", n.cmd.Process.Pid), []byte("5"), 0); err != nil {
		n.t.Fatal(err)
	}
	began := time.Now()
	err := do()
	return cost{time: time.Since(began), memory: memory(n.t, n.peer, "VmHWM")}, err
}

// idle waits until the node has done what it does between calls.
func (n *stockedNode) idle() {
	n.t.Helper()
	used := n.processorTime()
	until(n.t, "the node rests", func() bool {
		time.Sleep(restTime)
		before := used
		used = n.processorTime()
		return used <= before+1
	})
}

// processorTime is what the node has used of the processor, in hundredths of a second.
func (n *stockedNode) processorTime() int {
	n.t.Helper()
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.cmd.Process.Pid))
	if err != nil {
		n.t.Fatal(err)
	}
	fields := strings.Fields(string(raw[bytes.LastIndexByte(raw, ')')+1:])) // from the third on: proc(5)
	user, err := strconv.Atoi(fields[11])
	system, err2 := strconv.Atoi(fields[12])
	if err = errors.Join(err, err2); err != nil {
		n.t.Fatal(err)
	}
	return user + system
}

// restart measures the time until a node answers.
func (n *stockedNode) restart(int) (cost, error) {
	n.t.Helper()
	n.end(syscall.SIGTERM)
	began := time.Now()
	n.start()
	for n.try("uptime", nil) != nil {
		if time.Since(began) > patience {
			n.t.Fatalf("the node does not answer\n%s", tail(n.log()))
		}
		time.Sleep(time.Millisecond)
	}
	return cost{time: time.Since(began), memory: memory(n.t, n.peer, "VmHWM")}, nil
}

// twin is a node that read the chain of this one from a file.
func (n *stockedNode) twin() *stockedNode {
	n.t.Helper()
	file := n.beside("chain.cairn")
	n.run("db", "export", file)
	other := &stockedNode{peer: newPeer(n.t, n.dir+"-twin", "regtest"), p: n.p}
	other.run("db", "import", file)
	other.up()
	return other
}

// bury makes blocks until no payment waits, and so many on top.
func (n *stockedNode) bury(deep int) {
	n.t.Helper()
	pay := n.p.FormatAddress(chaintest.Address(8))
	for ask[rpc.Status](n.peer, "getstatus").Pool.Count > 0 {
		ask[any](n.peer, "generatetoaddress", 1, pay)
	}
	ask[any](n.peer, "generatetoaddress", deep, pay)
}

// readSlowly makes a call so many times at once and reads of each answer the beginning alone
// until all have one. It returns how many were told to ask again later.
func (n *stockedNode) readSlowly(readers int, method string, params ...any) (later int, err error) {
	n.t.Helper()
	body, err := json.Marshal(map[string]any{"id": 1, "method": method, "params": params})
	if err != nil {
		n.t.Fatal(err)
	}
	answers, errs := make([]*http.Response, readers), make([]error, readers)
	var all sync.WaitGroup
	for i := range readers {
		all.Go(func() { answers[i], errs[i] = n.post(body) })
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

// post sends a call on a connection of its own, and leaves the answer unread.
func (n *stockedNode) post(body []byte) (*http.Response, error) {
	cookie, err := os.ReadFile(filepath.Join(n.dir, ".cookie"))
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(n.t.Context(), http.MethodPost, "http://"+n.Addr(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	name, password, _ := strings.Cut(strings.TrimSpace(string(cookie)), ":")
	r.SetBasicAuth(name, password)
	return http.DefaultClient.Do(r)
}
