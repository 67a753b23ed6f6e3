//go:build unix

package cli_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/rpc"
)

var (
	firstScreenSeed = flag.Uint64("seed", 1, "the first `SEED` of the screen's check")
	screenSeeds     = flag.Uint64("screens", 3, "the `NUMBER` of seeds of the screen's check")
)

// Each seed draws some splits, and checks one open screen after every step. Every third seed runs a lab, and the others
// watch one of a user's named nodes.
func TestScreenAgreesWithLedger(t *testing.T) {
	t.Parallel()
	const rounds = 3 // with at most 8 payments each, because a screen lists 24
	for seed := *firstScreenSeed; seed < *firstScreenSeed+*screenSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			u := newSlowUser(t, "splits real nodes several times")
			s := &screenScript{Rand: rand.New(rand.NewPCG(seed, 0))}
			if seed%3 == 0 {
				s.watchLab(u)
			} else {
				names := []string{"home", "ben", "cat", "dan"}[:3+s.IntN(2)]
				s.watchNamedNodes(u, names, s.oneOf(names))
			}
			s.check("to repeat: go test ./test/cli -run TestScreenAgreesWithLedger -screens 1 -seed %d", seed)
			for range rounds {
				s.round()
			}
		})
	}
}

// home pays ben with two coins. Each of them gets its own rival, and the second one only after the heal.
func TestScreenDeductsEachRivalFromLoss(t *testing.T) {
	s := &screenScript{}
	s.watchNamedNodes(newSlowUser(t, "starts three nodes"), []string{"home", "ben", "cat"}, "home")
	s.setCut("cat", true)
	s.submit("home", "cat", "send", "ben", "98")
	s.mineBlocks("cat", 1)
	s.submit("home", "home", "send", "ben", "40")
	s.mineBlocks("ben", 2)
	s.setCut("cat", false)
	s.submit("home", "home", "send", "ben", "45")
	s.mineBlocks("ben", 1)
	r := s.reorgs[0]
	var told rpc.Losses
	s.call("cat", "getlosses", &told, r.from.id, []chain.Hash{s.payments[0].ID})
	expectText(t, told.Text, "ben lost a payment of 13 CRN")
}

// A screenScript draws what a user does with some nodes while a screen is open.
type screenScript struct {
	*auditor
	*rand.Rand
}

func (s *screenScript) watchLab(u *user) {
	s.auditor = newLabAuditor(u)
	s.openScreen(nil, "watch", "--dir", s.labDir)
}

// watchNamedNodes starts nodes, of which the first is home, and watches one. All but the last have coins.
func (s *screenScript) watchNamedNodes(u *user, names []string, watched string) {
	y := newTypist(u, chain.Regtest())
	dirs := []string{y.path(".cairn", "regtest")}
	y.enter("cairn node start")
	for _, name := range names[1:] {
		y.enter("cairn node start " + name)
		dirs = append(dirs, y.path(".cairn", "nodes", name))
	}
	s.auditor = newAuditor(u, names, dirs)
	for _, name := range names[:len(names)-1] {
		s.generate(name, 2)
		s.awaitRest(names...)
	}
	s.you = watched
	s.openScreen(y.env, "watch", "--node", s.you)
}

func (s *screenScript) oneOf(names []string) string { return names[s.IntN(len(names))] }

func (s *screenScript) otherThan(name string) string {
	return s.oneOf(slices.DeleteFunc(slices.Clone(s.names), func(other string) bool { return other == name }))
}

// check logs a step, and audits the screen.
func (s *screenScript) check(format string, args ...any) {
	s.Helper()
	s.Logf(format, args...)
	s.auditScreen()
}

// round cuts off one node, lets both sides pay and mine, and heals the cut. It ends with no payment waiting.
func (s *screenScript) round() {
	if s.IntN(2) == 0 {
		s.pay(s.oneOf(s.names))
	}
	alone := s.oneOf(s.names)
	s.setCut(alone, true)
	eitherSide := func() string { return s.oneOf([]string{alone, s.otherThan(alone)}) }
	if s.IntN(3) > 0 {
		s.spendTwice(alone, s.otherThan(alone))
	}
	steps := []func(node string){s.pay, s.bump, s.payFromReward, s.mine}
	for range 2 + s.IntN(2) {
		steps[s.IntN(len(steps))](eitherSide())
	}
	loser, winner := alone, s.otherThan(alone)
	if s.IntN(2) == 0 {
		loser, winner = winner, loser
	}
	s.mine(loser)
	s.overtake(winner, loser)
	if s.IntN(2) == 0 {
		s.killAndRestart(eitherSide(), alone)
	}
	if s.states[alone].isCut {
		s.setCut(alone, false)
	}
	for _, name := range s.names {
		if len(s.waitingOn(name)) > 0 {
			s.mine(name)
		}
	}
}

func (s *screenScript) setCut(node string, isCut bool) {
	switch {
	case s.labDir != "" && isCut:
		s.run("lab", "cut", node, "--dir", s.labDir)
	case s.labDir != "":
		s.tmux("send-keys", "h")
	case isCut:
		s.on(node, "peers", "off")
	default:
		s.on(node, "peers", "on")
	}
	s.states[node].isCut = isCut
	s.awaitLinks()
	s.check("%s is cut off: %v", node, isCut)
}

