package conformance

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testproc"
)

const user, password = "someone", "hunter2"

// node is a process that runs a regtest node with its own chain.
type node struct {
	*testing.T
	*testproc.Node
}

// built builds cairn and btcctl once, and returns the directory that contains them.
var built = sync.OnceValues(func() (dir string, err error) {
	if dir, err = os.MkdirTemp("", "cairn-conformance-"); err != nil {
		return "", err
	}
	for _, build := range [][]string{
		{"-C", "../..", "build", "-o", filepath.Join(dir, "cairn"), "./cmd/cairn"},
		{"build", "-o", filepath.Join(dir, "btcctl"), "github.com/btcsuite/btcd/cmd/btcctl"},
	} {
		if out, err := exec.Command("go", build...).CombinedOutput(); err != nil {
			return "", fmt.Errorf("go %s: %w: %s", strings.Join(build, " "), err, out)
		}
	}
	return dir, nil
})

func TestMain(m *testing.M) {
	code := m.Run()
	if dir, err := built(); err == nil {
		os.RemoveAll(dir)
	}
	os.Exit(code)
}

func program(t *testing.T, name string) string {
	t.Helper()
	dir, err := built()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, name)
}

// start starts a node, and waits until it answers.
func start(t *testing.T) *node {
	t.Helper()
	n := testproc.NewNode(t, program(t, "cairn"), t.TempDir(), "--network", "regtest", "--mine-to", address(9))
	n.ReserveRPC()
	n.Login = url.UserPassword(user, password)
	c := n.NodeCommand("--rpc-user", user)
	c.Env = append(c.Env, "CAIRN_RPC_PASSWORD="+password)
	n.Launch(c)
	n.AwaitAnswer()
	return &node{t, n}
}

// awaitExit waits for the end of a node that the test has stopped.
func (n *node) awaitExit() {
	n.Helper()
	testproc.Until(n.T, "the node has ended", func() bool { return !n.Process.Running() })
}

// fixture contains two connected nodes, and the blocks and transactions that the calls refer to.
type fixture struct {
	*node
	other          *node
	blocks         []string
	paid           *chain.Tx // confirmed in the second block
	parent, child  *chain.Tx // in the mempool
	fresh, orphan  *chain.Tx // not submitted yet
	otherMultiaddr string
}

var params = chain.Regtest()

func address(i int) string { return params.FormatAddress(chaintest.Address(i)) }

func raw(tx *chain.Tx) string { return hex.EncodeToString(tx.Bytes()) }

func pay(from int, fee chain.Amount, to int) *chain.Tx {
	return chaintest.Pay(params, chaintest.Funds(params, from), chaintest.Key(from), fee,
		chain.Output{Value: chain.CRN, To: chaintest.Address(to)})
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	s := &fixture{node: start(t), other: start(t)}
	s.paid, s.parent, s.fresh = pay(0, 1000, 1), pay(2, 1000, 3), pay(4, 1000, 5)
	s.child = chaintest.Pay(params, chaintest.Outs(s.parent, 0)[0], chaintest.Key(3), 5000)
	s.orphan = chaintest.Pay(params, chaintest.Outs(s.fresh, 0)[0], chaintest.Key(5), 5000)
	s.blocks = append(s.blocks, testproc.Ask[[]string](s.node, "generatetoaddress", 1, address(9))...)
	testproc.Ask[string](s.node, "sendrawtransaction", raw(s.paid))
	s.blocks = append(s.blocks, testproc.Ask[[]string](s.node, "generatetoaddress", 3, address(9))...)
	for _, tx := range []*chain.Tx{s.parent, s.child} {
		testproc.Ask[string](s.node, "sendrawtransaction", raw(tx))
	}
	s.otherMultiaddr = testproc.Ask[struct{ Listen []string }](s.other, "getnetworkinfo").Listen[0]
	s.link()
	return s
}

// link connects the two nodes.
func (f *fixture) link() {
	f.Helper()
	testproc.Ask[any](f.node, "addnode", f.otherMultiaddr, "onetry")
	f.Process.Until("the nodes are connected", func() bool { return testproc.Ask[int](f.node, "getconnectioncount") > 0 })
}

// show prints a call and its result, which it shortens.
func show(t *testing.T, what string, answer any) {
	t.Helper()
	text, ok := answer.(string)
	if !ok {
		b, err := json.Marshal(answer)
		if err != nil {
			t.Fatal(err)
		}
		text = string(b)
	}
	text = strings.Join(strings.Fields(text), " ")
	const most = 400
	if len(text) > most {
		text = fmt.Sprintf("%s… (%d bytes)", text[:most], len(text))
	}
	fmt.Printf("%s\n    %s\n", what, text)
}
