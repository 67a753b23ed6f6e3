//go:build unix

package cli_test

import (
	"encoding/hex"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/regtest"
	"cairn/test/testproc"
	"cairn/wallet"
)

// BenchmarkWalletCommands measures the CPU time of the program and its node, for a wallet with 100 payments and one
// with 10,000, in turn. Each payment has an address of its own. Each round starts with a new block, and the results
// are medians.
func BenchmarkWalletCommands(b *testing.B) {
	for _, direction := range []string{"sent", "received"} {
		b.Run(direction, func(b *testing.B) {
			small, large := newBusyWallet(b, 100, direction), newBusyWallet(b, 10_000, direction)
			for b.Loop() {
				small.round()
				large.round()
			}
			b.ReportMetric(0, "ns/op")
			for command := range small.times {
				few, many := testproc.Median(small.times[command]), testproc.Median(large.times[command])
				b.ReportMetric(few.Seconds()*1000, command+"-100-ms")
				b.ReportMetric(many.Seconds()*1000, command+"-10000-ms")
				b.ReportMetric(float64(many)/float64(few), command+"-ratio")
			}
		})
	}
}

// busyWallet is a wallet with a long history, and a node in this process.
type busyWallet struct {
	*user
	p     *chain.Params
	node  *regtest.Node
	times map[string][]time.Duration
}

func checked[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// newBusyWallet returns a wallet that has sent or received a number of payments, in blocks of 25.
func newBusyWallet(b *testing.B, payments int, direction string) *busyWallet {
	p := chain.Regtest()
	u := &busyWallet{user: newUser(b), p: p, node: checked(regtest.Start(regtest.Config{})), times: map[string][]time.Duration{}}
	b.Cleanup(func() { u.must(u.node.Close()) })
	words := checked(wallet.NewMnemonic(strings.NewReader(strings.Repeat("x", 32))))
	w := checked(wallet.Create(u.path("busy.json"), p.Name, words, "", wallet.Options{NoPassphrase: true}))
	keys := checked(w.Unlock(""))
	coin, key, tip := chaintest.Funds(p, 0), chaintest.Key(0), p.GenesisState()
	var records []wallet.Record
	var txs []*chain.Tx
	for i := range uint32(payments) {
		owner, to := key, chaintest.Address(1)
		if direction == "sent" {
			key = checked(keys.Key(wallet.Change, i))
		} else {
			to = checked(w.Address(wallet.Receive, i))
		}
		tx := chaintest.Sign(p, &chain.Tx{
			Inputs:  []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: coin.Owner}},
			Outputs: []chain.Output{{Value: coin.Value - chain.CRN/10 - 500, To: key.Public()}, {Value: chain.CRN / 10, To: to}},
		}, owner)
		coin, txs = tx.Out(tx.ID(), 0, 0), append(txs, tx)
		records = append(records, wallet.Record{Tx: tx, Time: int64(tip.Time), Made: direction == "sent"})
		if len(txs) == 25 {
			block := chaintest.Next(p, tip, chaintest.Address(1), txs...)
			u.must(u.node.Client().Call(b.Context(), "submitblock", nil, hex.EncodeToString(block.Bytes())))
			tip, txs = chaintest.After(p, tip, block), nil
		}
	}
	u.must(w.Record(records...))
	u.run("first", "wallet", "balance")
	b.Logf("%d payments: the first command, without a cache, takes %v", payments, u.times["first"][0])
	clear(u.times)
	return u
}

func (w *busyWallet) round() {
	shop := w.p.FormatAddress(chaintest.Address(1))
	w.must(w.node.Client().Call(w.Context(), "generatetoaddress", nil, 1, shop))
	w.run("balance", "wallet", "balance")
	id := w.run("send", "send", shop, "0.01", "--quiet")
	w.run("bump", "bump", id)
	w.run("history", "wallet", "history")
}

// run runs a command, records its CPU time under a name, and returns its output.
func (w *busyWallet) run(name string, args ...string) string {
	cmd := w.command(w.Context(), append(args, "--wallet", w.path("busy.json"), "--data-dir", w.node.Dir())...)
	before := cpuTime(w, syscall.RUSAGE_SELF)
	out := testproc.Output(w, cmd)
	own := cpuTime(w, syscall.RUSAGE_SELF) - before
	w.times[name] = append(w.times[name], own+cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
	return strings.TrimSpace(out)
}

// cpuTime returns the CPU time of this process or thread, as getrusage(2) selects it.
func cpuTime(t testing.TB, who int) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(who, &usage); err != nil {
		t.Error(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
