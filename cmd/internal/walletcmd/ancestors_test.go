package walletcmd

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdutil"
	"cairn/node/mempool"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testenv"
)

// newNetworkWithRules returns a network whose rules differ from those of regtest. Only its node can mine.
func newNetworkWithRules(t *testing.T, change func(*chain.Params)) *network {
	return newNetworkWith(t, func(n *network) string {
		change(n.p)
		return (&forkUser{disk: store.NewMemory(n.p)}).serve(n)
	})
}

func smallBlocks(p *chain.Params) { p.MaxBlock = 11_000 }

// busyRate is the node's estimate after congest.
const busyRate mempool.FeeRate = 50_001

// congest adds payments that fill the next six small blocks.
func (n *network) congest() {
	outputs := slices.Repeat([]chain.Output{{Value: 1, To: other}}, 261)
	fee := (busyRate - 1).Fee(chain.TxSize(1, len(outputs)+1, 0))
	for key := range 6 {
		n.submit(chaintest.Pay(n.p, chaintest.Funds(n.p, key), chaintest.Key(key), fee, outputs...))
	}
}

// send pays the stranger, and returns the result.
func (n *network) send(args ...string) payment {
	n.Helper()
	p := result[payment](n, append([]string{"send", n.p.FormatAddress(other)}, args...)...)
	if p.Fee == 0 {
		n.Fatalf("send %v has failed", args)
	}
	return p
}

// withCheapParent returns a congested network whose wallet has only the change of a cheap payment. It also returns what
// that payment lacks.
func withCheapParent(t *testing.T) (_ *network, parent payment, lack rpc.Amount) {
	n := newNetworkWithRules(t, smallBlocks)
	n.generate(1, n.address())
	parent = n.send("1")
	n.congest()
	return n, parent, busyFee(parent.Size) - parent.Fee
}

func busyFee(size int) rpc.Amount { return rpc.Amount(busyRate.Fee(size)) }

func (n *network) wantInNextBlock(id *chain.Hash) {
	n.Helper()
	n.generate(1, other)
	if slices.Contains(call[[]chain.Hash](n, "getrawmempool"), *id) {
		n.Error("the next block leaves the payment out")
	}
}

func TestSendPaysForCheapParent(t *testing.T) {
	for _, amount := range []string{"2", "--all"} {
		n, _, lack := withCheapParent(t)
		dry := n.use("send", n.p.FormatAddress(other), amount, "--dry-run")
		unwrapped(dry).Expect(t, cmdutil.ExitOK, "including "+lack.String()+" for its waiting ancestors")
		got := n.send(amount)
		if got.AncestorFee != lack || got.Fee != busyFee(got.Size)+lack {
			t.Errorf("%s: %+v, want %v for the parent", amount, got, lack)
		}
		n.wantInNextBlock(got.ID)
	}
}

// The payment has the estimated rate, and misses a block. `cairn wait` then advises a bump without flags.
func TestBumpPaysForCheapParent(t *testing.T) {
	n, _, lack := withCheapParent(t)
	id := n.send("2", "--fee-rate", "50001").ID.String()
	n.generate(1, other)
	unwrapped(n.use("bump", id, "--dry-run")).Expect(t, cmdutil.ExitOK, "including "+lack.String())
	got := result[replacementResult](n, "bump", id)
	if got.AncestorFee != lack || got.Fee != busyFee(got.Size)+lack {
		t.Errorf("%+v, want %v for the parent", got, lack)
	}
	n.wantInNextBlock(got.ID)
}

func TestGivenRateAndCancelPayForNoAncestor(t *testing.T) {
	n, _, _ := withCheapParent(t)
	child := n.send("2", "--fee-rate", "2000")
	if child.Fee != rpc.Amount(2*child.Size) {
		t.Errorf("send --fee-rate: %+v", child)
	}
	wantOwnFee := func(args ...string) {
		if got := result[replacementResult](n, append(args, "--dry-run")...); got.Size == 0 || got.Fee != busyFee(got.Size) {
			t.Errorf("%s: %+v", args, got)
		}
	}
	wantOwnFee("cancel", child.ID.String())
	wantOwnFee("bump", child.ID.String(), "--fee-rate", "50001")
	t.Setenv("CAIRN_FEE_RATE", "50001")
	wantOwnFee("bump", child.ID.String())
	wantOwnFee("send", n.p.FormatAddress(other), "3")
}

func TestSendPrefersChangeThatNeedsNoAncestorFee(t *testing.T) {
	n := newNetworkWithRules(t, smallBlocks)
	n.generate(2, n.address())
	cheap := n.send("1")
	n.send("30", "--fee-rate", "60000")
	n.congest()
	for amount, want := range map[string]rpc.Amount{"19": 0, "21": busyFee(cheap.Size) - cheap.Fee} {
		if got := n.send(amount, "--dry-run"); got.AncestorFee != want || got.Fee != busyFee(got.Size)+want {
			t.Errorf("%s CRN: %+v, want %v for the parent", amount, got, want)
		}
	}
}

func TestAncestorFeeNeverPreventsPayment(t *testing.T) {
	n, parent, lack := withCheapParent(t)
	own, ownWithChange := busyFee(chain.TxSize(1, 1, 0)), busyFee(chain.TxSize(1, 2, 0))
	for _, c := range []struct {
		name         string
		amount, want rpc.Amount
	}{
		{"just affordable", parent.Change - own - lack, lack},
		{"not affordable", parent.Change - own - lack + 1, 0},
		{"at the limit on high fees", highFee * (ownWithChange + lack), lack},
		{"above that limit", highFee*(ownWithChange+lack) - 1, 0},
	} {
		if got := n.send(c.amount.String(), "--dry-run"); got.AncestorFee != c.want {
			t.Errorf("%s: %+v, want %v for the parent", c.name, got, c.want)
		}
	}
	small := n.send((highFee * ownWithChange).String(), "--fee-rate", "1000").ID.String()
	if got := result[replacementResult](n, "bump", small, "--dry-run"); got.Fee != ownWithChange {
		t.Errorf("bump above the limit on high fees: %+v", got)
	}
	if got := result[replacementResult](n, "bump", small, "--allow-high-fee"); got.Fee != ownWithChange+lack {
		t.Errorf("bump --allow-high-fee: %+v", got)
	}
}

// A parent with 74 inputs leaves room in a small block for its child, and one with 75 does not.
func TestAncestorFeeIsPaidOnlyIfOneBlockHasRoomForAll(t *testing.T) {
	testenv.SkipIfShort(t)
	for coins, fits := range map[int]bool{74: true, 75: false} {
		n := newNetworkWithRules(t, smallBlocks)
		n.generate(coins, n.address())
		n.use("send", n.p.FormatAddress(n.address()), "--all").Expect(t, cmdutil.ExitOK)
		n.congest()
		dry := n.send("2", "--dry-run")
		bumped := result[replacementResult](n, "bump", n.send("2", "--fee-rate", "1000").ID.String())
		if (dry.AncestorFee > 0) != fits || bumped.Fee != dry.Fee {
			t.Errorf("%d inputs: send %+v, bump %+v", coins, dry, bumped)
		}
		if fits {
			n.wantInNextBlock(bumped.ID)
		}
	}
}
