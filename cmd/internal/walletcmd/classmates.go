package walletcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/classmate"
	"cairn/internal/english"
	"cairn/rpc"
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

// fetchClass returns the nodes that the node hears or misses, and the node itself.
func (s *spender) fetchClass() (classmate.Class, error) {
	class, err := cmdutil.Call[classmate.Class](s.env.Context(), s.Node, "listclassmates")
	if errors.Is(err, rpc.UnknownMethod.Err()) {
		return nil, errors.New("your node's version does not know the addresses of classmates: `cairn node restart` starts this version")
	}
	slices.SortFunc(class, func(a, b rpc.Classmate) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return class, err
}

// chooseClassmates returns the classmates that the word after peer: means.
func (s *spender) chooseClassmates(word string) (classPayment, error) {
	class, err := s.fetchClass()
	if err != nil {
		return classPayment{}, err
	}
	if classmate.IsAll(word) {
		return chooseAll(class, s.ownsAddress)
	}
	n, err := chooseOne(class, word)
	return classPayment{Peers: []rpc.Classmate{n}}, err
}

func (s *spender) ownsAddress(text string) bool {
	a, err := s.Params.ParseAddress(text)
	return err == nil && s.Owns(a)
}

// chooseOne returns the only node that a word fits, if it can be paid.
func chooseOne(class classmate.Class, word string) (rpc.Classmate, error) {
	found, typed := class.Find(word), classmate.Prefix+word
	switch {
	case len(found) == 0:
		return rpc.Classmate{}, cmdutil.Usagef("%q fits no node that is heard now; %s", typed, describeChoices(class))
	case len(found) > 1:
		return rpc.Classmate{}, cmdutil.Usagef("%q fits %d nodes, so nothing was sent: ask the recipient for the id that "+
			"\"cairn peers\" shows for its own node, and choose among %s", typed, len(found), describeRivals(found))
	}
	if why := obstacle(&found[0]); why != "" {
		return rpc.Classmate{}, cmdutil.Usagef("%s cannot be paid, because it %s; %s", describeClassmate(&found[0]), why, describeChoices(class))
	}
	return found[0], nil
}

// obstacle says why a node cannot be paid, or returns "" if it can.
func obstacle(n *rpc.Classmate) string {
	switch {
	case n.Self:
		return "is this node"
	case !n.Heard:
		return "is not heard now"
	case n.Address == "":
		program, _, _ := strings.Cut(n.Agent, "(")
		return fmt.Sprintf("offers no address: it runs %s, and needs version 0.10.0 or later, a wallet, and --join or --invite; "+
			"nodes of earlier versions also do not relay its offer", quote(program))
	}
	return ""
}

// chooseAll returns the nodes that can be paid, each address once, and the others. isOwn reports whether an address
// belongs to the paying wallet.
func chooseAll(class classmate.Class, isOwn func(address string) bool) (classPayment, error) {
	c := classPayment{toAll: true}
	for _, n := range class {
		same := slices.IndexFunc(c.Peers, func(paid rpc.Classmate) bool { return paid.Address == n.Address })
		switch why := obstacle(&n); {
		case n.Self:
		case why != "":
			c.LeftOut = append(c.LeftOut, leftOut{n, why})
		case isOwn(n.Address):
			c.LeftOut = append(c.LeftOut, leftOut{n, "offers an address of this wallet"})
		case same >= 0:
			c.LeftOut = append(c.LeftOut, leftOut{n, "offers the same address as " + c.Peers[same].Payee})
		default:
			c.Peers = append(c.Peers, n)
		}
	}
	if len(c.Peers) > 0 {
		return c, nil
	}
	reasons := []string{"no classmate can be paid now: students join with the code that `cairn node restart --invite` prints"}
	for _, n := range c.LeftOut {
		reasons = append(reasons, describeClassmate(&n.Classmate)+" "+n.Why)
	}
	return c, cmdutil.Usagef("%s", strings.Join(reasons, "; "))
}

// quote quotes a peer's text. It removes backticks, which would make a part of it a suggested command.
func quote(text string) string { return `"` + strings.ReplaceAll(rpc.Clean(text), "`", "'") + `"` }

// describeClassmate returns the word that pays a node, with its id or, if the word is the id, its name.
func describeClassmate(n *rpc.Classmate) string {
	switch word, _ := classmate.CutPrefix(n.Payee); {
	case word == n.Name:
		return fmt.Sprintf("%s (node %s)", n.Payee, cmdutil.ShortPeer(n.ID))
	case n.Name == "":
		return n.Payee
	}
	return fmt.Sprintf("%s (called %s)", n.Payee, quote(n.Name))
}

// describeChoices lists the words that can be paid.
func describeChoices(class classmate.Class) string {
	var words []string
	for _, n := range class {
		if obstacle(&n) == "" {
			words = append(words, n.Payee)
		}
	}
	if len(words) == 0 {
		return "no node that is heard now offers an address"
	}
	return "you can pay " + strings.Join(words, ", ")
}

// describeRivals lists the nodes that one word fits.
func describeRivals(found classmate.Class) string {
	var list []string
	for _, n := range found {
		why, _, _ := strings.Cut(obstacle(&n), ":")
		list = append(list, n.Payee+cmdutil.Unless(why == "", " ("+why+")"))
	}
	return strings.Join(list, ", ")
}

// classmateInstead handles a plain name that is none of the user's. It returns the classmate with this name if the user
// will be asked before the payment. Otherwise it returns unknown, with the commands that pay such classmates.
func (s *spender) classmateInstead(name, amount string, willAsk bool, unknown error) (classPayment, error) {
	class, _ := s.fetchClass() // without it, the name is simply unknown
	var commands []string
	for _, n := range class {
		if n.IsCalled(name) && obstacle(&n) == "" {
			commands = append(commands, fmt.Sprintf("`cairn send %s %s`", n.Payee, amount))
		}
	}
	if len(commands) == 0 {
		return classPayment{}, cmdutil.Usagef("%w", unknown)
	}
	if n, err := chooseOne(class, name); err == nil && willAsk {
		return classPayment{Peers: []rpc.Classmate{n}}, nil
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

// recipient names the classmates in a payment's question and summary.
func (c *classPayment) recipient() string {
	if c.toAll {
		return english.Plural(len(c.Peers), "classmate", "classmates")
	}
	return describeClassmate(&c.Peers[0]) + ", " + c.Peers[0].Address
}

// printList lists the nodes that peer:all pays, and those that it leaves out.
func (c *classPayment) printList(out io.Writer, each rpc.Amount) {
	var paid, others cmdutil.Table
	for _, n := range c.Peers {
		paid.Row(describeClassmate(&n), n.Address)
	}
	fmt.Fprintf(out, "%v CRN each to:\n", each)
	paid.Print(out, "  ")
	for _, n := range c.LeftOut {
		others.Row(describeClassmate(&n.Classmate), n.Why)
	}
	if len(others) > 0 {
		fmt.Fprintln(out, "left out:")
		others.Print(out, "  ")
	}
}
