package sim

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/test/testenv"
)

// open starts a run of a scenario.
func open(t *testing.T, text string, seed uint64) *Live {
	t.Helper()
	l, err := NewLive(parse(t, text), seed)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *Live) pass(t *testing.T, until int64) {
	t.Helper()
	if err := l.Pass(until); err != nil {
		t.Fatal(err)
	}
}

// by advances the run in steps that are not whole seconds.
func (l *Live) by(t *testing.T, until int64) {
	t.Helper()
	for at := l.Now(); at < until; {
		at = min(until, at+137)
		l.pass(t, at)
	}
	l.News()
}

// repeat plays the scenario file of a run, and compares the histories.
func repeat(t *testing.T, l *Live, seed uint64) {
	t.Helper()
	text, err := l.File()
	if err != nil {
		t.Fatal(err)
	}
	again := playSeed(t, parse(t, text), seed)
	if again.Hash != l.Hash() {
		t.Errorf("by hand %s, from its file %s:\n%s", l.Hash(), again.Hash, text)
	}
}

// An event that is added by hand has the same effect as one that the scenario plans for that moment.
func TestManualEventMatchesPlannedEvent(t *testing.T) {
	const head = "nodes ann ben cat dan\nlinks 50ms jitter 10ms\nuntil 130s\nat 5s ann pays ben 5 as EARLY\n"
	s := parse(t, head+"at 30s cut ann ben | cat dan\nat 85s heal\n")
	planned := playSeed(t, s, 7)
	l := open(t, head, 7)
	for _, act := range []TimedEvent{{30_000, "cut ann ben | cat dan"}, {85_000, "heal"}} {
		l.by(t, act.At)
		if err := l.Do(act.Text); err != nil {
			t.Fatal(err)
		}
	}
	l.by(t, 130_000)
	if l.Hash() != planned.Hash {
		t.Errorf("by hand %s, planned %s", l.Hash(), planned.Hash)
	}
	repeat(t, l, 7)
}

// The scenario file of a run reproduces its history, including events that were added by hand.
func TestScenarioFileReproducesRun(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(2) {
		l := open(t, `nodes 12
blocks every 5s
links 50ms
topology random 2
purses 4
until 1h # or less

at 20s node1 pays node2 5 as PLANNED
expect PLANNED is confirmed`, seed)
		for i, text := range strings.Split(`node3 pays node4 2
node1 pays node5 7 as ONE
node1 pays node6 7 as OTHER with the coin of ONE via node9
cut node1 node2 node3 node4 node5 node6 | node7 node8 node9 node10 node11 node12
node1 pays node2 1 as LEFT
node1 pays node8 1 as RIGHT with the coin of LEFT via node8
turn node7 withholding
kill node3
heal node2 | node9
start node3
turn node5 double-spending
node5 pays node6 2 as BUY
heal
turn node7 honest
node1 pays node2 3000
node1 pays node2 30
skew node4 by +5s`, "\n") {
			l.by(t, int64(7_301*(i+1)))
			if err := l.Do(text); err != nil && !strings.Contains(err.Error(), "refuses the payment") {
				t.Errorf("%s: %v", text, err)
			}
		}
		repeat(t, l, seed)
		l.by(t, l.Now()+60_000)
		repeat(t, l, seed)
	}
}

func TestManualWipeStartsStoppedNodeAsInFile(t *testing.T) {
	l := open(t, "nodes ann ben\nuntil 60s\nat 5s stop ann", 1)
	l.by(t, 10_000)
	if err := l.Do("wipe ann"); err != nil || !l.p.n.hosts[0].up {
		t.Fatalf("ann does not run: %v", err)
	}
	l.by(t, 30_000)
	repeat(t, l, 1)
}

