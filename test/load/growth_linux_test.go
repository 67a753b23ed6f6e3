package load_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/cairn/cairntest"
	"cairn/test/testfile"
	"cairn/test/testpeer"
	"cairn/test/testproc"
	"cairn/wallet"
)

var growthFlag = flag.Bool("growth", false, "measure calls and commands at two sizes of the data")

const (
	quick        = 3 * time.Second // anything faster is measured several times
	deep         = 200             // blocks on top of payments that were confirmed long ago
	fullBlock    = 4_400           // payments of one input and two outputs
	growthRounds = 3
	timesTheSize = 10
)

// This test measures calls and commands with some data, and with ten times as much. It sets no limits. With -program,
// it measures another build of cairn.
func TestGrowthOfCallCostIsMeasuredAtTenfoldData(t *testing.T) {
	if !*growthFlag {
		t.Skip("takes some minutes: make growth")
	}
	g := &growth{}
	for _, c := range []struct {
		name    string
		size    int
		measure func(g *growth, n *preloadedNode, size int)
	}{
		{"strangers", 5_000, measureUnrelatedPayments},
		{"history", 500, measureHistory},
		{"double spend", blocksPerDay / timesTheSize, measureDoubleSpend},
		{"undone chain", 300, measureUndoneChains},
		{"ancestry", 600, measureConfirmedAncestry},
		{"forgetting", 100, measureForgetting},
		{"long fork", 250, measureLongFork},
		{"all", 100, measureSendAll},
		{"coins", 1_000, measureBusyAddress},
		{"readers", 16, measureSlowReaders},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, size := range []int{c.size, timesTheSize * c.size} {
				n := newPreloadedNode(t)
				c.measure(g, n, size)
				n.Stop(syscall.SIGTERM)
			}
		})
	}
	t.Logf("%s\n%s", cairntest.Program(t), g.table())
}

// growth collects the measurements.
type growth struct {
	rows  []*growthRow
	notes []string
}

// A growthRow is one call or command at both sizes.
type growthRow struct {
	what  string
	costs []cost
}

// A cost is what a call or command took.
type cost struct {
	size    int
	time    time.Duration
	memory  float64 // bytes: the node's peak
	command float64 // bytes: the command's peak; 0 if it was not measured
	failed  bool
}

// add takes a measurement, and adds it to its row.
func (g *growth) add(n *preloadedNode, what string, size int, once func(round int) (cost, error)) {
	n.T.Helper()
	v, err := median(n, once)
	v.size = size
	if err != nil {
		v.failed, g.notes = true, append(g.notes, fmt.Sprintf("%s, %d: %v", what, size, err))
	}
	n.T.Logf("%s, %d: %s, %s", what, size, v.seconds(), v.megabytes())
	i := slices.IndexFunc(g.rows, func(r *growthRow) bool { return r.what == what })
	if i < 0 {
		i, g.rows = len(g.rows), append(g.rows, &growthRow{what: what})
	}
	g.rows[i].costs = append(g.rows[i].costs, v)
}

// median repeats fast measurements, and returns the median time and the peak memory.
func median(n *preloadedNode, once func(round int) (cost, error)) (v cost, err error) {
	n.T.Helper()
	var times []time.Duration
	for round := 0; round < growthRounds && err == nil && v.time < quick; round++ {
		n.awaitRest(restTime)
		peak := v.memory
		v, err = once(round)
		v.memory = max(v.memory, peak)
		times = append(times, v.time)
	}
	v.time = testproc.Median(times)
	return v, err
}

func (c cost) seconds() string {
	if c.failed {
		return "refused"
	}
	return fmt.Sprintf("%.3f s", c.time.Seconds())
}

func (c cost) megabytes() string {
	if c.command > 0 {
		return fmt.Sprintf("%.0f + %.0f MB", c.memory/1e6, c.command/1e6)
	}
	return fmt.Sprintf("%.0f MB", c.memory/1e6)
}

// table formats each row with both sizes, and the factor between them.
func (g *growth) table() string {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "what\tsize 1\ttime\tmemory\tsize 10\ttime\tmemory\tfactor time\tfactor memory")
	for _, r := range g.rows {
		one, ten := r.costs[0], r.costs[1]
		factor := "-"
		if !one.failed && !ten.failed {
			factor = fmt.Sprintf("%.1f", ten.time.Seconds()/one.time.Seconds())
		}
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%d\t%s\t%s\t%s\t%.1f\n", r.what, one.size, one.seconds(), one.megabytes(),
			ten.size, ten.seconds(), ten.megabytes(), factor, ten.memory/one.memory)
	}
	_ = w.Flush() // writing to a strings.Builder cannot fail
	for _, note := range g.notes {
		fmt.Fprintln(&out, note)
	}
	return out.String()
}

