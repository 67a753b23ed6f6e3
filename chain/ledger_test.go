package chain_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
)

// naiveLedger is a straightforward UTXO set: a map of coins to which transactions are applied one by one.
type naiveLedger map[chain.OutPoint]chain.Coin

// apply applies a block at a height, and returns the kind of the first broken rule.
func (n naiveLedger) apply(p *chain.Params, height uint64, b *chain.Block) chain.Kind {
	if b.Coinbase.Height != height {
		return chain.BadHeight
	}
	reward := p.Subsidy(height)
	for _, tx := range b.Txs {
		for _, in := range tx.Inputs {
			coin, ok := n[in.Prev]
			switch {
			case !ok:
				return chain.MissingCoin
			case in.Value != coin.Value || in.Owner != coin.Owner:
				return chain.Mismatch
			case coin.Coinbase && coin.Height+p.Maturity > height:
				return chain.ImmatureCoin
			}
			reward += coin.Value
			delete(n, in.Prev)
		}
		for _, o := range tx.Outputs {
			reward -= o.Value
		}
		n.create(tx.ID(), tx.Outputs, height, false)
	}
	for _, o := range b.Coinbase.Outputs {
		if o.Value > reward {
			return chain.BadReward
		}
		reward -= o.Value
	}
	n.create(b.Coinbase.ID(), b.Coinbase.Outputs, height, true)
	return ""
}

func (n naiveLedger) create(id chain.Hash, outs []chain.Output, height uint64, coinbase bool) {
	for i, o := range outs {
		at := chain.OutPoint{Tx: id, Index: uint32(i)}
		n[at] = chain.Coin{OutPoint: at, Value: o.Value, Owner: o.To, Height: height, Coinbase: coinbase}
	}
}

// randomBlocks makes random blocks, most of them valid.
type randomBlocks struct {
	r    *rand.Rand
	p    *chain.Params
	seen []chain.Coin // every coin that ever existed
}

func newGambler(p *chain.Params, seed uint64) *randomBlocks {
	return &randomBlocks{r: rand.New(rand.NewPCG(seed, 1)), p: p, seen: p.GenesisCoins().Created}
}

func (r *randomBlocks) one(n int) bool { return r.r.IntN(n) == 0 }

func (r *randomBlocks) address() chain.Address { return chaintest.Address(r.r.IntN(10)) }

// pick chooses a coin: a spendable one if honest, else any that ever existed.
func (r *randomBlocks) pick(honest bool, have naiveLedger, height uint64) (chain.Coin, bool) {
	for range 30 {
		c := r.seen[r.r.IntN(len(r.seen))]
		if _, ok := have[c.OutPoint]; !honest || ok && r.p.Mature(c, height) {
			return c, true
		}
	}
	return chain.Coin{}, false
}

// tx spends one to three coins. Unless honest, it may claim wrong values and owners. It passes CheckTx.
func (r *randomBlocks) tx(honest bool, have naiveLedger, height uint64) *chain.Tx {
	tx := &chain.Tx{}
	var in chain.Amount
	for range 1 + r.r.IntN(3) {
		c, ok := r.pick(honest, have, height)
		if !ok || slices.ContainsFunc(tx.Inputs, func(i chain.Input) bool { return i.Prev == c.OutPoint }) {
			continue
		}
		claimed := claim(c)
		if !honest && r.one(8) {
			claimed.Value++
		}
		if !honest && r.one(8) {
			claimed.Owner = r.address()
		}
		tx.Inputs = append(tx.Inputs, claimed)
		in += claimed.Value
	}
	if in < 4 {
		return nil
	}
	for range 1 + r.r.IntN(3) {
		if in < 4 {
			break
		}
		v := 1 + chain.Amount(r.r.Uint64N(uint64(in/4)))
		tx.Outputs = append(tx.Outputs, chain.Output{Value: v, To: r.address()})
		in -= v
	}
	var keys []schnorr.PrivateKey
	for _, i := range tx.Inputs {
		keys = append(keys, chaintest.Key(slices.Index(chain.Prefunded(), i.Owner)))
	}
	return chaintest.Sign(r.p, tx, keys...)
}

// block returns a block with up to six transactions, which may spend each other's outputs.
func (r *randomBlocks) block(parent chain.State, coins chain.Coins) *chain.Block {
	honest, height := !r.one(3), parent.Height+1
	have := naiveLedger(maps.Clone(coins))
	known := len(r.seen)
	var txs []*chain.Tx
	for range r.r.IntN(7) {
		tx := r.tx(honest, have, height)
		if tx == nil || slices.ContainsFunc(txs, func(o *chain.Tx) bool { return o.ID() == tx.ID() }) {
			continue
		}
		txs = append(txs, tx)
		for _, in := range tx.Inputs {
			delete(have, in.Prev)
		}
		have.create(tx.ID(), tx.Outputs, height, false)
		r.seen = append(r.seen, chaintest.Outs(tx, height)...)
	}
	if !honest {
		r.r.Shuffle(len(txs), func(i, j int) { txs[i], txs[j] = txs[j], txs[i] })
		if r.one(3) {
			r.seen = r.seen[:known]
		}
	}
	b := chaintest.Block(r.p, parent, chaintest.Plan{Name: string(rune('a' + r.r.IntN(26))), Pay: r.address(), Txs: txs})
	r.reward(honest, b)
	return chaintest.Seal(r.p, b)
}

