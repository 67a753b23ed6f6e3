//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// A program is a folder, and the processes of smallnode that run on it one after another.
type program struct {
	*testproc.Process
	t         *testing.T
	file, dir string
	env       []string // further variables
	address   string
}

func newProgram(t *testing.T, rules *chain.Params) *program {
	return &program{t: t, file: writeRules(t, rules, ""), dir: t.TempDir()}
}

var listens = regexp.MustCompile(`listens (\S+)\n`)

func (p *program) command(args ...string) *exec.Cmd {
	p.t.Helper()
	self, err := os.Executable()
	check(p.t, err)
	c := exec.Command(self, append([]string{"-network-file", p.file, "-dir", p.dir}, args...)...)
	c.Env = append(os.Environ(), asProgram+"=1", "GORACE=halt_on_error=1 atexit_sleep_ms=0")
	c.Env = append(c.Env, p.env...)
	return c
}

func (p *program) start(args ...string) {
	p.t.Helper()
	p.Process = testproc.Background(p.t, p.command(args...))
	p.Until("it listens", func() bool { return listens.MatchString(p.Log.String()) })
	p.address = listens.FindStringSubmatch(p.Log.String())[1]
}

func (p *program) awaitTip(tip chain.State) {
	p.t.Helper()
	p.AwaitOutput(fmt.Sprintf("the tip is block %d %s\n", tip.Height, tip.ID.Short()))
}

func (p *program) interrupt() {
	p.t.Helper()
	if code := p.Stop(os.Interrupt); code != 0 || !strings.HasSuffix(p.Log.String(), "goodbye\n") {
		p.t.Errorf("after Ctrl-C, it exits with %d", code)
	}
}

// The only link between east and west is smallnode.
func TestProgramLinksTwoRealNodes(t *testing.T) {
	t.Parallel()
	rules := easyRules(t)
	east, west, small := startRealNode(t, rules), startRealNode(t, rules), newProgram(t, rules)
	both := east.address() + "," + west.address()

	t.Log("a sync: smallnode fetches east's chain, and serves it to west")
	synced := east.mine(30)
	small.start("-peer", both)
	small.awaitTip(synced)
	west.awaitTip(synced.ID)

	t.Log("a payment and its block cross the link")
	first := pay(rules, 0, 9)
	west.submit(first)
	east.awaitPayment(first)
	west.awaitTip(east.mine(1).ID)
	small.AwaitOutput("block 31 with payment " + first.ID().Short() + ": confirmations 1\n")

	t.Log("while west is cut off, each side confirms another payment of one coin")
	west.Network().SetActive(false)
	loser, winner := pay(rules, 1, 8), pay(rules, 1, 9)
	east.submit(loser)
	small.awaitTip(east.mine(2))
	west.submit(winner)
	won := west.mine(4)

	t.Log("smallnode is killed; east still counts it, and knows that it does not mine")
	testproc.Until(t, "east has its card", func() bool {
		o := east.opinion(small.address)
		return o != nil && o.Hashrate != nil
	})
	small.Stop(syscall.SIGKILL)
	testproc.Until(t, "east misses it", func() bool { return !east.opinion(small.address).Connected })
	if o := east.opinion(small.address); !o.Counted || *o.Hashrate != 0 {
		t.Errorf("east's view of it is %+v", o)
	}

	t.Log("it restarts from its disk, and heals the split")
	west.Network().SetActive(true)
	small.start("-peer", both)
	small.AwaitOutput("starting at block 33\n")
	small.AwaitOutput("block 32 with payment " + loser.ID().Short() + ": confirmations drop from 2 to 0\n")
	small.AwaitOutput("block 32 with payment " + winner.ID().Short() + ": confirmations 4\n")
	east.awaitTip(won.ID)

	t.Log("it says goodbye, so that neither node waits for it")
	small.interrupt()
	testproc.Until(t, "both forget it", func() bool { return east.opinion(small.address) == nil && west.opinion(small.address) == nil })

	t.Log("it mines a payment of east, and west accepts the block")
	last := pay(rules, 2, 9)
	east.submit(last)
	small.start("-peer", both, "-mine-to", rules.FormatAddress(chaintest.Address(7)), "-hashrate", "20")
	testproc.Until(t, "west has confirmed the payment", func() bool {
		blocks, err := west.disk.TxBlocks(last.ID())
		return err == nil && len(blocks) > 0
	})
	if rewards, err := west.disk.Owned(chaintest.Address(7)); err != nil || len(rewards) < 2 {
		t.Errorf("beside its prefunded coin, the payee has no reward: %v, %v", rewards, err)
	}

	t.Log("it passes west's farewell on to east")
	testproc.Until(t, "east hears west", func() bool { return east.opinion(west.address()) != nil })
	westAddress := west.address()
	west.Close()
	testproc.Until(t, "east forgets west", func() bool { return east.opinion(westAddress) == nil })
	small.interrupt()
}

