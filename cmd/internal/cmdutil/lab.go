package cmdutil

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/localnode"
	"cairn/lab"
)

// fromNodeFlag is recorded as the source of a flag's value if --node has determined the value (see comesFrom).
const fromNodeFlag = "node"

// chooseNode applies the flag --node, which selects one of the user's nodes or one of the running lab.
func chooseNode(cmd *cobra.Command) error {
	name := NewEnv(cmd).flagValue("node")
	if name == "" {
		ownFlag := cmd.LocalNonPersistentFlags().Lookup("dir") != nil ||
			slices.Contains([]string{"cairn course join", "cairn watch"}, cmd.CommandPath())
		if NewEnv(cmd).Origin("dir") == FromCommandLine && !ownFlag {
			return Usagef("--dir selects a lab: select one of its nodes with --node")
		}
		return nil
	}
	if ofLabOrSim(cmd.CommandPath()) || cmd.CommandPath() == "cairn node" {
		return Usagef("%s does not accept --node: only commands that query a node do, like `cairn status --node %s`",
			cmd.CommandPath(), name)
	}
	for _, other := range []string{"data-dir", "rpc", "cookie"} {
		if NewEnv(cmd).Origin(other) == FromCommandLine {
			return Usagef("--node %s and --%s conflict: use only one of them", name, other)
		}
	}
	if err := expandHome(cmd); err != nil {
		return err
	}
	return NewEnv(cmd).selectNode(name)
}

// selectNode sets the flags that locate the node with a name.
func (env *Env) selectNode(name string) error {
	n, err := env.FindNode(name)
	if err != nil {
		return err
	}
	for _, flag := range []string{"network", "network-file"} {
		if env.Origin(flag) != FromCommandLine {
			continue
		}
		if p, err := env.NamedNetwork(); err != nil || !n.IsOn(p) {
			return Usagef("--node %s and --%s conflict: use only one of them", name, flag)
		}
	}
	if n.Kind != localnode.InLab {
		return env.pinNode(n)
	}
	l, err := env.OpenLab()
	if err != nil {
		return err
	}
	inLab, err := l.Find(n.Name)
	if err != nil {
		return err
	}
	return pinLabNode(env.flags, l, &inLab)
}

// pinNode sets the flags that locate a node outside a lab. Its directory has its network, address and cookie.
func (env *Env) pinNode(n localnode.Node) error {
	values := map[string]string{"data-dir": n.Dir, "rpc": "", "cookie": "", "rpc-user": "", "wallet": n.Wallet}
	if n.Params != nil {
		values["network"] = n.Params.Name
		values["network-file"] = filepath.Join(n.Dir, NetworkFile)
	}
	maps.DeleteFunc(values, func(flag, _ string) bool { return env.Origin(flag) == FromCommandLine })
	return pin(env.flags, values)
}

// ofLabOrSim reports whether a command line concerns a whole lab or simulation.
func ofLabOrSim(line string) bool {
	return strings.HasPrefix(line+" ", "cairn lab ") || strings.HasPrefix(line+" ", "cairn sim ")
}

// pinLabNode sets the flags that locate a node of a lab.
func pinLabNode(flags *pflag.FlagSet, l *lab.Lab, n *lab.Node) error {
	values := map[string]string{"data-dir": n.Dir, "network-file": l.Network, "rpc": n.RPC, "cookie": filepath.Join(n.Dir, CookieFile)}
	if p, err := l.Params(); err == nil {
		values["network"] = p.Name
	}
	return pin(flags, values)
}

// pin sets flags to values that take precedence over the environment and the config file.
func pin(flags *pflag.FlagSet, values map[string]string) error {
	for flag, value := range values {
		if f := flags.Lookup(flag); f != nil {
			if err := set(f, value, fromNodeFlag); err != nil {
				return fmt.Errorf("--%s: %w", flag, err)
			}
		}
	}
	return nil
}

// unreachableNodeAdvice returns advice for a command that cannot reach its node: wait for the node, start it, or query
// a node of the running lab.
func (env *Env) unreachableNodeAdvice() string {
	if n, err := env.Node(); err == nil && n.Kind == localnode.InLab {
		return fmt.Sprintf("if %v is not running, start it with `%s`", n, NodeCommand("start", n))
	}
	if env.isDataDirBusy() {
		return "the data directory is in use, so the node is probably starting or stopping: see its log, and try again later"
	}
	if name := env.FirstLabNode("node", "data-dir", "network", "network-file", "rpc"); name != "" {
		return fmt.Sprintf("a lab is running: add --node %s, or start a single node with `cairn node start`", name)
	}
	if env.IsSet("node") {
		return fmt.Sprintf("start it with `%s`", env.startCommand())
	}
	if running := localnode.List().Where(localnode.Node.IsRunning); len(running) > 0 && !env.IsSet("data-dir") && !env.namesRPCAddress() {
		return fmt.Sprintf("start one with `%s`, or add%s", env.startCommand(), NodeFlags(running[0]))
	}
	return fmt.Sprintf("start one with `%s`, or name another with --rpc", env.startCommand())
}

// FirstLabNode returns the name of the first node in the running lab, or "" if no lab is running. It also returns "" if
// one of the given flags is on the command line, because the user has then selected another node.
func (env *Env) FirstLabNode(places ...string) string {
	typed := func(flag string) bool { return env.Origin(flag) == FromCommandLine }
	if slices.ContainsFunc(places, typed) {
		return ""
	}
	l, err := env.OpenLab()
	if err != nil {
		return ""
	}
	return l.Nodes[0].Name
}

// DefaultToLab selects the first node of the running lab, if there is one, unless the user has selected another node.
func (env *Env) DefaultToLab() error {
	l, err := env.OpenLab()
	if err != nil || env.flagValue("node") != "" || env.FirstLabNode("data-dir", "network", "network-file", "rpc") == "" {
		return nil //nolint:nilerr // without a lab, the flags select the node as usual
	}
	return pinLabNode(env.flags, l, &l.Nodes[0])
}

// CompleteLabNodes completes a node's name with those of the running lab's nodes.
func CompleteLabNodes(cmd *cobra.Command, _ []string, _ string) (names []cobra.Completion, d cobra.ShellCompDirective) {
	l, err := NewEnv(cmd).OpenLab()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return l.Names(), cobra.ShellCompDirectiveNoFileComp
}

// LabDir returns the lab's folder, which --dir sets. It also accepts --data-dir, because every command has that flag:
// if `cairn lab up` ignored it, the command would replace the lab in the default folder.
func (env *Env) LabDir() (string, error) {
	if dir := env.flagValue("dir"); dir != "" {
		return dir, nil
	}
	if env.Origin("data-dir") == FromCommandLine {
		return env.flagValue("data-dir"), nil
	}
	return lab.DefaultDir()
}

// LabFlag returns the flag --dir for a command that is suggested to the user, so that the command finds the lab in
// the given folder. For the default folder, LabFlag returns "", because no flag is needed.
func LabFlag(dir string) string {
	if usual, err := lab.DefaultDir(); err == nil && usual == filepath.Clean(dir) {
		return ""
	}
	return " --dir " + ShellQuote(AbsolutePath(dir))
}

// OpenLab opens the running lab that the flags select.
func (env *Env) OpenLab() (*lab.Lab, error) {
	dir, err := env.LabDir()
	if err != nil {
		return nil, err
	}
	return lab.Open(dir)
}
