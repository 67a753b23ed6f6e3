package rpc

import (
	"cmp"
	"math/bits"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

func poolMethods() []method {
	return []method{
		define("getrawmempool", "Returns the ids of the transactions in the mempool, highest fee rate first, or the details of all of them.",
			getRawMempool,
			param{name: "verbose", kind: boolean, optional: true, doc: "true returns the same details as getmempoolentry; default false"},
			param{
				name: "mempool_sequence", kind: boolean, optional: true,
				doc: "true returns an object with the ids and the number of changes to the mempool since the start; default false",
			}),
		define("getmempoolentry", "Returns a transaction in the mempool.", getMempoolEntry,
			param{name: "txid", kind: id, doc: "id of the transaction"}),
		define("getmempoolancestors", "Returns the ancestors of a transaction in the mempool: "+
			"waiting transactions whose outputs it spends, directly or indirectly.", getKin(parents),
			param{name: "txid", kind: id, doc: "id of the transaction"},
			param{name: "verbose", kind: boolean, optional: true, doc: "true returns the same details as getmempoolentry; default false"}),
		define("getmempooldescendants",
			"Returns the descendants of a transaction in the mempool: those that spend its outputs, directly or indirectly.", getKin(children),
			param{name: "txid", kind: id, doc: "id of the transaction"},
			param{name: "verbose", kind: boolean, optional: true, doc: "true returns the same details as getmempoolentry; default false"}),
		define("gettxspendingprevout", "Returns the transactions in the mempool that spend given outputs.", getTxSpendingPrevout,
			param{name: "outputs", kind: places, doc: `list of {"txid": …, "vout": …}, at least one`}),
		define("getmempoolinfo", "Returns the state of the mempool.", getMempoolInfo),
		define("getheldtransactions", "Returns the transactions that this node will add to its mempool when it can, parents first. "+
			"Their coins are unspent, but they have too many waiting ancestors, spend an immature reward, or found the mempool full.",
			getHeldTransactions),
	}
}

// HeldTx is an element of the result of getheldtransactions.
type HeldTx struct {
	ID  chain.Hash `json:"txid"` // id of the transaction
	Hex Hex        `json:"hex"`  // the encoded transaction
}

func getHeldTransactions(c *call) ([]HeldTx, error) {
	held := []HeldTx{}
	txs, err := c.Node.HeldTxs()
	for _, tx := range txs {
		held = append(held, HeldTx{ID: tx.ID(), Hex: tx.Tx().Append(nil)})
	}
	return held, err
}

// PoolEntry is the result of getmempoolentry. Sizes are in bytes. The numbers and sizes of ancestors and descendants
// cover only transactions in the mempool, and include this transaction itself.
type PoolEntry struct {
	VSize  int    `json:"vsize"`  // size in bytes
	Size   int    `json:"size"`   // the same as vsize; the fields size and fee exist for older Bitcoin clients
	Weight int    `json:"weight"` // four times the size
	Fee    Amount `json:"fee"`    // fee of the transaction
	Time   int64  `json:"time"`   // when the transaction entered the mempool, seconds since 1970
	// height of the best chain when the transaction entered the mempool, estimated from block timestamps
	Height          uint64       `json:"height"`
	DescendantCount int          `json:"descendantcount"`    // number of its descendants in the mempool, including itself
	DescendantSize  int          `json:"descendantsize"`     // their total size
	AncestorCount   int          `json:"ancestorcount"`      // number of its ancestors in the mempool, including itself
	AncestorSize    int          `json:"ancestorsize"`       // their total size
	WTxID           chain.Hash   `json:"wtxid"`              // the same as the transaction id
	Fees            PoolFees     `json:"fees"`               // its fee, alone and with its relatives
	Depends         []chain.Hash `json:"depends"`            // ids of its parents in the mempool
	SpentBy         []chain.Hash `json:"spentby"`            // ids of its children in the mempool
	Replaceable     bool         `json:"bip125-replaceable"` // always true: any transaction can be replaced by one with a higher fee
	Unbroadcast     bool         `json:"unbroadcast"`        // always false: gossip does not report whether peers have received a transaction
	// whether the transaction was submitted to this node, or returned by a long reorganisation; if so, the node announces
	// it repeatedly until it is in a block
	Own bool `json:"own"`
}

// PoolFees contains the fees in a PoolEntry, in CRN.
type PoolFees struct {
	Base       Amount `json:"base"`       // fee of the transaction
	Modified   Amount `json:"modified"`   // the same as base: there are no priorities
	Ancestor   Amount `json:"ancestor"`   // base plus the fees of its ancestors in the mempool
	Descendant Amount `json:"descendant"` // base plus the fees of its descendants in the mempool
}

func poolEntry(w mempool.Entry, height uint64) *PoolEntry {
	fee := Amount(w.Tx.Fee())
	return &PoolEntry{
		Height: height,
		VSize:  w.Tx.Size(), Size: w.Tx.Size(), Weight: perByte * w.Tx.Size(), Fee: fee, Time: w.Time.Seconds(), WTxID: w.Tx.ID(),
		DescendantCount: w.Descendants.Count, DescendantSize: w.Descendants.Bytes,
		AncestorCount: w.Ancestors.Count, AncestorSize: w.Ancestors.Bytes,
		Fees:    PoolFees{Base: fee, Modified: fee, Ancestor: Amount(w.Ancestors.Fee), Descendant: Amount(w.Descendants.Fee)},
		Depends: list(w.Parents), SpentBy: list(w.Children),
		Replaceable: true, Own: w.Own,
	}
}

// list returns s, or an empty slice if s is nil, so that its JSON is [] and not null.
func list[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// PoolIDs is the result of getrawmempool if the argument mempool_sequence is true.
type PoolIDs struct {
	IDs      []chain.Hash `json:"txids"`            // transaction ids, those with the highest fee rate first
	Sequence uint64       `json:"mempool_sequence"` // number of changes to the mempool since the start
}

func getRawMempool(c *call) (any, error) {
	verbose := argOr(c, 0, false)
	if !argOr(c, 1, false) {
		return c.formatMempoolEntries(c.Node.PoolTxs(), verbose)
	}
	if verbose {
		return nil, Errorf(InvalidParameter, "Verbose results cannot contain mempool sequence values.")
	}
	// read the sequence number before the transactions: the client may then see some changes twice, but misses none
	sequence := c.Node.PoolInfo().Sequence
	return &PoolIDs{IDs: poolIDs(c.Node.PoolTxs()), Sequence: sequence}, nil
}

// formatMempoolEntries returns the details of the given transactions, by id. If verbose is false, it returns only the
// ids, sorted by descending fee rate.
func (c *call) formatMempoolEntries(waiting []mempool.Entry, verbose bool) (any, error) {
	if !verbose {
		return poolIDs(waiting), nil
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	heights := newHeightFinder(v)
	all := make(map[string]*PoolEntry, len(waiting))
	for _, w := range waiting {
		height, err := heights.heightAt(w.Time.Seconds())
		if err != nil {
			return nil, err
		}
		all[w.Tx.ID().String()] = poolEntry(w, height)
	}
	return all, nil
}

func poolIDs(waiting []mempool.Entry) []chain.Hash {
	slices.SortFunc(waiting, byFeeRate)
	ids := make([]chain.Hash, len(waiting))
	for i, w := range waiting {
		ids[i] = w.Tx.ID()
	}
	return ids
}

func parents(w mempool.Entry) []chain.Hash  { return w.Parents }
func children(w mempool.Entry) []chain.Hash { return w.Children }

// getKin returns the handler of getmempoolancestors or getmempooldescendants. The function next returns the parents
// or the children of a transaction. Transactions that leave the mempool during the search are omitted.
func getKin(next func(mempool.Entry) []chain.Hash) func(*call) (any, error) {
	return func(c *call) (any, error) {
		first, ok := c.Node.PoolTx(arg[chain.Hash](c, 0))
		if !ok {
			return nil, Errorf(NotFound, "Transaction not in mempool")
		}
		var found []mempool.Entry
		seen := map[chain.Hash]bool{first.Tx.ID(): true}
		for queue := next(first); len(queue) > 0; queue = queue[1:] {
			w, ok := c.Node.PoolTx(queue[0])
			if !ok || seen[queue[0]] {
				continue
			}
			seen[queue[0]] = true
			found = append(found, w)
			queue = append(queue, next(w)...)
		}
		return c.formatMempoolEntries(found, argOr(c, 1, false))
	}
}

// byFeeRate compares transactions, to sort them by descending fee rate. It compares 128-bit products, because integer
// rates in grains per byte would be too imprecise.
func byFeeRate(a, b mempool.Entry) int {
	high, low := bits.Mul64(uint64(a.Tx.Fee()), uint64(b.Tx.Size()))
	otherHigh, otherLow := bits.Mul64(uint64(b.Tx.Fee()), uint64(a.Tx.Size()))
	return cmp.Or(
		cmp.Compare(otherHigh, high),
		cmp.Compare(otherLow, low),
		a.Tx.ID().Compare(b.Tx.ID()),
	)
}

func getMempoolEntry(c *call) (*PoolEntry, error) {
	w, ok := c.Node.PoolTx(arg[chain.Hash](c, 0))
	if !ok {
		return nil, Errorf(NotFound, "Transaction not in mempool")
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	height, err := newHeightFinder(v).heightAt(w.Time.Seconds())
	return poolEntry(w, height), err
}

func getMempoolInfo(c *call) (PoolInfo, error) {
	info := c.Node.PoolInfo()
	info.FullRBF = true
	return info, nil
}

// Spent is an element of the result of gettxspendingprevout.
type Spent struct {
	Tx    chain.Hash  `json:"txid"`                   // id of the transaction
	Index uint32      `json:"vout"`                   // index of the output in its transaction
	By    *chain.Hash `json:"spendingtxid,omitempty"` // transaction in the mempool that spends the output; absent if there is none
}

func getTxSpendingPrevout(c *call) ([]Spent, error) {
	asked := arg[[]chain.OutPoint](c, 0)
	if len(asked) == 0 {
		return nil, Errorf(InvalidParameter, "Invalid parameter, outputs are missing")
	}
	list := make([]Spent, len(asked))
	for i, o := range asked {
		list[i] = Spent{Tx: o.Tx, Index: o.Index}
		if by, spent := c.Node.PoolSpender(o); spent {
			list[i].By = &by
		}
	}
	return list, nil
}

// heightFinder determines which height the best chain had at a given time. It uses the timestamps of the blocks,
// which never decrease.
type heightFinder struct {
	view  *view
	times map[uint64]uint32 // timestamps of the blocks read so far, by height
}

func newHeightFinder(v *view) *heightFinder {
	return &heightFinder{v, map[uint64]uint32{}}
}

// heightAt returns the height of the last block whose timestamp is not after the given time, in seconds since
// 1970. Because most calls are about recent blocks, it searches backwards from the tip in exponentially growing
// steps.
func (f *heightFinder) heightAt(seconds int64) (uint64, error) {
	above := f.view.tip.State.Height + 1 // lowest height whose block is known to have a timestamp after the given time
	for step := uint64(1); above > 0; step *= 2 {
		low := above - min(step, above)
		younger, err := f.isAfterTime(low, seconds)
		if err != nil {
			return 0, err
		}
		if !younger {
			return f.searchBetween(low, above, seconds)
		}
		above = low
	}
	return 0, nil
}

// searchBetween returns the height of the last block whose timestamp is not after the given time. It
// uses a binary search between two heights: the timestamp at low must not be after the given time, and the timestamp
// at high must be after it.
func (f *heightFinder) searchBetween(low, high uint64, seconds int64) (uint64, error) {
	for high-low > 1 {
		middle := low + (high-low)/2
		younger, err := f.isAfterTime(middle, seconds)
		if err != nil {
			return 0, err
		}
		if younger {
			high = middle
		} else {
			low = middle
		}
	}
	return low, nil
}

// isAfterTime reports whether the block at a height has a timestamp after the given time.
func (f *heightFinder) isAfterTime(height uint64, seconds int64) (bool, error) {
	time, known := f.times[height]
	if !known {
		e, err := f.view.blockAt(height)
		if err != nil {
			return false, err
		}
		time = e.State.Time
		f.times[height] = time
	}
	return int64(time) > seconds, nil
}
