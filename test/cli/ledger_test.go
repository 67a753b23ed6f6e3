//go:build unix

package cli_test

import (
	"slices"
	"time"

	"cairn/chain"
	"cairn/rpc"
)

// A ledger contains all blocks and payments that some nodes have had. It computes balances, depths and losses from
// their inputs and outputs alone. Amounts are in grains.
type ledger struct {
	owners   map[string]string // the name of each address's owner
	maturity int

	blocks   map[chain.Hash]*ledgerBlock
	txs      map[chain.Hash]*ledgerTx
	payments []*ledgerTx            // the transactions that are no coinbases, oldest first
	states   map[string]*ledgerNode // by name
	reorgs   []*ledgerReorg         // those since the latest cut, oldest first
	depths   map[ledgerPlace]int    // results of depth
}

type ledgerBlock struct {
	id     chain.Hash
	height int
	work   uint64 // of the chain up to here
	parent *ledgerBlock
	txs    []*ledgerTx
	rivals map[*ledgerTx][]*ledgerTx // results of rivalsOf
}

type ledgerTx struct {
	rpc.Tx
	rewardOf *ledgerBlock // nil unless it is a coinbase
}

type ledgerPlace struct {
	tx  *ledgerTx
	tip *ledgerBlock
}

// A ledgerNode is the last known state of a node.
type ledgerNode struct {
	tip           *ledgerBlock
	readAt        time.Time
	payments      int // number of payments in the ledger at readAt
	waiting       []*ledgerTx
	hasHad        map[*ledgerTx]bool // what has ever waited on it or been on its best chain
	isCut, isDown bool
}

// A ledgerReorg is the move of some nodes from one tip to the branch that they still follow.
type ledgerReorg struct {
	nodes          []string
	from, root, to *ledgerBlock
	after          time.Time // when the first of the nodes was last seen at its old tip
	payments       int       // number of payments in the ledger at that time
}

func (r *ledgerReorg) undone() int { return r.from.height - r.root.height }

// at returns the block's ancestor at a height, or the block itself if it is not higher.
func (b *ledgerBlock) at(height int) *ledgerBlock {
	for b != nil && b.height > height {
		b = b.parent
	}
	return b
}

func (b *ledgerBlock) extends(other *ledgerBlock) bool { return b.at(other.height) == other }

func (b *ledgerBlock) lastSharedWith(other *ledgerBlock) *ledgerBlock {
	b, other = b.at(other.height), other.at(b.height)
	for b != other {
		b, other = b.parent, other.parent
	}
	return b
}

// txsAbove returns the transactions of the branch above an ancestor, or all of them if that is nil.
func (b *ledgerBlock) txsAbove(ancestor *ledgerBlock) (txs []*ledgerTx) {
	for ; b != ancestor; b = b.parent {
		txs = append(txs, b.txs...)
	}
	return txs
}

// rivalsOf returns the other payments of the branch that spend one of a payment's coins.
func (b *ledgerBlock) rivalsOf(tx *ledgerTx) []*ledgerTx {
	if b == nil {
		return nil
	}
	if _, known := b.rivals[tx]; !known {
		own := slices.DeleteFunc(slices.Clone(b.txs), func(other *ledgerTx) bool {
			return other == tx || !slices.ContainsFunc(other.Inputs, tx.spends)
		})
		b.rivals[tx] = append(own, b.parent.rivalsOf(tx)...)
	}
	return b.rivals[tx]
}

func (tx *ledgerTx) spends(coin rpc.Input) bool {
	return slices.ContainsFunc(tx.Inputs, func(in rpc.Input) bool { return *in.Tx == *coin.Tx && *in.Index == *coin.Index })
}

// addTx returns the ledger's entry for a transaction, which it adds if it is new.
func (l *ledger) addTx(tx rpc.Tx, block *ledgerBlock) *ledgerTx {
	if known := l.txs[tx.ID]; known != nil {
		return known
	}
	entry := &ledgerTx{Tx: tx}
	if tx.Inputs[0].Tx == nil {
		entry.Inputs, entry.rewardOf = nil, block
	} else {
		l.payments = append(l.payments, entry)
	}
	l.txs[tx.ID] = entry
	return entry
}

