package daemon_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/marcopolo/simnet"

	"cairn/chain"
	"cairn/node"
	"cairn/p2p"
	"cairn/test/testproc"
)

// TestVirtualNetworkMeasuresGossipTimePerBlockEncoding compares the encodings in which a block of 2,000 payments can be
// announced, by the time that
// gossip takes to spread them from any node in five simulated networks. It assumes that nodes check blocks in no
// time and have everything that the encoding omits. It only measures, and runs only with CAIRN_VIRTUAL_NODES=100.
func TestVirtualNetworkMeasuresGossipTimePerBlockEncoding(t *testing.T) {
	if os.Getenv("CAIRN_VIRTUAL_NODES") == "" {
		t.Skip("needs CAIRN_VIRTUAL_NODES=100")
	}
	const payments, worlds = 2000, 5
	for _, form := range []struct {
		name string
		each int // bytes per payment
	}{{"ids of 3 bytes", 3}, {"ids of 6 bytes", 6}, {"full ids", 32}, {"whole payments", 224}} {
		t.Run(form.name, func(t *testing.T) {
			var all spreads
			for world := range uint64(worlds) {
				inBubble(t, func(t *testing.T) { all.measure(t, world, payments*form.each) })
			}
			all.tell(t)
		})
	}
}

// spreads holds the times in which blocks reached the nodes.
type spreads struct {
	half, most           []time.Duration
	boundHalf, boundMost []time.Duration // lower bounds from the shortest paths
	sent                 []int           // average number of bytes sent by a node
}

// measure announces blocks of the given size one after another, each from another node of a network.
func (s *spreads) measure(t *testing.T, world uint64, size int) {
	v := newVirtual(t, chain.Regtest())
	v.r = rand.New(rand.NewPCG(world, 5))
	nodes, ears := v.ears()
	for i := range 3 {
		first := v.r.IntN(len(nodes))
		b := &chain.CompactBlock{Coinbase: &chain.Coinbase{Height: uint64(i), Extra: make([]byte, 60)}, Width: 6, Short: make([]uint64, size/6)}
		start, before := time.Now(), sentOnBlocks(nodes)
		if err := nodes[first].PublishBlock(b); err != nil {
			t.Fatal(err)
		}
		took := []time.Duration{0}
		for k, e := range ears {
			if k != first {
				took = append(took, e.wait(t).Sub(start))
			}
		}
		slices.Sort(took)
		time.Sleep(15 * time.Second)
		half, most := bound(nodes, first, size)
		s.half, s.boundHalf = append(s.half, took[halfOf(len(took))-1]), append(s.boundHalf, half)
		s.most, s.boundMost = append(s.most, took[nearlyAllOf(len(took))-1]), append(s.boundMost, most)
		s.sent = append(s.sent, (sentOnBlocks(nodes)-before)/len(nodes))
	}
}

func (s *spreads) tell(t *testing.T) {
	for _, of := range []struct {
		what        string
		took, bound []time.Duration
	}{{"half", s.half, s.boundHalf}, {"99 %", s.most, s.boundMost}} {
		t.Logf("%s of the nodes in %v, at worst %v; the shortest paths take %v, at worst %v (medians of %d)",
			of.what, testproc.Median(of.took), slices.Max(of.took), testproc.Median(of.bound), slices.Max(of.bound), len(of.took))
	}
	t.Logf("a node sends %d bytes for a block", testproc.Median(s.sent))
}

func sentOnBlocks(nodes []*p2p.Network) (sum int) {
	for _, n := range nodes {
		sum += int(n.ByTopic()["block"].Out)
	}
	return sum
}

// ears starts networks without nodes, each of which dials some of the others.
func (v *virtual) ears() (nodes []*p2p.Network, ears []gossipRelay) {
	v.Helper()
	for i := range virtualNodes(v.T) {
		cfg := config(v.T, v.p).Network
		cfg.Listen = []string{fmt.Sprintf("/ip4/%s/udp/8000/quic-v1", simnet.IntToPublicIPv4(i))}
		cfg.Genesis, cfg.MaxBlock = v.p.GenesisID(), 16*v.p.MaxBlock // allows as many ids as whole payments would need
		for _, other := range v.r.Perm(len(nodes))[:min(dials, len(nodes))] {
			cfg.Peers = append(cfg.Peers, nodes[other].Addrs()[0])
		}
		e := gossipRelay{heard: make(chan time.Time, 16)}
		n, err := v.open(v.Context(), cfg, e)
		if err != nil {
			v.Fatal(err)
		}
		v.Cleanup(n.Close)
		nodes, ears = append(nodes, n), append(ears, e)
	}
	time.Sleep(20 * time.Second) // time for connections and the gossip mesh
	return nodes, ears
}

// gossipRelay relays all gossip, and reports when it receives a block.
type gossipRelay struct {
	observer
	heard chan time.Time
}

func (r gossipRelay) GossipBlock(context.Context, node.Peer, *chain.CompactBlock) node.Disposition {
	r.heard <- time.Now()
	return node.Accept
}

// wait returns when the next block was received.
func (r gossipRelay) wait(t *testing.T) time.Time {
	t.Helper()
	select {
	case at := <-r.heard:
		return at
	case <-time.After(time.Minute):
		t.Fatal("a node did not receive the block")
		return time.Time{}
	}
}

func (gossipRelay) GossipTx(context.Context, node.Peer, *chain.Tx) node.Disposition {
	return node.Accept
}

func (gossipRelay) GossipTip(context.Context, node.Peer, node.TipClaim, []byte) node.Disposition {
	return node.Accept
}

// bound returns the minimum time until half and nearly all of the nodes can have the given number of bytes from
// one of them, if each node relays them only once complete, and its links carry nothing else.
func bound(nodes []*p2p.Network, origin, size int) (half, most time.Duration) {
	of := map[node.Peer]*p2p.Network{}
	for _, n := range nodes {
		of[n.ID()] = n
	}
	hop := linkDelay + time.Duration(size)*8*time.Second/linkRate
	first := nodes[origin].ID()
	far := map[node.Peer]time.Duration{first: 0}
	queue := []node.Peer{first} // nearest first
	for i := 0; i < len(queue); i++ {
		for _, next := range of[queue[i]].Peers() {
			if _, seen := far[next.Peer]; !seen {
				far[next.Peer] = far[queue[i]] + hop
				queue = append(queue, next.Peer)
			}
		}
	}
	return far[queue[halfOf(len(queue))-1]], far[queue[nearlyAllOf(len(queue))-1]]
}

// halfOf and nearlyAllOf return 50 % and 99 % of n nodes.
func halfOf(n int) int { return n / 2 }

func nearlyAllOf(n int) int { return (n*99 + 99) / 100 }
