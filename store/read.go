package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// getter is implemented by snapshots and plans.
type getter interface {
	get(key []byte) ([]byte, error)
}

// find returns the value of a key, or node.ErrUnknown if the key does not exist.
func find(g getter, key []byte) ([]byte, error) {
	value, err := g.get(key)
	if err == nil && value == nil {
		err = node.ErrUnknown
	}
	return value, err
}

func tipOf(g getter) (node.Entry, error) {
	raw, err := find(g, keyTip)
	if err != nil {
		return node.Entry{}, err
	}
	var id chain.Hash
	copy(id[:], raw)
	return entryOf(g, id)
}

func entryOf(g getter, id chain.Hash) (node.Entry, error) {
	raw, err := find(g, keyEntry(id))
	if err != nil {
		return node.Entry{}, err
	}
	return decodeEntry(id, raw)
}

func bodyOf(g getter, id chain.Hash) (chain.CheckedBlock, error) {
	raw, err := find(g, keyBody(id))
	if err != nil {
		return chain.CheckedBlock{}, err
	}
	return decodeBody(id, raw)
}

func decodeBody(id chain.Hash, raw []byte) (chain.CheckedBlock, error) {
	b, err := chain.DecodeTrusted(id, raw)
	if err != nil {
		return chain.CheckedBlock{}, damaged("body", id, err)
	}
	return b, nil
}

func diffOf(g getter, b chain.CheckedBlock) (chain.Diff, error) {
	raw, err := find(g, keyDiff(b.ID()))
	if err != nil {
		return chain.Diff{}, err
	}
	return decodeDiff(b, raw)
}

// queries contains the query methods of chainDB and Reader. chainDB runs each query on the latest snapshot, and a
// Reader runs all of its queries on the same one.
type queries struct {
	view func(func(snapshot) error) error
}

// query runs f with the snapshot of r, and returns the result.
func query[T any](r queries, f func(snapshot) (T, error)) (result T, err error) {
	err = r.view(func(s snapshot) error {
		result, err = f(s)
		return err
	})
	return result, err
}

// Tip returns the entry of the last block on the best chain.
func (q queries) Tip() (node.Entry, error) {
	return query(q, func(s snapshot) (node.Entry, error) { return tipOf(s) })
}

// Entry returns the entry of a complete or condemned block, or node.ErrUnknown if there is none.
func (q queries) Entry(id chain.Hash) (node.Entry, error) {
	return query(q, func(s snapshot) (node.Entry, error) { return entryOf(s, id) })
}

// At returns the id of the best chain's block at a height, or node.ErrUnknown if there is none.
func (q queries) At(height uint64) (id chain.Hash, err error) {
	raw, err := q.valueOf(keyHeight(height))
	copy(id[:], raw)
	return id, err
}

// TxCount returns the number of transactions in a complete block, including the coinbase. If the block is not
// complete, it returns node.ErrUnknown. It decodes only the beginning of the body.
func (q queries) TxCount(id chain.Hash) (int, error) {
	raw, err := q.BodyBytes(id)
	if err != nil {
		return 0, err
	}
	head := chain.NewReader(raw)
	head.Take(chain.HeaderSize)
	n := int(head.Varint())
	if head.Err() != nil {
		return 0, damaged("body", id, head.Err())
	}
	return n, nil
}

// Recent returns all stored entries at the n greatest heights, in order of height.
func (q queries) Recent(n int) (list []node.Entry, err error) {
	err = q.ScanRecent(n, func(e node.Entry) { list = append(list, e) })
	return list, err
}

var _ node.Scanner = queries{}

// ScanRecent calls visit for each entry that Recent would return. visit must not call the store.
func (q queries) ScanRecent(n int, visit func(node.Entry)) error {
	return q.view(func(s snapshot) error {
		least, err := lowest(s, n)
		if err != nil {
			return err
		}
		span := span{prefix: []byte{kindEntryAt}, from: keysEntryAt(least), keys: true}
		return s.each(span, func(key, _ []byte) error {
			e, err := entryOf(s, chain.Hash(key[1+8:]))
			if err == nil {
				visit(e)
			}
			return err
		})
	})
}

