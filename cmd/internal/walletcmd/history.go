package walletcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/rpc"
	"cairn/wallet"
)

const (
	defaultLimit = 20   // number of payments that the command lists by default
	historyPage  = 1000 // number of entries per request for an address's history
	buried       = 100  // payments with at least this many confirmations are not added to the journal
)

// Possible states of a payment.
const (
	fateConfirmed  = "confirmed"
	fateWaiting    = "waiting"
	fateReturned   = "returned"   // unconfirmed again, because a reorganisation undid its block
	fateReplaced   = "replaced"   // replaced by a payment with the same recipients and a higher fee
	fateCanceled   = "canceled"   // replaced by a payment that returns the coins to this wallet
	fateConflicted = "conflicted" // can no longer be confirmed, because a confirmed transaction spends one of the same coins
	fateUndone     = "undone"     // can no longer be confirmed, because it spends an output of a payment that was replaced
	fateLost       = "lost"       // neither in a block nor in the node's mempool; the reason is unknown
)

// Kinds of history entries.
const (
	kindMined    = "mined"
	kindReceived = "received"
	kindSent     = "sent"
	kindMoved    = "moved" // paid by this wallet to itself
)

func walletHistoryCommand() *cobra.Command {
	cmd := cmdutil.WithNodeFlags(WithWalletFlag(&cobra.Command{
		Use: "history", Short: "List the wallet's payments and their state", Args: cmdutil.ExactArgs(),
		Long: "Lists incoming and outgoing payments, newest first, with their confirmations. A payment\n" +
			"that did not stay confirmed has one of these states: replaced or canceled by another\n" +
			"payment, conflicted if a confirmed transaction spends the same coin, returned if a\n" +
			"reorganisation made it unconfirmed again, or lost if neither a block nor the node's\n" +
			"mempool contains it.",
		RunE: cmdutil.RunE(runHistory),
	}))
	cmd.Flags().Int("limit", defaultLimit, "show the newest `N` payments; 0 shows all")
	return cmd
}

// historyEntry describes a transaction in the wallet's history.
type historyEntry struct {
	ID            chain.Hash  `json:"txid"`
	Kind          string      `json:"kind"`
	Fate          string      `json:"fate"`
	Confirmations int64       `json:"confirmations"`   // 0 if the transaction is unconfirmed, −1 if it can no longer be confirmed
	Risk          *float64    `json:"risk"`            // probability that an attacker with 10 % of all work (UsualShare) ever undoes the payment; null if it is unconfirmed
	Doubt         string      `json:"doubt,omitempty"` // why the risk is unknown; "" if it is known
	Received      rpc.Amount  `json:"received"`
	Spent         rpc.Amount  `json:"spent"`
	Fee           *rpc.Amount `json:"fee,omitempty"` // fee of the payment; nil if another wallet sent it
	Height        *uint64     `json:"height,omitempty"`
	Block         *chain.Hash `json:"blockhash,omitempty"`
	Time          int64       `json:"time"`         // time in seconds since 1970
	By            *chain.Hash `json:"by,omitempty"` // id of the transaction that replaced this one, or conflicts with it
	To            []string    `json:"to,omitempty"` // addresses of the recipients, except for this wallet's own
	Memo          string      `json:"memo,omitempty"`
	Undone        int         `json:"undone,omitempty"` // number of blocks on side branches that contain the transaction

	position uint32
}

// walletHistory combines two sources: the transactions that the node returns for the wallet's addresses, and those in
// the wallet's journal.
type walletHistory struct {
	*walletView
	entries map[chain.Hash]*historyEntry
	records map[chain.Hash]wallet.Record
	txs     map[chain.Hash]*chain.Tx      // all known transactions by id; filled by learn
	spends  map[chain.OutPoint]chain.Hash // for each coin, the transaction in txs that spends it and is confirmed or in the mempool
	all     bool                          // whether txs contains all confirmed and unconfirmed payments from this wallet

	followers map[chain.Hash]chain.Hash // for each payment that this wallet replaced, the id of the new payment
}

func runHistory(env *cmdutil.Env, _ []string) error {
	limit := cmdutil.Must(env.Flags().GetInt("limit"))
	if limit < 0 {
		return cmdutil.Usagef("--limit %d: must not be negative; 0 shows all", limit)
	}
	h, err := openWalletView(env)
	if err != nil {
		return err
	}
	c := walletHistory{
		walletView: h, entries: map[chain.Hash]*historyEntry{}, records: map[chain.Hash]wallet.Record{},
		txs: map[chain.Hash]*chain.Tx{}, spends: map[chain.OutPoint]chain.Hash{}, followers: map[chain.Hash]chain.Hash{},
	}
	list, err := c.list(env.Context(), limit)
	if err != nil {
		return err
	}
	return env.Show(list, func(out io.Writer) {
		sayHistory(out, list)
		query.PrintMissing(env, h.node, out)
	})
}

