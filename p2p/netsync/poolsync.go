package netsync

import (
	"slices"

	"cairn/chain"
	"cairn/node"
)

// askForPoolTxs requests transactions that are in a peer's mempool but not in ours. It skips those that have arrived
// from other peers since the mempools were compared, and those that are confirmed. Our mempool remembers only the
// latest confirmed transactions, so the transaction index is searched too. The peer is charged for the look-ups,
// because it could list ids of nonexistent transactions.
func (m *Machine) askForPoolTxs(now chain.Time, r *request) {
	r.Request.IDs = slices.DeleteFunc(r.Request.IDs, m.knowsTx)
	if s := m.sessions[r.From]; s != nil {
		r.Request.IDs = s.downloaded.moveToEnd(r.Request.IDs)
	}
	if q := m.queues[r.queue]; q != nil && m.cfg.RecoverTxs {
		q.reservePoolTxs(r)
	}
	if !m.budget.Charge(r.From, 1+len(r.Request.IDs)/lookups) {
		// no error, although the peer's budget is used up: the next comparison of the two mempools finds these transactions
		// again
		m.finishRequest(now, r, nil)
		return
	}
	m.scheduleChecks(func(c Checker) Step {
		confirmed := c.Confirmed(r.Request.IDs)
		return Step{func(now chain.Time) {
			var left []chain.Hash
			for i, id := range r.Request.IDs {
				if !confirmed[i] {
					left = append(left, id)
				}
			}
			r.Request.IDs = left
			if len(left) == 0 {
				m.finishRequest(now, r, nil)
				return
			}
			m.sendAndCheckAnswer(now, r)
		}}
	})
}

// reservePoolTxs removes the transactions from a request that the peer is already sending. On a slow link, the next
// comparison of the mempools would otherwise download them again.
func (q *queue) reservePoolTxs(r *request) {
	if q.poolTxs == nil {
		q.poolTxs = map[chain.Hash]bool{}
	}
	r.Request.IDs = slices.DeleteFunc(r.Request.IDs, func(id chain.Hash) bool { return q.poolTxs[id] })
	r.reserved = r.Request.IDs
	for _, id := range r.reserved {
		q.poolTxs[id] = true
	}
}

func (q *queue) releasePoolTxs(r *request) {
	for _, id := range r.reserved {
		delete(q.poolTxs, id)
	}
}

// knowsTx reports whether our mempool contains a transaction or remembers it as removed.
func (m *Machine) knowsTx(id chain.Hash) bool {
	_, known := m.node.Mempool().RecallTx(id)
	return known
}

func (m *Machine) checkPoolTxsAnswer(r *request, txs []*chain.Tx) Step {
	named := chain.Names(txs)
	for _, tx := range named {
		if !slices.Contains(r.Request.IDs, tx.ID()) {
			return m.rejectAnswer(r, errUnasked)
		}
	}
	return Step{func(now chain.Time) {
		m.recoverRestOfAnswer(now, r, named)
		m.checkAndAdmitPoolTxs(now, r, named)
	}}
}

// checkAndAdmitPoolTxs checks transactions from a peer's mempool in batches and passes them to the player. It publishes
// the new ones, because our other peers may lack them too, for example after a network partition.
func (m *Machine) checkAndAdmitPoolTxs(now chain.Time, r *request, txs []chain.NamedTx) {
	if len(txs) == 0 {
		m.finishRequest(now, r, nil)
		return
	}
	n := piece(txs)
	some := slices.DeleteFunc(slices.Clone(txs[:n]), func(t chain.NamedTx) bool { return m.knowsTx(t.ID()) })
	if !m.budget.Charge(r.From, signatures(some)) {
		// no error, although the peer's budget is used up: the next comparison of the two mempools finds these transactions
		// again
		m.finishRequest(now, r, nil)
		return
	}
	m.scheduleChecks(func(c Checker) Step {
		checked, bad := checkPoolTxs(c, some)
		return Step{func(now chain.Time) {
			m.admitTxs(now, r.From, checked, true)
			m.continueUsefulDownload(now, r.From, checked)
			if bad != nil {
				m.blame(r.From, bad)
				m.finishRequest(now, r, bad)
				return
			}
			m.checkAndAdmitPoolTxs(now, r, txs[n:])
		}}
	})
}

// checkPoolTxs returns the valid transactions before the first invalid one, and the error for the invalid one.
func checkPoolTxs(c Checker, txs []chain.NamedTx) (checked []chain.CheckedTx, bad error) {
	if all, err := c.PoolTxs(txs); err == nil {
		return all, nil
	}
	for i := range txs {
		one, err := c.PoolTxs(txs[i : i+1])
		if err != nil {
			return checked, err
		}
		checked = append(checked, one...)
	}
	return checked, nil
}

// admitTxs passes transactions to the player, and refunds the peer for those that enter the mempool.
func (m *Machine) admitTxs(now chain.Time, from node.Peer, txs []chain.CheckedTx, publish bool) {
	useful := 0
	catchingUp := m.cfg.RecoverTxs && m.isCatchingUp()
	for _, tx := range txs {
		out := m.passTx(now, from, tx)
		if publish {
			m.blameIfRejected(from, out)
		}
		if out.Disposition != node.Accept {
			if catchingUp { // otherwise, another request would only repeat this result
				m.recordIfEarly(from, tx.ID(), out.Why)
			}
			continue
		}
		useful += len(tx.Tx().Inputs)
		if publish && !out.Quiet {
			m.addAction(PublishTx{tx.Tx()})
		}
	}
	m.budget.Refund(from, useful)
}

// piece returns the number of transactions to check in the next batch. Larger batches would hardly speed up signature
// verification.
func piece(txs []chain.NamedTx) (n int) {
	const most = 256
	for sum := 0; n < len(txs); n++ {
		if sum += len(txs[n].Tx().Inputs); n > 0 && sum > most {
			break
		}
	}
	return n
}

func signatures(txs []chain.NamedTx) (n int) {
	for _, tx := range txs {
		n += len(tx.Tx().Inputs)
	}
	return n
}
