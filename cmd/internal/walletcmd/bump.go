package walletcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/cmd/internal/walletview"
	"cairn/converge/txstate"
	"cairn/rpc"
	"cairn/wallet"
)

// BumpCommand returns the command `cairn bump`.
func BumpCommand() *cobra.Command {
	return new(replaceOptions).configureCommand(&cobra.Command{
		Use: "bump TXID", Short: "Raise the fee of a waiting payment",
		Long: "Replaces a waiting payment with one that pays a higher fee, taken from its change.\n" +
			"Only one of the two can ever be confirmed. Only the sender's wallet can do this, not\n" +
			"the recipient's. The command also sends a lost payment again: unchanged, if the wallet\n" +
			"cannot raise its fee.",
		Example: "  cairn bump 3f2a… --fee-rate 20000",
	})
}

// replaceOptions contains the flags of `cairn bump` and `cairn cancel`.
type replaceOptions struct {
	spendOptions
	cancel bool
}

// configureCommand adds the arguments, the flags and the run function to a command.
func (o *replaceOptions) configureCommand(cmd *cobra.Command) *cobra.Command {
	cmd.Args, cmd.RunE = cmdutil.ExactArgs("TXID"), cmdutil.RunE(o.run)
	o.addFlags(cmd, "send without asking for confirmation")
	return cmd
}

// replacementResult is the result of `cairn bump` and `cairn cancel`.
type replacementResult struct {
	ID       *chain.Hash `json:"txid,omitempty"` // id of the new payment; nil if it was not sent
	Replaces chain.Hash  `json:"replaces"`
	Canceled bool        `json:"canceled"`
	Amount   rpc.Amount  `json:"amount"` // amount paid to the recipients, without the change
	Fee      rpc.Amount  `json:"fee"`
	Before   rpc.Amount  `json:"fee_before"`
	Change   rpc.Amount  `json:"change"`   // amount returned to this wallet
	FeeRate  uint64      `json:"fee_rate"` // fee rate in grains per 1000 bytes
	Inputs   int         `json:"inputs"`
	Size     int         `json:"size"` // size of the new transaction in bytes
	Network  string      `json:"network"`
	DryRun   bool        `json:"dry_run,omitempty"`

	AncestorFee rpc.Amount   `json:"ancestor_fee,omitempty"` // the part of the fee that pays for unconfirmed ancestors
	Drops       []chain.Hash `json:"drops,omitempty"`        // unconfirmed payments that depend on the old one

	next   string     // command line that waits until the new payment is confirmed
	payees payeeList  // the other recipients; nil if they are not printed
	toSelf rpc.Amount // the part of Amount that goes to this wallet
}

func (o *replaceOptions) run(env *cmdutil.Env, args []string) error {
	id, err := nodeclient.ResolveID(env, args[0])
	if err != nil {
		return err
	}
	var old original
	read := func(v *walletview.View) (err error) {
		if old, err = readOriginal(env, v, id); err != nil {
			return err
		}
		return v.ListRewards(env.Context(), someRewards)
	}
	var result *replacementResult
	err = o.withSpender(env, read, func(s *spender) (err error) {
		result, err = o.replace(s, old)
		return err
	})
	if err != nil {
		return err
	}
	if result.ID == nil {
		return env.Show(result, result.print)
	}
	result.next = env.ToSameNode("cairn wait " + result.ID.Short())
	return env.ShowDone(result, result.print)
}

func (o *replaceOptions) replace(s *spender, old original) (*replacementResult, error) {
	if old.obstacle != nil {
		return nil, old.obstacle
	}
	tx, result, err := o.chooseReplacement(s, old)
	if err != nil {
		return nil, err
	}
	if !result.isUnchanged() {
		result.Drops = old.descendants
	}
	if !o.cancel && !s.env.JSON {
		result.payees = s.namePayees(old)
	}
	if o.dryRun {
		return result, nil
	}
	if err := s.askToConfirm(result.confirmationPrompt()); err != nil {
		return nil, err
	}
	if !result.isUnchanged() {
		if err := s.sign(tx); err != nil {
			return nil, err
		}
	}
	result.ID = new(tx.ID())
	return result, s.sendReplacement(tx, old)
}

