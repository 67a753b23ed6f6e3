package walletview

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/txstate"
	"cairn/internal/verdict"
	"cairn/rpc"
	"cairn/wallet"
)

// Entry is a payment or a reward in the wallet's history.
type Entry struct {
	rpc.Account // with the totals of all of the wallet's addresses
	State       txstate.State
	Verdict     verdict.Verdict
	Payment     *chain.Tx // nil for a reward
	SideBlocks  int       // number of blocks outside the best chain that contain the payment
}

// maxPage is the maximum number of confirmed transactions in a result of getaddresshistory.
const maxPage = 1000

// History returns the wallet's newest entries, newest first; all of them if limit is 0. It adds payments to the journal
// if a reorganisation could still undo them, because the node forgets such payments.
func (l *Ledger) History(limit int) ([]*Entry, error) {
	if err := l.journalDisconnectedTxs(); err != nil {
		return nil, err
	}
	entries, err := l.mempoolAndChainEntries(limit)
	if err != nil {
		return nil, err
	}
	recorded := map[chain.Hash]bool{}
	for _, r := range l.journal.Newest(limit) {
		e := l.entryFromRecord(r)
		recorded[e.Tx] = true
		if entries[e.Tx] == nil && e.Spent+e.Received > 0 {
			entries[e.Tx] = e
		}
	}
	list, err := l.completeEntries(slices.SortedFunc(maps.Values(entries), newestFirst), cmp.Or(limit, len(entries)))
	if err != nil {
		return nil, err
	}
	if err := l.addConfirmedVerdicts(list); err != nil {
		return nil, err
	}
	var fresh []wallet.Record
	for _, e := range slices.Backward(list) {
		if e.Payment != nil && !recorded[e.Tx] && e.Confirmations < buriedDepth {
			fresh = append(fresh, wallet.Record{Tx: e.Payment, Time: e.Time})
		}
	}
	return list, l.view.Wallet.Record(fresh...)
}

// newestFirst compares two entries for sorting. If their times are equal, their positions in the chain decide, and
// unconfirmed payments come first.
func newestFirst(a, b *Entry) int {
	place := func(e *Entry) rpc.Place {
		if e.Height == nil {
			return rpc.Place{Height: math.MaxUint64}
		}
		return placeOf(e.Account)
	}
	return cmp.Or(cmp.Compare(b.Time, a.Time), comparePlaces(place(b), place(a)), b.Tx.Compare(a.Tx))
}

// mempoolAndChainEntries returns the wallet's transactions in the mempool, and at least the newest limit ones on the
// best chain.
func (l *Ledger) mempoolAndChainEntries(limit int) (map[chain.Hash]*Entry, error) {
	v, size := l.view, min(cmp.Or(limit, maxPage), maxPage)
	addresses := v.recentlyActiveAddresses(limit)
	pages, calls := make([][]rpc.Account, len(addresses)), make([]rpc.BatchCall, len(addresses))
	for i, a := range addresses {
		calls[i] = rpc.BatchCall{Method: "getaddresshistory", Params: []any{a, size}, Out: &pages[i]}
	}
	if err := callAll(l.ctx, v.Node, calls); err != nil {
		return nil, err
	}
	entries := map[chain.Hash]*Entry{}
	for i, page := range pages {
		for read := size; addPage(entries, page) == size && (limit == 0 || read < limit); read += size {
			last := placeOf(page[len(page)-1])
			var err error
			page, err = cmdutil.Call[[]rpc.Account](l.ctx, v.Node, "getaddresshistory", addresses[i], size, last.Height, last.Position)
			if err != nil {
				return nil, err
			}
		}
	}
	return entries, nil
}

// recentlyActiveAddresses returns the addresses that the transactions in the mempool and the newest n confirmed ones
// can involve; all used addresses if n is 0.
func (v *View) recentlyActiveAddresses(n int) (list []string) {
	used := slices.DeleteFunc(v.allAddresses(), func(a *address) bool { return !a.used() })
	slices.SortFunc(used, func(a, b *address) int { return comparePlaces(b.newest, a.newest) })
	places := 0
	for i, a := range used {
		if i == 0 || a.newest != used[i-1].newest {
			places++
		}
		if a.pooled || n == 0 || places <= n {
			list = append(list, v.Params.FormatAddress(a.key))
		}
	}
	return list
}

// addPage adds a page of one address's history to the entries, and returns the number of its confirmed transactions.
func addPage(entries map[chain.Hash]*Entry, page []rpc.Account) (confirmed int) {
	for _, item := range page {
		e := entries[item.Tx]
		if e == nil {
			e = &Entry{Account: rpc.Account{Tx: item.Tx, Time: item.Time}, State: txstate.State{Name: txstate.Waiting}}
			entries[item.Tx] = e
		}
		item.Received, item.Spent = item.Received+e.Received, item.Spent+e.Spent
		e.Received, e.Spent = item.Received, item.Spent
		if item.Height != nil {
			e.Account, e.State.Name = item, txstate.Confirmed
			confirmed++
		}
	}
	return confirmed
}

