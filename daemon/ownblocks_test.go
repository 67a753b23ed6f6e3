package daemon_test

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

var nightSeeds = flag.Int("night-seeds", 2, "the number of random nights of TestAccountAndLogAgreeWithBlocks")

// Three miners make blocks in every way, fork, rejoin and are killed, while other nodes come and go. After each event,
// their accounts must agree with a count from the stored blocks, and at the end of each run their logs. A seed repeats
// the events, but not the miners' luck.
func TestAccountAndLogAgreeWithBlocks(t *testing.T) {
	seeds := *nightSeeds
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				n := newNight(t, uint64(seed))
				events := []func(*nightMiner){
					n.generateBurst, n.submitShares, n.mineTogether, n.submitSideBranch, n.submitChildFirst,
					n.toggleNetwork, n.ruleOutOrRestore, n.ruleOutOrRestore, n.payFee, n.visit, n.killAndRestart,
				}
				for range 40 {
					events[n.r.IntN(len(events))](n.miners[n.r.IntN(len(n.miners))])
					time.Sleep(time.Duration(n.r.IntN(3000)) * time.Millisecond)
					synctest.Wait()
					for _, m := range n.miners {
						m.checkAccount()
					}
				}
				for _, m := range n.miners {
					m.checkLog()
					m.checkPeersInLog()
				}
			})
		})
	}
}

// A night is a network of miners on which a test draws events.
type night struct {
	*virtual
	miners []*nightMiner
	names  int // number of blocks that the test has built itself
	paid   int // number of prefunded coins that are spent
}

// A nightMiner has a separate address for each source of blocks, by which the test recognises them.
type nightMiner struct {
	*testNode
	disk                    *listingStore
	builtIn, stratum, other chain.Address
	earlier                 map[chain.Hash]*chain.Block // the blocks that were stored before this run
	peerCount               *peerCounter
	isOffline               bool
	ruledOut                *chain.Hash
}

// listingStore keeps every block that a node has stored.
type listingStore struct {
	daemon.Store
	mu     sync.Mutex
	blocks map[chain.Hash]*chain.Block
}

func (s *listingStore) Commit(steps ...node.Step) error {
	s.mu.Lock()
	for _, step := range steps {
		for _, b := range step.Bodies {
			s.blocks[b.ID()] = b.Block()
		}
	}
	s.mu.Unlock()
	return s.Store.Commit(steps...)
}

func (s *listingStore) list() map[chain.Hash]*chain.Block {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.blocks)
}

func newNight(t *testing.T, seed uint64) *night {
	n := &night{virtual: newVirtual(t, chain.Regtest())}
	n.r = rand.New(rand.NewPCG(seed, 0))
	for i := range 3 {
		m := &nightMiner{builtIn: chaintest.Address(3 * i), stratum: chaintest.Address(3*i + 1), other: chaintest.Address(3*i + 2)}
		m.disk = &listingStore{Store: store.NewMemory(n.p), blocks: map[chain.Hash]*chain.Block{}}
		n.start(m)
		n.miners = append(n.miners, m)
	}
	n.meet()
	return n
}

// start begins a run of a miner, which keeps the key of its last one.
func (n *night) start(m *nightMiner) {
	m.testNode = n.join(func(cfg daemon.Config) daemon.Config {
		if m.testNode != nil {
			cfg.Network.Key = m.cfg.Network.Key
		}
		cfg.Store, cfg.Pay = m.disk, &m.builtIn
		m.peerCount = countPeers(&cfg)
		cfg.HashRate = 12 // six blocks a second
		return cfg
	})
	m.SetStratum(otherMiners{})
}

