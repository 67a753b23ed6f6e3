package walletview

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"cairn/chain"
	"cairn/internal/atomicfile"
	"cairn/internal/smallfile"
	"cairn/rpc"
	"cairn/wallet"
)

// cache is what a View stores on disk, apart from its confirmed coins.
type cache struct {
	tip       chain.Hash   // block up to which the addresses that are not stale are described
	addresses [2][]address // by branch and index
	examined  []chain.Hash // keys of the disconnected branches whose transactions have been copied to the journal
	// checksums of the journal's payments that are confirmed or ruled out while the block settledBy is on the best chain
	settled   []uint64
	settledBy chain.Hash
	rivals    []rival // those that took a long search; oldest first
}

type address struct {
	key       chain.Address
	newest    rpc.Place // position of its last confirmed transaction
	confirmed bool      // whether it has a confirmed transaction
	stale     bool      // whether it must be queried again
	pooled    bool      // whether it has a transaction in the mempool; not stored

	waiting map[chain.Hash]bool // payments in the mempool that create or spend its coins in the view; not stored

	rewards  rpc.RewardSum // zero if the node lacks getaddresssummary
	payments []rpc.Place   // positions of its newest maxPage confirmed payments, newest first; unknown if rewards is zero
}

func (a *address) used() bool { return a.confirmed || a.pooled }

// recordUse records that a transaction pays to the address or spends from it.
func (a *address) recordUse(confirmed bool, at rpc.Place) {
	if !confirmed {
		a.pooled = true
		return
	}
	a.confirmed = true
	if comparePlaces(at, a.newest) > 0 {
		a.newest = at
	}
}

func (a *address) recordWaiting(id chain.Hash) {
	if a.waiting == nil {
		a.waiting = map[chain.Hash]bool{}
	}
	a.waiting[id] = true
	a.pooled = true
}

func (c *cache) addressCount() int {
	return len(c.addresses[wallet.Receive]) + len(c.addresses[wallet.Change])
}

// allAddresses returns the addresses of both branches.
func (c *cache) allAddresses() []*address {
	list := make([]*address, 0, c.addressCount())
	for _, row := range &c.addresses {
		for i := range row {
			list = append(list, &row[i])
		}
	}
	return list
}

// The file consists of a header, the tip, settledBy, and seven lists: the receiving addresses, the change addresses,
// the coins, the examined keys, the settled payments, the payments of all addresses in turn, and the rivals. Each list
// starts with its size in bytes, and has elements of a fixed size. A CRC-32 follows. Versions before 0.15.0 ignore the
// last list, and do not write it.
const (
	hashSize    = len(chain.Hash{})
	placeSize   = 8 + 4
	addressSize = 2*hashSize + placeSize + 4*8 + 2 + 2
	coinSize    = 2*hashSize + 4 + 8 + 8 + 1
	rivalSize   = 2*hashSize + 4
)

var order = binary.LittleEndian

// header returns the start of a wallet's cache. A file with another version or account counts as missing.
func header(w *wallet.Wallet) []byte {
	return []byte("cairn-wallet-cache 2 " + w.Account().String() + "\n")
}

// saveCache writes the cache, without the addresses that only a wider search than usual has derived. It ignores errors,
// because they only make the next command slower.
func (v *View) saveCache() {
	var lists [7][]byte
	for _, b := range branches {
		row := v.addresses[b][:min(len(v.addresses[b]), int(v.NextIndex(b)+v.defaultGapLimit(b)))]
		lists[b] = make([]byte, 0, len(row)*addressSize)
		for i := range row {
			lists[b] = row[i].appendBinary(lists[b])
			for _, at := range row[i].payments {
				lists[5] = appendPlace(lists[5], at)
			}
		}
	}
	for _, c := range v.Coins {
		at := v.positions[c.Owner]
		isSummed := v.addresses[at.Branch][at.Index].rewards.Covers(c.Coin)
		if c.Confirmed && !isSummed {
			lists[2] = appendCoin(lists[2], c.Coin)
		}
	}
	for _, id := range v.examined {
		lists[3] = append(lists[3], id[:]...)
	}
	for _, sum := range v.settled {
		lists[4] = order.AppendUint64(lists[4], sum)
	}
	for _, r := range v.rivals {
		lists[6] = appendRival(lists[6], r)
	}
	raw := slices.Concat(header(v.Wallet), v.tip[:], v.settledBy[:])
	for _, list := range lists {
		raw = append(order.AppendUint32(raw, uint32(len(list))), list...)
	}
	_ = atomicfile.WriteSecret(v.Wallet.CachePath(), order.AppendUint32(raw, crc32.ChecksumIEEE(raw)))
}

