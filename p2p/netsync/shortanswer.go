package netsync

import (
	"slices"

	"cairn/chain"
	"cairn/node"
)

// An answer with transactions of a peer's mempool is short if it was full or interrupted. With Config.RecoverTxs, the
// node then requests that mempool again within seconds, unless it would only download refused transactions once more.
// Those can fill every answer while the peer is on another branch.

// downloadedTxs contains the ids of the transactions in a peer's short answers. If one is requested again, the mempool
// has not admitted it.
type downloadedTxs map[chain.Hash]bool

// moveToEnd puts the downloaded transactions last in a request, so that they cannot crowd the others out of its answer.
func (d downloadedTxs) moveToEnd(ids []chain.Hash) []chain.Hash {
	if len(d) == 0 {
		return ids
	}
	var first, last []chain.Hash
	for _, id := range ids {
		if d[id] {
			last = append(last, id)
		} else {
			first = append(first, id)
		}
	}
	return append(first, last...)
}

// recoverRestOfAnswer makes the node request a peer's mempool if a short answer has left out a transaction that the
// peer has never sent.
func (m *Machine) recoverRestOfAnswer(now chain.Time, r *request, answer []chain.NamedTx) {
	s := m.sessions[r.From]
	isShort := len(answer) > 0 && len(answer) < len(r.Request.IDs)
	if s == nil || !isShort || !m.cfg.RecoverTxs {
		return
	}
	if s.downloaded == nil || len(s.downloaded) > maxDownloadedTxs {
		s.downloaded = downloadedTxs{}
	}
	for _, tx := range answer {
		s.downloaded[tx.ID()] = true
	}
	if slices.ContainsFunc(r.Request.IDs, func(id chain.Hash) bool { return !s.downloaded[id] }) {
		m.node.Missed(now, r.From)
	}
}

// continueUsefulDownload makes the node request a peer's mempool if a transaction of a short answer has been admitted.
// The rest may then be acceptable too, even if it was refused before, for example on the branch that the node has left.
func (m *Machine) continueUsefulDownload(now chain.Time, p node.Peer, txs []chain.CheckedTx) {
	s := m.sessions[p]
	if s == nil {
		return
	}
	if slices.ContainsFunc(txs, func(tx chain.CheckedTx) bool { return s.downloaded[tx.ID()] && m.knowsTx(tx.ID()) }) {
		m.node.Missed(now, p)
	}
}
