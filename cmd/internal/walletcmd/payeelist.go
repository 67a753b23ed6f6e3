package walletcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

// A payeeList contains the recipients of a payment, each with its own amount.
type payeeList []payee

type payee struct {
	To     string     `json:"to"`
	Name   string     `json:"name,omitempty"`
	Amount rpc.Amount `json:"amount"`

	classmate string // for a classmate, the result of describeClassmate, because anybody can take any name
}

// String returns the number of payees, such as "2 payees".
func (list payeeList) String() string { return english.Plural(len(list), "payee", "payees") }

// print prints a row for each payee.
func (list payeeList) print(out io.Writer) {
	var t terminal.Table
	for _, p := range list {
		t.Row(inCRN(p.Amount), cmp.Or(p.classmate, p.Name, p.To))
	}
	alignAmounts(t, 0)
	t.Print(out, "  ")
}

// readList parses several pairs of ADDRESS and AMOUNT. Its error names every wrong pair.
func (s *spender) readList(args []string) (order paymentOrder, _ error) {
	r := listReader{params: s.Params, nodes: s.env.Target().Nodes(), roster: sync.OnceValues(s.fetchRoster), paidBy: map[chain.Address]int{}}
	var mistakes []string
	for i, pair := range splitPairs(args) {
		p, output, err := r.readPair(i+1, pair)
		if err != nil {
			mistakes = append(mistakes, fmt.Sprintf("pair %d: %v", i+1, err))
		}
		order.payees = append(order.payees, p)
		order.outputs = append(order.outputs, output)
	}
	if len(mistakes) > 0 {
		return order, cmdutil.Usagef("nobody was paid, because the list has %s:\n- %s",
			english.Plural(len(mistakes), "wrong pair", "wrong pairs"), strings.Join(mistakes, "\n- "))
	}
	return order, nil
}

// splitPairs divides the words of a list into pairs. A word without a partner stays alone, so that one missing word
// does not make all later pairs wrong.
func splitPairs(words []string) (pairs [][]string) {
	for len(words) > 0 {
		n := min(2, len(words))
		if len(words) > 2 && !isAmount(words[1]) && isAmount(words[2]) {
			n = 1
		}
		pairs = append(pairs, words[:n])
		words = words[n:]
	}
	return pairs
}

// A listReader resolves the pairs of one list.
type listReader struct {
	params *chain.Params
	nodes  localnode.Nodes
	roster func() (roster, error)
	paidBy map[chain.Address]int // for each address so far, the number of its pair
}

// readPair returns the payee and the output for a result of splitPairs. The first pair has the number 1.
func (r listReader) readPair(number int, pair []string) (payee, chain.Output, error) {
	word := valuetext.Sanitize(pair[0])
	switch {
	case invoice.IsURI(word):
		return payee{}, chain.Output{}, fmt.Errorf("%.80q is a payment request: pay it separately, or give its address", word)
	case len(pair) == 1 && isAmount(word):
		return payee{}, chain.Output{}, fmt.Errorf("the amount %.80q has no payee", word)
	case len(pair) == 1:
		return payee{}, chain.Output{}, fmt.Errorf("%.80q has no amount", strings.TrimSpace(pair[0]))
	}
	p, to, err := r.resolve(word)
	if err == nil {
		err = r.claim(number, word, to)
	}
	amount, wrongAmount := invoice.ParseAmount(pair[1])
	switch {
	case err != nil && wrongAmount != nil:
		err = fmt.Errorf("%w; %w", err, wrongAmount)
	case wrongAmount != nil:
		err = fmt.Errorf("for %s, %w", word, wrongAmount)
	}
	p.To = r.params.FormatAddress(to)
	p.Amount = rpc.Amount(amount)
	return p, chain.Output{Value: amount, To: to}, err
}

// claim records that a pair pays an address. It returns an error if an earlier pair does, or if nobody can own it.
func (r listReader) claim(number int, word string, to chain.Address) error {
	if earlier, isPaid := r.paidBy[to]; isPaid {
		return fmt.Errorf("%q means the same address as pair %d: give it once, with the total", word, earlier)
	}
	if !schnorr.IsPublicKey(to) {
		return fmt.Errorf("%q is not a valid key: the coins could never be spent", word)
	}
	r.paidBy[to] = number
	return nil
}

// resolve returns the names and the address of the payee that a word means. The user's own nodes and labels win over
// classmates.
func (r listReader) resolve(word string) (p payee, to chain.Address, err error) {
	if to, err = r.params.ParseAddress(word); err == nil {
		return p, to, nil
	}
	to, err = nodeclient.PayeeAddress(r.nodes, r.params, word)
	if err == nil || r.nodes.On(r.params).HasPayee(word) {
		return payee{Name: word}, to, err
	}
	called, isPeer := classmate.CutPrefix(word)
	if !isPeer {
		return p, to, r.explainUnknown(word, err)
	}
	n, err := r.findClassmate(called)
	if err != nil {
		return p, to, err
	}
	to, err = r.params.ParseAddress(n.Address)
	return payee{Name: word, classmate: describeClassmate(n)}, to, err
}

// findClassmate returns the classmate that the word after peer: means.
func (r listReader) findClassmate(word string) (*rpc.Classmate, error) {
	if classmate.IsAll(word) {
		return nil, errors.New("peer:all cannot be in a list: pay it separately, or name each classmate")
	}
	class, err := r.roster()
	if err != nil {
		return nil, err
	}
	c, err := chooseOne(class, word)
	if err != nil {
		return nil, err
	}
	return &c.Peers[0], nil
}

// explainUnknown returns the error for a word that is none of the user's names. It suggests no command, which would
// pay only a part of the list.
func (r listReader) explainUnknown(word string, unknown error) error {
	class, _ := r.roster() // without it, the name is simply unknown
	if words := class.payeesCalled(word); len(words) > 0 {
		return fmt.Errorf("%q is not one of your names; for the classmate, write %s", word, strings.Join(words, " or "))
	}
	if name, ok := errors.AsType[*localnode.UnknownPayeeError](unknown); ok {
		return errors.New(name.Brief())
	}
	return unknown
}
