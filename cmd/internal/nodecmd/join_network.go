package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/p2p"
)

// inviterPatience limits the wait for the inviter's answer to a question.
const inviterPatience = 10 * time.Second

// selectNetworkToJoin selects the network of the code in --join, if there is one, and returns the flags to remember.
// asksInviter is false if another process has already compared the inviter's network with the user's.
func selectNetworkToJoin(env *cmdutil.Env, asksInviter bool) (localnode.Flags, error) {
	given, join := flagsToRemember(env), localnode.RoleOf(env.Settings()).Join
	if join == "" {
		return given, nil
	}
	code, err := parseJoinCode(join)
	if err != nil {
		return nil, cmdutil.Usagef("--join: %w", err)
	}
	if asksInviter {
		if err := refuseNamesake(env, code); err != nil {
			return nil, err
		}
	}
	if err := selectNetworkOfCode(env, code); err != nil {
		return nil, err
	}
	if env.Origin("join") == cmdutil.FromFile { // the flags must name that file if the node now has another directory
		return flagsToRemember(env), nil
	}
	return given, nil
}

// refuseNamesake returns an error if the inviter's network has the name of one of the user's, but is another one. That
// happens when a teacher creates a class anew. Even the code can then be the same.
func refuseNamesake(env *cmdutil.Env, code joinCode) error {
	if networkOf(code.network) != nil || env.Target().NetworkFile.Value != "" || len(localnode.NetworkNames()) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(env.Context(), inviterPatience/2)
	defer cancel()
	offered, err := p2p.FetchNetwork(ctx, code.at.String())
	if err != nil || !slices.Contains(localnode.NetworkNames(), offered.Name) {
		return nil //nolint:nilerr // the node's start reports a silent inviter
	}
	if n, err := env.Target().Node(); err == nil && n.IsOn(offered) { // it has the inviter's network from a file
		return nil
	}
	own, err := localnode.Network(offered.Name)
	if err != nil || own.GenesisID() == offered.GenesisID() {
		return err
	}
	cure := fmt.Sprintf("`cairn network rm %s`", own.Name)
	if slices.ContainsFunc(localnode.List().On(own), localnode.Node.IsRunning) {
		cure = fmt.Sprintf("`cairn node stop --all --network %s`, and then %s", own.Name, cure)
	}
	return fmt.Errorf("--join: the inviter's network %s is not the one that you have: it may have been created anew. "+
		"To delete yours, with its nodes and their wallets, run %s. Then repeat this command", own.Name, cure)
}

// selectNetworkOfCode selects the network of a code, unless the user has selected one.
func selectNetworkOfCode(env *cmdutil.Env, code joinCode) error {
	p, err := env.Target().Params()
	other := networkOf(code.network)
	switch isSelected := env.Target().HasNetwork(); {
	case errors.Is(err, localnode.ErrNoNetwork) && other == nil:
		return fetchSelectedNetwork(env, code)
	case err != nil, networkByte(p) == code.network:
		return err
	case isSelected && other != nil:
		return cmdutil.Usagef("--join: the code is for network %s, not for %s", other.Name, p.Name)
	case isSelected:
		return cmdutil.Usagef("--join: the code is for a network with its own rules, not for %s: "+
			"omit --network and --network-file, and unset CAIRN_NETWORK", p.Name)
	case other != nil:
		return env.SelectNetwork(other.Name)
	}
	return selectInvitersNetwork(env, code)
}

// fetchSelectedNetwork adds the network that the user has selected by its name, but does not have yet.
func fetchSelectedNetwork(env *cmdutil.Env, code joinCode) error {
	p, err := networkOfCode(env, code)
	if err != nil {
		return fmt.Errorf("--join: %w", err)
	}
	if selected := env.Target().Network.Value; p.Name != selected {
		return cmdutil.Usagef("--join: the code is for network %s, not for %q: add --network %[1]s", p.Name, selected)
	}
	return nil
}

// selectInvitersNetwork selects the network of a code that means none of the built-in ones.
func selectInvitersNetwork(env *cmdutil.Env, code joinCode) error {
	if n, err := env.Target().Node(); err == nil && n.Params != nil && env.Target().DataDir.IsSet() {
		return cmdutil.Usagef("--join: %v is on %s, but the code is for a network with its own rules: join with a new node, "+
			"as in `cairn node start %s --join %s`", n, n.Params.Name, freeName(env.Target().Nodes(), n.Name), code)
	}
	p, err := networkOfCode(env, code)
	if err != nil {
		return fmt.Errorf("--join: %w", err)
	}
	return env.SelectNetwork(p.Name)
}

