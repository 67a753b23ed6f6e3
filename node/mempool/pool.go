package mempool

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"

	"cairn/chain"
)

// Height is the height assigned to outputs of unconfirmed transactions, like Bitcoin Core's MEMPOOL_HEIGHT.
const Height uint64 = 1<<31 - 1

// RepublishAfter is the time in milliseconds after which a node rebroadcasts a message for the first time. Package
// p2p uses it to determine for how long gossip drops repeated messages as duplicates.
const RepublishAfter = 210 * second

// MaxReplaced is the maximum number of transactions that one transaction can replace, including descendants (BIP125,
// rule 5).
const MaxReplaced = 100

// Defaults of the limits on transactions that depend on each other. Wallets observe them when they spend unconfirmed
// coins.
const (
	DefaultMaxAncestors   = 25
	DefaultMaxDescendants = 25
	DefaultMaxFamily      = 101_000
)

// Config contains the limits of a pool. Fields that are zero have default values.
type Config struct {
	MaxBytes       int     // maximum total size of all transactions in bytes; default 20,000,000
	MaxTxSize      int     // maximum size of a transaction in bytes; default 100,000; see also ForNetwork
	MinFeeRate     FeeRate // minimum fee rate of a transaction; default 1000 grains per 1000 bytes
	MaxAncestors   int     // maximum number of unconfirmed ancestors, including the transaction itself; default 25
	MaxDescendants int     // maximum number of descendants, including the transaction itself; default 25
	// maximum total size in bytes of a transaction and its ancestors, and of a transaction and its descendants; default
	// 101,000
	MaxFamily int
	// time in milliseconds after which the temporary minimum fee rate is halved; default 20 min, the time for 72 blocks,
	// as in Bitcoin Core
	Halving chain.Time
	Expiry  chain.Time // time in milliseconds after which other nodes' transactions expire; default two weeks
	// time in milliseconds until one of the node's own transactions is rebroadcast; doubles each time; default
	// RepublishAfter
	Republish    chain.Time
	RepublishMax chain.Time // maximum time in milliseconds between two broadcasts of a transaction; default 10 min
	Journal      int        // number of changes remembered for Since; default 10,000
	// maximum total size in bytes of the confirmed transactions remembered for Fate, and of the other removed ones;
	// default 10,000,000 each
	Memory int
}

const (
	second chain.Time = 1000
	week              = 7 * 24 * 3600 * second
)

func (c Config) withDefaults() Config {
	return Config{
		MaxBytes:       cmp.Or(c.MaxBytes, 20_000_000),
		MaxTxSize:      cmp.Or(c.MaxTxSize, DefaultMaxTxSize),
		MinFeeRate:     cmp.Or(c.MinFeeRate, 1000),
		MaxAncestors:   cmp.Or(c.MaxAncestors, DefaultMaxAncestors),
		MaxDescendants: cmp.Or(c.MaxDescendants, DefaultMaxDescendants),
		MaxFamily:      cmp.Or(c.MaxFamily, DefaultMaxFamily),
		Halving:        cmp.Or(c.Halving, 1200*second),
		Expiry:         cmp.Or(c.Expiry, 2*week),
		Republish:      cmp.Or(c.Republish, RepublishAfter),
		RepublishMax:   cmp.Or(c.RepublishMax, 600*second),
		Journal:        cmp.Or(c.Journal, 10_000),
		Memory:         cmp.Or(c.Memory, 10_000_000),
	}
}

// Check returns an error if a field is invalid. New panics if Check returns an error.
func (c Config) Check() error {
	c = c.withDefaults()
	lowest := min(c.MaxBytes, c.MaxTxSize, c.MaxAncestors, c.MaxDescendants, c.MaxFamily, c.Journal, c.Memory,
		int(c.Halving), int(c.Expiry), int(c.Republish), int(c.RepublishMax))
	if lowest < 0 {
		return fmt.Errorf("mempool: %d is negative: leave a field 0 for its default", lowest)
	}
	if c.MaxBytes < c.MaxTxSize {
		return fmt.Errorf("mempool: MaxBytes %d is less than MaxTxSize %d", c.MaxBytes, c.MaxTxSize)
	}
	return nil
}

// Pool holds unconfirmed transactions. No two of them spend the same coin.
type Pool struct {
	cfg     Config
	now     chain.Time            // latest time that was passed to the pool
	entries map[chain.Hash]*entry // transactions in the pool, by id; nil until the first one, to save memory in simulations
	// inputs of the transactions in the pool, keyed by the coin that they spend; use the method spender to read it
	spends  map[chain.OutPoint]spend
	removed int          // number of removed entries that are still in the queues, spends and byAddress
	bytes   int          // total size of all entries in bytes
	fees    chain.Amount // total fees of all entries
	visits  uint64       // number of graph traversals so far
	minFee  rollingMinFee

	byAddress map[chain.Address][]*entry // index for ByAddress; nil until that is first called

	evictionQueue  queue      // entries in the order in which they would be evicted
	expiryQueue    queue      // entries in the order in which they expire
	oldest         chain.Time // no entry that can expire was added before this time
	republishQueue queue      // the node's own transactions, in the order in which they will be rebroadcast

	disconnected   disconnectedTxs // transactions that the current reorg has set aside; empty at other times
	journal        journal         // latest additions and removals
	confirmedFates fateCache       // fates of confirmed transactions
	removedFates   fateCache       // fates of all other transactions that left the pool
	removedOwn     []Fate          // result of the next call to TakeRemoved
}

