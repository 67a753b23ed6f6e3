package query

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/node/finality"
	"cairn/rpc"
)

func TestCommandsDoNotVouchForFinalityThatIsVoid(t *testing.T) {
	votes := &finality.Status{Validators: []string{"ann", "ben", "eve", "fay"}, Quorum: 3}
	for why, c := range map[string]struct {
		halted    bool
		convicted int
	}{"": {false, 1}, "two conflicting blocks are final": {true, 0}, "so many validators are convicted": {false, 2}} {
		f, id := cmdtest.NewFakeNode(t), cmdtest.ID("tx")
		info := rpc.FinalityInfo{FinalHeight: new(uint64(8)), FinalityNote: "eve is convicted", Halted: c.halted}
		votes.Convicted = make([]finality.Conviction, c.convicted)
		agreement := cmdtest.Agreement("3 3")
		agreement.Basis = &rpc.Basis{Final: true, Halted: c.halted, Betrayed: votes.Betrayed()}
		f.Answer("getconvergence", rpc.ConvergenceInfo{ID: id, Agreement: agreement, Final: new(why == ""), FinalityInfo: info})
		f.Answer("getstatus", rpc.Status{Finality: votes, FinalityInfo: info})
		f.Answer("getrawtransaction", rpc.Tx{})
		tx, wait := f.Run(t, "tx", id.String()), f.Run(t, "wait", id.String(), "--final")
		tx.Expect(t, cmdutil.ExitOK, why)
		got := cmdtest.Decode[txView](t, f.Run(t, "tx", id.String(), "--json"))
		for what, vouches := range map[string]bool{
			"tx": strings.Contains(tx.Out, "no amount of mining"), "wait": wait.Code != cmdutil.ExitUnknown,
			"risk": got.Risk != nil,
		} {
			if vouches != (why == "") {
				t.Errorf("%q: %s vouches for it: %v", why, what, vouches)
			}
		}
	}
}
