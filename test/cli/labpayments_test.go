//go:build unix

package cli_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/internal/english"
	"cairn/lab"
	"cairn/rpc"
)

var labRounds = flag.Int("lab-rounds", 4, "the `NUMBER` of rounds of simultaneous payments in a lab")

// In each round, keys, commands and the page's events pay at once, each through the payer's own node. Every second
// round has a cut, and half of the rounds begin with a nearly empty wallet.
func TestLabPaysFromOneWallet(t *testing.T) {
	a := newLabAuditor(newSlowUser(t, "runs a lab"))
	l, err := lab.Open(a.labDir)
	a.must(err)
	s := &payScript{auditor: a, Rand: rand.New(rand.NewPCG(*firstScreenSeed, 0)), lab: l}
	t.Logf("to repeat: go test ./test/cli -run TestLabPaysFromOneWallet -seed %d -lab-rounds %d", *firstScreenSeed, *labRounds)
	a.openScreen(nil, "watch", "--dir", a.labDir)
	a.tmux("send-keys", "-t", largeScreen.String(), "b")
	s.settle()
	for round := range *labRounds {
		busiest := a.names[round/4%len(a.names)]
		if round%4 >= 2 {
			s.drain(busiest)
		}
		s.round(busiest, round%2 == 1)
		s.settle()
		s.checkConflicts()
	}
	t.Logf("%d payments were made, and %d refused", len(a.payments), s.refused)
}

// A payScript draws the payments of a lab whose miners are off.
type payScript struct {
	*auditor
	*rand.Rand
	lab            *lab.Lab
	drawn, refused int
}

// A drawnPayment is a payment through the payer's own node.
type drawnPayment struct {
	payer, payee, memo string
	amount             rpc.Amount
	err                error // why it was refused
}

const (
	wholeCoin = rpc.Amount(chain.CRN)
	mostFee   = wholeCoin / 10 // more than the fee of any payment of this test
	keysCost  = 11 * wholeCoin // more than the keys p and d spend together
)

// round makes some payments at once, most of them from one wallet. The side of node1 wins a cut.
func (s *payScript) round(busiest string, withCut bool) {
	if withCut {
		s.run("lab", "cut", "node3", "--dir", s.labDir)
		s.until("the screen knows of the cut", func() bool { return strings.Contains(s.capture(smallScreen), "h heal") })
	}
	list := s.drawPayments(busiest)
	usesKeys := s.spendable("node1") > costOf(list, "node1")+keysCost
	if usesKeys {
		s.press("p")
	}
	if usesKeys && withCut {
		s.press("d")
	}
	var all sync.WaitGroup
	for i, p := range list {
		all.Go(func() { p.err = s.pay(p, i) })
	}
	all.Wait()
	if usesKeys {
		s.awaitKeys(withCut)
	}
	s.checkOutcomes(list, usesKeys)
	if withCut {
		// The far side has not seen the payments of node1, and may lack the coins that remain.
		_ = s.lab.Ask(s.Context(), "node1 pays node2 1 via node3")
		s.readNodes()
		s.generate("node3", 1)
		s.generate("node2", 3)
		s.run("lab", "heal", "--wait", "--dir", s.labDir)
	}
}

func (s *payScript) drawPayments(busiest string) (list []*drawnPayment) {
	for i := range 9 {
		p := &drawnPayment{payer: busiest, memo: fmt.Sprint("T", s.drawn)}
		if i >= 6 {
			p.payer = s.names[s.IntN(len(s.names))]
		}
		p.payee = s.otherThan(p.payer)
		share := 3
		if s.spendable(p.payer) > 100*wholeCoin {
			share = 10 // so that a full wallet can also afford the keys
		}
		p.amount = wholeCoin/10 + rpc.Amount(s.Int64N(1+int64(s.spendable(p.payer))/int64(share)))
		list = append(list, p)
		s.drawn++
	}
	return list
}

func (s *payScript) otherThan(name string) string {
	others := slices.DeleteFunc(slices.Clone(s.names), func(other string) bool { return other == name })
	return others[s.IntN(len(others))]
}

// spendable returns the mature coins in a node's blocks, according to the ledger.
func (s *payScript) spendable(name string) rpc.Amount { return s.walletBalance(name, name).Confirmed }

// costOf returns at least what a payer's payments cost, unless they were refused.
func costOf(list []*drawnPayment, payer string) (sum rpc.Amount) {
	for _, p := range list {
		if p.payer == payer && p.err == nil {
			sum += p.amount + mostFee
		}
	}
	return sum
}

