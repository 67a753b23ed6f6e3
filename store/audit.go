package store

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"slices"

	"cairn/chain"
	"cairn/internal/dirlock"
	"cairn/node"
	"cairn/store/salvage"
)

// CheckFiles verifies all checksums in the Badger tables of a data folder. Open does that only for small databases.
// No process may use the store. CheckFiles changes nothing, and returns a *DamageError if it finds damage.
func CheckFiles(c Config) error {
	lock, err := dirlock.Acquire(c.Dir)
	if err != nil {
		return nameRefusal(c.Dir, err)
	}
	return nameRefusal(c.Dir, errors.Join(checkTables(c), lock.Release()))
}

func checkTables(c Config) error {
	m, _ := readMark(c.Dir) // Open reports the error
	if m.Beginning {
		return nil // Open creates the database again
	}
	l := databaseCheck{dir: c.Dir, folder: m.currentDatabase(c.Dir)}
	if err := l.listFiles(); err != nil {
		return damage(c.Dir, wholeFolder, err)
	}
	if err := l.readManifest(badgerOptions(c)); err != nil {
		return nil // do not return the error, because Open describes it in more detail
	}
	for id := range l.manifest {
		if _, there := l.tables[id]; !there {
			continue
		}
		if _, err := salvage.CheckTable(filepath.Join(l.folder, salvage.TableName(id)), salvage.AllBlocks); err != nil {
			return damage(c.Dir, salvage.TableName(id), err)
		}
	}
	return nil
}

// maxFindings is the maximum number of faults that an Audit describes.
const maxFindings = 100

// An Audit checks a store: entries, coins, indexes, history and diffs must match the block bodies from which they
// were derived. For each block, it looks up and counts every key that must exist. At the end, it counts all keys in
// the database, which reveals superfluous ones. It does not keep the UTXO set in memory. Instead, it computes the
// number of coins that blocks created and did not spend, and the XOR of their hashes, and compares both with the
// stored coins.
type Audit struct {
	queries
	p      *chain.Params
	want   map[byte]int // expected number of keys of each kind
	coins  [32]byte     // XOR of the hashes of all coins that blocks created and did not spend
	faults []string
	more   int
}

// Audit flushes the write-back cache and returns a new Audit of the store. Nothing may be committed until the audit
// has ended.
func (db *chainDB) Audit() *Audit {
	a := &Audit{queries: db.queries, p: db.params, want: map[byte]int{kindTip: 1}}
	if err := db.Settle(); err != nil {
		a.Fault("the indexes of the newest blocks cannot be written: %v", err)
	}
	a.checkGenesis()
	a.checkNamedValues()
	return a
}

// Faults returns the first hundred faults, and the number of further ones.
func (a *Audit) Faults() (list []string, more int) { return a.faults, a.more }

// Fault adds a fault to those that Faults returns.
func (a *Audit) Fault(format string, args ...any) {
	if len(a.faults) == maxFindings {
		a.more++
		return
	}
	a.faults = append(a.faults, fmt.Sprintf(format, args...))
}

// Len returns the number of blocks to check, without the genesis block.
func (a *Audit) Len() (n int, err error) {
	err = a.eachKey(kindEntry, func([]byte) error { n++; return nil })
	return max(n-1, 0), err
}

// Blocks yields all blocks except the genesis block, in order of height. Raw.Bytes is nil if a block has no body.
// Other methods may be called during the iteration.
func (a *Audit) Blocks() iter.Seq2[Raw, error] {
	return func(yield func(Raw, error) bool) {
		for from := keysEntryAt(1); ; {
			keys, err := a.heightIndexKeys(from)
			if err != nil {
				yield(Raw{}, err)
				return
			}
			for _, key := range keys {
				id := chain.Hash(key[1+8:])
				raw, err := a.BodyBytes(id)
				if errors.Is(err, node.ErrUnknown) {
					err = nil
				}
				if !yield(Raw{id, raw}, err) || err != nil {
					return
				}
			}
			if len(keys) == 0 {
				return
			}
			from = append(keys[len(keys)-1], 0)
		}
	}
}

