package walletcmd

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
	"cairn/wallet"
)

// A broadcast hands one signed payment to the node. Each of its errors says whether the payment was sent.
type broadcast struct {
	env      *cmdutil.Env
	node     *rpc.Client
	tx       *chain.Tx
	replaces *chain.Hash // nil for a new payment
}

// noun returns what messages call the payment. The failure of a replacement must not read like that of the original.
func (b *broadcast) noun() string {
	if b.replaces != nil && *b.replaces != b.tx.ID() {
		return "replacement"
	}
	return "payment"
}

// spendersTimeout limits fetchSpenders, because a suspended node accepts a call, but never answers it.
const spendersTimeout = 15 * time.Second

// fetchSpenders returns the payments in the mempool that spend the same coins, or none if the node does not say. It
// also proves that the node still answers, because the question and the passphrase may have taken minutes.
func (b *broadcast) fetchSpenders() (ids []chain.Hash, _ error) {
	ctx, cancel := context.WithTimeoutCause(b.env.Context(), spendersTimeout, fmt.Errorf("no answer within %v", spendersTimeout))
	defer cancel()
	var coins []rpc.Spent
	for _, in := range b.tx.Inputs {
		coins = append(coins, rpc.Spent{Tx: in.Prev.Tx, Index: in.Prev.Index})
	}
	coins, err := nodeclient.Call[[]rpc.Spent](ctx, b.node, "gettxspendingprevout", coins)
	if err != nil { // the node, or a proxy before it, may refuse only this method
		err = b.node.Call(ctx, "getstatus", nil)
	}
	if err != nil || b.env.Context().Err() != nil {
		return nil, b.notSent(err)
	}
	for _, c := range coins {
		if c.By != nil {
			ids = append(ids, *c.By)
		}
	}
	return ids, nil
}

// checkSpenders returns an error if the payment would displace any but the one that it is meant to replace.
func (b *broadcast) checkSpenders(ids []chain.Hash) error {
	for _, id := range ids {
		isOriginal := b.replaces != nil && id == *b.replaces
		if !isOriginal && id != b.tx.ID() { // a copy of the wallet may have made the very same payment
			return b.notSent(fmt.Errorf("the payment %v has spent its coins meanwhile; `%s` shows that one",
				id, b.env.ToSameNode("cairn wallet history")))
		}
	}
	return nil
}

// notSent returns the error for a payment that has not left the program.
func (b *broadcast) notSent(cause error) error {
	if b.env.Context().Err() != nil {
		return cmdutil.Unknown(fmt.Errorf("interrupted: this %s was not sent", b.noun())) // the exit code of an interrupt
	}
	return fmt.Errorf("this %s was not sent: %w", b.noun(), cause)
}

// sendRecorded records the payment in the wallet's journal, and then sends it. If the program crashes in between, the
// history shows the payment as lost, which is correct.
func (b *broadcast) sendRecorded(w *wallet.Wallet) error {
	note := wallet.Record{Tx: b.tx, Time: time.Now().Unix(), Made: true, Replaces: b.replaces}
	if err := w.Record(note); err != nil {
		return b.notSent(err)
	}
	err := b.send()
	if note.Refused = isRejection(err); note.Refused {
		return errors.Join(err, w.Record(note))
	}
	return err
}

// send sends the payment to the node. The last argument of sendrawtransaction is 0, which turns off the node's own
// limit on fees, because checkFee has already checked the fee.
func (b *broadcast) send() error {
	id, err := nodeclient.Call[chain.Hash](b.env.Context(), b.node, "sendrawtransaction", hex.EncodeToString(b.tx.Bytes()), 0)
	switch {
	case errors.Is(err, rpc.TxInChain.Err()):
		return nil
	case isRejection(err):
		return fmt.Errorf("the node rejected the %s: %w; this %[1]s was not sent", b.noun(), err)
	case err != nil:
		return cmdutil.Unknown(fmt.Errorf("the node may or may not have accepted the %s %v; check with `%s`: %w",
			b.noun(), b.tx.ID(), b.env.ToSameNode("cairn wallet history"), err))
	case id != b.tx.ID():
		return fmt.Errorf("the node returned id %v instead of the payment's id %v: do not trust this node", id, b.tx.ID())
	}
	return nil
}

// rejections are the errors with which a node answers sendrawtransaction only if it has not accepted the payment. After
// any other error, such as a failure to write to disk, the payment may be in the mempool.
var rejections = []rpc.Code{
	rpc.TxError, rpc.TxRejected, rpc.Decoding, rpc.WrongType, rpc.InvalidParameter, rpc.InvalidRequest, rpc.UnknownMethod, rpc.ParseError,
}

// isRejection reports whether err proves that the node has not accepted a payment.
func isRejection(err error) bool {
	return slices.ContainsFunc(rejections, func(c rpc.Code) bool { return errors.Is(err, c.Err()) })
}