// list returns the newest entries, with all of their fields set. The last argument is their maximum number; 0 means
// unlimited.
func (c *walletHistory) list(ctx context.Context, limit int) ([]*historyEntry, error) {
	if err := c.read(ctx); err != nil {
		return nil, err
	}
	list := []*historyEntry{}
	for _, d := range c.entries {
		list = append(list, d)
	}
	slices.SortFunc(list, newestFirst)
	if limit > 0 && len(list) > limit {
		list = list[:limit]
	}
	if err := c.askFor(ctx, list); err != nil {
		return nil, err
	}
	for _, d := range list {
		if err := c.detail(ctx, d); err != nil {
			return nil, err
		}
		d.Risk = query.RiskAt(&d.Confirmations)
	}
	if err := c.askDoubts(ctx, list); err != nil {
		return nil, err
	}
	return list, c.record(list)
}

// askDoubts finds the confirmed payments whose risk is unknown, and sets their field Doubt. A node that has confirmed
// a payment has also confirmed all older ones. Therefore a binary search with a few queries is enough.
func (c *walletHistory) askDoubts(ctx context.Context, list []*historyEntry) error {
	confirmed := slices.DeleteFunc(slices.Clone(list), func(d *historyEntry) bool { return d.Risk == nil })
	if len(confirmed) == 0 {
		return nil
	}
	slices.SortStableFunc(confirmed, func(a, b *historyEntry) int { return cmp.Compare(height(b), height(a)) })
	why, err := query.FetchDoubt(ctx, c.node, confirmed[0].ID)
	if why == "" || err != nil {
		return err
	}
	sure := sort.Search(len(confirmed), func(i int) bool {
		if err != nil {
			return false
		}
		var doubtful string
		doubtful, err = query.FetchDoubt(ctx, c.node, confirmed[i].ID)
		return doubtful == ""
	})
	for _, d := range confirmed[:sure] {
		d.Doubt = why
	}
	return err
}

// newestFirst compares two entries for sorting. If their times are equal, their positions in the chain decide, and
// unconfirmed payments come first.
func newestFirst(a, b *historyEntry) int {
	return cmp.Or(
		cmp.Compare(b.Time, a.Time), cmp.Compare(height(b), height(a)),
		cmp.Compare(b.position, a.position), b.ID.Compare(a.ID),
	)
}

func height(d *historyEntry) uint64 {
	if d.Height == nil {
		return 1<<64 - 1
	}
	return *d.Height
}

// read requests the history of all addresses from the node. Then it adds those payments that are only in the journal.
func (c *walletHistory) read(ctx context.Context) error {
	addresses := slices.Collect(maps.Keys(c.addresses))
	pages, err := askEach[[]rpc.Account](ctx, c.walletView, "getaddresshistory", addresses, historyPage)
	if err != nil {
		return err
	}
	for i, a := range addresses {
		if err := c.account(ctx, a, pages[i]); err != nil {
			return err
		}
	}
	list, err := c.wallet.Records()
	if err != nil {
		return err
	}
	for _, r := range list {
		id := r.Tx.ID()
		c.records[id] = r
		c.learn(id, r.Tx)
		if r.Replaces != nil {
			c.followers[*r.Replaces] = id
		}
	}
	if err := c.readReorgs(ctx); err != nil {
		return err
	}
	for id, r := range c.records {
		if d := c.unseenEntry(r); c.entries[id] == nil && d != nil {
			c.entries[id] = d
		}
	}
	return nil
}

