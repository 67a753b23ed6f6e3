//go:build linux && amd64

package crash_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

var (
	roundsFlag = flag.Int("rounds", 10, "how often a node is killed")
	seedFlag   = flag.Uint64("seed", 1, "the seed for activities and kill points")
)

// A killTest has a node that is killed repeatedly, and a peer that keeps running.
type killTest struct {
	t       *testing.T
	p       *chain.Params
	v       *victim
	rival   *testproc.Node
	payer   *testpeer.Payer
	rnd     *rand.Rand
	acked   map[chain.Hash]bool // blocks that a call or an event has acknowledged
	last    *testpeer.Chain     // the victim's chain at the last check
	invalid *chain.Hash         // a block that the victim may have invalidated
	side    chain.State         // the tip of a side branch that wins with one more block
	tally   map[string]*tally
}

// A killPoint is an activity during which the node is killed, at one of the activity's disk operations.
type killPoint struct {
	name string
	do   func(*killTest) error
	on   func(op) bool
	most int // maximum number of matching calls that the activity makes
	kind kind
}

type kind int

const (
	inCommit kind = iota
	inReorganisation
	inFlush // of the write-back cache
	elsewhere
)

// A tally counts the outcomes at one kill point.
type tally struct {
	kind                             kind
	killed, missed, power, old, next int
}

// onSync matches syncs of the database's logs and tables.
func onSync(o op) bool {
	return o.syncs() && (strings.HasSuffix(o.path, ".mem") || strings.HasSuffix(o.path, ".vlog"))
}

func onAny(op) bool { return true }

var killPoints = []killPoint{
	{"mining", (*killTest).mine, onSync, 5, inCommit},
	{"a branch that wins", (*killTest).branch, onSync, 2, inReorganisation},
	{"a payment", (*killTest).pay, onSync, 2, inCommit},
	{"a block ruled out", (*killTest).invalidate, onSync, 4, inReorganisation},
	{"fetching from a peer", (*killTest).fetch, onSync, 3, inCommit},
	{"writing behind the tip", (*killTest).awaitFlush, onSync, 3, inFlush},
	{"stopping", (*killTest).stop, onAny, 30, elsewhere},
	{"a peer's branch that wins", (*killTest).fetch, onSync, 5, inReorganisation},
	{"anything", (*killTest).anything, onAny, 60, elsewhere},
}

// starting is the kill point during start-up, which every other round includes.
var starting = killPoint{"starting", nil, onAny, 60, elsewhere}

// This test kills a node at selected system calls. In half of the rounds the power fails too, so unsynced data may be
// lost or torn. After each restart, the chain must be valid and contain everything that was acknowledged, and the node
// must continue to work.
func TestKillLosesNoAcknowledgedData(t *testing.T) {
	k := newKillTest(t)
	for round := range *roundsFlag {
		k.round(killPoints[round%len(killPoints)], round)
		if t.Failed() {
			t.Fatalf("round %d; seed %d", round, *seedFlag)
		}
	}
	k.check()
	k.table(testpeer.Printed(t, "kill.txt"))
}

func newKillTest(t *testing.T) *killTest {
	t.Helper()
	dir := t.TempDir()
	p := chain.Regtest()
	payer, cuts := testpeer.NewPayer(p, 5)
	k := &killTest{
		t: t, p: p, payer: payer, rnd: rand.New(rand.NewPCG(*seedFlag, 7)),
		acked: map[chain.Hash]bool{}, tally: map[string]*tally{},
	}
	k.rival = testpeer.New(t, filepath.Join(dir, "rival"), "regtest")
	k.rival.Start()
	k.v = newVictim(t, filepath.Join(dir, "victim"), "regtest", "--peer", k.rival.Address())
	k.begin(nil)
	k.generate(4)
	payer.Fund(k.v.Node, cuts)
	k.check()
	return k
}

// generate mines blocks on the victim, which acknowledges them.
func (k *killTest) generate(blocks int) {
	k.t.Helper()
	for _, id := range testproc.Ask[[]chain.Hash](k.v, "generate", blocks) {
		k.acked[id] = true
	}
}

// begin starts the victim, and tries again if a trap kills it during start-up.
func (k *killTest) begin(tp *trap) {
	k.t.Helper()
	k.v.start(tp)
	up := k.v.waitUp()
	k.v.arm(nil) // until now, the trap may kill a node that has already answered
	if tp != nil && tp.hit != nil {
		k.note(starting, tp, k.after())
		k.v.up()
	} else if !up {
		k.t.Fatalf("the node did not start: %v", k.v.tr.state)
	}
	k.v.listen()
}

