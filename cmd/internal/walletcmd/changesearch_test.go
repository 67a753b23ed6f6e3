package walletcmd

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/node/mempool"
	"cairn/rpc"
)

// pendingWallet is a wallet whose unconfirmed payments are in a real mempool. There, they compete with one large
// payment, whose fee rate is slightly below marketRate.
type pendingWallet struct {
	*rapid.T
	p         *chain.Params
	pool      *mempool.Pool
	rival     chain.Hash
	confirmed []chain.Coin
	change    []chain.Coin
	coins     int // number of confirmed coins so far, including the spent ones
}

const marketRate = 10_000

func drawPendingWallet(t *rapid.T) *pendingWallet {
	w := &pendingWallet{T: t, p: chain.Regtest(), pool: mempool.New(mempool.Config{})}
	const rivalOutputs = 300
	w.rival = w.add([]chain.Coin{w.newCoin()}, rivalOutputs, 0, marketRate*chain.Amount(chain.TxSize(1, rivalOutputs, 0))/1000-1)
	for range rapid.IntRange(0, 3).Draw(t, "confirmed coins") {
		w.confirmed = append(w.confirmed, w.newCoin())
	}
	for range rapid.IntRange(1, 5).Draw(t, "payments") {
		w.drawPayment()
	}
	slices.SortStableFunc(w.change, func(a, b chain.Coin) int { return cmp.Compare(b.Value, a.Value) })
	return w
}

func (w *pendingWallet) newCoin() chain.Coin {
	w.coins++
	value := chain.Amount(rapid.IntRange(1, 20).Draw(w.T, "CRN")) * chain.CRN
	return chain.Coin{OutPoint: chain.OutPoint{Tx: cmdtest.ID(fmt.Sprint(w.coins))}, Value: value, Owner: chaintest.Address(0)}
}

func (w *pendingWallet) drawPayment() {
	spent := []chain.Coin{w.newCoin()}
	for range rapid.IntRange(0, min(2, len(w.change))).Draw(w.T, "parents") {
		i := rapid.IntRange(0, len(w.change)-1).Draw(w.T, "parent")
		spent = append(spent, w.change[i])
		w.change = slices.Delete(w.change, i, i+1)
	}
	payees, own := rapid.SampledFrom([]int{1, 5, 100}).Draw(w.T, "payees"), rapid.IntRange(1, 2).Draw(w.T, "own outputs")
	rate := rapid.SampledFrom([]mempool.FeeRate{1000, 9000, marketRate, 15_000, 40_000}).Draw(w.T, "fee rate")
	w.add(spent, payees, own, rate.Fee(chain.TxSize(len(spent), payees+own, 0)))
}

// add adds a payment to the mempool. Its own outputs are whole CRN and a bit, and the first payee gets the rest.
func (w *pendingWallet) add(spent []chain.Coin, payees, own int, fee chain.Amount) chain.Hash {
	tx := &chain.Tx{Outputs: slices.Repeat([]chain.Output{{Value: 1, To: other}}, payees)}
	for _, c := range spent {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
	}
	share := sumCoins(spent) / chain.Amount(own+1)
	for range own {
		tx.Outputs = append(tx.Outputs, chain.Output{Value: share - share%chain.CRN + chain.CRN/100, To: chaintest.Address(0)})
	}
	tx.Outputs[0].Value += sumCoins(spent) - sumOutputs(tx.Outputs) - fee
	id := w.submit(tx)
	w.change = append(w.change, chaintest.Outs(tx, 0)[payees:]...)
	return id
}

func (w *pendingWallet) submit(tx *chain.Tx) chain.Hash {
	if _, err := w.pool.Add(0, chaintest.CheckTx(w.p, chaintest.Sign(w.p, tx, chaintest.Key(0))), true); err != nil {
		w.Fatal(err)
	}
	return tx.ID()
}

func (w *pendingWallet) entries() poolEntries {
	entries := poolEntries{}
	for _, e := range w.pool.All() {
		entries[e.Tx.ID()] = rpc.PoolEntry{
			Size: e.Tx.Size(), Fees: rpc.PoolFees{Base: rpc.Amount(e.Tx.Fee())}, Depends: e.Parents, SpentBy: e.Children,
		}
	}
	return entries
}

