package daemon_test

import (
	"flag"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
)

var relayCases = flag.Bool("relay-cases", false, "run TestRelayCases and TestRelayOnSlowLink")

func skipUnlessRelayCases(t *testing.T) {
	if !*relayCases {
		t.Skip("only with -relay-cases, as in make relay")
	}
}

// TestRelayCases measures particular networks, and holds them to tighter limits than TestRelay.
func TestRelayCases(t *testing.T) {
	skipUnlessRelayCases(t)
	for name, measure := range map[string]func(*relayNet){
		"star":          (*relayNet).measureStar,
		"stale blocks":  (*relayNet).measureStaleBlocks,
		"class":         func(n *relayNet) { n.measureCopies(class, 30, 8, 13) },
		"campus class":  func(n *relayNet) { n.measureCopies(campusClass, 30, 8, 18) },
		"lab":           func(n *relayNet) { n.measureCopies(largeLab, 64, 6, 35) },
		"slow teacher":  (*relayNet).measureSlowTeacher,
		"busy hub":      (*relayNet).measureBusyHub,
		"saturated hub": func(n *relayNet) { n.measureBurstAtHub(mbit, 3*time.Minute) },
		"chains":        (*relayNet).measureChains,
		"mute nodes":    (*relayNet).measureMuteNodes,
		"late rooms":    func(n *relayNet) { n.measureLateLink(lateRooms(16), 16) },
		"late hubs":     func(n *relayNet) { n.measureLateLink(lateHubs(16), 16) },
		"two busy hubs": func(n *relayNet) { n.measureLateLink(roomAtTwoHubs, 31) },
		"heal":          (*relayNet).measureHeal,
		"ten servers":   func(n *relayNet) { n.measureCopies(tenServers, 30, 14, 21) },
		"tied branches": (*relayNet).measureRefusedPayments,
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				n := newRelayNet(t, chain.Regtest(), 1)
				n.periodicPolls = true
				measure(n)
			})
		})
	}
}

// wantDelays logs the delays with which messages have reached the last node, and checks the longest.
func (n *relayNet) wantDelays(what string, delays []time.Duration, limit time.Duration) {
	n.Helper()
	slices.Sort(delays)
	worst := delays[len(delays)-1]
	n.Logf("%s: median %v, worst %v", what, delays[len(delays)/2], worst)
	if worst > limit {
		n.Errorf("%s: want at most %v", what, limit)
	}
}

func (n *relayNet) measureStar() {
	n.build(starShape, 31, promptRounds)
	n.wantPromptDelivery()
}

// In roomAtTwoHubs, the nodes 0 and 1 are linked hubs with eleven leaves each. The last seven nodes form a room, whose
// last node adds both hubs. Its claim lists a member of each hub's mesh, the other hub, so both could prune it.
var roomAtTwoHubs = shape{
	name: "room at two hubs",
	dials: func(i, j int) bool {
		if i >= 24 {
			return j >= 24
		}
		return j == i%2 || i == 1
	},
	addsLater: func(i, j int) bool { return i == 30 && j < 2 },
}

func (n *relayNet) measureLateLink(s shape, size int) {
	n.build(s, size, promptRounds)
	time.Sleep(time.Minute)
	n.wantPromptDelivery()
}

// measureHeal cuts a full mesh into halves. Claims are lost until all links are back, because one that is sent in
// between lists only its author's side, and so happens to reunite the meshes.
func (n *relayNet) measureHeal() {
	const size = 16
	n.build(bothWays, size, promptRounds+burstSize)
	n.part(size/2, true)
	time.Sleep(3 * time.Second)
	n.tap.dropClaims.Store(true)
	n.part(size/2, false)
	n.await(recoveryLimit, "all links are back", func(p *testNode) bool { return p.Gossiping() == size-1 })
	n.tap.dropClaims.Store(false)
	time.Sleep(settleTime)
	n.drops.Store(0)
	n.wantPromptDelivery()
	_, mean := n.copiesSent(n.anyNode(), n.chains(burstSize, 1), time.Minute)
	n.wantAtMost("copies that a node sends on average", mean, 10)
}

