package walletcmd

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/walletview"
	"cairn/converge/txstate"
	"cairn/converge/verdict"
	"cairn/internal/english"
	"cairn/rpc"
)

// defaultLimit is the number of payments that the command lists by default.
const defaultLimit = 20

// Kinds of history entries.
const (
	kindMined    = "mined"
	kindReceived = "received"
	kindSent     = "sent"
	kindMoved    = "moved" // paid by this wallet to itself
)

type historyOptions struct {
	limit    int
	payments bool
}

func walletHistoryCommand() *cobra.Command {
	var o historyOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "history", Short: "List the wallet's payments and their state", Args: cmdutil.ExactArgs(),
		Long: "Lists payments and rewards, newest first, with their depth on this node. One that is not on the\n" +
			"best chain is waiting or returned if the mempool contains it; replaced, canceled or\n" +
			"conflicted if another payment spends its coin; undone if that happened to a payment that\n" +
			"it depends on, or if it is the reward of an abandoned block; held if it cannot enter the\n" +
			"mempool at present; lost if the node will not send it again; and unknown if the node is\n" +
			"behind. A payment in any of these states may still be confirmed, so paying again may pay\n" +
			"twice. It is ruled out once its rival is 6 deep on all nodes that count, or final.\n\n" +
			confirmation.PayAgainHelp + "\n\n" +
			confirmation.RiskHelp + "\n\n" +
			"Without --limit, it lists the newest 20 payments, the rewards among the newest 20 entries,\n" +
			"and all payments that are neither in a block nor ruled out. Successive rewards share a row,\n" +
			"with the time of the newest and the range of depths. Older payments that may belong to\n" +
			"another chain are only counted. Amounts leave out the fee, which `cairn tx` shows; a payment\n" +
			"to this wallet shows only its fee. A pipe gets whole ids and addresses.",
		RunE: cmdutil.RunE(o.run),
	})
	localwallet.AddFlag(cmd)
	cmd.Flags().IntVar(&o.limit, "limit", defaultLimit, "show only the newest `N` entries; 0 shows all")
	cmd.Flags().BoolVar(&o.payments, "payments", false, "leave out rewards, so that --limit N shows the newest N payments")
	return cmd
}

// historyEntry describes a transaction in the wallet's history.
type historyEntry struct {
	ID   chain.Hash `json:"txid"`
	Kind string     `json:"kind"`
	Fate string     `json:"fate"` // name of the state
	// 0 if the transaction is unconfirmed, −1 if a confirmed transaction conflicts with it
	Confirmations int64 `json:"confirmations"`
	Final         bool  `json:"final,omitempty"`
	// probability that an attacker with 10 % of all work (UsualShare) ever undoes the payment; null if it is
	// unconfirmed, or if there is a doubt
	Risk     *float64    `json:"risk"`
	Doubt    string      `json:"doubt,omitempty"` // why the risk is unknown; "" if it is known
	Note     string      `json:"note,omitempty"`  // if the best chain excludes the payment, how firmly
	Dead     bool        `json:"dead,omitempty"`  // whether it is ruled out beyond doubt; its rival may have paid instead
	Received rpc.Amount  `json:"received"`
	Spent    rpc.Amount  `json:"spent"`
	Fee      *rpc.Amount `json:"fee,omitempty"` // fee of the payment; nil if another wallet sent it
	Height   *uint64     `json:"height,omitempty"`
	Block    *chain.Hash `json:"blockhash,omitempty"`
	Time     int64       `json:"time"`         // time in seconds since 1970
	By       *chain.Hash `json:"by,omitempty"` // id of the transaction that replaced this one, or conflicts with it
	To       []string    `json:"to,omitempty"` // addresses of the recipients, except for this wallet's own
	Memo     string      `json:"memo,omitempty"`
	Undone   int         `json:"undone,omitempty"` // number of blocks on side branches that contain the transaction
	// on the last entry of a list that is cut short: "rewards" if it lacks only rewards, otherwise "payments"
	Omitted string `json:"omitted,omitempty"`
	// on the same entry, the number of omitted payments that are neither in a block nor ruled out
	OmittedOpen int `json:"omitted_open,omitempty"`

	paid    rpc.Amount // what the recipients in To get
	rewards int        // number of older rewards whose amounts the text adds to this one
	deepest int64      // confirmations of the oldest of these rewards
	isPart  bool       // whether it ends a run of undone rewards only because older ones are left out
	state   txstate.State
	verdict verdict.Verdict
	parties []party
	advice  string // how to send a lost payment again
}

