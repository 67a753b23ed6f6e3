package node_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/node"
	"cairn/test/testenv"
)

// paymentTree is a random tree whose blocks contain payments, some of them invalid on their branch. The
// node also gets the payments as unconfirmed transactions, so that it connects blocks with coins that
// its mempool recalls. harness.check replays the chain to find the valid branches and their coins.
type paymentTree struct {
	*harness
	r    *rand.Rand
	at   map[string]chain.Coins // UTXO set after each valid block
	all  []chain.CheckedTx      // all payments, parents first
	know []string               // names of all blocks, parents first
}

func open(t *testing.T, seed uint64) *paymentTree {
	p := chaintest.Easy()
	p.Maturity = 1 + seed%4
	b := &paymentTree{harness: newHarness(t, p), r: rand.New(rand.NewPCG(seed, 7)), at: map[string]chain.Coins{}}
	b.at["0"], b.know = chaintest.Open(p).Coins, []string{"0"}
	return b
}

// pay returns a payment that spends some coins of a branch or outputs of recent payments.
func (p *paymentTree) pay() chain.CheckedTx {
	branch := p.know[len(p.know)-1-p.r.IntN(min(len(p.know), 4))]
	coins := slices.Collect(maps.Values(p.at[branch]))
	for _, tx := range p.all[max(0, len(p.all)-8):] {
		coins = append(coins, chaintest.Outs(tx.Tx(), 0)...)
	}
	slices.SortFunc(coins, func(x, y chain.Coin) int { return x.OutPoint.Compare(y.OutPoint) })
	p.r.Shuffle(len(coins), func(i, j int) { coins[i], coins[j] = coins[j], coins[i] })
	tx := &chain.Tx{}
	var keys []schnorr.PrivateKey
	left := chain.Amount(0)
	for _, c := range coins {
		if k := owner(c); k >= 0 && c.Value > chain.CRN && !spends(tx, c.OutPoint) && len(keys) <= p.r.IntN(3) {
			tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
			keys, left = append(keys, chaintest.Key(k)), left+c.Value
		}
	}
	left -= chain.Amount(1000 + p.r.IntN(5000))
	tx.Outputs = []chain.Output{
		{Value: left / 2, To: chaintest.Address(p.r.IntN(9))}, {Value: left - left/2, To: chaintest.Address(p.r.IntN(9))},
	}
	checked := chaintest.CheckTx(p.p, chaintest.Sign(p.p, tx, keys...))
	p.all = append(p.all, checked)
	return checked
}

// owner returns the number of the key that owns a coin, or −1.
func owner(c chain.Coin) int { return slices.Index(chain.Prefunded(), c.Owner) }

func spends(tx *chain.Tx, o chain.OutPoint) bool {
	return slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return in.Prev == o })
}

// mine adds a block to a branch. One in eight contains an additional payment
// that may be invalid there, because its coin is missing, spent or immature.
func (p *paymentTree) mine() {
	parent := p.know[max(0, len(p.know)-1-p.r.IntN(4))]
	name := "n" + strconv.Itoa(len(p.know))
	var txs []chain.CheckedTx
	for _, tx := range p.all[max(0, len(p.all)-20):] {
		if p.r.IntN(3) > 0 && p.stands(parent, append(txs, tx)) {
			txs = append(txs, tx)
		}
	}
	if p.r.IntN(8) == 0 && len(p.all) > 0 {
		if odd := p.all[p.r.IntN(len(p.all))]; !slices.ContainsFunc(txs, func(t chain.CheckedTx) bool { return t.ID() == odd.ID() }) {
			txs = append(txs, odd)
		}
	}
	plan := chaintest.Plan{Name: name, Pay: chaintest.Address(p.r.IntN(9)), Gap: 1 + int64(p.r.IntN(3))}
	block := p.checkedBlock(p.states[parent], plan, txs)
	p.add(parent, name, block)
	p.know = append(p.know, name)
	p.at[name] = p.at[parent] // no valid block builds on an invalid one, but payments on its branch continue
	_, d, err := chain.Connect(p.p, p.states[parent], block, p.at[parent].Find(block.Needs()))
	p.wrong[block.ID()] = err != nil
	if err == nil {
		p.at[name] = maps.Clone(p.at[parent])
		p.at[name].Apply(d)
	}
}

