package walletview

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge/txstate"
	"cairn/converge/verdict"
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

	journalSum uint64 // the payment's checksum in the journal, if its record was decoded
	undone     bool   // whether it is a reward from the journal
}

// History is a list of entries, newest first.
type History struct {
	Entries []*Entry
	Omitted string // "", OmittedRewards or OmittedPayments
	Open    int    // number of omitted payments that are neither confirmed nor ruled out
	// whether the limit has cut a run of undone rewards, so that the oldest listed rewards are only a part of it
	CutsUndoneRun bool
}

// Newest returns the history cut to its newest n entries. n must be the limit with which it was made.
func (h History) Newest(n int) History {
	n = min(n, len(h.Entries))
	for _, e := range h.Entries[n:] { // only payments are listed beyond the limit
		h.Omitted = OmittedPayments
		if e.State.Name != txstate.Confirmed && !e.Verdict.Dead {
			h.Open++
		}
	}
	h.Entries = h.Entries[:n]
	return h
}

// A Scope says which entries a History lists.
type Scope int

// The scopes of a History.
const (
	WithRewards Scope = iota
	OnlyPayments
)

// What a History leaves out.
const (
	OmittedRewards  = "rewards"  // only rewards
	OmittedPayments = "payments" // older payments, and perhaps rewards
)

// maxPage is the maximum number of confirmed transactions in a result of getaddresshistory.
const maxPage = 1000

// History returns the wallet's newest limit payments, all payments that are neither confirmed nor ruled out, and the
// rewards among the newest limit entries; everything if limit is 0. It adds payments to the journal if a reorganisation
// could still undo them, because the node forgets such payments. Call it from Options.Use, so that Load writes them.
func (l *Ledger) History(limit int, scope Scope) (h History, err error) {
	if err := l.journalDisconnectedTxs(); err != nil {
		return h, err
	}
	limit = cmp.Or(min(limit, math.MaxInt/4), math.MaxInt/4)
	enough := 2*limit + 1 // more than the list has room for, to find out whether it is complete
	entries, err := l.nodeEntries(enough, limit+1, scope)
	if err != nil {
		return h, err
	}
	settled, err := l.addJournalEntries(entries, enough)
	if err != nil {
		return h, err
	}
	sorted := slices.SortedFunc(maps.Values(entries), newestFirst)
	if scope == OnlyPayments {
		sorted = slices.DeleteFunc(sorted, (*Entry).IsReward)
	}
	if h, err = l.selectEntries(sorted, limit, settled); err != nil {
		return h, err
	}
	l.addSettled(sorted, settled)
	if err := l.addConfirmedVerdicts(h.Entries); err != nil {
		return h, err
	}
	for _, e := range slices.Backward(h.Entries) {
		if e.Payment != nil && !l.isRecorded(e) && e.Confirmations < wallet.BuriedDepth {
			l.record(wallet.Record{Tx: e.Payment, Time: e.Time})
		}
	}
	l.view.findings = &l.findings
	return h, nil
}

// isRecorded reports whether an entry is known to be in the journal, or will be written to it.
func (l *Ledger) isRecorded(e *Entry) bool {
	_, isUnwritten := l.unwritten[e.Tx]
	return isUnwritten || e.journalSum != 0
}

// nodeEntries returns at least the mempool's entries, the given number of confirmed payments and, if the scope has
// rewards, the newest n confirmed entries. The node's search for payments passes all newer rewards, so it is used only
// for more payments than the cache has places.
func (l *Ledger) nodeEntries(n, payments int, scope Scope) (map[chain.Hash]*Entry, error) {
	if scope == OnlyPayments && payments > maxPage {
		return l.mempoolAndChainEntries(n, OnlyPayments)
	}
	entries, err := l.mempoolAndChainEntries(n, WithRewards)
	if err != nil || len(entries) < n { // the wallet has no others
		return entries, err
	}
	return l.withDisplacedPayments(entries, payments)
}