// heightIndexKeys returns up to 1,024 keys of the index of blocks by height, starting at the given key.
func (a *Audit) heightIndexKeys(from []byte) (keys [][]byte, err error) {
	err = a.view(func(s snapshot) error {
		return enough(s.each(span{prefix: []byte{kindEntryAt}, from: from, keys: true}, func(key, _ []byte) error {
			if len(key) == len(keysEntryAt(0))+32 { // skip keys of any other length; Finish reports them as superfluous keys
				keys = append(keys, bytes.Clone(key))
			}
			if len(keys) == 1024 {
				return errEnough
			}
			return nil
		}))
	})
	return keys, err
}

func (a *Audit) checkGenesis() {
	b, err := chain.DecodeTrusted(a.p.GenesisID(), a.p.Genesis.Bytes())
	if err != nil {
		a.Fault("genesis: %v", err)
		return
	}
	s := a.p.GenesisState()
	a.expectValue(b.ID(), keyEntryAt(0, b.ID()), nil)
	a.expectValue(b.ID(), keyEntry(b.ID()), encodeEntry(node.Entry{Header: b.Header(), State: s, Status: node.Complete}))
	if raw, err := a.BodyBytes(b.ID()); err != nil || !bytes.Equal(raw, a.p.Genesis.Bytes()) {
		a.Fault("body of the genesis %v: %v", b.ID(), differs(err))
	}
	a.checkBodyKeys(b)
	if d, err := a.storedDiff(b); err != nil || !sameDiff(d, a.p.GenesisCoins()) {
		a.Fault("diff of the genesis %v: %s", b.ID(), differs(err))
	}
	a.checkBestChainKeys(b, s, a.p.GenesisCoins())
}

// checkNamedValues reads the values that were stored with Put, because a node needs them to start.
func (a *Audit) checkNamedValues() {
	err := a.view(func(s snapshot) error {
		return s.each(span{prefix: []byte{kindNamed}, keys: true}, func(key, _ []byte) error {
			if _, err := s.get(key); err != nil {
				a.Fault("saved record %q: %v", key[1:], errUnreadable)
			}
			return nil
		})
	})
	if err != nil {
		a.Fault("saved records: %v", err)
	}
}

// Hold checks everything that the store contains about a block. Call it for each block from Blocks. The parameter b
// is the decoded and checked block. If the block turned out to be invalid, pass the reason as broken; Hold then
// ignores b.
func (a *Audit) Hold(raw Raw, b chain.CheckedBlock, broken error) {
	e, err := a.Entry(raw.ID)
	if err != nil {
		a.Fault("entry %v: %v", raw.ID, err)
		return
	}
	parent, err := a.Entry(e.Header.Prev)
	if err != nil {
		a.Fault("entry %v at height %d: its parent: %v", raw.ID, e.State.Height, err)
		return
	}
	state, err := chain.ConnectHeader(a.p, parent.State, e.Header)
	if err != nil || state.ID != raw.ID || state != e.State {
		a.Fault("entry %v at height %d is not what its header and its parent say (%v)", raw.ID, e.State.Height, err)
	}
	a.want[kindEntry]++
	a.expectValue(raw.ID, keyEntryAt(e.State.Height, raw.ID), nil)
	switch {
	case e.Status == node.Condemned:
		return
	case raw.Bytes == nil:
		broken = errors.New("missing")
	case broken == nil && b.ID() != raw.ID:
		broken = fmt.Errorf("its header hashes to %v", b.ID())
	}
	if broken != nil {
		a.Fault("body of block %v at height %d: %v", raw.ID, e.State.Height, broken)
		return
	}
	a.checkBodyKeys(b)
	at, err := a.At(e.State.Height)
	if err != nil || at != raw.ID { // the block is on a side branch, or the index of heights lacks it, which Finish reports
		a.checkSideBlock(parent.State, b)
		return
	}
	if state, diff, ok := a.reconnectAndCheckDiff(parent.State, b); ok {
		a.checkBestChainKeys(b, state, diff)
	}
}

