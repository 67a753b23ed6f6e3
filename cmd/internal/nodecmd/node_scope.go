package nodecmd

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
)

// A scope is the network to which the environment or the config file limits a command, so that a script's clean-up does
// not reach the user's other networks.
type scope struct {
	network   *chain.Params // nil if the settings select none of the user's nodes
	isGuess   bool          // whether they name only a folder without a node, so that network is the default one
	variables []string      // those that select a network or a node; none if only a config file does
	reason    string
}

// scopeOf returns the scope of a command, or nil if nothing but its command line selects a network.
func scopeOf(env *cmdutil.Env) *scope {
	t := target.Target{Request: env.Request()} // --node would replace these settings with its node's
	namesFolder := t.DataDir.IsSet() && !t.DataDir.IsTyped()
	if t.HasTypedNetwork() || !t.HasNetwork() && !namesFolder {
		return nil
	}
	s := &scope{variables: selectingVariables(t.Request)}
	source := "the config file"
	if len(s.variables) > 0 {
		source = s.variables[0]
	}
	t.Network.Key = "" // the reason names the source, so its error need not
	n, err := t.Node()
	if err == nil && namesFolder && isUnlisted(n) {
		s.reason = fmt.Sprintf("%s selects the separate node in %s", source, n.Dir)
		return s
	}
	network := t.Params
	// If variables select both a network and the folder of a node on another one, the scope is the selected network.
	if t.IsFromEnvironment(t.Network) || t.IsFromEnvironment(t.NetworkFile) {
		network = t.NamedNetwork
	}
	if s.network, err = network(); err != nil { // a clean-up may already have deleted the network
		s.network, s.reason = nil, fmt.Sprintf("%s selects an unknown network: %v", source, err)
		return s
	}
	s.reason = fmt.Sprintf("%s selects network %s", source, s.network.Name)
	if !t.HasNetwork() && n.Params == nil {
		s.isGuess, s.reason = true, fmt.Sprintf("%s names %s, which has no node", source, n.Dir)
	}
	return s
}

// environmentScope is like scopeOf, but ignores a config file that no variable names.
func environmentScope(env *cmdutil.Env) *scope {
	if s := scopeOf(env); s != nil && len(s.variables) > 0 {
		return s
	}
	return nil
}

// selectingVariables returns the names of the variables that select a network or a node.
func selectingVariables(r target.Request) (names []string) {
	for _, s := range r.Place() {
		switch {
		case s.From == target.FromEnvironment:
			names = append(names, cmdutil.EnvName(s.Flag))
		case r.IsFromEnvironment(s):
			names = append(names, cmdutil.EnvName(r.Config.Flag))
		}
	}
	return slices.Compact(names)
}

// isUnlisted reports whether a node exists apart from the user's nodes, as that of `cairn regtest` or of a lab does.
func isUnlisted(n localnode.Node) bool {
	return n.Params != nil && !n.IsNew() && !slices.ContainsFunc(localnode.List(), func(own localnode.Node) bool { return own.Is(n.Dir) })
}

// withoutGuess returns the scope for a command that deletes.
func (s *scope) withoutGuess() *scope {
	if s != nil && s.isGuess {
		return &scope{reason: s.reason}
	}
	return s
}

// contains reports whether a node is in the scope. A nil scope contains every node.
func (s *scope) contains(n localnode.Node) bool {
	return s == nil || s.network != nil && n.IsOn(s.network)
}

func (s *scope) excludes(n localnode.Node) bool { return !s.contains(n) }

// narrow returns the nodes in the scope, and names the others.
func (s *scope) narrow(env *cmdutil.Env, nodes localnode.Nodes) localnode.Nodes {
	if s != nil {
		sayLeftAlone(env, nodes.Where(s.excludes), s.reason)
	}
	return nodes.Where(s.contains)
}

func sayLeftAlone(env *cmdutil.Env, nodes localnode.Nodes, reason string) {
	if len(nodes) > 0 {
		fmt.Fprintln(env.Err, terminal.Printable(fmt.Sprintf("left %v alone, because %s", nodes, reason)))
	}
}
