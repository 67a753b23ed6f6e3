package daemon_test

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
)

var relaySeeds = flag.Int("relay-seeds", 1, "the number of random networks of TestRelay")

// Limits on a delivery, beyond the time that the links need.
const (
	offerLimit    = 1100 * time.Millisecond // for two links outside the meshes, which wait for a heartbeat
	recoveryLimit = 10 * time.Second        // for an early request for a peer's mempool
)

// settleTime is the time after a new link within which the meshes must include it, if they need it. A node lists its
// peers once the claims of the other group have reached it, and it claims its tip every 10 s.
const settleTime = 22 * time.Second

// In every shape of network, blocks and payments arrive promptly, at a bounded cost, and no node loses an honest peer.
// The periodic polls of the mempools are off, because they would repair what this test looks for. The first star, and
// the first network of each shape with late links, have 15 nodes, which crowd a hub's mesh and fill those of each half.
// A seed repeats the network and its events, but not the choices of libp2p.
//
// Once the meshes have settled, no message may wait for a heartbeat in any of these shapes. Two cases are not drawn,
// because a node cannot tell them from a network that needs no further members:
//
//   - Two groups get several links at once, and both ends of each link have a member among their common peers.
//   - All nodes lose a further peer just after a heal, before the first claims have crossed the restored links.
func TestRelay(t *testing.T) {
	for seed := range *relaySeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				run := relayRun{relayNet: newRelayNet(t, chain.Regtest(), uint64(seed))}
				size := 2 + run.r.IntN(39)
				if slices.Contains([]int{0, 6, 7, 8}, seed) {
					size = 15
				}
				shapes := []shape{
					starShape, class, twoServers, lineShape, campusClass, twoRooms, lateRooms(size), lateHubs(size), bothWays,
				}
				run.shape = shapes[seed%len(shapes)]
				run.play(size)
			})
		})
	}
}

// relayRun is one random network of TestRelay.
type relayRun struct {
	*relayNet
	shape    shape
	slowest  int       // bits per second of the slowest link
	linkedAt time.Time // when links were last added or restored
}

func (r *relayRun) play(size int) {
	r.slowest = []int{2, 5, 20}[r.r.IntN(3)] * mbit
	r.rate = func(int) int { return r.slowest * (1 + r.r.IntN(3)) }
	r.Logf("%s of %d, with at least %d Mbit/s", r.shape.name, size, r.slowest/mbit)
	r.build(r.shape, size, burstSize+60)
	r.linkedAt = time.Now()
	if r.shape.addsLater != nil {
		r.useOnlyMeshes()
	}
	events := []func(){
		r.payAndMine, r.payAndMine, r.payInBurst, r.payInChains, r.spendNewReward, r.extendLongestChain, r.reconnect, r.undoPayment,
	}
	for _, i := range r.r.Perm(len(events)) {
		events[i]()
		r.wantNoDrops()
		time.Sleep(time.Duration(1000+r.r.IntN(2000)) * time.Millisecond)
	}
	r.wantStableMeshes()
	r.useOnlyMeshes()
}

// wantStableMeshes leaves the network alone. Each end of a link may still prune it once, after which it may return. A
// link that flaps is grafted after every claim.
func (r *relayRun) wantStableMeshes() {
	r.tap.forgetGrafts()
	time.Sleep(55 * time.Second)
	r.wantAtMost("grafts of one link", float64(r.tap.mostGrafts()), 2)
}

// useOnlyMeshes lets the meshes settle, and sends payments and blocks from both ends of the network. Their offers are
// lost, so a message that would wait for a heartbeat, however briefly, does not arrive.
func (r *relayRun) useOnlyMeshes() {
	time.Sleep(settleTime - time.Since(r.linkedAt))
	r.confirm()
	r.tap.dropOffers.Store(true)
	defer r.tap.dropOffers.Store(false)
	for _, at := range []*testNode{r.nodes[0], r.nodes[len(r.nodes)-1]} {
		r.pay(at, r.chains(1, 1), r.limit(1))
		r.mine(at, r.limit(1))
	}
}

// mayWaitForHeartbeat reports whether a link may still be missing from the meshes. A tree never lacks one, because a
// new leaf grafts its only link.
func (r *relayRun) mayWaitForHeartbeat() bool {
	if r.shape.isTree && r.shape.addsLater == nil {
		return false
	}
	return time.Since(r.linkedAt) < settleTime
}

// hops returns the number of links that a message may have to cross.
func (r *relayRun) hops() time.Duration {
	switch r.shape.name {
	case lineShape.name:
		return time.Duration(len(r.nodes) - 1)
	case starShape.name:
		return 2
	}
	return 4
}

