package daemon_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/rpc"
)

// These tests follow news that is sent only once to a node two hops away. They look before a repeated claim or card
// could repair its loss.

// joinAs starts a node with a name, which dials only the given peers.
func (v *virtual) joinAs(name string, peers ...*testNode) *testNode {
	v.Helper()
	return v.join(func(cfg daemon.Config) daemon.Config {
		cfg.Network.Agent = "cairn(" + name + ")"
		return dialling(peers...)(cfg)
	})
}

// opinionOf returns what tn knows about another node, or nil if that node plays no part in its verdicts.
func (tn *testNode) opinionOf(other *testNode) *rpc.Opinion {
	tn.t.Helper()
	a, err := tn.Node.BlockAgreement(tn.tip().ID)
	if err != nil {
		tn.t.Fatal(err)
	}
	i := slices.IndexFunc(a.Peers, func(o rpc.Opinion) bool { return o.Peer == p2p.Name(other.self) })
	if i < 0 {
		return nil
	}
	return &a.Peers[i]
}

// The miner has vanished before the bridge starts:
//
//	miner ╌╌ alice ── bridge ── bert
func TestNewBridgeCarriesReportsToBothEnds(t *testing.T) {
	for _, delay := range []time.Duration{0, 3 * linkDelay, 10 * linkDelay} {
		t.Run(fmt.Sprint("links of ", linkDelay+delay), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, statingRates())
				alice, bert := v.joinAs("alice"), v.joinAs("bert")
				miner := v.joinAs("max", alice)
				miner.generate(1) // so its hash rate is unknown
				time.Sleep(30 * time.Second)
				miner.Daemon.Network().SetActive(false) // without notice, like a crash
				time.Sleep(30 * time.Second)

				v.slow.Store(int64(delay))
				bridge := v.joinAs("bridge", alice, bert)
				linked(t, 2, bridge)
				time.Sleep(5 * time.Second)
				for end, other := range map[*testNode]*testNode{alice: bert, bert: alice} {
					want := other.cfg.Network.Agent
					if o := end.opinionOf(other); o == nil || o.Agent != want || o.Hashrate == nil {
						t.Errorf("the other end lacks the name or hash rate of %s: %+v", want, o)
					}
				}
				if o := bert.opinionOf(miner); o == nil || o.Agent != "cairn(max)" || !o.Missing() {
					t.Errorf("bert does not miss max: %+v", o)
				}

				block := bert.generate(10)[0]
				v.within(time.Minute, "all have the blocks", sameTip(alice, bridge, bert))
				time.Sleep(5 * time.Second)
				a, err := bert.Node.BlockAgreement(block)
				if err != nil || a.Verdict.Outcome != verdict.NotYet || a.Verdict.Risk != nil {
					t.Errorf("bert's verdict ignores max: %+v, %v", a.Verdict, err)
				}
			})
		})
	}
}

// Ann claims as often as she may, while the far node receives nothing:
//
//	ann ── relay ── far
func TestStalledNodeKnowsWhetherDistantMinerRuns(t *testing.T) {
	for _, c := range []struct {
		name     string
		restarts int
		stops    bool
	}{
		{name: "stop", stops: true},
		{name: "restart", restarts: 1},
		{name: "restart and stop", restarts: 1, stops: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, chain.Regtest())
				relay := v.joinAs("relay")
				ann, far := v.joinAs("ann", relay), v.joinAs("far", relay)
				mineFor := func(d time.Duration) {
					for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
						ann.generate(1)
					}
				}
				linked(t, 2, relay)
				mineFor(5 * time.Second)
				if far.opinionOf(ann) == nil {
					t.Fatal("the far node does not hear ann")
				}

				end := time.Now().Add(7 * time.Second) // a longer silence can close the connection
				v.stallUntil(far, end)
				mineFor(3 * time.Second)
				for range c.restarts {
					ann = ann.restart()
					mineFor(3 * time.Second)
				}
				if c.stops {
					ann.Close()
				}
				time.Sleep(time.Until(end) + time.Second)
				if o := far.opinionOf(ann); (o == nil) != c.stops {
					t.Errorf("the far node's view of ann is %+v", o)
				}
			})
		})
	}
}