// readCache returns the cache of a wallet. It is empty if the file is missing, damaged or too large.
func readCache(w *wallet.Wallet) (c cache, coins []Coin) {
	raw, _ := smallfile.Read(w.CachePath())
	end := len(raw) - crc32.Size
	if end < 0 || order.Uint32(raw[end:]) != crc32.ChecksumIEEE(raw[:end]) {
		return cache{}, nil
	}
	raw, ok := bytes.CutPrefix(raw[:end], header(w))
	if !ok || len(raw) < 2*hashSize {
		return cache{}, nil
	}
	c.tip, c.settledBy, raw = chain.Hash(raw), chain.Hash(raw[hashSize:]), raw[2*hashSize:]
	c.addresses[wallet.Receive] = readList(&raw, &ok, addressSize, readAddress)
	c.addresses[wallet.Change] = readList(&raw, &ok, addressSize, readAddress)
	coins = readList(&raw, &ok, coinSize, readCoin)
	c.examined = readList(&raw, &ok, hashSize, func(b []byte) chain.Hash { return chain.Hash(b) })
	c.settled = readList(&raw, &ok, 8, order.Uint64)
	places := readList(&raw, &ok, placeSize, readPlace)
	for _, a := range c.allAddresses() {
		ok = ok && len(a.payments) <= len(places)
		places = places[copy(a.payments, places):]
	}
	if len(raw) > 0 {
		c.rivals = readList(&raw, &ok, rivalSize, readRival)
	}
	if !ok {
		return cache{}, nil
	}
	return c, coins
}

// readList removes a list from the start of raw, and decodes it. If the list is malformed, it sets ok to false.
func readList[T any](raw *[]byte, ok *bool, size int, read func([]byte) T) []T {
	b := *raw
	if len(b) < 4 || uint64(order.Uint32(b)) > uint64(len(b)-4) || order.Uint32(b)%uint32(size) != 0 {
		*ok = false
		return nil
	}
	n := int(order.Uint32(b))
	list := make([]T, 0, n/size)
	for element := range slices.Chunk(b[4:4+n], size) {
		list = append(list, read(element))
	}
	*raw = b[4+n:]
	return list
}

func (a *address) appendBinary(b []byte) []byte {
	r := &a.rewards
	b = appendPlace(append(append(b, a.key[:]...), r.Anchor[:]...), a.newest)
	for _, n := range [...]uint64{r.Height, uint64(r.Count), uint64(r.Total), uint64(r.Least)} {
		b = order.AppendUint64(b, n)
	}
	return append(order.AppendUint16(b, uint16(len(a.payments))), flag(a.confirmed), flag(a.stale))
}

// readAddress decodes an address. It only allocates the payments.
func readAddress(b []byte) address {
	key, anchor, newest, b := chain.Address(b), chain.Hash(b[hashSize:]), readPlace(b[2*hashSize:]), b[2*hashSize+placeSize:]
	return address{
		key: key, newest: newest, payments: make([]rpc.Place, order.Uint16(b[32:])), confirmed: b[34] == 1, stale: b[35] == 1,
		rewards: rpc.RewardSum{
			Height: order.Uint64(b), Count: int(order.Uint64(b[8:])), Anchor: anchor,
			Total: rpc.Amount(order.Uint64(b[16:])), Least: rpc.Amount(order.Uint64(b[24:])),
		},
	}
}

func appendPlace(b []byte, at rpc.Place) []byte {
	return order.AppendUint32(order.AppendUint64(b, at.Height), at.Position)
}

func readPlace(b []byte) rpc.Place {
	return rpc.Place{Height: order.Uint64(b), Position: order.Uint32(b[8:])}
}

func appendCoin(b []byte, c chain.Coin) []byte {
	b = order.AppendUint32(append(append(b, c.Owner[:]...), c.Tx[:]...), c.Index)
	return append(order.AppendUint64(order.AppendUint64(b, uint64(c.Value)), c.Height), flag(c.Coinbase))
}

func readCoin(b []byte) Coin {
	owner, tx, b := chain.Address(b), chain.Hash(b[hashSize:]), b[2*hashSize:]
	return Coin{Confirmed: true, Coin: chain.Coin{
		OutPoint: chain.OutPoint{Tx: tx, Index: order.Uint32(b)}, Owner: owner,
		Value: chain.Amount(order.Uint64(b[4:])), Height: order.Uint64(b[12:]), Coinbase: b[20] == 1,
	}}
}

func appendRival(b []byte, r rival) []byte {
	return order.AppendUint32(append(append(b, r.id[:]...), r.coin.Tx[:]...), r.coin.Index)
}

func readRival(b []byte) rival {
	return rival{id: chain.Hash(b), coin: chain.OutPoint{Tx: chain.Hash(b[hashSize:]), Index: order.Uint32(b[2*hashSize:])}}
}

func flag(set bool) byte {
	if set {
		return 1
	}
	return 0
}
