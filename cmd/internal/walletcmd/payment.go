package walletcmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
	"cairn/wallet"
)

// payment is the result of `cairn send`. With --all, the payment may consist of several transactions. In that case,
// the amounts are totals, and Parts contains the id and the hex of each transaction.
type payment struct {
	paymentTx
	To      string     `json:"to"`
	Name    string     `json:"name,omitempty"`    // the name that the user gave instead of an address
	Label   string     `json:"label,omitempty"`   // name of the recipient according to the payment request
	Message string     `json:"message,omitempty"` // purpose according to the payment request
	Payees  payeeList  `json:"payees,omitempty"`  // if the user has given a list; Amount is then their total
	Change  rpc.Amount `json:"change"`
	// with --all, total value of the coins that were not spent, because they cost more to spend than they are worth
	Left    rpc.Amount               `json:"left,omitempty"`
	FeeRate uint64                   `json:"fee_rate"` // fee rate in grains per 1000 bytes
	Memo    string                   `json:"memo,omitempty"`
	Network string                   `json:"network"`
	DryRun  bool                     `json:"dry_run,omitempty"`
	Parts   []paymentTx              `json:"payments,omitempty"`
	Waited  *confirmation.WaitResult `json:"waited,omitempty"`

	AncestorFee rpc.Amount `json:"ancestor_fee,omitempty"` // the part of the fee that pays for unconfirmed ancestors

	Incomplete string `json:"incomplete,omitempty"` // with --all, why the wallet may have further coins
	remainder
	classPayment

	txs   []*chain.Tx
	sent  bool
	dust  wallet.Dust // number and total value of the coins that were not spent, because they cost more to spend than they are worth
	next  string      // command line that waits until the payment is confirmed
	watch string      // command line that shows its depth on all nodes
	waits bool        // whether the command goes on to wait for confirmations
	quiet bool        // whether to print nothing but the ids of the transactions
}

// paymentTx is one transaction of a payment.
type paymentTx struct {
	ID     *chain.Hash `json:"txid,omitempty"` // id of the transaction; nil if it was not sent
	Amount rpc.Amount  `json:"amount"`
	Fee    rpc.Amount  `json:"fee"`
	Inputs int         `json:"inputs"`
	Size   int         `json:"size"`          // size of the transaction in bytes
	Hex    rpc.Hex     `json:"hex,omitempty"` // encoded transaction if it was signed, but not sent
}

func (p *payment) addTxs(d draft) {
	p.AncestorFee = rpc.Amount(d.ancestorFee)
	for _, one := range d.payments {
		part := paymentTx{Amount: rpc.Amount(one.Sent), Fee: rpc.Amount(one.Fee), Inputs: one.Inputs, Size: one.Size}
		if len(d.payments) > 1 {
			p.Parts = append(p.Parts, part)
		}
		p.txs = append(p.txs, one.Tx)
		p.Amount, p.Fee = p.Amount+part.Amount, p.Fee+part.Fee
		p.Inputs, p.Size = p.Inputs+part.Inputs, p.Size+part.Size
		p.Change += rpc.Amount(one.Change)
		p.Left += rpc.Amount(one.Dust.Value)
		p.dust.Coins, p.dust.Value = p.dust.Coins+one.Dust.Coins, p.dust.Value+one.Dust.Value
	}
}

// txSummaryAt returns the paymentTx of the transaction with the given index. If the payment has only one transaction,
// its paymentTx is embedded in the payment; otherwise it is an element of Parts.
func (p *payment) txSummaryAt(i int) *paymentTx {
	if len(p.txs) == 1 {
		return &p.paymentTx
	}
	return &p.Parts[i]
}

func (p *payment) recordSignedHex() {
	for i, tx := range p.txs {
		p.txSummaryAt(i).Hex = tx.Bytes()
	}
}

func (p *payment) markSent() {
	p.sent = true
	for i, tx := range p.txs {
		p.txSummaryAt(i).ID = new(tx.ID())
	}
}

func (p *payment) txIDs() []chain.Hash {
	ids := make([]chain.Hash, len(p.txs))
	for i, tx := range p.txs {
		ids[i] = tx.ID()
	}
	return ids
}

