package confirmation

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

func TestWaitForClassmateWatchesOfferedAddress(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getnetworkparams", chain.Dev())
	f.Answer("getaddresshistory", []rpc.Account{})
	f.Answer("listclassmates", []rpc.Classmate{
		{ID: "id1", Name: "rosa", Address: cmdtest.OtherAddress()},
		{ID: "id2", Name: "sam", Address: cmdtest.FirstAddress()},
		{ID: "id3", Name: "sam"},
		{ID: "id4", Name: "guest", Heard: true},
		{ID: "id5", Name: "ben"},
	})
	r := f.Run(t, "wait", "--timeout", "1ms", "peer:rosa", "5", "--json")
	r.Expect(t, cmdutil.ExitUnknown, `"address": "`+cmdtest.OtherAddress(), `"name": "peer:rosa"`)
	for name, why := range map[string]string{
		"peer:sam": "fits 2 nodes", "peer:guest": "offers no address", "peer:kim": "fits no node", "peer:all": "name one classmate",
		"peer:ben": "is not heard now",
	} {
		f.Run(t, "wait", name, "5").Expect(t, cmdutil.ExitUsage, why)
	}
}