// Heavier returns the stored entries of all branches that have more than the given work, in order of height. It visits
// the keys of all heights, but reads few entries of a best chain without forks.
func (q queries) Heavier(than chain.Work) (list []node.Entry, err error) {
	err = q.view(func(s snapshot) error {
		// A block that is alone at its height is an ancestor of all higher ones. Below the first such block that is too
		// light, the others are too light as well.
		loneAreLight := false
		return eachHeightDownwards(s, func(ids []chain.Hash) error {
			if len(ids) == 1 && loneAreLight {
				return nil
			}
			for _, id := range ids {
				switch e, err := entryOf(s, id); {
				case err != nil:
					return err
				case e.State.Work.Cmp(than) > 0:
					list = append(list, e)
				case len(ids) == 1:
					loneAreLight = true
				}
			}
			return nil
		})
	})
	slices.Reverse(list)
	return list, err
}

// eachHeightDownwards calls f with the ids of the entries at each height, highest first. f must not keep the slice.
func eachHeightDownwards(s snapshot, f func(ids []chain.Hash) error) error {
	var ids []chain.Hash
	var height uint64
	err := s.each(span{prefix: []byte{kindEntryAt}, backward: true, keys: true}, func(key, _ []byte) error {
		next := binary.BigEndian.Uint64(key[1:])
		if next != height && len(ids) > 0 {
			if err := f(ids); err != nil {
				return err
			}
			ids = ids[:0]
		}
		height = next
		ids = append(ids, chain.Hash(key[1+8:]))
		return nil
	})
	if err != nil {
		return err
	}
	return f(ids)
}

// lowest returns the lowest of the n greatest heights at which there is an entry.
func lowest(s snapshot, n int) (uint64, error) {
	var top uint64
	last := span{prefix: []byte{kindEntryAt}, backward: true, keys: true}
	err := s.each(last, func(key, _ []byte) error {
		top = binary.BigEndian.Uint64(key[1:])
		return errEnough
	})
	if !errors.Is(err, errEnough) {
		return 0, err
	}
	if n <= 0 {
		return top + 1, nil
	}
	return top + 1 - min(uint64(n), top+1), nil
}

// errEnough is returned by callbacks to stop an iteration early.
var errEnough = errors.New("enough")

// Body returns the body of a complete block, or node.ErrUnknown if there is none.
func (q queries) Body(id chain.Hash) (body chain.CheckedBlock, err error) {
	raw, err := q.BodyBytes(id)
	if err != nil {
		return body, err
	}
	// Hash the transactions only now, after the snapshot was released.
	return decodeBody(id, raw)
}

// BodyBytes returns the canonical encoding of a complete block's body, or node.ErrUnknown if there is none. The
// caller must not modify it.
func (q queries) BodyBytes(id chain.Hash) (raw []byte, err error) {
	return q.valueOf(keyBody(id))
}

func (q queries) valueOf(key []byte) ([]byte, error) {
	return query(q, func(s snapshot) ([]byte, error) { return find(s, key) })
}

// Diff returns the changes that a block on the best chain made to the UTXO set. For other blocks, it returns
// node.ErrUnknown.
func (q queries) Diff(b chain.CheckedBlock) (chain.Diff, error) {
	return query(q, func(s snapshot) (d chain.Diff, err error) {
		id := b.ID()
		e, err := entryOf(s, id)
		if err != nil {
			return d, err
		}
		at, err := find(s, keyHeight(e.State.Height))
		if err != nil {
			return d, err
		}
		if string(at) != string(id[:]) {
			return d, node.ErrUnknown
		}
		return diffOf(s, b)
	})
}

// Coins returns the coins at the given outpoints, in the same order. A coin is nil if it is not in the UTXO set.
func (q queries) Coins(want []chain.OutPoint) ([]*chain.Coin, error) {
	found, room := make([]*chain.Coin, len(want)), make([]chain.Coin, len(want))
	err := q.view(func(s snapshot) error {
		for i, o := range want {
			raw, err := s.get(keyCoin(o))
			if err != nil {
				return err
			}
			if raw == nil {
				continue
			}
			if room[i], err = decodeCoin(o, raw); err != nil {
				return err
			}
			found[i] = &room[i]
		}
		return nil
	})
	return found, err
}

// eachKey calls f with every key of a kind.
func (q queries) eachKey(kind byte, f func(key []byte) error) error {
	return q.view(func(s snapshot) error {
		return s.each(span{prefix: []byte{kind}, keys: true}, func(key, _ []byte) error { return f(key) })
	})
}

// Get returns the value that Put stored under a name. ok is false if there is none.
func (q queries) Get(name string) (value []byte, ok bool, err error) {
	value, err = q.valueOf(keyNamed(name))
	if errors.Is(err, node.ErrUnknown) {
		return nil, false, nil
	}
	return bytes.Clone(value), err == nil, err
}
