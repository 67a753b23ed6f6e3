package walletcmd

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testenv"
)

// At the high rate, so many rewards are dust that the listed ones do not even fill a payment.
func TestSendListsAllRewardsIfTheListedOnesCannotPay(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetworkWithRules(t, func(p *chain.Params) { p.Halving = 60 })
	n.generate(2100, n.address())
	for _, rate := range []string{"50000", "1000"} {
		if got := n.send("5500", "--fee-rate", rate, "--dry-run"); got.Inputs > 240 {
			t.Errorf("at a rate of %s: %+v", rate, got)
		}
	}
	n.use("send", n.p.FormatAddress(other), "5950", "--fee-rate", "50000").Expect(t, cmdutil.ExitFailure, "not enough coins: 5949.99")
}

// The wallet has 1,500 rewards of 50 CRN, and then as many of 25 CRN. Only the former pay 35,000 CRN at once.
func TestSendListsAllRewardsOnlyIfTheyCanPay(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetworkWithRules(t, func(p *chain.Params) { p.Halving = 1500 })
	to := n.p.FormatAddress(other)
	n.generate(1499, n.address())
	_, usual := n.traffic("send", to, "1", "--dry-run")
	n.proxy.with(func() { n.proxy.bytes = 0 })
	n.use("send", to, "36000", "--dry-run").Expect(t, cmdutil.ExitFailure, "too many coins")
	n.proxy.with(func() {
		if n.proxy.bytes > usual {
			t.Errorf("refusing a payment from equal rewards reads %d bytes, and making one %d", n.proxy.bytes, usual)
		}
	})
	n.generate(1500, n.address())
	n.send("35000", "--dry-run")
}
