package noderun

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/p2p"
)

const (
	somePeer  = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	someAgent = "cairn/0.29.0(home)"
	someLogin = "dcrn1qrj8cgadshvmh7a98rhp2j9q04yn374mj72fka8zndcfh4qd057xsaza2y6"
)

func TestTextHandlerWritesOneReadableLine(t *testing.T) {
	id := chain.Dev().GenesisID()
	for _, c := range []struct {
		level   slog.Level
		message string
		attrs   []any
		want    string
	}{
		{slog.LevelInfo, "new block", []any{"id", id, "txs", 1, "from", "ben"}, "new block id=…" + id.Short() + " txs=1 from=ben"},
		{slog.LevelInfo, "found", []any{"id", id.Short(), "from", somePeer}, "found id=…" + id.Short() + " from=…eQAJU5SA"},
		{slog.LevelInfo, "connected", []any{"peer", somePeer, "agent", someAgent}, "connected peer=…eQAJU5SA name=home"},
		{slog.LevelInfo, "connected", []any{"agent", "other/1"}, "connected agent=other/1"},
		{slog.LevelInfo, "started", []any{"peer", "192.0.2.1:1", "rpc", "127.0.0.1:2"}, "started peer=192.0.2.1:1 rpc=2"},
		{slog.LevelInfo, "found", []any{"worker", someLogin}, "found worker=…aza2y6"},
		{slog.LevelInfo, "found", []any{"worker", someLogin + ".rig1"}, "found worker=…aza2y6.rig1"},
		{slog.LevelInfo, "found", []any{"worker", "ann.rig1"}, "found worker=ann.rig1"},
		{slog.LevelWarn, "refused", []any{"id", id, "peer", somePeer}, "WARN refused id=" + id.String() + " peer=" + somePeer},
		{slog.LevelError, "failed", []any{"err", errors.New("bad \xff byte")}, `ERROR failed err="bad \xff byte"`},
		{slog.LevelDebug, "one\ncairn: two", nil, `DEBUG one\ncairn: two`},
		{slog.LevelInfo, "new payment", []any{"from", "a\nb\x1b[2Jc"}, `new payment from="a\nb\x1b[2Jc"`},
		{slog.LevelInfo, "new payment", []any{"from", "a via=rpc"}, `new payment from="a via=rpc"`},
	} {
		var out strings.Builder
		r := slog.NewRecord(time.Date(2027, 1, 9, 15, 48, 16, 0, time.FixedZone("east", 3600)), c.level, c.message, 0)
		r.Add(c.attrs...)
		err := NewTextHandler(&out, slog.LevelDebug).Handle(t.Context(), r)
		if want := "2027-01-09 15:48:16 " + c.want + "\n"; err != nil || out.String() != want {
			t.Errorf("got %q, %v; want %q", out.String(), err, want)
		}
	}
}

func TestTextHandlerShowsOnlyTheCauseOfAFailedDial(t *testing.T) {
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	_, _, err := p2p.FetchNetwork(t.Context(), other.Listener.Addr().String())
	var out strings.Builder
	log := slog.New(NewTextHandler(&out, slog.LevelDebug))
	log.Info("short", "error", err)
	log.Debug("whole", "error", err)
	log.Info("other", "error", errors.New("broken"))
	for _, want := range []string{`short cause="a program answers there`, `whole error="/ip4/127.0.0.1/tcp/`, "other error=broken\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, out.String())
		}
	}
}

func TestJSONLogKeepsWholeValues(t *testing.T) {
	l, out := bufferedLogs(slog.LevelInfo, true)
	l.Node().Info("connected to a peer", "peer", somePeer, "agent", someAgent)
	want := `"level":"INFO","msg":"connected to a peer","peer":"` + somePeer + `","agent":"` + someAgent + `"}` + "\n"
	if !strings.HasSuffix(out.String(), want) {
		t.Errorf("the log says %s", out)
	}
}
