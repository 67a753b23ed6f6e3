package walletcmd

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/cmd/internal/walletview"
	"cairn/internal/txstate"
	"cairn/internal/verdict"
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
	Selection
	limit int
}

func walletHistoryCommand() *cobra.Command {
	var o historyOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "history", Short: "List the wallet's payments and their state", Args: cmdutil.ExactArgs(),
		Long: "Lists payments and rewards, newest first, with their confirmations. One that is not on the\n" +
			"best chain is waiting or returned if the mempool contains it; replaced, canceled or\n" +
			"conflicted if another payment spends its coin; undone if that happened to a payment that\n" +
			"it depends on, or if it is the reward of an abandoned block; held if it cannot enter the\n" +
			"mempool at present; lost if the node will not send it again; and unknown if the node is\n" +
			"behind. A payment in any of these states may still be confirmed, so paying again may pay\n" +
			"twice, until it is ruled out: its rival is 6 deep on all nodes, or final.\n\n" +
			"Payments that are neither confirmed nor ruled out are always listed. Rewards do not count\n" +
			"against --limit, and successive ones share a line.",
		RunE: cmdutil.RunE(o.run),
	})
	o.AddFlag(cmd)
	cmd.Flags().IntVar(&o.limit, "limit", defaultLimit, "show the newest `N` payments; 0 shows all")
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
	Dead     bool        `json:"dead,omitempty"`  // whether it is ruled out beyond doubt, so that paying again is safe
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

	rewards int    // number of older rewards whose amounts the text adds to this one
	lowest  uint64 // height of the oldest of them
	state   txstate.State
	verdict verdict.Verdict
	advice  string // how to send a lost payment again
}

func (o *historyOptions) run(env *cmdutil.Env, _ []string) error {
	if o.limit < 0 {
		return cmdutil.Usagef("--limit %d: must not be negative; 0 shows all", o.limit)
	}
	v, err := o.openView(env, 0)
	if err != nil {
		return err
	}
	ledger, err := v.Ledger(env.Context())
	if err != nil {
		return err
	}
	h, err := ledger.History(o.limit)
	if err != nil {
		return err
	}
	list := make([]*historyEntry, len(h.Entries))
	for i, e := range h.Entries {
		list[i] = describeEntry(v, e)
		list[i].advice = o.resendAdvice(env, v, e)
	}
	if h.Omitted != "" {
		list[len(list)-1].Omitted = h.Omitted
	}
	return env.Show(list, func(out io.Writer) {
		if len(list) == 0 && v.Incomplete != "" {
			fmt.Fprintln(out, "this node knows of no payments, but it may lack some")
		} else if len(list) == 0 {
			fmt.Fprintf(out, "no payments yet: `%s` makes a payment request\n", o.suggestedCommand(env, "cairn wallet request"))
		}
		sayHistory(out, foldRewards(list))
		cmdutil.WrapNote(out, "", omissionNotes[h.Omitted])
		query.PrintMissing(env, v.Node, out)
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
	return "to send it again: " + o.suggestedCommand(env, fmt.Sprint("cairn bump ", e.Tx))
}

var omissionNotes = map[string]string{
	walletview.OmittedRewards:  "older rewards are left out, but no payments; --limit 0 shows all",
	walletview.OmittedPayments: "older entries are left out, all of them confirmed or ruled out; --limit 0 shows all",
}

// foldRewards returns a list with one entry for each run of confirmed rewards. Final ones form their own run.
func foldRewards(list []*historyEntry) (folded []*historyEntry) {
	mined := func(d *historyEntry) bool { return d.Kind == kindMined && d.Fate == txstate.Confirmed }
	for i, d := range list {
		if i == 0 || !mined(d) || !mined(list[i-1]) || d.Final != list[i-1].Final {
			folded = append(folded, new(*d))
			continue
		}
		run := folded[len(folded)-1]
		run.Received, run.rewards, run.lowest = run.Received+d.Received, run.rewards+1, *d.Height
	}
	return folded
}

func sayHistory(out io.Writer, list []*historyEntry) {
	width, risky, why := 0, false, ""
	for _, d := range list {
		width, risky, why = max(width, len(d.netAmount())), risky || d.Risk != nil && !d.Final, cmp.Or(why, d.Doubt, d.verdict.Away)
	}
	for _, d := range list {
		d.print(out, width)
	}
	cmdutil.WrapNote(out, "", why)
	if risky {
		cmdutil.Wrap(out, "", query.RiskNote)
	}
}

// print prints an entry. The column for the amount has the given width.
func (d *historyEntry) print(out io.Writer, width int) {
	when := cmdutil.LocalTime("2006-01-02 15:04:05", time.Unix(d.Time, 0))
	cmdutil.Wrap(out, fmt.Sprintf("%s  %-8s  %*s CRN  ", when, d.Kind, width, d.netAmount()), d.describeState())
	if d.rewards > 0 {
		fmt.Fprintf(out, "  %d rewards at heights %d to %d; time and depth are those of the newest\n", d.rewards+1, d.lowest, *d.Height)
		return
	}
	fmt.Fprintf(out, "  %v\n", d.ID)
	if d.By != nil {
		fmt.Fprintf(out, "  by %v\n", d.By)
	}
	if d.Note != "" && !d.Dead {
		cmdutil.Wrap(out, "  ", d.Note)
	}
	for _, to := range d.To {
		fmt.Fprintf(out, "  to %s\n", to)
	}
	if d.Memo != "" {
		fmt.Fprintf(out, "  memo %s\n", d.Memo)
	}
	if d.advice != "" {
		fmt.Fprintf(out, "  %s\n", d.advice)
	}
}

// netAmount returns the amount by which the transaction changes the wallet's balance, with a sign.
func (d *historyEntry) netAmount() string {
	if d.Received >= d.Spent {
		return "+" + (d.Received - d.Spent).String()
	}
	return "-" + (d.Spent - d.Received).String()
}

func (d *historyEntry) describeState() string {
	if d.Fate != txstate.Confirmed {
		return cmdutil.ShortIDs(d.state.String())
	}
	risk := query.FormatRisk(d.verdict, query.DepthOf(&d.Confirmations), query.UsualShare)
	if !d.Final {
		risk = "risk " + risk
	}
	s := fmt.Sprintf("%v, %d deep at height %d, %s", d.state, d.Confirmations, *d.Height, risk)
	if d.Undone > 0 {
		s += ", reconfirmed after a reorganisation"
	}
	return s
}