// New returns an empty pool. It panics if cfg.Check returns an error.
func New(cfg Config) *Pool {
	if err := cfg.Check(); err != nil {
		panic(err)
	}
	cfg = cfg.withDefaults()
	return &Pool{
		cfg:            cfg,
		evictionQueue:  queue{which: byEviction, before: evictedBefore},
		expiryQueue:    queue{which: byExpiry, before: expiresBefore},
		republishQueue: queue{which: byRepublish, before: republishedBefore},
		oldest:         math.MaxInt64,
		journal:        journal{most: cfg.Journal},
		confirmedFates: fateCache{most: cfg.Memory},
		removedFates:   fateCache{most: cfg.Memory},
	}
}

// Config returns the pool's configuration, with default values filled in.
func (p *Pool) Config() Config { return p.cfg }

// Len returns the number of transactions.
func (p *Pool) Len() int { return len(p.entries) }

// Bytes returns the total size of all transactions in bytes.
func (p *Pool) Bytes() int { return p.bytes }

// Fees returns the sum of all fees, in grains.
func (p *Pool) Fees() chain.Amount { return p.fees }

// Has reports whether a transaction is in the pool.
func (p *Pool) Has(id chain.Hash) bool { return p.entries[id] != nil }

// AllIDs returns the ids of all transactions in the pool, in no particular order.
func (p *Pool) AllIDs() iter.Seq[chain.Hash] { return maps.Keys(p.entries) }

// LatestConfirmed returns the ids of up to n transactions that left the pool because a block confirmed them, latest
// first.
func (p *Pool) LatestConfirmed(n int) iter.Seq[chain.Hash] {
	return func(yield func(chain.Hash) bool) {
		m := &p.confirmedFates
		for at := m.next; at > m.first && n > 0; at-- {
			if f := m.slot(at - 1); !f.isEmpty() {
				n--
				if !yield(f.Tx.ID()) {
					return
				}
			}
		}
	}
}

// RecallTx returns a transaction that is in the pool or left it recently. Competing blocks mostly contain the same
// transactions, so a node finds most transactions of a competing block here, even if its own block has removed them
// from the pool.
func (p *Pool) RecallTx(id chain.Hash) (chain.CheckedTx, bool) {
	if tx, waits := p.Tx(id); waits {
		return tx, true
	}
	f, known := p.Fate(id)
	return f.Tx, known
}

// EachRecalledID visits the ids of all transactions that RecallTx finds, in no particular order.
func (p *Pool) EachRecalledID(visit func(chain.Hash)) {
	for id := range p.entries {
		visit(id)
	}
	for _, fates := range []*fateCache{&p.removedFates, &p.confirmedFates} {
		for at := fates.first; at < fates.next; at++ {
			if f := fates.slot(at); !f.isEmpty() {
				visit(f.Tx.ID())
			}
		}
	}
}

// RecallsAll reports whether RecallTx would find all of the given transactions.
func (p *Pool) RecallsAll(ids []chain.Hash) bool {
	for _, id := range ids {
		if _, known := p.RecallTx(id); !known {
			return false
		}
	}
	return true
}

// Entry describes a transaction in the pool.
type Entry struct {
	Tx          chain.CheckedTx
	Time        chain.Time   // when the transaction was added
	Own         bool         // whether the transaction is this node's own; the node then rebroadcasts it until it is confirmed
	Parents     []chain.Hash // transactions in the pool whose outputs this one spends
	Children    []chain.Hash // transactions in the pool that spend outputs of this one
	Ancestors   Package      // totals for this transaction and all its ancestors in the pool
	Descendants Package      // totals for this transaction and all its descendants in the pool
}

// Get returns a transaction in the pool, along with details such as its parents and children.
func (p *Pool) Get(id chain.Hash) (Entry, bool) {
	e, ok := p.entries[id]
	if !ok {
		return Entry{}, false
	}
	return e.toPublicEntry(), true
}

// Tx returns a transaction in the pool without further details. It is faster than Get.
func (p *Pool) Tx(id chain.Hash) (chain.CheckedTx, bool) {
	e, ok := p.entries[id]
	if !ok {
		return chain.CheckedTx{}, false
	}
	return e.tx, true
}