// reward sometimes splits the reward, claims less of it or claims too much.
func (r *randomBlocks) reward(honest bool, b *chain.Block) {
	out := &b.Coinbase.Outputs[0]
	if r.one(3) {
		out.Value--
		b.Coinbase.Outputs = append(b.Coinbase.Outputs, chain.Output{Value: 1, To: r.address()})
	}
	if r.one(3) {
		b.Coinbase.Outputs[0].Value -= 1 + chain.Amount(r.r.Uint64N(uint64(chain.CRN)))
	}
	if !honest && r.one(4) {
		b.Coinbase.Outputs[0].Value += chain.Amount(r.r.Uint64N(uint64(2 * chain.CRN)))
	}
	if !honest && r.one(12) {
		b.Coinbase.Height += uint64(1 + r.r.IntN(2))
	}
}

// undoEntry is the state before a block, and the effect of the block.
type undoEntry struct {
	state chain.State
	coins chain.Coins
	diff  chain.Diff
}

// walk connects and disconnects blocks of a random tree, and compares Connect with naive.
type walk struct {
	t     *testing.T
	g     *randomBlocks
	state chain.State
	coins chain.Coins
	under []undoEntry
	net   chain.Diff // of all blocks connected and disconnected since the genesis
	told  map[chain.Kind]int
}

func TestConnectingBlocksMatchesNaiveLedgerModel(t *testing.T) {
	told := map[chain.Kind]int{}
	for seed := range uint64(8) {
		p := chaintest.Easy()
		w := &walk{t: t, g: newGambler(p, seed), state: p.GenesisState(), coins: chaintest.Open(p).Coins, told: told}
		for range 120 {
			if len(w.under) > 0 && w.g.one(4) {
				w.down()
			} else {
				w.up()
			}
			w.same()
			if t.Failed() {
				t.Fatalf("seed %d", seed)
			}
		}
	}
	t.Logf("verdicts: %v", told)
	for _, k := range []chain.Kind{"", chain.BadHeight, chain.MissingCoin, chain.Mismatch, chain.ImmatureCoin, chain.BadReward} {
		if told[k] < 5 {
			t.Errorf("only %d blocks were %q", told[k], k)
		}
	}
}

func (w *walk) up() {
	b := chaintest.Check(w.g.p, w.g.block(w.state, w.coins))
	twin := naiveLedger(maps.Clone(w.coins))
	want := twin.apply(w.g.p, w.state.Height+1, b.Block())
	next, diff, err := chain.Connect(w.g.p, w.state, b, w.coins.Find(b.Needs()))
	if chain.KindOf(err) != want || (err == nil) != (want == "") {
		w.t.Errorf("height %d: %v, the naive model says %q", w.state.Height+1, err, want)
	}
	w.told[want]++
	if err != nil {
		return
	}
	before := maps.Clone(w.coins)
	w.coins.Apply(diff)
	if !maps.Equal(w.coins, chain.Coins(twin)) {
		w.t.Errorf("height %d: the coins differ from the naive model's", next.Height)
	}
	w.tidy(diff, before)
	w.again(b, diff)
	w.under = append(w.under, undoEntry{w.state, before, diff})
	w.state, w.net = next, w.net.Then(diff)
	for i := range b.Block().Coinbase.Outputs {
		w.g.seen = append(w.g.seen, b.Block().Coinbase.Out(b.CoinbaseID(), i))
	}
}

// tidy checks that a diff is sorted, spends only existing coins, never
// both creates and spends a coin, and that its inverse undoes it.
func (w *walk) tidy(d chain.Diff, before chain.Coins) {
	order := func(a, b chain.Coin) int { return a.OutPoint.Compare(b.OutPoint) }
	if !slices.IsSortedFunc(d.Spent, order) || !slices.IsSortedFunc(d.Created, order) {
		w.t.Error("the diff is not sorted")
	}
	for _, c := range d.Spent {
		if before[c.OutPoint] != c || slices.Contains(d.Created, c) {
			w.t.Errorf("%v is spent but did not exist", c)
		}
	}
	for _, c := range d.Created {
		if _, ok := before[c.OutPoint]; ok {
			w.t.Errorf("%v is created but existed before", c)
		}
	}
	again := maps.Clone(before)
	again.Apply(d)
	again.Apply(d.Inverse())
	if !maps.Equal(again, before) {
		w.t.Error("the inverse does not undo the diff")
	}
	if none := d.Then(d.Inverse()); len(none.Spent)+len(none.Created) > 0 {
		w.t.Errorf("the diff followed by its inverse is %v", none)
	}
}