// readReorgs adds incoming payments that a reorganisation undid before they were in the journal.
func (c *walletHistory) readReorgs(ctx context.Context) error {
	reorgs, err := cmdutil.Call[[]rpc.ReorgRecord](ctx, c.node, "getreorgs")
	if err != nil {
		return err
	}
	var calls []rpc.BatchCall
	var times []int64
	for _, r := range reorgs {
		for _, tx := range r.Txs {
			if _, known := c.records[tx.ID]; !known && c.entries[tx.ID] == nil && tx.Fate != fateConfirmed {
				calls = append(calls, rpc.BatchCall{Method: "getrawtransaction", Params: []any{tx.ID, 1}, Out: new(rpc.Tx)})
				times = append(times, r.At/1000)
			}
		}
	}
	if err := c.node.CallBatch(ctx, calls); err != nil {
		return err
	}
	for i, call := range calls {
		tx, err := chain.DecodeTx(call.Out.(*rpc.Tx).Hex)
		if call.Err != nil || err != nil {
			continue // the node does not have this transaction any more
		}
		if d := c.unseenEntry(wallet.Record{Tx: tx, Time: times[i]}); d != nil {
			c.entries[d.ID] = d
			c.learn(d.ID, tx)
		}
	}
	return nil
}

// account adds the complete history of an address. The caller has already requested the newest page; account requests
// the others.
func (c *walletHistory) account(ctx context.Context, a chain.Address, page []rpc.Account) (err error) {
	for {
		confirmed := 0
		for _, item := range page {
			c.add(item)
			if item.Height != nil {
				confirmed++
			}
		}
		if confirmed < historyPage {
			return nil
		}
		last := page[len(page)-1]
		page, err = cmdutil.Call[[]rpc.Account](ctx, c.node, "getaddresshistory", c.params.FormatAddress(a), historyPage, *last.Height, *last.Position)
		if err != nil {
			return err
		}
	}
}

func (c *walletHistory) add(item rpc.Account) {
	d := c.entries[item.Tx]
	if d == nil {
		d = &historyEntry{ID: item.Tx, Fate: fateWaiting}
		c.entries[item.Tx] = d
	}
	d.Received += item.Received
	d.Spent += item.Spent
	if d.Time == 0 || item.Height != nil {
		d.Time = item.Time
	}
	if item.Height != nil {
		d.Fate, d.Confirmations, d.Height, d.Block = fateConfirmed, item.Confirmations, item.Height, item.Block
		d.position = *item.Position
	}
}

// unseenEntry returns an entry for a payment that is neither in the best chain nor in the mempool. If the payment
// does not concern this wallet, it returns nil. The journal can contain such payments if another wallet had the same
// file name before.
func (c *walletHistory) unseenEntry(r wallet.Record) *historyEntry {
	d := &historyEntry{ID: r.Tx.ID(), Fate: fateLost, Time: r.Time}
	for _, in := range r.Tx.Inputs {
		if c.addresses[in.Owner] {
			d.Spent += rpc.Amount(in.Value)
		}
	}
	for _, o := range r.Tx.Outputs {
		if c.addresses[o.To] {
			d.Received += rpc.Amount(o.Value)
		}
	}
	if d.Spent == 0 && d.Received == 0 {
		return nil
	}
	return d
}

// mined reports whether a transaction is a coinbase, which has no sender, fee or memo.
func (d *historyEntry) mined() bool { return d.Fate == fateConfirmed && d.position == 0 }

// askFor requests the transactions of the given entries from the node, in one batch.
func (c *walletHistory) askFor(ctx context.Context, list []*historyEntry) error {
	var asked []*historyEntry
	var calls []rpc.BatchCall
	for _, d := range list {
		if !d.mined() {
			asked = append(asked, d)
			calls = append(calls, rpc.BatchCall{Method: "getrawtransaction", Params: []any{d.ID, 1}, Out: new(rpc.Tx)})
		}
	}
	if err := c.node.CallBatch(ctx, calls); err != nil {
		return err
	}
	for i, d := range asked {
		switch err := calls[i].Err; {
		case err == nil:
			c.look(d, calls[i].Out.(*rpc.Tx))
		case !cmdutil.IsNotFound(err):
			return err
		}
	}
	return nil
}

// detail sets those fields of an entry for which the transaction itself is needed, such as the fee and the
// recipients.
func (c *walletHistory) detail(ctx context.Context, d *historyEntry) error {
	if d.mined() {
		d.Kind = kindMined
		return nil
	}
	tx := c.txs[d.ID]
	if tx == nil {
		return nil // the transaction has disappeared from the chain and the mempool since the command started
	}
	c.describe(d, tx)
	if d.Fate == fateLost {
		return c.undone(ctx, d, tx)
	}
	return nil
}

// look stores the transaction that the node has returned for an entry, and updates the entry.
func (c *walletHistory) look(d *historyEntry, told *rpc.Tx) {
	if tx, err := chain.DecodeTx(told.Hex); err == nil {
		c.learn(d.ID, tx)
	}
	d.Undone = len(told.Blocks)
	if d.Fate == fateConfirmed {
		d.Undone = max(0, d.Undone-1)
	}
	if d.Fate == fateWaiting && d.Undone > 0 {
		d.Fate = fateReturned
	}
}