// chooseReplacement returns the best replacement that the wallet can make: one that also pays for its ancestors, one
// that pays only for itself, or a lost payment unchanged.
func (o *replaceOptions) chooseReplacement(s *spender, old original) (*chain.Tx, *replacementResult, error) {
	r, err := s.replacementParams(old)
	if err != nil {
		return nil, nil, err
	}
	r.Cancel = o.cancel
	if !o.cancel && s.paysForAncestors() {
		if tx, result, err := s.buildWithAncestorFee(r, old); tx != nil || err != nil {
			return tx, result, err
		}
	}
	tx, result, err := s.buildReplacement(r)
	if err != nil && old.state.Name == txstate.Lost && !o.cancel {
		return old.tx, s.describeUnchanged(r), nil
	}
	return tx, result, err
}

// buildWithAncestorFee is like buildReplacement, but adds what the ancestors lack. It returns no transaction if they
// lack nothing, or the replacement cannot pay for them.
func (s *spender) buildWithAncestorFee(r wallet.Replacement, old original) (*chain.Tx, *replacementResult, error) {
	parents := s.unconfirmedParents(old.tx)
	pool, err := s.fetchAncestors(parents)
	if err != nil {
		return nil, nil, err
	}
	behind := newBacklog(pool, r.FeeRate, r.Params)
	if r.AncestorFee = behind.ancestorFee(parents); r.AncestorFee == 0 {
		return nil, nil, nil
	}
	tx, result, refusal := s.buildReplacement(r)
	if refusal != nil || !behind.fitsBlock(parents, tx.Size()) || !pool.withinLimitsInsteadOf(old.entry, parents, tx.Size()) {
		return nil, nil, nil
	}
	return tx, result, nil
}

// unconfirmedParents returns the unconfirmed payments whose outputs a payment of this wallet spends.
func (s *spender) unconfirmedParents(tx *chain.Tx) (ids []chain.Hash) {
	for _, c := range s.Coins {
		if !c.Confirmed && slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return in.Prev == c.OutPoint }) {
			ids = append(ids, c.Tx)
		}
	}
	return ids
}

// sendReplacement sends a signed replacement, or a lost payment itself. If it comes too late, the error says what has
// become of the original.
func (s *spender) sendReplacement(tx *chain.Tx, old original) error {
	id := old.tx.ID()
	b := broadcast{env: s.env, node: s.Node, tx: tx, replaces: &id}
	err := s.checkReplacement(&b, old)
	switch {
	case err != nil:
		return err
	case tx.ID() == id:
		err = b.send()
	default:
		err = b.sendRecorded(s.Wallet)
	}
	if !isRejection(err) {
		return err
	}
	if now, failed := s.rereadOriginal(id); failed == nil && now.obstacle != nil {
		return now.obstacle
	}
	return err
}

// checkReplacement returns an error if the original can no longer be replaced, or if that would now displace further
// payments than those to which the user has agreed.
func (s *spender) checkReplacement(b *broadcast, old original) error {
	id := old.tx.ID()
	spenders, err := b.fetchSpenders()
	if err != nil {
		return err
	}
	var now original
	isWaiting := slices.Contains(spenders, id)
	if isWaiting {
		now.descendants, err = walletview.FetchDescendants(s.env.Context(), s.Node, id)
	}
	if !isWaiting || nodeclient.IsNotFound(err) {
		now, err = s.rereadOriginal(id)
	}
	if err != nil {
		return b.notSent(err)
	}
	if now.obstacle != nil {
		return now.obstacle
	}
	for _, child := range now.descendants {
		if !slices.Contains(old.descendants, child) {
			return b.notSent(fmt.Errorf("it would drop the new payment %v, which depends on the original; to do so, run the command again", child))
		}
	}
	return b.checkSpenders(spenders)
}