// setTip records the tip that a node had at a time or later, and a reorganisation if that does not extend its previous
// one.
func (l *ledger) setTip(name string, tip *ledgerBlock, at time.Time) {
	n := l.states[name]
	for _, r := range l.reorgs {
		if r.nodes[0] == name && !tip.extends(r.to) {
			r.root, r.to = r.from.lastSharedWith(tip), tip
		}
	}
	switch same := slices.IndexFunc(l.reorgs, func(r *ledgerReorg) bool { return r.from == n.tip }); {
	case n.tip == nil || tip.extends(n.tip):
	case same >= 0:
		l.reorgs[same].nodes = append(l.reorgs[same].nodes, name)
	default:
		l.reorgs = append(l.reorgs, &ledgerReorg{[]string{name}, n.tip, n.tip.lastSharedWith(tip), tip, n.readAt, n.payments})
	}
	n.tip, n.readAt = tip, at
	n.payments = len(l.payments)
}

// recordCut records that a node is cut off from all others, or no longer is.
func (l *ledger) recordCut(name string, isCut bool) {
	l.states[name].isCut = isCut
	if isCut {
		l.reorgs = nil
	}
}

// excluded is the depth of a transaction that a branch can never confirm.
const excluded = -1

// depth returns a transaction's confirmations below a tip, or excluded.
func (l *ledger) depth(tx *ledgerTx, tip *ledgerBlock) int {
	place := ledgerPlace{tx, tip}
	if _, known := l.depths[place]; !known {
		l.depths[place] = l.searchDepth(tx, tip)
	}
	return l.depths[place]
}

func (l *ledger) searchDepth(tx *ledgerTx, tip *ledgerBlock) int {
	for b := tip; b != nil; b = b.parent {
		if slices.Contains(b.txs, tx) {
			return tip.height - b.height + 1
		}
	}
	isRewardOfOtherBranch := tx.rewardOf != nil && !tx.rewardOf.extends(tip)
	spendsExcluded := slices.ContainsFunc(tx.Inputs, func(in rpc.Input) bool { return l.depth(l.txs[*in.Tx], tip) == excluded })
	if isRewardOfOtherBranch || spendsExcluded || len(tip.rivalsOf(tx)) > 0 {
		return excluded
	}
	return 0
}

// rivalDepth returns the depth below a tip of the first block that excludes a transaction, or 0 if there is none.
func (l *ledger) rivalDepth(tx *ledgerTx, tip *ledgerBlock) (depth int) {
	for b := tip; b != nil && l.depth(tx, b) == excluded; b = b.parent {
		depth++
	}
	return depth
}

// isDiscarded reports whether a payment is in no block of any branch, and waits on no node.
func (l *ledger) isDiscarded(tx *ledgerTx) bool {
	for _, b := range l.blocks {
		if slices.Contains(b.txs, tx) {
			return false
		}
	}
	for _, n := range l.states {
		if slices.Contains(n.waiting, tx) {
			return false
		}
	}
	return true
}

// transfer returns who pays whom how much. The payment must have a single payee.
func (l *ledger) transfer(tx *ledgerTx) (payer, payee string, amount int64) {
	payer = l.owners[tx.Inputs[0].Address]
	for _, o := range tx.Outputs {
		if owner := l.owners[o.Script.Address]; owner != payer {
			payee, amount = owner, amount+int64(o.Value)
		}
	}
	return payer, payee, amount
}

// gain returns by how much some transactions change the coins at the selected addresses.
func gain(txs []*ledgerTx, selects func(address string) bool) (sum int64) {
	for _, tx := range txs {
		for _, o := range tx.Outputs {
			if selects(o.Script.Address) {
				sum += int64(o.Value)
			}
		}
		for _, in := range tx.Inputs {
			if selects(in.Address) {
				sum -= int64(*in.Value)
			}
		}
	}
	return sum
}

