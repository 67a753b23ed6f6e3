package daemon

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"cairn/converge/stall"
)

func TestStallLogReportsWhatTwoLooksAgreeOn(t *testing.T) {
	var out strings.Builder
	l := &stallLog{log: slog.New(slog.NewTextHandler(&out, nil))}
	away := func(peer, text string) *stall.Cause {
		return &stall.Cause{Code: stall.PeerAway, Peers: []string{peer}, Text: text}
	}
	idle := &stall.Cause{Code: stall.NoMiner}
	now := time.Unix(1_900_000_000, 0)
	for i, look := range []struct {
		cause *stall.Cause
		want  string
	}{
		{away("ann", "brief"), ""},
		{nil, ""},
		{nil, ""},
		{away("ann", "10s"), ""},
		{away("ann", "20s"), `WARN msg="held up" code=peer_away why=20s`},
		{nil, ""},
		{away("ann", "40s"), ""},
		{away("ann", "50s"), ""},
		{away("ben", "ben"), ""},
		{away("ben", "ben"), `WARN msg="held up" code=peer_away why=ben`},
		{idle, ""},
		{idle, `INFO msg="held up" code=no_miner`},
		{nil, ""},
		{nil, `INFO msg="no longer held up" after=1m30s`},
		{nil, ""},
	} {
		out.Reset()
		l.observe(now, look.cause)
		if _, got, _ := strings.Cut(strings.TrimSpace(out.String()), "level="); got != look.want {
			t.Errorf("look %d logs %q, want %q", i, got, look.want)
		}
		now = now.Add(stallLookEvery)
	}
}
