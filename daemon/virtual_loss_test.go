package daemon_test

import (
	"testing"
	"time"

	"cairn/chain"
)

// lose makes a node drop half of the messages from all other nodes, and all other nodes half of its messages.
func (v *virtual) lose(p *testNode) {
	for _, other := range v.nodes {
		p.Daemon.Network().Lose(other.self, 50)
		other.Daemon.Network().Lose(p.self, 50)
	}
}

func TestVirtualNetworkConvergesWithHalfOfMessagesLost(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		for range 3 {
			v.join(nil)
		}
		v.meet()
		v.nodes[0].generate(670)
		v.within(time.Minute, "all agree before the split", sameTip(v.nodes...))

		v.part(1, true)
		v.nodes[0].generate(10)
		v.nodes[1].generate(30)
		time.Sleep(time.Minute)
		for _, p := range v.nodes {
			v.lose(p)
		}
		v.part(1, false)
		v.within(5*time.Minute, "the sides reconnect", func() bool { return len(v.nodes[0].peers()) > 0 })
		t.Log("same tip after", v.within(time.Minute, "all agree after the split", sameTip(v.nodes...)))

		v.lose(v.join(nil))
		t.Log("700 blocks fetched after", v.within(time.Minute, "the joiner has the chain", sameTip(v.nodes...)))

		for i := range 8 {
			v.nodes[0].submit(pay(v.p, i, 1000, i+1))
		}
		t.Log("8 payments spread after", v.within(2*time.Minute, "all nodes have the payments",
			all(v.nodes, func(p *testNode) bool { return p.Node.PoolInfo().Count == 8 })))
	})
}
