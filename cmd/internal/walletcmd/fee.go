package walletcmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

const (
	usualWithin = 2    // default of --within, in blocks
	maxWithin   = 1008 // highest target that estimatesmartfee accepts, in blocks
	highFee     = 10   // a fee of more than 1/highFee of the amount is refused without --allow-high-fee
)

// feeOptions contains the flags that determine the fee of a payment.
type feeOptions struct {
	rate      uint64
	within    uint
	allowHigh bool
}

func (o *feeOptions) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.Uint64Var(&o.rate, "fee-rate", localwallet.UsualFeeRate,
		"the fee in `GRAINS` per 1000 bytes; if not set, the node's estimate is used if it has one")
	f.UintVar(&o.within, "within", usualWithin, "estimate the fee for a confirmation within this many `BLOCKS`")
	f.BoolVar(&o.allowHigh, "allow-high-fee", false, "allow a fee above 10 % of the amount")
}

// hasFixedRate reports whether --fee-rate applies. A typed --within overrides a rate from the settings.
func hasFixedRate(env *cmdutil.Env) bool { return env.IsSet("fee-rate") && !env.IsTyped("within") }

// feeRate returns the fee rate that --fee-rate sets, or else the node's estimate. The result is never below the current
// minimum of the node's mempool.
func (o *feeOptions) feeRate(env *cmdutil.Env, node *rpc.Client) (chain.Amount, error) {
	if !hasFixedRate(env) {
		return estimateFeeRate(env.Context(), node, o.within)
	}
	info, err := nodeclient.Call[rpc.PoolInfo](env.Context(), node, "getmempoolinfo")
	if err == nil && o.rate < uint64(info.MinFee) {
		err = cmdutil.Usagef("%w %d: the node's mempool currently requires at least %d grains per 1000 bytes",
			flagname.Wrong("fee-rate"), o.rate, info.MinFee)
	}
	return chain.Amount(o.rate), err
}

// paysForAncestors reports whether a fee also covers what the payment's unconfirmed ancestors lack. A rate that the
// user has given applies only to the payment's own size.
func (s *spender) paysForAncestors() bool { return !hasFixedRate(s.env) }

// estimateFeeRate returns the fee rate at which the node expects a payment to be confirmed within the given number of
// blocks.
func estimateFeeRate(ctx context.Context, node *rpc.Client, within uint) (chain.Amount, error) {
	info, err := nodeclient.Call[rpc.PoolInfo](ctx, node, "getmempoolinfo")
	if err != nil {
		return 0, err
	}
	guess, err := nodeclient.Call[struct {
		FeeRate rpc.Amount // estimated fee rate in CRN per 1000 bytes; 0 if the node has no estimate
	}](ctx, node, "estimatesmartfee", min(max(1, within), maxWithin))
	if err != nil && !nodeclient.IsRefusal(err) {
		return 0, err
	}
	return chain.Amount(max(cmp.Or(guess.FeeRate, localwallet.UsualFeeRate), info.MinFee)), nil
}

// checkFee returns an error if the fee is too high in relation to the amount, unless the user has allowed that.
func (o *feeOptions) checkFee(fee, amount rpc.Amount) error {
	if o.allowHigh || fee <= amount/highFee {
		return nil
	}
	return fmt.Errorf("the fee of %v CRN is above %d %% of the %v CRN to be paid: lower --fee-rate, pay more at once, or add --allow-high-fee",
		fee.Text(), 100/highFee, amount.Text())
}