// outbid returns the payments that miners take only after the rival.
func (w *pendingWallet) outbid() []chain.Hash {
	order := w.pool.IDs(w.pool.Len())
	return order[slices.Index(order, w.rival)+1:]
}

// fees returns the fee at which a payment with change reaches marketRate, together with its outbid ancestors. The
// second result counts no surplus of an ancestor, because the wallet does not spend further coins to gain one.
func (w *pendingWallet) fees(spent []chain.Coin, outbid []chain.Hash) (exact, withoutSurplus chain.Amount) {
	ancestors := map[chain.Hash]chain.CheckedTx{}
	for _, c := range spent {
		w.addAncestors(ancestors, c.Tx, outbid)
	}
	var lack, surplus int
	for _, tx := range ancestors {
		excess := int(tx.Fee()) - tx.Size()*marketRate/1000
		lack += max(0, -excess)
		surplus += max(0, excess)
	}
	own := chain.TxSize(len(spent), 2, 0) * marketRate / 1000
	return chain.Amount(own + max(0, lack-surplus)), chain.Amount(own + lack)
}

// lowestFee tries every subset of the coins. It returns chain.MaxAmount if none pays the amount.
func (w *pendingWallet) lowestFee(amount chain.Amount) chain.Amount {
	coins, outbid := slices.Concat(w.confirmed, w.change), w.outbid()
	lowest := chain.MaxAmount
	for set := 1; set < 1<<len(coins); set++ {
		var spent []chain.Coin
		for i, c := range coins {
			if set>>i&1 == 1 {
				spent = append(spent, c)
			}
		}
		if sumCoins(spent) > amount {
			_, fee := w.fees(spent, outbid)
			lowest = min(lowest, fee)
		}
	}
	return lowest
}

func (w *pendingWallet) addAncestors(found map[chain.Hash]chain.CheckedTx, id chain.Hash, among []chain.Hash) {
	if e, ok := w.pool.Get(id); ok && slices.Contains(among, id) {
		found[id] = e.Tx
		for _, parent := range e.Parents {
			w.addAncestors(found, parent, among)
		}
	}
}

// The amount ends in half a CRN, so that every payment has change.
func TestChangeSearchFindsLowestFeeThatIsMined(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawPendingWallet(t)
		beyond := chain.Amount(rapid.Uint64Range(0, uint64(sumCoins(w.change)/chain.CRN)).Draw(t, "CRN beyond the confirmed coins"))
		amount := sumCoins(w.confirmed) + beyond*chain.CRN + chain.CRN/2
		lowest := w.lowestFee(amount)

		s := changeSelector{request: requestFor(amount, marketRate), change: w.change, pool: w.entries()}
		s.request.Coins = w.confirmed
		plain, _, err := s.build()
		if (err != nil) != (lowest == chain.MaxAmount) {
			t.Fatalf("%v, but the lowest fee is %d", err, lowest)
		}
		if err != nil {
			return
		}
		d, ok := s.buildWithAncestorFee(plain)
		exact, _ := w.fees(d.spentOf(slices.Concat(w.confirmed, w.change)), w.outbid())
		if !ok || d.total().Fee != exact || exact > lowest {
			t.Fatalf("%+v: its coins need a fee of %d, and the best ones %d", d, exact, lowest)
		}
		id := w.submit(d.payments[0].Tx)
		if slices.Contains(w.outbid(), id) {
			t.Fatalf("miners leave out %+v", d)
		}
	})
}

// The search runs out of steps. Half of the coins are larger, but their parents pay too little.
func TestChangeSearchPrefersFreeChangeAmongManyCoins(t *testing.T) {
	s := changeSelector{request: requestFor(100*chain.CRN, marketRate), pool: poolEntries{}}
	for i := range 200 {
		value, fee := chain.Amount(11), rpc.Amount(2000)
		if i >= 100 {
			value, fee = 9, 20_000
		}
		c := s.pool.addChain(1, 2000, value)
		s.pool[c.Tx] = rpc.PoolEntry{Size: 2000, Fees: rpc.PoolFees{Base: fee}}
		s.change = append(s.change, c)
	}
	plain, _, err := s.build()
	if err != nil {
		t.Fatal(err)
	}
	if d, ok := s.buildWithAncestorFee(plain); !ok || d.ancestorFee != 0 || d.payments[0].Inputs != 12 {
		t.Errorf("%+v", d)
	}
}
