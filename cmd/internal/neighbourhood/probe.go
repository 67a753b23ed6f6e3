package neighbourhood

import (
	"context"
	"maps"
	"net/netip"
	"sync"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/converge/stall"
	"cairn/rpc"
)

const (
	probesLast   = 2 * time.Second        // time for which the answer of a neighbour without a problem is reused
	probeTimeout = 500 * time.Millisecond // a paused neighbour must not hold up this node's status
)

// probeCache asks running neighbours over RPC why they may not be connected. It is safe for concurrent use.
type probeCache struct {
	mu      sync.Mutex // guards the fields below
	at      time.Time
	answers map[string]*probeAnswer // by data directory
}

type probeAnswer struct {
	off  bool     // whether the node's network is switched off
	bans []string // the user's bans there that apply to this node
}

// addAnswers sets the fields Off and UserBans in a list that describes the given nodes.
func (c *probeCache) addAnswers(list []rpc.Neighbour, nodes []entry, self localnode.Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) >= probesLast {
		c.answers, c.at = askNeighbours(nodes, self), time.Now()
	} else if blamed := c.blamed(nodes); len(blamed) > 0 { // the user may just have applied the cure
		maps.Copy(c.answers, askNeighbours(blamed, self))
	}
	for i, n := range nodes {
		if a := c.answers[n.Dir]; a != nil && n.isRunning() {
			list[i].Off, list[i].UserBans = a.off, stall.NewUserBans(a.bans)
		}
	}
}

// blamed returns the nodes that were cut off, or had banned this one, when they last answered.
func (c *probeCache) blamed(nodes []entry) (blamed []entry) {
	for _, n := range nodes {
		if a := c.answers[n.Dir]; a != nil && (a.off || len(a.bans) > 0) {
			blamed = append(blamed, n)
		}
	}
	return blamed
}

func askNeighbours(nodes []entry, self localnode.Node) map[string]*probeAnswer {
	own, _ := localnode.ReadStart(self.Dir) // without it, a ban of this node's id goes unnoticed
	answers := map[string]*probeAnswer{}
	var probes sync.WaitGroup
	for _, n := range nodes {
		if n.isRunning() {
			a := &probeAnswer{}
			answers[n.Dir] = a
			probes.Go(func() { a.off, a.bans = askNeighbour(n.Node, own.PeerID) })
		}
	}
	probes.Wait()
	return answers
}

// askNeighbour returns whether a node is switched off, and the user's bans there that apply to the given peer on this
// computer. A node that does not answer has neither.
func askNeighbour(n localnode.Node, peer string) (off bool, targets []string) {
	client, _, err := target.DialNode(n)
	if err != nil {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	var info rpc.NetworkInfo
	if client.Call(ctx, "getnetworkinfo", &info) != nil {
		return false, nil
	}
	var bans []rpc.Ban
	_ = client.Call(ctx, "listbanned", &bans) // without the bans, the answer still says whether the node is cut off
	for _, b := range bans {
		subnet, _ := netip.ParsePrefix(b.Address) // the zero prefix contains nothing
		if b.Reason == "" && (b.Address == peer || subnet.Contains(netip.MustParseAddr("127.0.0.1"))) {
			targets = append(targets, b.Address)
		}
	}
	return !info.Active, targets
}
