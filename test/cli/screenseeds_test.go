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

// The default seeds draw a lab, a lead of several batches, a lost payment among three sides, and late screens.
var (
	firstScreenSeed = flag.Uint64("seed", 6, "the first `SEED` of the random tests of screens")
	screenSeeds     = flag.Uint64("screens", 3, "the `NUMBER` of seeds of the screen's check")
)

// Each seed draws some splits, and checks a large and a small screen after every step. Every third seed runs a lab,
// and the others watch one of a user's named nodes. Even seeds open new screens after faults, and end with a crash.
func TestScreenAgreesWithLedger(t *testing.T) {
	t.Parallel()
	const rounds = 3 // with at most 8 payments each, because a screen lists mostListed
	for seed := *firstScreenSeed; seed < *firstScreenSeed+*screenSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			u := newSlowUser(t, "splits real nodes several times")
			s := &screenScript{Rand: rand.New(rand.NewPCG(seed, 0)), opensLate: seed%2 == 0}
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
			if s.opensLate {
				s.crash()
			}
		})
	}
}

// home pays ben with two coins. Each of them gets its own rival, and the second one only after the heal.
func TestScreenDeductsEachRivalFromLoss(t *testing.T) {
	s := &screenScript{}
	s.watchNamedNodes(newSlowUser(t, "starts three nodes"), []string{"home", "ben", "cat"}, "home")
	s.cut("cat")
	s.submit("home", "cat", "send", "ben", "98")
	s.mineBlocks("cat", 1)
	s.submit("home", "home", "send", "ben", "40")
	s.mineBlocks("ben", 2)
	s.heal()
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
	opensLate bool // whether the screens are opened again after faults
}

// mostListed is the number of payments that a screen lists.
const mostListed = 24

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

// oneOn returns a node on the same side as the given one.
func (s *screenScript) oneOn(node string) string { return s.oneOf(s.sideOf(node)) }

// round splits the nodes into two or three sides, lets these pay and mine, and heals the cuts. It ends with one tip,
// and no payment waiting.
func (s *screenScript) round() {
	if s.IntN(2) == 0 {
		s.pay(s.oneOf(s.names))
	}
	isTie := s.IntN(4) == 0
	steps := []func(node string){s.pay, s.bump, s.payFromReward, s.mine}
	if isTie && s.labDir != "" { // a lab's difficulty varies, so only the first blocks after a fork have equal work
		steps = steps[:2]
	}
	sides := s.split(steps)
	s.Shuffle(len(sides), func(i, j int) { sides[i], sides[j] = sides[j], sides[i] })
	if isTie {
		s.tie(sides)
	} else {
		s.race(sides)
	}
	if s.opensLate {
		s.reopenScreen()
		s.check("new screens show the split")
	}
	if s.IntN(2) == 0 {
		s.killAndRestart(s.oneOn(s.oneOf(sides)))
	}
	s.heal()
	if isTie {
		s.mineBlocks(s.oneOf(s.names), 1)
	}
	for _, name := range s.names {
		if len(s.waitingOn(name)) > 0 {
			s.mine(name)
		}
	}
}

// split cuts off one node, and sometimes another between the steps that it draws. It returns a node of each side.
func (s *screenScript) split(steps []func(node string)) (sides []string) {
	shuffled := slices.Clone(s.names)
	s.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	sides = shuffled[:2]
	s.cut(sides[1])
	if s.IntN(3) > 0 {
		s.spendTwice(sides[0], sides[1])
	}
	count := 2 + s.IntN(2)
	secondCut := s.IntN(2 * count)
	for i := range count {
		if i == secondCut {
			sides = shuffled[:3]
			s.cut(sides[2])
		}
		steps[s.IntN(len(steps))](s.oneOn(s.oneOf(sides)))
	}
	return sides
}

// longestSplit is the number of blocks up to which a side mines on. It exceeds several batches of a sync.
const longestSplit = 100

// branchLength draws the number of blocks that one of so many sides mines. Half of the draws are long.
func (s *screenScript) branchLength(sides int) int {
	if s.IntN(2) == 0 {
		return 1 + s.IntN(3)
	}
	return 1 + s.IntN(longestSplit/sides)
}

// race lets each side mine more work than the one before.
func (s *screenScript) race(sides []string) {
	s.mineBlocks(sides[0], s.branchLength(len(sides)))
	for i, winner := range sides[1:] {
		ahead, behind := s.states[winner], s.states[sides[i]]
		s.mineBlocks(winner, max(0, behind.tip.height-ahead.tip.height)+s.branchLength(len(sides)))
		for ahead.tip.parent.work < behind.tip.work { // a lab's difficulty varies, so heights do not decide
			s.mineBlocks(winner, 1)
		}
	}
}

