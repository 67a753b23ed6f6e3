//go:build unix

package cli_test

import (
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
	"cairn/wallet"
)

// restorePrefunded restores the prefunded wallet in the node's data directory, from the file "words".
func (n *node) restorePrefunded(flags ...string) {
	n.Helper()
	testfile.Write(n, n.path("words"), wallet.PrefundedMnemonic+"\n")
	n.run(append([]string{"wallet", "restore", "--mnemonic-file", n.path("words"), "--no-passphrase"}, flags...)...)
}

// payer starts a regtest node with the prefunded wallet, and mines the block after which it can pay.
func (u *user) payer(name string) *node {
	u.Helper()
	n := u.node(u.path(name))
	n.restorePrefunded()
	n.mine(1)
	return n
}

// past is an entry of wallet history.
type past struct {
	TxID, Kind, Fate, By string
	Confirmations        int64
	Undone               int
	Memo                 string
}

// fate returns a payment's entry in the wallet's history.
func (n *node) fate(id string) past {
	n.Helper()
	list := ask[[]past](n, "wallet", "history", "--limit", "0")
	i := slices.IndexFunc(list, func(d past) bool { return d.TxID == id })
	if i < 0 {
		n.Fatalf("the history lacks %s: %+v", id, list)
	}
	return list[i]
}

func (n *node) send(args ...string) string {
	n.Helper()
	return ask[sent](n, append([]string{"send"}, args...)...).TxID
}

// stranger returns an address of another wallet.
func (n *node) stranger(name string) string {
	n.Helper()
	file := n.path(name + ".json")
	return ask[struct{ Address string }](n, "wallet", "create", "--wallet", file, "--no-passphrase").Address
}

func TestFeeBumpReplacesPayment(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	p := newUser(t).payer("one")
	first := p.send(p.stranger("shop"), "2.5", "--memo", "for the stones")
	if got := p.fate(first); got.Fate != "waiting" || got.Kind != "sent" || got.Memo != "for the stones" {
		t.Errorf("%+v", got)
	}
	second := ask[sent](p, "bump", first).TxID
	third := ask[sent](p, "bump", second, "--fee-rate", "50000").TxID
	for _, old := range []string{first, second} {
		if got := p.fate(old); got.Fate != "replaced" || got.By != third || got.Confirmations != 0 {
			t.Errorf("before a block: %+v", got)
		}
		expectError(t, p.try("bump", old), 1, third)
	}
	p.mine(2)
	if got := p.fate(third); got.Fate != "confirmed" || got.Confirmations != 2 {
		t.Errorf("%+v", got)
	}
	if got := p.fate(first); got.Fate != "replaced" || got.By != third || got.Confirmations != -1 {
		t.Errorf("after a block: %+v", got)
	}
	expectError(t, p.try("bump", third), 1, "already has 2 confirmations")
	t.Log(p.run("wallet", "history"))
}

// A higher fee does not cancel a payment between two addresses of the same wallet, or a cancellation.
func TestFeeBumpOfPaymentToSelfIsNotACancellation(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	p := newUser(t).payer("one")
	first := p.send(p.run("wallet", "address", "--new"), "2.5")
	second := ask[sent](p, "bump", first).TxID
	if got := p.fate(first); got.Fate != "replaced" || got.By != second {
		t.Errorf("%+v, want replaced by %s", got, second)
	}
	third := ask[sent](p, "cancel", second).TxID
	fourth := ask[sent](p, "bump", third).TxID
	for id, want := range map[string]string{first: "canceled", second: "canceled", third: "replaced"} {
		if got := p.fate(id); got.Fate != want || got.By != fourth {
			t.Errorf("%+v, want %s by %s", got, want, fourth)
		}
	}
}

