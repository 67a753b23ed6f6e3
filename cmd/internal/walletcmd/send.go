package walletcmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/rpc"
	"cairn/wallet"
)

const (
	usualFeeRate = 2000 // fee rate used if the node has no estimate, in grains per 1000 bytes; twice the minimum relay fee
	usualWithin  = 2    // default of --within, in blocks
	highFee      = 10   // a fee of more than 1/highFee of the amount is refused without --allow-high-fee
)

func SendCommand() *cobra.Command {
	var wait query.WaitOptions
	cmd := cmdutil.WithNodeFlags(WithWalletFlag(&cobra.Command{
		Use: "send ADDRESS {AMOUNT | --all}", Short: "Send a payment",
		Long: "Asks the node for the wallet's coins, builds and signs the payment, and sends it to the\n" +
			"node. The node never sees the keys. ADDRESS may be a payment request (cairn:…), which\n" +
			"may include the amount. --all sends several payments if the wallet has more coins than\n" +
			"one payment can spend.",
		Example: "  cairn send dcrn1… 12.5 --memo \"for the stones\" --wait 3\n" +
			"  cairn send 'cairn:dcrn1…?amount=12.5&label=Rosa'",
		Args: func(cmd *cobra.Command, args []string) error {
			if cmdutil.BoolFlag(cmdutil.NewEnv(cmd), "all") || len(args) == 1 && isURI(args[0]) {
				return cmdutil.ExactArgs("ADDRESS")(cmd, args)
			}
			return cmdutil.ExactArgs("ADDRESS", "AMOUNT")(cmd, args)
		},
		RunE: cmdutil.RunE(func(env *cmdutil.Env, args []string) error { return runSend(env, args, &wait) }),
	}))
	cmdutil.RefuseNegative(cmd, cmdutil.NegativeAmount)
	passphraseFlag(cmd)
	feeRateFlags(cmd)
	f := cmd.Flags()
	f.Bool("all", false, "send all coins that can be spent, minus the fee")
	f.String("memo", "", "a `TEXT` of up to 80 bytes, stored publicly and permanently in the chain")
	f.Int64Var(&wait.Depth, "wait", 0, "wait until the payment has this `NUMBER` of confirmations on all nodes")
	f.StringVar(&wait.Nodes, "nodes", converge.All.String(), "with --wait, the `NODES` that must agree: all, quorum or a number")
	f.DurationVar(&wait.Timeout, "timeout", query.WaitTimeout, "with --wait, the maximum time to wait; 0 is unlimited")
	f.Bool("dry-run", false, "show the payment without sending it")
	f.Bool("sign-only", false, "print the signed payment in hex without sending it; to send it later, use a node's page or cairn rpc sendrawtransaction")
	quietFlag(cmd)
	f.Bool("yes", false, "send without asking for confirmation; without a terminal this is the default")
	return cmd
}

func quietFlag(cmd *cobra.Command) {
	cmd.Flags().Bool("quiet", false, "print only the payment's id, for scripts")
}

func runSend(env *cmdutil.Env, args []string, o *query.WaitOptions) error {
	wait, err := o.NewWaiter(env, "wait")
	if err != nil {
		return err
	}
	var pay *payment
	err = withWalletLocked(env, func(h *walletView) (err error) {
		wait.Dial = cmdutil.FixedNode(h.node)
		pay, err = h.send(env, args)
		return err
	})
	if err != nil {
		return err
	}
	if pay.sent {
		pay.next = o.CommandLine(env, pay.lastID())
	}
	pay.quiet = cmdutil.BoolFlag(env, "quiet")
	switch {
	case pay.sent && wait.Depth > 0:
		return waitForDepth(env, wait, pay)
	case pay.sent:
		return env.ShowDone(pay, pay.say)
	case !pay.DryRun && !env.JSON: // print only the hex to standard output, so that another program can read it
		pay.say(env.Err)
		for _, tx := range pay.txs {
			if _, err := fmt.Fprintf(env.Out, "%x\n", tx.Bytes()); err != nil {
				return err
			}
		}
		return nil
	}
	return env.Show(pay, pay.say)
}

func (v *walletView) send(env *cmdutil.Env, args []string) (*payment, error) {
	pay, err := v.pay(env, args)
	if err != nil {
		return nil, err
	}
	if err := checkFee(pay.Fee, pay.Amount, cmdutil.BoolFlag(env, "allow-high-fee")); err != nil {
		return nil, err
	}
	if cmdutil.BoolFlag(env, "dry-run") {
		pay.DryRun = true
		return pay, nil
	}
	if cmdutil.BoolFlag(env, "sign-only") {
		err := v.sign(env, pay.txs...)
		pay.markSigned()
		return pay, err
	}
	if err := confirm(env, pay.question()); err != nil {
		return nil, err
	}
	if err := v.sign(env, pay.txs...); err != nil {
		return nil, err
	}
	for i, tx := range pay.txs {
		if err := v.submit(env.Context(), tx, nil); err != nil {
			return nil, pay.stoppedAt(i, err)
		}
	}
	pay.markSent()
	return pay, nil
}