// awaitLinks waits until each node is connected to all others on its side, so that the next cut leaves only two sides.
func (s *screenScript) awaitLinks() {
	for _, name := range s.running() {
		s.until(name+" is connected to its side", func() bool {
			var peers int
			s.call(name, "getconnectioncount", &peers)
			return peers >= len(s.sideOf(name))-1
		})
	}
}

func (s *screenScript) mine(node string) { s.mineBlocks(node, 1+s.IntN(3)) }

func (s *screenScript) mineBlocks(node string, blocks int) {
	s.generate(node, blocks)
	s.check("%s mines %d", node, blocks)
}

// overtake gives a node a lead of at least one block's work. A lab's difficulty varies, so heights do not decide.
func (s *screenScript) overtake(winner, loser string) {
	s.mineBlocks(winner, max(1, s.states[loser].tip.height-s.states[winner].tip.height+1))
	for ahead, behind := s.states[winner], s.states[loser]; ahead.tip.parent.work < behind.tip.work; {
		s.mineBlocks(winner, 1)
	}
}

// killAndRestart kills a node, and starts it again. Outside a lab, that also ends its own cut. The cut of
// another node may heal in its absence.
func (s *screenScript) killAndRestart(node, alone string) {
	n := s.states[node]
	s.kill(node)
	n.isDown = true
	if node != s.you { // otherwise the screen shows an error
		s.check("%s is killed", node)
		if node != alone && s.IntN(2) == 0 {
			s.setCut(alone, false)
		}
	}
	if s.labDir != "" {
		s.run("lab", "start", node, "--dir", s.labDir)
		s.on(node, "mine", "stop")
	} else {
		s.on(node, "node", "start")
		n.isCut = false
	}
	n.isDown = false
	s.awaitLinks()
	s.check("%s starts after a kill", node)
}

func (s *screenScript) kill(node string) {
	if s.labDir != "" {
		s.run("lab", "kill", node, "--dir", s.labDir)
		return
	}
	type process struct {
		Name string
		PID  int
	}
	s.until(node+" is dead", func() bool {
		all := ask[[]process](s, "node", "list")
		pid := all[slices.IndexFunc(all, func(p process) bool { return p.Name == node })].PID
		if pid > 0 {
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended meanwhile
		}
		return pid == 0
	})
}

// spendable returns the whole coins that a wallet can spend on a node.
func (s *screenScript) spendable(owner, node string) int {
	balance := ask[rpc.Balance](s, "wallet", "balance", "--wallet", s.wallet(owner), "--data-dir", s.dirs[node])
	return int(balance.Confirmed / rpc.Amount(chain.CRN))
}

// pay lets a node pay a small amount, if it has the coins.
func (s *screenScript) pay(node string) {
	payee, amount := s.otherThan(node), 1+8*s.Float64()
	if s.spendable(node, node) > 9 {
		s.submit(node, node, "send", payee, fmt.Sprintf("%.3f", amount))
	}
}

// payFromReward lets a node mine, and pay so much that it needs the new reward.
func (s *screenScript) payFromReward(node string) {
	s.mineBlocks(node, s.maturity)
	s.submit(node, node, "send", s.otherThan(node), fmt.Sprint(s.spendable(node, node)-1))
}

// spendTwice spends the same coins through two nodes. The payees may be the same, and the amounts may differ.
func (s *screenScript) spendTwice(one, other string) {
	if s.labDir != "" {
		before := len(s.payments)
		s.tmux("send-keys", "d")
		s.until("both payments wait", func() bool {
			s.readNodes()
			return len(s.payments) == before+2
		})
		s.check("the key d spends a coin twice")
		return
	}
	payer := s.oneOf(s.names)
	for _, node := range []string{one, other} {
		payee, amount := s.otherThan(payer), s.spendable(payer, node)-1-s.IntN(9)
		if amount > 0 {
			s.submit(payer, node, "send", payee, fmt.Sprint(amount))
		}
	}
}

// bump raises the fee of the oldest payment of a wallet that waits on a node. If there is none, the node pays.
func (s *screenScript) bump(node string) {
	for _, tx := range s.payments {
		if slices.Contains(s.states[node].waiting, tx) && !s.purses[tx.Inputs[0].Address] {
			payer, _, _ := s.transfer(tx)
			s.submit(payer, node, "bump", tx.ID.String(), "--fee-rate", fmt.Sprint(20_000*len(s.payments)))
			return
		}
	}
	s.pay(node)
}

// submit runs a command that pays from a wallet through a node, and waits until the node's side has the payment.
func (s *screenScript) submit(payer, node string, args ...string) {
	id := ask[struct{ TxID chain.Hash }](s, append(args, "--yes", "--wallet", s.wallet(payer), "--data-dir", s.dirs[node])...).TxID
	for _, name := range s.sideOf(node) {
		s.until("the payment reaches "+name, func() bool { return slices.Contains(s.waitingOn(name), id) })
	}
	s.check("%s, through %s: %s", payer, node, strings.Join(args, " "))
}
