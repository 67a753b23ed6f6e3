package wallet_test

import (
	"os"
	"reflect"
	"runtime"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
	"cairn/wallet"
)

func records(t testing.TB, w *wallet.Wallet) []wallet.Record {
	t.Helper()
	list, err := w.Records()
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func TestJournalKeepsPaymentsDespiteIncompleteLine(t *testing.T) {
	w := create(t, "dev", about)
	if list := records(t, w); len(list) != 0 {
		t.Fatalf("%+v", list)
	}
	first, _ := build(t, wallet.Request{Coins: coins(chain.CRN), To: pay(1), FeeRate: 1000})
	second, _ := build(t, wallet.Request{Coins: coins(chain.CRN), To: pay(2), FeeRate: 1000})
	old := first.ID()
	a := wallet.Record{Tx: first, Time: 7}
	b := wallet.Record{Tx: second, Time: 8, Made: true, Replaces: &old}
	if err := w.Record(a, b); err != nil {
		t.Fatal(err)
	}
	// Record the first payment again as our own, after an incomplete line.
	path := w.Path() + ".journal"
	testfile.Write(t, path, append(testfile.Read(t, path), `{"time":9,"tx":"01ab`...))
	if err := w.Record(wallet.Record{Tx: first, Time: 10, Made: true}); err != nil {
		t.Fatal(err)
	}
	a.Made = true
	if got, want := records(t, open(t, w.Path())), []wallet.Record{a, b}; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
		t.Errorf("%v, %v", info, err)
	}
}

// Miners can confirm payments that are larger than mempools accept.
func TestJournalStoresPaymentsLargerThanMempoolLimit(t *testing.T) {
	w := create(t, "dev", about)
	tx := &chain.Tx{Inputs: make([]chain.Input, 1), Outputs: make([]chain.Output, 20_000)}
	if err := w.Record(wallet.Record{Tx: tx}); err != nil {
		t.Fatal(err)
	}
	if got := records(t, w); len(got) != 1 || got[0].Tx.ID() != tx.ID() {
		t.Errorf("%d records", len(got))
	}
}

func TestJournalReturnsNewestPaymentsFirst(t *testing.T) {
	w := create(t, "dev", about)
	tx := func(n chain.Amount) *chain.Tx {
		return &chain.Tx{Inputs: []chain.Input{{Value: n}}, Outputs: []chain.Output{{Value: n}}}
	}
	reward := &chain.Coinbase{Height: 3, Outputs: []chain.Output{{Value: 50}}}
	err := w.Record(
		wallet.Record{Tx: tx(1), Time: 20}, wallet.Record{Reward: reward, Time: 30}, wallet.Record{Tx: tx(2), Time: 10},
		wallet.Record{Tx: tx(3), Time: 40}, wallet.Record{Tx: tx(3), Time: 40, Refused: true}, wallet.Record{Tx: tx(1), Time: 20},
	)
	if err != nil {
		t.Fatal(err)
	}
	j, err := w.Journal()
	if err != nil {
		t.Fatal(err)
	}
	if got := j.Newest(2); len(got) != 2 || got[0].ID() != reward.ID() || got[1].ID() != tx(1).ID() {
		t.Errorf("the newest two are %+v", got)
	}
	_, refused := j.Find(tx(3).ID())
	if r, ok := j.Find(tx(2).ID()); !ok || r.Time != 10 || refused || len(j.Newest(0)) != 3 {
		t.Errorf("found %+v and the refused payment (%v) among %d", r, refused, len(j.Newest(0)))
	}
	if list, err := w.Records(); err != nil || len(list) != 2 {
		t.Errorf("Records returns %+v, %v", list, err)
	}
}