func TestCancelReplacesPayment(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	p := newUser(t).payer("one")
	type money struct{ Confirmed, Unconfirmed, Total float64 }
	before := ask[money](p, "wallet", "balance")
	first := p.send(p.stranger("shop"), "2.5")
	p.run("send", p.stranger("other"), "--all")
	// After --all, only the change of the first payment is left. This payment spends it, and depends on the first.
	heir := p.send(p.stranger("third"), "1")
	expectError(t, p.try("send", p.stranger("fourth"), "100000"), 1, "not enough coins", "waiting payments spend")
	second := ask[sent](p, "cancel", first).TxID
	if got := p.fate(first); got.Fate != "canceled" || got.By != second {
		t.Errorf("%+v", got)
	}
	if got := p.fate(heir); got.Fate != "undone" || got.By != second {
		t.Errorf("%+v", got)
	}
	p.mine(1)
	// The node forgets replaced payments, the wallet does not.
	p.process.Stop(os.Interrupt)
	p = p.node(p.dir)
	if got := p.fate(heir); got.Fate != "undone" || got.By != second || got.Confirmations != -1 {
		t.Errorf("%+v", got)
	}
	if got := p.fate(first); got.Fate != "canceled" || got.By != second || got.Confirmations != -1 {
		t.Errorf("%+v", got)
	}
	if got := p.fate(second); got.Fate != "confirmed" || got.Kind != "moved" {
		t.Errorf("%+v", got)
	}
	after := ask[money](p, "wallet", "balance")
	// 90050 were sent on purpose, its fee among them; that, the cancelled payment's and
	// 50 more were mined here.
	if more := after.Total - (before.Total - 90050 + 50); more <= 0 || more > 0.001 || after.Unconfirmed != 0 {
		t.Errorf("before %+v, after %+v", before, after)
	}
	t.Log(p.run("wallet", "history"))
}

// The wallet's history shows payments that were replaced, canceled, or undone by a reorganisation.
// go test -v -run TestHistoryShowsOutcomeOfPayments prints every command.
func TestHistoryShowsOutcomeOfPayments(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	u := newUser(t)
	t.Chdir(u.home)
	p := u.node("one")
	p.restorePrefunded()
	shop := p.stranger("shop")
	say := func(typed string) string {
		u.Helper()
		out := u.run(append(strings.Fields(typed), "--data-dir", "one")...)
		u.Logf("$ cairn %s --data-dir one\n%s", typed, out)
		return out
	}
	second := func(s string) string { return strings.Fields(s)[1] } // "sent TXID …"
	last := func(s string) string { f := strings.Fields(s); return f[len(f)-1] }
	say("mine generate 1")
	bumped := second(say("send " + shop + " 1 --memo bumped"))
	heir := last(strings.SplitAfter(say("bump "+bumped), "\n")[1])
	canceled := second(say("send " + shop + " 2 --memo canceled"))
	say("cancel " + canceled)
	say("mine generate 1")
	undone := second(say("send " + shop + " 3 --memo undone"))
	block := last(say("mine generate 1"))
	say("mine generate 1")
	say("rpc invalidateblock " + block)
	back := say("wallet history")
	say("mine generate 3")
	history := say("wallet history --limit 0")
	for _, c := range []struct{ told, says string }{
		{back, "-3 waiting " + undone + " memo undone waiting again: its block is not on the best chain"},
		{history, "-3 3 deep 1.7 % " + undone + " memo undone included again after a reorganisation"},
		{history, "-2 canceled " + canceled},
		{history, "canceled: payment "},
		{history, "-1 replaced " + bumped},
		{history, "replaced: payment " + heir},
	} {
		expectText(t, strings.Join(strings.Fields(c.told), " "), c.says)
	}
}