const promptRounds = 20

// wantPromptDelivery sends payments and blocks from random nodes.
func (n *relayNet) wantPromptDelivery() {
	var payments, blocks []time.Duration
	for range promptRounds {
		payments = append(payments, n.pay(n.anyNode(), n.chains(1, 1), time.Minute))
		blocks = append(blocks, n.mine(n.anyNode(), time.Minute))
		time.Sleep(time.Duration(n.r.IntN(3000)) * time.Millisecond)
	}
	n.wantDelays("payments", payments, 100*time.Millisecond)
	n.wantDelays("blocks", blocks, 100*time.Millisecond)
	n.wantNoDrops()
}

// measureStaleBlocks lets random nodes of a star find a block every 2 s on average.
func (n *relayNet) measureStaleBlocks() {
	const blocks = 100
	n.build(starShape, 31, 1)
	before := n.nodes[0].tip().Height
	for range blocks {
		n.anyNode().generate(1)
		time.Sleep(time.Duration(n.r.ExpFloat64() * float64(2*time.Second)))
	}
	time.Sleep(5 * time.Second)
	n.wantAtMost("stale blocks of 100", float64(before+blocks-n.nodes[0].tip().Height), 5)
}

func (n *relayNet) measureCopies(s shape, size int, meanLimit, busiestLimit float64) {
	n.build(s, size, burstSize)
	n.mine(n.anyNode(), time.Minute)
	each, mean := n.copiesSent(n.anyNode(), n.chains(burstSize, 1), time.Minute)
	n.wantAtMost("copies that a node sends on average", mean, meanLimit)
	n.wantAtMost("copies that the busiest sends", slices.Max(each), busiestLimit)
}

func (n *relayNet) measureSlowTeacher() {
	n.rate = slowFirst(mbit)
	n.build(class, 30, burstSize)
	teacher := n.nodes[0]
	n.wantDelays("her block", []time.Duration{n.mine(teacher, time.Minute)}, 500*time.Millisecond)
	n.Logf("the burst takes %v", n.pay(n.nodes[7], n.chains(burstSize, 1), time.Minute))
	n.wantDelays("her block after a burst", []time.Duration{n.mine(teacher, time.Minute)}, 500*time.Millisecond)
}

func (n *relayNet) measureBusyHub() {
	n.measureBurstAtHub(5*mbit, 6*time.Second)
	n.wantNoDrops()
}

// measureBurstAtHub lets one leaf send a burst, and another mine an empty block while the hub relays it.
func (n *relayNet) measureBurstAtHub(rate int, limit time.Duration) {
	n.rate = slowFirst(rate)
	n.build(starShape, 31, burstSize)
	time.Sleep(10 * time.Second)
	began := time.Now()
	n.nodes[1].submitEach(n.chains(burstSize, 1))
	time.Sleep(500 * time.Millisecond)
	id := n.surprise(n.nodes[2], nil)
	median := n.within(3*time.Minute, "the block reaches half of the nodes", func() bool { return 2*n.countAt(id) > len(n.nodes) })
	worst := median + n.await(3*time.Minute, "the block arrives", func(p *testNode) bool { return p.tip().ID == id })
	n.awaitStateOf(n.nodes[1], 3*time.Minute, "the burst arrives")
	n.wantAtMost("seconds for the burst and the block", time.Since(began).Seconds(), limit.Seconds())
	time.Sleep(20 * time.Second)
	n.Logf("the block: median %v, worst %v; %d disconnections", median, worst, n.drops.Load()/2)
}

// countAt returns the number of nodes with the given tip.
func (n *relayNet) countAt(tip chain.Hash) (count int) {
	for _, p := range n.nodes {
		if p.tip().ID == tip {
			count++
		}
	}
	return count
}