// stands reports whether a block on top of parent can contain these payments.
func (p *paymentTree) stands(parent string, txs []chain.CheckedTx) bool {
	block := p.checkedBlock(p.states[parent], chaintest.Plan{}, txs)
	_, _, err := chain.Connect(p.p, p.states[parent], block, p.at[parent].Find(block.Needs()))
	return err == nil
}

// checkedBlock returns a child of parent with the given transactions, without verifying their signatures again.
func (hn *harness) checkedBlock(parent chain.State, plan chaintest.Plan, txs []chain.CheckedTx) chain.CheckedBlock {
	for _, tx := range txs {
		plan.Txs = append(plan.Txs, tx.Tx())
	}
	raw := chaintest.Block(hn.p, parent, plan)
	c, err := chain.CheckBlock(hn.p, raw.Header, raw.Coinbase, txs)
	if err != nil {
		hn.Fatal(err)
	}
	return c
}

// live does one random operation with the node.
func (p *paymentTree) live(next *int) {
	switch k := p.r.IntN(10); {
	case k < 4:
		tx := p.pay()
		if p.r.IntN(5) > 0 { // the node does not get all payments
			p.done(p.n.Tx(p.now, "peer", tx))
		}
	case k < 5 && len(p.all) > 0:
		p.done(p.n.Tx(p.now, node.Self, p.all[p.r.IntN(len(p.all))]))
	case k < 8:
		p.mine()
	case k < 9:
		n := min(1+p.r.IntN(5), len(p.know)-*next)
		p.giveTogether(p.know[*next : *next+n]...)
		*next += n
	case p.r.IntN(6) == 0:
		p.start()
	}
}

func TestCachedInputCoinsStayCorrectAcrossRandomReorgs(t *testing.T) {
	testenv.SkipIfShort(t)
	recalled, deepest := 0, 0
	for seed := range uint64(24) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			b := open(t, seed)
			b.meet("peer", "0")
			next := 1
			for range 80 {
				b.live(&next)
			}
			b.giveTogether(b.know[next:]...)
			recalled += b.recalled
			deepest = max(deepest, b.n.ReorgStats().Deepest)
		})
	}
	if recalled < 500 || deepest < 2 {
		t.Errorf("only %d coins recalled, deepest reorg %d: the test covers too little", recalled, deepest)
	}
}

// A transaction stays in the mempool while its parent moves to a block
// at another height. The parent's output is then a different coin.
func TestCachedInputCoinIsUpdatedWhenParentChangesHeight(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	parent := s.pay(0, 1, 500)
	heir := chaintest.Pay(s.p, chaintest.Outs(parent, 0)[0], chaintest.Key(1), 700)
	s.Fork("0", "r1", "r2", "r3")
	s.Block("r3", chaintest.Plan{Name: "a4", Txs: []*chain.Tx{parent}})
	s.Fork("r3", "b4")
	s.Block("b4", chaintest.Plan{Name: "b5", Txs: []*chain.Tx{parent}})
	s.Block("b5", chaintest.Plan{Name: "b6", Txs: []*chain.Tx{heir}})
	s.give("r1", "r2", "r3")
	for _, tx := range []*chain.Tx{parent, heir} {
		s.done(s.n.Tx(s.now, "peer", chaintest.CheckTx(s.p, tx)))
		s.disposition(node.Accept, nil)
	}
	coin := chaintest.Outs(parent, 4)[0]
	if _, ok := s.n.Mempool().Recall(coin.OutPoint); ok {
		t.Error("the pool recalls a coin that is not on the chain")
	}
	s.give("a4")
	if c, ok := s.n.Mempool().Recall(coin.OutPoint); !ok || c != coin {
		t.Errorf("the pool recalls %v, want %v", c, coin)
	}
	s.give("b4", "b5")
	s.tip("b5")
	if !s.n.Mempool().Has(heir.ID()) {
		t.Fatal("the mempool lost the child")
	}
	if c, ok := s.n.Mempool().Recall(coin.OutPoint); ok {
		t.Errorf("the pool recalls %v, which was not learned", c)
	}
	s.give("b6")
	s.tip("b6")
}
