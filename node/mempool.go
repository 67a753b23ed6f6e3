package node

import (
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// Tx accepts an unconfirmed transaction. Transactions from our own users are rebroadcast periodically until they are
// confirmed.
func (n *Node) Tx(now chain.Time, from Peer, tx chain.CheckedTx) (Outcome, error) {
	var out Outcome
	if from != Self && n.Joining() {
		err := out.setDispositionFromError(ErrSyncing)
		return out, err
	}
	err := n.addToMempool(now, from, tx, &out)
	if err == nil {
		err = n.waiting.admitOrphanTxs(now, map[chain.Hash]bool{tx.ID(): true}, &out)
		return out, err
	}
	if chain.KindOf(err) == chain.MissingCoin && from != Self { // only orphans from peers are kept; our own users get an error instead
		n.waiting.keepOrphanTx(from, tx)
	}
	err = out.setDispositionFromError(err)
	return out, err
}

// addToMempool checks tx against the coins of the best chain and the mempool, and adds it to the mempool. The error is
// either a reason to refuse tx or an internal error.
func (n *Node) addToMempool(now chain.Time, from Peer, tx chain.CheckedTx, out *Outcome) error {
	if from != Self && n.pool.Has(tx.ID()) { // if our user repeats a transaction, Add must still mark it as own
		return ErrKnown
	}
	if n.isConfirmed(tx.ID()) {
		return ErrKnown
	}
	found, err := n.checkTxInputs(n.pool, n.tip.State, tx)
	if err != nil {
		return err
	}
	_, kept := n.OwnTx(tx.ID()) // whether tx is our user's, and has been waiting outside the mempool
	own := from == Self || kept // our user's payment remains own if it comes back from a peer
	// If other transactions in the mempool spend the same coins, Add either refuses tx or replaces them.
	replaced, err := n.pool.Add(now, tx, own)
	// Whatever the result, the node must not lose own payments that have left the mempool, such as those that tx has
	// just replaced or evicted.
	n.waiting.keepRemovedOwnTxs()
	if err != nil {
		return err
	}
	n.pool.Learn(tx, found) // saves reading the coins again when a block confirms tx
	out.Fees = true
	if kept {
		n.waiting.removeOwnTx(tx.ID())
	} else {
		n.firstSeen.record(tx.ID(), now, from, n.cfg.Sights)
	}
	return n.waiting.retryOwnTxsAfterReplace(now, replaced, out)
}

// isConfirmed reports whether the mempool remembers that a block has confirmed a transaction. It forgets old ones.
func (n *Node) isConfirmed(id chain.Hash) bool {
	f, ok := n.pool.Fate(id)
	return ok && f.Reason == mempool.Confirmed
}

// checkTxInputs checks tx against the coins at tip and the outputs of the pool's transactions. It returns the coins
// that tx spends, in the order of its inputs. It leaves conflicts with the pool's transactions to Pool.Add.
func (n *Node) checkTxInputs(pool *mempool.Pool, tip chain.State, tx chain.CheckedTx) ([]*chain.Coin, error) {
	want := make([]chain.OutPoint, len(tx.Tx().Inputs))
	for i := range want {
		want[i] = tx.Tx().Inputs[i].Prev
	}
	found, err := n.findCoins(want, pool.Coin)
	if err != nil {
		return nil, err
	}
	_, err = chain.Admit(n.p, tip, tx, found)
	return found, err
}

// unspentCoins returns those of the wanted coins that are unspent at the tip. It reads them from the store unless the
// mempool has cached them. During a long reorg, that cache does not describe the store's tip.
func (n *Node) unspentCoins(want []chain.OutPoint) ([]*chain.Coin, error) {
	if n.pool.Len() == 0 || n.long.state == reorgRunning {
		return n.cfg.Store.Coins(want)
	}
	return n.findCoins(want, n.pool.Recall)
}

// findCoins returns the wanted coins. It looks up each one with the given function first, and reads the remaining
// ones from the store.
func (n *Node) findCoins(want []chain.OutPoint, known func(chain.OutPoint) (chain.Coin, bool)) ([]*chain.Coin, error) {
	found := make([]*chain.Coin, len(want))
	coins := make([]chain.Coin, len(want)) // one allocation for all known coins
	var rest []chain.OutPoint
	for i, o := range want {
		var ok bool
		if coins[i], ok = known(o); ok {
			found[i] = &coins[i]
		} else {
			rest = append(rest, o)
		}
	}
	if len(rest) == 0 {
		return found, nil
	}
	stored, err := n.cfg.Store.Coins(rest)
	if err != nil {
		return nil, err
	}
	for i := range found {
		if found[i] == nil {
			found[i], stored = stored[0], stored[1:]
		}
	}
	return found, nil
}

// Pool accepts the ids of the transactions in a peer's mempool, and requests the transactions that this node lacks.
// Gossip does not deliver transactions that were published before the peers connected.
func (n *Node) Pool(now chain.Time, from Peer, ids []chain.Hash) (Outcome, error) {
	var missing []chain.Hash
	var removed []chain.CheckedTx
	for _, id := range ids {
		if n.pool.Has(id) {
			continue
		}
		switch f, known := n.pool.Fate(id); {
		case !known:
			missing = append(missing, id)
		case f.Reason != mempool.Confirmed && f.Reason != mempool.Expired && len(removed) < maxOwnTries && !n.waiting.hasMempoolConflict(f.Tx):
			removed = append(removed, f.Tx)
		}
	}
	var out Outcome
	if err := n.readmitRemovedTxs(now, from, removed, &out); err != nil {
		return out, err
	}
	for part := range slices.Chunk(missing, MaxPoolTxs/4) {
		out.Ask = append(out.Ask, Ask{From: from, Request: Request{Want: WantPoolTxs, IDs: part}})
	}
	return out, nil
}

// readmitRemovedTxs tries to add transactions that left the mempool and that a peer still has. The reason for their
// removal, such as a conflicting block or a full mempool, may be gone. The mempool remembers them, so they need no
// download.
func (n *Node) readmitRemovedTxs(now chain.Time, from Peer, txs []chain.CheckedTx, out *Outcome) error {
	if len(txs) == 0 || n.Joining() {
		return nil
	}
	arrived := map[chain.Hash]bool{}
	for _, tx := range txs {
		switch err := n.addToMempool(now, from, tx, out); {
		case err == nil:
			out.Relay, arrived[tx.ID()] = append(out.Relay, tx), true
		case isInternal(err):
			return err
		}
	}
	return n.waiting.admitOrphanTxs(now, arrived, out)
}

// updateMempool updates the mempool after the tip has moved. It removes confirmed transactions, and adds the
// transactions from disconnected blocks. The returned fates say what happened to each transaction from a disconnected
// block.
func (n *Node) updateMempool(now chain.Time, p *reorgPlan, from *entry, out *Outcome) ([]mempool.Fate, error) {
	for _, s := range p.undoSteps() {
		n.pool.Undo(s.Bodies[0])
	}
	for _, s := range p.applySteps() {
		n.pool.Confirm(s.Bodies[0])
	}
	anyUndone := len(p.undone) > 0
	shorter := n.tip.State.Height < from.State.Height
	if err := n.recheckMempool(now, n.tip.State, anyUndone, shorter); err != nil {
		return nil, err
	}
	n.waiting.keepRemovedOwnTxs()
	undone := bodiesOf(p.undoSteps())
	slices.Reverse(undone)
	n.waiting.keepUndoneAdoptedTxs(now, undone)
	if !n.waiting.isEmpty() {
		if err := n.waiting.retryOwnTxs(now, idsOf(bodiesOf(p.applySteps())), out); err != nil {
			return nil, err
		}
	}
	return n.fatesOfUndoneTxs(undone), nil
}

func bodiesOf(steps []Step) (bodies []chain.CheckedBlock) {
	for _, s := range steps {
		bodies = append(bodies, s.Bodies[0])
	}
	return bodies
}

func idsOf(blocks []chain.CheckedBlock) map[chain.Hash]bool {
	ids := map[chain.Hash]bool{}
	for _, b := range blocks {
		for _, tx := range b.Txs() {
			ids[tx.ID()] = true
		}
	}
	return ids
}

// recheckMempool checks the transactions from disconnected blocks against the new tip, and returns the valid ones to
// the mempool. If the chain became shorter, it checks the whole mempool, because coinbases may have become immature.
func (n *Node) recheckMempool(now chain.Time, tip chain.State, anyUndone, shorter bool) error {
	var fault error
	admit := func(tx chain.CheckedTx) error {
		_, err := n.checkTxInputs(n.pool, tip, tx)
		if isInternal(err) {
			fault = err
		}
		return err
	}
	if anyUndone {
		n.pool.Settle(now, admit)
	}
	if shorter {
		n.pool.Recheck(now, admit)
	}
	return fault
}

func (n *Node) fatesOfUndoneTxs(undone []chain.CheckedBlock) (fates []mempool.Fate) {
	for _, b := range undone {
		for _, tx := range b.Txs() {
			fates = append(fates, n.fateOfUndoneTx(tx))
		}
	}
	return fates
}

// fateOfUndoneTx returns what happened to a transaction from a disconnected block.
func (n *Node) fateOfUndoneTx(tx chain.CheckedTx) mempool.Fate {
	if n.pool.Has(tx.ID()) {
		return mempool.Fate{Tx: tx, Reason: mempool.Returned}
	}
	if f, ok := n.pool.Fate(tx.ID()); ok {
		return f
	}
	return mempool.Fate{Tx: tx, Reason: mempool.Confirmed}
}
