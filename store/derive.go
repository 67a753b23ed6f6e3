package store

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// These types are declared in package node, because package rpc uses them too.
type (
	Place       = node.Place
	HistoryItem = node.HistoryItem
	SetInfo     = node.SetInfo
)

// placeBefore returns the last place before p. ok is false if there is none.
func placeBefore(p Place) (q Place, ok bool) {
	if p.Position > 0 {
		return Place{Height: p.Height, Position: p.Position - 1}, true
	}
	return Place{Height: p.Height - 1, Position: math.MaxUint32}, p.Height > 0
}

// bodyKeys returns the keys that a block adds to the indexes of transactions and spends. These indexes cover all
// branches, and their values are empty.
func bodyKeys(b chain.CheckedBlock) [][]byte {
	keys := append(make([][]byte, 0, 1+2*len(b.Txs())), keyTx(b.CoinbaseID(), b.ID()))
	for _, t := range b.Txs() {
		keys = append(keys, keyTx(t.ID(), b.ID()))
		for i := range t.Tx().Inputs {
			keys = append(keys, keySpend(t.Tx().Inputs[i].Prev, t.ID(), b.ID()))
		}
	}
	return keys
}

// isDerived reports whether keys of this kind can be derived from block bodies and diffs. Only such keys are in the
// write-back cache.
func isDerived(kind byte) bool {
	switch kind {
	case kindCoin, kindOwned, kindHistory, kindTx, kindSpend:
		return true
	}
	return false
}

// keyValue is a database entry. A nil value deletes the key.
type keyValue struct{ key, value []byte }

// compare compares two entries by key. It first compares the 8 bytes after the kind, which are part of an id or
// address, because that is fast and sufficient in most cases.
func (kv keyValue) compare(q keyValue) int {
	const n = 1 + 8
	if len(kv.key) >= n && len(q.key) >= n && kv.key[0] == q.key[0] {
		if c := cmp.Compare(keyStart(kv.key[1:]), keyStart(q.key[1:])); c != 0 {
			return c
		}
	}
	return bytes.Compare(kv.key, q.key)
}

// coinKeyValue returns the database entry for an unspent coin. kind is either kindCoin or kindOwned.
func coinKeyValue(kind byte, c chain.Coin) keyValue {
	if kind == kindCoin {
		return keyValue{keyCoin(c.OutPoint), encodeCoin(c)}
	}
	return keyValue{keyOwned(c.Owner, c.OutPoint), appendCoin(make([]byte, 0, 5+9), c)}
}

// historyKey identifies a HistoryItem.
type historyKey struct {
	owner chain.Address
	at    Place
}

// historyItems returns how a block's transactions changed the balances of addresses. It does not have to look up
// coins, because each input contains the owner and value of the coin that it spends.
func historyItems(b chain.CheckedBlock, height uint64) map[historyKey]HistoryItem {
	items := make(map[historyKey]HistoryItem, 2*len(b.Txs())+1)
	addHistory(items, Place{Height: height, Position: 0}, b.CoinbaseID(), nil, b.Block().Coinbase.Outputs)
	for i, t := range b.Txs() {
		addHistory(items, Place{Height: height, Position: uint32(i + 1)}, t.ID(), t.Tx().Inputs, t.Tx().Outputs)
	}
	return items
}

// historyItemsFor is like historyItems, but skips transactions that involve no address with the given prefix, so that
// they need not be hashed. The remaining transactions may also involve other addresses, and the result contains their
// items, too.
func historyItemsFor(b *chain.Block, height uint64, prefix []byte) map[historyKey]HistoryItem {
	items := map[historyKey]HistoryItem{}
	prefix = prefix[:min(len(prefix), len(chain.Address{}))]
	if cb := b.Coinbase; involves(prefix, nil, cb.Outputs) {
		addHistory(items, Place{Height: height, Position: 0}, cb.ID(), nil, cb.Outputs)
	}
	for i, t := range b.Txs {
		if involves(prefix, t.Inputs, t.Outputs) {
			addHistory(items, Place{Height: height, Position: uint32(i + 1)}, t.ID(), t.Inputs, t.Outputs)
		}
	}
	return items
}

func involves(prefix []byte, ins []chain.Input, outs []chain.Output) bool {
	return slices.ContainsFunc(ins, func(in chain.Input) bool { return bytes.HasPrefix(in.Owner[:], prefix) }) ||
		slices.ContainsFunc(outs, func(o chain.Output) bool { return bytes.HasPrefix(o.To[:], prefix) })
}

// addHistory records in items how a transaction changed the balance of each address.
func addHistory(items map[historyKey]HistoryItem, at Place, id chain.Hash, ins []chain.Input, outs []chain.Output) {
	for _, o := range outs {
		item := items[historyKey{o.To, at}]
		item.Place, item.Tx = at, id
		item.Received += o.Value
		items[historyKey{o.To, at}] = item
	}
	for i := range ins {
		item := items[historyKey{ins[i].Owner, at}]
		item.Place, item.Tx = at, id
		item.Spent += ins[i].Value
		items[historyKey{ins[i].Owner, at}] = item
	}
}