// tie lets all sides mine up to the same work.
func (s *screenScript) tie(sides []string) {
	height := 0
	for _, node := range sides {
		height = max(height, s.states[node].tip.height+1)
	}
	if s.labDir == "" {
		height += s.branchLength(len(sides)) - 1
	}
	for _, node := range sides {
		s.mineBlocks(node, height-s.states[node].tip.height)
	}
}

func (s *screenScript) cut(node string) {
	if s.labDir != "" {
		s.run("lab", "cut", node, "--dir", s.labDir)
	} else {
		s.on(node, "peers", "off")
	}
	s.recordCut(node, true)
	s.check("%s is cut off", node)
}

// heal ends the cuts of all nodes. Outside a lab, a killed node ends its own when it starts.
func (s *screenScript) heal() {
	cut := slices.DeleteFunc(slices.Clone(s.names), func(name string) bool { return !s.states[name].isCut })
	if len(cut) == 0 {
		return
	}
	if s.labDir != "" {
		s.press("h")
	}
	for _, node := range cut {
		if s.labDir == "" && !s.states[node].isDown {
			s.on(node, "peers", "on")
		}
		s.recordCut(node, false)
	}
	s.check("the cuts of %v heal", cut)
	s.awaitLinks()
}

// awaitLinks waits until each node is connected to all others on its side, so that the next cut adds only one side.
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

// killAndRestart kills a node, and starts it again. Outside a lab, that also ends its own cut. The cuts may heal in
// its absence.
func (s *screenScript) killAndRestart(node string) {
	n := s.states[node]
	s.kill(node)
	n.isDown = true
	if node != s.you { // otherwise the screen shows an error
		s.check("%s is killed", node)
		if s.IntN(2) == 0 {
			s.heal()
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
	s.check("%s starts after a kill", node)
	s.awaitLinks()
}

// crash takes a node away for good once all payments have their verdicts, and only then opens the screens. The other
// nodes continue, and finally dismiss it.
func (s *screenScript) crash() {
	s.mineBlocks(s.oneOf(s.names), usualDepth)
	node := s.otherThan(s.you)
	s.awaitHeard(node)
	if s.labDir != "" {
		s.run("lab", s.oneOf([]string{"kill", "stop", "pause"}), node, "--dir", s.labDir)
	} else {
		s.kill(node)
	}
	s.states[node].isDown = true
	s.reopenScreen()
	s.check("new screens open after the crash of %s", node)
	if len(s.payments) < mostListed {
		s.pay(s.oneOf(s.running()))
	}
	s.mineBlocks(s.oneOf(s.running()), usualDepth)
	if s.labDir != "" { // otherwise the node would leave the screen
		s.until(node+" is dismissed", func() bool { return s.try("peers", "dismiss", node, "--data-dir", s.dirs[s.viewpointName()]).Code == 0 })
		s.check("%s is dismissed", node)
	}
}

// awaitHeard waits until the other nodes have heard a node's tip. A node announces at most one tip a second, and a
// screen that opens after its crash knows only the last one that was announced.
func (s *screenScript) awaitHeard(node string) {
	tip := s.tipOf(node)
	hasTip := func(p rpc.Peer) bool {
		return strings.HasSuffix(p.Agent, "("+node+")") && p.Tip != nil && *p.Tip == tip
	}
	for _, name := range without(s.running(), []string{node}) {
		s.until(name+" has heard the tip of "+node, func() bool {
			var peers []rpc.Peer
			s.call(name, "getpeerinfo", &peers)
			return slices.ContainsFunc(peers, hasTip)
		})
	}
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
		s.press("d")
		s.until("both payments wait", func() bool {
			s.readNodes()
			return len(s.payments) == before+2
		})
		s.check("the key d spends a coin twice")
		return
	}
	payer := s.oneOf(s.names)
	for _, node := range []string{one, other} {
		payee, amount := s.otherThan(payer), float64(s.spendable(payer, node))-1-9*s.Float64()
		if amount > 1 {
			s.submit(payer, node, "send", payee, fmt.Sprintf("%.*f", s.IntN(4), amount))
		}
	}
}

// bump raises the fee of the oldest payment of a wallet that waits on a node. If there is none, the node pays.
func (s *screenScript) bump(node string) {
	for _, tx := range s.payments {
		if slices.Contains(s.states[node].waiting, tx) {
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
