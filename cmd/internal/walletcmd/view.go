package walletcmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/wallet"
)

// walletView is a wallet together with its coins, which a node has returned.
type walletView struct {
	gap       uint32 // number of consecutive unused addresses after which the search for used ones ends
	node      *rpc.Client
	params    *chain.Params
	wallet    *wallet.Wallet
	addresses map[chain.Address]bool
	coins     []ownedCoin
	step      func() // called after each address, to advance the progress bar
}

// ownedCoin is a coin of the wallet, with the address to which it was paid.
type ownedCoin struct {
	rpc.Coin
	owner chain.Address
}

// openWalletView opens the wallet, and requests its coins from the node.
func openWalletView(env *cmdutil.Env) (*walletView, error) {
	w, err := Open(env)
	if err != nil {
		return nil, err
	}
	return newWalletView(env, w)
}

func newWalletView(env *cmdutil.Env, w *wallet.Wallet) (*walletView, error) {
	node, err := env.Dial()
	if err != nil {
		return nil, err
	}
	gap, err := searchedGap(env)
	if err != nil {
		return nil, err
	}
	h := &walletView{node: node, wallet: w, gap: gap, addresses: map[chain.Address]bool{}}
	step, finish := env.Progress(-1, "checking the wallet's addresses", "addresses")
	defer finish()
	h.step = func() { step(1) }
	return h, h.load(env.Context())
}

// withWalletLocked opens the wallet, locks it and calls the given function. The lock prevents other programs from
// spending the same coins at the same time. With --dry-run, the wallet is not locked.
func withWalletLocked(env *cmdutil.Env, do func(*walletView) error) (err error) {
	w, err := Open(env)
	if err != nil {
		return err
	}
	if !cmdutil.BoolFlag(env, "dry-run") {
		release, err := w.Lock(env.Context())
		if err != nil {
			return err
		}
		defer func() {
			if failed := release(); failed != nil { // print only a warning, because the payment may have been sent
				fmt.Fprintf(env.Err, "could not release the wallet's lock: %v\n", failed)
			}
		}()
	}
	h, err := newWalletView(env, w)
	if err != nil {
		return err
	}
	return do(h)
}

// mostGap is the largest valid value of --gap.
const mostGap = 100_000

func withGapFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().Uint("gap", wallet.Gap, "stop searching for used addresses after `N` unused ones in a row")
	return cmd
}

// searchedGap returns the value of --gap. If the command does not have this flag, it returns the default.
func searchedGap(env *cmdutil.Env) (uint32, error) {
	given := cmdutil.StringFlag(env, "gap")
	if given == "" {
		return wallet.Gap, nil
	}
	n, err := strconv.ParseUint(given, 10, 32)
	if err != nil || n < 1 || n > mostGap {
		return 0, cmdutil.Usagef("--gap %s: give a number from 1 to %d", given, mostGap)
	}
	return uint32(n), nil
}

// load finds all coins of the wallet. After a wallet has been restored from its words, it does not know which of its
// addresses were used, so load searches for these first.
func (v *walletView) load(ctx context.Context) (err error) {
	if v.params, err = v.node.Network(ctx); err != nil {
		return err
	}
	if err := v.wallet.For(v.params.Name); err != nil {
		return err
	}
	err = v.wallet.DiscoverBeyond(v.gap, func(row []chain.Address) (map[chain.Address]bool, error) { return v.coinsOf(ctx, row) })
	if err != nil {
		return err
	}
	all, err := v.wallet.Addresses(wallet.Gap)
	if err != nil {
		return err
	}
	_, err = v.coinsOf(ctx, all)
	return err
}

