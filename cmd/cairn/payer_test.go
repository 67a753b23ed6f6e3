package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/hint"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testfile"
	"cairn/wallet"
)

// addWallet creates a wallet in a data directory, and returns an address that it has handed out.
func addWallet(t *testing.T, dir string, p *chain.Params) string {
	t.Helper()
	path := filepath.Join(dir, datadir.Wallet)
	if err := errors.Join(os.MkdirAll(dir, 0o700), noderun.CreateWallet(path, p.Name)); err != nil {
		t.Fatal(err)
	}
	w, err := wallet.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	a, err := w.NextAddress(wallet.Receive)
	if err != nil {
		t.Fatal(err)
	}
	return p.FormatAddress(a)
}

// addNode creates a node from a word such as "regtest/ben+". A plus marks a running node.
func addNode(t *testing.T, word string) (address string) {
	t.Helper()
	network, name, _ := strings.Cut(strings.TrimSuffix(word, "+"), "/")
	dir := filepath.Join(".cairn", "nodes", name)
	if name == localnode.Home {
		dir = filepath.Join(".cairn", network)
	}
	p, err := localnode.Network(network)
	if err != nil {
		t.Fatal(err)
	}
	address = addWallet(t, dir, p)
	testfile.Write(t, filepath.Join(dir, datadir.HostKey), "")
	if err := localnode.RecordNetwork(dir, p); err != nil {
		t.Fatal(err)
	}
	if strings.HasSuffix(word, "+") {
		lock, err := dirlock.Acquire(dir)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = lock.Release() })
	}
	return address
}

func TestAdviceForPaymentNeverSelectsThePayee(t *testing.T) {
	for _, c := range []struct{ others, payee, want string }{
		{"", "regtest/ben+", ""},
		{"", "dev/ben+", ""},
		{"regtest/cat", "regtest/ben+", "add --node cat"},
		{"regtest/cat regtest/dan+", "regtest/ben+", "add --node dan"},
		{"regtest/cat+", "regtest/home+", "add --node cat"},
		{"regtest/home", "regtest/ben+", "add --network regtest"},
		{"dev/cat", "dev/ben+", "add --node cat"},
	} {
		t.Run(c.others+" pay "+c.payee, func(t *testing.T) {
			run := cmdtest.InEmptyHome(t)
			for word := range strings.FieldsSeq(c.others) {
				addNode(t, word)
			}
			address := addNode(t, c.payee)
			for _, payee := range []string{strings.TrimSuffix(filepath.Base(c.payee), "+"), address, "cairn:" + address} {
				r := run("send", payee, "5")
				r.Expect(t, cmdutil.ExitFailure, c.want)
				if c.want == "" {
					r.ExpectAbsent(t, "--node ben")
				}
			}
		})
	}
}

func TestAdviceForPaymentNeverSelectsAPayeeOfAList(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	addNode(t, "regtest/ben+")
	address := addNode(t, "regtest/cat+")
	addNode(t, "regtest/dan")
	for _, cat := range []string{"cat", address} {
		run("send", "ben", "5", cat, "3").Expect(t, cmdutil.ExitFailure, "add --node dan")
	}
}

func TestAdviceForPaymentKeepsThePayerWithAllOrWallet(t *testing.T) {
	for _, ben := range []string{"", "regtest/ben", "regtest/ben+", "dev/ben+"} {
		for _, home := range []string{"regtest/home", "regtest/home+"} {
			t.Run(home+" "+ben, func(t *testing.T) {
				run := cmdtest.InEmptyHome(t)
				if ben != "" {
					addNode(t, ben)
				}
				addWallet(t, "rosa", chain.Regtest())
				for _, payee := range []string{"home", addNode(t, home)} {
					r := run("send", payee, "--all")
					r.Expect(t, cmdutil.ExitFailure, "add --network regtest")
					r.ExpectAbsent(t, "--node ben")
					if home == "regtest/home+" {
						run("send", payee, "5", "--wallet", "rosa/wallet.json").Expect(t, cmdutil.ExitFailure, "add --network regtest")
					}
				}
			})
		}
	}
}

func TestAdviceForPaymentSelectsNoOtherWallet(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	addNode(t, "regtest/cat+")
	address := addNode(t, "regtest/ben")
	run("send", "ben", "--all").Expect(t, cmdutil.ExitFailure, "use --node to name the node")
	run("send", address, "--all").ExpectAbsent(t, "--node cat")
	addWallet(t, "rosa", chain.Regtest())
	t.Setenv("CAIRN_WALLET", "rosa/wallet.json")
	run("send", "ben", "--all").Expect(t, cmdutil.ExitFailure, "add --node cat --wallet ", "rosa")
}

func TestAdviceForPaymentBesideLabNeverSelectsThePayee(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	l := aLab(t, f)
	l.Nodes[0].Wallet = filepath.Join(l.Nodes[0].Dir, datadir.Wallet)
	testfile.Write(t, filepath.Join(l.Dir, "lab.json"), cmdtest.QuotedJSON(t, l))
	address := addWallet(t, l.Nodes[0].Dir, chain.DevLike("lab", chain.Dev().Genesis))
	for payee, payer := range map[string]string{"node1": "node2", "node2": "node1", address: "node2", cmdtest.OtherAddress(): "node1"} {
		cmdtest.Run(t, "send", payee, "5").Expect(t, cmdutil.ExitFailure, "add --node "+payer)
	}
}

// The node of a container knows only its own name.
func TestHintNeverGuessesThePayerAsPayee(t *testing.T) {
	cmdtest.InEmptyHome(t)
	addNode(t, "dev/node1+")
	args := strings.Fields("send node2 5 --yes")
	for dir, want := range map[string]string{".cairn/nodes/node1": "", ".cairn/dev": "; did you mean `cairn send node1 5 --yes`?"} {
		t.Setenv("CAIRN_DATA_DIR", dir)
		cmd, err := cmdtest.Configure(t, args...)
		if got := hint.For(cmdutil.NewEnv(cmd), rootCommand, args); err != nil || got != want {
			t.Errorf("in %s, the hint is %q, want %q: %v", dir, got, want, err)
		}
	}
}