func (l *ledger) ownedBy(name string) func(string) bool {
	return func(address string) bool { return l.owners[address] == name }
}

func rewardsIn(txs []*ledgerTx) []*ledgerTx {
	return slices.DeleteFunc(slices.Clone(txs), func(tx *ledgerTx) bool { return tx.rewardOf == nil })
}

func paymentsIn(txs []*ledgerTx) []*ledgerTx {
	return slices.DeleteFunc(slices.Clone(txs), func(tx *ledgerTx) bool { return tx.rewardOf != nil })
}

// txsAbove returns the node's waiting payments, and the transactions of its blocks above an ancestor of its tip.
func (n *ledgerNode) txsAbove(ancestor *ledgerBlock) []*ledgerTx {
	return append(n.tip.txsAbove(ancestor), n.waiting...)
}

// unconfirmed returns the value of the coins that waiting payments have created at the selected addresses, and not
// spent.
func (n *ledgerNode) unconfirmed(selects func(address string) bool) (sum int64) {
	for _, tx := range n.waiting {
		for i, o := range tx.Outputs {
			coin := rpc.Input{Tx: &tx.ID, Index: new(uint32(i))}
			if selects(o.Script.Address) && !slices.ContainsFunc(n.waiting, func(other *ledgerTx) bool { return other.spends(coin) }) {
				sum += int64(o.Value)
			}
		}
	}
	return sum
}

// immature returns the value of the rewards at the selected addresses that the block after a tip cannot spend.
func (l *ledger) immature(tip *ledgerBlock, selects func(address string) bool) int64 {
	return gain(rewardsIn(tip.txsAbove(tip.at(tip.height+1-l.maturity))), selects)
}

// walletBalance returns the balance of an owner's wallet on a node where no payment waits.
func (l *ledger) walletBalance(owner, node string) rpc.Balance {
	tip := l.states[node].tip
	inWallet := func(address string) bool { return l.owners[address] == owner }
	total := rpc.Amount(gain(tip.txsAbove(nil), inWallet))
	immature := rpc.Amount(l.immature(tip, inWallet))
	return rpc.Balance{Total: total, Immature: immature, Confirmed: total - immature}
}

// A loss is what a party had on an abandoned branch, and cannot get back.
type loss struct {
	payments      int
	paid, rewards int64
}

func (l loss) plus(b loss) loss {
	return loss{l.payments + b.payments, l.paid + b.paid, l.rewards + b.rewards}
}

// lostPayments returns the payments of the abandoned blocks that are excluded by now, each with what its payee lacks.
// What a rival pays that payee makes up for a loss, but only once.
func (l *ledger) lostPayments(r *ledgerReorg) map[*ledgerTx]int64 {
	tip := l.states[r.nodes[0]].tip
	lost, used := map[*ledgerTx]int64{}, map[*ledgerTx]int64{}
	for _, tx := range paymentsIn(r.from.txsAbove(r.root)) {
		_, payee, lacking := l.transfer(tx)
		for _, rival := range tip.rivalsOf(tx) {
			if _, to, amount := l.transfer(rival); to == payee {
				repaid := min(lacking, amount-used[rival])
				lacking -= repaid
				used[rival] += repaid
			}
		}
		if lacking > 0 && l.depth(tx, tip) == excluded {
			lost[tx] = lacking
		}
	}
	return lost
}

// losses returns the losses in a reorganisation, by owner.
func (l *ledger) losses(r *ledgerReorg) map[string]loss {
	losses := map[string]loss{}
	for name := range l.states {
		if rewards := gain(rewardsIn(r.from.txsAbove(r.root)), l.ownedBy(name)); rewards > 0 {
			losses[name] = loss{rewards: rewards}
		}
	}
	for tx, lacking := range l.lostPayments(r) {
		_, payee, _ := l.transfer(tx)
		losses[payee] = losses[payee].plus(loss{payments: 1, paid: lacking})
	}
	return losses
}
