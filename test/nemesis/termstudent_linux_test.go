package nemesis_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/chain"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// A student is what the test remembers about the student whose deeds a plan lists.
type student struct {
	known       invitationText // the last one that she has seen
	unpasted    []input        // commands that she has read
	newestFirst bool           // as in week
	practised   bool           // whether she has mined a block on another network than the class's

	workSeen       chain.Work // the most that one of her nodes has had in this lesson, while its network was on
	homeworkHeight int        // at which her chain beats the teacher's of the next lesson
	stopSmallnode  func()     // nil unless it runs
}

// An ownNode is a running node of the student, with its answer to getstatus.
type ownNode struct {
	daemon  *testproc.Node
	Network string
	Height  int
	Peers   int
	Work    chain.Work
	Bits    chain.Bits
	Listen  []string
	Active  bool `json:"network_active"`
	Mining  struct {
		On, Alone bool
		Why       string
	}
}

func (n ownNode) isOnlineInClass() bool { return n.Network == class && n.Active }

// isMining does not rely on Why alone, which is also set between two blocks.
func (n ownNode) isMining() bool { return n.Mining.On && (!n.Mining.Alone || n.Mining.Why == "") }

func (r *termRun) laptop() computer { return r.computers[studentShell.Computer] }

// look returns the student's nodes that answer, and updates workSeen.
func (r *termRun) look() (nodes []ownNode) {
	for _, dir := range r.laptop().folders() {
		if !isHeld(dir) {
			continue
		}
		n := ownNode{daemon: r.daemon(r.laptop(), dir)}
		if n.daemon.Call("getstatus", &n) != nil {
			continue
		}
		if n.isOnlineInClass() && n.Work.Cmp(r.workSeen) > 0 {
			r.workSeen = n.Work
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// first returns the student's first node. Its fields are empty if it does not answer.
func (r *termRun) first() ownNode {
	for _, n := range r.look() {
		if n.daemon.Dir == r.laptop().expand(firstNode) {
			return n
		}
	}
	return ownNode{}
}

func (r *termRun) do(deeds []deed) {
	for _, d := range deeds {
		r.look()
		switch d.Line {
		case crashFirst:
			r.note(d.Line)
			r.killIn(r.laptop().expand(firstNode))
		case crashAll:
			r.note(d.Line)
			for _, dir := range r.laptop().folders() {
				r.killIn(dir)
			}
		case runSmallnode:
			r.startSmallnode()
		default:
			r.typeIn(input{shell: studentShell, words: strings.Fields(d.Line)})
		}
		if d.Pastes {
			r.paste()
		}
	}
}

// stayHome does the deeds of the days between two lessons. If her miner does not start, she follows the advice at once.
func (r *termRun) stayHome(deeds []deed) {
	r.passDays()
	for _, d := range deeds {
		r.do([]deed{{Line: d.Line}})
		r.passDays()
		isPaused := d.Line == wishToMine && r.first().Mining.Alone
		if d.Pastes || isPaused {
			r.paste()
			r.passDays()
		}
		if isPaused && !r.practised {
			r.trouble(noPractice, "after `"+wishToMine+"`")
		}
	}
	if r.stopSmallnode != nil {
		r.stopSmallnode()
		r.stopSmallnode = nil
	}
}

// passDays lets each miner that runs reach homeworkHeight. A higher hash rate takes the place of time.
func (r *termRun) passDays() {
	const blocksPerSecond = 20
	isBusy := func(n ownNode) bool { return n.Network == class && n.isMining() && n.Height < r.homeworkHeight }
	for _, n := range r.look() {
		if !isBusy(n) {
			continue
		}
		r.must(n.daemon.Call("sethashrate", nil, n.Bits.Work().Times(blocksPerSecond).Big()))
		r.within(silence, func() bool { return !isBusy(testproc.Ask[ownNode](n.daemon, "getstatus")) })
		r.must(n.daemon.Call("sethashrate", nil, studentRate))
		r.note(fmt.Sprintf("days pass, and %v mines from height %d to %d", n.daemon, n.Height, testproc.Ask[int](n.daemon, "getblockcount")))
	}
}

// typeIn enters a command of the student, and notes the commands in its output. As she has no terminal, each question
// is a refusal.
func (r *termRun) typeIn(in input) {
	in.words = r.known.complete(in)
	if len(in.words) == 0 {
		return
	}
	var output string
	if slices.Equal(in.words.leading(), words{"node"}) {
		output = r.runInForeground(in)
	} else {
		a := r.enter(in.shell, in.words)
		output = a.Err + a.Out
	}
	read := commandsIn(output, in.shell)
	if r.newestFirst {
		r.unpasted = append(read, r.unpasted...)
	} else {
		r.unpasted = append(r.unpasted, read...)
	}
}

// runInForeground runs `cairn node` until another command stops it, and returns the output of its start.
func (r *termRun) runInForeground(in input) string {
	r.pause(0)
	n := testproc.NewNode(r.t, r.program, r.laptop().expand(firstNode))
	n.RunOn(r.laptop().Host)
	n.Launch(r.command(context.Background(), in))
	testproc.Until(r.t, "the node answers or ends", func() bool {
		return !n.Process.Running() || n.Call("getblockcount", nil) == nil
	})
	output := n.Process.Log.String()
	r.noteCommand(in.shell, in.words, strings.Join(strings.Fields(output), " "))
	return output
}

// paste enters the commands that the student has read, and those that they print, each once.
func (r *termRun) paste() {
	const most = 40 // a cure may count its names up, as in class2
	pasted := map[string]bool{}
	for len(r.unpasted) > 0 && len(pasted) < most {
		in := r.unpasted[0]
		r.unpasted = r.unpasted[1:]
		if line := fmt.Sprint(in.shell, in.words); !pasted[line] {
			pasted[line] = true
			r.look()
			r.typeIn(in)
		}
	}
	r.unpasted = nil
	r.endPractice()
}

// endPractice stops the miners of other networks after their first block, because they are expensive.
func (r *termRun) endPractice() {
	for _, n := range r.look() {
		if n.Network != class && n.Mining.On {
			r.practised = r.await(func() bool { return testproc.Ask[int](n.daemon, "getblockcount") > 0 })
			r.mustRun(shell{Computer: studentShell.Computer, Network: n.Network}, "node stop --all")
		}
	}
}

// rejoin repeats the teacher's line and Cairn's advice until the student's first node is online, and has the teacher's
// chain. The payments must stand all the while.
func (r *termRun) rejoin() {
	const fewestTries = 4
	tip := func() string { return testproc.Ask[string](r.teacher(), "getbestblockhash") }
	hasJoined := func() bool {
		r.checkPayments()
		n := r.first()
		return n.Active && n.Peers > 0 && hasOnChain(n.daemon, tip())
	}
	for try, began := 1, time.Now(); ; try++ {
		if r.first().Active && r.within(time.Duration(try)*5*time.Second, hasJoined) {
			break
		}
		r.checkPayments()
		if try > fewestTries && time.Since(began) > patience {
			r.fail(lockedOut, fmt.Sprintf("after %d tries", try-1))
		}
		r.pause(time.Duration(try-1) * time.Second)
		r.do([]deed{{Line: "status", Pastes: true}})
		if !hasJoined() {
			r.do([]deed{{Line: boardLine, Pastes: true}})
		}
	}
	r.awaitHerBlocks()
	r.checkPayments()
	r.workSeen = chain.Work{}
	r.note("she has the teacher's chain")
}

// awaitHerBlocks gives a node with more work than the teacher's the time to connect, so that no payment races with it.
func (r *termRun) awaitHerBlocks() {
	isAhead := func(n ownNode) bool { return n.isOnlineInClass() && n.Work.Cmp(r.teacherWork()) > 0 }
	r.within(silence, func() bool { return !slices.ContainsFunc(r.look(), isAhead) })
}

var buildSmallnode = sync.OnceValues(func() (string, error) {
	program := filepath.Join(os.Getenv("HOME"), "smallnode") // testenv removes this home directory
	return program, testenv.Probe(exec.Command("go", "build", "-ldflags=-w", "-o", program, "cairn/examples/smallnode"))
})

// startSmallnode does what docs/reading.md shows, but without mining. Smallnode refuses a class with a validator.
func (r *termRun) startSmallnode() {
	n := r.first()
	i := slices.IndexFunc(n.Listen, func(address string) bool { return strings.HasPrefix(address, "/ip4/127.0.0.1/tcp/") })
	if r.hasValidator() || r.stopSmallnode != nil || !n.Active || i < 0 {
		return
	}
	program, err := buildSmallnode()
	r.must(err)
	c := exec.Command(program, "-network-file", r.laptop().expand("~/.cairn/networks/class.json"), "-peer", n.Listen[i])
	var log testproc.Buffer
	c.Dir, c.Stdout, c.Stderr = r.t.TempDir(), &log, &log
	r.stopSmallnode = r.laptop().Launch(c)
	isConnected := func() bool {
		peers := testproc.Ask[[]struct{ Subver string }](n.daemon, "getpeerinfo")
		return slices.ContainsFunc(peers, func(p struct{ Subver string }) bool { return strings.Contains(p.Subver, "smallnode") })
	}
	if !r.await(isConnected) {
		r.fail(refused, "smallnode did not connect: "+log.String())
	}
	r.note(runSmallnode)
}
