package walletcmd

import (
	"maps"
	"slices"

	"cairn/chain"
	"cairn/rpc"
)

// model computes what the user should see in the simplest way, from all transactions that were ever made. Of the node,
// it uses only the tip and the ids in the mempool.
type model struct {
	own      map[chain.Address]bool
	txs      map[chain.Hash]*chain.Tx // payments that were not rejected, and rewards as payments without inputs
	order    []chain.Hash             // their ids, parents first
	mined    map[chain.Hash]bool      // those in any block
	accepted map[chain.Hash]bool      // those that the node has accepted from its user
	depth    map[chain.Hash]int64     // confirmations of those on the best chain
	pooled   map[chain.Hash]bool
}

func (m *model) add(id chain.Hash, tx *chain.Tx) {
	if m.txs[id] == nil {
		m.txs[id], m.order = tx, append(m.order, id)
	}
}

// update reads the node's tip and mempool.
func (m *model) update(n *network) {
	m.depth, m.pooled = map[chain.Hash]int64{}, map[chain.Hash]bool{}
	depth := int64(1)
	for b := n.blocks[call[chain.Hash](n, "getbestblockhash")]; b != nil; b, depth = n.blocks[b.Header.Prev], depth+1 {
		for _, id := range b.Leaves() {
			m.depth[id] = depth
		}
	}
	for _, id := range call[[]chain.Hash](n, "getrawmempool") {
		m.pooled[id] = true
	}
}

func (m *model) live(id chain.Hash) bool { return m.depth[id] > 0 || m.pooled[id] }

// spender returns the transaction on the best chain or in the mempool that spends a coin.
func (m *model) spender(o chain.OutPoint) (chain.Hash, bool) {
	for id, tx := range m.txs {
		if m.live(id) && slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return in.Prev == o }) {
			return id, true
		}
	}
	return chain.Hash{}, false
}

// coins returns the unspent outputs of the transactions on the best chain and in the mempool.
func (m *model) coins() (list []chain.Coin) {
	for _, id := range m.order {
		for i := range m.txs[id].Outputs {
			c := m.txs[id].Out(id, i, 0)
			if _, spent := m.spender(c.OutPoint); m.live(id) && !spent {
				list = append(list, c)
			}
		}
	}
	return list
}

func (m *model) balance() (confirmed, unconfirmed rpc.Amount) {
	for _, c := range m.coins() {
		switch {
		case !m.own[c.Owner]:
		case m.pooled[c.Tx]:
			unconfirmed += rpc.Amount(c.Value)
		default:
			confirmed += rpc.Amount(c.Value)
		}
	}
	return confirmed, unconfirmed
}

// amounts returns how much a transaction pays to the wallet, and how much it spends from it.
func (m *model) amounts(id chain.Hash) (received, spent rpc.Amount) {
	for _, o := range m.txs[id].Outputs {
		if m.own[o.To] {
			received += rpc.Amount(o.Value)
		}
	}
	for _, in := range m.txs[id].Inputs {
		if m.own[in.Owner] {
			spent += rpc.Amount(in.Value)
		}
	}
	return received, spent
}

// recipient returns the foreign address that a payment pays, or the zero address. Each order of the user has its own.
func (m *model) recipient(id chain.Hash) chain.Address {
	for _, o := range m.txs[id].Outputs {
		if !m.own[o.To] {
			return o.To
		}
	}
	return chain.Address{}
}

// ancestry returns a transaction and those of its ancestors that are neither on the best chain nor in the mempool.
func (m *model) ancestry(id chain.Hash) map[chain.Hash]bool {
	found := map[chain.Hash]bool{id: true}
	for _, in := range m.txs[id].Inputs {
		if !m.live(in.Prev.Tx) {
			maps.Copy(found, m.ancestry(in.Prev.Tx))
		}
	}
	return found
}

// state returns the number of confirmations of a transaction, and the true names of its state. There are several if it
// has several rivals.
func (m *model) state(id chain.Hash) (confirmations int64, names []string) {
	switch {
	case m.depth[id] > 0:
		return m.depth[id], []string{"confirmed"}
	case m.pooled[id] && m.mined[id]:
		return 0, []string{"returned"}
	case m.pooled[id]:
		return 0, []string{"waiting"}
	case len(m.txs[id].Inputs) == 0:
		return 0, []string{"undone"}
	}
	var ruledOut, displaced []string
	held := false
	for member := range m.ancestry(id) {
		held = held || member != id && m.mined[member]
		for _, in := range m.txs[member].Inputs {
			switch rival, spent := m.spender(in.Prev); {
			case m.depth[rival] > 0:
				ruledOut = append(ruledOut, m.displacedAs(id, member, rival, "conflicted")...)
			case spent:
				displaced = append(displaced, m.displacedAs(id, member, rival, "replaced")...)
			}
		}
	}
	switch {
	case ruledOut != nil:
		return -1, ruledOut
	case displaced != nil:
		return 0, displaced
	case held:
		return 0, []string{"held"}
	}
	return 0, []string{"lost"}
}

// displacedAs returns the possible states of a payment if a member of its ancestry has a rival. The last argument is
// the state if the rival is unrelated.
func (m *model) displacedAs(id, member, rival chain.Hash, unrelated string) []string {
	switch own := (chain.Address{}); {
	case member != id:
		return []string{"undone"}
	case m.recipient(id) == own && m.recipient(rival) == own:
		return []string{"replaced", "canceled"}
	case m.recipient(id) == m.recipient(rival):
		return []string{"replaced"}
	case m.recipient(rival) == own && m.own[m.txs[id].Inputs[0].Owner]:
		return []string{"canceled"}
	}
	return []string{unrelated}
}
