package query

import (
	"cmp"
	"io"
	"strings"

	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// sayParties prints who pays whom how much in a transaction.
func sayParties(out io.Writer, tx *rpc.Tx) {
	parties, amount := describeTransfer(tx)
	terminal.Wrap(out, "", strings.TrimSpace(parties+"  "+amount))
}

// describeTransfer returns texts such as "you → ben" and "5 CRN". The amount is "" if it is unknown.
func describeTransfer(tx *rpc.Tx) (parties, amount string) {
	transfer := tx.DeriveTransfer()
	from, to := valuetext.FormatParties(transfer)
	return from + " → " + to, valuetext.FormatPaid(transfer, rpc.Amount.Text)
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
	_, to := valuetext.FormatParties(coinbase.DeriveTransfer())
	return cmp.Or(to, unknown)
}
