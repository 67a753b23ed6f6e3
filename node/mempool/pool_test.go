package mempool_test

import (
	"regexp"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node/mempool"
)

var (
	easy  = chaintest.Easy()
	owner = chaintest.Address(0)
)

const worth = chain.CRN // value of every input in these tests: more than any fee

// coin returns an outpoint of the chain. Each n is a different coin.
func coin(n uint32) chain.OutPoint {
	return chain.OutPoint{Tx: chain.SumHash([]byte("a coin of the chain")), Index: n}
}

// pay returns a transaction that spends the coins to n outputs, except for the fee.
func pay(fee chain.Amount, n int, coins ...chain.OutPoint) chain.CheckedTx {
	return padded(0, fee, n, coins...)
}

// unit is the size in bytes of a transaction with one input and one output.
var unit = chain.TxSize(1, 1, 0)

// pays returns a transaction of that size with a fee rate in grains a byte.
func pays(rate int, c chain.OutPoint) chain.CheckedTx { return pay(chain.Amount(rate*unit), 1, c) }

// unrelated returns transactions with equal fees that spend the first n coins.
func unrelated(n uint32) (list []chain.CheckedTx) {
	for i := range n {
		list = append(list, pay(1000, 1, coin(i)))
	}
	return list
}

// padded is like pay, with a memo of the given size.
func padded(memo int, fee chain.Amount, n int, coins ...chain.OutPoint) chain.CheckedTx {
	return paying([]chain.Address{owner}, memo, fee, n, coins...)
}

// paying is like padded, with outputs that pay the payees in turn.
func paying(payees []chain.Address, memo int, fee chain.Amount, n int, coins ...chain.OutPoint) chain.CheckedTx {
	t := &chain.Tx{Memo: make([]byte, memo)}
	for _, c := range coins {
		t.Inputs = append(t.Inputs, chain.Input{Prev: c, Value: worth, Owner: owner})
	}
	rest := worth*chain.Amount(len(coins)) - fee
	for i := range n {
		part := rest / chain.Amount(n-i)
		rest -= part
		t.Outputs = append(t.Outputs, chain.Output{Value: part, To: payees[i%len(payees)]})
	}
	return chaintest.CheckTx(easy, chaintest.Sign(easy, t, chaintest.Key(0)))
}

// out returns an outpoint of a transaction.
func out(tx chain.CheckedTx, i uint32) chain.OutPoint {
	return chain.OutPoint{Tx: tx.ID(), Index: i}
}

// outs returns all outpoints of a transaction.
func outs(tx chain.CheckedTx) (list []chain.OutPoint) {
	for i := range tx.Tx().Outputs {
		list = append(list, out(tx, uint32(i)))
	}
	return list
}

// block returns a block with the transactions. Its parent does not matter to the pool.
func block(name string, txs ...chain.CheckedTx) chain.CheckedBlock {
	plan := chaintest.Plan{Name: name, Pay: owner}
	for _, t := range txs {
		plan.Txs = append(plan.Txs, t.Tx())
	}
	return chaintest.Check(easy, chaintest.Block(easy, easy.GenesisState(), plan))
}

func add(t testing.TB, p *mempool.Pool, txs ...chain.CheckedTx) {
	t.Helper()
	addAt(t, p, 0, false, txs...)
}

func addAt(t testing.TB, p *mempool.Pool, now chain.Time, own bool, txs ...chain.CheckedTx) {
	t.Helper()
	for _, tx := range txs {
		if _, err := p.Add(now, tx, own); err != nil {
			t.Fatalf("%v: %v", tx.ID().Short(), err)
		}
	}
}

var trailingZero = regexp.MustCompile(`\.\d*0\b`)

func refuse(t *testing.T, p *mempool.Pool, tx chain.CheckedTx, want chain.Kind) {
	t.Helper()
	had, bytes, seq := p.Len(), p.Bytes(), p.Seq()
	_, err := p.Add(0, tx, false)
	if chain.KindOf(err) != want {
		t.Errorf("got %v, want %v", err, want)
	}
	if err != nil && trailingZero.MatchString(err.Error()) {
		t.Errorf("an amount has trailing zeros: %v", err)
	}
	if p.Len() != had || p.Bytes() != bytes || p.Seq() != seq {
		t.Errorf("%v changed the pool", want)
	}
}

// waits checks that the pool contains exactly these transactions.
func waits(t *testing.T, p *mempool.Pool, want ...chain.CheckedTx) {
	t.Helper()
	for i, tx := range want {
		if !p.Has(tx.ID()) {
			f, _ := p.Fate(tx.ID())
			t.Errorf("number %d is not in the pool: %+v", i, f)
		}
	}
	if p.Len() != len(want) {
		t.Errorf("%d in the pool, want %d", p.Len(), len(want))
	}
}

func fate(t *testing.T, p *mempool.Pool, tx chain.CheckedTx, want mempool.Reason) mempool.Fate {
	t.Helper()
	f, ok := p.Fate(tx.ID())
	if !ok || f.Reason != want || f.Tx.ID() != tx.ID() {
		t.Errorf("fate %+v, want %v", f, want)
	}
	return f
}

func TestReplacementRemovesDescendants(t *testing.T) {
	p := mempool.New(mempool.Config{})
	a := pay(1000, 2, coin(1))
	child := pay(1000, 1, out(a, 0))
	add(t, p, a, child)

	refuse(t, p, a, mempool.Known)
	refuse(t, p, pay(1000, 1, coin(1), coin(2)), mempool.Conflict)
	refuse(t, p, pay(1100, 1, coin(1), coin(2)), mempool.LowReplacement) // higher fee, lower rate
	// higher rate, but the fee does not cover its own bytes
	refuse(t, p, pay(2000, 1, coin(1)), mempool.LowReplacement)
	refuse(t, p, pay(2000+chain.Amount(a.Size())-1-40, 1, coin(1)), mempool.LowReplacement) // one grain too little
	refuse(t, p, pay(worth, 1, coin(1), out(a, 1)), mempool.SpendsConflict)                 // spends an output of what it replaces
	best := pay(2000+chain.Amount(a.Size())-40, 1, coin(1))                                 // 40 bytes smaller, with one output less
	replaced, err := p.Add(5, best, false)
	if err != nil || len(replaced) != 2 || replaced[0].ID() != a.ID() || replaced[1].ID() != child.ID() {
		t.Fatalf("replaced %v, %v", replaced, err)
	}
	waits(t, p, best)
	for _, tx := range replaced {
		if f := fate(t, p, tx, mempool.Replaced); f.By != best.ID() || f.Time != 5 {
			t.Errorf("replaced by %v at %v", f.By, f.Time)
		}
	}
	if by, ok := p.Spender(coin(1)); !ok || by != best.ID() {
		t.Errorf("coin 1 is spent by %v", by)
	}
}