func TestManualEventsWithoutEffectAreRejected(t *testing.T) {
	l := open(t, "nodes ann ben\nuntil 30s", 1)
	for text, want := range map[string]string{
		"cut nobody": `"nobody"`, "start ann": "runs already", "resume ben": "ben is running", "ann pays ben 1": "purses",
		"turn ann lying": "purses",
	} {
		if err := l.Do(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
	l.by(t, 40_000)
	if l.Now() != 30_000 {
		t.Errorf("the run went on to %d ms", l.Now())
	}
	if err := l.Do("heal"); err == nil {
		t.Error("an event behind the end was taken")
	}
}

// The updates from many small steps add up to the update from a single call at the end.
func TestIncrementalUpdatesMatchSingleUpdate(t *testing.T) {
	const text = "nodes 6\npurses 2\nuntil 5m\nevery 3s from 1s until 4m node6 pays node2 1\n" +
		"at 1m cut node1 | node2 node3 node4 node5 node6\nat 2m heal\nat 3m kill node4\nat 200s start node4\nat 4m stop node3\n" +
		"at 130s turn node2 selfish"
	// Each entry is a line, because the order of simultaneous entries does not matter.
	play := func(step int64) (lines []string) {
		l := open(t, text, 3)
		for l.Now() < 300_000 {
			l.pass(t, l.Now()+step)
			n := l.News()
			lines = slices.Concat(lines, jsonLines(t, n.Blocks), jsonLines(t, n.Moves), jsonLines(t, n.Txs),
				jsonLines(t, n.Holds), jsonLines(t, n.Done), jsonLines(t, n.Arrivals), jsonLines(t, n.Connections),
				jsonLines(t, n.Told))
		}
		slices.Sort(lines)
		return lines
	}
	whole, pieces := play(300_000), play(777)
	if len(whole) < 500 || len(whole) != len(pieces) {
		t.Fatalf("%d entries at once, %d in pieces", len(whole), len(pieces))
	}
	for i := range whole {
		if whole[i] != pieces[i] {
			t.Fatalf("at once %s, in pieces %s", whole[i], pieces[i])
		}
	}
}

func TestNewsReportsArrivalsAndConnections(t *testing.T) {
	l := open(t, "nodes ann ben cat\npurses 2\nuntil 1h\nat 10s stop cat\nat 20s ann pays ben 5", 1)
	l.pass(t, 30_000)
	news := l.News()
	var receivers []int64
	for _, a := range news.Arrivals {
		receivers = append(receivers, a[1])
		if payment := news.Txs[a[2]]; a[0] < payment.Seen {
			t.Errorf("node %d has the payment at %d, before it exists at %d", a[1], a[0], payment.Seen)
		}
	}
	if !slices.Equal(receivers, []int64{0, 1}) {
		t.Errorf("the payment has reached the nodes %v, want ann and ben", receivers)
	}
	last := map[[2]int32]ConnectionUpdate{}
	for _, c := range news.Connections {
		last[c.Ends] = c
	}
	stopped := l.About().Zero + 10_000
	for _, link := range news.Links {
		c, reported := last[link.Ends]
		if !reported || c.On != link.On || (!c.On && c.At != stopped) {
			t.Errorf("the last change of %+v is %+v, and cat has stopped at %d", link, c, stopped)
		}
	}
}

// A single call of News tells the final block that each node had at every second.
func TestNewsReportsEveryFinalBlock(t *testing.T) {
	l := open(t, "nodes ann ben cat\nvalidators ann ben\nblocks every 5s\nuntil 1h\nat 40s kill cat\nat 60s start cat", 1)
	var seen []FinalityUpdate
	for second := range int64(120) {
		l.pass(t, 1000*second)
		for _, h := range l.p.n.hosts {
			if h.up {
				seen = append(seen, FinalityUpdate{int64(l.p.n.now), h.id, *h.finalityStatus()})
			}
		}
	}
	changes := l.News().Finality
	for _, want := range seen {
		var got chain.Hash
		for _, c := range changes {
			if c.Node == want.Node && c.At <= want.At {
				got = c.Status.Final.Block
			}
		}
		if got != want.Status.Final.Block {
			t.Fatalf("at %d, node %d has the final block %v, want %+v", want.At, want.Node, got, want.Status.Final)
		}
	}
	if seen[len(seen)-1].Status.Final.Height == 0 {
		t.Error("no block has become final")
	}
}

func jsonLines[T any](t *testing.T, list []T) (lines []string) {
	t.Helper()
	for _, entry := range list {
		line, err := json.Marshal(entry)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, string(line))
	}
	return lines
}

// After a long partition, a user can still spend a coin on one side and again on the other.
func TestDoubleSpendIsPossibleAfterLongPartition(t *testing.T) {
	testenv.SkipIfShort(t)
	l := open(t, "nodes ann ben cat dan\npurses 6\nblocks every 5s\nuntil 1h", 5)
	for _, step := range []TimedEvent{
		{10_000, "cut ann ben | cat dan"},
		{900_000, "ann pays ben 5 as ONE"},
		{900_000, "ann pays cat 5 as OTHER with the coin of ONE via cat"},
	} {
		l.by(t, step.At)
		if err := l.Do(step.Text); err != nil {
			t.Errorf("%s: %v", step.Text, err)
		}
	}
}

// The live network deletes the records of the payment in the middle, which has no name. With this seed, the judge
// does not find it in a block either.
func TestClaimsFollowDoubleSpendThroughUnnamedPayment(t *testing.T) {
	l := open(t, "nodes ann ben cat dan\npower 1 1 10 10\npurses 2\nuntil 120s\nat 5s cut ann ben | cat dan\n"+
		"at 6s ann pays ben 5 as FIRST\nat 7s ann pays ben 1\nat 8s ann pays ben 1 as THIRD\n"+
		"at 9s ann pays cat 5 as RIVAL with the coin of FIRST via cat\nat 40s heal\nexpect THIRD is ruled out", 8)
	l.by(t, 120_000)
	if checks, err := l.Claims(); err != nil || checks[0].Verdict != judge.Pass {
		t.Errorf("%+v, %v", checks, err)
	}
}

// The verdicts on the claims do not change because the records of other payments are deleted.
func TestVerdictsIgnoreUnrelatedPayments(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	for _, name := range scenario.Builtin() {
		s := builtin(t, name)
		whole := played(t, s, 5, nil, nil)
		l := open(t, s.Text, 5)
		for part := int64(1); part <= 4; part++ {
			until := part * s.Until.Milliseconds() / 4
			l.by(t, until)
			got, err := l.Claims()
			if err != nil {
				t.Fatal(err)
			}
			checks := whole.judgeAt(t, time.Duration(until)*time.Millisecond, true).Checks
			if want := checks[len(checks)-len(s.Claims):]; len(want) == 0 || !slices.Equal(got, want) {
				t.Errorf("%s at %d ms: %+v\nwant %+v", name, until, got, want)
			}
		}
		for i, lines := range l.p.rec.lines {
			for _, e := range lines {
				if e.Kind == history.Pool && !l.p.rec.claimed[*e.ID] {
					t.Fatalf("%s: node %d still has the record of payment %s", name, i, e.ID.Short())
				}
			}
		}
	}
}

// Packed blocks can still be undone, sent to a node that lost its data, and judged.
func TestPackedBlocksCanStillBeDisconnectedAndServed(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const text = `nodes ann ben cat dan
blocks every 1s
links 20ms
purses 4
until 20m
every 10s from 5s until 19m ann pays ben 1
at 9s ben pays cat 5 as EARLY
at 30s ben pays dan 5 as LEFT
at 30s ben pays ann 5 as RIGHT with the coin of LEFT via cat
at 20s cut ann ben | cat dan
at 10m heal
at 12m wipe dan
at 15m cut dan > all
at 16m heal
expect EARLY is confirmed
expect one of LEFT RIGHT is confirmed`
	s := parse(t, text)
	want := playSeed(t, s, 3)
	l := open(t, text, 3)
	l.by(t, s.Until.Milliseconds())
	packed := 0
	for _, b := range l.p.n.world.blocks {
		if b.full == nil {
			packed++
		}
	}
	if packed < 2*maxOpen || l.Hash() != want.Hash {
		t.Errorf("history %s with %d packed blocks; want %s", l.Hash(), packed, want.Hash)
	}
	claims, err := l.Claims()
	if err != nil {
		t.Fatal(err)
	}
	if all := want.Report.Checks; !slices.Equal(claims, all[len(all)-len(claims):]) {
		t.Errorf("%+v\nwant %+v", claims, all)
	}
}

func TestNewsCountsNamesOfPlannedAndRefusedPayments(t *testing.T) {
	l := open(t, "nodes ann ben\npurses 4\nuntil 60s\nat 50s ann pays ben 1 as P2", 1)
	if last := l.News().LastPayment; last != 2 {
		t.Errorf("with P2 planned, the last payment is %d", last)
	}
	if err := l.Do("ann pays ben 1 as P3"); err != nil {
		t.Fatal(err)
	}
	l.pass(t, 30_000)
	if err := l.Do("ann pays ben 2 as P4 with the coin of P3"); err == nil {
		t.Fatal("the double spend was accepted")
	}
	if last := l.News().LastPayment; last != 4 {
		t.Errorf("with P4 refused, the last payment is %d", last)
	}
}
