package walletcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/wallet"
)

type balanceOptions struct {
	gap gapOption
	all bool
}

func walletBalanceCommand() *cobra.Command {
	var o balanceOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "balance", Short: "Show the wallet's balance", Args: cmdutil.ExactArgs(),
		Example: "  cairn wallet balance\n  cairn wallet balance --all",
		RunE:    cmdutil.RunE(o.run),
	})
	cmd.Flags().BoolVar(&o.all, "all", false, "show a row for each of your nodes on this network, as that node sees its wallet")
	localwallet.AddFlag(cmd)
	o.gap.addFlag(cmd)
	return cmd
}

// balance contains the total value of a wallet's coins. Coins that cannot be spent yet are listed separately.
type balance struct {
	Confirmed   rpc.Amount  `json:"confirmed"`       // value of the coins that can be spent now
	Final       *rpc.Amount `json:"final,omitempty"` // value of those confirmed coins that are final; absent on a network without validators
	Dust        rpc.Amount  `json:"dust"`            // value of those confirmed coins that cost more to spend than they are worth
	Immature    rpc.Amount  `json:"immature"`        // value of mined coins that need more confirmations before they can be spent
	Unconfirmed rpc.Amount  `json:"unconfirmed"`     // value of the coins from payments that are not in a block yet
	Total       rpc.Amount  `json:"total"`
	Coins       int         `json:"coins"` // number of coins that no unconfirmed payment spends
	Height      uint64      `json:"height"`
	Network     string      `json:"network"`
	Syncing     bool        `json:"syncing,omitempty"`    // whether the node is behind, so that the amounts may be out of date
	Incomplete  string      `json:"incomplete,omitempty"` // why the amounts may be incomplete or out of date
	rpc.FinalityInfo

	dust wallet.Dust
}

func (o *balanceOptions) run(env *cmdutil.Env, _ []string) error {
	gap, err := o.gap.value()
	if err != nil {
		return err
	}
	if !env.IsSet("gap") {
		gap = 0
	}
	if o.all {
		return showAll(env, gap)
	}
	q := balanceQuery{gap: gap}
	v, err := openView(env, q.options(env.Context()))
	if err != nil {
		return err
	}
	b := q.result(v)
	if needed := v.NeededGap(); needed > wallet.RestoreGap {
		fmt.Fprintf(env.Err, "warning: some coins follow %d unused addresses, so the words restore them only with --gap %d: "+
			"write that down with the words\n", needed-1, needed)
	}
	return env.Show(b, b.print)
}

// A balanceQuery reads a balance, and its dust at the node's current fee rate.
type balanceQuery struct {
	gap  uint32
	rate chain.Amount
}

// options returns the options with which the view for result must be loaded.
func (q *balanceQuery) options(ctx context.Context) walletview.Options {
	return walletview.Options{Gap: q.gap, Use: func(v *walletview.View) (err error) {
		if q.rate, err = estimateFeeRate(ctx, v.Node, usualWithin); err != nil {
			return err
		}
		if old := v.UnlistedRewards(); old.Count > 0 && localwallet.IsDust(chain.Amount(old.Least), q.rate) {
			return v.ListRewards(ctx, allRewards)
		}
		return nil
	}}
}

func (q *balanceQuery) result(v *walletview.View) *balance {
	b := balanceOf(v, q.rate)
	if q.gap != 0 && q.gap < wallet.RestoreGap && b.Incomplete == "" {
		b.Incomplete = fmt.Sprintf("the search ended after %d unused addresses", q.gap)
	}
	return b
}

// balanceOf describes the balance of a view. The fee rate determines which coins are dust.
func balanceOf(v *walletview.View, rate chain.Amount) *balance {
	sum := v.Balance()
	b := &balance{
		Confirmed: sum.Confirmed, Immature: sum.Immature, Unconfirmed: sum.Unconfirmed, Total: sum.Total, Coins: sum.Coins,
		Network: v.Params.Name, Height: v.Height, Syncing: v.Behind, Incomplete: v.Incomplete, FinalityInfo: v.FinalityInfo,
		dust: wallet.DustIn(sum.Spendable, rate),
	}
	b.Dust = rpc.Amount(b.dust.Value)
	if v.FinalHeight != nil {
		b.Final = &sum.Final
	}
	return b
}

func (b *balance) print(out io.Writer) {
	var t terminal.Table
	spendable := "in blocks, can be spent now"
	if b.Incomplete != "" {
		spendable = "may be out of date or incomplete: " + b.Incomplete
	}
	t.Row("spendable", inCRN(b.Confirmed), spendable)
	if b.Final != nil {
		t.Row("  final", inCRN(*b.Final), "of these, in final blocks")
	}
	t.Row("immature", inCRN(b.Immature), "mined, can be spent after some more blocks")
	t.Row("waiting", inCRN(b.Unconfirmed), "not in a block yet")
	t.Row("total", inCRN(b.Total), fmt.Sprintf("on %s at height %d", b.Network, b.Height))
	alignAmounts(t, 1)
	t.Print(out, "")
	terminal.WrapNote(out, "", b.FinalityNote)
	if b.dust.Coins > 0 {
		fmt.Fprintf(out, "of the spendable coins, `cairn send` does not spend %v\n", b.dust)
	}
}

func inCRN(a rpc.Amount) string { return a.Text() + " CRN" }

// alignAmounts aligns the amounts in a column of the rows at their decimal points.
func alignAmounts(rows terminal.Table, column int) {
	whole := func(row []string) int { return strings.IndexAny(row[column]+" ", ". ") }
	width := 0
	for _, row := range rows {
		width = max(width, whole(row))
	}
	for _, row := range rows {
		row[column] = strings.Repeat(" ", width-whole(row)) + row[column]
	}
}
