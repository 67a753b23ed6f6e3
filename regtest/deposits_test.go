package regtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testproc"
)

// address returns the text of the prefunded address i.
func address(i int) string { return chain.Regtest().FormatAddress(chaintest.Address(i)) }

// watcher is a client of getdeposits that follows the manual.
type watcher struct {
	addresses []string
	cursor    string
	ledger    []rpc.Deposit
}

// apply fails the test if a page credits an output twice, or takes back one that is not credited.
func (w *watcher) apply(t testing.TB, page rpc.Deposits) {
	t.Helper()
	for _, d := range page.Removed {
		i := slices.Index(w.ledger, d)
		if i < 0 {
			t.Fatalf("removed %+v, which is not credited", d)
		}
		w.ledger = slices.Delete(w.ledger, i, i+1)
	}
	for _, d := range page.Added {
		if slices.ContainsFunc(w.ledger, func(old rpc.Deposit) bool { return old.Tx == d.Tx && old.Index == d.Index }) {
			t.Fatalf("added %+v twice", d)
		}
		w.ledger = append(w.ledger, d)
	}
	w.cursor = page.Cursor
}

func (w *watcher) poll(t testing.TB, node *rpc.Client) rpc.Deposits {
	t.Helper()
	page := call[rpc.Deposits](t, node, "getdeposits", w.addresses, w.cursor)
	w.apply(t, page)
	return page
}

// newWatcher watches the prefunded address i. Its ledger omits what is confirmed already.
func newWatcher(t *testing.T, node *rpc.Client, i int) *watcher {
	t.Helper()
	w := &watcher{addresses: []string{address(i)}}
	w.cursor = call[rpc.Deposits](t, node, "getdeposits", w.addresses, "", 1).Cursor
	return w
}