func (e *entry) toPublicEntry() Entry {
	return Entry{
		Tx: e.tx, Time: e.added, Own: e.own,
		Parents: ids(e.parents), Children: ids(e.children),
		Ancestors: e.ancestors, Descendants: e.descendants,
	}
}

func ids(list []*entry) (hs []chain.Hash) {
	for _, e := range list {
		hs = append(hs, e.tx.ID())
	}
	return hs
}

func txs(list []*entry) (out []chain.CheckedTx) {
	for _, e := range list {
		out = append(out, e.tx)
	}
	return out
}

// All returns all transactions, parents before children.
func (p *Pool) All() []Entry { return toPublicEntries(p.sortedEntries()) }

func toPublicEntries(list []*entry) []Entry {
	out := make([]Entry, len(list))
	for i, e := range list {
		out[i] = e.toPublicEntry()
	}
	return out
}

func (p *Pool) sortedEntries() []*entry {
	list := slices.AppendSeq(make([]*entry, 0, len(p.entries)), maps.Values(p.entries))
	slices.SortFunc(list, parentsFirst)
	return list
}

// Coin returns an output of a transaction in the pool as a coin, whose height is the constant Height. Another
// transaction may already spend it; use Spender to find out.
func (p *Pool) Coin(op chain.OutPoint) (chain.Coin, bool) {
	e, ok := p.entries[op.Tx]
	if !ok || uint64(op.Index) >= uint64(len(e.tx.Tx().Outputs)) {
		return chain.Coin{}, false
	}
	return e.tx.Tx().Out(op.Tx, int(op.Index), Height), true
}

// Spender returns the id of the transaction in the pool that spends a coin.
func (p *Pool) Spender(op chain.OutPoint) (chain.Hash, bool) {
	s := p.spender(op)
	if s.by == nil {
		return chain.Hash{}, false
	}
	return s.by.tx.ID(), true
}

// Remove removes a transaction and its descendants, and returns the removed transactions, parents first.
func (p *Pool) Remove(id chain.Hash, why Reason) []chain.CheckedTx {
	e, ok := p.entries[id]
	if !ok {
		return nil
	}
	return p.removeWithFate(p.withDescendants(e), Fate{Reason: why})
}

// removeWithFate removes the listed entries from the pool, and records f as their fate. The list must be sorted so that
// parents come first, and include all descendants.
func (p *Pool) removeWithFate(list []*entry, f Fate) []chain.CheckedTx {
	for _, e := range slices.Backward(list) {
		p.removeAndUnlink(e)
	}
	for _, e := range list {
		p.recordRemovalReason(e.tx, e.own, f)
	}
	return txs(list)
}

// Expire removes the transactions that were added more than Config.Expiry ago, along with their descendants, and
// returns them. The node's own transactions and their ancestors do not expire.
func (p *Pool) Expire(now chain.Time) (out []chain.CheckedTx) {
	p.advanceTime(now)
	for p.oldest < now-p.cfg.Expiry {
		p.oldest = math.MaxInt64
		e := p.expiryQueue.top()
		if e == nil || e.hasOwnTxInPackage() {
			break
		}
		p.oldest = e.added
		if e.added < now-p.cfg.Expiry {
			out = append(out, p.removeWithFate(p.withDescendants(e), Fate{Reason: Expired})...)
		}
	}
	return out
}

// Due returns those of the node's own transactions that must be rebroadcast now, parents first. It also schedules
// their next rebroadcast.
func (p *Pool) Due(now chain.Time) []chain.CheckedTx {
	p.advanceTime(now)
	var due []*entry
	for e := p.republishQueue.top(); e != nil && e.due <= now; e = p.republishQueue.top() {
		e.wait = min(2*e.wait, p.cfg.RepublishMax)
		e.due = now + e.wait
		p.republishQueue.fix(e)
		due = append(due, e)
	}
	slices.SortFunc(due, parentsFirst)
	return txs(due)
}

// NextDue returns when Due or Expire will next return a transaction, if the pool does not change until then. If this
// will never happen, the result is far in the future.
func (p *Pool) NextDue() chain.Time {
	next := chain.Time(math.MaxInt64)
	if e := p.republishQueue.top(); e != nil {
		next = e.due
	}
	if p.oldest < math.MaxInt64 {
		next = min(next, p.oldest+p.cfg.Expiry+1)
	}
	return next
}

// markOwn marks a transaction in the pool as the node's own.
func (p *Pool) markOwn(e *entry) {
	if e.own {
		return
	}
	e.own = true
	for _, a := range p.reachableEntries([]*entry{e}, parentsOf) {
		p.adjustOwnTxCount(a, 1)
	}
	p.scheduleRepublish(e)
	p.republishQueue.add(e)
}

func (p *Pool) scheduleRepublish(e *entry) {
	e.wait = p.cfg.Republish
	e.due = p.now + e.wait
}

func (p *Pool) advanceTime(now chain.Time) {
	p.now = max(p.now, now)
	p.purgeRemoved()
	p.minFee = p.decayedMinFee(p.now)
}
