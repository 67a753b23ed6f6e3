package daemon_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/txstate"
	"cairn/test/testenv"
)

// limitSearch changes the limits of a search through ancestors. Call it before a node starts.
func limitSearch(t *testing.T, limits txstate.Limits) {
	usual := txstate.SearchLimits
	txstate.SearchLimits = limits
	t.Cleanup(func() { txstate.SearchLimits = usual })
}

// A sideBuilder submits the blocks of one branch, whose rewards belong to key 0.
type sideBuilder struct {
	node *testNode
	name string
	tip  chain.State
}

// add submits a block, and returns its reward.
func (s *sideBuilder) add(txs ...*chain.Tx) chain.Coin {
	s.node.t.Helper()
	b := chaintest.Block(s.node.Params, s.tip, chaintest.Plan{Name: s.name, Pay: chaintest.Address(0), Txs: txs})
	s.node.submitBlock(b)
	s.tip = chaintest.After(s.node.Params, s.tip, b)
	return b.Coinbase.Out(b.Coinbase.ID(), 0)
}

func (s *sideBuilder) grow(blocks int) (rewards []chain.Coin) {
	s.node.t.Helper()
	for range blocks {
		rewards = append(rewards, s.add())
	}
	return rewards
}

// fork starts another branch at the tip.
func (s *sideBuilder) fork(name string) *sideBuilder { return &sideBuilder{s.node, name, s.tip} }

func (tn *testNode) forkAtGenesis(name string) *sideBuilder {
	return &sideBuilder{tn, name, tn.Params.GenesisState()}
}

// combine returns a payment of coins of key 0 to that key.
func combine(p *chain.Params, coins ...chain.Coin) *chain.Tx {
	tx := &chain.Tx{Outputs: []chain.Output{{To: chaintest.Address(0)}}}
	for _, c := range coins {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
		tx.Outputs[0].Value += c.Value - 1000
	}
	return chaintest.Sign(p, tx, chaintest.Key(0))
}

func outputOf(tx *chain.Tx) chain.Coin { return tx.Out(tx.ID(), 0, 0) }

func (tn *testNode) wantRuledOut(tx *chain.Tx, against int64) {
	tn.t.Helper()
	a, err := tn.Node.TxAgreement(tx.ID())
	if err != nil {
		tn.t.Fatal(err)
	}
	if !is(a.Self.Depth, -1) || a.Self.Against != against || !a.Verdict.Dead {
		tn.t.Errorf("the node has %+v and %+v, want the payment ruled out by %d blocks", a.Self, a.Verdict, against)
	}
	if a.State != txstate.Undone || strings.Contains(a.Reason, "may still") {
		tn.t.Errorf("the payment is %s: %q", a.State, a.Reason)
	}
}

// The rewards are combined in two steps, and have more coins than the search may look up.
func TestPaymentOfCombinedRewardsIsRuledOutDespiteLimit(t *testing.T) {
	count := 5000
	if testing.Short() {
		count = 100
	}
	limitSearch(t, txstate.Limits{Bytes: txstate.SearchLimits.Bytes, Coins: count * 3 / 4})
	a := start(t, chain.Regtest())
	loser := a.forkAtGenesis("loser")
	var parts []chain.Coin
	for rewards := range slices.Chunk(loser.grow(count), count/10) {
		part := combine(a.Params, rewards...)
		loser.add(part)
		parts = append(parts, outputOf(part))
	}
	payment := combine(a.Params, parts...)
	loser.add(payment)
	a.forkAtGenesis("winner").grow(count + 12)
	a.wantRuledOut(payment, int64(count+12))
}

// A side block is not validated, so its payment can spend the rewards of two branches. The older one decides.
func TestPaymentIsExcludedByRewardsOfSeveralBranches(t *testing.T) {
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	best.grow(7)
	side := best.fork("side")
	best.grow(3)
	stale := a.forkAtGenesis("stale")
	payment := combine(a.Params, side.add(), stale.add())
	newest := side.tip.ID
	side.add(payment)
	a.wantRuledOut(payment, 10)
	if got := a.depths(payment.ID(), newest, stale.tip.ID); !slices.Equal(got, []int64{-1, -1}) {
		t.Errorf("on the branches of the rewards, the depths are %v, want -1 on both", got)
	}
}