// replacementParams returns the parameters with which wallet.Replace replaces a payment.
func (s *spender) replacementParams(old original) (wallet.Replacement, error) {
	info, err := nodeclient.Call[rpc.PoolInfo](s.env.Context(), s.Node, "getmempoolinfo")
	if err != nil {
		return wallet.Replacement{}, err
	}
	r, err := s.newPaymentRequest()
	return wallet.Replacement{
		Tx: old.tx, Back: s.outputThatPaysFee(old.tx),
		FewestInputs: len(s.unconfirmedParents(old.tx)) > 0, // the mempool limits their size together with the replacement
		Leaving:      chain.Amount(old.entry.Fees.Descendant), Step: chain.Amount(max(info.Increment, info.RelayFee)),
		FeeRate: r.FeeRate, Coins: r.Coins, Height: r.Height, Params: r.Params, Change: r.Change, Draw: r.Draw,
	}, err
}

// outputThatPaysFee returns the index of the output from which a replacement takes its higher fee, or −1 if there is
// none. That is the change, or the only output of a payment that combines the wallet's coins.
func (s *spender) outputThatPaysFee(tx *chain.Tx) int {
	if len(tx.Outputs) == 1 && s.Owns(tx.Outputs[0].To) {
		return 0
	}
	i, _ := s.findChangeOutput(tx)
	return i
}

// buildReplacement returns the unsigned replacement and its description. It returns an error if the wallet has too few
// coins, or if the fee would be too high.
func (s *spender) buildReplacement(r wallet.Replacement) (*chain.Tx, *replacementResult, error) {
	tx, sum, err := wallet.Replace(r)
	id := r.Tx.ID()
	if err != nil {
		return nil, nil, s.explainShortfall(err, func(c walletview.Coin) bool { return c.Tx == id || c.SpentBy != nil && *c.SpentBy == id })
	}
	if r.Cancel || r.Back < 0 {
		if err := s.finaliseChangeAddress(tx, r.Change, sum.Change); err != nil {
			return nil, nil, err
		}
	}
	result := s.describeReplacement(r, sum)
	err = s.checkFee(result.Fee, cmp.Or(result.Amount, result.Change)) // a cancellation pays only change
	if err != nil && !r.FewestInputs {
		r.FewestInputs = true
		return s.buildReplacement(r)
	}
	return tx, result, err
}

// describeUnchanged describes the payment that r would replace, as a replacement of itself.
func (s *spender) describeUnchanged(r wallet.Replacement) *replacementResult {
	sum := wallet.Summary{Fee: txstate.Fee(r.Tx), Inputs: len(r.Tx.Inputs), Size: r.Tx.Size()}
	for i, o := range r.Tx.Outputs {
		if i == r.Back {
			sum.Change = o.Value
		} else {
			sum.Sent += o.Value
		}
	}
	return s.describeReplacement(r, sum)
}

func (s *spender) describeReplacement(r wallet.Replacement, sum wallet.Summary) *replacementResult {
	return &replacementResult{
		Replaces: r.Tx.ID(), Canceled: r.Cancel, Amount: rpc.Amount(sum.Sent), Fee: rpc.Amount(sum.Fee), Before: rpc.Amount(txstate.Fee(r.Tx)),
		Change: rpc.Amount(sum.Change), Inputs: sum.Inputs, Size: sum.Size, Network: s.Params.Name,
		FeeRate: valuetext.PerKilobyte(rpc.Amount(sum.Fee), sum.Size), DryRun: s.dryRun, AncestorFee: rpc.Amount(r.AncestorFee),
		toSelf: s.paidToSelf(r),
	}
}

// namePayees returns the recipients of a payment outside this wallet, with the names that the history gives them.
func (s *spender) namePayees(old original) (list payeeList) {
	id := old.tx.ID()
	named := namePayments(s.env, s.View, old.ledger, []*walletview.Entry{{Account: rpc.Account{Tx: id}, Payment: old.tx}})[id]
	for _, o := range old.tx.Outputs {
		if !s.Owns(o.To) {
			to := s.Params.FormatAddress(o.To)
			list = append(list, payee{To: to, Name: rpc.Clean(named.NameOf(to)), Amount: rpc.Amount(o.Value)})
		}
	}
	return list
}