// checkSideBlock checks the diff of a block on a side branch. The block has a diff only if it was once on the best
// chain.
func (a *Audit) checkSideBlock(parent chain.State, b chain.CheckedBlock) {
	if _, err := a.valueOf(keyDiff(b.ID())); errors.Is(err, node.ErrUnknown) {
		return
	}
	a.reconnectAndCheckDiff(parent, b)
}

// checkBodyKeys checks the index keys that a block with a stored body must have on any branch.
func (a *Audit) checkBodyKeys(b chain.CheckedBlock) {
	a.want[kindBody]++
	for _, key := range bodyKeys(b) {
		a.expectValue(b.ID(), key, nil)
	}
}

// reconnectAndCheckDiff connects a block again and compares the resulting diff with the stored one. It takes the spent
// coins from the stored diff. For blocks on the best chain, the XOR of the hashes of all coins proves that these coins
// existed.
func (a *Audit) reconnectAndCheckDiff(parent chain.State, b chain.CheckedBlock) (s chain.State, d chain.Diff, ok bool) {
	stored, err := a.storedDiff(b)
	if err != nil {
		a.Fault("diff of block %v at height %d: %v", b.ID(), parent.Height+1, err)
		return s, d, false
	}
	found := chain.Coins{}
	for _, c := range stored.Spent {
		found[c.OutPoint] = c
	}
	s, d, err = chain.Connect(a.p, parent, b, found.Find(b.Needs()))
	switch {
	case err != nil:
		a.Fault("block %v at height %d: %v", b.ID(), parent.Height+1, err)
	case !sameDiff(stored, d):
		a.Fault("diff of block %v at height %d: is not what its body says", b.ID(), parent.Height+1)
	}
	return s, d, err == nil
}

func (a *Audit) storedDiff(b chain.CheckedBlock) (chain.Diff, error) {
	raw, err := a.valueOf(keyDiff(b.ID()))
	if err != nil {
		return chain.Diff{}, err
	}
	a.want[kindDiff]++
	return decodeDiff(b, raw)
}

// checkBestChainKeys checks the keys that a block must have only if it is on the best chain.
func (a *Audit) checkBestChainKeys(b chain.CheckedBlock, s chain.State, d chain.Diff) {
	id := b.ID()
	a.expectValue(b.ID(), keyHeight(s.Height), id[:])
	for key, item := range historyItems(b, s.Height) {
		a.expectValue(b.ID(), keyHistory(key.owner, key.at), encodeItem(item))
	}
	for _, c := range d.Spent {
		a.toggleCoinInSum(c)
		a.want[kindCoin]--
		a.want[kindOwned]--
		a.expectAbsent(b.ID(), keyCoin(c.OutPoint))
		a.expectAbsent(b.ID(), keyOwned(c.Owner, c.OutPoint))
	}
	for _, c := range d.Created {
		a.toggleCoinInSum(c)
		a.want[kindCoin]++
		a.want[kindOwned]++
	}
}

// toggleCoinInSum adds a coin to the XOR of hashes or, if the coin was already added, removes it.
func (a *Audit) toggleCoinInSum(c chain.Coin) {
	sum := sha256.Sum256(append(keyCoin(c.OutPoint), encodeCoin(c)...))
	for i := range sum {
		a.coins[i] ^= sum[i]
	}
}

// expectValue records a fault unless the key exists and has the given value. A nil value means an empty value.
func (a *Audit) expectValue(block chain.Hash, key, value []byte) {
	a.want[key[0]]++
	have, err := a.valueOf(key)
	if err != nil || !bytes.Equal(have, value) {
		a.Fault("%s of block %v: %s (%v)", kinds[key[0]], block, differs(err), printed(key))
	}
}