// During a split, the wallet pays on one side, and a copy of it spends the same coin on the
// other side, whose branch becomes the longer one.
func TestWalletHistoryShowsPaymentDoubleSpentInReorg(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	u := newUser(t)
	mine, twin := u.payer("a"), u.node(u.path("b"))
	twin.restorePrefunded()
	link := func(verb string) { twin.run("rpc", "addnode", mine.address(), verb) }
	link("add")
	u.until("both are on one chain", func() bool { return mine.tip() == twin.tip() })
	link("remove")
	mine.run("rpc", "setnetworkactive", "false")
	twin.run("rpc", "setnetworkactive", "false")

	doomed := mine.send(mine.stranger("shop"), "--all", "--memo", "doomed")
	mine.mine(2)
	if got := mine.fate(doomed); got.Fate != "confirmed" || got.Confirmations != 2 {
		t.Fatalf("before the reorganisation: %+v", got)
	}
	winner := twin.send(twin.stranger("rival"), "7", "--memo", "the other side")
	twin.mine(4)

	mine.run("rpc", "setnetworkactive", "true")
	twin.run("rpc", "setnetworkactive", "true")
	link("add")
	u.until("both follow the longer branch", func() bool { return mine.tip() == twin.tip() })
	got := mine.fate(doomed)
	if got.Fate != "conflicted" || got.By != winner || got.Confirmations != -1 {
		t.Errorf("after the reorganisation: %+v, want a conflict with %s", got, winner)
	}
	if got := mine.fate(winner); got.Fate != "confirmed" || got.Confirmations != 4 {
		t.Errorf("the other payment: %+v", got)
	}
	expectError(t, mine.try("bump", doomed), 1, "conflicted: payment "+winner)
	t.Log(mine.run("wallet", "history", "--limit", "3"))
}

// A payment whose block is undone returns to the mempool and is confirmed again.
func TestPaymentIsConfirmedAgainAfterReorg(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p, other := u.payer("a"), u.node(u.path("b"))
	paid := p.send(p.stranger("shop"), "2.5")
	p.mine(1)
	other.mine(5)
	other.run("peers", "add", p.address())
	u.until("both follow the longer branch", func() bool { return p.tip() == other.tip() })
	if got := p.fate(paid); got.Fate != "returned" || got.Confirmations != 0 || got.Undone != 1 {
		t.Errorf("after the reorganisation: %+v", got)
	}
	t.Log(p.run("wallet", "history", "--limit", "2"))
	p.mine(1)
	if got := p.fate(paid); got.Fate != "confirmed" || got.Confirmations != 1 || got.Undone != 1 {
		t.Errorf("after the next block: %+v", got)
	}
	t.Log(p.run("wallet", "history", "--limit", "3"))
}

// A payment request is one URI that includes the amount and the label.
func TestSendPaysPaymentRequestURIOnRealNode(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	p := newUser(t).payer("one")
	shop := p.path("shop.json")
	p.run("wallet", "create", "--wallet", shop, "--no-passphrase")
	asked := ask[struct{ URI, Address string }](p, "wallet", "request", "12.5", "--label", "Rosa & Co", "--wallet", shop)
	paid := p.send(asked.URI)
	p.mine(1)
	got := ask[struct{ Confirmed float64 }](p, "wallet", "balance", "--wallet", shop)
	if got.Confirmed != 12.5 {
		t.Errorf("the shop has %v", got.Confirmed)
	}
	if fate := p.fate(paid); fate.Fate != "confirmed" {
		t.Errorf("%+v", fate)
	}
	t.Log(p.run("wallet", "request", "12.5", "--label", "Rosa & Co", "--wallet", shop, "--qr"))
	t.Log(p.run("wallet", "list"))
}

// Programs that pay from one wallet at the same time take turns, so that every payment
// succeeds.
func TestConcurrentSendsFromOneWalletAllSucceed(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	p := newUser(t).payer("one")
	to := p.stranger("shop")
	const programs = 5
	var wg sync.WaitGroup
	results := make([]testproc.Result, programs)
	for i := range programs {
		wg.Go(func() { results[i] = p.try("send", to, "1", "--json") })
	}
	wg.Wait()
	p.mine(1)
	for _, r := range results {
		r.Expect(t, 0)
		if got := p.fate(testproc.Decode[sent](t, r.Out).TxID); got.Fate != "confirmed" {
			t.Errorf("%+v", got)
		}
	}
	shop := p.path("shop.json")
	if got := ask[struct{ Confirmed float64 }](p, "wallet", "balance", "--wallet", shop); got.Confirmed != programs {
		t.Errorf("the shop has %v", got.Confirmed)
	}
}
