package nemesis_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cairn/chain"
	"cairn/test/testproc"
)

// The shells of a term, each on its own laptop.
var (
	teacherShell   = shell{Computer: 0, Network: class}
	studentShell   = shell{Computer: 1, Network: class}
	classmateShell = shell{Computer: 2, Network: class}
)

const (
	// classRules make blocks cheap. With their long spacing, the difficulty depends on the number of blocks, and hardly
	// on the speed of the test.
	classRules = "--prefix class --premine 1000 --maturity 1 --difficulty 300 --spacing 60"
	// studentRate gives a block in three seconds at most, so that no delay of a message costs paymentDepth blocks.
	studentRate  = 100
	paymentDepth = 8
	// firstNode is the directory of each laptop's node without a name.
	firstNode = "~/.cairn/" + class
)

// A termRun plays the weeks of a plan. Only the test's goroutine may call its methods.
type termRun struct {
	*site
	daemons map[string]*testproc.Node // by directory

	payee    string         // the student's address
	board    invitationText // of the teacher's last start
	payments []classPayment

	student
}

// An invitationText is what the teacher writes on the board.
type invitationText struct{ code, address string }

// A classPayment is one that the teacher has seen paymentDepth deep, or final if the class has a validator.
type classPayment struct{ txid, block string }

func (r *run) playTerm(program string) {
	u := &termRun{site: r.newSite(program, 3), daemons: map[string]*testproc.Node{}}
	u.holdFirstLesson()
	for i, w := range r.plan.Weeks {
		u.note(fmt.Sprintf("→ week %d: in class", i+1))
		u.newestFirst = w.NewestFirst
		u.do(w.InClass)
		u.endLesson(w)
		u.note("→ at home")
		u.stayHome(w.AtHome)
		u.note("→ back " + w.describeReturn())
		u.beginLesson(w)
	}
	u.note("→ end of term: she starts the nodes that she has left behind")
	u.do([]deed{{Line: startBoth, Pastes: true}})
	u.rejoin()
}

func (r *termRun) hasValidator() bool { return r.plan.Validators > 0 }

func (r *termRun) holdFirstLesson() {
	creation := "network new class " + classRules
	if r.hasValidator() {
		creation += " --validators judge --epoch 500ms"
	}
	r.mustRun(shell{}, creation)
	r.readBoard(r.mustRun(teacherShell, "node start --name teacher --invite"))
	if r.hasValidator() {
		r.mustRun(teacherShell, "node start judge")
	}
	r.admitClassmate()
	r.mustRun(shell{Computer: studentShell.Computer}, "node start --name sam --join "+r.board.code)
	r.known = r.board
	r.payee = r.mustRun(studentShell, "wallet address")
	r.generate(1)
	r.pay()
	r.rejoin()
}

func (r *termRun) readBoard(started string) {
	found := invitation.FindStringSubmatch(started)
	if found == nil {
		r.fail(refused, "the teacher's start printed no code: "+started)
	}
	port := testproc.Ask[struct{ Ports chain.Ports }](r.teacher(), "getnetworkparams").Ports.P2P
	r.board = invitationText{found[1], fmt.Sprintf("%s:%d", r.computers[teacherShell.Computer].Address(), port)}
}

func (r *termRun) admitClassmate() {
	r.mustRun(shell{Computer: classmateShell.Computer}, "node start --name rosa --join "+r.board.code)
}

// endLesson lets the student leave first, and the teacher last.
func (r *termRun) endLesson(w week) {
	r.note("→ she leaves")
	r.setLink("down")
	r.awaitSolitude()
	if !r.hasValidator() {
		r.outmine()
	}
	if w.PaysLate {
		r.pay()
	}
	r.homeworkHeight = testproc.Ask[int](r.teacher(), "getblockcount") + 3*paymentDepth
	if isHeld(r.computers[classmateShell.Computer].expand(firstNode)) {
		r.mustRun(classmateShell, "node stop --all")
	}
	r.mustRun(teacherShell, "node stop --all")
}

func (r *termRun) setLink(state string) {
	r.computers[studentShell.Computer].IP("link set eth0 " + state)
}

// awaitSolitude gives the student's nodes the time to notice that the class is gone. If one never does, the payments
// will show whether that matters.
func (r *termRun) awaitSolitude() {
	hearsClass := func(n ownNode) bool { return n.isOnlineInClass() && !n.Mining.Alone }
	r.within(2*silence, func() bool { return !slices.ContainsFunc(r.look(), hearsClass) })
}

