package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/nodename"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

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
		text += ": " + statustext.RenameAdvice(n)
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