// paidToSelf returns the amount that a replacement pays to the wallet itself, apart from the change.
func (s *spender) paidToSelf(r wallet.Replacement) (sum rpc.Amount) {
	for i, o := range r.Tx.Outputs {
		if !r.Cancel && i != r.Back && s.Owns(o.To) {
			sum += rpc.Amount(o.Value)
		}
	}
	return sum
}

// isUnchanged reports whether the result is the old payment itself.
func (r *replacementResult) isUnchanged() bool { return !r.Canceled && r.Fee == r.Before }

func (r *replacementResult) confirmationPrompt() string {
	if r.isUnchanged() {
		return fmt.Sprintf("Send %v again?", r.Replaces)
	}
	if r.Canceled {
		return fmt.Sprintf("%sCancel %v for a fee of %v CRN?", r.formatDroppedPayments(), r.Replaces, r.Fee.Text())
	}
	return fmt.Sprintf("%sRaise the fee from %v to %v CRN%s?",
		r.formatDroppedPayments(), r.Before.Text(), r.Fee.Text(), formatAncestorFee(r.AncestorFee))
}

// formatDroppedPayments returns the lines that name the payments in Drops, or "" if there are none.
func (r *replacementResult) formatDroppedPayments() string {
	if len(r.Drops) == 0 {
		return ""
	}
	note := "The replacement drops the payments that depend on the original:\n"
	for _, id := range r.Drops {
		note += fmt.Sprintf("  %v\n", id)
	}
	return note + "Until `cairn wait` says that they are ruled out, paying them again may pay twice.\n"
}

func (r *replacementResult) print(out io.Writer) {
	action := "bumped"
	if r.Canceled {
		action = "canceled"
	}
	switch {
	case r.isUnchanged() && r.DryRun:
		fmt.Fprintf(out, "would send %v again, unchanged (--dry-run)\n", r.Replaces)
	case r.isUnchanged():
		fmt.Fprintf(out, "sent %v again, unchanged\n", r.Replaces)
	case r.DryRun:
		fmt.Fprintf(out, "would replace %v (--dry-run)\n", r.Replaces)
	default:
		fmt.Fprintf(out, "%s %v\n  by %v\n", action, r.Replaces, r.ID)
	}
	var t terminal.Table
	switch paid := inCRN(r.Amount - r.toSelf); {
	case len(r.payees) > 1:
		r.payees.print(out)
		addAmountRows(&t, paid, r.payees.String(), "")
	case len(r.payees) == 1:
		addAmountRows(&t, paid, r.payees[0].Name, r.payees[0].To)
	case r.toSelf == 0:
		addAmountRows(&t, paid, "others", "")
	}
	if r.toSelf > 0 {
		t.Row("amount", inCRN(r.toSelf)+" to this wallet")
	}
	t.Row("fee", fmt.Sprintf("%s to the miner, for %d bytes%s; before %s",
		inCRN(r.Fee), r.Size, formatAncestorFee(r.AncestorFee), r.Before.Text()))
	t.Row("change", inCRN(r.Change)+" back to this wallet")
	t.Print(out, "  ")
	fmt.Fprint(out, r.formatDroppedPayments())
	if r.Canceled && !r.DryRun {
		fmt.Fprintln(out, "Until the wait below succeeds, the original may still be confirmed, so paying again may pay twice.")
	}
	if !r.DryRun {
		fmt.Fprintf(out, "To wait for confirmations: %s\n", r.next)
	}
}

// CancelCommand returns the command `cairn cancel`.
func CancelCommand() *cobra.Command {
	return (&replaceOptions{cancel: true}).configureCommand(&cobra.Command{
		Use: "cancel TXID", Short: "Cancel a waiting payment",
		Long: "Replaces a waiting payment with one that returns the coins to this wallet, at a\n" +
			"higher fee. Until the replacement is confirmed, a miner that has only received the\n" +
			"original may still put it into a block; `cairn wait` shows which of the two is confirmed.",
		Example: "  cairn cancel 3f2a…",
	})
}
