package rpc

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

func TestNodeListMethodsReturnAddedAndKnownPeers(t *testing.T) {
	w, s := serveFakeNode(t)
	get[any](t, s, "addnode", "/ip4/127.0.0.1/tcp/5", "add")
	get[any](t, s, "addnode", "/ip4/127.0.0.1/tcp/6", "add")
	all := get[[]AddedNode](t, s, "getaddednodeinfo")
	equal(t, "added", len(all), 2)
	equal(t, "first", all[0].Addresses[0].Direction, "outbound")
	equal(t, "second", all[1].Connected, false)
	equal(t, "one", get[[]AddedNode](t, s, "getaddednodeinfo", "/ip4/127.0.0.1/tcp/6")[0].Address, "/ip4/127.0.0.1/tcp/6")
	equal(t, "one, as older clients ask", get[[]AddedNode](t, s, "getaddednodeinfo", true, "/ip4/127.0.0.1/tcp/5")[0].Connected, true)
	equal(t, "names, as older clients ask", len(get[[]string](t, s, "getaddednodeinfo", false)), 2)
	wantError(t, s, NotAdded, "getaddednodeinfo", "/ip4/127.0.0.1/tcp/7")

	w.known = []KnownNode{
		{Time: 30, Multiaddr: "/ip4/192.0.2.1/tcp/9421/p2p/12D3"},
		{Time: 20, Multiaddr: "/ip6/2001:db8::1/udp/9421/quic-v1/p2p/12D4"},
		{Time: 10, Multiaddr: "/dns4/example.org/tcp/1/p2p/12D5"},
	}
	same(t, "the newest", get[[]KnownNode](t, s, "getnodeaddresses"), []KnownNode{{30, 0, "192.0.2.1", 9421, "ipv4", w.known[0].Multiaddr}})
	equal(t, "all", len(get[[]KnownNode](t, s, "getnodeaddresses", 0)), 3)
	equal(t, "IPv6", get[[]KnownNode](t, s, "getnodeaddresses", 9, "ipv6")[0].Address, "2001:db8::1")
	equal(t, "a name", get[[]KnownNode](t, s, "getnodeaddresses", 9, "dns")[0].Port, 0)
	wantError(t, s, InvalidParameter, "getnodeaddresses", -1)
	equal(t, "another network", wantError(t, s, InvalidParameter, "getnodeaddresses", 1, "i2p"), "Network not recognized: i2p")
}

func TestAdminMethodsSaveMempoolAndListIndexes(t *testing.T) {
	w, s := serveFakeNode(t)
	equal(t, "saved", get[SavedPool](t, s, "savemempool").Path, "/somewhere")
	w.saved = errors.New("disk full")
	equal(t, "not saved", wantError(t, s, Misc, "savemempool"), "disk full")

	same(t, "indexes", get[map[string]IndexState](t, s, "getindexinfo"),
		map[string]IndexState{"txindex": {true, 5}, "addressindex": {true, 5}})
	equal(t, "one", len(get[map[string]IndexState](t, s, "getindexinfo", "txindex")), 1)
	equal(t, "none", len(get[map[string]IndexState](t, s, "getindexinfo", "coinstatsindex")), 0)

	same(t, "logged", get[map[string]bool](t, s, "logging"), map[string]bool{"daemon": false, "p2p": true})
	same(t, "changed", get[map[string]bool](t, s, "logging", []string{"all"}, []string{"p2p"}), map[string]bool{"daemon": true, "p2p": false})
	equal(t, "no such part", wantError(t, s, InvalidParameter, "logging", []string{"gossip\x1b"}), `unknown logging category gossip\x1b`)
}

// getrpcinfo lists the calls in progress, including itself.
func TestGetRPCInfoListsActiveCalls(t *testing.T) {
	w, s := serveFakeNode(t)
	ended := startHeldCall(t.Context(), w, s)
	info := get[RPCInfo](t, s, "getrpcinfo")
	if len(info.Active) != 2 || info.Active[0].Method != "generatetoaddress" || info.Active[1].Method != "getrpcinfo" {
		t.Errorf("under way: %+v", info.Active)
	}
	close(w.hold)
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if info := get[RPCInfo](t, s, "getrpcinfo"); len(info.Active) != 1 {
		t.Errorf("afterwards: %+v", info.Active)
	}
}

