package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/nodename"
	"cairn/rpc"
	"cairn/wallet/classmate"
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

// sayClass lists the nodes that offer an address, with the word that pays each. It prints nothing outside a class.
func sayClass(env *cmdutil.Env, out io.Writer, class classmate.Class) {
	offering := slices.DeleteFunc(slices.Clone(class), func(n rpc.Classmate) bool { return n.Address == "" })
	if len(offering) == 0 {
		return
	}
	slices.SortStableFunc(offering, func(a, b rpc.Classmate) int { return cmp.Compare(a.Name, b.Name) })
	var full, short terminal.Table
	full.Row("PAY AS", "NAME", "ID", "OFFERS", "")
	short.Row("PAY AS", "NAME", "ID", "OFFERS", "")
	for _, n := range offering {
		name, id := rpc.Clean(nodename.Shown(n.Agent)), valuetext.ShortPeer(n.ID)
		full.Row(n.Payee, name, id, n.Address, noteOn(&n))
		short.Row(n.Payee, name, id, nodename.ShortID(n.Address), noteOn(&n))
	}
	fitted(out, full, short, "OFFERS", "NAME").Print(out, "")
	if i := slices.IndexFunc(offering, func(n rpc.Classmate) bool { return n.Self }); i >= 0 && class.IsNameTaken(&offering[i]) {
		terminal.Wrap(out, "", describeTakenName(env, &offering[i]))
	}
	fmt.Fprintln(out)
}

// describeTakenName says how the node is paid while another has its name, and how it gets another one.
func describeTakenName(env *cmdutil.Env, self *rpc.Classmate) string {
	text := "another node has this node's name, so classmates can pay you only as " + self.Payee
	if n, err := env.Target().Node(); err == nil && n.Last.PeerID == self.ID { // otherwise, it runs on another computer
		text += ": " + RenameAdvice(n)
	}
	return text
}

func noteOn(n *rpc.Classmate) string {
	switch {
	case n.Self:
		return "(this node)"
	case !n.Heard:
		return "(not heard now)"
	}
	return ""
}
