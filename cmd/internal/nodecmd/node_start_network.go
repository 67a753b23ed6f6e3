package nodecmd

import (
	"errors"
	"path/filepath"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
)

// inheritNetwork puts a new named node on the network of the node in CAIRN_DATA_DIR, although the name overrides that
// variable's folder. It does nothing if a flag, a variable or a config file selects a network.
func inheritNetwork(env *cmdutil.Env) error {
	t := env.Target()
	if t.HasNetwork() || localnode.RoleOf(env.Settings()).Join != "" {
		return nil
	}
	if n, err := t.Node(); err != nil || !n.IsNew() || n.Params != nil {
		return err
	}
	dir, err := cmdutil.PathInEnvironment(t.DataDir.Flag)
	if err != nil || dir == "" {
		return err
	}
	switch selected := localnode.At(dir); {
	case selected.Params == nil:
		return nil
	case isTestNode(selected):
		return errors.New("a new node would outlive this test node: to create it all the same, add --network regtest")
	case hasRulesByName(selected):
		return env.SelectNetwork(selected.Params.Name)
	default:
		return env.SelectNetworkFile(filepath.Join(selected.Dir, datadir.Network))
	}
}

// isTestNode reports whether n is the temporary node of `cairn regtest`.
func isTestNode(n localnode.Node) bool {
	return n.IsOn(chain.Regtest()) && n.IsRunning() && isUnlisted(n)
}

// hasRulesByName reports whether --network with the name of a node's network selects that same network.
func hasRulesByName(n localnode.Node) bool {
	p, err := localnode.Network(n.Params.Name)
	return err == nil && n.IsOn(p) && n.Last.Rules != localnode.RulesFromFile
}
