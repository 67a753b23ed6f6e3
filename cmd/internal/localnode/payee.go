package localnode

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/internal/advice"
	"cairn/internal/english"
	"cairn/wallet"
)

// payee is a name that can be paid.
type payee struct {
	name   string
	target string // an address, or the path of a wallet
}

// payees returns the nodes, and the values of their --label.
func (nodes Nodes) payees() (list []payee) {
	for _, n := range nodes {
		list = append(list, payee{n.Name, n.Wallet})
		if n.Kind == Usual {
			list = append(list, payee{Home, n.Wallet})
		}
		for _, label := range n.Last.Labels {
			name, target, _ := strings.Cut(label, "=")
			list = append(list, payee{name, target})
		}
	}
	return slices.DeleteFunc(list, func(p payee) bool { return p.name == "" })
}

// isCalled ignores the spaces in the payee's name, because commands remove them from an address.
func (pe payee) isCalled(word string) bool {
	return isSameName(strings.Join(strings.Fields(pe.name), ""), word)
}

// HasPayee reports whether a word is the name of a node or a label.
func (nodes Nodes) HasPayee(word string) bool {
	return slices.ContainsFunc(nodes.payees(), func(to payee) bool { return to.isCalled(word) })
}

// IsPayee reports whether any of some names, addresses or payment requests means the wallet of the node n, whose
// network must be known.
func (nodes Nodes) IsPayee(n Node, words []string) bool {
	if slices.ContainsFunc(words, n.HasName) {
		return true
	}
	w, err := wallet.Open(n.Wallet)
	if err != nil {
		return false
	}
	var paid strings.Builder
	for _, word := range words {
		if a, err := nodes.Address(n.Params, word); err == nil {
			word = n.Params.FormatAddress(a)
		}
		paid.WriteString(strings.ToLower(word) + " ")
	}
	own, _ := w.Addresses(int(w.Gap())) // after an error, there are none
	return slices.ContainsFunc(own, func(a chain.Address) bool { return strings.Contains(paid.String(), n.Params.FormatAddress(a)) })
}

// WalletsOf returns the paths of the wallets that a name means on a network. The result of Address depends on no other
// files.
func (nodes Nodes) WalletsOf(p *chain.Params, name string) (paths []string) {
	for _, to := range nodes.On(p).payees() {
		if _, err := p.ParseAddress(to.target); err != nil && to.isCalled(name) {
			paths = append(paths, to.target)
		}
	}
	return paths
}

// address returns the address to pay. For a wallet, that is its first one: no payment request contains it, so a payment
// by name is never mistaken for a customer's, and the wallet's files need not change.
func (pe payee) address(p *chain.Params) (chain.Address, error) {
	if a, err := p.ParseAddress(pe.target); err == nil {
		return a, nil
	}
	w, err := wallet.Open(pe.target)
	if errors.Is(err, wallet.ErrMissing) {
		return chain.Address{}, &NoWalletError{pe.name, pe.target}
	}
	if err == nil {
		err = w.For(p.Name)
	}
	if err != nil {
		return chain.Address{}, fmt.Errorf("%s cannot be paid: %w", pe.name, err)
	}
	return w.Address(wallet.Receive, 0)
}

// NoWalletError is returned by Address if the wallet that a name means does not exist.
type NoWalletError struct{ Name, Path string }

func (e *NoWalletError) Error() string {
	return fmt.Sprintf("%s cannot be paid, because there is no wallet %s", e.Name, e.Path)
}

// Address returns the address that a word means on a network: the word itself, or that of the node or label with this
// name. What a peer calls itself never counts.
func (nodes Nodes) Address(p *chain.Params, word string) (chain.Address, error) {
	a, notAddress := p.ParseAddress(word)
	if notAddress == nil {
		return a, nil
	}
	var names []string
	var found []payee
	for _, to := range nodes.On(p).payees() {
		names = append(names, to.name)
		if to.isCalled(word) {
			found = append(found, to)
		}
	}
	switch {
	case len(found) > 0:
		return onlyAddress(p, found)
	case !IsName(word):
		return a, notAddress
	}
	if err := nodes.CheckNetworkOf(word, p); err != nil {
		return a, err
	}
	if len(names) == 0 {
		return a, fmt.Errorf("%w, and you have no named nodes on %s", notAddress, p.Name)
	}
	slices.Sort(names)
	return a, &UnknownPayeeError{word: word, network: p.Name, names: slices.Compact(names), start: nodes.lineToAdd(word, p)}
}

// lineToAdd returns the command that starts a new node which connects to the user's others on a network. It returns ""
// if the name is taken, or if none of those nodes is in the usual folders.
func (nodes Nodes) lineToAdd(name string, p *chain.Params) string {
	isUsual := func(n Node) bool { return n.Kind == Usual || n.Kind == Named }
	switch {
	case slices.ContainsFunc(nodes, func(n Node) bool { return n.HasName(name) }), !slices.ContainsFunc(nodes.On(p), isUsual):
		return ""
	case p.Name == chain.Dev().Name:
		return "cairn node start " + name
	}
	return "cairn node start " + name + " --network " + advice.Quote(p.Name)
}

// UnknownPayeeError is returned by Address for a word that could be a name, but is none of the user's.
type UnknownPayeeError struct {
	word, network string
	names         []string
	start         string // result of lineToAdd
}

func (e *UnknownPayeeError) Error() string {
	text := fmt.Sprintf("%q is not an address, nor one of your names on %s: %s", e.word, e.network, english.CommaList(e.names))
	if e.start != "" {
		text += fmt.Sprintf("; for a new node of yours, run `%s`", e.start)
	}
	return text + fmt.Sprintf("; for a peer, ask its owner for the output of \"cairn wallet address\", "+
		"which a node's --label %s=ADDRESS can name", e.word)
}

// Brief returns the text without advice, which is useless if the word is only mistyped.
func (e *UnknownPayeeError) Brief() string {
	return fmt.Sprintf("%q is not an address or a known name", e.word)
}

// onlyAddress returns the address of payees that share a name, if they all have the same.
func onlyAddress(p *chain.Params, found []payee) (chain.Address, error) {
	first, err := found[0].address(p)
	for _, other := range found[1:] {
		if a, _ := other.address(p); a != first { // the address is zero after an error
			return chain.Address{}, fmt.Errorf("the name %s means both %s and %s: give an address instead",
				other.name, found[0].target, other.target)
		}
	}
	return first, err
}

// RemembersPayee reports whether the record in a data directory has a recipient of the block rewards. A record that
// cannot be read may have one.
func RemembersPayee(dir string) bool {
	last, err := ReadStart(dir)
	return err != nil || last.Flags.Value("mine-to") != ""
}