// describe sets the kind, the recipients, the fee and the memo of an entry.
func (c *walletHistory) describe(d *historyEntry, tx *chain.Tx) {
	d.Memo = rpc.Clean(string(tx.Memo))
	if d.Spent == 0 {
		d.Kind = kindReceived
		return
	}
	d.Kind = kindMoved
	for _, o := range tx.Outputs {
		if !c.addresses[o.To] {
			d.Kind = kindSent
			d.To = append(d.To, c.params.FormatAddress(o.To))
		}
	}
	d.Fee = new(rpc.Amount(feeOf(tx)))
}

// undone finds the transaction that replaced a payment or conflicts with it, and updates the payment's entry d. It
// looks in the journal first, and then asks the node. If neither knows the transaction, undone requests all payments
// that this wallet sent. That is slow, because the node must read a block for each of them.
func (c *walletHistory) undone(ctx context.Context, d *historyEntry, tx *chain.Tx) error {
	if c.displaced(d, tx) {
		return nil
	}
	for _, in := range tx.Inputs {
		if done, err := c.undoneWith(ctx, d, in.Prev.Tx); done || err != nil {
			return err
		}
	}
	a, err := cmdutil.Call[rpc.Agreement](ctx, c.node, "getconvergence", d.ID)
	if err != nil && !cmdutil.IsNotFound(err) {
		return err
	}
	if a.Conflict != nil {
		d.Fate, d.By, d.Confirmations = fateConflicted, a.Conflict, -1
		return nil
	}
	if d.Spent == 0 {
		return nil // another wallet sent the payment, so this wallet cannot have replaced it
	}
	if err := c.learnAll(ctx); err != nil || c.displaced(d, tx) {
		return err
	}
	if by, ok := c.followers[d.ID]; ok {
		d.By = &by
		d.Fate, d.Confirmations = c.fateBy(d.ID, by)
	}
	return nil
}

// displaced reports whether another known payment from this wallet spends one of the coins that tx spends. If so, it
// updates d, the entry of tx.
func (c *walletHistory) displaced(d *historyEntry, tx *chain.Tx) bool {
	for _, in := range tx.Inputs {
		if by, ok := c.spends[in.Prev]; ok && by != d.ID {
			d.By = &by
			d.Fate, d.Confirmations = c.fateBy(d.ID, by)
			return true
		}
	}
	return false
}

// undoneWith reports whether a payment was undone because its parent was. The parent is a transaction whose output
// the payment spends. If so, undoneWith updates the payment's entry d.
func (c *walletHistory) undoneWith(ctx context.Context, d *historyEntry, parent chain.Hash) (bool, error) {
	p := c.entries[parent]
	if p == nil || p.Fate == fateConfirmed || p.Fate == fateWaiting || p.Fate == fateReturned {
		return false, nil
	}
	if p.Fate == fateLost {
		if err := c.undone(ctx, p, c.txs[parent]); err != nil || p.By == nil {
			return false, err
		}
	}
	d.Fate, d.By, d.Confirmations = fateUndone, p.By, p.Confirmations
	return true, nil
}

// fateBy returns the fate of the first of two payments, and its number of confirmations. Both payments are from this
// wallet, and spend at least one common coin.
func (c *walletHistory) fateBy(id, by chain.Hash) (fate string, confirmations int64) {
	if d := c.entries[by]; d != nil && d.Fate == fateConfirmed {
		confirmations = -1
	}
	if !c.replaces(by, id) {
		if confirmations < 0 {
			return fateConflicted, confirmations
		}
		return fateReplaced, confirmations
	}
	for _, o := range c.txs[by].Outputs { // a payment with a higher fee pays the same addresses, while a cancellation pays only a new one
		if slices.ContainsFunc(c.txs[id].Outputs, func(before chain.Output) bool { return before.To == o.To }) {
			return fateReplaced, confirmations
		}
	}
	return fateCanceled, confirmations
}

// replaces reports whether the first of two payments replaced the second one, either directly or through other
// replacements.
func (c *walletHistory) replaces(by, id chain.Hash) bool {
	for range c.records {
		before := c.records[by].Replaces
		if before == nil {
			return false
		}
		if *before == id {
			return true
		}
		by = *before
	}
	return false
}