// shortIDs returns the abbreviated ids of the transactions, as the arguments of a command.
func (p *payment) shortIDs() string {
	var words []string
	for _, tx := range p.txs {
		words = append(words, tx.ID().Short())
	}
	return strings.Join(words, " ")
}

// partialSendError returns the error for a payment of which not all transactions could be sent. i is the number of
// transactions that were sent. Unless it is 0, the error contains this number, and the command line that lists them.
func (p *payment) partialSendError(i int, history string, err error) error {
	if i == 0 {
		return err
	}
	return fmt.Errorf("sent %d of %d payments, which `%s` lists; run the same command again to send the rest: %w", i, len(p.txs), history, err)
}

// recipient returns the name that the user gave, and the address. Either may be empty, but not both.
func (p *payment) recipient() (name, address string) {
	switch {
	case len(p.Payees) > 0:
		return p.Payees.String(), ""
	case len(p.Peers) > 0:
		return p.classPayment.recipient()
	}
	return p.Name, p.To
}

// requestText returns the label and the message of the payment request, or "" if there are none.
func (p *payment) requestText() string {
	return p.Label + valuetext.Unless(p.Label == "" || p.Message == "", ": ") + p.Message
}

// confirmationPrompt gives the address a line of its own, because the user must check it.
func (p *payment) confirmationPrompt() string {
	name, address := p.recipient()
	to := cmp.Or(name, "this address")
	if text := p.requestText(); text != "" {
		to = fmt.Sprintf("%s (%s)", to, text)
	}
	if n := len(p.txs); n > 1 {
		to = fmt.Sprintf("%s in %d payments", to, n)
	}
	question := fmt.Sprintf("Send %s to %s, fee %s%s?", inCRN(p.Amount), to, inCRN(p.Fee), formatAncestorFee(p.AncestorFee))
	return valuetext.Unless(address == "", "address  "+address+"\n") + question
}

func (p *payment) printOutcome(out io.Writer) {
	if !p.quiet {
		p.Waited.Print(out)
	}
}

func (p *payment) print(out io.Writer) {
	if p.quiet && p.sent {
		for _, tx := range p.txs {
			fmt.Fprintln(out, tx.ID())
		}
		return
	}
	switch {
	case p.DryRun:
		fmt.Fprintln(out, "would send (--dry-run)")
	case !p.sent:
		fmt.Fprintln(out, "signed, not sent: send it before your next payment, which may spend the same coins")
	default:
		for _, tx := range p.txs {
			fmt.Fprintf(out, "sent %v\n", tx.ID())
		}
	}
	p.Payees.print(out)
	var t terminal.Table
	name, address := p.recipient()
	addAmountRows(&t, inCRN(p.Amount), name, address)
	t.Row("fee", fmt.Sprintf("%s to the miner, for %d bytes%s", inCRN(p.Fee), p.Size, formatAncestorFee(p.AncestorFee)))
	t.Row("change", inCRN(p.Change)+" back to this wallet")
	t.Print(out, "  ")
	if text := p.requestText(); text != "" {
		terminal.Wrap(out, "  ", "requested as "+quote(text))
	}
	if n := len(p.txs); n > 1 {
		fmt.Fprintf(out, "  %d payments, because one can spend at most %d coins\n", n, p.Parts[0].Inputs)
	}
	if p.dust.Coins > 0 {
		fmt.Fprintf(out, "  not spent: %v\n", p.dust)
	}
	p.remainder.print(out, valuetext.Unless(p.Name == "" || len(p.Peers) > 0, cmdutil.ShellQuote(p.Name)))
	if p.Incomplete != "" {
		fmt.Fprintf(out, "  the wallet may have further coins: %s\n", p.Incomplete)
	}
	if p.sent && !p.waits {
		fmt.Fprintf(out, "To watch its confirmations: %s\n", p.watch)
	}
}

// addAmountRows adds the rows that say how much a recipient gets. Its name or its address may be empty.
func addAmountRows(t *terminal.Table, amount, name, address string) {
	t.Row("amount", amount+valuetext.Unless(name == "", " to "+name))
	if address != "" {
		t.Row("address", address)
	}
}
