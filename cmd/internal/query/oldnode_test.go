package query

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

func TestCommandsSayOnceThatNodeIsTooOld(t *testing.T) {
	const tooOld = "too old for this command"
	withoutBasis := rpc.ConvergenceInfo{Agreement: cmdtest.Agreement("6 6")}
	withoutBasis.Basis = nil
	for name, answer := range map[string]any{
		"method":    rpc.Errorf(rpc.UnknownMethod, "Method not found: did you mean getblock?"),
		"parameter": rpc.Errorf(rpc.Misc, "1 parameters, at most 0 are allowed\n\ngetblock"),
		"field":     withoutBasis,
	} {
		t.Run(name, func(t *testing.T) {
			f, id := cmdtest.NewFakeNode(t), cmdtest.ID("tx").String()
			f.Answer("getrawtransaction", rpc.Tx{})
			f.Answer("getconvergence", answer)
			for command, code := range map[string]int{"tx": cmdutil.ExitFailure, "wait": cmdutil.ExitUnknown} {
				r := f.Run(t, command, id)
				if r.Code != code || r.Out != "" || strings.Count(r.Err, tooOld) != 1 || strings.Contains(r.Err, "getblock") {
					t.Errorf("%s: %+v", command, r)
				}
			}
			f.Run(t, "rpc", "getconvergence", id).ExpectAbsent(t, tooOld) // the user may have mistyped the call
		})
	}
}