// entryFromRecord returns an entry without a state. Its amounts are 0 if the record does not concern the wallet.
func (l *Ledger) entryFromRecord(r wallet.Record) *Entry {
	e := &Entry{Account: rpc.Account{Tx: r.ID(), Time: r.Time}, Payment: r.Tx}
	tx := r.Tx
	if tx == nil {
		tx = &chain.Tx{Outputs: r.Reward.Outputs}
	}
	for _, in := range tx.Inputs {
		if l.Owns(in.Owner) {
			e.Spent += rpc.Amount(in.Value)
		}
	}
	for _, o := range tx.Outputs {
		if l.Owns(o.To) {
			e.Received += rpc.Amount(o.Value)
		}
	}
	return e
}

// completeEntries returns the first limit entries of a sorted list, with all their fields set. It omits entries from
// the journal that turn out to be confirmed: their blocks are older than those of the other entries.
func (l *Ledger) completeEntries(sorted []*Entry, limit int) (list []*Entry, err error) {
	var ids []chain.Hash
	for _, e := range sorted[:min(limit, len(sorted))] {
		if !e.isConfirmedReward() {
			ids = append(ids, e.Tx)
		}
	}
	if err := l.fetchTxsOnce(ids...); err != nil {
		return nil, err
	}
	for _, e := range sorted {
		if len(list) == limit {
			break
		}
		fromJournal := e.State.Name == ""
		if err := l.fillDetails(e); err != nil {
			return nil, err
		}
		if !fromJournal || e.State.Name != txstate.Confirmed {
			list = append(list, e)
		}
	}
	return list, nil
}

func (e *Entry) isConfirmedReward() bool { return e.Position != nil && *e.Position == 0 }

// IsReward reports whether the entry is a block reward.
func (e *Entry) IsReward() bool {
	return e.isConfirmedReward() || e.Payment == nil && e.State.Name == txstate.Undone
}

func (l *Ledger) fillDetails(e *Entry) (err error) {
	if e.isConfirmedReward() {
		return nil
	}
	if e.Payment, err = l.Tx(e.Tx); err != nil {
		return err
	}
	if told := l.fetched[e.Tx]; told != nil {
		e.SideBlocks = len(told.Blocks)
	}
	switch e.State.Name {
	case txstate.Confirmed:
		e.SideBlocks = max(0, e.SideBlocks-1)
	case txstate.Waiting:
		e.State = txstate.Place{Pooled: true, Abandoned: e.SideBlocks > 0 && l.Confirmations(e.Tx) < 1}.State()
	default:
		e.State, e.Verdict, err = l.StateOf(e.Tx)
		if e.State.RivalConfirmed {
			e.Confirmations = -1
		}
	}
	return err
}

// journalDisconnectedTxs adds the wallet's rewards and payments in disconnected blocks to the journal. It reads each
// block once.
func (l *Ledger) journalDisconnectedTxs() error {
	v := l.view
	reorgs, err := cmdutil.Call[[]rpc.ReorgRecord](l.ctx, v.Node, "getreorgs")
	if err != nil {
		return err
	}
	examined, read := map[chain.Hash]bool{}, false
	for _, id := range v.examined {
		examined[id] = true
	}
	v.examined = nil
	var fresh []wallet.Record
	for _, r := range slices.Backward(reorgs) {
		v.examined = append(v.examined, r.Undone...)
		for _, id := range slices.Backward(r.Undone) {
			if examined[id] {
				continue
			}
			b, err := cmdutil.Call[*chain.Block](l.ctx, v.Node, "getblock", id, 0)
			if err != nil {
				return err
			}
			examined[id], read, fresh = true, true, append(fresh, l.unrecordedTxs(b)...)
		}
	}
	if err := v.Wallet.Record(fresh...); err != nil || !read {
		return err
	}
	v.saveCache()
	l.journal, err = v.Wallet.Journal()
	return err
}

// unrecordedTxs returns records for the transactions in a block that concern the wallet, and are not in its journal.
func (l *Ledger) unrecordedTxs(b *chain.Block) []wallet.Record {
	list := []wallet.Record{{Reward: b.Coinbase, Time: int64(b.Header.Time)}}
	for _, tx := range b.Txs {
		list = append(list, wallet.Record{Tx: tx, Time: int64(b.Header.Time)})
	}
	return slices.DeleteFunc(list, func(r wallet.Record) bool {
		e := l.entryFromRecord(r)
		if e.Spent+e.Received == 0 {
			return true
		}
		_, known := l.journal.Find(e.Tx)
		return known
	})
}