// networkOfCode returns the named network that a code means, which it may have added. Several networks can share the
// code's byte, so the inviter decides. Only if it cannot be asked, the one network with this byte is assumed.
func networkOfCode(env *cmdutil.Env, code joinCode) (*chain.Params, error) {
	known := namedNetworksOf(code.network)
	ctx, cancel := context.WithTimeout(env.Context(), inviterPatience)
	defer cancel()
	offered, err := p2p.FetchNetwork(ctx, code.at.String())
	switch {
	case err == nil:
	case env.Context().Err() != nil:
		return nil, env.Context().Err()
	case errors.Is(err, p2p.ErrNotSupported):
		return networkOfOlderInviter(ctx, code, known)
	case len(known) == 1:
		return known[0], nil
	default:
		return nil, fmt.Errorf("the code is for a network with its own rules: repeat the command once the inviter answers, "+
			"or add its --network-file; %.400s", strings.ReplaceAll(err.Error(), "`", "'")) // a stranger's text suggests no command
	}
	for _, p := range known {
		if p.GenesisID() == offered.GenesisID() {
			return p, nil
		}
	}
	return offered, keepOfferedNetwork(env, offered, code)
}

// networkOfOlderInviter finds the network of an inviter that is too old to send its rules. It requests the inviter's
// tip on each candidate network, and returns the first on which it gets an answer.
func networkOfOlderInviter(ctx context.Context, code joinCode, candidates []*chain.Params) (*chain.Params, error) {
	for _, p := range candidates {
		if _, err := p2p.FetchTip(ctx, code.at.String(), p); err == nil {
			return p, nil
		}
	}
	return nil, errors.New("the code is for a network with its own rules, and the inviter's version cannot send them: " +
		"ask for the file network.json in its data directory, and add --network-file FILE")
}

// namedNetworksOf returns the user's networks whose genesis id ends with the byte b.
func namedNetworksOf(b byte) (list []*chain.Params) {
	for _, name := range localnode.NetworkNames() {
		if p, err := localnode.Network(name); err == nil && networkByte(p) == b {
			list = append(list, p)
		}
	}
	return list
}

var plainPrefix = regexp.MustCompile(`^[a-z]+$`)

// keepOfferedNetwork checks a stranger's network, adds it to the named ones, and shows its rules.
func keepOfferedNetwork(env *cmdutil.Env, p *chain.Params, code joinCode) error {
	if networkByte(p) != code.network {
		return fmt.Errorf("the node at %v is not on the network of this code: ask the inviter for a new code", code.at)
	}
	if !plainPrefix.MatchString(p.Prefix) || p.Prefix == chain.Main().Prefix || p.Prefix == chain.Test().Prefix {
		return errors.New("the inviter's network was refused, because its addresses could mislead you: their prefix is that of main " +
			"or test, or is no plain word")
	}
	for _, n := range localnode.List() {
		if n.Params != nil && n.Params.GenesisID() == p.GenesisID() { // a name would change how that node behaves
			return fmt.Errorf("%v already has this network from a file: add --network-file %s",
				n, cmdutil.ShellQuote(filepath.Join(n.Dir, datadir.Network)))
		}
	}
	p.Ports = portsForNetwork() // they are no rule, and a stranger must not choose where this computer listens
	if err := localnode.KeepNetwork(p); err != nil {
		return fmt.Errorf("the inviter's network cannot be added: %w", err)
	}
	var rules strings.Builder
	describeNetwork(p, nil).print(&rules)
	env.Notes()(fmt.Sprintf("%v has sent the rules of %s", code.at.Addr(), strings.TrimSpace(rules.String())))
	return nil
}

// selectionAdvice tells a user who has joined a named network how other commands reach the node.
func selectionAdvice(n localnode.Node, network string) string {
	flag, value := "data-dir", n.Dir // no variable sets --node
	if n.Kind == localnode.Usual {
		flag, value = "network", network
	}
	flags := fmt.Sprintf(" --%s %s", flag, cmdutil.ShellQuote(value))
	if n.Kind == localnode.Named {
		flags = " --node " + cmdutil.ShellQuote(n.Name)
	}
	return fmt.Sprintf("add%s to commands, or run `%s`", flags, cmdutil.ShellExport(cmdutil.EnvName(flag), value))
}
