package regtest_test

import (
	"testing"

	"cairn/chain"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/test/testenv"
)

// Looking up a tenth of the rewards one by one is slower than scanning all of them.
func TestAddressSummaryContinuesOnlyRecentSum(t *testing.T) {
	testenv.SkipIfShort(t)
	n, err := regtest.Start(regtest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	miner := chain.Regtest().FormatAddress(chain.Prefunded()[0])
	var summary rpc.AddressSummary
	for _, c := range []struct {
		blocks    int
		isPartial bool
	}{{4000, false}, {1, true}, {300, false}} {
		if err := n.Client().Call(t.Context(), "generatetoaddress", nil, c.blocks, miner); err != nil {
			t.Fatal(err)
		}
		err := n.Client().Call(t.Context(), "getaddresssummary", &summary, miner, 0, summary.Rewards)
		if err != nil || summary.Partial != c.isPartial {
			t.Errorf("after %d more blocks, partial is %v: %v", c.blocks, summary.Partial, err)
		}
	}
}