// round kills the victim at a kill point, and possibly again while it restarts.
func (k *killTest) round(at killPoint, n int) {
	k.t.Helper()
	before := k.last.State
	tp := &trap{on: at.on, nth: 1 + k.rnd.IntN(at.most), action: action{kill: true}}
	k.prepare(at)
	k.v.arm(tp)
	if err := at.do(k); err != nil && tp.hit == nil {
		k.t.Fatalf("%s: %v", at.name, err)
	}
	k.v.killNow() // in case the trap was never reached
	o := k.after()
	o.before = before
	k.note(at, tp, o)
	var again *trap
	if n%2 == 1 {
		again = &trap{on: starting.on, nth: 1 + k.rnd.IntN(starting.most), action: action{kill: true}}
	}
	k.begin(again)
	if k.invalid != nil { // an invalidation persists across restarts
		testproc.Ask[any](k.v, "reconsiderblock", *k.invalid)
		k.invalid = nil
	}
	k.check()
}

// An outcome describes what a killed node left on disk.
type outcome struct {
	power         bool
	before, after chain.State
}

// after simulates a power failure in half of the cases, and audits the data.
func (k *killTest) after() (o outcome) {
	k.t.Helper()
	k.v.killNow()
	if o.power = k.rnd.IntN(2) == 0; o.power {
		k.v.losePower(k.rnd)
	} else if err := k.v.image.adopt(); err != nil {
		k.t.Fatal(err)
	}
	left := audit(k.t, k.p, k.v.Dir)
	o.after = left.State
	for id := range k.acknowledged() {
		if _, ok := left.entries[id]; !ok {
			k.t.Errorf("block %v was acknowledged and is lost", id)
		}
	}
	return o
}

// acknowledged returns the blocks that calls or events have acknowledged.
func (k *killTest) acknowledged() map[chain.Hash]bool {
	k.v.eventLog.mu.Lock()
	defer k.v.eventLog.mu.Unlock()
	maps.Copy(k.acked, k.v.eventLog.blocks)
	return k.acked
}

// check verifies a restarted node: its chain is valid, its UTXO set matches its blocks, all acknowledged data is there,
// and it accepts new blocks.
func (k *killTest) check() {
	k.t.Helper()
	k.last = testpeer.Replay(k.v.Node)
	info := testproc.Ask[struct {
		Hash *chain.Hash `json:"hash_serialized_3"`
		Best chain.Hash  `json:"bestblock"`
	}](k.v, "gettxoutsetinfo")
	if info.Best == k.last.State.ID && *info.Hash != k.last.Digest() {
		k.t.Errorf("the node's coins are not those of its blocks: %v, replay %v", info.Hash, k.last.Digest())
	}
	for id := range k.acknowledged() {
		testproc.Ask[string](k.v, "getblock", id, 0)
	}
	k.checkPool()
	k.generate(1)
	k.agree()
	k.last = testpeer.Replay(k.v.Node)
}

// agree waits until both nodes follow one chain.
func (k *killTest) agree() {
	k.t.Helper()
	defer func() {
		if k.t.Failed() {
			for _, p := range []*testproc.Node{k.v.Node, k.rival} {
				k.t.Logf("%s: %s\npeers %s", p, testproc.Ask[json.RawMessage](p, "getstatus"), testproc.Ask[json.RawMessage](p, "getpeerinfo"))
			}
		}
	}()
	testpeer.Converge(k.v.Node, k.rival)
}

// checkPool checks that each acknowledged payment is in the mempool or confirmed. It retries a few times, because a
// block may arrive between the two queries.
func (k *killTest) checkPool() {
	k.t.Helper()
	var lost []chain.Hash
	for range 3 {
		lost = k.payer.Lost(k.v.Node)
		if len(lost) == 0 {
			return
		}
	}
	k.t.Errorf("payments were acknowledged and are lost: %v", lost)
}

// prepare sets up the state that the kill point's activity needs.
func (k *killTest) prepare(at killPoint) {
	k.t.Helper()
	for range 2 {
		if err := k.pay(); err != nil {
			k.t.Fatal(err)
		}
	}
	switch at.name {
	case "fetching from a peer":
		testproc.Ask[any](k.v, "setnetworkactive", false)
		testproc.Ask[any](k.rival, "generate", 1+k.rnd.IntN(6))
	case "a peer's branch that wins":
		testproc.Ask[any](k.v, "setnetworkactive", false)
		k.generate(2)
		testproc.Ask[any](k.rival, "generate", 3+k.rnd.IntN(2))
	case "a branch that wins":
		k.grow()
	case "writing behind the tip":
		k.generate(1)
	}
}

// grow submits a branch that has as much work as the best chain.
func (k *killTest) grow() {
	k.t.Helper()
	back := 1 + k.rnd.IntN(min(3, len(k.last.Blocks)))
	at := k.last.States[len(k.last.Blocks)-back]
	for range back {
		at = k.submit(at)
	}
	k.side = at
}

