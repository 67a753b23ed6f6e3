package chain

// ConnectHeader checks that h is a valid successor of parent, and returns the chain state after h, or an error that
// names the broken rule. h must already have passed CheckHeader. ConnectHeader accepts timestamps that are far in the
// future: the limit for them is not a consensus rule, because it depends on each node's clock.
func ConnectHeader(p *Params, parent State, h Header) (State, error) {
	return ConnectHeaderWithID(p, parent, h, h.ID())
}

// ConnectHeaderWithID is like ConnectHeader, for a header whose id is already known.
func ConnectHeaderWithID(p *Params, parent State, h Header, id Hash) (State, error) {
	if h.Prev != parent.ID {
		return State{}, broken(BadParent, "%v is not a child of %v", id, parent.ID)
	}
	// Timestamps must not decrease. In Bitcoin, they may, as long as each is later than the median of the last eleven
	// blocks. Here, the difficulty depends on the gap between two blocks, which is capped. If timestamps could
	// decrease, a miner with little hash rate could repeatedly set them back, and so lower the difficulty of a branch
	// step by step.
	if h.Time < parent.Time {
		return State{}, broken(TooOld, "%d, its parent has %d", h.Time, parent.Time)
	}
	if want := NextBits(p, parent); h.Bits != want {
		return State{}, broken(BadBits, "%v, required %v", h.Bits, want)
	}
	return State{
		Height: parent.Height + 1,
		ID:     id,
		Work:   parent.Work.Plus(h.Bits.Work()),
		Bits:   h.Bits,
		Time:   h.Time,
		Gap:    h.Time - parent.Time,
	}, nil
}

// Needs returns the outpoints of the coins that the block spends from earlier blocks, in the order of its inputs. The
// slice must not be modified.
func (b CheckedBlock) Needs() []OutPoint { return b.spendIndex().needs }

func (b CheckedBlock) spendIndex() *spends {
	if b.spends != nil {
		return b.spends
	}
	leaves := b.merkleLeaves()
	return spendsOf(leaves, orderOf(leaves), b.block.Coinbase, b.txs)
}

// Connect checks that b is a valid successor of parent. It returns the chain state after b and the changes that b
// makes to the UTXO set, or an error that names the broken rule. found contains the coins listed by b.Needs, in the
// same order; an element is nil if the UTXO set after parent does not contain the coin.
func Connect(p *Params, parent State, b CheckedBlock, found []*Coin) (State, Diff, error) {
	next, err := ConnectHeaderWithID(p, parent, b.Header(), b.id)
	if err != nil {
		return State{}, Diff{}, err
	}
	if h := b.block.Coinbase.Height; h != next.Height {
		return State{}, Diff{}, broken(BadHeight, "says height %d, is at %d", h, next.Height)
	}
	view := newCoinView(p, b, next.Height)
	var fees Amount
	for _, t := range b.txs {
		if err := view.checkAndSpendInputs(t.tx, found); err != nil {
			return State{}, Diff{}, err
		}
		var ok bool
		if fees, ok = fees.Plus(t.fee); !ok {
			return State{}, Diff{}, broken(TooLarge, "fees sum up to more than %v", MaxAmount)
		}
	}
	if err := view.checkReward(fees); err != nil {
		return State{}, Diff{}, err
	}
	return next, Diff{Spent: view.allSpent(), Created: view.allCreated()}, nil
}

// coinView tracks which coins a block spends and creates while it is being connected.
type coinView struct {
	*spends
	p         *Params
	b         CheckedBlock
	height    uint64
	spent     []Coin // coins from earlier blocks that have been spent so far, in the order of CheckedBlock.Needs
	inputs    int    // number of inputs processed so far
	spentHere []bool // for each output of the block, whether a later transaction in the block spends it
}

func newCoinView(p *Params, b CheckedBlock, height uint64) *coinView {
	s := b.spendIndex()
	outputs := s.firstOutput[1+len(b.txs)]
	return &coinView{
		spends: s, p: p, b: b, height: height,
		spent: make([]Coin, 0, len(s.needs)), spentHere: make([]bool, outputs),
	}
}

// checkAndSpendInputs spends the coin of each input of t, and checks the input against that coin. It must be called
// for the block's transactions in order. found contains the coins that the block needs from earlier blocks.
func (v *coinView) checkAndSpendInputs(t *Tx, found []*Coin) error {
	for i := range t.Inputs {
		in := &t.Inputs[i]
		coin, ok := v.spendCoin(in, found)
		if !ok {
			return broken(MissingCoin, "%v", in.Prev)
		}
		if err := v.p.checkInput(in, coin, v.height); err != nil {
			return err
		}
	}
	return nil
}

