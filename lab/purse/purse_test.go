package purse

import (
	"crypto/sha256"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/lab/scenario"
)

// open creates a network whose genesis block contains the coins of the purses.
func open(t *testing.T, text string, probes int) (*chain.Params, *scenario.Scenario, *Purses) {
	t.Helper()
	s := parse(t, text)
	var owners []Owner
	for i := range s.Nodes {
		key, err := schnorr.NewPrivateKey(sha256.Sum256([]byte{byte(i), byte(i >> 8)}))
		if err != nil {
			t.Fatal(err)
		}
		owners = append(owners, Owner{Key: key, Pays: chaintest.Address(i % 10)})
	}
	p := chain.DevLike("purses", chain.NewGenesis(1_800_000_000, 0x1e07ffff, "", Outputs(s, owners, probes)))
	p.Proof = func(chain.Header) bool { return true }
	p, err := chain.NewParams(p)
	if err != nil {
		t.Fatal(err)
	}
	return p, s, Open(p, owners)
}

var oneGrain = &scenario.Payment{From: 0, To: 1, Amount: 1}

func pay(t *testing.T, b *Purses, p *scenario.Payment) *chain.Tx {
	t.Helper()
	tx, err := b.Pay(p)
	if err != nil {
		t.Fatal(err)
	}
	return tx
}

func probe(t *testing.T, b *Purses, node int) *chain.Tx {
	t.Helper()
	tx, err := b.Probe(node)
	if err != nil {
		t.Fatal(err)
	}
	return tx
}

func TestScenarioPaymentsAreValid(t *testing.T) {
	p, s, purses := open(t, "nodes ann ben\nuntil 60s\nevery 1s from 1s until 40s ben pays ann 2\n"+
		"at 5s ann pays ben 5000 as ONE\nat 6s ann pays ann 5000 as OTHER with the coin of ONE\nat 7s ann pays ben 1", 0)
	l := chaintest.Open(p)
	l.Grow(3, "a", chaintest.Address(9))
	made := map[string]*chain.Tx{}
	for _, e := range s.Events {
		tx := pay(t, purses, e.Payment)
		made[e.Payment.Name] = tx
		if e.Payment.Name == "OTHER" {
			continue
		}
		l.Add(chaintest.Plan{Name: "b", Pay: chaintest.Address(9), Txs: []*chain.Tx{tx}})
	}
	one, other := made["ONE"], made["OTHER"]
	if one.Inputs[0].Prev != other.Inputs[0].Prev || one.ID() == other.ID() || string(one.Memo) != "ONE" {
		t.Error("the conflicting payments do not spend the same coin")
	}
}

func TestPaymentWithHighFeeCanBeFunded(t *testing.T) {
	_, s, purses := open(t, "nodes ann ben\nuntil 60s\nat 5s ann pays ben 1 fee 20", 0)
	pay(t, purses, s.Events[0].Payment)
}

// Once all coins are used, probes spend the change of earlier ones.
func TestProbePaymentsSpendChangeWhenCoinsRunOut(t *testing.T) {
	p, _, purses := open(t, "nodes ann ben\nuntil 60s", 2)
	l := chaintest.Open(p)
	l.Grow(3, "a", chaintest.Address(9))
	for range 7 {
		tx := probe(t, purses, 1)
		l.Add(chaintest.Plan{Name: "b", Pay: chaintest.Address(9), Txs: []*chain.Tx{tx}})
	}
	if _, err := purses.Pay(&scenario.Payment{From: 0, To: 1, Amount: 1000 * chain.CRN}); err == nil {
		t.Error("spent more than the value of a coin")
	}
	if _, err := purses.Pay(&scenario.Payment{From: 0, To: 1, Amount: 1, CoinOf: "NONE"}); err == nil {
		t.Error("spent the coin of a payment that was never made")
	}
}

// Probes leave a user the coins of the genesis block, which both sides of a partition know.
func TestGenesisCoinsAreReservedForUserPayments(t *testing.T) {
	p, _, purses := open(t, "nodes ann ben\nuntil 60s\npurses 6", 0)
	purses.Reserve()
	for range 100 {
		probe(t, purses, 0)
	}
	for i := range 4 {
		tx := pay(t, purses, oneGrain)
		if !slices.ContainsFunc(p.GenesisCoins().Created, func(c chain.Coin) bool { return c.OutPoint == tx.Inputs[0].Prev }) {
			t.Errorf("payment %d does not spend a coin of the genesis block", i+1)
		}
	}
}

