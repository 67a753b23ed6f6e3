package store

import (
	"context"
	"crypto/sha256"

	"cairn/chain"
)

// TxBlocks returns the ids of the stored blocks that contain a transaction, on any branch. The transaction may be a
// coinbase. The ids are sorted.
func (q queries) TxBlocks(tx chain.Hash) ([]chain.Hash, error) {
	return q.idsAfterPrefix(keysTx(tx))
}

// Spenders returns the ids of the transactions that spend an output, in stored blocks on any branch. These
// transactions conflict with each other. The ids are sorted.
func (q queries) Spenders(o chain.OutPoint) ([]chain.Hash, error) {
	return q.idsAfterPrefix(keysSpend(o))
}

// IDsWithPrefix returns the ids of the stored blocks and of their transactions, on any branch, that begin with the
// given bytes. A transaction occurs once for each block that contains it.
func (q queries) IDsWithPrefix(prefix []byte) (ids []chain.Hash, err error) {
	collect := func(key, _ []byte) error {
		ids = append(ids, chain.Hash(key[1:1+32]))
		return nil
	}
	err = q.view(func(s snapshot) error {
		for _, kind := range []byte{kindEntry, kindTx} {
			if err := s.each(span{prefix: append([]byte{kind}, prefix...), keys: true}, collect); err != nil {
				return err
			}
		}
		return nil
	})
	return ids, err
}

// idsAfterPrefix returns the ids that follow the given prefix in the keys of the database, without duplicates.
func (q queries) idsAfterPrefix(prefix []byte) (ids []chain.Hash, err error) {
	err = q.view(func(s snapshot) error {
		return s.each(span{prefix: prefix, keys: true}, func(key, _ []byte) error {
			id := chain.Hash(key[len(prefix) : len(prefix)+32])
			if n := len(ids); n == 0 || ids[n-1] != id {
				ids = append(ids, id)
			}
			return nil
		})
	})
	return ids, err
}

// Owned returns the unspent coins of an address at the tip, sorted by outpoint.
func (q queries) Owned(a chain.Address) (coins []chain.Coin, err error) {
	err = q.EachOwned(a, func(c chain.Coin) bool {
		coins = append(coins, c)
		return true
	})
	return coins, err
}

// EachOwned visits the coins that Owned returns, until visit returns false.
func (q queries) EachOwned(a chain.Address, visit func(chain.Coin) (more bool)) error {
	prefix := keysOwned(a)
	return q.view(func(s snapshot) error {
		return enough(s.each(span{prefix: prefix}, func(key, value []byte) error {
			c, err := decodeOwned(a, readOutPoint(key[len(prefix):]), value)
			if err == nil && !visit(c) {
				return errEnough
			}
			return err
		}))
	})
}

// History returns how transactions changed the balance of an address, newest first. It returns only items before the
// given place, and at most the given number. For the first page, pass node.Newest; for the next page, pass the place of
// the last item.
func (q queries) History(a chain.Address, below Place, most int) (items []HistoryItem, err error) {
	last, ok := placeBefore(below)
	if !ok || most <= 0 {
		return nil, nil
	}
	err = q.eachItem(span{prefix: keysHistory(a), from: keyHistory(a, last), backward: true}, func(item HistoryItem) bool {
		items = append(items, item)
		return len(items) < most
	})
	return items, err
}

// EachHistoryItem visits the history of an address from a height on, oldest first, until visit returns false.
func (q queries) EachHistoryItem(a chain.Address, from uint64, visit func(HistoryItem) (more bool)) error {
	return q.eachItem(span{prefix: keysHistory(a), from: keyHistory(a, Place{Height: from})}, visit)
}

func (q queries) eachItem(keys span, visit func(HistoryItem) (more bool)) error {
	return q.view(func(s snapshot) error {
		return enough(s.each(keys, func(key, value []byte) error {
			item, err := decodeItem(readPlace(key[len(keys.prefix):]), value)
			if err == nil && !visit(item) {
				return errEnough
			}
			return err
		}))
	})
}

func enough(err error) error {
	if err == errEnough { // errEnough is never wrapped
		return nil
	}
	return err
}

// SetInfo reads all coins in the UTXO set and summarises them. It uses one snapshot and does not block commits. If
// ctx ends first, SetInfo returns the context's error.
func (q queries) SetInfo(ctx context.Context) (SetInfo, error) {
	return query(q, func(s snapshot) (SetInfo, error) { return setInfo(ctx, s) })
}

func setInfo(ctx context.Context, s snapshot) (i SetInfo, err error) {
	tip, err := tipOf(s)
	if err != nil {
		return i, err
	}
	i.Tip = tip.State
	hash := sha256.New()
	var last chain.Hash
	err = s.each(span{prefix: []byte{kindCoin}}, func(key, value []byte) error {
		hash.Write(key[1:])
		hash.Write(value)
		c, err := decodeCoin(readOutPoint(key[1:]), value)
		if err != nil {
			return err
		}
		if i.Coins == 0 || c.Tx != last {
			i.Txs++
		}
		last = c.Tx
		i.Coins++
		i.Total += c.Value
		return ctx.Err()
	})
	i.Digest = sha256.Sum256(hash.Sum(nil))
	return i, err
}
