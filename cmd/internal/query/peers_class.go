package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/classmate"
	"cairn/rpc"
)

// sayClass lists the nodes that offer an address, with the word that pays each. It prints nothing outside a class.
func sayClass(out io.Writer, class []rpc.Classmate) {
	isNameTaken := slices.ContainsFunc(class, func(n rpc.Classmate) bool {
		return n.Self && n.Address != "" && len(classmate.Class(class).Find(n.Name)) > 1
	})
	class = slices.DeleteFunc(class, func(n rpc.Classmate) bool { return n.Address == "" })
	if len(class) == 0 {
		return
	}
	slices.SortStableFunc(class, func(a, b rpc.Classmate) int { return cmp.Compare(a.Name, b.Name) })
	var t cmdutil.Table
	t.Row("PAY AS", "ID", "OFFERS")
	for _, n := range class {
		t.Row(n.Payee, cmdutil.ShortPeer(n.ID), n.Address+noteOn(&n))
	}
	fmt.Fprintln(out)
	t.Print(out, "")
	if isNameTaken {
		cmdutil.Wrap(out, "", "Another node has this node's name, so neither can be paid by it: restart with another --name.")
	}
}

func noteOn(n *rpc.Classmate) string {
	switch {
	case n.Self:
		return " (this node)"
	case !n.Heard:
		return " (not heard now)"
	}
	return ""
}
