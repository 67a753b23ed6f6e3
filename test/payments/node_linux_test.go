package payments

import (
	"encoding/json"
	"net/url"
	"slices"
	"syscall"
	"testing"
	"time"

	"cairn/test/testproc"
)

const user, password = "user", "password-for-measuring"

// node is a running process of Cairn or btcd.
type node struct{ *testproc.Node }

func start(t testing.TB, k kind, program string) *node {
	t.Helper()
	n := testproc.NewNode(t, program, t.TempDir())
	n.Login = url.UserPassword(user, password)
	n.ReserveRPC()
	cmd := testproc.Command(t.Context(), n.Dir, program, k.args(n.Dir, n.URL().Port(), n.Port)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	n.Launch(cmd)
	n.Process.Until("it answers", func() bool { return n.Call("getblockcount", nil) == nil }) // AwaitAnswer works only for Cairn
	return &node{n}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (n *node) cpu() time.Duration { return testproc.CPUTime(n.T, n.PID()) }

type answer struct {
	Result json.RawMessage
	Error  *struct{ Message string }
}

// inBatches calls a method once for each parameter. Exactly the calls whose index is refused must fail; nil means none.
func (n *node) inBatches(method string, params []string, refused func(i int) bool) {
	n.T.Helper()
	var all []answer
	for part := range slices.Chunk(params, batchSize) {
		var calls []any
		for _, p := range part {
			calls = append(calls, testproc.Request(method, p))
		}
		var got []answer
		must(n.T, n.Client().Post(n.T.Context(), calls, &got))
		all = append(all, got...)
	}
	for i := range params {
		if failed := all[i].Error != nil; failed != (refused != nil && refused(i)) {
			n.T.Fatalf("call %d of %s has the wrong outcome: %s, %v", i, method, all[i].Result, all[i].Error)
		}
	}
}

// oneByOne submits each payment after the answer to the previous one. It may run on any goroutine.
func (n *node) oneByOne(txs []string) {
	for _, tx := range txs {
		if err := n.Call("sendrawtransaction", nil, tx); err != nil {
			n.T.Errorf("a payment is refused: %v", err)
			return
		}
	}
}

func (n *node) pooled() int { return testproc.Ask[struct{ Size int }](n, "getmempoolinfo").Size }

// copy starts a node of a program with the chain of n, and without peers.
func (n *node) copy(t testing.TB, k kind, program string) *node {
	var blocks []string
	for h := range testproc.Ask[int](n, "getblockcount") {
		blocks = append(blocks, testproc.Ask[string](n, "getblock", testproc.Ask[string](n, "getblockhash", h+1), 0))
	}
	other := start(t, k, program)
	other.inBatches("submitblock", blocks, nil)
	return other
}

// dial connects a node that has no peers to a port on loopback.
func (n *node) dial(port string) {
	testproc.Ask[any](n, "addnode", "127.0.0.1:"+port, "add")
	testproc.Until(n.T, "a peer is connected", func() bool { return testproc.Ask[int](n, "getconnectioncount") == 1 })
}

// awaitGossip waits until new links have joined the meshes, which no call reports.
func awaitGossip() { time.Sleep(3 * time.Second) }