func (n *relayNet) measureChains() {
	const size, chains, length = 6, 100, 20
	n.build(fullMesh, size, chains)
	time.Sleep(5 * time.Second)
	n.polls.Store(0)
	n.bytes.Store(0)
	for range chains {
		n.anyNode().submitEach(n.chains(1, length))
		time.Sleep(600 * time.Millisecond)
	}
	n.await(time.Second, "all payments arrive", func(p *testNode) bool { return p.Node.PoolInfo().Count == chains*length })
	const periodic = 2 * size * (size - 1) // in a minute
	n.wantAtMost("polls", float64(n.polls.Load()), 1.1*periodic)
	n.wantAtMost("kB that a node receives", float64(n.bytes.Load())/size/1000, 2950)
}

func (n *relayNet) measureMuteNodes() {
	const rounds = 30
	n.mute = func(i int) bool { return i < 12 }
	n.build(fullMesh, 15, rounds)
	var delays []time.Duration
	for i := range rounds {
		delays = append(delays, n.pay(n.nodes[12+i%3], n.chains(1, 1), time.Minute))
		time.Sleep(time.Duration(n.r.IntN(1000)) * time.Millisecond)
	}
	n.wantDelays("payments", delays, 1500*time.Millisecond)
}

// measureRefusedPayments connects two nodes on tied branches. One has 3 MB of payments that are valid only on its own.
func (n *relayNet) measureRefusedPayments() {
	const payments, minutes = 38, 3
	apart := shape{name: "apart", dials: func(int, int) bool { return false }}
	n.build(apart, 2, payments)
	a, b := n.nodes[0], n.nodes[1]
	a.submitEach(n.largePayments(payments))
	b.generate(1)
	n.addLink(b, a)
	time.Sleep(minutes * time.Minute)
	const polls = 2*minutes + 1 // every 30 s, and two after the handshake
	const fullAnswer = 2.3      // MB, with the other messages of 30 s
	n.wantAtMost("MB that the nodes exchange", float64(n.bytes.Load())/1e6, polls*fullAnswer)
	if a.tip() == b.tip() {
		n.Fatal("the branches are not tied: the test proves nothing")
	}
	n.surprise(a, nil)
	n.awaitStateOf(a, recoveryLimit, "the payments arrive once they are valid")
}

// A node that joins at 1 Mbit/s keeps most of what it downloads.
func TestRelayOnSlowLink(t *testing.T) {
	skipUnlessRelayCases(t)
	for name, c := range map[string]struct {
		peers, blocks, perBlock, waiting int
		awaited                          uint64 // the number of blocks that must arrive within the limit
		limit                            time.Duration
	}{
		"sync":           {peers: 1, blocks: 48, perBlock: 3, awaited: 48, limit: 150 * time.Second},
		"four peers":     {peers: 4, blocks: 48, perBlock: 3, awaited: 48, limit: 240 * time.Second},
		"largest blocks": {peers: 1, blocks: 17, perBlock: 51, awaited: 3, limit: 180 * time.Second},
		"mempool":        {peers: 1, waiting: 60, limit: 70 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				p := chain.Regtest()
				p.MaxBlock = chain.MaxBlockLimit
				n := newRelayNet(t, checked(t, p), 1)
				n.periodicPolls = true
				n.build(fullMesh, c.peers, c.blocks*c.perBlock+c.waiting)
				source := n.nodes[0]
				for range c.blocks {
					n.surprise(source, n.largePayments(c.perBlock))
					n.awaitStateOf(source, time.Minute, "the peers have the block")
				}
				source.submitEach(n.largePayments(c.waiting))
				n.rate = func(int) int { return mbit }
				n.bytes.Store(0)
				n.add(fullMesh)
				took := n.await(c.limit, "the new node catches up", func(p *testNode) bool {
					return p.tip().Height > c.awaited && p.Node.PoolInfo().Count == c.waiting
				})
				t.Logf("%v, and %.1f MB", took, float64(n.bytes.Load())/1e6)
			})
		})
	}
}

// largePayments returns payments of 80 kB.
func (n *relayNet) largePayments(count int) (txs []*chain.Tx) {
	outs := slices.Repeat([]chain.Output{{Value: 2000, To: chaintest.Address(0)}}, 2000)
	for _, coin := range n.coins[:count] {
		txs = append(txs, chaintest.Pay(n.p, coin, chaintest.Key(0), 100_000, outs...))
	}
	n.coins = n.coins[count:]
	return txs
}
