package rpc

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// The requests of fork observers work without a password, as in Bitcoin Core.
func TestRESTEndpointsNeedNoPassword(t *testing.T) {
	w := newFakeNode(t)
	s := serve(t, w)
	at := func(name string) chain.Hash { return w.names[name].ID() }
	a1, a2 := headerOf(w, "a1"), headerOf(w, "a2")
	id := at("a2") // its text form has reversed bytes
	block := w.bodies[at("a3")].Block().Bytes()
	for _, c := range []struct {
		path   string
		status int
		answer string
	}{
		{"headers/2/" + at("a1").String() + ".bin", 200, string(a1) + string(a2)},
		{"headers/" + at("a1").String() + ".bin?count=1", 200, string(a1)},
		{"headers/" + at("a2").String() + ".hex?count=1", 200, a2.string() + "\n"},
		{"headers/2000/" + at("b1").String() + ".bin", 200, ""}, // on a side branch
		{"headers/0/" + at("a1").String() + ".bin", 400, ""},
		{"headers/2001/" + at("a1").String() + ".bin", 400, ""},
		{"headers/5/beef.bin", 400, ""},
		{"headers.bin", 400, ""},
		{"headers/5/" + at("a1").String(), 404, ""},
		{"block/" + at("a3").String() + ".bin", 200, string(block)},
		{"block/" + zeros + ".bin", 404, ""},
		{"tx/" + w.paid.ID().String() + ".bin", 200, string(w.paid.Bytes())},
		{"blockhashbyheight/2.hex", 200, at("a2").String() + "\n"},
		{"blockhashbyheight/2.bin", 200, string(id[:])},
		{"blockhashbyheight/2.json", 200, `{"blockhash":"` + at("a2").String() + `"}` + "\n"},
		{"blockhashbyheight/99.hex", 404, ""}, // above the tip
		{"blockhashbyheight/-1.hex", 400, ""},
		{"blockhashbyheight/x.hex", 400, ""},
		{"chaininfo.json", 401, ""},
		{"mempool/info.json", 401, ""},
		{"wallet.json", 404, ""},
	} {
		path, query, _ := strings.Cut(c.path, "?")
		status, answer, _ := post(t, s, "", func(r *http.Request) {
			r.Method, r.URL.Path, r.URL.RawQuery = http.MethodGet, "/rest/"+path, query
			r.Header.Del("Authorization")
		})
		if status != c.status || status == 200 && answer != c.answer {
			t.Errorf("%s: %d %x\nwant %d %x", c.path, status, answer, c.status, c.answer)
		}
	}
}

// Many requests without a password do not delay callers with one.
func TestRESTDoesNotDelayAuthenticatedCalls(t *testing.T) {
	w := newFakeNode(t)
	s := serve(t, w, func(c *Config) { c.MaxCalls = 1 })
	slow, begun, read := w.backend(), make(chan struct{}), make(chan struct{})
	slow.Open = func() (Snapshot, error) {
		begun <- struct{}{}
		<-read
		return w.open()
	}
	s.setBackend(slow)
	answered := make(chan int)
	go func() {
		resp, err := http.Get("http://" + s.Addr() + "/rest/block/" + w.names["a3"].ID().String() + ".bin")
		if err != nil {
			t.Error(err)
			answered <- 0
			return
		}
		defer resp.Body.Close()
		answered <- resp.StatusCode
	}()
	<-begun
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if err := Dial(s.Addr(), Password(testUser, testPassword)).Call(ctx, "uptime", nil); err != nil {
		t.Error(err)
	}
	close(read)
	equal(t, "the stranger's answer", <-answered, http.StatusOK)
}

func headerOf(w *fakeNode, name string) Hex {
	h := w.names[name].Header()
	return h.Append(nil)
}

func (h Hex) string() string {
	text, _ := h.MarshalText()
	return string(text)
}

func TestRESTEndpointsServeJSON(t *testing.T) {
	w := newFakeNode(t)
	s := serve(t, w)
	a3 := w.names["a3"].ID().String()
	for path, says := range map[string]string{
		"headers/2/" + a3:                `"nTx":2`,
		"block/" + a3:                    `"prevout"`,
		"block/0X" + strings.ToUpper(a3): `"prevout"`,
		"block/notxdetails/" + a3:        w.paid.ID().String(),
		"tx/" + w.paid.ID().String():     a3,
		"chaininfo":                      `"blocks":5`,
		"mempool/info":                   `"size":2`,
	} {
		status, answer, header := post(t, s, "", func(r *http.Request) { r.Method, r.URL.Path = http.MethodGet, "/rest/"+path+".json" })
		if status != 200 || !strings.Contains(answer, says) || !json.Valid([]byte(answer)) || header.Get("Content-Type") != "application/json" {
			t.Errorf("%s: %d %s", path, status, answer)
		}
	}
}

func TestScanTxOutSet(t *testing.T) {
	w := newFakeNode(t)
	s := serve(t, w)
	owner := chaintest.Address(9)
	text := w.p.FormatAddress(owner)
	want, total := get[[]Coin](t, s, "getaddresscoins", text), Amount(0)
	for _, coin := range want {
		total += coin.Amount
	}
	for _, objects := range [][]any{
		{"addr(" + text + ")"},
		{"raw(" + Hex(owner[:]).string() + ")"},
		{map[string]any{"desc": "addr(" + text + ")#abcdefgh", "range": 5}, "addr(" + text + ")"},
	} {
		found := get[Scan](t, s, "scantxoutset", "start", objects)
		if !found.Success || len(found.Unspent) != len(want) || found.Unspent[0].Tx != want[0].Tx || found.Total != total {
			t.Errorf("%v: %d outputs of %v, want %d of %v", objects, len(found.Unspent), found.Total, len(want), total)
		}
	}
	for _, bad := range []any{"combo(" + text + ")", "addr(1BoatSLRHtKNngkdXEeobR76b53LETtpyT)", "raw(00)", 5} {
		if a, _ := ask(t, s, "scantxoutset", "start", []any{bad}); a.Error == nil {
			t.Errorf("%v was taken: %s", bad, a.Result)
		}
	}
	if a, _ := ask(t, s, "scantxoutset", "status"); a.Error != nil || string(a.Result) != "null" {
		t.Errorf("status %s, %v", a.Result, a.Error)
	}
}

func TestSubmitHeader(t *testing.T) {
	w := newFakeNode(t)
	s := serve(t, w)
	if a, _ := ask(t, s, "submitheader", headerOf(w, "h4")); a.Error != nil || string(a.Result) != "null" {
		t.Errorf("%s %v", a.Result, a.Error)
	}
	orphan := w.entries[w.names["a2"].ID()].Header
	orphan.Prev = chain.Hash{7}
	for _, bad := range []string{"", "00", "zz", Hex(orphan.Append(nil)).string()} {
		if a, _ := ask(t, s, "submitheader", bad); a.Error == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}