// coinsOf requests the coins of the given addresses, and adds them to v.coins. It skips addresses that have already
// been queried. For the others, it returns whether they were ever used.
func (v *walletView) coinsOf(ctx context.Context, row []chain.Address) (map[chain.Address]bool, error) {
	row = slices.DeleteFunc(slices.Clone(row), func(a chain.Address) bool { return v.addresses[a] })
	coins, err := askEach[[]rpc.Coin](ctx, v, "getaddresscoins", row, 0)
	if err != nil {
		return nil, err
	}
	used := map[chain.Address]bool{}
	var empty []chain.Address
	for i, a := range row {
		for _, c := range coins[i] {
			v.coins = append(v.coins, ownedCoin{c, a})
		}
		v.addresses[a], used[a] = true, len(coins[i]) > 0
		if !used[a] {
			empty = append(empty, a)
		}
		v.step()
	}
	past, err := askEach[[]rpc.Account](ctx, v, "getaddresshistory", empty, 1)
	for i, a := range empty {
		used[a] = err == nil && len(past[i]) > 0
	}
	return used, err
}

// askEach calls an RPC method once for each address, in one batch. Each call has two arguments: the address and the
// given number.
func askEach[T any](ctx context.Context, h *walletView, method string, row []chain.Address, with int) ([]T, error) {
	calls, results := make([]rpc.BatchCall, len(row)), make([]T, len(row))
	for i, a := range row {
		calls[i] = rpc.BatchCall{Method: method, Params: []any{h.params.FormatAddress(a), with}, Out: &results[i]}
	}
	err := h.node.CallBatch(ctx, calls)
	for _, c := range calls {
		err = cmp.Or(err, c.Err)
	}
	return results, err
}

// ownPayments returns the ids of the payments that this wallet has sent, according to its journal.
func (v *walletView) ownPayments() (map[chain.Hash]bool, error) {
	list, err := v.wallet.Records()
	ids := map[chain.Hash]bool{}
	for _, r := range list {
		if r.Made {
			ids[r.Tx.ID()] = true
		}
	}
	return ids, err
}

// request returns a wallet.Request with the coins that the wallet can spend. These are all confirmed coins that no
// unconfirmed payment spends.
func (v *walletView) request(ctx context.Context, rate chain.Amount) (wallet.Request, error) {
	height, err := cmdutil.Call[uint64](ctx, v.node, "getblockcount")
	if err != nil {
		return wallet.Request{}, err
	}
	change, err := v.wallet.Address(wallet.Change, v.wallet.Next(wallet.Change))
	r := wallet.Request{Height: height + 1, Params: v.params, Change: change, FeeRate: rate, Draw: randomDraw()}
	for _, c := range v.coins {
		if c.SpentBy == nil && c.Confirmations > 0 {
			r.Coins = append(r.Coins, c.coin())
		}
	}
	return r, err
}

// build returns an unsigned payment. With --all, it returns several payments if there are more coins than one
// transaction can spend. If the confirmed coins do not suffice, build also spends the change of this wallet's own
// unconfirmed payments. That is safe, because only this wallet can replace these payments.
func (v *walletView) build(r wallet.Request) ([]wallet.Payment, error) {
	list, err := buildPayments(r)
	if !errors.Is(err, wallet.ErrNotEnough) {
		return list, err
	}
	made, failed := v.ownPayments()
	if failed != nil {
		return nil, failed
	}
	n := len(r.Coins)
	for _, c := range v.coins {
		if c.SpentBy == nil && c.Confirmations == 0 && made[c.Tx] {
			young := c.coin()
			young.Height = r.Height
			r.Coins = append(r.Coins, young)
		}
	}
	if len(r.Coins) == n {
		return nil, v.shortfall(err, made, nil)
	}
	list, err = buildPayments(r)
	return list, v.shortfall(err, made, nil)
}

// buildPayments returns the requested payments. It spends only the coins in the request.
func buildPayments(r wallet.Request) ([]wallet.Payment, error) {
	if r.All {
		return wallet.BuildAll(r)
	}
	tx, sum, err := wallet.Build(r)
	return []wallet.Payment{{Tx: tx, Summary: sum}}, err
}

