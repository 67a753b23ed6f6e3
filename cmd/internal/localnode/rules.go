package localnode

import (
	"fmt"
	"slices"

	"cairn/chain"
)

// RulesSource says where a node has got the copy of its network's rules.
type RulesSource string

// The sources of rules.
const (
	RulesByName   RulesSource = "name" // from the program, or the file of a named network
	RulesFromFile RulesSource = "file" // from a --network-file
)

// Original returns the built-in or named network of which the node has a copy, as it is now. It returns nil if the
// node has its rules from a file of its own, or if the name now means another genesis block.
func (n Node) Original() *chain.Params {
	if n.Params == nil || n.Last.Rules == RulesFromFile {
		return nil
	}
	find := Network
	if n.Last.mayHaveRulesFromFile() { // a changed copy of a built-in network can only be from a file
		find = namedNetwork
	}
	if p, err := find(n.Params.Name); err == nil && n.IsOn(p) {
		return p
	}
	return nil
}

// HasNamedNetwork reports whether the node's network is a named one: on this computer, or on the one from which its
// folder has come.
func (n Node) HasNamedNetwork() bool {
	if n.Params == nil || slices.Contains(chain.Networks(), n.Params.Name) {
		return false
	}
	return n.Last.Rules == RulesByName || IsNamedNetwork(n.Params)
}

// MayChangeRules reports whether the Original may replace the node's copy of the rules, which binds only while the node
// has a chain.
func (n Node) MayChangeRules() bool { return !n.HasDatabase() && n.Original() != nil }

// TakesCurrentRules reports whether the next start replaces the node's copy of the rules by the Original.
func (n Node) TakesCurrentRules() bool {
	return (!n.Last.mayHaveRulesFromFile() || n.IsNew()) && n.MayChangeRules()
}

// NextRules returns the network with which the node starts next, or nil if it has recorded none.
func (n Node) NextRules() *chain.Params {
	if n.TakesCurrentRules() {
		return n.Original()
	}
	return n.Params
}

// RuleChange describes the first rule in which two networks with the same genesis block differ, or returns "". It
// ignores the settings that may differ between the nodes of one network.
func RuleChange(before, now *chain.Params) string {
	all := func(p *chain.Params) []chain.Rule {
		return append([]chain.Rule{{Key: "name", Value: p.Name}, {Key: "prefix", Value: p.Prefix}}, p.Rules()...)
	}
	was, is := all(before), all(now)
	for i, rule := range was {
		if rule != is[i] {
			return fmt.Sprintf("%s was %s and is now %s", rule.Key, rule.Value, is[i].Value)
		}
	}
	return ""
}
