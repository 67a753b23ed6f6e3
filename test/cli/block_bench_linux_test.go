package cli_test

import (
	"encoding/hex"
	"errors"
	"flag"
	"io"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/test/testproc"
)

var earlierProgram = flag.String("earlier", "", "path of an earlier cairn, for BenchmarkBlockCommands")

// BenchmarkBlockCommands measures the CPU time of the program and its node for the commands that list blocks and
// payments on a terminal. The node has ten full blocks, and 10,000 payments in its mempool. With -earlier, another
// program runs each command in turn. The results are medians.
//
// On an Intel Xeon at 2 GHz, `block` takes 0.56 s, `block 5` 0.72 s, and `mempool` 1.1 s.
func BenchmarkBlockCommands(b *testing.B) {
	busy := newBusyChain(b)
	for _, line := range []string{"block", "block 5", "mempool"} {
		b.Run(line, func(b *testing.B) {
			var own, earlier []time.Duration
			for b.Loop() {
				own = append(own, busy.measure(b, busy.program, line))
				if *earlierProgram != "" {
					earlier = append(earlier, busy.measure(b, *earlierProgram, line))
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(testproc.Median(own).Seconds()*1000, "ms")
			if earlier != nil {
				b.ReportMetric(testproc.Median(earlier).Seconds()*1000, "earlier-ms")
				b.ReportMetric(float64(testproc.Median(own))/float64(testproc.Median(earlier)), "ratio")
			}
		})
	}
}

// busyChain is a node in this process.
type busyChain struct {
	*user
	p     *chain.Params
	node  *regtest.Node
	tip   chain.State
	coins []chain.Coin // unspent coins of the first test key, oldest first
}

func newBusyChain(b *testing.B) *busyChain {
	const waiting = 10_000
	p := chain.Regtest()
	c := &busyChain{user: newUser(b), p: p, node: checked(regtest.Start(regtest.Config{})), tip: p.GenesisState()}
	b.Cleanup(func() { c.must(c.node.Close()) })
	c.splitFunds(waiting)
	for range 10 {
		var txs []*chain.Tx
		for size := chain.HeaderSize + chain.MaxCoinbase; size+1000 < p.MaxBlock; size += txs[len(txs)-1].Size() {
			txs = append(txs, c.pay())
		}
		c.mine(txs)
	}
	calls := make([]rpc.BatchCall, waiting)
	for i := range calls {
		calls[i] = rpc.BatchCall{Method: "sendrawtransaction", Params: []any{hex.EncodeToString(c.pay().Bytes())}}
	}
	c.must(c.node.Client().CallBatch(b.Context(), calls))
	for _, call := range calls {
		c.must(call.Err)
	}
	return c
}

// splitFunds mines a block that gives the first test key at least the given number of coins.
func (c *busyChain) splitFunds(coins int) {
	outputs := make([]chain.Output, 200)
	for i := range outputs {
		outputs[i] = chain.Output{Value: chain.CRN / 2, To: chaintest.Address(0)}
	}
	var txs []*chain.Tx
	for rest := chaintest.Funds(c.p, 0); len(c.coins) < coins; {
		tx := chaintest.Pay(c.p, rest, chaintest.Key(0), 10_000, outputs...)
		made := chaintest.Outs(tx, 1)
		c.coins = append(c.coins, made[:len(outputs)]...)
		rest = made[len(outputs)]
		txs = append(txs, tx)
	}
	c.mine(txs)
}

// pay spends the oldest coin, and keeps the change.
func (c *busyChain) pay() *chain.Tx {
	tx := chaintest.Pay(c.p, c.coins[0], chaintest.Key(0), 500, chain.Output{Value: chain.CRN / 100, To: chaintest.Address(1)})
	c.coins = append(c.coins[1:], tx.Out(tx.ID(), 1, 0))
	return tx
}

func (c *busyChain) mine(txs []*chain.Tx) {
	block := chaintest.Next(c.p, c.tip, chaintest.Address(1), txs...)
	var refusal string
	c.must(c.node.Client().Call(c.Context(), "submitblock", &refusal, hex.EncodeToString(block.Bytes())))
	if refusal != "" {
		c.Fatal(refusal)
	}
	c.tip = chaintest.After(c.p, c.tip, block)
}

// measure runs a command on a terminal, and returns its CPU time together with that of this process.
func (c *busyChain) measure(b *testing.B, program, line string) time.Duration {
	keys, own, err := testproc.OpenPTY(terminalColumns)
	if err != nil {
		b.Fatal(err)
	}
	defer keys.Close()
	cmd := testproc.Command(b.Context(), c.home, program, append(strings.Fields(line), "--data-dir", c.node.Dir())...)
	cmd.Stdout, cmd.Stderr = own, own
	before := cpuTime(b, syscall.RUSAGE_SELF)
	if err := errors.Join(cmd.Start(), own.Close()); err != nil {
		b.Fatal(err)
	}
	shown, _ := io.ReadAll(keys) // ends with an error when the program exits
	if err := cmd.Wait(); err != nil {
		b.Fatalf("%v: %s", err, shown)
	}
	return cpuTime(b, syscall.RUSAGE_SELF) - before + cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
