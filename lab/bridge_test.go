package lab

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testproc"
)

// trio is a network of three linked nodes, real or simulated.
type trio interface {
	submit(node int, b *chain.Block)
	cut(last bool)                      // cuts off or reconnects the last node
	stand(tip chain.Hash, nodes ...int) // waits until the nodes' best tip is tip
}

// exchange runs the same script on real and simulated nodes: a coin is spent on both sides of a cut, and the
// side with more blocks wins. It returns the final tip of all nodes.
func exchange(p *chain.Params, on trio) chain.Hash {
	pay := func(to int) *chain.Tx {
		return chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 1000, chain.Output{Value: chain.CRN, To: chaintest.Address(to)})
	}
	grow := func(node int, from chain.State, name string, txs ...*chain.Tx) chain.State {
		b := chaintest.Block(p, from, chaintest.Plan{Name: name, Txs: txs})
		on.submit(node, b)
		return chaintest.After(p, from, b)
	}
	first := grow(0, p.GenesisState(), "first")
	on.stand(first.ID, 0, 1, 2)
	both := grow(1, first, "second")
	on.stand(both.ID, 0, 1, 2)
	on.cut(true)
	left := grow(0, both, "left", pay(1))
	on.stand(left.ID, 0, 1)
	right := grow(2, grow(2, both, "right", pay(2)), "right, too")
	on.stand(right.ID, 2)
	on.stand(left.ID, 0, 1)
	on.cut(false)
	on.stand(right.ID, 0, 1, 2)
	return grow(1, right, "together").ID
}

// Real and simulated nodes reach the same tip in the same script.
func TestRealAndSimulatedNodesReachSameTip(t *testing.T) {
	p := chain.Regtest()
	real, simulated := realTrio(t, p), simulatedTrio(t, p)
	want, got := exchange(p, real), exchange(p, simulated)
	if want != got {
		t.Fatalf("final tips %v and %v", want, got)
	}
	real.stand(want, 0, 1, 2)
	simulated.stand(want, 0, 1, 2)
}

// realNodes is a network of daemons in this process, with databases in memory and libp2p on loopback.
type realNodes struct {
	t     *testing.T
	nodes []rpc.Backend
}

func realTrio(t *testing.T, p *chain.Params) *realNodes {
	all := &realNodes{t: t}
	var peers []string
	for range 3 {
		key, err := p2p.NewKey()
		if err != nil {
			t.Fatal(err)
		}
		d, err := daemon.New(daemon.Config{
			Params: p, Store: store.NewMemory(p), Pay: new(chaintest.Address(9)), Threads: 1, Logger: slog.New(slog.DiscardHandler),
			Network: p2p.Config{Key: key, Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Agent: "cairn/test", Peers: slices.Clone(peers)},
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(d.Close)
		peers = append(peers, d.Network().Addrs()[0])
		all.nodes = append(all.nodes, d.Backend())
	}
	all.linked(2, 2, 2)
	return all
}

func (r *realNodes) linked(peers ...int) {
	r.t.Helper()
	testproc.Until(r.t, "the nodes are linked", func() bool {
		return !slices.ContainsFunc([]int{0, 1, 2}, func(i int) bool { return len(r.nodes[i].Network.Peers()) != peers[i] })
	})
}

func (r *realNodes) submit(node int, b *chain.Block) {
	r.t.Helper()
	if err := r.nodes[node].Node.SubmitBlock(r.t.Context(), b); err != nil {
		r.t.Fatal(err)
	}
}

func (r *realNodes) cut(last bool) {
	r.t.Helper()
	if err := r.nodes[2].Network.SetActive(r.t.Context(), !last); err != nil {
		r.t.Fatal(err)
	}
	if last {
		r.linked(1, 1, 0)
	} else {
		r.linked(2, 2, 2)
	}
}

func (r *realNodes) stand(tip chain.Hash, nodes ...int) {
	r.t.Helper()
	testproc.Until(r.t, "the nodes follow "+tip.Short(), func() bool {
		return !slices.ContainsFunc(nodes, func(i int) bool { return r.tip(i) != tip })
	})
}

func (r *realNodes) tip(i int) chain.Hash {
	s, err := r.nodes[i].Open()
	if err != nil {
		r.t.Fatal(err)
	}
	defer s.Close()
	e, err := s.Tip()
	if err != nil {
		r.t.Fatal(err)
	}
	return e.State.ID
}

type simulatedNodes struct {
	t *testing.T
	n *sim.Network
}

func simulatedTrio(t *testing.T, p *chain.Params) *simulatedNodes {
	n, err := sim.New(sim.Config{
		Params: p, Nodes: []sim.Host{{Name: "one"}, {Name: "two"}, {Name: "three"}},
		Links: scenario.Links{Delay: 50 * time.Millisecond}, HopClaims: true, Seed: 1,
	})
	if err != nil {
		t.Fatal(err)
	}
	return &simulatedNodes{t, n}
}

func (s *simulatedNodes) submit(node int, b *chain.Block) {
	s.t.Helper()
	if err := s.n.Submit(node, b); err != nil {
		s.t.Fatal(err)
	}
}

func (s *simulatedNodes) cut(last bool) {
	if last {
		s.n.Do(&scenario.Event{Action: scenario.Cut, Groups: [][]int{{0, 1}, {2}}})
	} else {
		s.n.Do(&scenario.Event{Action: scenario.Heal})
	}
}

// stand advances the virtual time by up to a minute.
func (s *simulatedNodes) stand(tip chain.Hash, nodes ...int) {
	s.t.Helper()
	for end := s.n.Now() + 60_000; slices.ContainsFunc(nodes, func(i int) bool { return s.n.Tip(i).ID != tip }); {
		if err := s.n.Run(s.n.Now() + 100); err != nil {
			s.t.Fatal(err)
		}
		if s.n.Now() > end {
			s.t.Fatalf("simulated nodes %v do not follow %s", nodes, tip.Short())
		}
	}
}
