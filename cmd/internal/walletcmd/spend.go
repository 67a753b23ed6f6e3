package walletcmd

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/valuetext"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/wallet"
)

// spendOptions contains the flags that `cairn send`, `cairn bump` and `cairn cancel` have in common.
type spendOptions struct {
	passphraseOptions
	feeOptions
	dryRun, yes bool
}

// addFlags adds the flags to a command. The last argument is the description of --yes.
func (o *spendOptions) addFlags(cmd *cobra.Command, yes string) {
	cmdutil.WithNodeFlags(cmd)
	localwallet.AddFlag(cmd)
	o.passphraseOptions.addFlags(cmd)
	o.feeOptions.addFlags(cmd)
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "show the payment without sending it")
	cmd.Flags().BoolVarP(&o.yes, "yes", "y", false, yes)
}

// spender builds, signs and sends the payments of one command.
type spender struct {
	*spendOptions
	*walletview.View
	env *cmdutil.Env
}

// withSpender opens the wallet, locks it, reads it and calls do. The lock prevents other programs from spending the
// same coins at the same time. With --dry-run, the wallet is not locked. For read, see walletview.Options.Use.
func (o *spendOptions) withSpender(env *cmdutil.Env, read func(*walletview.View) error, do func(*spender) error) error {
	if err := checkSpendFlags(env); err != nil {
		return err
	}
	w, err := localwallet.Open(env)
	if err != nil {
		return err
	}
	if !o.dryRun {
		stopNote := env.NoteLockWait("another command that uses the wallet, and may be asking a question")
		release, err := w.Lock(env.Context())
		stopNote()
		if err != nil {
			return err
		}
		defer func() {
			if failed := release(); failed != nil { // print only a warning, because the payment may have been sent
				fmt.Fprintf(env.Err, "could not release the wallet's lock: %v\n", failed)
			}
		}()
	}
	v, err := localwallet.LoadView(env, w, walletview.Options{Use: read, Writes: o.writeMode()})
	if err != nil {
		return err
	}
	return do(&spender{o, v, env})
}

// checkSpendFlags refuses flags that a payment would ignore.
func checkSpendFlags(env *cmdutil.Env) error {
	if env.IsTyped("fee-rate") && env.IsTyped("within") {
		return cmdutil.Usagef("--fee-rate and --within both set the fee: omit one of them")
	}
	return nil
}

// writeMode returns whether a reading must write the wallet's files. If so, the wallet must be locked.
func (o *spendOptions) writeMode() walletview.WriteMode {
	if o.dryRun {
		return walletview.MayWrite
	}
	return walletview.MustWrite
}

// reload replaces the view by that of a new reading. For read, see walletview.Options.Use.
func (s *spender) reload(read func(*walletview.View) error) error {
	v, err := walletview.Load(s.env.Context(), s.Node, s.Wallet, walletview.Options{Use: read, Writes: s.writeMode()})
	if err == nil {
		s.View = v
	}
	return err
}

// newPaymentRequest returns a wallet.Request with the fee rate, and the confirmed coins that no unconfirmed payment
// spends. Its change address is provisional; see finaliseChangeAddress.
func (s *spender) newPaymentRequest() (wallet.Request, error) {
	rate, err := s.feeRate(s.env, s.Node)
	if err != nil {
		return wallet.Request{}, err
	}
	change, err := s.Wallet.Address(wallet.Change, s.NextIndex(wallet.Change))
	r := wallet.Request{Height: s.Height + 1, Params: s.Params, Change: change, FeeRate: rate, Draw: randomDraw()}
	r.Unlisted = chain.Amount(s.UnlistedRewards().Total)
	for _, c := range s.Coins {
		if c.SpentBy == nil && c.Confirmed {
			r.Coins = append(r.Coins, c.Coin)
		}
	}
	return r, err
}

// randomDraw returns an unpredictable number.
func randomDraw() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // rand.Read never returns an error
	return binary.LittleEndian.Uint64(b[:])
}

// finaliseChangeAddress replaces the provisional address of a payment's change. The final one depends on the inputs, so
// it is known only after the coins have been selected.
func (s *spender) finaliseChangeAddress(tx *chain.Tx, provisional chain.Address, change chain.Amount) (err error) {
	if i := slices.Index(tx.Outputs, chain.Output{Value: change, To: provisional}); i >= 0 {
		tx.Outputs[i].To, err = s.ChangeAddress(tx.Inputs)
	}
	return err
}

// explainShortfall completes the error that is returned if the wallet does not have enough coins for a payment. It adds
// how much the wallet can spend later, without the coins for which counted returns true.
func (s *spender) explainShortfall(err error, counted func(walletview.Coin) bool) error {
	if !errors.Is(err, wallet.ErrNotEnough) {
		return err
	}
	if len(s.Coins) == 0 {
		advice := fundingAdvice(s.env, s.Wallet)
		return fmt.Errorf("%w; the wallet is empty%s", err, valuetext.Unless(advice == "", ": "+advice))
	}
	var busy, coming rpc.Amount
	for _, c := range s.Coins {
		switch {
		case counted(c):
		case !c.Confirmed && c.SpentBy == nil:
			coming += rpc.Amount(c.Value)
		case c.Confirmed && c.SpentBy != nil:
			busy += rpc.Amount(c.Value)
		}
	}
	if busy > 0 {
		err = fmt.Errorf("%w; waiting payments spend another %v CRN: `%s` shows them", err, busy.Text(),
			s.env.ToSameNode("cairn wallet history"))
	}
	if coming > 0 {
		err = fmt.Errorf("%w; another %v CRN can be spent once they are in a block", err, coming.Text())
	}
	return err
}

// askToConfirm asks the user a yes-or-no question. If the answer is not yes, askToConfirm returns an error. With --yes
// or without a terminal, it returns nil without asking.
func (s *spender) askToConfirm(question string) error {
	if _, ok := s.env.Terminal(); !ok || s.yes {
		return nil
	}
	if s.env.Confirm(question) {
		return nil
	}
	return errors.New("nothing was sent")
}

// sign unlocks the wallet's keys and signs transactions. It marks their change addresses as used, so that the next
// payment takes another one even if the program crashes before it has sent them.
func (s *spender) sign(txs ...*chain.Tx) error {
	keys, err := s.unlock(s.env, s.Wallet)
	if err != nil {
		return err
	}
	var used wallet.Usage
	for _, tx := range txs {
		if err := keys.SignAt(tx, s.Params.GenesisID(), s.Locate); err != nil {
			return err
		}
		if i, at := s.findChangeOutput(tx); i >= 0 {
			used.Change = max(used.Change, at+1)
		}
	}
	return s.Wallet.Advance(used)
}

// findChangeOutput returns the index of the output that pays the change to this wallet, or −1 if there is none. It also
// returns the index of the change address.
func (s *spender) findChangeOutput(tx *chain.Tx) (output int, address uint32) {
	for i, o := range tx.Outputs {
		if at, ok := s.Locate(o.To); ok && at.Branch == wallet.Change {
			return i, at.Index
		}
	}
	return -1, 0
}
