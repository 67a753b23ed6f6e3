package classmate

import (
	"maps"
	"slices"
	"strings"

	"cairn/internal/nodename"
)

const (
	// Prefix begins a word that means a classmate.
	Prefix = "peer:"
	// All follows Prefix in the word that means every classmate, even if a node has this name.
	All = "all"

	idTail = 8 // least number of characters from the end of an id that select a node
)

// Classmate is a node that this one hears or misses, or this node itself.
type Classmate struct {
	ID      string `json:"peer"`              // libp2p peer id
	Agent   string `json:"agent,omitempty"`   // the node's program and name
	Name    string `json:"name,omitempty"`    // what the node calls itself
	Payee   string `json:"payee"`             // word that means only this node in cairn send: peer: and its name, or the end of its id
	Address string `json:"address,omitempty"` // address that the node offers; absent if it offers none
	Heard   bool   `json:"heard"`             // whether the node is heard now, directly or through peers
	Self    bool   `json:"self,omitempty"`    // whether it is this node
}

// Class contains all nodes that a word can mean.
type Class []Classmate

// CutPrefix returns what follows Prefix in a word, and reports whether the word begins with it, in upper or lower case.
func CutPrefix(word string) (rest string, ok bool) {
	if len(word) < len(Prefix) || !strings.EqualFold(word[:len(Prefix)], Prefix) {
		return word, false
	}
	return word[len(Prefix):], true
}

// IsAll reports whether a word without Prefix means every classmate.
func IsAll(word string) bool { return strings.EqualFold(word, All) }

// Find returns the nodes that a word without Prefix fits, by name or by the end of the id. A whole id fits only its
// node, so that each node can be paid whatever the others call themselves.
func (c Class) Find(word string) (found Class) {
	tail := strings.TrimLeft(word, ".…") // as screens shorten an id
	for _, n := range c {
		switch {
		case n.ID == word:
			return Class{n}
		case n.IsCalled(word), len(tail) >= idTail && strings.HasSuffix(n.ID, tail):
			found = append(found, n)
		}
	}
	return found
}

// word returns the node's name without spaces, because commands remove them from an address.
func (c *Classmate) word() string { return strings.Join(strings.Fields(c.Name), "") }

// IsCalled reports whether a word is the node's name, without its spaces.
func (c *Classmate) IsCalled(word string) bool { return word != "" && nodename.Same(c.word(), word) }

// IsNameTaken reports whether a node's name fits another node too.
func (c Class) IsNameTaken(n *Classmate) bool { return len(c.Find(n.word())) > 1 }

// SetPayees sets the field Payee of each node. isLabel reports whether the user has given a word another meaning.
func (c Class) SetPayees(isLabel func(word string) bool) {
	for i := range c {
		c[i].Payee = c.payeeOf(&c[i], isLabel)
	}
}

func (c Class) payeeOf(n *Classmate, isLabel func(word string) bool) string {
	for _, word := range []string{n.word(), n.ID[max(0, len(n.ID)-idTail):]} {
		switch {
		case word == n.word() && !nodename.IsPlain(word): // a shell or a screen could take it for something else
		case IsAll(word), isLabel(Prefix + word):
		case c.meansOnly(word, n):
			return Prefix + word
		}
	}
	return Prefix + n.ID
}

func (c Class) meansOnly(word string, n *Classmate) bool {
	found := c.Find(word)
	return len(found) == 1 && found[0].ID == n.ID
}

// PayeesByAddress returns the field Payee of the other nodes by their addresses. An address that several nodes offer
// is omitted, because any node can offer any address.
func (c Class) PayeesByAddress() map[string]string {
	offers := map[string]int{}
	for _, n := range c {
		offers[n.Address]++
	}
	payees := map[string]string{}
	for _, n := range c {
		if n.Address != "" && !n.Self && offers[n.Address] == 1 {
			payees[n.Address] = n.Payee
		}
	}
	return payees
}

// NamesByAddress is like PayeesByAddress, but also names nodes that have left. These never take a name or an address
// from a node of the class.
func (c Class) NamesByAddress(departed Class, isLabel func(word string) bool) map[string]string {
	all := slices.Concat(departed, c)
	for i := range departed {
		all[i].Payee = all.payeeOf(&all[i], isLabel)
	}
	names := all.PayeesByAddress()
	maps.Copy(names, c.PayeesByAddress())
	return names
}