func (c ownedCoin) coin() chain.Coin {
	return chain.Coin{
		OutPoint: chain.OutPoint{Tx: c.Tx, Index: c.Index}, Value: chain.Amount(c.Amount),
		Owner: c.owner, Height: c.Height, Coinbase: c.Coinbase,
	}
}

// randomDraw returns an unpredictable number.
func randomDraw() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // rand.Read never returns an error
	return binary.LittleEndian.Uint64(b[:])
}

// feeRateFlags adds the flags that determine the fee of a payment.
func feeRateFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.Uint64("fee-rate", usualFeeRate, "the fee in `GRAINS` per 1000 bytes; if not set, the node's estimate is used if it has one")
	f.Uint("within", usualWithin, "estimate the fee for a confirmation within this many `BLOCKS`")
	f.Bool("allow-high-fee", false, "allow a fee above 10 % of the amount")
}

// feeRate returns the fee rate that --fee-rate sets. If the flag is not set, feeRate returns the node's estimate. The
// result is never below the current minimum of the node's mempool.
func (v *walletView) feeRate(env *cmdutil.Env) (chain.Amount, error) {
	rate := cmdutil.Must(env.Flags().GetUint64("fee-rate"))
	info, err := cmdutil.Call[rpc.PoolInfo](env.Context(), v.node, "getmempoolinfo")
	if err != nil {
		return 0, err
	}
	if env.Origin("fee-rate") != cmdutil.FromDefault {
		if rate < uint64(info.MinFee) {
			err = cmdutil.Usagef("--fee-rate %d: the node's mempool currently requires at least %d grains per 1000 bytes", rate, info.MinFee)
		}
		return chain.Amount(rate), err
	}
	return v.estimate(env.Context(), info, cmdutil.Must(env.Flags().GetUint("within")))
}

// estimate returns the fee rate at which the node expects a payment to be confirmed within the given number of
// blocks.
func (v *walletView) estimate(ctx context.Context, info rpc.PoolInfo, within uint) (chain.Amount, error) {
	guess, err := cmdutil.Call[struct {
		FeeRate rpc.Amount // estimated fee rate in CRN per 1000 bytes; 0 if the node has no estimate
	}](ctx, v.node, "estimatesmartfee", max(1, within))
	if err != nil && !cmdutil.IsRefusal(err) {
		return 0, err
	}
	rate := chain.Amount(usualFeeRate)
	if guess.FeeRate > 0 {
		rate = chain.Amount(guess.FeeRate)
	}
	return max(rate, chain.Amount(info.MinFee)), nil
}

// dust returns the number and value of the confirmed coins that cost more to spend than they are worth, at the
// current fee rate.
func (v *walletView) dust(ctx context.Context) (wallet.Dust, error) {
	info, err := cmdutil.Call[rpc.PoolInfo](ctx, v.node, "getmempoolinfo")
	if err != nil {
		return wallet.Dust{}, err
	}
	rate, err := v.estimate(ctx, info, usualWithin)
	var coins []chain.Coin
	for _, c := range v.coins {
		if c.SpentBy == nil && c.Confirmations > 0 && c.Mature {
			coins = append(coins, c.coin())
		}
	}
	return wallet.DustIn(coins, rate), err
}

// shortfall completes the error that is returned if the wallet does not have enough coins for a payment. It adds how
// much the wallet can spend later, without the coins that were already available for this payment. These are the
// outputs of the wallet's own payments, whose ids are in the given map, and the coins of the payment that is being
// replaced.
func (v *walletView) shortfall(err error, made map[chain.Hash]bool, replaced *chain.Hash) error {
	if !errors.Is(err, wallet.ErrNotEnough) {
		return err
	}
	var held, coming rpc.Amount
	for _, c := range v.coins {
		switch {
		case replaced != nil && (c.Tx == *replaced || c.SpentBy != nil && *c.SpentBy == *replaced):
		case c.Confirmations == 0 && c.SpentBy == nil && !made[c.Tx]:
			coming += c.Amount
		case c.SpentBy != nil && c.Confirmations > 0:
			held += c.Amount
		}
	}
	if held > 0 {
		err = fmt.Errorf("%w; unconfirmed payments spend another %v CRN: `cairn wallet history` shows them", err, held)
	}
	if coming > 0 {
		err = fmt.Errorf("%w; another %v CRN can be spent once they are confirmed", err, coming)
	}
	return err
}