func eventually(t *testing.T, what string, met func() bool) {
	t.Helper()
	poll, timeout := time.Tick(10*time.Millisecond), time.After(testproc.Patience)
	for !met() {
		select {
		case <-poll:
		case <-timeout:
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// connect makes each node stay connected to the earlier ones, and waits until all know each other's tips.
func connect(t *testing.T, nodes ...*Node) {
	t.Helper()
	for i, n := range nodes {
		for _, earlier := range nodes[:i] {
			call[any](t, n.Client(), "addnode", earlier.Peer(), "add")
		}
	}
	for _, n := range nodes {
		node := n.Client()
		eventually(t, "the nodes agree", func() bool {
			info := call[rpc.ConvergenceInfo](t, node, "getconvergence")
			return info.Counted == len(nodes) && info.All != nil && *info.All > 0
		})
	}
}

// payFunds returns a payment of the prefunded coin of one address to another.
func payFunds(from, to int) *chain.Tx {
	p := chain.Regtest()
	return chaintest.Pay(p, chaintest.Funds(p, from), chaintest.Key(from), 1000, chain.Output{Value: chain.CRN, To: chaintest.Address(to)})
}

func submit(t *testing.T, node *rpc.Client, tx *chain.Tx) chain.Hash {
	t.Helper()
	return call[chain.Hash](t, node, "sendrawtransaction", rpc.Hex(tx.Bytes()))
}

func wantError(t *testing.T, node *rpc.Client, code rpc.Code, text, method string, params ...any) {
	t.Helper()
	if err := node.Call(t.Context(), method, nil, params...); !errors.Is(err, code.Err()) || !strings.Contains(err.Error(), text) {
		t.Errorf("%s returns %v, want code %d and %q", method, err, code, text)
	}
}

func TestGetDepositsHoldsBackDuringSplit(t *testing.T) {
	a, b, c := start(t), start(t), start(t)
	winner, loser := a.Client(), c.Client()
	won, lost := newWatcher(t, winner, 2), newWatcher(t, loser, 3)
	connect(t, a, b, c)
	call[any](t, loser, "setnetworkactive", false)
	paid := submit(t, winner, payFunds(1, 2))
	submit(t, loser, payFunds(1, 3))
	call[any](t, winner, "generate", 12)
	call[any](t, loser, "generate", 10)
	for _, page := range []rpc.Deposits{won.poll(t, winner), lost.poll(t, loser)} {
		if len(page.Added) > 0 || page.Held == "" {
			t.Errorf("during the split: %+v", page)
		}
	}
	call[any](t, loser, "setnetworkactive", true)
	eventually(t, "both watchers reach the same block", func() bool {
		if page := lost.poll(t, loser); len(page.Added) > 0 {
			t.Fatalf("the losing side credits %+v", page.Added)
		}
		return won.poll(t, winner).Held == "" && lost.cursor == won.cursor
	})
	won.poll(t, b.Client())
	if len(won.ledger) != 1 || won.ledger[0].Tx != paid {
		t.Errorf("the winning side has credited %+v", won.ledger)
	}
}

func TestGetDepositsReportsWhatWasConfirmedBeforeSplit(t *testing.T) {
	a, b := start(t), start(t)
	node := a.Client()
	w := newWatcher(t, node, 0)
	call[any](t, node, "generate", 20)
	connect(t, a, b)
	call[any](t, b.Client(), "setnetworkactive", false)
	call[any](t, node, "generate", 20)
	if page := w.poll(t, node); len(page.Added) != 15 || page.Held == "" {
		t.Errorf("%d rewards are credited, want 15; held: %q", len(page.Added), page.Held)
	}
}

func TestGetDepositsRefusesBadArguments(t *testing.T) {
	node := start(t).Client()
	state := call[int64](t, node, "savestate")
	call[any](t, node, "generate", 7)
	w := newWatcher(t, node, 0)
	for _, cursor := range []string{"0", w.cursor[:80], w.cursor[:66] + "0" + w.cursor[67:]} {
		wantError(t, node, rpc.UnknownCursor, "damaged", "getdeposits", w.addresses, cursor)
	}
	call[any](t, node, "revertstate", state)
	wantError(t, node, rpc.UnknownCursor, "does not have the block", "getdeposits", w.addresses, w.cursor)
	wantError(t, node, rpc.InvalidParameter, "at least 1", "getdeposits", w.addresses, "", 0)
	wantError(t, node, rpc.InvalidParameter, "between 1 and", "getdeposits", w.addresses, "", 6, 0)
	wantError(t, node, rpc.InvalidParameter, "at most 10000", "getdeposits", slices.Repeat(w.addresses, 10_001))
	if page := call[rpc.Deposits](t, node, "getdeposits", slices.Repeat(w.addresses, 10_000), "", 1); len(page.Added) != 1 {
		t.Errorf("a repeated address has the deposits %+v", page.Added)
	}
}

// BenchmarkGetDeposits calls a node on disk, each of whose blocks pays one of 1,000 addresses.
//
// A call that finds nothing new allocates 1.0 MB, and is no slower on 40,000 blocks than on 4,000. The first listing
// takes time in proportion to the deposits.
func BenchmarkGetDeposits(b *testing.B) {
	var addresses []string
	for i := range 1000 {
		addresses = append(addresses, chain.Regtest().FormatAddress(chain.Address(chain.SumHash(fmt.Append(nil, i)))))
	}
	for _, blocks := range []int{4000, 40_000} {
		n := startIn(b, b.TempDir())
		node := n.Client()
		for i := range blocks {
			call[any](b, node, "generatetoaddress", 1, addresses[i%len(addresses)])
		}
		if err := n.disk.Settle(); err != nil {
			b.Fatal(err)
		}
		list := func(b *testing.B, cursor string, want int) string {
			page := rpc.Deposits{Cursor: cursor, More: true}
			for page.More {
				page = call[rpc.Deposits](b, node, "getdeposits", addresses, page.Cursor)
				want -= len(page.Added)
			}
			if want != 0 {
				b.Fatalf("%d deposits are missing", want)
			}
			return page.Cursor
		}
		last := list(b, "", blocks-5)
		b.Run(fmt.Sprint("nothing-new/", blocks), func(b *testing.B) {
			for b.Loop() {
				list(b, last, 0)
			}
		})
		b.Run(fmt.Sprint("full-listing/", blocks), func(b *testing.B) {
			for b.Loop() {
				list(b, "", blocks-5)
			}
		})
	}
}