// limit returns the time in which the given number of messages must reach all nodes.
func (r *relayRun) limit(messages int) time.Duration {
	const bitsEach = 8 * 600 // with packet headers and acknowledgements
	const perHop = 6 * relayDelay
	limit := r.hops()*perHop + time.Duration(messages*len(r.nodes)*bitsEach)*time.Second/time.Duration(r.slowest)
	if messages > 1 { // a node collects them in groups, and a connection begins slowly
		limit += r.hops()*perHop + time.Second
	}
	if r.mayWaitForHeartbeat() {
		limit += offerLimit
	}
	return limit
}

// confirm mines a block with all waiting payments.
func (r *relayRun) confirm() {
	r.Helper()
	const shortIDsPerMessage = 40
	at := r.anyNode()
	r.mine(at, r.limit(1+at.Node.PoolInfo().Count/shortIDsPerMessage))
}

func (r *relayRun) payAndMine() {
	r.pay(r.anyNode(), r.chains(1, 1), r.limit(1))
	r.confirm()
}

// drawBurst returns a number of payments that occupies a hub's link for at most a few seconds.
func (r *relayRun) drawBurst() int {
	return 1 + r.r.IntN(min(burstSize, 1000*r.slowest/mbit/len(r.nodes)))
}

func (r *relayRun) payInBurst() {
	txs := r.chains(r.drawBurst(), 1)
	_, mean := r.copiesSent(r.anyNode(), txs, r.limit(len(txs)))
	limit := 10.0
	if r.shape.isTree {
		limit = 1
	}
	r.wantAtMost("copies of a payment that a node sends", mean, limit)
}

// payInChains sends payments that may overtake their parents, in some runs more than a node keeps as orphans.
func (r *relayRun) payInChains() {
	const length = 20
	txs := r.chains(1+r.drawBurst()/length, length)
	r.pay(r.anyNode(), txs, r.limit(len(txs))+recoveryLimit)
}

// spendNewReward sends a payment that overtakes the block of its coin.
func (r *relayRun) spendNewReward() {
	at := r.anyNode()
	blocks := len(at.generate(1 + r.r.IntN(30)))
	b := chaintest.Block(r.p, at.tip(), chaintest.Plan{Gap: -1, Pay: chaintest.Address(0), Txs: r.chains(1, 1)})
	at.submitBlock(b)
	reward := chain.Coin{OutPoint: chain.OutPoint{Tx: b.Coinbase.ID()}, Value: b.Coinbase.Outputs[0].Value, Owner: chaintest.Address(0)}
	r.pay(at, []*chain.Tx{r.spend(reward)}, r.limit(blocks)+r.hops()*4*relayDelay+recoveryLimit)
}

// extendLongestChain sends a payment that the mempools refuse until the block before it has arrived. The block is
// slower, because it has a payment that the nodes must request.
func (r *relayRun) extendLongestChain() {
	const longest = 25
	at := r.anyNode()
	txs := r.chains(1, longest+1)
	r.pay(at, txs[:longest], r.limit(longest)+recoveryLimit)
	r.surprise(at, slices.Concat(txs[:longest], r.chains(1, 1)))
	r.pay(at, txs[longest:], r.limit(longest)+recoveryLimit)
}

// awaitReconnection waits for the redials after a cut, and for the requests that follow the handshakes.
func (r *relayRun) awaitReconnection() {
	time.Sleep(recoveryLimit)
	r.linkedAt = time.Now()
	r.drops.Store(0)
}

func (r *relayRun) reconnect() {
	at := r.anyNode()
	at.online(false)
	at.generate(1)
	at.submitEach(r.chains(1, 2))
	time.Sleep(time.Duration(100+r.r.IntN(2000)) * time.Millisecond)
	at.online(true)
	r.awaitReconnection()
	r.awaitStateOf(at, r.limit(2), "the block and payments of a reconnected node arrive")
	r.payAndMine()
}

// undoPayment lets the second half of the nodes gossip and mine a payment behind a cut. The cut heals with a tie, which
// the first half then wins.
func (r *relayRun) undoPayment() {
	r.confirm()
	border := len(r.nodes) / 2
	winner, loser := r.nodes[0], r.nodes[len(r.nodes)-1]
	r.part(border, true)
	time.Sleep(time.Second)
	loser.submitEach(r.chains(1, 1))
	time.Sleep(r.limit(1))
	loser.generate(1)
	winner.generate(1)
	time.Sleep(r.limit(1))
	r.part(border, false)
	r.awaitReconnection()
	r.surprise(winner, nil)
	r.await(r.limit(2)+recoveryLimit, "an undone payment arrives", func(p *testNode) bool { return p.Node.PoolInfo().Count == 1 })
	r.useOnlyMeshes()
}
