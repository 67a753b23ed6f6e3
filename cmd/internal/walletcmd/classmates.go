package walletcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

// classPayment says which classmates a payment pays.
type classPayment struct {
	Peers   []rpc.Classmate `json:"peers,omitempty"`    // each gets the same amount
	LeftOut []leftOut       `json:"left_out,omitempty"` // with peer:all, the other nodes

	toAll bool
}

// leftOut is a node that peer:all does not pay.
type leftOut struct {
	rpc.Classmate
	Why string `json:"why"`
}

// chooseClassmates returns the classmates that the word after peer: means.
func (s *spender) chooseClassmates(word string) (c classPayment, err error) {
	class, err := s.fetchRoster()
	if err != nil {
		return c, err
	}
	if classmate.IsAll(word) {
		c, err = chooseAll(class, s.ownsAddress)
	} else {
		c, err = chooseOne(class, word)
	}
	if err == nil {
		return c, nil
	}
	if net, failed := nodeclient.Call[rpc.NetworkInfo](s.env.Context(), s.Node, "getnetworkinfo"); failed == nil && !net.Active {
		err = fmt.Errorf("%w; your node is disconnected: `cairn peers on` reconnects it", err)
	}
	return c, class.markIfNoClass(err)
}

func (s *spender) ownsAddress(text string) bool {
	a, err := s.Params.ParseAddress(text)
	return err == nil && s.Owns(a)
}

// chooseOne returns the only node that a word fits, if it can be paid.
func chooseOne(class roster, word string) (classPayment, error) {
	found, typed := class.Find(word), classmate.Prefix+word
	switch {
	case len(found) == 0:
		return classPayment{}, cmdutil.Usagef("%q fits no node that is heard now; %s", typed, class.describeChoices())
	case len(found) > 1:
		return classPayment{}, cmdutil.Usagef("%q fits %d nodes, so nothing was sent: ask the recipient for the id that "+
			"\"cairn peers\" shows for its own node, and choose among %s", typed, len(found), class.describeRivals(found))
	case !isPayable(found[0]):
		return classPayment{}, cmdutil.Usagef("%s cannot be paid, because it %s; %s",
			describeClassmate(&found[0]), class.obstacle(found[0]), class.describeChoices())
	}
	return classPayment{Peers: found}, nil
}

// chooseAll returns the nodes that can be paid, each address once, and the others. isOwn reports whether an address
// belongs to the paying wallet.
func chooseAll(class roster, isOwn func(address string) bool) (classPayment, error) {
	c := classPayment{toAll: true}
	for _, n := range class.Class {
		same := slices.IndexFunc(c.Peers, func(paid rpc.Classmate) bool { return paid.Address == n.Address })
		switch {
		case n.Self:
		case !isPayable(n):
			c.leaveOut(n, class.obstacle(n))
		case isOwn(n.Address):
			c.leaveOut(n, "offers an address of this wallet")
		case same >= 0:
			c.leaveOut(n, "offers the same address as "+c.Peers[same].Payee)
		default:
			c.Peers = append(c.Peers, n)
		}
	}
	if len(c.Peers) > 0 {
		return c, nil
	}
	reasons := []string{"no classmate can be paid now"}
	hasJoined := func(n leftOut) bool { return hasOffer(n.Classmate) }
	if invite := class.inviteCommand(); invite != "" && !slices.ContainsFunc(c.LeftOut, hasJoined) {
		reasons[0] += ": students join with the code that " + invite + " prints"
	}
	for _, n := range c.LeftOut {
		reasons = append(reasons, describeClassmate(&n.Classmate)+" "+n.Why)
	}
	return c, cmdutil.Usagef("%s", strings.Join(reasons, "; "))
}

func (c *classPayment) leaveOut(n rpc.Classmate, why string) {
	c.LeftOut = append(c.LeftOut, leftOut{n, why})
}

// quote quotes a peer's text. It removes backticks, which would make a part of it a suggested command.
func quote(text string) string { return `"` + strings.ReplaceAll(rpc.Clean(text), "`", "'") + `"` }

// describeClassmate returns the word that pays a node, with its id or, if the word is the id, its name.
func describeClassmate(n *rpc.Classmate) string {
	switch word, _ := classmate.CutPrefix(n.Payee); {
	case n.IsCalled(word):
		return fmt.Sprintf("%s (node %s)", n.Payee, valuetext.ShortPeer(n.ID))
	case n.Name == "":
		return n.Payee
	}
	return fmt.Sprintf("%s (called %s)", n.Payee, quote(n.Name))
}

// classmateInstead handles a plain name that is none of the user's. It returns the classmate with this name if the user
// will be asked before the payment. Otherwise it returns unknown, with the commands that pay such classmates.
func (s *spender) classmateInstead(name, amount string, willAsk bool, unknown error) (classPayment, error) {
	class, _ := s.fetchRoster() // without it, the name is simply unknown
	var commands []string
	for _, word := range class.payeesCalled(name) {
		commands = append(commands, fmt.Sprintf("`cairn send %s %s`", word, amount))
	}
	if len(commands) == 0 {
		return classPayment{}, class.markIfNoClass(cmdutil.Usagef("%w", unknown))
	}
	if c, err := chooseOne(class, name); err == nil && willAsk {
		return c, nil
	}
	return classPayment{}, cmdutil.Usagef("%q is not an address, nor one of your names on %s; to pay a classmate who uses this name, run %s",
		name, s.Params.Name, strings.Join(commands, " or "))
}

// outputs returns an output with the given amount for each classmate.
func (c *classPayment) outputs(p *chain.Params, amount chain.Amount) (list []chain.Output, err error) {
	for _, n := range c.Peers {
		to, err := p.ParseAddress(n.Address)
		if err != nil {
			return nil, fmt.Errorf("the offer of %s: %w", n.Payee, err)
		}
		list = append(list, chain.Output{Value: amount, To: to})
	}
	return list, nil
}

// recipient names the classmates in a payment's question and summary. Only a single one has an address.
func (c *classPayment) recipient() (name, address string) {
	if c.toAll {
		return english.Plural(len(c.Peers), "classmate", "classmates"), ""
	}
	return describeClassmate(&c.Peers[0]), c.Peers[0].Address
}

// printList lists the nodes that peer:all pays, and those that it leaves out.
func (c *classPayment) printList(out io.Writer, each rpc.Amount) {
	var paid, others terminal.Table
	for _, n := range c.Peers {
		paid.Row(describeClassmate(&n), n.Address)
	}
	fmt.Fprintf(out, "%v CRN each to:\n", each.Text())
	paid.Print(out, "  ")
	for _, n := range c.LeftOut {
		others.Row(describeClassmate(&n.Classmate), n.Why)
	}
	if len(others) > 0 {
		fmt.Fprintln(out, "left out:")
		others.Print(out, "  ")
	}
}