// learn stores a transaction in c.txs. If the transaction is confirmed or in the mempool, learn also records which
// coins it spends.
func (c *walletHistory) learn(id chain.Hash, tx *chain.Tx) {
	c.txs[id] = tx
	if d := c.entries[id]; d != nil && d.holdsCoins() {
		for _, in := range tx.Inputs {
			c.spends[in.Prev] = id
		}
	}
}

// holdsCoins reports whether an entry is a payment from this wallet that is confirmed or in the mempool. No other
// payment can then spend the same coins.
func (d *historyEntry) holdsCoins() bool {
	return d.Spent > 0 && (d.Fate == fateConfirmed || d.Fate == fateWaiting || d.Fate == fateReturned)
}

// learnAll completes c.txs. It requests all payments that this wallet has sent and that are confirmed or in the
// mempool, unless they are in c.txs already.
func (c *walletHistory) learnAll(ctx context.Context) error {
	if c.all {
		return nil
	}
	var list []*historyEntry
	for id, d := range c.entries {
		if d.holdsCoins() && c.txs[id] == nil {
			list = append(list, d)
		}
	}
	slices.SortFunc(list, newestFirst) // in this order, consecutive requests often concern the same block
	if err := c.askFor(ctx, list); err != nil {
		return err
	}
	c.all = true
	return nil
}

// record adds payments to the journal if a reorganisation could still undo them. The node itself forgets payments
// that were undone.
func (c *walletHistory) record(list []*historyEntry) error {
	var fresh []wallet.Record
	for _, d := range slices.Backward(list) {
		_, known := c.records[d.ID]
		if tx := c.txs[d.ID]; tx != nil && !known && d.Confirmations < buried {
			fresh = append(fresh, wallet.Record{Tx: tx, Time: d.Time})
		}
	}
	return c.wallet.Record(fresh...)
}

func sayHistory(out io.Writer, list []*historyEntry) {
	if len(list) == 0 {
		fmt.Fprintln(out, "no payments yet: `cairn wallet request` makes a payment request")
	}
	width, risky, why := 0, false, ""
	for _, d := range list {
		width, risky, why = max(width, len(d.net())), risky || d.Risk != nil && d.Doubt == "", cmp.Or(why, d.Doubt)
	}
	for _, d := range list {
		d.say(out, width)
	}
	if why != "" {
		cmdutil.Wrap(out, "", why)
	}
	if risky {
		cmdutil.Wrap(out, "", query.RiskNote)
	}
}

// say prints an entry. The column for the amount has the given width.
func (d *historyEntry) say(out io.Writer, width int) {
	when := cmdutil.LocalTime("2006-01-02 15:04:05", time.Unix(d.Time, 0))
	cmdutil.Wrap(out, fmt.Sprintf("%s  %-8s  %*s CRN  ", when, d.Kind, width, d.net()), d.state())
	fmt.Fprintf(out, "  %v\n", d.ID)
	if d.By != nil {
		fmt.Fprintf(out, "  by %v\n", d.By)
	}
	for _, to := range d.To {
		fmt.Fprintf(out, "  to %s\n", to)
	}
	if d.Memo != "" {
		fmt.Fprintf(out, "  memo %s\n", d.Memo)
	}
}

// net returns the amount by which the transaction changes the wallet's balance, with a sign.
func (d *historyEntry) net() string {
	if d.Received >= d.Spent {
		return "+" + (d.Received - d.Spent).String()
	}
	return "-" + (d.Spent - d.Received).String()
}

// state describes what has happened to the payment.
func (d *historyEntry) state() string {
	switch d.Fate {
	case fateConfirmed:
		s := fmt.Sprintf("confirmed, %d deep at height %d, risk %s", d.Confirmations, *d.Height, query.FormatRisk(query.DepthOf(&d.Confirmations), query.UsualShare, d.Doubt))
		if d.Undone > 0 {
			s += ", reconfirmed after a reorganisation"
		}
		return s
	case fateWaiting:
		return "unconfirmed"
	case fateReturned:
		return "unconfirmed again: a reorganisation removed its block from the best chain"
	case fateConflicted:
		return "undone: a confirmed payment spends the same coin"
	case fateUndone:
		return "undone: it spends the change of a payment that was undone"
	case fateLost:
		again := "`cairn bump` sends it again"
		if d.Spent == 0 {
			again = "the sender can send it again"
		}
		return "lost: neither the chain nor the node's mempool contains it; " + again
	}
	if d.Confirmations < 0 {
		return d.Fate + ", final"
	}
	return d.Fate + ", not final until either payment is confirmed"
}
