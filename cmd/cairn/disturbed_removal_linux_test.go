package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// addStoppedNode creates ben, which has a copy of the wallet, and its own chain with so many rewards for it.
func (w *world) addStoppedNode(rewards int) {
	dir, err := localnode.NamedDir("ben")
	w.must(err)
	ben, err := regtest.Start(regtest.Config{Dir: dir})
	w.must(err)
	miner := w.p.FormatAddress(w.address(wallet.Receive, 0))
	cmdtest.Run(w.T, "mine", "generate", fmt.Sprint(rewards), "--to", miner, "--data-dir", dir).Expect(w, cmdutil.ExitOK)
	w.must(ben.Close())
	testfile.Write(w, filepath.Join(dir, datadir.Wallet), w.wallet)
	const mark = "store.json" // shows commands that the running node has a chain, although it is in memory
	testfile.Write(w, filepath.Join(w.dir, mark), testfile.Read(w, dir, mark))
}

// Whenever an event happens, `node rm` names what one scan of the UTXO set finds before it, or after it.
func TestDisturbedRemovalNamesHoldingAtOneHeight(t *testing.T) {
	testenv.SkipIfShort(t)
	w := newWorld(t)
	w.addStoppedNode(1)
	addresses, err := w.openWallet().Addresses(wallet.Gap)
	w.must(err)
	var descriptors []string
	for _, a := range addresses {
		descriptors = append(descriptors, "addr("+w.p.FormatAddress(a)+")")
	}
	scan := func() string {
		s := ask[rpc.Scan](w, "scantxoutset", "start", descriptors)
		return fmt.Sprintf("holds %v CRN at block %d of home", s.Total.Text(), s.Height)
	}
	remove := func(s *stepper) cmdtest.Result { return cmdtest.RunContext(t, s.ctx, "node", "rm", "ben") }
	d := &disturber{world: w, command: checkedCommand{name: "node rm", execute: remove}, age: noCache}
	before := scan()
	quiet := d.run(d.command, undisturbed)
	quiet.Expect(t, cmdutil.ExitFailure, before)
	for _, e := range w.events() {
		for index := range quiet.steps {
			r := d.try(e.name, index, func(*run) delivery { e.happen(); return delivered }, delivered)
			if after := scan(); !strings.Contains(r.Err, before) && !strings.Contains(r.Err, after) {
				t.Errorf("%s: %s\nwant %q or %q", r.title, r.Err, before, after)
			}
		}
	}
}

// An interrupt makes the reading of a holding fail, but a removal continues after other such failures.
func TestInterruptedRemovalDeletesNothing(t *testing.T) {
	w := newWorld(t)
	w.addStoppedNode(1)
	ben, err := localnode.NamedDir("ben")
	w.must(err)
	removal := checkedCommand{name: "node rm", execute: func(s *stepper) cmdtest.Result {
		return cmdtest.RunContext(t, s.ctx, "node", "rm", "ben", "--yes")
	}}
	hasWallet := func() bool { return target.Exists(filepath.Join(ben, datadir.Wallet)) }
	for request := 1; hasWallet(); request++ {
		wasInTime := false
		r := w.run(removal, func(r *run) delivery {
			if len(r.steps) == request && hasWallet() {
				wasInTime = true
				r.interrupt()
			}
			return delivered
		})
		if !wasInTime && request > 1 {
			r.Expect(t, cmdutil.ExitOK, "deleted ben")
			return
		}
		r.Expect(t, cmdutil.ExitUnknown, "nothing was deleted")
	}
	t.Error("an interrupted removal has deleted the wallet")
}
