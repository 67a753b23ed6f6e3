package nemesis_test

import (
	"fmt"
	"math/rand/v2"
)

// bridgePrefix marks the seeds of drawBridgePlan, as in b7.
const bridgePrefix = "b"

// The roles in a plan with a bridge, which is its last node. The node before that one is the shop's only peer, or the
// shop itself.
const (
	leaverNode = iota
	payerNode
	shopNode
)

// drawBridgePlan draws two groups that have never met, and a new node that links them:
//
//	leaver ╌╌ payer ── bridge ── (gate ──) shop
//
// A gate gives the reports more time to arrive before the blocks, so most plans have none.
func drawBridgePlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 3))
	p := plan{Seed: seed, Bridge: true, Shape: "chain", Transport: pick(r, "tcp", "quic", "both"), Miners: r.IntN(3) == 0}
	p.Peers = [][]int{leaverNode: nil, payerNode: {leaverNode}, shopNode: nil}
	if r.IntN(4) == 0 {
		p.Peers = append(p.Peers, []int{shopNode})
	}
	ends := []int{payerNode, len(p.Peers) - 1}
	p.Peers = append(p.Peers, pick(r, ends, []int{ends[1], ends[0]}))
	p.Power = make([]int, len(p.Peers))
	p.Power[leaverNode] = 1
	p.Power[payerNode] = 6
	return p
}

func (p *plan) describeBridge() string {
	bridge := len(p.Peers) - 1
	s := fmt.Sprintf("%s leaves %s; %s waits until %s links %s, transport %s",
		name(leaverNode), name(payerNode), name(shopNode), name(bridge), names(p.Peers[bridge]), p.Transport)
	if p.Miners {
		s += ", with real miners"
	}
	return s
}