// paymentOrder contains the recipient and the amount that the user has specified.
type paymentOrder struct {
	invoice
	to     chain.Address
	amount chain.Amount // amount to pay; 0 with --all
}

// readOrder parses the arguments ADDRESS and AMOUNT. The first argument may also be a payment request, which may
// include the amount.
func (v *walletView) readOrder(env *cmdutil.Env, args []string) (o paymentOrder, err error) {
	o.invoice = invoice{Address: cmdutil.Sanitize(args[0])}
	if request := sanitizeRequest(args[0]); isURI(request) {
		if o.invoice, err = parseURI(request); err != nil {
			return o, cmdutil.Usagef("%w", err)
		}
	}
	if o.to, err = v.params.ParseAddress(o.Address); err != nil {
		return o, cmdutil.Usagef("%w", err)
	}
	asked := chain.Amount(o.Amount)
	switch {
	case cmdutil.BoolFlag(env, "all"):
		return o, nil
	case len(args) == 1 && asked == 0:
		return o, cmdutil.Usagef("AMOUNT is missing: the payment request does not include one")
	case len(args) == 1:
		o.amount = asked
		return o, nil
	}
	if o.amount, err = ParseAmount(args[1]); err != nil {
		return o, err
	}
	if asked > 0 && asked != o.amount {
		return o, cmdutil.Usagef("the payment request asks for %v CRN, not for %v: omit AMOUNT, or pay to its address %s", asked, o.amount, o.Address)
	}
	return o, nil
}

// pay builds the payment without signing it.
func (v *walletView) pay(env *cmdutil.Env, args []string) (*payment, error) {
	o, err := v.readOrder(env, args)
	if err != nil {
		return nil, err
	}
	rate, err := v.feeRate(env)
	if err != nil {
		return nil, err
	}
	request, err := v.request(env.Context(), rate)
	if err != nil {
		return nil, err
	}
	request.To = []chain.Output{{Value: o.amount, To: o.to}}
	request.All, request.Memo = cmdutil.BoolFlag(env, "all"), []byte(cmdutil.StringFlag(env, "memo"))
	list, err := v.build(request)
	if short := (*wallet.NotEnough)(nil); !request.All && errors.As(err, &short) && short.Have >= o.amount {
		err = fmt.Errorf("%w; to send everything minus the fee, give --all instead of an amount", err)
	}
	if err != nil {
		return nil, err
	}
	pay := &payment{
		To: o.Address, Label: rpc.Clean(o.Label), FeeRate: uint64(rate), Memo: cmdutil.StringFlag(env, "memo"), Network: v.params.Name,
	}
	pay.add(list)
	return pay, nil
}

// checkFee returns an error if the fee is too high in relation to the amount. If the last argument is true, any fee
// is allowed.
func checkFee(fee, amount rpc.Amount, allowed bool) error {
	if allowed || fee <= amount/highFee {
		return nil
	}
	return fmt.Errorf("the fee of %v CRN is above %d %% of the %v CRN to be paid: lower --fee-rate, pay more at once, or add --allow-high-fee",
		fee, 100/highFee, amount)
}

// waitForDepth waits until the payment has the requested depth. Then it prints the payment and the outcome of the
// wait.
func waitForDepth(env *cmdutil.Env, w *query.Waiter, pay *payment) error {
	result, err := w.RunEach(env.Context(), pay.txs)
	if err != nil {
		return cmdutil.Unknown(fmt.Errorf("%v was sent, but: %w", result.ID, err))
	}
	result.NextCommand = pay.next
	pay.Waited = &result
	if err := env.ShowDone(pay, pay.say); err != nil {
		return err
	}
	return result.ExitError()
}

// confirm asks the user a yes-or-no question. If the answer is not yes, confirm returns an error. With --yes or
// without a terminal, it returns nil without asking.
func confirm(env *cmdutil.Env, question string) error {
	if _, ok := env.Terminal(); !ok || cmdutil.BoolFlag(env, "yes") {
		return nil
	}
	typed, err := env.ReadLine(question + " [y/N] ")
	if t := strings.ToLower(typed); err == nil && (t == "y" || t == "yes") {
		return nil
	}
	return errors.New("nothing was sent")
}