// In a continued lab, no payment spends a coin that an earlier run has spent. If all are spent, the change remains.
func TestResumedLabDoesNotReuseSpentCoins(t *testing.T) {
	p, _, earlier := open(t, "nodes ann ben\nuntil 60s\npurses 2", 0)
	first := pay(t, earlier, oneGrain)
	change, left := first.Out(first.ID(), 1, 5), earlier.coins[0][0]
	now := Open(p, earlier.owners)
	now.Update(0, []chain.Coin{left, change})
	if second := pay(t, now, oneGrain); second.Inputs[0].Prev != left.OutPoint {
		t.Errorf("%v is spent, want %v", second.Inputs[0].Prev, left)
	}
	now = Open(p, earlier.owners)
	now.Update(0, []chain.Coin{change, {Value: 1, Height: 6}})
	if second := pay(t, now, oneGrain); second.Inputs[0].Prev != change.OutPoint {
		t.Errorf("%v is spent, want %v", second.Inputs[0].Prev, change)
	}
}

// In a network with more nodes than the genesis block has room for, Byzantine nodes have coins, and so do some
// nodes in every part.
func TestCoinsAreSpreadOverLargeNetwork(t *testing.T) {
	_, s, purses := open(t, "nodes 1000\nuntil 60s\nat 5s turn node3 double-spending\nat 6s node1 pays node2 5", Probes)
	if lent := purses.Lend(2); len(lent) < Probes {
		t.Errorf("the Byzantine node gets %d coins, want %d", len(lent), Probes)
	}
	const part = 20
	for from := 0; from < len(s.Nodes); from += part {
		payers := 0
		for i := from; i < from+part; i++ {
			if _, err := purses.Probe(i); err == nil {
				payers++
			}
		}
		if payers == 0 {
			t.Errorf("none of the nodes %d to %d can pay", from+1, from+part)
		}
	}
}

// The change of a payment that has lost a double spend does not exist, but that of the winner does.
func TestUpdateAvoidsChangeOfLostPayment(t *testing.T) {
	for _, coins := range []string{"1", "2", "6"} {
		p, _, purses := open(t, "nodes ann ben\nuntil 60s\npurses "+coins, 0)
		purses.Reserve()
		unspent := slices.DeleteFunc(p.GenesisCoins().Created, func(c chain.Coin) bool { return c.Owner != purses.own[0] })
		confirm := func(tx *chain.Tx) {
			t.Helper()
			i := slices.IndexFunc(unspent, func(c chain.Coin) bool { return c.OutPoint == tx.Inputs[0].Prev })
			if i < 0 {
				t.Fatalf("purses %s: a payment spends %v, which does not exist", coins, tx.Inputs[0].Prev)
			}
			unspent[i] = tx.Out(tx.ID(), 1, 1)
		}
		pay(t, purses, &scenario.Payment{To: 1, Amount: 1, Name: "LOST"})
		confirm(pay(t, purses, &scenario.Payment{To: 1, Amount: 2, CoinOf: "LOST"}))
		for range 20 {
			purses.Update(0, unspent)
			confirm(pay(t, purses, oneGrain))
		}
	}
}

// After a wipe of all nodes, the genesis coins are unspent again, and no change exists.
func TestUpdateTakesGenesisCoinsBackAfterWipe(t *testing.T) {
	p, _, purses := open(t, "nodes ann ben\nuntil 60s\npurses 8", 0)
	purses.Reserve()
	reserved := slices.Concat(purses.Lend(0), purses.probes[0])
	for range 8 {
		pay(t, purses, oneGrain)
	}
	unspent := slices.DeleteFunc(p.GenesisCoins().Created, func(c chain.Coin) bool { return c.Owner != purses.own[0] })
	for range 8 {
		purses.Update(0, unspent)
		tx := pay(t, purses, oneGrain)
		isInput := func(c chain.Coin) bool { return c.OutPoint == tx.Inputs[0].Prev }
		i := slices.IndexFunc(unspent, isInput)
		if i < 0 || slices.ContainsFunc(reserved, isInput) {
			t.Fatalf("a payment spends %v, which does not exist, or is reserved", tx.Inputs[0].Prev)
		}
		unspent[i] = tx.Out(tx.ID(), 1, 1)
	}
}
