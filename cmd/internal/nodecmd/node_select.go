package nodecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
)

// nodeSelection selects the nodes of a command that takes names or --all.
type nodeSelection struct{ all bool }

func (s *nodeSelection) addFlag(cmd *cobra.Command, usage string) {
	cmd.Flags().BoolVar(&s.all, "all", false, usage)
	configfile.CommandLineOnly(cmd, "all")
	cmd.Args, cmd.ValidArgsFunction = cobra.ArbitraryArgs, cmdutil.CompleteNodes
}

// nodes returns the selected nodes. Without names or --all, that is the node of the command's data directory.
func (s *nodeSelection) nodes(env *cmdutil.Env, names []string) (nodes localnode.Nodes, err error) {
	switch {
	case s.all && len(names) > 0:
		return nil, cmdutil.Usagef("%s and --all conflict: use only one of them", names[0])
	case s.all:
		if err := checkOneSelection(env, "--all"); err != nil {
			return nil, err
		}
		return onTypedNetwork(env, localnode.List())
	case len(names) == 0:
		n, err := env.Target().Node()
		if err == nil && n.IsNew() && !n.IsRunning() {
			err = noNodeError(n.Dir)
		}
		return localnode.Nodes{n}, err
	}
	return findAll(env, names, env.Target().Find)
}

// noNodeError returns the error for a folder in which no node was found. Another user's folder may hide one.
func noNodeError(dir string) error {
	if _, err := os.ReadDir(dir); errors.Is(err, fs.ErrPermission) {
		return err
	}
	return fmt.Errorf("no node has run in %s: `cairn node list` shows your nodes", dir)
}

// toDelete is like nodes for a command that deletes, and so must not guess. The settings limit --all and the name
// home, which every network has, to their network.
func (s *nodeSelection) toDelete(env *cmdutil.Env, names []string) (localnode.Nodes, error) {
	r := env.Request()
	find := func(name string) (localnode.Node, error) { return findToDelete(env, name) }
	switch {
	case s.all:
		nodes, err := s.nodes(env, names)
		limit := environmentScope(env)
		if r.Config.IsTyped() {
			limit = scopeOf(env)
		}
		return limit.withoutGuess().narrow(env, nodes), err
	case len(names) > 0:
		return findAll(env, names, find)
	case isHome(r.Name.Value) && !r.DataDir.IsTyped():
		n, err := find(r.Name.Value)
		return localnode.Nodes{n}, err
	}
	return s.nodes(env, nil)
}

func isHome(name string) bool { return strings.EqualFold(name, localnode.Home) }

func findToDelete(env *cmdutil.Env, name string) (localnode.Node, error) {
	limit := scopeOf(env).withoutGuess()
	if !isHome(name) || limit == nil {
		return env.Target().Find(name)
	}
	n, err := env.Target().Nodes().Where(limit.contains).Find(name)
	if errors.Is(err, localnode.ErrUnknown) {
		err = fmt.Errorf("nothing was deleted, because %s, and you have no home there: `cairn node list` shows your nodes", limit.reason)
	}
	return n, err
}

// findAll returns the nodes with the given names, each once.
func findAll(env *cmdutil.Env, names []string, find func(name string) (localnode.Node, error)) (nodes localnode.Nodes, err error) {
	for _, name := range names {
		n, err := find(name)
		if err != nil {
			return nil, err
		}
		nodes = append(nodes.Except(n.Dir), n)
	}
	if on, err := onTypedNetwork(env, nodes); err != nil || len(on) < len(nodes) {
		return nil, cmdutil.Usagef("not all these nodes are on the network that you named: `cairn node list` shows their networks")
	}
	return nodes, checkOneSelection(env, names[0])
}

// checkOneSelection refuses a flag that selects a node, because the given word already does.
func checkOneSelection(env *cmdutil.Env, word string) error {
	for _, s := range []target.Setting{env.Target().DataDir, env.Target().Name} {
		if s.IsTyped() {
			return cmdutil.Usagef("%s and --%s conflict: use only one of them", word, s.Flag)
		}
	}
	return nil
}

// hasTypedNetwork reports whether the command line names a network.
func hasTypedNetwork(env *cmdutil.Env) bool { return env.Target().HasTypedNetwork() }

// onTypedNetwork returns the nodes of the network on the command line, or all if it names none.
func onTypedNetwork(env *cmdutil.Env, nodes localnode.Nodes) (localnode.Nodes, error) {
	if !hasTypedNetwork(env) {
		return nodes, nil
	}
	p, err := env.Target().NamedNetwork()
	if err != nil {
		return nil, err
	}
	return nodes.On(p), nil
}

// refuseLabNode returns an error for a node whose process belongs to a lab. verb names the lab's command.
func refuseLabNode(n localnode.Node, verb string) error {
	if n.Kind != localnode.InLab {
		return nil
	}
	return fmt.Errorf("%v belongs to the running lab: use `%s`", n, cmdutil.NodeCommand(verb, n))
}
