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

// probeCount is the number of spare payments for awaitGossip.
const probeCount = 1000

// awaitGossip submits one probe after another until gossip has delivered one. That shows that new links have joined the
// meshes, which no call reports.
func (n *node) awaitGossip(probes []string, isDelivered func() bool) {
	testproc.Until(n.T, "gossip has delivered a payment", func() bool {
		if len(probes) == 0 {
			n.T.Fatal("gossip has delivered none of the probes")
		}
		testproc.Ask[string](n, "sendrawtransaction", probes[0])
		probes = probes[1:]
		return isDelivered()
	})
}

// awaitGossipTo is awaitGossip for a line of nodes that begins at a peer of n. It leaves their mempools empty.
func (n *node) awaitGossipTo(probes []string, line ...*node) {
	n.awaitGossip(probes, func() bool { return !slices.ContainsFunc(line, (*node).lacksGossip) })
	tip := testproc.Ask[[]string](n, "generate", 1)[0]
	for _, other := range line {
		testproc.Until(n.T, "the probes are confirmed", func() bool {
			return testproc.Ask[string](other, "getbestblockhash") == tip && other.pooled() == 0
		})
	}
}

// lacksGossip reports whether the node has received no payment by gossip. The mempool alone does not show that,
// because Cairn also requests the mempools of its peers.
func (n *node) lacksGossip() bool {
	type peer struct {
		LastTx *int64 `json:"last_transaction"` // absent in btcd
	}
	hasGossiped := func(p peer) bool { return p.LastTx == nil || *p.LastTx != 0 }
	return n.pooled() == 0 || !slices.ContainsFunc(testproc.Ask[[]peer](n, "getpeerinfo"), hasGossiped)
}
