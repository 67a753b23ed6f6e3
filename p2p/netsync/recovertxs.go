package netsync

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/mempool"
)

// Gossip sends a transaction only once. This file implements Config.RecoverTxs, for the cases in which once is not
// enough.

// earlyTxs lists the transactions of one peer that were refused because they may have overtaken a block or a parent.
// A call of checkEarlyTxs is scheduled exactly while the session has such a list.
type earlyTxs struct {
	ids        []chain.Hash
	incomplete bool // whether there were more than maxEarlyTxs
}

func mayBeEarly(why error) bool {
	switch chain.KindOf(why) {
	case chain.MissingCoin, chain.ImmatureCoin, mempool.LongChain:
		return true
	}
	return errors.Is(why, node.ErrSyncing)
}

// recordIfEarly remembers a peer's transaction if the reason for its refusal may soon be gone.
func (m *Machine) recordIfEarly(from node.Peer, id chain.Hash, why error) {
	if !m.cfg.RecoverTxs || !mayBeEarly(why) {
		return
	}
	s := m.sessions[from]
	if s == nil {
		return
	}
	if s.early == nil {
		s.early = new(earlyTxs)
		m.scheduleEarlyTxsCheck(from, s)
	}
	if len(s.early.ids) < maxEarlyTxs {
		s.early.ids = append(s.early.ids, id)
	} else {
		s.early.incomplete = true
	}
}

func (m *Machine) scheduleEarlyTxsCheck(p node.Peer, s *session) {
	m.scheduleAfter(earlyTxsWait, func(now chain.Time) { m.checkEarlyTxs(now, p, s) })
}

// checkEarlyTxs makes the node request a peer's mempool if an early transaction is still missing. Most are not, because
// the node keeps orphans until their parents arrive. During a sync, the request waits, because it would fail again.
func (m *Machine) checkEarlyTxs(now chain.Time, p node.Peer, s *session) {
	if m.sessions[p] != s {
		return
	}
	s.early.ids = slices.DeleteFunc(s.early.ids, m.knowsTx)
	switch {
	case len(s.early.ids) == 0 && !s.early.incomplete:
		s.early = nil
	case m.isCatchingUp():
		m.scheduleEarlyTxsCheck(p, s)
	default:
		s.early = nil
		m.node.Missed(now, p)
	}
}

func (m *Machine) isCatchingUp() bool {
	_, yes := m.node.Progress()
	return yes
}

// claimedTip is a block that a peer has claimed as its tip. The zero value is none.
type claimedTip struct {
	id     chain.Hash
	height uint64
}

// watchPeerReorg makes the node request a peer's mempool once the peer has left another branch for our best chain. The
// transactions of that branch have returned to its mempool. It cannot publish them, because gossip drops a message that
// it has recently relayed.
func (m *Machine) watchPeerReorg(now chain.Time, p node.Peer, claim node.TipClaim) {
	if !m.cfg.RecoverTxs || m.sessions[p] == nil {
		return
	}
	s := m.sessions[p]
	tip := claimedTip{claim.Header.ID(), claim.Height}
	wasElsewhere := s.tip != claimedTip{} && !m.isOnBestChain(s.tip)
	switch {
	case !wasElsewhere:
		s.tip = tip
	case m.isOnBestChain(tip):
		s.tip = tip
		m.node.Missed(now, p)
	}
}

func (m *Machine) isOnBestChain(t claimedTip) bool {
	id, ok := m.node.At(t.height)
	return ok && id == t.id
}
