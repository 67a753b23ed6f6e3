//go:build linux && amd64

package crash_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

// One database transaction holds the changes of about two blocks with this many outputs.
const outputsEach = 24_000

// A longReorg is a node that switches between two branches of full blocks. Each switch takes many database
// transactions.
type longReorg struct {
	t     *testing.T
	p     *chain.Params
	v     *victim
	rnd   *rand.Rand
	light []chain.State // the branch of two blocks
	heavy []chain.State // the branch of three
	power int
	hit   int
	left  map[string]int
}

// The node is killed at a sync during a reorganisation, or during the flush that follows. A valid chain must remain,
// and the next start must complete the reorganisation.
func TestKillDuringLongReorganisationRecovers(t *testing.T) {
	if testing.Short() {
		t.Skip("builds five full blocks")
	}
	l := newLongReorg(t)
	rounds := max(1, *roundsFlag/10)
	for n := range rounds {
		l.round(n)
	}
	out := testpeer.Printed(t, "reorganisation.txt")
	fmt.Fprintf(out, "%d kills at a sync of one reorganisation over %d full blocks, or of what follows, "+
		"%d of them on time; power lost too: %d; tip where it was: %d, between the branches: %d, at the other one's end: %d\n",
		rounds, len(l.light)+len(l.heavy), l.hit, l.power, l.left["before"], l.left["between"], l.left["after"])
}

func newLongReorg(t *testing.T) *longReorg {
	t.Helper()
	p := chain.Regtest()
	l := &longReorg{t: t, p: p, rnd: rand.New(rand.NewPCG(*seedFlag, 11)), left: map[string]int{}}
	l.v = newVictim(t, filepath.Join(t.TempDir(), "victim"), "regtest")
	l.v.up()
	l.light = l.branch(2, 1)
	l.heavy = l.branch(3, 2)
	if tip := testproc.Ask[chain.Hash](l.v, "getbestblockhash"); tip != l.heavy[2].ID {
		t.Fatalf("the tip is %v, want %v", tip, l.heavy[2].ID)
	}
	return l
}

// branch submits a chain of full blocks on top of the genesis block. Each branch pays its own owner, so the branches
// share no coins.
func (l *longReorg) branch(n, owner int) (states []chain.State) {
	l.t.Helper()
	at, coin := l.p.GenesisState(), chaintest.Funds(l.p, 9)
	outs := slices.Repeat([]chain.Output{{Value: 1000, To: chaintest.Address(owner)}}, outputsEach)
	for range n {
		tx := chaintest.Pay(l.p, coin, chaintest.Key(9), testpeer.Fee, outs...)
		b := chaintest.Block(l.p, at, chaintest.Plan{Pay: chaintest.Address(owner), Txs: []*chain.Tx{tx}})
		l.v.submitBlock(b)
		at = chaintest.After(l.p, at, b)
		states, coin = append(states, at), chaintest.Outs(tx, at.Height)[outputsEach]
	}
	return states
}

// round moves the node to the light branch, and kills it during that switch or during the switch back.
func (l *longReorg) round(n int) {
	l.t.Helper()
	way, from, to := "invalidateblock", l.heavy[2], l.light[1]
	if n%2 == 1 {
		testproc.Ask[any](l.v, way, l.heavy[0].ID)
		way, from, to = "reconsiderblock", to, from
	}
	tp := &trap{on: onSync, nth: 1 + l.rnd.IntN(40), action: action{kill: true}}
	l.v.arm(tp)
	_ = l.v.Call(way, nil, l.heavy[0].ID) // the node may be killed during the call
	l.v.pause()
	l.v.killNow()
	if tp.hit != nil {
		l.hit++
	}
	if l.rnd.IntN(2) == 0 {
		l.power++
		l.v.losePower(l.rnd)
	}
	switch left := audit(l.t, l.p, l.v.Dir); left.State {
	case from:
		l.left["before"]++
	case to:
		l.left["after"]++
	default:
		l.left["between"]++
	}
	l.v.up()
	testproc.Ask[any](l.v, "reconsiderblock", l.heavy[0].ID)
	if now := testpeer.Replay(l.v.Node); now.State != l.heavy[2] {
		l.t.Errorf("round %d: the node did not complete the reorganisation: it is at %v", n, now.State)
	}
}