// Each of 300 coins has a rival on a side branch, and only the last one on the best chain.
func TestRivalsOnOtherBranchesDoNotHideTheDecidingOne(t *testing.T) {
	testenv.SkipIfShort(t)
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coins := best.grow(300)
	loser, other := best.fork("loser"), best.fork("other")
	parent := combine(a.Params, coins...)
	payment := combine(a.Params, outputOf(parent))
	loser.add(parent, payment)
	var rivals []*chain.Tx
	for _, c := range coins {
		rivals = append(rivals, combine(a.Params, c))
	}
	other.add(rivals...)
	best.add(rivals[len(rivals)-1])
	best.grow(5)
	a.wantRuledOut(payment, 6)
}

// The node shares one search among these questions, and must notice what changes its answer.
func TestOwnTxFollowsRivalsInMempoolAndChain(t *testing.T) {
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.add()
	loser := best.fork("loser")
	parent := combine(a.Params, coin)
	payment := combine(a.Params, outputOf(parent), loser.add())
	a.submit(parent)
	a.submit(payment)
	isHeld := func(when string, want bool) {
		t.Helper()
		if _, held := a.Node.OwnTx(payment.ID()); held != want {
			t.Errorf("%s, the payment is held: %v", when, held)
		}
	}
	best.grow(2)
	isHeld("without its reward", true)
	a.submit(payAll(a.Params, chaintest.Funds(a.Params, 1), 1, 1000, 1))
	isHeld("after an unrelated payment", true)
	rival := payAll(a.Params, coin, 0, 9000, 1)
	a.submit(rival)
	isHeld("after the replacement of its parent", false)
	best.add(combine(a.Params, coin))
	isHeld("after the confirmation of its parent", true)
}

// The event loop computes a depth for each tip in the timeline. Allocations stand in for its CPU time.
func TestAgreementCostsLittleForEachRewardBelowLongFork(t *testing.T) {
	testenv.SkipIfShort(t)
	a := start(t, chain.Regtest())
	loser := a.forkAtGenesis("loser")
	rewards := loser.grow(1500)
	few, many := combine(a.Params, rewards[:1]...), combine(a.Params, rewards[1:61]...)
	a.submit(few)
	a.submit(many)
	a.forkAtGenesis("winner").grow(1510)
	cost := func(tx *chain.Tx) float64 {
		return testing.AllocsPerRun(2, func() { a.wantRuledOut(tx, 1510) })
	}
	if one, sixty := cost(few), cost(many); sixty > one+60*500 {
		t.Errorf("%.0f allocations for one reward, but %.0f for sixty", one, sixty)
	}
}

// chainFrom returns payments, each of which spends the previous one.
func chainFrom(p *chain.Params, coin chain.Coin, count int) (txs []*chain.Tx) {
	for ; len(txs) < count; coin = outputOf(txs[len(txs)-1]) {
		txs = append(txs, combine(p, coin))
	}
	return txs
}

// addChain submits a block with the result of chainFrom.
func (s *sideBuilder) addChain(coin chain.Coin, count int) []*chain.Tx {
	txs := chainFrom(s.node.Params, coin, count)
	s.add(txs...)
	return txs
}

func (tn *testNode) wantOwnDepth(tx *chain.Tx, want string) {
	tn.t.Helper()
	agreement, err := tn.Node.TxAgreement(tx.ID())
	alone, failed := tn.Node.(interface {
		TxDepth(chain.Hash) (*int64, error)
	}).TxDepth(tx.ID())
	got, _ := json.Marshal([]*int64{agreement.Self.Depth, alone})
	if err != nil || failed != nil || string(got) != "["+want+","+want+"]" {
		tn.t.Errorf("TxAgreement and TxDepth give %s, want %s: %v, %v", got, want, err, failed)
	}
}

func TestLongAncestryDoesNotHideRivalBehindNextInput(t *testing.T) {
	limitSearch(t, txstate.Limits{Bytes: txstate.SearchLimits.Bytes, Coins: 10})
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coins := best.grow(2)
	loser := best.fork("loser")
	best.add(payAll(a.Params, coins[1], 0, 9000, 1))
	best.grow(8)
	long, near := loser.addChain(coins[0], 12), loser.addChain(coins[1], 1)
	payment := combine(a.Params, outputOf(long[11]), outputOf(near[0]))
	loser.add(payment)
	a.wantOwnDepth(payment, "-1")
}

func TestSearchBeyondLimitDoesNotSpoilLaterAnswers(t *testing.T) {
	limitSearch(t, txstate.Limits{Bytes: txstate.SearchLimits.Bytes, Coins: 10})
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.grow(2)[0]
	loser := best.fork("loser")
	best.add(payAll(a.Params, coin, 0, 9000, 1))
	best.grow(8)
	txs := loser.addChain(coin, 11)
	a.wantOwnDepth(txs[10], "null")
	a.wantOwnDepth(txs[0], "-1")
	a.wantOwnDepth(txs[9], "-1")
}