func (o *historyOptions) run(env *cmdutil.Env, _ []string) error {
	if o.limit < 0 {
		return cmdutil.Usagef("%w %d: must not be negative; 0 shows all", flagname.Wrong("limit"), o.limit)
	}
	scope := walletview.WithRewards
	if o.payments {
		scope = walletview.OnlyPayments
	}
	var ledger *walletview.Ledger
	var h walletview.History
	v, err := openView(env, walletview.Options{Use: func(v *walletview.View) (err error) {
		if ledger, err = v.Ledger(env.Context()); err != nil {
			return err
		}
		h, err = ledger.History(o.limit, scope)
		return err
	}})
	if err != nil {
		return err
	}
	if env.IsSet("limit") && o.limit > 0 {
		h = h.Newest(o.limit)
	}
	list := make([]*historyEntry, len(h.Entries))
	for i, e := range h.Entries {
		list[i] = describeEntry(v, e)
		list[i].advice = o.resendAdvice(env, v, e)
	}
	if h.Omitted != "" {
		list[len(list)-1].Omitted, list[len(list)-1].OmittedOpen = h.Omitted, h.Open
	}
	return env.Show(list, func(out io.Writer) {
		if len(list) == 0 && v.Incomplete != "" {
			fmt.Fprintln(out, "this node knows of no payments, but it may lack some")
		} else if len(list) == 0 {
			fmt.Fprintf(out, "no payments yet: `%s` makes a payment request\n", env.ToSameNode("cairn wallet request"))
		}
		named := namePayments(env, v, ledger, h.Entries)
		for _, d := range list {
			d.parties = d.describeParties(named[d.ID])
		}
		shown, foreign := withoutOldForeignPayments(list, o.limit)
		folded := foldRewards(shown)
		if h.CutsUndoneRun {
			markPartialRun(folded)
		}
		sayHistory(out, folded)
		terminal.WrapNote(out, "", foreignNote(foreign, v.Wallet.JournalPath()))
		terminal.WrapNote(out, "", omissionNote(h))
		statustext.PrintStall(env, v.Node, out)
	})
}

func describeEntry(v *walletview.View, e *walletview.Entry) *historyEntry {
	d := &historyEntry{
		ID: e.Tx, Kind: kindReceived, Fate: e.State.Name, Confirmations: e.Confirmations,
		Received: e.Received, Spent: e.Spent, Height: e.Height, Block: e.Block, Time: e.Time, By: e.State.By, Undone: e.SideBlocks,
		Final: e.Verdict.Outcome == verdict.Final, Risk: e.Verdict.Risk, Doubt: e.Verdict.Doubt, Note: e.Verdict.Note, Dead: e.Verdict.Dead,
		state: e.State, verdict: e.Verdict,
	}
	if e.IsReward() {
		d.Kind = kindMined
	}
	if e.Payment == nil {
		return d
	}
	d.Memo = rpc.Clean(string(e.Payment.Memo))
	if e.Spent == 0 {
		return d
	}
	d.Kind, d.Fee = kindMoved, new(rpc.Amount(txstate.Fee(e.Payment)))
	for _, o := range e.Payment.Outputs {
		if !v.Owns(o.To) {
			d.Kind, d.To = kindSent, append(d.To, v.Params.FormatAddress(o.To))
			d.paid += rpc.Amount(o.Value)
		}
	}
	return d
}

// resendAdvice says how to send a lost payment again. It returns "" for other payments, and if a coin is not available.
func (o *historyOptions) resendAdvice(env *cmdutil.Env, v *walletview.View, e *walletview.Entry) string {
	switch {
	case e.State.Name != txstate.Lost || e.State.Obstacle != txstate.None:
		return ""
	case !v.Made(e.Payment):
		return "the sender can send it again"
	}
	return "to send it again: " + env.ToSameNode(fmt.Sprint("cairn bump ", e.Tx))
}

// omissionNote says what a history leaves out, or returns "" if it is complete.
func omissionNote(h walletview.History) string {
	switch {
	case h.Open > 0:
		open := english.Plural(h.Open, "payment", "payments")
		return "older entries are left out, among them " + open + " that may still enter a block; --limit 0 shows all"
	case h.Omitted == walletview.OmittedPayments:
		return "older entries are left out, all of them in a block or ruled out; --limit 0 shows all"
	case h.Omitted == walletview.OmittedRewards:
		return "older rewards are left out, but no payments; --limit 0 shows all"
	}
	return ""
}

// withoutOldForeignPayments removes the payments whose coins the node has never seen, except among the newest limit
// entries, and returns their number. They can never be ruled out, so a wallet that has outlived a chain would list them
// forever.
func withoutOldForeignPayments(list []*historyEntry, limit int) (kept []*historyEntry, removed int) {
	for i, d := range list {
		if limit > 0 && i >= limit && d.state.Obstacle == txstate.Missing {
			removed++
			continue
		}
		kept = append(kept, d)
	}
	return kept, removed
}

// foreignNote describes the n payments that withoutOldForeignPayments has removed, or returns "" if there are none.
func foreignNote(n int, journal string) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("not shown: %s whose coins this node has never seen; --limit 0 shows all. Such payments may belong to "+
		"another chain, and may still be confirmed there. If that chain is gone, delete %s to forget them",
		english.Plural(n, "older payment", "older payments"), journal)
}

// foldRewards returns a list with one entry for each run of rewards that are all confirmed, all final or all undone.
func foldRewards(list []*historyEntry) (folded []*historyEntry) {
	for i, d := range list {
		if i == 0 || !d.continuesRun(list[i-1]) {
			folded = append(folded, new(*d))
			continue
		}
		run := folded[len(folded)-1]
		run.Received += d.Received
		run.rewards++
		run.deepest = d.Confirmations
	}
	return folded
}

// markPartialRun marks the oldest rewards of a folded list as a part of their run, if they are undone. A run of
// confirmed rewards needs no mark, because omissionNote says that older ones are left out.
func markPartialRun(folded []*historyEntry) {
	for _, d := range slices.Backward(folded) {
		if d.Kind == kindMined {
			d.isPart = d.Fate == txstate.Undone
			return
		}
	}
}

// continuesRun reports whether the entry shares a row with the next newer one.
func (e *historyEntry) continuesRun(newer *historyEntry) bool {
	if e.Kind != kindMined || newer.Kind != kindMined {
		return false
	}
	foldable := e.Fate == txstate.Confirmed || e.Fate == txstate.Undone
	return foldable && e.Fate == newer.Fate && e.Final == newer.Final
}