// pay makes a payment in one of three ways.
func (s *payScript) pay(p *drawnPayment, way int) error {
	args := []string{"send", p.payee, p.amount.String(), "--yes", "--node", p.payer}
	switch way % 3 {
	case 0: // as the page does
		return s.lab.Ask(s.Context(), fmt.Sprintf("%s pays %s %v as %s", p.payer, p.payee, p.amount, p.memo))
	case 1:
		args = []string{"lab", "send", p.amount.String(), "--from", p.payer, "--to", p.payee}
	}
	if r := s.try(append(args, "--memo", p.memo, "--dir", s.labDir)...); r.Code != exitOK {
		return errors.New(r.Err)
	}
	return nil
}

// findWaiting returns a payment that waits on a node, and whose memo matches a pattern, or nil.
func (s *payScript) findWaiting(node, memo string) *ledgerTx {
	s.readNodes()
	matches := regexp.MustCompile("^" + memo + "$").MatchString
	waiting := s.states[node].waiting
	if i := slices.IndexFunc(waiting, func(tx *ledgerTx) bool { return matches(tx.MemoText) }); i >= 0 {
		return waiting[i]
	}
	return nil
}

// awaitKeys waits for the payment of the key p, and for those of d. The far side may lack a coin that is in no block.
func (s *payScript) awaitKeys(withDoubleSpend bool) {
	s.until("the key p has paid", func() bool { return s.findWaiting("node1", "") != nil })
	if !withDoubleSpend {
		return
	}
	const name = `P\d+`
	s.until("the key d has paid", func() bool { return s.findWaiting("node1", name) != nil })
	inBlocks := s.states["node3"].tip.txsAbove(nil)
	isNew := func(in rpc.Input) bool { return !slices.Contains(inBlocks, s.txs[*in.Tx]) }
	if !slices.ContainsFunc(s.findWaiting("node1", name).Inputs, isNew) {
		s.until("the key d has paid again", func() bool { return s.findWaiting("node3", "") != nil })
	}
}

// checkOutcomes checks that no accepted payment was replaced, and that the wallet could not afford any refused one.
func (s *payScript) checkOutcomes(list []*drawnPayment, usesKeys bool) {
	for _, p := range list {
		if p.err == nil {
			if s.findWaiting(p.payer, p.memo) == nil {
				s.Errorf("%s has accepted %s, but no longer has it", p.payer, p.memo)
			}
			continue
		}
		s.refused++
		others := costOf(list, p.payer)
		if usesKeys {
			others += keysCost
		}
		if had := s.spendable(p.payer); had >= others+p.amount+mostFee {
			s.Errorf("%s had %v CRN and has paid at most %v, but could not pay %v: %v", p.payer, had, others, p.amount, p.err)
		}
	}
}

// checkConflicts checks that only the key d has spent a coin twice. Its first payment has a name, and its second pays
// node3 9 CRN.
func (s *payScript) checkConflicts() {
	for i, tx := range s.payments {
		for _, other := range s.payments[:i] {
			names := tx.MemoText + other.MemoText
			isPlanned := regexp.MustCompile(`^P\d+$`).MatchString(names) && tx.Outputs[0].Value == other.Outputs[0].Value
			if !isPlanned && slices.ContainsFunc(other.Inputs, tx.spends) {
				s.Fatalf("two payments spend the same coin:\n%s\n%s", toJSON(s, tx.Tx), toJSON(s, other.Tx))
			}
		}
	}
}

// drain leaves a wallet less than 25 CRN that it can spend.
func (s *payScript) drain(name string) {
	has, keeps := s.spendable(name), rpc.Amount(5+s.IntN(20))*wholeCoin
	if has > keeps {
		s.on(name, "send", s.otherThan(name), (has - keeps).String(), "--yes")
		s.settle()
	}
}

// settle puts all waiting payments into blocks, and checks that all displays show the balances of the ledger.
func (s *payScript) settle() {
	s.until("no payment waits", func() bool {
		s.generate("node2", 1)
		tip := s.tipOf("node2")
		s.until("all nodes have the block", func() bool { return s.tipOf("node1") == tip && s.tipOf("node3") == tip })
		return !slices.ContainsFunc(s.names, func(name string) bool { return len(s.waitingOn(name)) > 0 })
	})
	s.readAddresses()
	s.readNodes()
	s.auditBalances("node1")
	for _, n := range ask[struct{ Nodes []labBalance }](s, "lab", "status", "--dir", s.labDir).Nodes {
		want := s.walletBalance(n.Name, n.Name).Total
		if n.Balance != want {
			s.Errorf("lab status gives %s %v, want %v", n.Name, n.Balance, want)
		}
		s.awaitScreen(fmt.Sprintf(`^ %s +%s( |$)`, n.Name, regexp.QuoteMeta(english.Number(want.String()))))
	}
}
