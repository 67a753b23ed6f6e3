package lab

import (
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
)

func TestGuestListFollowsReports(t *testing.T) {
	var l guestList
	start := time.Unix(1000, 0)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	report := func(name, session string, tip byte, now time.Time) error {
		g := Guest{Name: name, Via: "node1", Tips: []rpc.TimelineBlock{{ID: chain.Hash{tip}}}}
		return l.update(GuestReport{Guest: g, Session: session}, []string{"node1"}, now)
	}
	for i, tip := range []byte{1, 1, 2, 3} {
		if err := report("Zoë", "a", tip, at(i)); err != nil {
			t.Fatal(err)
		}
	}
	for from, want := range map[int]int{0: 3, 2: 2, 9: 1} {
		if got := l.guestsWithTipsSince(at(from).UnixMilli(), at(9))[0].Tips; len(got) != want || got[want-1].ID != (chain.Hash{3}) {
			t.Errorf("since %d s: got %v, want the last %d tips", from, got, want)
		}
	}
	refused := map[string]string{"Zoë": "already has", "node1": "already has", "a b": "letters", "\x1b[2J": "letters", "": "letters"}
	for name, want := range refused {
		if err := report(name, "b", 1, at(9)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", name, err, want)
		}
	}
	later := at(4).Add(guestTimeout)
	if got := l.guestsWithTipsSince(0, later); got != nil {
		t.Errorf("a silent guest is still listed: %v", got)
	}
	if err := report("Zoë", "b", 1, later); err != nil {
		t.Errorf("the name of a guest that has left: %v", err)
	}
}
