package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// sayPayment prints who pays whom how much in a transaction, and below that its full id.
func sayPayment(out io.Writer, tx *rpc.Tx) {
	fee := ""
	if tx.Fee != nil {
		fee = "fee " + tx.Fee.Text()
	}
	sayParties(out, tx, fee)
	fmt.Fprintf(out, "  %v\n", tx.ID)
}

// sayParties prints who pays whom how much in a transaction, an optional remark, and the memo.
func sayParties(out io.Writer, tx *rpc.Tx, remark string) {
	transfer := tx.DeriveTransfer()
	from, to := cmdutil.FormatParties(transfer)
	details := []string{cmdutil.FormatPaid(transfer, rpc.Amount.Text), remark, rpc.Clean(tx.MemoText)}
	details = slices.DeleteFunc(details, func(text string) bool { return text == "" })
	cmdutil.Wrap(out, from+" → "+to+"  ", strings.Join(details, "  "))
}

// minerOf returns the name of a block's miner: the recipient of its coinbase, which is nil if it is unknown.
func minerOf(height uint64, coinbase *rpc.Tx) string {
	const unknown = "?"
	switch {
	case height == 0: // the genesis block is not mined
		return "none"
	case coinbase == nil:
		return unknown
	}
	_, to := cmdutil.FormatParties(coinbase.DeriveTransfer())
	return cmp.Or(to, unknown)
}
