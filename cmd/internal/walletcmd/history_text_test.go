package walletcmd

import (
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/terminal"
	"cairn/converge/txstate"
	"cairn/converge/verdict"
	"cairn/rpc"
)

func TestSayHistoryPutsADoubtBelowItsEntry(t *testing.T) {
	const doubt = "ben lacks it in its chain"
	var out strings.Builder
	sayHistory(&out, []*historyEntry{
		{Fate: txstate.Waiting, Memo: "newest"},
		{Fate: txstate.Waiting, Memo: "doubted", Doubt: doubt},
		{Fate: txstate.Waiting, Memo: "oldest", Doubt: doubt},
	})
	if text := out.String(); !strings.Contains(text, "memo doubted\n  "+doubt) || strings.Count(text, doubt) != 1 {
		t.Error(text)
	}
}

func TestSayHistoryKeepsItsColumnsOnScreen(t *testing.T) {
	const crn = rpc.Amount(chain.CRN)
	address := chain.Dev().FormatAddress(chain.Address{})
	to := func(name string) party { return party{role: "to", name: name, details: ", 1 CRN"} }
	entries := []*historyEntry{
		{Kind: kindReceived, Fate: txstate.Waiting, Received: 5 * crn, parties: []party{{role: "from", name: "ann"}}, Memo: "lunch"},
		{Kind: kindMined, Confirmations: 1, Received: 350 * crn, rewards: 6, deepest: 7},
		{Kind: kindSent, Confirmations: 8, Spent: crn + 224, paid: crn, parties: []party{to("ben")}},
		{Kind: kindSent, Fate: txstate.Conflicted, By: &chain.Hash{}, Spent: crn + 224, paid: crn, parties: []party{to("ben")}},
		{Kind: kindSent, Confirmations: 9, Spent: crn + 224, paid: crn, parties: []party{to(address)}},
		{Kind: kindMoved, Confirmations: 9, Spent: 224, Undone: 1},
		{Kind: kindSent, Confirmations: 10, Spent: 2*crn + 264, paid: 2 * crn, parties: []party{to("ben"), to("peer:sam")}},
		{Kind: kindSent, Confirmations: 11, Spent: crn + 224, paid: crn, parties: []party{to("a-node-with-a-long-name")}},
		{Kind: kindSent, Confirmations: 11, Spent: crn + 224, paid: crn, parties: []party{to("山田太郎さんの新しい財布です")}},
		{Kind: kindMined, Confirmations: 12, Received: 50 * crn},
		{Kind: kindReceived, Confirmations: 12345, Received: 10_000 * crn, parties: []party{{role: "from", name: "peer:maximilian"}}},
	}
	for _, e := range entries {
		e.Time = time.Date(2027, 1, 8, 20, 37, 31, 0, time.Local).Unix()
		if e.Confirmations > 0 {
			e.Fate, e.verdict = txstate.Confirmed, verdict.Verdict{Risk: new(0.0)}
		}
		e.state = txstate.State{Name: e.Fate, By: e.By, RivalConfirmed: true}.Dead()
	}
	entries[10].Time -= 24 * 3600
	want := entries[0].date() + `
TIME      WHAT                  CRN              STATE       RISK      ID
20:37:31  from ann                  +5           waiting               …00000000
  memo lunch
20:37:31  mined, 7 blocks         +350           1–7 deep, risk ≤20 %
20:37:31  to ben                    -1           8 deep      0.0067 %  …00000000
20:37:31  to ben                    -1           conflicted            …00000000
  conflicted: payment …00000000, which is in a block, spends the same coin
20:37:31  to ` + terminal.Abbreviate(address) + `                 -1           9 deep      0.0023 %  …00000000
20:37:31  to this wallet            -0.00000224  9 deep      0.0023 %  …00000000
  included again after a reorganisation
20:37:31  sent                      -2           10 deep     <0.001 %  …00000000
  to ben, 1 CRN
  to peer:sam, 1 CRN
20:37:31  sent                      -1           11 deep     <0.001 %  …00000000
  to a-node-with-a-long-name, 1 CRN
20:37:31  sent                      -1           11 deep     <0.001 %  …00000000
  to 山田太郎さんの新しい財布です, 1 CRN
20:37:31  mined, 1 block           +50           12 deep     <0.001 %  …00000000
` + entries[10].date() + `
20:37:31  from peer:maximilian  +10000           12345 deep  <0.001 %  …00000000
`
	screen := &terminal.OutputBuffer{Width: 80}
	sayHistory(screen, entries)
	if screen.String() != want {
		t.Errorf("got\n%s\nwant\n%s", screen, want)
	}
	var pipe strings.Builder
	sayHistory(&pipe, entries)
	if text := pipe.String(); strings.Contains(text, "…") || !strings.Contains(text, address) {
		t.Errorf("a pipe gets\n%s", text)
	}
}

func TestSayHistoryGivesOnlyAPipeTheAddressOfANamedPayee(t *testing.T) {
	address := chain.Dev().FormatAddress(chain.Address{})
	ben := party{role: "to", name: "ben (" + address + ")", details: ", 1 CRN"}
	for width, want := range map[int]string{0: "to ben (" + address + ")  +0", 80: "to ben  +0"} {
		out := &terminal.OutputBuffer{Width: width}
		sayHistory(out, []*historyEntry{{Kind: kindSent, Fate: txstate.Waiting, parties: []party{ben}}})
		if !strings.Contains(out.String(), want) {
			t.Errorf("width %d:\n%s", width, out)
		}
	}
}

func TestSayHistoryListsAllPayeesOfALongListOnlyInAPipe(t *testing.T) {
	parties := slices.Repeat([]party{{role: "to", name: "ben", details: ", 1 CRN"}}, 50)
	for width, want := range map[int]int{0: 50, 80: 20} {
		out := &terminal.OutputBuffer{Width: width}
		sayHistory(out, []*historyEntry{{Kind: kindSent, Fate: txstate.Waiting, parties: parties}})
		if text := out.String(); strings.Count(text, "to ben") != want || strings.Contains(text, "and 30 more") != (width > 0) {
			t.Errorf("width %d:\n%s", width, text)
		}
	}
}
