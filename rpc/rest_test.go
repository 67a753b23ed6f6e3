package rpc

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// The requests of fork observers work without a password, as in Bitcoin Core.
func TestRESTEndpointsNeedNoPassword(t *testing.T) {
	w, s := serveFakeNode(t)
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
		{"headers/" + at("a2").String() + ".hex?count=1", 200, a2.text() + "\n"},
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
		answer, body := fetch(t, http.MethodGet, "http://"+s.Addr()+"/rest/"+c.path, "")
		if answer.StatusCode != c.status || c.status == 200 && body != c.answer {
			t.Errorf("%s: %d %x\nwant %d %x", c.path, answer.StatusCode, body, c.status, c.answer)
		}
	}
}

// Many requests without a password do not delay callers with one.
func TestRESTDoesNotDelayAuthenticatedCalls(t *testing.T) {
	w, s := serveFakeNode(t, func(c *Config) { c.MaxCalls = 1 })
	slow, begun, read := w.backend(), make(chan struct{}), make(chan struct{})
	slow.Open = func() (Snapshot, error) {
		begun <- struct{}{}
		<-read
		return w.open()
	}
	s.setBackend(slow)
	var stranger sync.WaitGroup
	stranger.Go(func() {
		answer, err := http.Get("http://" + s.Addr() + "/rest/block/" + w.names["a3"].ID().String() + ".bin")
		if err != nil {
			t.Error(err)
			return
		}
		defer answer.Body.Close()
		equal(t, "the stranger's answer", answer.StatusCode, http.StatusOK)
	})
	<-begun
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := dial(s).Call(ctx, "uptime", nil); err != nil {
		t.Errorf("the call waits for the stranger: %v", err)
	}
	close(read)
	stranger.Wait()
}

func headerOf(w *fakeNode, name string) Hex {
	h := w.names[name].Header()
	return h.Append(nil)
}

func TestRESTEndpointsServeJSON(t *testing.T) {
	w, s := serveFakeNode(t)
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
	w, s := serveFakeNode(t)
	owner := chaintest.Address(9)
	text := w.p.FormatAddress(owner)
	want, total := get[[]Coin](t, s, "getaddresscoins", text), Amount(0)
	for _, coin := range want {
		total += coin.Amount
	}
	for _, objects := range [][]any{
		{"addr(" + text + ")"},
		{"raw(" + Hex(owner[:]).text() + ")"},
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
	equal(t, "result", getJSON(t, s, "scantxoutset", "status"), "null")
}

func TestSubmitHeader(t *testing.T) {
	w, s := serveFakeNode(t)
	equal(t, "result", getJSON(t, s, "submitheader", headerOf(w, "h4")), "null")
	orphan := w.entries[w.names["a2"].ID()].Header
	orphan.Prev = chain.Hash{7}
	for _, bad := range []string{"", "00", "zz", Hex(orphan.Append(nil)).text()} {
		if a, _ := ask(t, s, "submitheader", bad); a.Error == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}