func TestProgramFollowsAndMinesFullBlocks(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	rules := easyRules(t)
	east, west, small := startRealNode(t, rules), startRealNode(t, rules), newProgram(t, rules)
	both := east.address() + "," + west.address()
	small.start("-peer", both)
	full := fullBlock(t, rules)
	check(t, east.Backend().Node.SubmitBlock(t.Context(), full))
	west.awaitTip(full.ID())

	t.Log("2,000 payments cross the link; they fill almost two blocks")
	const payments = 2000
	for _, coin := range chaintest.Outs(full.Txs[0], 1)[:payments] {
		east.submit(chaintest.Pay(rules, coin, chaintest.Key(0), 1000, chain.Output{Value: 1, To: chaintest.Address(1)}))
	}
	small.Until("all wait", func() bool { return strings.Count(small.Log.String(), "waits for a block") == payments })
	small.interrupt()

	small.start("-peer", both, "-mine-to", rules.FormatAddress(chaintest.Address(7)), "-hashrate", "20")
	for _, real := range []*realNode{east, west} {
		testproc.Until(t, "a real node has confirmed all", func() bool {
			coins, err := real.disk.Owned(chaintest.Address(1))
			return err == nil && len(coins) == 1+payments // one is prefunded
		})
	}
	small.interrupt()
}

// The miner logs a new tip with the node's mutex held, so the whole node hangs there.
func TestProgramEndsAtLaterInterruptAfterDeadlock(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	rules := easyRules(t)
	small := newProgram(t, rules)
	small.env = []string{hangAfter + "=the tip is"}
	small.start("-mine-to", rules.FormatAddress(chaintest.Address(7)))
	small.AwaitOutput("the tip is")
	testproc.Until(t, "Ctrl-C ends it", func() bool {
		_ = small.Cmd.Process.Signal(os.Interrupt) // fails once it has ended
		return !small.Running()
	})
	if status := small.Cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGINT {
		t.Errorf("it has ended with %v", small.Cmd.ProcessState)
	}
}

// saveBranch puts a branch into a stopped program's folder, and returns its tip.
func (p *program) saveBranch(rules *chain.Params, name string, blocks int) chain.State {
	n, err := openNode(rules, p.dir)
	check(p.t, err)
	defer n.close()
	for range blocks {
		grow(p.t, n, n.tip(), name)
	}
	return n.tip().State
}

func TestProgramsFormNetworkOfTheirOwn(t *testing.T) {
	t.Parallel()
	rules := easyRules(t)
	ann, bob := newProgram(t, rules), newProgram(t, rules)
	longer := ann.saveBranch(rules, "ann", 5)
	bob.saveBranch(rules, "bob", 3)
	ann.start()
	bob.start("-peer", ann.address, "-name", "bob")
	bob.AwaitOutput("fork after block 0: the old branch, up to block 3, is undone\n")
	bob.awaitTip(longer)

	t.Log("a real node hears bob's card through ann, so its waits would survive the loss of either")
	real := startRealNode(t, rules)
	check(t, real.Network().AddPersistent(ann.address))
	real.awaitTip(longer.ID)
	testproc.Until(t, "it has the card", func() bool {
		o := real.opinion(bob.address)
		return o != nil && o.Hashrate != nil && o.Agent == "smallnode(bob)"
	})

	t.Log("ann waits for a suspended peer as she leaves; meanwhile, the real node must not find her again")
	bob.Signal(syscall.SIGSTOP)
	defer bob.Signal(syscall.SIGCONT)
	ann.interrupt()
	testproc.Until(t, "it has lost the connection", func() bool { return len(real.Network().Peers()) == 0 })
	if o := real.opinion(ann.address); o != nil && o.Counted {
		t.Errorf("it still waits for ann: %+v", o)
	}
}

// A crash between the creation of a file and its growth leaves it empty.
func TestProgramStartsAtSecondTryBesideEmptyFile(t *testing.T) {
	for _, name := range []string{"00001.mem", "000002.vlog"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rules := easyRules(t)
			small := newProgram(t, rules)
			small.saveBranch(rules, "a", 3)
			testfile.Write(t, filepath.Join(databaseFolder(small.dir, rules), name), "")
			testproc.Try(t, small.command()).Expect(t, 1, "After a crash, try again")
			small.start()
			small.AwaitOutput("starting at block 3\n")

			t.Log("a folder that is in use is refused")
			testproc.Try(t, small.command()).Expect(t, 1, "choose another -dir")
			small.interrupt()
		})
	}
}
