package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// sayClass lists the nodes that offer an address, with the word that pays each. It prints nothing outside a class.
func sayClass(out io.Writer, class []rpc.Classmate) {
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