// measureUnrelatedPayments fills the mempool with payments that do not concern a wallet. It then confirms them, and
// restarts the node. The node also stores the payments that were submitted to it; a node that imported the same chain
// shows what this costs.
//
// On an AMD EPYC, a balance takes 75 ms of CPU time beside 50,000 such payments.
// The restart takes 0.28 s and 110 MB.
func measureUnrelatedPayments(g *growth, n *preloadedNode, size int) {
	words := mnemonic(n.T, 1)
	n.coins(walletAddress(n.T, words), 1)
	n.offer(payEach(n.coins(chaintest.Address(0), size)))
	n.restore("small.json", words)
	g.add(n, "wallet balance (CPU time), so many payments of strangers wait", size, func(int) (cost, error) {
		return n.commandCPU(runToEnd, "wallet", "balance", "--wallet", n.beside("small.json"))
	})
	n.bury(deep)
	n.restart(0)
	g.add(n, "node start, so many own payments confirmed long ago", size, n.restart)
	n.Stop(syscall.SIGTERM)
	other := n.importedCopy()
	g.add(other, "node start, the same payments by others", size, other.restart)
	other.Stop(syscall.SIGTERM)
}

// measureHistory restores a wallet that has made many payments, in full blocks. The wallet then makes one more payment,
// and replaces it.
//
// On an AMD EPYC, the whole history of 5,000 payments takes 1.9 s of CPU time, and 112 MB.
func measureHistory(g *growth, n *preloadedNode, size int) {
	n.confirm(payments(size, walletAddress(n.T, mnemonic(n.T, 1)))...)
	n.restore("busy.json", wallet.PrefundedMnemonic)
	n.replaceOne("busy.json")
	g.add(n, "wallet history, 20 lines, one replaced, so many payments before", size, func(int) (cost, error) {
		return n.timeCommand("wallet", "history", "--wallet", n.beside("busy.json"))
	})
	g.add(n, "wallet history --limit 0, so many payments", size, func(int) (cost, error) {
		return n.timeCommand("wallet", "history", "--limit", "0", "--wallet", n.beside("busy.json"))
	})
}

// measureDoubleSpend compares two payees of a miner, who cancels the payment to one of them, and goes on mining.
//
// On an Intel Xeon at 2 GHz, after 43,200 rewards, the history takes 0.3 s of CPU time at first, and then 70 ms.
func measureDoubleSpend(g *growth, n *preloadedNode, size int) {
	miner := chaintest.Address(0)
	coins := n.coins(miner, 2)
	fates := []string{"confirmed", "double-spent"}
	var txs []*chain.Tx
	for i, fate := range fates {
		words := mnemonic(n.T, i)
		out := chain.Output{Value: coinValue / 2, To: walletAddress(n.T, words)}
		txs = append(txs, chaintest.Pay(n.p, coins[i], chaintest.Key(0), testpeer.Fee, out))
		testproc.Ask[any](n, "sendrawtransaction", testpeer.Hex(txs[i]))
		n.restore(fate, words)
		n.Run("wallet", "history", "--wallet", n.beside(fate))
	}
	n.confirm(txs[0], payEach(coins)[1])
	const atOnce = blocksPerDay / 100
	for range size / atOnce {
		testproc.Ask[any](n, "generatetoaddress", atOnce, n.p.FormatAddress(miner))
	}
	for _, fate := range fates {
		history := func(int) (cost, error) {
			return n.commandCPU(runToEnd, "wallet", "history", "--wallet", n.beside(fate))
		}
		cache := n.beside(fate + ".cache")
		before := testfile.Read(n.T, cache)
		g.add(n, "first wallet history (CPU time), one payment "+fate+", so many later rewards of its payer", size, func(int) (cost, error) {
			testfile.Write(n.T, cache, before)
			return history(0)
		})
		g.add(n, "further ones, the payment "+fate, size, history)
	}
}

// measureSendAll empties a wallet for each round.
//
// On an AMD EPYC, 1,000 coins take 0.61 s of CPU time, and 90 MB.
func measureSendAll(g *growth, n *preloadedNode, size int) {
	to := n.p.FormatAddress(chaintest.Address(1))
	for round := range growthRounds {
		words := mnemonic(n.T, round)
		n.coins(walletAddress(n.T, words), size)
		n.restore(fmt.Sprintf("full%d.json", round), words)
	}
	g.add(n, "send --all, so many coins", size, func(round int) (cost, error) {
		return n.timeCommand("send", to, "--all", "--wallet", n.beside(fmt.Sprintf("full%d.json", round)))
	})
}

// measureBusyAddress queries an address with many coins, each of which an unconfirmed payment spends to the same
// address.
func measureBusyAddress(g *growth, n *preloadedNode, size int) {
	a := chaintest.Address(0)
	n.offer(payEach(n.coins(a, size)))
	g.add(n, "getaddresscoins A 0, so many coins and payments that wait", size, func(int) (cost, error) {
		return n.timed(func() error { return n.Call("getaddresscoins", nil, n.p.FormatAddress(a), 0) })
	})
}

// measureSlowReaders requests a full block with all transactions, and reads no answer until the last one has arrived.
//
// On an AMD EPYC, 160 clients take 18 s and 960 MB.
func measureSlowReaders(g *growth, n *preloadedNode, size int) {
	n.confirm(payEach(n.coins(chaintest.Address(0), fullBlock))...)
	tip := testproc.Ask[chain.Hash](n, "getbestblockhash")
	later := 0
	g.add(n, "getblock 2 of a full block, so many slow readers", size, func(int) (cost, error) {
		return n.timed(func() (err error) {
			later, err = n.readSlowly(size, "getblock", tip, 2)
			return err
		})
	})
	if later > 0 {
		g.notes = append(g.notes, fmt.Sprintf("slow readers: %d of %d were told to ask again later", later, size))
	}
}
