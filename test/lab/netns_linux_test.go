package lab_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/cairn/cairntest"
	"cairn/lab"
	"cairn/lab/history"
	"cairn/lab/judge"
	"cairn/lab/purse"
	"cairn/lab/scenario"
	"cairn/rpc"
	"cairn/test/lab/labtest"
)

var netnsFlag = flag.Bool("netns", false, "repeat the partition in network namespaces, with the link really down (root only)")

// hosts is a virtual network: a network namespace for each node, and one with two bridges and a link between them.
type hosts struct {
	subnet string // first three numbers of the addresses; the default is a private range
	t      *testing.T
	lab    *lab.Lab
	plan   *scenario.Scenario
	prefix string // of the namespaces' names
	purses *purse.Purses
	record *os.File
}

// The judge must reach the same verdict for a link that is really down as for the lab's own links. The nodes are
// ordinary ones that record their history.
func TestPartitionBetweenNetworkNamespacesHeals(t *testing.T) {
	needNamespaces(t)
	h := newHosts(t, "partition")
	h.wire()
	for i := range h.lab.Nodes {
		h.start(i)
	}
	h.ready()
	h.play()
	r := labtest.Report(t, cairntest.Program(t), "lab", "judge", h.lab.Dir)
	for _, c := range r.Checks {
		t.Logf("%s: %s: %s", c.Verdict, c.Name, c.Detail)
	}
	if r.Verdict != judge.Pass {
		t.Errorf("verdict %s; on the lab's own links it is %s", r.Verdict, judge.Pass)
	}
}

func needNamespaces(t *testing.T) {
	t.Helper()
	if !*netnsFlag {
		t.Skip("takes minutes and root: make netns")
	}
	if os.Getuid() != 0 {
		t.Fatal("only root makes network namespaces")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Fatal("missing: ip. Install iproute2 (Debian: apt-get install iproute2)")
	}
}

// newHosts creates the nodes' directories as a lab does, and starts the lab's history.
func newHosts(t *testing.T, name string) *hosts {
	t.Helper()
	text, err := scenario.Text(name)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	l, err := lab.Plan(t.Context(), lab.Config{Dir: filepath.Join(t.TempDir(), "lab"), Scenario: plan, Program: []string{cairntest.Program(t)}})
	if err != nil {
		t.Fatal(err)
	}
	h := &hosts{t: t, lab: l, plan: plan, prefix: namespacePrefix()}
	h.openPurses()
	if h.record, err = os.Create(filepath.Join(l.Dir, lab.HistoryFile)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.record.Close() })
	network, err := os.ReadFile(l.Network)
	if err != nil {
		t.Fatal(err)
	}
	first := &history.Record{Kind: history.Lab, Version: history.Version, Scenario: text, Network: network}
	for _, n := range l.Nodes {
		first.Nodes = append(first.Nodes, history.Participant{Name: n.Name, Address: n.Address, Peer: n.Peer, Power: n.Power})
	}
	h.note(first)
	return h
}

func namespacePrefix() string { return fmt.Sprintf("cairn-%d-", os.Getpid()) }

func (h *hosts) openPurses() {
	h.t.Helper()
	params, err := h.lab.Params()
	if err != nil {
		h.t.Fatal(err)
	}
	secret, err := hex.DecodeString(h.lab.Purse)
	if err != nil {
		h.t.Fatal(err)
	}
	owners := make([]purse.Owner, len(h.lab.Nodes))
	for i, n := range h.lab.Nodes {
		key, err := schnorr.NewPrivateKey(sha256.Sum256(binary.BigEndian.AppendUint32(secret, uint32(i))))
		if err != nil {
			h.t.Fatal(err)
		}
		pays, err := params.ParseAddress(n.Address)
		if err != nil {
			h.t.Fatal(err)
		}
		owners[i] = purse.Owner{Key: key, Pays: pays}
	}
	h.purses = purse.Open(params, owners)
}

func (h *hosts) note(line *history.Record) {
	h.t.Helper()
	line.Time = time.Now().UnixMilli()
	if err := history.Write(h.record, line); err != nil {
		h.t.Fatal(err)
	}
}

func (h *hosts) ip(args string) {
	h.t.Helper()
	if out, err := exec.Command("ip", strings.Fields(args)...).CombinedOutput(); err != nil {
		h.t.Fatalf("ip %s: %v: %s", args, err, out)
	}
}

// makeNamespace creates a network namespace, which is deleted when the test ends.
func (h *hosts) makeNamespace(name string) string {
	h.t.Helper()
	name = h.prefix + name
	h.ip("netns add " + name)
	h.t.Cleanup(func() { h.ip("netns del " + name) })
	h.ip("-n " + name + " link set lo up")
	return name
}

// address returns a node's IP address, which exists only in the test's namespaces.
func (h *hosts) address(node int) string {
	return fmt.Sprintf("%s.%d", cmp.Or(h.subnet, "10.99.0"), node+1)
}

// wire connects each node to the bridge of its side of the partition.
func (h *hosts) wire() {
	h.t.Helper()
	side := map[int]int{}
	for _, e := range h.plan.Events {
		for s, group := range e.Groups {
			for _, i := range group {
				side[i] = s
			}
		}
	}
	middle := h.makeNamespace("switch")
	for s := range 2 {
		h.ip(fmt.Sprintf("-n %s link add side%d type bridge", middle, s))
		h.ip(fmt.Sprintf("-n %s link set side%d up", middle, s))
	}
	h.ip("-n " + middle + " link add cable0 type veth peer name cable1")
	for s := range 2 {
		h.ip(fmt.Sprintf("-n %s link set cable%d master side%d up", middle, s, s))
	}
	for i, n := range h.lab.Nodes {
		h.plug(i, n.Name, middle, fmt.Sprintf("side%d", side[i]))
	}
}