func (n *night) must(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

// generateBurst makes up to twice as many blocks as the log has single lines for.
func (n *night) generateBurst(m *nightMiner) {
	_, err := m.Node.Generate(n.Context(), 1+n.r.IntN(40), m.other, 0)
	n.must(err)
}

func (n *night) submitShares(m *nightMiner) {
	for range 1 + n.r.IntN(5) {
		n.must(m.Work().Submit(n.Context(), n.blockOn(m.tip(), m.stratum), "rig"))
	}
}

func (n *night) mineTogether(m *nightMiner) {
	rival := n.miners[n.r.IntN(len(n.miners))]
	n.must(m.Node.StartMining(n.Context(), 1))
	n.must(rival.Node.StartMining(n.Context(), 1))
	time.Sleep(time.Duration(1+n.r.IntN(6)) * time.Second)
	n.must(m.Node.StopMining(n.Context()))
	n.must(rival.Node.StopMining(n.Context()))
}

// submitSideBranch builds a branch that may lose, tie or win.
func (n *night) submitSideBranch(m *nightMiner) {
	parent := m.ancestor(uint64(n.r.IntN(30)))
	for range 1 + n.r.IntN(30) {
		b := n.blockOn(parent, m.other)
		m.submitBlock(b)
		parent = chaintest.After(n.p, parent, b)
	}
}

// submitChildFirst submits a block that the node refuses for now, and stores once it has the parent.
func (n *night) submitChildFirst(m *nightMiner) {
	tip := m.tip()
	parent := n.blockOn(tip, m.other)
	if err := m.Node.SubmitBlock(n.Context(), n.blockOn(chaintest.After(n.p, tip, parent), m.other)); err == nil {
		n.Error("a block without a parent was accepted")
	}
	m.submitBlock(parent)
}

func (n *night) toggleNetwork(m *nightMiner) {
	m.isOffline = !m.isOffline
	m.online(!m.isOffline)
}

// killAndRestart ends a miner's run without a goodbye, and begins another with the same store and key. Unlike a real
// kill, it lets the node write its last summaries.
func (n *night) killAndRestart(m *nightMiner) {
	if !slices.ContainsFunc(n.miners, func(other *nightMiner) bool { return other != m && !other.isOffline }) {
		return
	}
	m.checkLog()
	m.checkPeersInLog()
	n.nodes = slices.DeleteFunc(n.nodes, func(tn *testNode) bool { return tn == m.testNode })
	m.earlier = m.disk.list()
	m.isOffline = false
	n.start(m)
	n.within(time.Minute, "the miner has a peer again", func() bool { return len(m.peers()) > 0 })
}

func (n *night) ruleOutOrRestore(m *nightMiner) {
	if m.ruledOut != nil {
		m.reconsider(*m.ruledOut)
		m.ruledOut = nil
	} else if first := m.ancestor(uint64(n.r.IntN(60))); first.Height > 0 {
		m.invalidate(first.ID)
		m.ruledOut = &first.ID
	}
}

func (n *night) payFee(m *nightMiner) {
	if n.paid < len(chain.Prefunded()) {
		m.submit(pay(n.p, n.paid, chain.Amount(1000+n.r.IntN(1000)), 9))
		n.paid++
	}
}

func (n *night) blockOn(parent chain.State, to chain.Address) *chain.Block {
	n.names++
	return chaintest.Block(n.p, parent, chaintest.Plan{Name: fmt.Sprint(n.names), Gap: -1, Pay: to})
}

// ancestor returns the block of the best chain that is depth blocks below the tip, or the genesis block.
func (m *nightMiner) ancestor(depth uint64) chain.State {
	s := m.snapshot()
	defer s.Close()
	e, err := s.Tip()
	for ; err == nil && depth > 0 && e.State.Height > 0; depth-- {
		e, err = s.Entry(e.Header.Prev)
	}
	if err != nil {
		m.t.Fatal(err)
	}
	return e.State
}

func payeeOf(b *chain.Block) chain.Address { return b.Coinbase.Outputs[0].To }

func (m *nightMiner) hasMade(b *chain.Block) bool {
	return slices.Contains([]chain.Address{m.builtIn, m.stratum, m.other}, payeeOf(b))
}

// blockCount is a count from the blocks that a node has stored in its present run.
type blockCount struct {
	own          rpc.OwnBlocks
	found, stale map[chain.Address]uint64 // own blocks by their payee; found includes stale
	received     uint64
}

func (m *nightMiner) countBlocks() blockCount {
	c := blockCount{found: map[chain.Address]uint64{}, stale: map[chain.Address]uint64{}}
	blocks, tip := m.disk.list(), m.tip()
	best := map[chain.Hash]bool{}
	for id := tip.ID; blocks[id] != nil; id = blocks[id].Header.Prev {
		best[id] = true
	}
	for id, b := range blocks {
		if m.earlier[id] != nil {
			continue
		}
		if !m.hasMade(b) {
			c.received++
			continue
		}
		c.found[payeeOf(b)]++
		depth := int(tip.Height) - int(b.Coinbase.Height) + 1
		c.own.Window = uint64(min(120, max(int(c.own.Window), depth)))
		if !best[id] {
			c.own.Stale++
			c.stale[payeeOf(b)]++
			continue
		}
		c.own.OnChain++
		c.own.Rewards += rpc.Amount(b.Coinbase.Outputs[0].Value)
		if depth <= 120 {
			c.own.Recent++
		}
	}
	return c
}

func (m *nightMiner) checkAccount() {
	m.t.Helper()
	c, got := m.countBlocks(), m.Node.MiningStatus()
	if got.Own != c.own {
		m.t.Fatalf("the account is %+v, but the blocks give %+v", got.Own, c.own)
	}
	if got.Found != c.found[m.builtIn] || got.Stale != c.stale[m.builtIn]+got.Dropped {
		m.t.Fatalf("the miner has %+v, but %d blocks, of which %d are stale", got, c.found[m.builtIn], c.stale[m.builtIn])
	}
	if lost := m.Node.StratumStatus().Lost; lost != c.stale[m.stratum] {
		m.t.Fatalf("Stratum has lost %d blocks, but %d are stale", lost, c.stale[m.stratum])
	}
}

var (
	logMessage = regexp.MustCompile(`msg="([^"]*)"(?: count=(\d+))?.*`)
	logID      = regexp.MustCompile(` id=(\w+)`)
)

// checkLog closes the node, so that its log is complete.
func (m *nightMiner) checkLog() {
	m.online(false)
	synctest.Wait()
	c, blocks := m.countBlocks(), m.disk.list()
	m.Close()
	sums := map[string]uint64{}
	for _, line := range logMessage.FindAllStringSubmatch(m.log.String(), -1) {
		count, _ := strconv.ParseUint(line[2], 10, 64)
		sums[line[1]] += max(count, 1)
		isOwn := line[1] == "found a block" || line[1] == "found a stale block"
		if isOwn || line[1] == "new block" || line[1] == "block on a side branch" {
			id, err := chain.ParseHash(logID.FindStringSubmatch(line[0])[1])
			if b := blocks[id]; err != nil || b == nil || m.earlier[id] != nil || m.hasMade(b) != isOwn {
				m.t.Errorf("this line is wrong, or repeats a block: %s", line[0])
			}
			delete(blocks, id)
		}
	}
	net := sums["own blocks went stale"] - sums["own blocks are no longer stale"] // it may wrap around
	onChain := sums["found a block"] + sums["found blocks"] - net
	stale := sums["found a stale block"] + sums["found stale blocks"] + net
	received := sums["new block"] + sums["new blocks"] + sums["synced blocks"] +
		sums["block on a side branch"] + sums["blocks on a side branch"]
	if onChain != c.own.OnChain || stale != c.own.Stale || received != c.received {
		m.t.Errorf("the log has %d own blocks on the chain, %d stale and %d received, but the blocks give %+v and %d:\n%s",
			onChain, stale, received, c.own, c.received, m.log)
	}
	m.t.Log(sums)
}

func TestLogFollowsOwnBlockFromStratumOutOfChainAndBack(t *testing.T) {
	a := start(t, chain.Regtest())
	genesis := a.tip()
	first := chaintest.Next(a.Params, genesis, chaintest.Address(1))
	late := chaintest.Next(a.Params, genesis, chaintest.Address(2))
	for _, b := range []*chain.Block{first, late} {
		if err := a.Work().Submit(t.Context(), b, "rig"); err != nil {
			t.Fatal(err)
		}
	}
	a.invalidate(late.ID())
	a.invalidate(first.ID())
	a.reconsider(first.ID())
	a.expectActivity(
		fmt.Sprintf("found a block height=1 id=%v txs=0 worker=rig", first.ID()),
		fmt.Sprintf("found a stale block height=1 id=%v worker=rig", late.ID()),
		"switched to another branch undone=1 applied=0 above=0", "own blocks went stale count=1",
		"restored blocks count=1 height=1", "own blocks are no longer stale count=1",
	)

	a.SetStratum(otherMiners{})
	onChain, _ := a.counts("cairn_own_blocks", "state", "on_chain")
	stale, _ := a.counts("cairn_own_blocks", "state", "stale")
	counter, _ := a.counts("cairn_stratum_blocks_total", "outcome", "late") // it must not include a number that can fall
	if onChain != 1 || stale != 1 || counter != 0 {
		t.Errorf("the metrics have %v blocks on the chain, %v stale and %v late", onChain, stale, counter)
	}
}

func TestLogHasTipAtStartAndEachSwitchOfMiner(t *testing.T) {
	cfg := config(t, hard(t))
	cfg.Mine, cfg.HashRate = true, 100
	a := startWith(t, cfg)
	on := func(ctx context.Context) error { return a.Node.StartMining(ctx, 0) }
	for _, call := range []func(context.Context) error{on, a.Node.StopMining, a.Node.StopMining, on} {
		if err := call(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	const isOn = `"mining is on" threads=1 limit=100`
	want := []string{fmt.Sprintf(`"loaded the chain" height=0 id=%v`, a.tip().ID), isOn, `"mining is off"`, isOn}
	a.Close()
	if got := regexp.MustCompile(`"(loaded|mining) .*`).FindAllString(a.log.String(), -1); !slices.Equal(got, want) {
		t.Errorf("the log has %q, want %q", got, want)
	}
}