// A side branch that was once the best chain is a valid fork. For others only the headers
// are known to be valid.
func TestFormerBestChainIsReportedAsValidFork(t *testing.T) {
	w := newFakeNode(t)
	b4 := chaintest.Check(w.p,
		chaintest.Block(w.p, w.entries[w.names["b3"].ID()].State, chaintest.Plan{Name: "b4", Pay: chaintest.Address(8)}))
	w.keep(b4, node.Complete)
	s := serve(t, w)
	statuses := func() string {
		var all []string
		for _, tip := range get[[]Tip](t, s, "getchaintips") {
			all = append(all, tip.Status)
		}
		slices.Sort(all)
		return strings.Join(all, " ")
	}
	equal(t, "never ours", statuses(), "active headers-only invalid valid-headers")
	w.left[b4.ID()] = true
	equal(t, "ours before", statuses(), "active headers-only invalid valid-fork")
	equal(t, "its block", get[Header](t, s, "getblockheader", b4.ID()).Confirmations, -1)
	equal(t, "its payment", *get[Tx](t, s, "getrawtransaction", w.rival.ID(), 1).Confirmations, -1)
}

func TestGetChainTxStats(t *testing.T) {
	w, s := serveFakeNode(t)
	all := get[ChainTxStats](t, s, "getchaintxstats")
	equal(t, "final", all.Final, w.names["a5"].ID())
	equal(t, "transactions", all.Txs, 7) // six coinbases and one payment
	equal(t, "blocks", all.Blocks, 4)
	equal(t, "of them", *all.WindowTxs, 5)
	if want := float64(*all.WindowTxs) / float64(*all.Interval); *all.Rate != want {
		t.Errorf("rate %v, want %v", *all.Rate, want)
	}
	two := get[ChainTxStats](t, s, "getchaintxstats", 2, w.names["a4"].ID())
	equal(t, "two up to a4", *two.WindowTxs, 3)
	equal(t, "up to there", two.Txs, 6)
	if none := get[ChainTxStats](t, s, "getchaintxstats", 0); none.WindowTxs != nil || none.Rate != nil {
		t.Errorf("no window has %v transactions", *none.WindowTxs)
	}
	for _, bad := range [][]any{{5}, {-1}, {1, w.names["b1"].ID()}} {
		wantError(t, s, InvalidParameter, "getchaintxstats", bad...)
	}
}

// Cached transaction counts from before a reorganisation are not used.
func TestTxCountCacheIsNotUsedAfterReorg(t *testing.T) {
	w := newFakeNode(t)
	v := must(openView(w.open))
	defer v.Close()
	counts := new(txCounts)
	equal(t, "counted", must(counts.countUpTo(t.Context(), v, 5)), 7)
	equal(t, "marks", len(counts.marks), 1) // genesis block
	counts.cacheCount(txCount{4, w.names["b3"].ID(), 99})
	counts.cacheCount(txCount{2, w.names["a2"].ID(), 3})
	equal(t, "marks", len(counts.marks), 2)
	counts.cacheCount(txCount{4, w.names["b3"].ID(), 99})
	equal(t, "counted again", must(counts.countUpTo(t.Context(), v, 5)), 7)
	gone, leave := context.WithCancel(t.Context())
	leave()
	if _, err := counts.countUpTo(gone, v, 5); err == nil {
		t.Error("went on counting for nobody")
	}
}

func TestVerifyChain(t *testing.T) {
	w, s := serveFakeNode(t)
	verify := func(params ...any) bool { t.Helper(); return get[bool](t, s, "verifychain", params...) }
	for level := range 5 {
		equal(t, "sound", verify(level, 0), true)
	}
	equal(t, "by default", verify(), true)

	a3 := w.names["a3"]
	whole := w.diffs[a3.ID()]
	bent := chain.Diff{Spent: whole.Spent, Created: slices.Clone(whole.Created)}
	bent.Created[0].Value++
	w.diffs[a3.ID()] = bent
	equal(t, "another coin was made, levels 2 and 3", [2]bool{verify(2, 0), verify(3, 0)}, [2]bool{true, false})
	equal(t, "not looked at", verify(3, 2), true)
	w.diffs[a3.ID()] = chain.Diff{Spent: whole.Spent[1:], Created: whole.Created}
	equal(t, "a coin was not spent, levels 3 and 4", [2]bool{verify(3, 0), verify(4, 0)}, [2]bool{true, false})
	delete(w.diffs, a3.ID())
	equal(t, "no diff, levels 1 and 2", [2]bool{verify(1, 0), verify(2, 0)}, [2]bool{true, false})
	w.diffs[a3.ID()] = whole

	forged := must(chain.DecodeTrusted(a3.ID(), a3.Block().Bytes()))
	forged.Block().Txs[0].Inputs[0].Sig[0] ^= 1 // simulates memory corruption
	w.bodies[a3.ID()] = forged
	equal(t, "another body under the root, levels 0 and 1", [2]bool{verify(0, 0), verify(1, 0)}, [2]bool{true, false})
	delete(w.bodies, a3.ID())
	equal(t, "no body", verify(0, 0), false)
	for _, bad := range [][]any{{5}, {-1}, {0, -1}} {
		wantError(t, s, InvalidParameter, "verifychain", bad...)
	}
}

