package payments

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testproc"
)

const user, password = "user", "password-for-measuring"

var client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}, Timeout: testproc.Patience}

// node is a running process of Cairn or btcd.
type node struct {
	t       *testing.T
	process *testproc.Process
	url     string // of the RPC server, with the password
	p2p     string // port
}

func start(t *testing.T, k kind, program string) *node {
	t.Helper()
	rpc, dir := cairntest.FreePort(t), t.TempDir()
	n := &node{t: t, url: "http://" + user + ":" + password + "@127.0.0.1:" + rpc, p2p: cairntest.FreePort(t)}
	cmd := testproc.Command(t.Context(), dir, program, k.args(dir, rpc, n.p2p)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	n.process = testproc.Start(t, cmd)
	n.process.Until("it has started", func() bool {
		var a answer
		return n.post(request("getblockcount"), &a) == nil && a.Error == nil
	})
	return n
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (n *node) cpu() time.Duration { return testproc.CPUTime(n.t, n.process.Cmd.Process.Pid) }

type answer struct {
	Result json.RawMessage
	Error  *struct{ Message string }
}

func request(method string, params ...any) map[string]any {
	return map[string]any{"jsonrpc": "1.0", "id": 1, "method": method, "params": append([]any{}, params...)}
}

func (n *node) post(in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	res, err := client.Post(n.url+"/", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer res.Body.Close()
	return json.NewDecoder(res.Body).Decode(out)
}

func ask[T any](n *node, method string, params ...any) (result T) {
	n.t.Helper()
	var a answer
	must(n.t, n.post(request(method, params...), &a))
	if a.Error != nil {
		n.t.Fatalf("%s: %s", method, a.Error.Message)
	}
	must(n.t, json.Unmarshal(a.Result, &result))
	return result
}

// inBatches calls a method once for each parameter. Exactly the calls whose index is refused must fail; nil means none.
func (n *node) inBatches(method string, params []string, refused func(i int) bool) {
	n.t.Helper()
	var all []answer
	for part := range slices.Chunk(params, batchSize) {
		var calls []any
		for _, p := range part {
			calls = append(calls, request(method, p))
		}
		var got []answer
		must(n.t, n.post(calls, &got))
		all = append(all, got...)
	}
	for i := range params {
		if failed := all[i].Error != nil; failed != (refused != nil && refused(i)) {
			n.t.Fatalf("call %d of %s has the wrong outcome: %s, %v", i, method, all[i].Result, all[i].Error)
		}
	}
}

// oneByOne submits each payment after the answer to the previous one. It may run on any goroutine.
func (n *node) oneByOne(txs []string) {
	for _, tx := range txs {
		var a answer
		err := n.post(request("sendrawtransaction", tx), &a)
		if err != nil || a.Error != nil {
			n.t.Errorf("a payment is refused: %v, %v", err, a.Error)
			return
		}
	}
}

func (n *node) pooled() int { return ask[struct{ Size int }](n, "getmempoolinfo").Size }

// line starts a node of each program with the chain of n, and connects each to the previous one.
func (n *node) line(k kind, programs ...string) (nodes []*node) {
	var blocks []string
	for h := range ask[int](n, "getblockcount") {
		blocks = append(blocks, ask[string](n, "getblock", ask[string](n, "getblockhash", h+1), 0))
	}
	for i, program := range programs {
		next := start(n.t, k, program)
		next.inBatches("submitblock", blocks, nil)
		if i > 0 {
			ask[any](next, "addnode", "127.0.0.1:"+nodes[i-1].p2p, "add")
			testproc.Until(n.t, "a peer is connected", func() bool { return ask[int](next, "getconnectioncount") == 1 })
		}
		nodes = append(nodes, next)
	}
	time.Sleep(3 * time.Second) // no call reports that gossip has started
	return nodes
}

// validated returns how many transactions a Cairn node has received by gossip and not dropped.
func (n *node) validated() (sum int) {
	res, err := client.Get(n.url + "/metrics")
	must(n.t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	must(n.t, err)
	for _, m := range regexp.MustCompile(`verdict="\w+",what="transaction"} (\d+)`).FindAllSubmatch(text, -1) {
		count, err := strconv.Atoi(string(m[1]))
		must(n.t, err)
		sum += count
	}
	return sum
}
