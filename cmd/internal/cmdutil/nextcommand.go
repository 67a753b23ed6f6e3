package cmdutil

import (
	"fmt"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/advice"
)

// ToSameNode completes a suggested command line, so that it uses the same node and wallet as the current command.
func (env *Env) ToSameNode(line string) string { return env.complete(line, target.SameShell) }

// InOtherTerminal is like ToSameNode, for a shell that may lack this one's environment variables.
func (env *Env) InOtherTerminal(line string) string { return env.complete(line, target.OtherShell) }

// WithSameNode applies ToSameNode to each command in backticks in a message. PrintError does so for every error, so
// packages that know nothing of flags can suggest commands.
func (env *Env) WithSameNode(message string) string { return advice.Rewrite(message, env.ToSameNode) }

// complete looks up a suggested command in the command tree, and has the target complete it.
func (env *Env) complete(line string, shell target.Shell) string {
	s := target.Suggestion{Line: line, Shell: shell, HasFlag: func(string) bool { return true }}
	if cmd, _, err := env.cmd.Root().Find(strings.Fields(line)[1:]); err == nil && cmd.HasParent() { // a test's tree may lack it
		if IsBuiltIn(cmd) {
			return line
		}
		s.Command, s.HasFlag = cmd.CommandPath(), func(name string) bool { return cmd.Flag(name) != nil }
	}
	return env.Target().Complete(s)
}

// MinerAdvice returns the commands, in backticks, that start the selected node and mine. A node that has run before
// gets no flags, because they would replace its own. Nor does a service.
func (env *Env) MinerAdvice(p *chain.Params) string {
	t := env.Target()
	if n, err := t.Node(); err == nil && (!n.IsNew() || n.IsService()) {
		return fmt.Sprintf("`%s`, and then `%s`", t.StartCommand(), env.ToSameNode(fmt.Sprint("cairn mine generate ", p.Maturity+1)))
	}
	return "`" + t.StartMinerCommand() + "`"
}

// NodeFlags returns the flags, with a leading space, that make a command reach a node from any folder.
func NodeFlags(n localnode.Node) string { return target.NodeFlags(n) }

// NodeCommand returns the subcommand of `cairn node` or `cairn lab` for a node, which works from any folder.
func NodeCommand(verb string, n localnode.Node) string { return target.NodeCommand(verb, n) }

// LabFlag returns the flag that selects the lab in a folder, with a leading space, or "" for the default folder.
func LabFlag(dir string) string { return target.LabFlag(dir) }