// talk sends data over a TCP connection and reads until the server closes it.
func talk(t *testing.T, s *Server, said string) string {
	t.Helper()
	got, _ := io.ReadAll(connect(t, s, said)) // the connection may also be reset
	return string(got)
}

// A misspelt name leads to the right method, and unrelated text to none.
func TestMisspeltMethodNameGetsSuggestion(t *testing.T) {
	for slip, want := range map[string]string{
		"getblokhash": "getblockhash", "getBlockCount": "getblockcount", "getmempolinfo": "getmempoolinfo",
		"getblock ": "getblock", "hlep": "help", "x": "", "": "", "sendtoaddress": "",
		strings.Repeat("getblock", 1000): "",
	} {
		got := didYouMean(slip)
		if want == "" && got != "" || want != "" && got != ": did you mean "+want+"?" {
			t.Errorf("%.40q gives %q, want %q", slip, got, want)
		}
	}
}

// Errors of rejected requests explain how to fix the request.
func TestRequestErrorsSuggestFix(t *testing.T) {
	s := serve(t, newFakeNode(t))
	const fine = `{"method":"uptime"}`
	for what, c := range map[string]struct {
		body   string
		change func(*http.Request)
		status int
		says   string
	}{
		"no cookie": {
			fine, withoutPassword, 401,
			"those in the file .cookie of the node's data directory",
		},
		"a foreign host": {fine, func(r *http.Request) { r.Host = "evil.example" }, 403, "127.0.0.1, or start the node with --rpc-host"},
		"a foreign page": {fine, func(r *http.Request) { r.Header.Set("Origin", "https://evil.example") }, 403, "use a program"},
		"a large body":   {strings.Repeat(" ", MaxBody) + fine, unchanged, 413, "send several smaller ones"},
		"a large batch":  {"[" + strings.Repeat(fine+",", MaxBatch) + fine + "]", unchanged, 400, "send several requests"},
		"deep nesting":   {strings.Repeat("[", 100) + strings.Repeat("]", 100), unchanged, 500, "at most 32 are allowed"},
		"another verb":   {fine, func(r *http.Request) { r.Method = http.MethodPut }, 405, "only POST"},
		"another path":   {fine, func(r *http.Request) { r.URL.Path = "/rpc" }, 404, "send calls to /"},
		"a slip":         {`{"method":"getblockconut"}`, unchanged, 404, "did you mean getblockcount?"},
		"a wrong type": {
			`{"method":"getblockhash","params":["7"]}`, unchanged, 500,
			"height: JSON value of type string is not of expected type number",
		},
		"too little": {`{"method":"getblockhash"}`, unchanged, 500, "cairn rpc getblockhash 1"},
	} {
		t.Run(what, func(t *testing.T) { checkPost(t, s, c.body, c.status, c.says, c.change) })
	}
}

// Connections without a complete request are closed after a timeout. The short timeout for headers has its own server,
// because it would also end the other requests if the client were slow to send them.
func TestIncompleteRequestsTimeOut(t *testing.T) {
	hasty := serve(t, newFakeNode(t), func(c *Config) { c.HeaderTimeout = 50 * time.Millisecond })
	if got := talk(t, hasty, "POST / HTTP/1.1\r\nHost: local"); strings.Contains(got, " 200 ") {
		t.Errorf("half a header is answered with %q", got)
	}
	s := serve(t, newFakeNode(t), func(c *Config) { c.BodyTimeout = 50 * time.Millisecond })
	contains(t, "the response to half a body", talk(t, s, halfRequest), "408 Request Timeout")
	longHeader := "POST / HTTP/1.1\r\nHost: localhost\r\nX: " + strings.Repeat("x", 2*maxHeader) + "\r\n\r\n"
	contains(t, "the response to a long header", talk(t, s, longHeader), "431")
	equal(t, "others are served", get[int](t, s, "uptime"), 90)
}
