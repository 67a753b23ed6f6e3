package statustext

import (
	"fmt"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// NamePlaceholder stands for a student's name in suggested commands.
const NamePlaceholder = "NAME"

// RenameAdvice says how a node of a class gets another name.
func RenameAdvice(n localnode.Node) string {
	switch {
	case n.Kind == localnode.Named && n.Last.Role.Join != "":
		return fmt.Sprintf("this node cannot be renamed; for another name, run `%s`, and join with a new node and wallet: "+
			"`cairn node start %s --join %s`", cmdutil.NodeCommand("stop", n), NamePlaceholder, cmdutil.ShellQuote(n.Last.Role.Join))
	case n.Kind == localnode.Named:
		return "this node cannot be renamed, because its folder has its name"
	case !n.Last.Background:
		return "start the node again with --name " + NamePlaceholder
	}
	return fmt.Sprintf("`%s --name %s` gives your node another name", cmdutil.NodeCommand("restart", n), NamePlaceholder)
}
