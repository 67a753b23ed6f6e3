package walletcmd

import (
	"encoding/hex"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// generate lets the node mine blocks.
func (n *network) generate(blocks int, miner chain.Address) {
	call[any](n, "generatetoaddress", blocks, n.p.FormatAddress(miner))
}

// traffic runs a command that must succeed, and returns the number of its calls and the size of their answers.
func (n *network) traffic(args ...string) (calls, bytes int) {
	n.Helper()
	n.proxy.with(func() { n.proxy.calls, n.proxy.bytes = 0, 0 })
	n.use(args...).Expect(n.T, cmdutil.ExitOK)
	n.proxy.with(func() { calls, bytes = n.proxy.calls, n.proxy.bytes })
	return calls, bytes
}

func TestHistoryKeepsPaymentsAmongRewards(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	miner := n.address()
	n.generate(5, miner)
	confirmed := n.pay(deliver, "7").ID()
	n.generate(25, miner)
	for range 2 { // the second time with a cache
		n.generate(1, miner)
		r := n.use("wallet", "history")
		r.Expect(t, cmdutil.ExitOK, confirmed.String(), "mined, 20 blocks", "+1000 ", "but no payments")
		if lines := strings.Count(r.Out, "mined"); lines != 1 {
			t.Errorf("%d lines of rewards:\n%s", lines, r.Out)
		}
	}
}

// A payment counts as open until it is confirmed or ruled out, and again after a deep reorganisation.
func TestHistoryNeverOmitsOpenPaymentsSilently(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	n.generate(5, n.address())
	n.pay(swallow, "200")
	newer := func() {
		for _, coin := range call[[]rpc.Coin](n, "getaddresscoins", n.p.FormatAddress(chaintest.Address(stranger)))[:2] {
			c := chain.Coin{OutPoint: chain.OutPoint{Tx: coin.Tx, Index: coin.Index}, Value: chain.Amount(coin.Amount)}
			c.Owner = chaintest.Address(stranger)
			n.submit(chaintest.Pay(n.p, c, chaintest.Key(stranger), 1000, chain.Output{Value: chain.CRN, To: n.address()}))
		}
		n.generate(7, chaintest.Address(stranger))
	}
	open := func(when string, want int) {
		t.Helper()
		for range 2 { // the second time with what the first has cached
			list := result[[]historyEntry](n, "wallet", "history", "--limit", "1")
			if len(list) != 1 || list[0].OmittedOpen != want || list[0].Omitted != "payments" {
				t.Errorf("%s: %+v", when, list)
			}
		}
	}
	n.generate(2, chaintest.Address(stranger))
	call[any](n, "setmocktime", result[[]historyEntry](n, "wallet", "history")[0].Time+60)
	newer()
	open("while it is lost", 1)
	n.pay(deliver, "--all")
	n.generate(1, chaintest.Address(stranger))
	rival := call[chain.Hash](n, "getbestblockhash")
	open("while its rival is 1 deep", 1)
	newer()
	open("once it is ruled out", 0)
	call[any](n, "invalidateblock", rival)
	open("after its rival was undone", 3) // with the rival, and the older of the two payments that followed it
	n.use("wallet", "history", "--limit", "1").Expect(t, cmdutil.ExitOK, "among them 3 payments")
}

func (n *network) submit(tx *chain.Tx) {
	call[any](n, "sendrawtransaction", hex.EncodeToString(tx.Bytes()))
}

func TestBalanceIgnoresWaitingPaymentsOfOthers(t *testing.T) {
	const others = 1100 // more than the wallet has addresses
	if testing.Short() {
		t.Skip("signs and verifies many payments")
	}
	n := newNetwork(t)
	key, outputs := chaintest.Key(0), slices.Repeat([]chain.Output{{Value: chain.CRN, To: chaintest.Address(0)}}, others)
	n.generate(1, chaintest.Address(stranger))
	split := chaintest.Pay(n.p, chaintest.Funds(n.p, 0), key, 100_000, outputs...)
	n.submit(split)
	n.generate(1, chaintest.Address(stranger))
	n.use("wallet", "balance")
	for i, c := range chaintest.Outs(split, 2)[:others] {
		to := chain.Address{byte(i), byte(i >> 8)}
		if i == 0 {
			to = n.address()
		}
		n.submit(chaintest.Pay(n.p, c, key, 1000, chain.Output{Value: chain.CRN / 2, To: to}))
	}
	if calls, bytes := n.traffic("wallet", "balance"); calls > 20 || bytes > 10_000 {
		t.Errorf("%d calls and %d bytes", calls, bytes)
	}
	if got := result[balance](n, "wallet", "balance"); got.Unconfirmed != rpc.Amount(chain.CRN/2) {
		t.Errorf("%+v", got)
	}
}

type coinSums struct {
	confirmed, immature, unconfirmed, total rpc.Amount
	count                                   int
}

// sumListedCoins adds up the coins that getaddresscoins lists for the wallet's addresses.
func (n *network) sumListedCoins() (s coinSums) {
	addresses, err := n.openWallet().Addresses(wallet.Gap)
	n.must(err)
	next := call[uint64](n, "getblockcount") + 1
	for _, a := range addresses {
		for _, c := range call[[]rpc.Coin](n, "getaddresscoins", n.p.FormatAddress(a), 0) {
			switch {
			case c.SpentBy != nil:
				continue
			case c.Confirmations < 1:
				s.unconfirmed += c.Amount
			case !n.p.Mature(chain.Coin{Height: c.Height, Coinbase: c.Coinbase}, next):
				s.immature += c.Amount
			default:
				s.confirmed += c.Amount
			}
			s.total += c.Amount
			s.count++
		}
	}
	return s
}

// A miner spends, receives and loses old rewards. Her cache is sometimes old or damaged. The balance must
// always match the node's list of her coins.
func TestSumOfRewardsMatchesListOfCoins(t *testing.T) {
	if testing.Short() {
		t.Skip("mines thousands of blocks")
	}
	n := newNetwork(t)
	random, miner := rand.New(rand.NewPCG(*firstSeed, 0)), n.address()
	t.Log("seed", *firstSeed)
	n.generate(6000, miner) // enough for the node to continue most sums
	n.use("wallet", "balance")
	cache, own := n.openWallet().CachePath(), n.p.FormatAddress(miner)
	copied := testfile.Read(t, cache)
	undo := func(blocks int) {
		call[any](n, "invalidateblock", call[chain.Hash](n, "getblockhash", call[int](n, "getblockcount")-random.IntN(blocks)))
		n.generate(1, chaintest.Address(random.IntN(9))) // so that the same block is not mined again
	}
	steps := []func(){
		func() { n.generate(1+random.IntN(3), miner) },
		func() { n.generate(1+random.IntN(120), miner) },
		func() { n.generate(1+random.IntN(120), chaintest.Address(stranger)) },
		func() { n.pay(deliver, "170") },
		func() { n.use("send", own, "120").Expect(t, cmdutil.ExitOK); n.generate(1, miner) },
		func() { undo(3) },
		func() { undo(150) },
		func() { copied = testfile.Read(t, cache) },
		func() { testfile.Write(t, cache, copied) },
		func() { n.must(os.Truncate(cache, random.Int64N(1000))) },
	}
	for i := range *stepCount / 2 {
		step := random.IntN(len(steps))
		steps[step]()
		b := result[balance](n, "wallet", "balance")
		if got, want := (coinSums{b.Confirmed, b.Immature, b.Unconfirmed, b.Total, b.Coins}), n.sumListedCoins(); got != want {
			t.Fatalf("step %d, of kind %d: %+v, want %+v", i, step, got, want)
		}
	}
	have := result[balance](n, "wallet", "balance").Confirmed
	n.use("send", own, "900000").Expect(t, cmdutil.ExitFailure, "not enough coins")
	if all := result[payment](n, "send", own, "--all", "--dry-run"); all.Amount+all.Fee != have {
		t.Errorf("--all sends %v of %v CRN", all.Amount+all.Fee, have)
	}
}

// The payer of a double-spent payment goes on mining and paying.
func TestHistoryFindsRivalWithoutReadingRewards(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	funds, key := chaintest.Funds(n.p, 0), chaintest.Key(0)
	lost := chaintest.Pay(n.p, funds, key, 1000, chain.Output{Value: chain.CRN, To: n.address()})
	n.submit(lost)
	n.entry(lost.ID())
	var later []*chain.Tx
	for range 50 {
		later = append(later, chaintest.Pay(n.p, funds, key, 1000))
		funds = chaintest.Outs(later[len(later)-1], 0)[0]
	}
	block := n.mine(other, later...)
	wantRival := func(tx *chain.Tx) (calls int) {
		t.Helper()
		n.proxy.with(func() { n.proxy.calls = 0 })
		if e := n.entry(lost.ID()); e.By == nil || *e.By != tx.ID() || e.Confirmations != -1 {
			t.Errorf("%+v, want the confirmed rival %v", e, tx.ID())
		}
		n.proxy.with(func() { calls = n.proxy.calls })
		return calls
	}
	search := func() (calls int) {
		n.generate(200, funds.Owner)
		n.must(os.Remove(n.openWallet().CachePath()))
		n.use("wallet", "balance")
		return wantRival(later[0])
	}
	if first, second := search(), search(); second > first {
		t.Errorf("%d calls after 200 rewards, and %d after 400", first, second)
	}
	if calls := wantRival(later[0]); calls >= len(later) {
		t.Errorf("%d calls, although the cache has the rival", calls)
	}

	n.setValid(block, false) // the cached rival loses too
	third := chaintest.Pay(n.p, chaintest.Funds(n.p, 0), key, 2000)
	n.mine(other, third)
	wantRival(third)
}
