package nodecmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/miner/reorg"
	"cairn/rpc"
)

// A Refunder signs the rivals for `cairn mine reorg --double-spend` with the user's wallet.
type Refunder interface {
	// AddFlags adds the flags that unlock the wallet to a command.
	AddFlags(cmd *cobra.Command)
	// Sign returns a rival for each of the wallet's payments, which pays its coins back to the wallet.
	Sign(env *cmdutil.Env, payments []*chain.Tx) (rivals []*chain.Tx, err error)
}

type reorgOptions struct {
	generateOptions
	drop, doubleSpend []string
	refunder          Refunder
}

const invalidDepth = "%q is not a valid depth: give the number of blocks to undo, 1 or more"

func mineReorgCommand(refunder Refunder) *cobra.Command {
	o := reorgOptions{refunder: refunder}
	cmd := cmdutil.ClientCommand("reorg DEPTH", "Undo the newest blocks by mining a heavier branch", cmdutil.ExactArgs("DEPTH"), o.run)
	cmd.Long = "Replaces the newest DEPTH blocks by a heavier branch, so that you can test a program against\n" +
		"a real reorganisation. Their payments are mined again at the same heights, unless they are\n" +
		"dropped, double-spent, or spend a coin that the new branch lacks, such as an undone reward.\n\n" +
		"It refuses final blocks, and the networks main and test. If other nodes mine, it races\n" +
		"them without a limit on its hash rate, and fails if it loses."
	cmd.Example = "  cairn mine reorg 6\n  cairn mine reorg 6 --double-spend TXID"
	o.addFlags(cmd)
	o.refunder.AddFlags(cmd)
	cmdutil.RefuseNegative(cmd, invalidDepth)
	cmd.Flags().StringArrayVar(&o.drop, "drop", nil,
		"leave the payment `TXID` waiting, until the next block that is not from --automine or --block-time")
	cmd.Flags().StringArrayVar(&o.doubleSpend, "double-spend", nil, "pay the coins of the payment `TXID` back to the wallet that sent it")
	return cmd
}

func (o *reorgOptions) run(env *cmdutil.Env, node *rpc.Client, args []string) error {
	depth, err := strconv.ParseInt(args[0], 10, 64)
	if err != nil || depth < 1 {
		return cmdutil.Usagef(invalidDepth, args[0])
	}
	if err := o.checkSigningFlags(env); err != nil {
		return err
	}
	drop, err := nodeclient.ResolveIDs(env, o.drop)
	if err != nil {
		return err
	}
	to, err := o.rewardAddress(env, node)
	if err != nil {
		return err
	}
	rivals, targets, err := o.signRivals(env, node)
	if err != nil {
		return err
	}
	var result rpc.GeneratedReorg
	err = withSpinner(env, "mining a heavier branch", func() error {
		return node.Call(env.Context(), "generatereorg", &result, depth, reorg.WithTargets(drop, targets), rivals, to)
	})
	if err != nil {
		return err
	}
	return env.ShowDone(result, func(out io.Writer) { printReorg(env, out, &result) })
}

// checkSigningFlags refuses the flags that have no effect because nothing is signed.
func (o *reorgOptions) checkSigningFlags(env *cmdutil.Env) error {
	switch {
	case len(o.doubleSpend) > 0:
		return nil
	case env.Origin("passphrase-file") == cmdutil.FromCommandLine:
		return cmdutil.Usagef("--passphrase-file is only for --double-spend: omit it")
	}
	return o.checkOnePayee(env)
}

// signRivals returns a rival for each payment of --double-spend, and these payments.
func (o *reorgOptions) signRivals(env *cmdutil.Env, node *rpc.Client) (rivals []rpc.Hex, targets []reorg.Target, err error) {
	ids, err := nodeclient.ResolveIDs(env, o.doubleSpend)
	if err != nil || len(ids) == 0 {
		return nil, nil, err
	}
	slices.SortFunc(ids, chain.Hash.Compare)
	var payments []*chain.Tx
	for _, id := range slices.Compact(ids) {
		target, err := fetchTarget(env, node, id)
		if err != nil {
			return nil, nil, fmt.Errorf("--double-spend %v: %w", id, err)
		}
		payments, targets = append(payments, target.Tx), append(targets, target)
	}
	signed, err := o.refunder.Sign(env, payments)
	for _, tx := range signed {
		rivals = append(rivals, tx.Bytes())
	}
	return rivals, targets, err
}

func fetchTarget(env *cmdutil.Env, node *rpc.Client, id chain.Hash) (reorg.Target, error) {
	target, err := reorg.FetchTarget(env.Context(), node, id)
	switch {
	case errors.Is(err, reorg.ErrReward):
		return target, fmt.Errorf("%w: omit the flag", err)
	case target.Confirmations < 0:
		return target, errors.New("the best chain already excludes it")
	}
	return target, err
}

// withSpinner shows the elapsed time at a terminal until work returns.
func withSpinner(env *cmdutil.Env, what string, work func() error) error {
	if !terminal.IsTerminal(env.Err) {
		return work()
	}
	bar, done := terminal.NewBar(env.Err, -1, what, ""), make(chan error)
	go func() { done <- work() }()
	for {
		select {
		case err := <-done:
			_, _ = bar.Finish(), bar.Clear()
			return err
		case <-time.After(barInterval):
			_ = bar.Add(1)
		}
	}
}

func printReorg(env *cmdutil.Env, out io.Writer, r *rpc.GeneratedReorg) {
	fmt.Fprintf(out, "replaced %s above height %d by %d, and mined %s again\n",
		english.Plural(int(r.Depth), "block", "blocks"), r.Ancestor.Height, len(r.Blocks), english.Plural(r.Remined, "payment", "payments"))
	var t terminal.Table
	for _, tx := range r.Omitted {
		t.Row(rpc.Clean(tx.Reason), tx.ID)
		if tx.By != nil {
			t.Row("  by", tx.By)
		}
	}
	t.Print(out, "  ")
	if slices.ContainsFunc(r.Omitted, func(tx rpc.OmittedTx) bool { return tx.Reason == reorg.MissingCoin }) {
		fmt.Fprintln(out, "A missing coin is an undone reward, or an output of another payment in this list.")
	}
	if len(r.Lagging) > 0 {
		fmt.Fprintf(out, "%s not followed yet, so the old branch may still win: see `%s`\n",
			english.Plural(len(r.Lagging), "peer has", "peers have"), env.ToSameNode("cairn peers"))
	}
}