// blockOn returns a new block on top of the given state.
func (k *killTest) blockOn(at chain.State) *chain.Block {
	name := fmt.Sprint(k.rnd.Uint64())
	return chaintest.Block(k.p, at, chaintest.Plan{Name: name, Gap: -1, Pay: chaintest.Address(9)})
}

// submit submits a new block on a side branch.
func (k *killTest) submit(at chain.State) chain.State {
	k.t.Helper()
	b := k.blockOn(at)
	k.v.submitBlock(b)
	k.acked[b.ID()] = true
	return chaintest.After(k.p, at, b)
}

// mine mines three blocks, one after the other.
func (k *killTest) mine() error {
	var ids []chain.Hash
	for range 3 {
		if err := k.v.Call("generate", &ids, 1); err != nil {
			return err
		}
		k.acked[ids[0]] = true
	}
	return nil
}

// branch submits the block that makes the side branch win.
func (k *killTest) branch() error {
	b := k.blockOn(k.side)
	err := k.v.Call("submitblock", nil, testpeer.Hex(b))
	if err == nil {
		k.acked[b.ID()] = true
	}
	return err
}

// pay submits a payment from a random lane. The node may no longer know its parent.
func (k *killTest) pay() error {
	err := k.payer.Offer(k.rnd.IntN(len(k.payer.Lanes)), k.v.Node)
	if testpeer.Refused(err) {
		err = nil
	}
	return err
}

// invalidate invalidates a block below the tip, and reconsiders it.
func (k *killTest) invalidate() error {
	id := k.last.Blocks[len(k.last.Blocks)-1-k.rnd.IntN(min(3, len(k.last.Blocks)))].ID()
	k.invalid = &id
	if err := k.v.Call("invalidateblock", nil, id); err != nil {
		return err
	}
	return k.v.Call("reconsiderblock", nil, id)
}

// fetch reconnects the nodes, so that the victim downloads its peer's blocks.
func (k *killTest) fetch() error {
	if err := k.v.Call("setnetworkactive", nil, true); err != nil {
		return err
	}
	testproc.Until(k.t, "the nodes agree, or one is dead", func() bool {
		var a, b string
		return !k.v.alive() || k.v.Call("getbestblockhash", &a) == nil && k.rival.Call("getbestblockhash", &b) == nil && a == b
	})
	return nil
}

// awaitFlush waits for the flush that follows when no more blocks arrive.
func (k *killTest) awaitFlush() error {
	k.v.pause()
	return nil
}

// pause waits long enough for a running node to flush its cache.
func (v *victim) pause() {
	for end := time.Now().Add(5 * time.Second); v.alive() && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond) // until the trap is hit, or turns out to be unreachable
	}
}

// stop shuts the node down as a service manager would.
func (k *killTest) stop() error {
	if err := syscall.Kill(k.v.tr.pid, syscall.SIGTERM); err != nil {
		return err
	}
	select {
	case <-k.v.tr.ended:
	case <-k.t.Context().Done():
	}
	return nil
}

// anything mixes the other activities.
func (k *killTest) anything() error {
	for _, do := range []func(*killTest) error{
		(*killTest).mine, (*killTest).pay, (*killTest).invalidate,
		(*killTest).pay, (*killTest).mine, (*killTest).stop,
	} {
		if err := do(k); err != nil {
			return err
		}
	}
	return nil
}

// note counts a kill.
func (k *killTest) note(at killPoint, tp *trap, o outcome) {
	y := k.tally[at.name]
	if y == nil {
		y = &tally{kind: at.kind}
		k.tally[at.name] = y
	}
	if tp.hit == nil {
		y.missed++
	} else {
		y.killed++
	}
	k.t.Logf("killed while %s at %v, power lost: %v, height %d, then %d", at.name, tp.hit, o.power, o.before.Height, o.after.Height)
	if o.power {
		y.power++
	}
	if o.after == o.before {
		y.old++
	} else {
		y.next++
	}
}

// table prints where the kills happened.
func (k *killTest) table(out io.Writer) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "killed while\tat a call on the disk\tafter the last of them\tpower lost too\ttip as before\ttip moved")
	sum := map[kind]int{}
	for _, name := range slices.Sorted(maps.Keys(k.tally)) {
		y := k.tally[name]
		sum[y.kind] += y.killed
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%d\n", name, y.killed, y.missed, y.power, y.old, y.next)
	}
	_ = w.Flush()
	fmt.Fprintf(out, "inside a commit: %d, of these inside a reorganisation: %d; inside a flush: %d; in other places: %d; seed %d\n",
		sum[inCommit]+sum[inReorganisation], sum[inReorganisation], sum[inFlush], sum[elsewhere], *seedFlag)
	fmt.Fprintf(out, "%d blocks and %d payments were acknowledged; none is lost; height %d\n", len(k.acked),
		len(k.payer.Acked), k.last.State.Height)
}
