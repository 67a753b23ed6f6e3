package lab_test

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/cairn/cairntest"
	"cairn/daemon/history"
	"cairn/lab"
	"cairn/lab/judge"
	"cairn/lab/purse"
	"cairn/lab/scenario"
	"cairn/rpc"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var netnsFlag = flag.Bool("netns", false, "run the tests that put nodes in network namespaces (root only)")

// hosts runs a scenario on computers that each have a network namespace.
type hosts struct {
	all    []*labtest.Host
	t      *testing.T
	lab    *lab.Lab
	plan   *scenario.Scenario
	purses *purse.Purses
	record *os.File
}

// The judge must reach the same verdict for a link that is really down as for the lab's own links. The nodes are
// ordinary ones that record their history.
func TestPartitionBetweenNetworkNamespacesHeals(t *testing.T) {
	needNamespaces(t)
	h := newHosts(t, "partition")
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
	err := labtest.CheckNamespaces()
	if err != nil {
		t.Fatal(err)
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
	l, err := lab.Plan(t.Context(),
		lab.Config{Dir: filepath.Join(t.TempDir(), "lab"), Scenario: plan, Program: []string{cairntest.Program(t)}})
	if err != nil {
		t.Fatal(err)
	}
	h := &hosts{t: t, lab: l, plan: plan, all: labtest.NewLAN(t, labtest.PrivateSubnet, len(l.Nodes))}
	h.openPurses()
	if h.record, err = os.Create(filepath.Join(l.Dir, lab.HistoryFile)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.record.Close() })
	network := []byte(testfile.Text(t, l.Network))
	first := &history.Record{Kind: history.Lab, Version: history.Version, Scenario: text, Network: network}
	for _, n := range l.Nodes {
		first.Nodes = append(first.Nodes, history.Participant{Name: n.Name, Address: n.Address, Peer: n.Peer, Power: n.Power})
	}
	h.note(first)
	return h
}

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
		"--listen", fmt.Sprintf("/ip4/%s/tcp/%d", h.all[i].Address(), n.P2P), "--discover", "none", "--nat", "off",
		"--record", filepath.Join(n.Dir, lab.NodeHistory), "--mine", "--mine-to", n.Address, "--threads", "1",
		"--hashrate", fmt.Sprintf("%.0f", h.lab.HashRate*float64(n.Power)/float64(power)),
	}
	for j, other := range h.lab.Nodes {
		if i != j {
			args = append(args, "--peer", fmt.Sprintf("/ip4/%s/tcp/%d/p2p/%s", h.all[j].Address(), other.P2P, other.Peer))
		}
	}
	launch(h.t, h.all[i], n.Dir, filepath.Join(n.Dir, "log"), args)
}

// launch starts a node on a computer. It stops with the test, or when the caller calls stop.
func launch(t *testing.T, on *labtest.Host, home, logFile string, args []string) (stop func()) {
	t.Helper()
	log, err := os.Create(logFile)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	t.Cleanup(func() {
		if t.Failed() {
			text := testfile.Text(t, logFile)
			t.Logf("%s:\n%s", logFile, text[max(0, len(text)-1500):])
		}
	})
	c := testproc.Command(context.Background(), home, cairntest.Program(t), args...)
	c.Stdout, c.Stderr = log, log
	return on.Launch(c)
}

// output runs a command on a computer, and returns its standard output.
func output(ctx context.Context, t *testing.T, on *labtest.Host, home string, args []string) (string, error) {
	return on.Output(testproc.Command(ctx, home, cairntest.Program(t), args...))
}

// ask calls a method of a node from inside its namespace.
func (h *hosts) ask(i int, out any, call ...string) error {
	n := h.lab.Nodes[i]
	ctx, cancel := context.WithTimeout(h.t.Context(), 20*time.Second)
	defer cancel()
	raw, err := output(ctx, h.t, h.all[i], n.Dir, append([]string{"rpc", "--json", "--data-dir", n.Dir, "--rpc", n.RPC}, call...))
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(raw), out)
}

// ready waits until all nodes are connected and can spend the coins of the genesis.
func (h *hosts) ready() {
	h.t.Helper()
	var waiting string
	defer func() { h.t.Log("last waited for", waiting) }()
	testproc.Until(h.t, "all nodes are ready", func() bool {
		for i, n := range h.lab.Nodes {
			var s rpc.Status
			if err := h.ask(i, &s, "getstatus"); err != nil || s.Height < 2 || s.Peers != len(h.lab.Nodes)-1 {
				waiting = fmt.Sprintf("%s: height %d, %d peers, error %v", n.Name, s.Height, s.Peers, err)
				return false
			}
		}
		return true
	})
	h.note(&history.Record{Kind: history.Zero})
}

// play runs the scenario's events, taking the link between the two sides down and up.
func (h *hosts) play() {
	h.t.Helper()
	zero := time.Now()
	var repair func()
	for _, e := range h.plan.Events {
		time.Sleep(time.Until(zero.Add(e.At)))
		switch e.Action {
		case scenario.Pay:
			h.pay(e.Payment)
		case scenario.Cut:
			repair = labtest.Separate(h.side(e.Groups[0]))
			h.note(&history.Record{Kind: history.Do, Text: e.Text})
		case scenario.Heal:
			h.note(&history.Record{Kind: history.Do, Text: e.Text}) // first, because blocks cross while the links come up
			repair()
		default:
			h.t.Fatalf("this test does not know how to %s", e.Text)
		}
	}
	time.Sleep(time.Until(zero.Add(h.plan.Until)))
	h.note(&history.Record{Kind: history.End})
}

func (h *hosts) side(nodes []int) (side []*labtest.Host) {
	for _, i := range nodes {
		side = append(side, h.all[i])
	}
	return side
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