func (a *Audit) expectAbsent(block chain.Hash, key []byte) {
	if _, err := a.valueOf(key); !errors.Is(err, node.ErrUnknown) {
		a.Fault("%s of block %v: still there though it is spent (%v)", kinds[key[0]], block, printed(key))
	}
}

func differs(err error) string {
	if err == nil {
		return "is not what its body says"
	}
	if errors.Is(err, node.ErrUnknown) {
		return "missing"
	}
	return err.Error()
}

func printed(key []byte) string { return fmt.Sprintf("key %c %x", key[0], key[1:]) }

// kinds contains the names that fault messages use for the kinds of keys.
var kinds = map[byte]string{
	kindTip: "tip", kindEntry: "entry", kindEntryAt: "place in the tree", kindBody: "body", kindHeight: "height",
	kindDiff: "diff", kindCoin: "coin", kindOwned: "coin by address", kindHistory: "history of an address",
	kindTx: "index of transactions", kindSpend: "index of spends",
}

// Finish checks that the tip is the end of the best chain, and compares the number of stored keys with the expected
// number. Call it after Hold has checked all blocks. If there are already faults, Finish does not count keys, because
// wrong numbers could be a consequence of those faults.
func (a *Audit) Finish() error {
	a.checkTipIsLast()
	if len(a.faults) > 0 {
		return nil
	}
	have := map[byte]int{}
	for kind := range 256 {
		if err := a.eachKey(byte(kind), func([]byte) error { have[byte(kind)]++; return nil }); err != nil {
			return err
		}
	}
	delete(have, kindNamed)
	for kind, n := range have {
		if kinds[kind] == "" {
			a.Fault("%d keys of an unknown kind %q", n, kind)
		}
	}
	for kind, name := range kinds {
		if have[kind] != a.want[kind] {
			a.Fault("%s: %d are there, %d follow from the bodies", name, have[kind], a.want[kind])
		}
	}
	slices.Sort(a.faults)
	return a.checkCoinSum()
}

// checkTipIsLast checks that the tip is the last block of the best chain.
func (a *Audit) checkTipIsLast() {
	tip, err := a.Tip()
	if err != nil {
		a.Fault("tip: %v", err)
		return
	}
	at, err := a.At(tip.State.Height)
	if err != nil || at != tip.State.ID {
		a.Fault("tip: %v is not the block of the best chain at height %d", tip.State.ID, tip.State.Height)
	}
	if raw, err := a.valueOf(keyTip); err != nil || !bytes.Equal(raw, tip.State.ID[:]) {
		a.Fault("tip: %s", differs(err))
	}
	if _, err := a.At(tip.State.Height + 1); !errors.Is(err, node.ErrUnknown) {
		a.Fault("tip: the best chain goes on above %v", tip.State.ID)
	}
}

// checkCoinSum removes all stored coins from the XOR of hashes, which must then be zero. It also compares each coin
// with its entry in the index of coins by address.
func (a *Audit) checkCoinSum() error {
	err := a.view(func(s snapshot) error {
		return s.each(span{prefix: []byte{kindCoin}}, func(key, value []byte) error {
			c, err := decodeCoin(readOutPoint(key[1:]), value)
			if err != nil {
				a.Fault("%v", err)
				return nil
			}
			a.toggleCoinInSum(c)
			owned, err := s.get(keyOwned(c.Owner, c.OutPoint))
			if err != nil || !bytes.Equal(owned, appendCoin(nil, c)) {
				a.Fault("coin by address: that of %v is not the coin %v", printed(key), c)
			}
			return nil
		})
	})
	if err == nil && a.coins != [32]byte{} && len(a.faults) == 0 {
		a.Fault("coins: those that are there are not those that the blocks made and did not spend")
	}
	return err
}
