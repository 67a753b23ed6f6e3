package lab

import (
	"encoding/hex"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/byzantine"
	"cairn/lab/scenario"
	"cairn/wallet"
)

// plan creates a lab. Its folder stays locked until the test ends or calls end.
func plan(t *testing.T, dir string, nodes int) *Lab {
	t.Helper()
	l, err := Plan(t.Context(), Config{Dir: dir, Nodes: nodes, Program: []string{"cairn"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { end(t, l) })
	return l
}

// resumed continues the lab in dir. Its folder stays locked until the test ends or calls end.
func resumed(t *testing.T, dir string) *Lab {
	t.Helper()
	l, err := Resume(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { end(t, l) })
	return l
}

// downAtEnd shuts a lab down when the test ends.
func downAtEnd(t *testing.T, r *Running) {
	t.Cleanup(func() {
		if err := r.Down(); err != nil {
			t.Error(err)
		}
	})
}

// end releases a lab's folder and ports, as the exit of its process does.
func end(t *testing.T, l *Lab) {
	t.Helper()
	if err := l.release(); err != nil {
		t.Error(err)
	}
}

// played creates a lab, records a block of its first node, and releases the lab.
func played(t *testing.T, dir string, nodes int) *Lab {
	t.Helper()
	l := plan(t, dir, nodes)
	f, err := os.Create(filepath.Join(l.Nodes[0].Dir, NodeHistory))
	if err != nil {
		t.Fatal(err)
	}
	err = history.Write(f, &history.Record{Kind: history.Block, ID: new(chain.Hash)})
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	end(t, l)
	return l
}

func TestLabsHaveDistinctNetworks(t *testing.T) {
	l, other := plan(t, t.TempDir(), 3), plan(t, t.TempDir(), 3)
	p, q := network(t, l), network(t, other)
	if p.GenesisID() == q.GenesisID() || p.GenesisID() == chain.Dev().GenesisID() {
		t.Error("two labs have the same genesis")
	}
	funds := p.GenesisCoins().Created
	if len(funds) < 3 {
		t.Fatalf("the genesis pays %d coins", len(funds))
	}
	for i, n := range l.Nodes {
		w, err := wallet.Open(n.Wallet)
		if err != nil {
			t.Fatal(err)
		}
		own, err := w.Address(wallet.Receive, 0)
		if err != nil {
			t.Fatal(err)
		}
		if funds[i].Owner != own || funds[i].Value != genesisFunds || n.Address != p.FormatAddress(own) {
			t.Errorf("%s's wallet is not funded: %v", n.Name, funds[i])
		}
	}
}

func network(t *testing.T, l *Lab) *chain.Params {
	t.Helper()
	p, err := l.Params()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// setTimeout changes one of the package's timeouts until the test ends.
func setTimeout(t *testing.T, timeout *time.Duration, to time.Duration) {
	before := *timeout
	t.Cleanup(func() { *timeout = before })
	*timeout = to
}

// A command does not wait forever for a lab that is suspended with Ctrl-Z.
func TestCommandTimesOutIfLabIsSuspended(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	setTimeout(t, &answerTimeout, time.Millisecond)
	l := &Lab{PID: 7, Control: Control{Addr: silent.Addr().String()}}
	if _, err := l.Faults(t.Context()); err == nil || !strings.Contains(err.Error(), "process 7 may be suspended") {
		t.Error(err)
	}
}

func TestReservePortsReturnsDistinctPorts(t *testing.T) {
	r, err := reservePorts(40)
	if err != nil {
		t.Fatal(err)
	}
	defer r.release()
	ports := slices.Sorted(slices.Values(r.ports))
	if len(slices.Compact(ports)) != 40 {
		t.Errorf("duplicates among 40 ports: %v", ports)
	}
}

func TestNeighboursFormConnectedTopology(t *testing.T) {
	for n := 1; n <= MaxNodes; n++ {
		for i := range n {
			links := neighbours(scenario.Topology{}, i, n)
			if i > 0 && !slices.Contains(links, i-1) {
				t.Fatalf("of %d nodes, node %d is not linked to the one before it", n, i)
			}
			if slices.Contains(links, i) || slices.ContainsFunc(links, func(j int) bool { return j < 0 || j >= n }) {
				t.Fatalf("of %d nodes, node %d dials %v", n, i, links)
			}
			if n <= maxFullMesh && len(links) != n-1 {
				t.Fatalf("of %d nodes, node %d dials only %v", n, i, links)
			}
			if n > maxFullMesh && len(links) > 4 {
				t.Fatalf("of %d nodes, node %d dials %d", n, i, len(links))
			}
		}
	}
	if ring := neighbours(scenario.Topology{Shape: scenario.Ring}, 4, 5); !slices.Equal(ring, []int{0, 3}) {
		t.Errorf("the last of a ring of five dials %v", ring)
	}
	if star := neighbours(scenario.Topology{Shape: scenario.Star}, 4, 5); !slices.Equal(star, []int{0}) {
		t.Errorf("the last of a star of five dials %v", star)
	}
}

// A Byzantine node and the lab's payments on its behalf never spend the same coins.
func TestByzantineNodeHasItsOwnCoins(t *testing.T) {
	l := plan(t, t.TempDir(), 2)
	purses, err := l.openPurses()
	if err != nil {
		t.Fatal(err)
	}
	purses.Reserve()
	r := &Running{Lab: l, purses: purses, lent: map[int][]chain.Coin{}}
	pay := func(make func() (*chain.Tx, error)) chain.OutPoint {
		tx, err := make()
		if err != nil {
			t.Fatal(err)
		}
		return tx.Inputs[0].Prev
	}
	payment := func() (*chain.Tx, error) { return purses.Pay(&scenario.Payment{From: 1, Amount: 1}) }
	spent := []chain.OutPoint{pay(payment), pay(payment)}
	key, err := l.purseSecret(1)
	if err != nil {
		t.Fatal(err)
	}
	order := byzantine.Order{Key: hex.EncodeToString(key[:]), Coins: r.reserveByzantineCoins(1)}
	part, err := order.Part(network(t, l), nil)
	if err != nil || len(part.Purse.Coins) == 0 {
		t.Fatalf("the node has %d coins: %v", len(part.Purse.Coins), err)
	}
	for range 10 {
		spent = append(spent, pay(payment), pay(func() (*chain.Tx, error) { return purses.Probe(1) }))
	}
	for _, c := range part.Purse.Coins {
		if c.Owner != part.Purse.Key.Public() || slices.Contains(spent, c.OutPoint) {
			t.Errorf("the node cannot spend %v", c)
		}
	}
}

func TestConsensusParametersUseScenarioBlockInterval(t *testing.T) {
	s, err := scenario.Parse("nodes ann ben\npower 3 1\nblocks every 4s\ndifficulty fixed\nuntil 60s\nat 5s ann pays ben 20000")
	if err != nil {
		t.Fatal(err)
	}
	l, err := Plan(t.Context(), Config{Dir: t.TempDir(), Scenario: s})
	if err != nil {
		t.Fatal(err)
	}
	defer end(t, l)
	if p := network(t, l); p.Spacing != 4 || p.Ahead != 48 || p.HalfLife < 1<<30 {
		t.Errorf("%+v", p)
	}
	r := &Running{Lab: l, percent: 100}
	if l.Nodes[0].Name != "ann" || r.nodeHashRate(0) != 3*r.nodeHashRate(1) || r.nodeHashRate(0)+r.nodeHashRate(1) != blockWork/4 {
		t.Errorf("%s: %f, %f", l.Nodes[0].Name, r.nodeHashRate(0), r.nodeHashRate(1))
	}
}

func TestPlanRejectsInvalidNodeCount(t *testing.T) {
	for _, n := range []int{-1, 0, MaxNodes + 1} {
		if _, err := Plan(t.Context(), Config{Dir: t.TempDir(), Nodes: n}); err == nil {
			t.Errorf("created a lab of %d nodes", n)
		}
	}
}
