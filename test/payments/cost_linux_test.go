package payments

import (
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

var (
	btcdFlag   = flag.String("btcd", "", "the `FILE` of the btcd program; without it, nothing is measured")
	oldFlag    = flag.String("old", "", "the `FILE` of another cairn program, which gets a column of its own")
	roundsFlag = flag.Int("rounds", 5, "how often the programs take turns at each kind of work")
)

const (
	clients   = 16
	batchSize = 500
	perRound  = 3000 // number of payments that a node receives in a round
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

// contender is a program under test. It runs as one node without peers, and as three nodes in a line.
type contender struct {
	name                       string
	alone, first, middle, last *node
	payments                   []payment
	costs                      map[string][]float64 // for each kind of work and round, microseconds of CPU time per payment
	relaying                   time.Duration        // total time until the payments had reached the last node
}

func newContender(t *testing.T, name string, k kind, program string) *contender {
	c := &contender{name: name, alone: start(t, k, program), costs: map[string][]float64{}}
	funded := k.fund(c.alone, probeCount+*roundsFlag*perRound)
	c.payments = funded[probeCount:]
	c.first = c.alone.copy(t, k, program)
	c.middle = c.alone.copy(t, k, program)
	c.last = c.alone.copy(t, k, program)
	c.middle.dial(c.first.Port)
	c.last.dial(c.middle.Port)
	c.first.awaitGossipTo(inHex(funded[:probeCount], nil), c.middle, c.last)
	return c
}

// measure records the CPU time that a node uses while f runs.
func (c *contender) measure(work string, n *node, payments int, f func()) {
	before := n.cpu()
	f()
	c.costs[work] = append(c.costs[work], float64((n.cpu()-before).Microseconds())/float64(payments))
}

// The kinds of work.
const (
	published = "RPC batches, published to a peer"
	gossip    = "gossip, relayed to a peer"
	parallel  = "RPC, 16 clients"
	waiting   = "RPC, one client"
	fewForged = "RPC batches, 1 % forged"
	allForged = "RPC batches, all forged"
)

// steps are the parts of a round. Each receives all payments of the round, and no node receives one of them twice.
var steps = []func(c *contender, round []payment){
	func(c *contender, round []payment) {
		txs, want, began := inHex(round, nil), c.last.pooled()+len(round), time.Now()
		c.measure(gossip, c.middle, len(txs), func() {
			c.measure(published, c.first, len(txs), func() {
				c.first.inBatches("sendrawtransaction", txs, nil)
				testproc.Until(c.last.T, "all payments have arrived", func() bool { return c.last.pooled() == want })
			})
		})
		c.relaying += time.Since(began)
	},
	func(c *contender, round []payment) {
		txs := inHex(round[:1600], nil)
		c.measure(parallel, c.alone, len(txs), func() {
			var all sync.WaitGroup
			for part := range slices.Chunk(txs, len(txs)/clients) {
				all.Go(func() { c.alone.oneByOne(part) })
			}
			all.Wait()
		})
	},
	func(c *contender, round []payment) {
		txs := inHex(round[1600:2400], nil)
		c.measure(waiting, c.alone, len(txs), func() { c.alone.oneByOne(txs) })
	},
	func(c *contender, round []payment) {
		c.forge(allForged, round[2400:], func(int) bool { return true })
		c.forge(fewForged, round[2400:], func(i int) bool { return i%100 == 37 })
	},
}

func (c *contender) forge(work string, list []payment, forged func(i int) bool) {
	txs := inHex(list, forged)
	c.measure(work, c.alone, len(txs), func() { c.alone.inBatches("sendrawtransaction", txs, forged) })
}

// inHex returns the transactions of payments. Those whose index is forged have a forged signature; nil means none.
func inHex(list []payment, forged func(i int) bool) (txs []string) {
	for i, p := range list {
		if forged != nil && forged(i) {
			txs = append(txs, p.forged)
		} else {
			txs = append(txs, p.valid)
		}
	}
	return txs
}

// The programs take turns, so that a change in the machine's speed affects them alike.
func TestPaymentsAreBenchmarkedAgainstBtcd(t *testing.T) {
	if *btcdFlag == "" {
		t.Skip("run make bench-btcd")
	}
	all := []*contender{newContender(t, "btcd", btcd{}, *btcdFlag), newContender(t, "Cairn", cairn{}, cairntest.Program(t))}
	if *oldFlag != "" {
		all = append(all, newContender(t, "other Cairn", cairn{}, *oldFlag))
	}
	for round := range *roundsFlag {
		for _, step := range steps {
			for _, c := range all {
				step(c, c.payments[round*perRound:][:perRound])
			}
		}
	}
	printTable(all)
}

// printTable prints the mean costs. The first two contenders are btcd and Cairn.
func printTable(all []*contender) {
	fmt.Printf("%-34s", "µs of CPU time per payment")
	for _, c := range all {
		fmt.Printf("%12s", c.name)
	}
	fmt.Println("   btcd ÷ Cairn (range of the rounds)")
	for _, work := range []string{published, gossip, parallel, waiting, fewForged, allForged} {
		fmt.Printf("%-34s", work)
		for _, c := range all {
			fmt.Printf("%12.0f", mean(c.costs[work]))
		}
		theirs, ours := all[0].costs[work], all[1].costs[work]
		var ratios []float64
		for i := range ours {
			ratios = append(ratios, theirs[i]/ours[i])
		}
		fmt.Printf("   %.2f (%.2f to %.2f)\n", mean(theirs)/mean(ours), slices.Min(ratios), slices.Max(ratios))
	}
	fmt.Printf("%-34s", "payments per second over two hops")
	for _, c := range all {
		fmt.Printf("%12.0f", float64(*roundsFlag*perRound)/c.relaying.Seconds())
	}
	fmt.Println()
}

func mean(values []float64) (m float64) {
	for _, v := range values {
		m += v / float64(len(values))
	}
	return m
}