// withDisplacedPayments completes the result of mempoolAndChainEntries, so that it has the newest n confirmed
// payments, however many rewards are newer.
func (l *Ledger) withDisplacedPayments(entries map[chain.Hash]*Entry, n int) (map[chain.Hash]*Entry, error) {
	v := l.view
	if !slices.ContainsFunc(slices.Collect(maps.Values(entries)), (*Entry).isConfirmedReward) {
		return entries, nil
	}
	unknown := slices.DeleteFunc(v.allAddresses(), func(a *address) bool { return !a.confirmed || a.rewards != rpc.RewardSum{} })
	for part := range slices.Chunk(unknown, rpc.MaxBatch/2) {
		if err := v.queryAddresses(l.ctx, part, 0); err != nil {
			return nil, err
		}
	}
	if n > maxPage {
		payments, err := l.mempoolAndChainEntries(n, OnlyPayments)
		maps.Copy(entries, payments)
		return entries, err
	}
	owners := map[rpc.Place][]chain.Address{}
	for _, a := range v.allAddresses() {
		for _, at := range a.payments {
			owners[at] = append(owners[at], a.key)
		}
	}
	var calls []rpc.BatchCall
	places := slices.SortedFunc(maps.Keys(owners), comparePlaces)
	for _, at := range places[max(0, len(places)-n):] {
		for _, a := range owners[at] {
			params := []any{v.Params.FormatAddress(a), 1, at.Height, at.Position + 1}
			calls = append(calls, rpc.BatchCall{Method: "getaddresshistory", Params: params, Out: new([]rpc.Account)})
		}
	}
	err := nodeclient.CallAll(l.ctx, v.Node, calls)
	payments := map[chain.Hash]*Entry{}
	for _, c := range calls {
		v.addPage(payments, slices.DeleteFunc(*c.Out.(*[]rpc.Account), func(item rpc.Account) bool {
			return placeOf(item) != rpc.Place{Height: c.Params[2].(uint64), Position: c.Params[3].(uint32) - 1} // after a reorganisation
		}), OnlyPayments)
	}
	maps.Copy(entries, payments)
	return entries, err
}

// addJournalEntries adds the journal's newest n undone rewards, its newest n payments, its unwritten records, and all
// payments that are not known to be settled. It returns the checksums of the settled ones.
func (l *Ledger) addJournalEntries(entries map[chain.Hash]*Entry, n int) (settled map[uint64]bool, err error) {
	v := l.view
	settled = map[uint64]bool{}
	if len(v.settled) > 0 {
		header, err := nodeclient.Call[rpc.Header](l.ctx, v.Node, "getblockheader", v.settledBy)
		if err != nil && !nodeclient.IsRefusal(err) {
			return nil, err
		}
		if header.Confirmations < verdict.UsualDepth {
			v.settled = nil
		}
	}
	for _, sum := range v.settled {
		settled[sum] = true
	}
	add := func(r wallet.Record, sum uint64) {
		if e := cmp.Or(entries[r.ID()], l.entryFromRecord(r)); e.Spent+e.Received > 0 {
			e.journalSum, entries[e.Tx] = sum, e
		}
	}
	for _, r := range slices.Backward(l.records) {
		add(r, 0)
	}
	rewards := 0
	for _, r := range l.journal.Rewards(func(uint64) bool { return rewards < n }) {
		if e := entries[r.ID()]; e == nil || e.undone { // the others are confirmed again
			rewards++
		}
		add(r, 0)
	}
	// Payments with the same time, such as those of one block, are sorted by id, so the newest n may be any of them.
	oldest, enough := int64(math.MaxInt64), false
	for sum, r := range l.journal.Payments(func(sum uint64) bool { return !enough || !settled[sum] }) {
		add(r, sum)
		switch {
		case n > 0:
			n, oldest = n-1, min(oldest, r.Time)
		case r.Time < oldest:
			enough = true
		}
	}
	return settled, nil
}

