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
func (env *Env) ToSameNode(line string) string {
	return env.complete(line, target.SameShell, target.Author{})
}

// InOtherTerminal is like ToSameNode, for a shell that may lack this one's environment variables.
func (env *Env) InOtherTerminal(line string) string {
	return env.complete(line, target.OtherShell, target.Author{})
}

// WithSameNode applies ToSameNode to each command in backticks in a message, and says which of them must be entered on
// another computer. PrintError does so for every error, so packages that know nothing of flags can suggest commands.
func (env *Env) WithSameNode(message string) string {
	return env.completeMessage(message, target.Author{})
}

// MessageOfNode is like WithSameNode for a message that names the nodes and files of the node's computer. nodeFlags are
// the flags that the node has added to its commands, if any.
func (env *Env) MessageOfNode(message, nodeFlags string) string {
	return env.completeMessage(advice.WithoutFlags(message, nodeFlags), target.Author{IsNode: true, NodeFlags: nodeFlags})
}

// CommandOfNode is like MessageOfNode for one command line. worksHere is false if it is for another computer.
func (env *Env) CommandOfNode(line, nodeFlags string) (completed string, worksHere bool) {
	line = strings.TrimSuffix(line, nodeFlags)
	by := target.Author{IsNode: true, NodeFlags: nodeFlags}
	return env.complete(line, target.SameShell, by), !env.Target().IsForOtherComputer(line, by)
}

func (env *Env) completeMessage(message string, by target.Author) string {
	message = advice.SayWhere(message, func(line string) bool { return env.Target().IsForOtherComputer(line, by) })
	return advice.Rewrite(message, func(line string) string { return env.complete(line, target.SameShell, by) })
}

// complete looks up a suggested command in the command tree, and has the target complete it.
func (env *Env) complete(line string, shell target.Shell, by target.Author) string {
	s := target.Suggestion{Line: line, Shell: shell, Author: by, HasFlag: func(string) bool { return true }}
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
	if n, _ := t.SilentNode(); !n.IsNew() || n.IsService() {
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