// outmine makes the teacher the faster miner until the student's nodes have noticed that she has left.
func (r *termRun) outmine() {
	for r.teacherWork().Cmp(r.workSeen) < 0 {
		r.generate(2)
	}
}

func (r *termRun) teacherWork() chain.Work {
	return testproc.Ask[struct{ Work chain.Work }](r.teacher(), "getstatus").Work
}

func (r *termRun) beginLesson(w week) {
	if w.Address != 0 {
		r.computers[teacherShell.Computer].Move(w.Address)
	}
	if w.Order == studentFirst {
		r.arrive(w)
	}
	r.readBoard(r.mustRun(teacherShell, startBoth))
	if w.Classmate {
		r.admitClassmate()
	}
	r.known = r.board
	switch w.Order {
	case studentFirst:
		r.pay()
	case teacherFirst:
		r.arrive(w)
		r.awaitHerBlocks()
		r.pay()
	case studentLate:
		r.pay()
		r.arrive(w)
	}
	r.paste()
	r.rejoin()
	r.pay()
	r.rejoin()
}

func (r *termRun) arrive(w week) {
	if !w.BeforeWiFi {
		r.setLink("up")
	}
	r.do(w.Arrival)
	r.setLink("up")
}

// pay makes a payment of the teacher, and notes it once it is safe by the class's rules.
func (r *termRun) pay() {
	txid := r.mustRun(teacherShell, "send "+r.payee+" 1 --quiet")
	var tx struct {
		BlockHash     string
		Confirmations int
	}
	isSafe := func() bool {
		r.generate(paymentDepth)
		if r.hasValidator() && r.enter(teacherShell, words{"wait", txid, "--final", "--timeout", "20s"}).Exit != 0 {
			return false
		}
		r.must(r.teacher().Call("getrawtransaction", &tx, txid, 1))
		return tx.Confirmations >= paymentDepth
	}
	if !r.await(isSafe) {
		r.fail(refused, "the teacher's payment "+txid+" was not confirmed")
	}
	r.payments = append(r.payments, classPayment{txid, tx.BlockHash})
}

// generate mines on the teacher's node. The rewards go to the student, so that no payment depends on them.
func (r *termRun) generate(blocks int) {
	r.mustRun(teacherShell, "mine generate "+strconv.Itoa(blocks)+" --to "+r.payee)
}

// checkPayments ends the seed unless each payment is still in its block, on the teacher's chain.
func (r *termRun) checkPayments() {
	for _, p := range r.payments {
		if !hasOnChain(r.teacher(), p.block) {
			r.fail(lostPayment, fmt.Sprintf("%.8s was in block %s", p.txid, p.block))
		}
	}
}

func hasOnChain(n *testproc.Node, block string) bool {
	var header struct{ Confirmations int }
	return n.Call("getblockheader", &header, block) == nil && header.Confirmations > 0
}

func (r *termRun) teacher() *testproc.Node {
	c := r.computers[teacherShell.Computer]
	return r.daemon(c, c.expand(firstNode))
}

func (r *termRun) daemon(c computer, dir string) *testproc.Node {
	if r.daemons[dir] == nil {
		r.daemons[dir] = testproc.NewNode(r.t, r.program, dir)
		r.daemons[dir].RunOn(c.Host)
	}
	return r.daemons[dir]
}

// enter runs a command, and logs it with its output.
func (r *termRun) enter(s shell, w words) answer {
	a := r.execute(input{shell: s, words: w})
	r.noteCommand(s, w, fmt.Sprintf("exit %d after %.1f s: %s", a.Exit, (a.To-a.From).Seconds(), messageOf(&a)))
	if a.Exit < 0 {
		r.fail(refused, fmt.Sprintf("`%v` did not start, or did not end", w))
	}
	return a
}

func (r *termRun) noteCommand(s shell, w words, result string) {
	if w.is("mine", "generate") {
		result = fmt.Sprintf("%.300s", result)
	}
	r.note(fmt.Sprintf("%s$ %s %v\n  %s", []string{"teacher", "sam", "rosa"}[s.Computer], strings.Join(s.variables(), " "), w, result))
}

// mustRun returns the output of a command that must succeed.
func (r *termRun) mustRun(s shell, line string) string {
	a := r.enter(s, strings.Fields(line))
	if a.Exit != 0 {
		r.fail(refused, fmt.Sprintf("`%s` exited with %d: %s", line, a.Exit, messageOf(&a)))
	}
	return strings.TrimSpace(a.Out)
}