// plug makes a namespace with an address, and connects it to a switch in another namespace.
func (h *hosts) plug(i int, name, middle, bridge string) {
	h.t.Helper()
	own := h.makeNamespace(name)
	h.ip(fmt.Sprintf("-n %s link add port%d type veth peer name eth0 netns %s", middle, i, own))
	h.ip(fmt.Sprintf("-n %s link set port%d master %s up", middle, i, bridge))
	h.ip(fmt.Sprintf("-n %s addr add %s/24 dev eth0", own, h.address(i)))
	h.ip("-n " + own + " link set eth0 up")
}

// start starts an ordinary node in its namespace.
func (h *hosts) start(i int) {
	h.t.Helper()
	n := h.lab.Nodes[i]
	var power int64
	for _, n := range h.lab.Nodes {
		power += n.Power
	}
	args := []string{
		"node",
		"--network-file", h.lab.Network, "--data-dir", n.Dir, "--name", n.Name, "--rpc", n.RPC,
		"--listen", fmt.Sprintf("/ip4/%s/tcp/%d", h.address(i), n.P2P), "--discover", "none", "--nat", "off",
		"--record", filepath.Join(n.Dir, lab.NodeHistory), "--mine", "--mine-to", n.Address, "--threads", "1",
		"--hashrate", fmt.Sprintf("%.0f", h.lab.HashRate*float64(n.Power)/float64(power)),
	}
	for j, other := range h.lab.Nodes {
		if i != j {
			args = append(args, "--peer", fmt.Sprintf("/ip4/%s/tcp/%d/p2p/%s", h.address(j), other.P2P, other.Peer))
		}
	}
	h.launch(n.Name, filepath.Join(n.Dir, "log"), args)
}

// in returns a command that runs the program in a namespace.
func (h *hosts) in(ctx context.Context, namespace string, args []string) *exec.Cmd {
	h.t.Helper()
	return exec.CommandContext(ctx, "ip", append([]string{"netns", "exec", h.prefix + namespace, cairntest.Program(h.t)}, args...)...)
}

// launch starts a node in a namespace. It stops with the test, or when the caller calls stop.
func (h *hosts) launch(namespace, logFile string, args []string) (stop func()) {
	h.t.Helper()
	log, err := os.Create(logFile)
	if err != nil {
		h.t.Fatal(err)
	}
	defer log.Close()
	c := h.in(context.Background(), namespace, args) // becomes the node
	c.Stdout, c.Stderr = log, log
	if err := c.Start(); err != nil {
		h.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = c.Process.Kill()
		_ = c.Wait()
	})
	h.t.Cleanup(stop)
	return stop
}

// ask calls a method of a node from inside its namespace.
func (h *hosts) ask(i int, out any, call ...string) error {
	n := h.lab.Nodes[i]
	ctx, cancel := context.WithTimeout(h.t.Context(), 20*time.Second)
	defer cancel()
	raw, err := h.in(ctx, n.Name, append([]string{"rpc", "--json", "--data-dir", n.Dir, "--rpc", n.RPC}, call...)).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: %s", err, raw)
	}
	return json.Unmarshal(raw, out)
}

// ready waits until all nodes are connected and can spend the coins of the genesis.
func (h *hosts) ready() {
	h.t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for i := range h.lab.Nodes {
		for {
			var s rpc.Status
			err := h.ask(i, &s, "getstatus")
			if err == nil && s.Height >= 2 && s.Peers == len(h.lab.Nodes)-1 {
				break
			}
			if time.Now().After(deadline) {
				log, _ := os.ReadFile(filepath.Join(h.lab.Nodes[i].Dir, "log"))
				h.t.Fatalf("%s is not ready: height %d, %d peers, %v\n%s", h.lab.Nodes[i].Name, s.Height, s.Peers, err, log)
			}
			time.Sleep(200 * time.Millisecond)
		}
	}
	h.note(&history.Record{Kind: history.Zero})
}

// play runs the scenario's events, taking the link between the bridges down and up.
func (h *hosts) play() {
	h.t.Helper()
	zero := time.Now()
	cable := func(state string) { h.ip("-n " + h.prefix + "switch link set cable0 " + state) }
	for _, e := range h.plan.Events {
		time.Sleep(time.Until(zero.Add(e.At)))
		switch e.Action {
		case scenario.Pay:
			h.pay(e.Payment)
			continue
		case scenario.Cut:
			cable("down")
		case scenario.Heal:
			cable("up")
		default:
			h.t.Fatalf("this test does not know how to %s", e.Text)
		}
		h.note(&history.Record{Kind: history.Do, Text: e.Text})
	}
	time.Sleep(time.Until(zero.Add(h.plan.Until)))
	h.note(&history.Record{Kind: history.End})
}

func (h *hosts) pay(p *scenario.Payment) {
	h.t.Helper()
	tx, err := h.purses.Pay(p)
	if err != nil {
		h.t.Fatal(err)
	}
	name := func(i int) string { return h.lab.Nodes[i].Name }
	line := &history.Record{Kind: history.Pay, Name: p.Name, From: name(p.From), To: name(p.To), Via: name(p.Via)}
	var id chain.Hash
	if err := h.ask(p.Via, &id, "sendrawtransaction", hex.EncodeToString(tx.Bytes())); err != nil {
		line.Why = err.Error()
	} else {
		line.ID = &id
	}
	h.note(line)
}
