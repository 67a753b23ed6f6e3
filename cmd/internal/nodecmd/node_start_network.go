package nodecmd

import (
	"errors"
	"path/filepath"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
)

// inheritNetwork puts a new named node on the network of the node in CAIRN_DATA_DIR, whose place the name has taken.
// Every other way to select a network comes first.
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
		return errors.New("a new node would outlive the test node of `cairn regtest`: to create it all the same, add --network regtest")
	case hasRulesByName(selected):
		return env.SelectNetwork(selected.Params.Name)
	default:
		return env.SelectNetworkFile(filepath.Join(selected.Dir, datadir.Network))
	}
}

// isTestNode reports whether `cairn regtest` runs a node that is none of the user's own.
func isTestNode(n localnode.Node) bool {
	return n.IsOn(chain.Regtest()) && n.IsRunning() && isUnlisted(n)
}

// hasRulesByName reports whether the name of a node's network selects that network.
func hasRulesByName(n localnode.Node) bool {
	p, err := localnode.Network(n.Params.Name)
	return err == nil && n.IsOn(p) && n.Last.Rules != localnode.RulesFromFile
}
