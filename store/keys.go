package store

import (
	"encoding/binary"

	"cairn/chain"
)

// Key table. The first byte is the kind. Heights, positions and indexes are big-endian, so keys
// sort numerically. Ids are in internal byte order.
//
//	m                                  the tip: block id
//	e  block                           entry: header, status, height, gap, work
//	s  height block                    an entry at this height, on any branch
//	b  block                           body of a complete entry, in its canonical encoding
//	h  height                          block id, best chain only
//	d  block                           diff (undo data) of every block that is or was on the best chain:
//	                                   heights and coinbase flags of the coins it spends
//	c  txid index                      unspent coin: height and coinbase flag, value, owner
//	a  owner txid index                the same coin without its owner
//	y  owner height position           effect of a transaction on an address, best chain only: txid, received, spent
//	t  txid block                      a stored body contains the transaction
//	x  txid index spender block        a transaction in a stored body spends the output
//	u  name                            values of other packages
//	w                                  flush marker: the block up to which h, c, a, y, t and x are complete;
//	                                   absent while that is the tip
//	v                                  flush target: the block up to which a flush is writing them
//	i  block                           t and x of a stored body may be missing (not flushed)
//
// h, c, a and y describe the best chain; t and x describe all stored bodies. For blocks on the
// path from w through v to the tip, including disconnected ones, c, a and y may be missing or
// stale, and t and x may be missing.
const (
	kindTip         = 'm'
	kindEntry       = 'e'
	kindEntryAt     = 's'
	kindBody        = 'b'
	kindHeight      = 'h'
	kindDiff        = 'd'
	kindCoin        = 'c'
	kindOwned       = 'a'
	kindHistory     = 'y'
	kindTx          = 't'
	kindSpend       = 'x'
	kindNamed       = 'u'
	kindFlushed     = 'w'
	kindFlushTarget = 'v'
	kindUnindexed   = 'i'
	outPointBytes   = 32 + 4
)

var (
	keyTip         = []byte{kindTip}
	keyFlushed     = []byte{kindFlushed}
	keyFlushTarget = []byte{kindFlushTarget}
)

func keyOf(kind byte, id [32]byte) []byte {
	return append([]byte{kind}, id[:]...)
}

func keyEntry(id chain.Hash) []byte     { return keyOf(kindEntry, id) }
func keyBody(id chain.Hash) []byte      { return keyOf(kindBody, id) }
func keyUnindexed(id chain.Hash) []byte { return keyOf(kindUnindexed, id) }
func keyDiff(id chain.Hash) []byte      { return keyOf(kindDiff, id) }

func keyHeight(height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindHeight}, height)
}

func keysEntryAt(height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindEntryAt}, height)
}

func keyEntryAt(height uint64, id chain.Hash) []byte {
	return append(keysEntryAt(height), id[:]...)
}

func appendOutPoint(b []byte, o chain.OutPoint) []byte {
	return binary.BigEndian.AppendUint32(append(b, o.Tx[:]...), o.Index)
}

func readOutPoint(b []byte) chain.OutPoint {
	return chain.OutPoint{Tx: chain.Hash(b[:32]), Index: binary.BigEndian.Uint32(b[32:])}
}

func keyCoin(o chain.OutPoint) []byte {
	return appendOutPoint(newKey(kindCoin, outPointBytes), o)
}

// newKey starts a key. It returns a slice with the kind as its first byte, and with capacity for n more bytes.
func newKey(kind byte, n int) []byte { return append(make([]byte, 0, 1+n), kind) }

func keysOwned(a chain.Address) []byte { return keyOf(kindOwned, a) }

func keyOwned(a chain.Address, o chain.OutPoint) []byte {
	return appendOutPoint(append(newKey(kindOwned, len(a)+outPointBytes), a[:]...), o)
}

func keysHistory(a chain.Address) []byte { return keyOf(kindHistory, a) }

func keyHistory(a chain.Address, at Place) []byte {
	b := append(newKey(kindHistory, len(a)+8+4), a[:]...)
	b = binary.BigEndian.AppendUint64(b, at.Height)
	return binary.BigEndian.AppendUint32(b, at.Position)
}

func readPlace(b []byte) Place {
	return Place{Height: binary.BigEndian.Uint64(b), Position: binary.BigEndian.Uint32(b[8:])}
}

func keysTx(tx chain.Hash) []byte { return keyOf(kindTx, tx) }

func keyTx(tx, block chain.Hash) []byte {
	return append(append(newKey(kindTx, len(tx)+len(block)), tx[:]...), block[:]...)
}

func keysSpend(o chain.OutPoint) []byte {
	return appendOutPoint([]byte{kindSpend}, o)
}

func keySpend(o chain.OutPoint, spender, block chain.Hash) []byte {
	b := appendOutPoint(newKey(kindSpend, outPointBytes+len(spender)+len(block)), o)
	return append(append(b, spender[:]...), block[:]...)
}

func keyNamed(name string) []byte {
	return append([]byte{kindNamed}, name...)
}