// spendCoin marks the coin of the block's next input as spent, and returns it. It returns false if the coin does not
// exist or is already spent, which is the rule against double spends.
func (v *coinView) spendCoin(in *Input, found []*Coin) (Coin, bool) {
	creator := v.creators[v.inputs]
	v.inputs++
	if creator == coinbaseIndex && v.p.Maturity > 0 {
		return Coin{}, false // the block's own reward cannot be spent yet, and counts as missing, not as immature
	}
	if creator != notInBlock {
		return v.spendSameBlockOutput(int(creator), in.Prev)
	}
	need := len(v.spent) // found and spent omit the inputs whose coins this block has created
	if found[need] == nil {
		return Coin{}, false // the coin never existed, or an earlier block has spent it
	}
	if v.doubleSpent != nil && v.doubleSpent[need] {
		return Coin{}, false // an earlier input of this block has spent it, as markDoubleSpends has found
	}
	v.spent = append(v.spent, *found[need])
	return *found[need], true
}

// spendSameBlockOutput marks the coin at o as spent, and returns it. creator is the index of the earlier transaction in
// the same block that o refers to. The result is false if the output does not exist or is already spent.
func (v *coinView) spendSameBlockOutput(creator int, o OutPoint) (Coin, bool) {
	first, end := v.firstOutput[creator], v.firstOutput[creator+1]
	if uint64(o.Index) >= uint64(end-first) {
		return Coin{}, false // the transaction has no such output
	}
	output := int(first) + int(o.Index)
	if v.spentHere[output] {
		return Coin{}, false // an earlier input of this block has spent it
	}
	v.spentHere[output] = true
	return v.outputCoin(creator, int(o.Index)), true
}

// outputCoin returns the coin that an output of the block creates. creator is the index of the transaction in the
// block, and index that of the output in the transaction.
func (v *coinView) outputCoin(creator, index int) Coin {
	if creator == coinbaseIndex {
		return v.b.block.Coinbase.Out(v.b.cbID, index)
	}
	t := &v.b.txs[creator-1] // txs omits the coinbase
	return t.tx.Out(t.id, index, v.height)
}

// checkInput compares an input with c, the coin that it spends: the value and the owner that the input states must
// match. It also checks that a block at the given height may spend c.
func (p *Params) checkInput(in *Input, c Coin, height uint64) error {
	if in.Value != c.Value || in.Owner != c.Owner {
		return broken(Mismatch, "%v is %v CRN of %v, the input says %v of %v",
			c.OutPoint, c.Value, c.Owner, in.Value, in.Owner)
	}
	if !p.Mature(c, height) {
		return broken(ImmatureCoin, "%v may be spent from height %d, this is %d",
			c.OutPoint, c.Height+p.Maturity, height)
	}
	return nil
}

// checkReward checks that the coinbase pays no more than the subsidy and the fees. It may pay less.
func (v *coinView) checkReward(fees Amount) error {
	allowed, ok := v.p.Subsidy(v.height).Plus(fees)
	if !ok {
		allowed = MaxAmount
	}
	paid, err := sumOutputs(v.b.block.Coinbase.Outputs)
	if err != nil {
		return err
	}
	if paid > allowed {
		return broken(BadReward, "pays %v, allowed %v", paid, allowed)
	}
	return nil
}

// allSpent and allCreated return lists sorted by outpoint, so that blocks with the same effect have equal diffs.

func (v *coinView) allSpent() []Coin {
	list := make([]Coin, len(v.spent))
	for i, at := range v.needOrder {
		list[i] = v.spent[at]
	}
	return list
}

func (v *coinView) allCreated() []Coin {
	list := make([]Coin, 0, len(v.spentHere))
	for _, creator := range v.txOrder {
		first, end := int(v.firstOutput[creator]), int(v.firstOutput[creator+1])
		for i := range end - first {
			if !v.spentHere[first+i] {
				list = append(list, v.outputCoin(int(creator), i))
			}
		}
	}
	return list
}

// Admit checks whether the block after tip could include tx, and returns the fee of tx. found contains the coins that
// tx spends, in the order of its inputs, from the chain or the mempool; an element is nil if the coin is in neither.
// Errors of kind MissingCoin and ImmatureCoin depend on the tip and the mempool. All other errors mean that tx is
// invalid on every chain.
func Admit(p *Params, tip State, tx CheckedTx, found []*Coin) (fee Amount, err error) {
	for i := range tx.tx.Inputs {
		in := &tx.tx.Inputs[i]
		if found[i] == nil {
			return 0, broken(MissingCoin, "%v", in.Prev)
		}
		if err := p.checkInput(in, *found[i], tip.Height+1); err != nil {
			return 0, err
		}
	}
	return tx.fee, nil
}
