package walletcmd

import (
	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/wallet/classmate"
)

// paymentOrder contains the recipients and the amount that the user has specified.
type paymentOrder struct {
	invoice.Request        // its address is "" for peer:all and for a list
	name            string // what the user typed instead of an address
	class           classPayment
	payees          payeeList      // nil unless the user has given a list
	outputs         []chain.Output // their values are 0 with --all
}

// sumOutputs returns the sum of the outputs, or chain.MaxAmount if that is less.
func sumOutputs(outputs []chain.Output) (sum chain.Amount) {
	for _, o := range outputs {
		var ok bool
		if sum, ok = sum.Plus(o.Value); !ok {
			return chain.MaxAmount
		}
	}
	return sum
}

// readOrder parses the arguments ADDRESS and AMOUNT, or a list of them. ADDRESS may also be a name, a classmate, or a
// payment request, which may include the amount.
func (o *sendOptions) readOrder(s *spender, args []string) (order paymentOrder, err error) {
	if isList(args) {
		return s.readList(args)
	}
	if order.Request, err = invoice.FromArgs(args); err != nil {
		return order, err
	}
	if _, err := s.Params.ParseAddress(order.Address); err != nil && !invoice.IsURI(valuetext.Sanitize(args[0])) {
		if err := o.resolveName(s, &order); err != nil {
			return order, err
		}
	}
	amount := chain.Amount(order.Amount)
	if o.all {
		amount = 0
	}
	if order.class.toAll {
		order.outputs, err = order.class.outputs(s.Params, amount)
		return order, err
	}
	to, err := s.Params.ParseAddress(order.Address)
	switch {
	case err != nil:
		return order, cmdutil.Usagef("%w", err)
	case amount == 0 && !o.all:
		return order, cmdutil.Usagef("AMOUNT is missing: the payment request does not include one")
	}
	order.outputs = []chain.Output{{Value: amount, To: to}}
	return order, nil
}

// resolveName replaces the name in an order's field Address. The user's own nodes and labels win over classmates.
func (o *sendOptions) resolveName(s *spender, order *paymentOrder) error {
	order.name, order.Address = order.Address, ""
	nodes := s.env.Target().Nodes()
	to, err := nodeclient.PayeeAddress(nodes, s.Params, order.name)
	switch word, isPeer := classmate.CutPrefix(order.name); {
	case err == nil:
		order.Address = s.Params.FormatAddress(to)
		return nil
	case nodes.On(s.Params).HasPayee(order.name):
		return cmdutil.Usagef("%w", err)
	case isPeer && classmate.IsAll(word) && o.all:
		return cmdutil.Usagef("peer:all pays the same amount to each classmate: give an AMOUNT instead of --all")
	case isPeer:
		order.class, err = s.chooseClassmates(word)
	case o.all:
		order.class, err = s.classmateInstead(word, "--all", o.willAsk(s), err)
	default:
		order.class, err = s.classmateInstead(word, order.Amount.Text(), o.willAsk(s), err)
	}
	if err == nil && !order.class.toAll {
		order.Address = order.class.Peers[0].Address
	}
	return err
}

// willAsk reports whether the user has to confirm the payment.
func (o *sendOptions) willAsk(s *spender) bool {
	_, onTerminal := s.env.Terminal()
	return onTerminal && !o.yes && !o.dryRun && !o.signOnly
}