// again checks that Effect derives the diff from the block and the births of the spent coins.
func (w *walk) again(b chain.CheckedBlock, d chain.Diff) {
	var births []chain.Birth
	for _, c := range d.Spent {
		births = append(births, c.Birth())
	}
	got, err := b.Effect(births)
	if err != nil || !slices.Equal(got.Spent, d.Spent) || !slices.Equal(got.Created, d.Created) {
		w.t.Errorf("the block's effect is %v, want %v (%v)", got, d, err)
	}
	if _, err := b.Effect(append(births, chain.Birth{})); err == nil {
		w.t.Error("Effect accepts one birth too many")
	}
	if len(births) > 0 {
		if _, err := b.Effect(births[1:]); err == nil {
			w.t.Error("Effect accepts one birth too few")
		}
	}
}

func (w *walk) down() {
	last := w.under[len(w.under)-1]
	w.under = w.under[:len(w.under)-1]
	w.coins.Apply(last.diff.Inverse())
	w.state, w.net = last.state, w.net.Then(last.diff.Inverse())
	if !maps.Equal(w.coins, last.coins) {
		w.t.Errorf("after disconnecting to height %d, the coins are not those from before", w.state.Height)
	}
}

// same checks that the combined diff of all steps leads from
// the genesis to the current coins, and its inverse back.
func (w *walk) same() {
	genesis := chaintest.Open(w.g.p).Coins
	here := maps.Clone(genesis)
	here.Apply(w.net)
	if !maps.Equal(here, w.coins) {
		w.t.Errorf("height %d: the combined diff leads to other coins", w.state.Height)
	}
	here.Apply(w.net.Inverse())
	if !maps.Equal(here, genesis) {
		w.t.Errorf("height %d: the inverse of the combined diff does not lead back to the genesis", w.state.Height)
	}
	var sum, issued chain.Amount
	for _, c := range w.coins {
		sum += c.Value
	}
	for h := uint64(1); h <= w.state.Height; h++ {
		issued += w.g.p.Subsidy(h)
	}
	if sum > 100_000*chain.CRN+issued {
		w.t.Errorf("height %d: %v CRN exist, %v were issued", w.state.Height, sum, issued)
	}
}

// A transaction at different heights of two branches creates two different coins with the same outpoint.
func TestComposedDiffMovesCoinToHeightOnOtherBranch(t *testing.T) {
	at := chain.OutPoint{Tx: chain.Hash{1}}
	five, six := chain.Coin{OutPoint: at, Height: 5}, chain.Coin{OutPoint: at, Height: 6}
	here := chain.Coins{at: five}
	make5, make6 := chain.Diff{Created: []chain.Coin{five}}, chain.Diff{Created: []chain.Coin{six}}
	move := make5.Inverse().Then(make6)
	there := maps.Clone(here)
	there.Apply(move)
	if there[at] != six || len(there) != 1 {
		t.Errorf("the move leads to %v", there)
	}
	there.Apply(move.Inverse())
	if !maps.Equal(there, here) {
		t.Errorf("and back to %v", there)
	}
	if back := move.Then(make6.Inverse()).Then(make5); len(back.Spent)+len(back.Created) != 0 {
		t.Errorf("there and back is %v", back)
	}
}

func TestChainStateIsDerivedFromHeaders(t *testing.T) {
	p := chaintest.Easy()
	s := p.GenesisState()
	work := s.Work
	for height := uint64(1); height <= 20; height++ {
		gap := uint32(1 + height*height%7)
		b := chaintest.Block(p, s, chaintest.Plan{Gap: int64(gap)})
		work = work.Plus(b.Header.Bits.Work())
		next, err := chain.ConnectHeader(p, s, b.Header)
		if err != nil {
			t.Fatal(err)
		}
		want := chain.State{Height: height, ID: b.ID(), Work: work, Bits: b.Header.Bits, Time: s.Time + gap, Gap: gap}
		if next != want {
			t.Fatalf("%+v, want %+v", next, want)
		}
		s = next
	}
}

// Admit checks the coins for the next block and returns the fee.
func TestAdmitChecksCoinsAndReturnsTransactionFee(t *testing.T) {
	s := newScene()
	fee, err := s.Admit(chaintest.CheckTx(s.p, s.tx))
	if err != nil || fee != 1000 {
		t.Errorf("%v, %v", fee, err)
	}
}