// signAndSend asks the user the given question. If the answer is yes, it signs the payment and sends it to the node.
func (v *walletView) signAndSend(env *cmdutil.Env, tx *chain.Tx, replaces *chain.Hash, question string) (chain.Hash, error) {
	if err := confirm(env, question); err != nil {
		return chain.Hash{}, err
	}
	if err := v.sign(env, tx); err != nil {
		return chain.Hash{}, err
	}
	return tx.ID(), v.submit(env.Context(), tx, replaces)
}

// unlock decrypts the keys of a wallet. If they are encrypted with a passphrase, unlock reads it from a file or from
// the environment, or prompts the user.
func unlock(env *cmdutil.Env, w *wallet.Wallet) (*wallet.Keys, error) {
	if !w.Sealed() {
		return w.Unlock("")
	}
	pass, err := oldPassphrase(env)
	var keys *wallet.Keys
	if err == nil {
		keys, err = w.Unlock(pass)
	}
	if former, is := formerPassphrase(env); is && err != nil && former != pass {
		if keys, wrong := w.Unlock(former); wrong == nil {
			return keys, nil
		}
	}
	return keys, err
}

// sign unlocks the wallet's keys and signs transactions.
func (v *walletView) sign(env *cmdutil.Env, txs ...*chain.Tx) error {
	keys, err := unlock(env, v.wallet)
	if err != nil {
		return err
	}
	for _, tx := range txs {
		if err := keys.Sign(tx, v.params.GenesisID()); err != nil {
			return err
		}
		if err := v.useChange(tx); err != nil {
			return err
		}
	}
	return nil
}

// useChange checks whether tx pays to the wallet's next change address. If so, it marks this address as used, so that
// the next payment uses another one.
func (v *walletView) useChange(tx *chain.Tx) error {
	fresh, err := v.wallet.Address(wallet.Change, v.wallet.Next(wallet.Change))
	if err != nil {
		return err
	}
	for _, o := range tx.Outputs {
		if o.To == fresh {
			// Mark the address as used before the payment is sent. If the program crashes in between, the address is
			// skipped instead of being used twice.
			_, err := v.wallet.NextAddress(wallet.Change)
			return err
		}
	}
	return nil
}

// submit records a payment in the wallet's journal, and then sends it to the node. If the program crashes in between,
// the history shows the payment as lost, which is correct. The last argument of sendrawtransaction is 0, which turns
// off the node's own limit on fees, because checkFee has already checked the fee.
func (v *walletView) submit(ctx context.Context, tx *chain.Tx, replaces *chain.Hash) error {
	note := wallet.Record{Tx: tx, Time: time.Now().Unix(), Made: true, Replaces: replaces}
	if err := v.wallet.Record(note); err != nil {
		return err
	}
	id, err := cmdutil.Call[chain.Hash](ctx, v.node, "sendrawtransaction", hex.EncodeToString(tx.Bytes()), 0)
	switch {
	case cmdutil.IsRefusal(err):
		note.Refused = true
		return errors.Join(fmt.Errorf("the node rejected the payment: %w", err), v.wallet.Record(note))
	case err != nil:
		return cmdutil.Unknown(fmt.Errorf("the node may or may not have accepted the payment; check with `cairn tx %v`: %w", tx.ID(), err))
	case id != tx.ID():
		return fmt.Errorf("the node returned id %v instead of the payment's id %v: do not trust this node", id, tx.ID())
	}
	return nil
}