// addSettled adds the journal's payments that have turned out to be 6 deep or ruled out to the cache. New payments
// do not change that, so a reading that starts again has less work.
func (l *Ledger) addSettled(list []*Entry, settled map[uint64]bool) {
	v := l.view
	before := len(v.settled)
	for _, e := range list {
		if e.journalSum != 0 && !settled[e.journalSum] && (e.Verdict.Dead || l.Confirmations(e.Tx) >= verdict.UsualDepth) {
			v.settled = append(v.settled, e.journalSum)
		}
	}
	if len(v.settled) > before {
		v.settledBy = v.deepBlock
	}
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

// mempoolAndChainEntries returns the wallet's transactions in the mempool, and at least the newest limit ones of a
// scope on the best chain.
func (l *Ledger) mempoolAndChainEntries(limit int, scope Scope) (map[chain.Hash]*Entry, error) {
	fetch := nodeclient.CallAll
	if scope == OnlyPayments {
		fetch = nodeclient.FetchPaymentPages
	}
	v, size := l.view, min(limit, maxPage)
	addresses := v.recentlyActiveAddresses(limit, scope)
	pages, calls := make([][]rpc.Account, len(addresses)), make([]rpc.BatchCall, len(addresses))
	for i, a := range addresses {
		calls[i] = rpc.BatchCall{Method: "getaddresshistory", Params: []any{a, size}, Out: &pages[i]}
	}
	if err := fetch(l.ctx, v.Node, calls); err != nil {
		return nil, err
	}
	entries := map[chain.Hash]*Entry{}
	for i, page := range pages {
		for read := v.addPage(entries, page, scope); isFullPage(page, size) && read < limit; read += v.addPage(entries, page, scope) {
			last := placeOf(page[len(page)-1])
			page = nil // decoding into the old page would overwrite the heights that the entries point to
			next := rpc.BatchCall{Method: "getaddresshistory", Params: []any{addresses[i], size, last.Height, last.Position}, Out: &page}
			if err := fetch(l.ctx, v.Node, []rpc.BatchCall{next}); err != nil {
				return nil, err
			}
		}
	}
	return entries, nil
}

// recentlyActiveAddresses returns the addresses that the transactions in the mempool and the newest n confirmed ones
// of a scope can involve.
func (v *View) recentlyActiveAddresses(n int, scope Scope) (list []string) {
	used := slices.DeleteFunc(v.allAddresses(), func(a *address) bool { return !a.used() })
	slices.SortFunc(used, func(a, b *address) int { return comparePlaces(b.newest, a.newest) })
	places := 0
	for i, a := range used {
		isNewPlace := i == 0 || a.newest != used[i-1].newest
		isInScope := scope == WithRewards || a.newest.Position > 0
		if isNewPlace && isInScope && a.newest.Height <= v.Height {
			places++
		}
		if a.pooled || places <= n {
			list = append(list, v.Params.FormatAddress(a.key))
		}
	}
	return list
}

// isFullPage reports whether a page of an address's history has size confirmed transactions. They follow the others.
func isFullPage(page []rpc.Account, size int) bool {
	return len(page) >= size && page[len(page)-size].Height != nil
}

// addPage adds a page of one address's history to the entries, as it was at the view's height. It returns the number of
// confirmed transactions that it has added.
func (v *View) addPage(entries map[chain.Hash]*Entry, page []rpc.Account, scope Scope) (confirmed int) {
	for _, item := range page {
		if v.isLaterReward(item) || (scope == OnlyPayments && isCoinbase(item)) {
			continue
		}
		e := entries[item.Tx]
		if e == nil {
			e = &Entry{Account: rpc.Account{Tx: item.Tx, Time: item.Time}, State: txstate.State{Name: txstate.Waiting}}
			entries[item.Tx] = e
		}
		item.Received, item.Spent = item.Received+e.Received, item.Spent+e.Spent
		e.Received, e.Spent = item.Received, item.Spent
		if item.Height != nil {
			e.Account = item
			e.Confirmations = v.depthAt(*item.Height)
			e.State.Name = txstate.Confirmed
			confirmed++
		}
	}
	return confirmed
}

// entryFromRecord returns an entry without a state. Its amounts are 0 if the record does not concern the wallet.
func (l *Ledger) entryFromRecord(r wallet.Record) *Entry {
	e := &Entry{Account: rpc.Account{Tx: r.ID(), Time: r.Time}, Payment: r.Tx, undone: r.Reward != nil}
	tx := r.Tx
	if tx == nil {
		tx = &chain.Tx{Outputs: r.Reward.Outputs}
	}
	e.Spent, e.Received = l.view.amountsOf(tx)
	return e
}

// selectEntries returns the entries of a sorted list that History shows, with all their fields set. It omits entries
// from the journal that turn out to be confirmed: their blocks are older than those of the other entries.
func (l *Ledger) selectEntries(sorted []*Entry, limit int, settled map[uint64]bool) (h History, err error) {
	mayBeOpen := func(e *Entry) bool {
		return e.State.Name == txstate.Waiting || (l.isRecorded(e) && !settled[e.journalSum])
	}
	var ids []chain.Hash
	for _, e := range sorted {
		if !e.IsReward() && (len(ids) < limit || mayBeOpen(e)) {
			ids = append(ids, e.Tx)
		}
	}
	if err := l.fetchTxsOnce(ids...); err != nil {
		return h, err
	}
	payments := 0
	for _, e := range sorted {
		fromJournal, reward := e.State.Name == "", e.IsReward()
		switch {
		case reward && len(h.Entries) >= limit:
			h.Omitted = cmp.Or(h.Omitted, OmittedRewards)
			continue
		case !reward && payments >= limit && !mayBeOpen(e):
			h.Omitted = OmittedPayments
			continue
		}
		if err := l.fillDetails(e); err != nil {
			return h, err
		}
		switch confirmed := e.State.Name == txstate.Confirmed; {
		case fromJournal && confirmed:
		case reward:
			h.Entries = append(h.Entries, e)
		case payments >= limit && (confirmed || e.Verdict.Dead):
			h.Omitted = OmittedPayments
		default:
			h.Entries, payments = append(h.Entries, e), payments+1
		}
	}
	if len(h.Entries) >= limit && h.Entries[limit-1].undone {
		h.CutsUndoneRun, err = l.beginsWithUndoneReward(sorted[slices.Index(sorted, h.Entries[limit-1])+1:])
	}
	return h, err
}

// beginsWithUndoneReward reports whether the first of the entries that a longer history would list is an undone reward.
func (l *Ledger) beginsWithUndoneReward(sorted []*Entry) (bool, error) {
	for _, e := range sorted {
		if e.State.Name == "" {
			if err := l.fillDetails(e); err != nil {
				return false, err
			}
		}
		if isListedLater := e.Height == nil && e.State.Name == txstate.Confirmed; !isListedLater {
			return e.undone, nil
		}
	}
	return false, nil
}

func isCoinbase(item rpc.Account) bool { return item.Position != nil && *item.Position == 0 }

func (e *Entry) isConfirmedReward() bool { return isCoinbase(e.Account) }

// IsReward reports whether the entry is a block reward.
func (e *Entry) IsReward() bool { return e.isConfirmedReward() || e.undone }

func (l *Ledger) fillDetails(e *Entry) (err error) {
	if e.isConfirmedReward() {
		return nil
	}
	if e.Payment, err = l.Tx(e.Tx); err != nil {
		return err
	}
	if e.Payment != nil { // an incomplete reading may have seen it on only some of its addresses
		e.Spent, e.Received = l.view.amountsOf(e.Payment)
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
