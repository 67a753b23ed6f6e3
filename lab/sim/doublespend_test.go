package sim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
)

var (
	attackSeeds     = flag.Uint64("attack.seeds", 20, "number of seeds of TestMajorityUndoesPurchaseWhateverTheTiming")
	firstAttackSeed = flag.Uint64("attack.first", 1, "first seed of TestMajorityUndoesPurchaseWhateverTheTiming")
)

const shopHost, eveHost = 0, 2 // indexes of ann and eve in the runs below

// attack is a run in which a user makes eve double-spending, and makes her payments by hand.
type attack struct {
	*Live
	t *testing.T
}

func openAttack(t *testing.T, header string, seed uint64) attack {
	t.Helper()
	a := attack{open(t, "nodes ann ben eve\nblocks every 2s\nuntil 1h\n"+header, seed), t}
	a.pass(t, 10_000)
	return a
}

func (a attack) do(events ...string) {
	a.t.Helper()
	for _, text := range events {
		if err := a.Do(text); err != nil {
			a.t.Fatalf("%s: %v", text, err)
		}
	}
}

// await lets time pass until a condition holds, and checks that eve finds no invalid block.
func (a attack) await(what string, holds func() bool) {
	a.t.Helper()
	for end := a.Now() + 600_000; !holds(); a.pass(a.t, a.Now()+50) {
		if bad := a.p.n.hosts[eveHost].node.LastInvalid(); bad != nil {
			a.t.Fatalf("eve has mined an invalid block: %+v", bad)
		}
		if a.Now() > end {
			a.t.Fatalf("after ten minutes, it is not true that %s", what)
		}
	}
}

func (a attack) awaitBlocks(count uint64) {
	a.t.Helper()
	goal := a.p.n.Tip(eveHost).Height + count
	a.await("blocks come", func() bool { return a.p.n.Tip(eveHost).Height >= goal })
}

// depth returns the depth of a named payment on the seller's chain, or 0.
func (a attack) depth(name string) int {
	depth := 1
	for b := a.p.n.hosts[shopHost].disk.tip; b.parent != nil; b = b.parent {
		if slices.ContainsFunc(b.contents().body.Txs(), func(tx chain.CheckedTx) bool { return string(tx.Tx().Memo) == name }) {
			return depth
		}
		depth++
	}
	return 0
}

// stages returns the stages that eve has recorded for her attack.
func (a attack) stages() (list []string) {
	for _, r := range a.p.rec.lines[eveHost] {
		if r.Kind == history.Attack {
			list = append(list, r.Why)
		}
	}
	return slices.Compact(list)
}

// The test draws the number of blocks between the payments, whether the purchase spends unconfirmed change, and whether
// eve's miner solves a template from before the refund, as a real one may. Slow links cause forks below the purchase.
func TestMajorityUndoesPurchaseWhateverTheTiming(t *testing.T) {
	for seed := *firstAttackSeed; seed < *firstAttackSeed+*attackSeeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			draw := rand.New(rand.NewPCG(seed, 0))
			a := openAttack(t, fmt.Sprintf("power 1 1 8\npurses 1\nlinks %dms", 1+draw.IntN(600)), seed)
			if draw.IntN(2) == 0 {
				a.do("eve pays ben 1 as EARLIER")
				a.pass(t, a.Now()+700)
			}
			a.do("turn eve double-spending", "eve pays ann 100 as GOODS via ann")
			a.awaitBlocks(seed % 4)
			eve := a.p.n.hosts[eveHost]
			old, err := eve.player.Template(a.p.n.now, eve.Pay)
			if err != nil {
				t.Fatal(err)
			}
			a.do("eve pays eve 100 as BACK with the coin of GOODS")
			if draw.IntN(2) == 0 {
				_ = a.p.n.Submit(eveHost, old) // eve refuses it if she has left its parent
			}
			a.await("the seller delivers", func() bool { return a.depth("GOODS") >= 6 })
			a.await("the purchase is undone", func() bool { return a.depth("BACK") > 0 })
			if got := a.stages(); !slices.Equal(got, []string{history.Secret, history.Published}) {
				t.Errorf("eve has recorded the stages %v", got)
			}
		})
	}
}

func TestDoubleSpenderRefusesPurchaseThatItCannotUndo(t *testing.T) {
	for _, c := range []struct {
		header string
		depth  int
		want   string // in the error; "" if the attack begins
	}{
		{"", 39, ""},
		{"", 40, "the purchase is 40 deep"},
		{"validators ann ben eve\ncheckpoints 2 deep every 500ms", 15, "the purchase is final"},
	} {
		a := openAttack(t, "power 0 0 1\npurses 4\nlinks 1ms\n"+c.header, 1)
		a.do("eve pays ann 5 as GOODS")
		a.await("the purchase is deep", func() bool { return a.depth("GOODS") >= c.depth })
		a.do("turn eve double-spending")
		tip := a.p.n.Tip(eveHost)
		err := a.Do("eve pays eve 5 as BACK with the coin of GOODS")
		begun := a.p.n.Tip(eveHost) != tip
		if begun != (c.want == "") || (err == nil) != begun || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("at depth %d, the attack has begun: %v; the error is %v, want %q", a.depth("GOODS"), begun, err, c.want)
		}
	}
}

func TestDoubleSpenderRelaysLonePaymentAfterItsAttack(t *testing.T) {
	for _, end := range [][]string{nil, {"turn eve honest"}} {
		a := openAttack(t, "power 1 1 0\npurses 4", 1)
		a.do("turn eve double-spending", "eve pays ann 5 as LONE")
		a.pass(t, a.Now()+20_000)
		if a.depth("LONE") > 0 {
			t.Fatal("the payment is not secret")
		}
		a.do(end...)
		a.await("the payment is confirmed", func() bool { return a.depth("LONE") > 0 })
	}
}

// The deciding block is the one after which the public branch is deep enough, and eve's is longer.
func TestDoubleSpenderPublishesAtDecidingBlock(t *testing.T) {
	const depth = 3
	s := parse(t, "nodes shop eve\npower 35 65\nblocks every 1s\ndifficulty fixed\nuntil 90s\nat 0s turn eve double-spending 2 deep\n"+
		"at 1s eve pays shop 1 as P via shop\nat 1s eve pays eve 1 with the coin of P")
	deciders := map[int]bool{}
	for seed := range uint64(12) {
		r := playSeed(t, s, seed)
		trace, eve := r.Report.Trace(), r.Record[1]
		at := slices.IndexFunc(eve, func(e history.Entry) bool { return e.Kind == history.Attack && e.Why == history.Published })
		if at < 0 {
			t.Fatalf("seed %d: eve has not published her branch", seed)
		}
		var found [2]int
		for _, b := range slices.SortedFunc(slices.Values(trace.Blocks), func(a, b judge.TracedBlock) int { return int(a.Found - b.Found) }) {
			if b.Found < trace.Zero+1000 {
				continue
			}
			found[b.Finder]++
			if found[0] >= depth && found[1] > found[0] {
				if late := eve[at].Time - b.Found; late < 0 || late > 5 {
					t.Errorf("seed %d: eve publishes %d ms after the deciding block", seed, late)
				}
				deciders[b.Finder] = true
				break
			}
		}
	}
	if len(deciders) != 2 {
		t.Errorf("only the blocks of the nodes %v have decided", deciders)
	}
}
