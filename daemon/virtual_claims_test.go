package daemon_test

import (
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/p2p"
	"cairn/rpc"
)

// longestLag is the time after which a distant node's new tip is known in a large network, without the links' delays.
const longestLag = 15 * time.Second

// A line is the worst case, because each claim passes the greatest number of relays.
func TestDistantClaimsLagOnlyOnTheSafeSide(t *testing.T) {
	if testing.Short() {
		t.Skip("runs thirteen nodes with libp2p")
	}
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		v.join(nil)
		for i := range 12 {
			v.join(dialling(v.nodes[i]))
		}
		first, peer, last := v.nodes[0], v.nodes[1], v.nodes[12]
		const links = 1500 * time.Millisecond // time for a block or a claim to travel along the line and back
		time.Sleep(longestLag)
		opinion := func(of *testNode, block chain.Hash) rpc.Opinion {
			a, err := first.Node.BlockAgreement(block)
			at := slices.IndexFunc(a.Peers, func(o rpc.Opinion) bool { return o.Peer == p2p.Name(of.self) })
			if err != nil || at < 0 || a.Peers[at].Depth == nil {
				t.Fatalf("no depth in %+v: %v", a, err)
			}
			return a.Peers[at]
		}
		await := func(most time.Duration, what string, holds func() bool) {
			for began := time.Now(); !holds(); time.Sleep(100 * time.Millisecond) {
				if time.Since(began) > most {
					t.Fatalf("not within %v: %s", most, what)
				}
			}
		}

		block := first.generate(1)[0]
		await(links, "the peer confirms", func() bool { return *opinion(peer, block).Depth == 1 })
		await(longestLag+links, "the distant node confirms", func() bool { return *opinion(last, block).Depth == 1 })
		if age := time.Duration(opinion(last, block).Age); age < time.Second {
			t.Errorf("a claim that relays have held is %v old", age)
		}

		last.invalidate(block)
		await(links, "the distant node has left the branch", func() bool { return *opinion(last, block).Depth < 1 })

		time.Sleep(1500 * time.Millisecond) // its last claim is the repetition, which relays hold
		last.online(false)
		await(converge.Fresh+links, "the distant node is silent", func() bool { return !opinion(last, block).Recent() })
	})
}
