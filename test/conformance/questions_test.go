package conformance

import (
	"strings"
	"testing"

	"cairn/test/testproc"
)

// question is a call, and a text that its result must contain.
type question struct {
	method string
	args   []any
	says   string
}

// questions returns calls of every method that Bitcoin Core also has. Their order takes side effects into account, and
// the last call stops the node.
func (f *fixture) questions() []question {
	q := func(method, says string, args ...any) question { return question{method, args, says} }
	b2, b4 := f.blocks[1], f.blocks[3]
	paid, parent, child := f.paid.ID().String(), f.parent.ID().String(), f.child.ID().String()
	fresh := f.fresh.ID().String()
	proof := testproc.Ask[string](f.node, "gettxoutproof", []string{paid})
	header := testproc.Ask[string](f.node, "getblockheader", b4, false)
	return []question{
		q("help", "getblockcount"),
		q("help", "verbosity", "getblock"),
		q("uptime", ""),
		q("getrpcinfo", "active_commands"),
		q("logging", "p2p"),
		q("rpc.discover", "paramStructure"),
		q("getblockchaininfo", b4),
		q("getblockcount", "4"),
		q("getbestblockhash", b4),
		q("getdifficulty", "4.6"),
		q("getblockhash", b2, 2),
		q("getblock", "01000000", b2, 0),
		q("getblock", paid, b2),
		q("getblock", address(1), b2, 2),
		q("getblockheader", "01000000", b2, false),
		q("getblockheader", b4, f.blocks[2]),
		q("getblockstats", b2, 2),
		q("getchaintips", "active"),
		q("getchaintxstats", "txcount", 2, b4),
		q("getchainstates", b4),
		q("getdeploymentinfo", b4),
		q("scantxoutset", paid, "start", []string{"addr(" + address(1) + ")"}),
		q("submitheader", "", header),
		q("preciousblock", "", b4),
		q("getmemoryinfo", "chunks_free"),
		q("getzmqnotifications", "[]"),
		q("verifychain", "true", 4, 0),
		q("getindexinfo", "txindex"),
		q("getheaders", "01000000", []string{b2}, b4),
		q("gettxoutproof", "01000000", []string{paid}, b2),
		q("verifytxoutproof", paid, proof),
		q("getrawtransaction", "01", paid),
		q("getrawtransaction", b2, paid, 1),
		q("decoderawtransaction", paid, raw(f.paid)),
		q("testmempoolaccept", "true", []string{raw(f.fresh), raw(f.orphan)}, 0.1), // btcctl requires the fee rate
		q("sendrawtransaction", fresh, raw(f.fresh)),
		q("getrawmempool", child),
		q("getrawmempool", "descendantcount", true),
		q("getmempoolentry", "ancestorcount", child),
		q("getmempoolancestors", parent, child),
		q("getmempooldescendants", child, parent),
		q("gettxspendingprevout", child, []any{map[string]any{"txid": parent, "vout": 0}}),
		q("getmempoolinfo", "minrelaytxfee"),
		q("savemempool", "filename"),
		q("gettxout", address(1), paid, 0),
		q("gettxoutsetinfo", "hash_serialized"),
		q("estimatesmartfee", "feerate", 6),
		q("validateaddress", "true", address(1)),
		q("addnode", "", f.otherMultiaddr, "add"),
		q("getaddednodeinfo", "connected", true, f.otherMultiaddr),
		q("getnodeaddresses", "", 8),
		q("getpeerinfo", "subver"),
		q("getconnectioncount", "1"),
		q("getnettotals", "totalbytesrecv"),
		q("ping", ""),
		q("getnetworkinfo", "relayfee"),
		q("addnode", "", f.otherMultiaddr, "remove"),
		q("disconnectnode", "", f.otherMultiaddr),
		q("setban", "", "192.0.2.7", "add", 3600),
		q("listbanned", "192.0.2.7"),
		q("clearbanned", ""),
		q("setnetworkactive", "false", false),
		q("setnetworkactive", "true", true),
		q("getmininginfo", "networkhashps"),
		q("getnetworkhashps", ""),
		q("getgenerate", "false"),
		q("gethashespersec", ""),
		q("setgenerate", "", false),
		q("getblocktemplate", "previousblockhash", map[string]any{"rules": []string{"segwit"}}),
		q("getwork", "target"),
		q("generate", "", 1),
		q("generatetoaddress", "", 1, address(9)),
		q("invalidateblock", "", f.blocks[2]),
		q("getbestblockhash", b2),
		q("reconsiderblock", "", f.blocks[2]),
		q("getblockcount", "6"),
		q("waitfornewblock", "height", 1),
		q("waitforblock", "height", b4, 1),
		q("waitforblockheight", "height", 5, 1000),
		q("stop", "stopping"),
	}
}

// own lists the methods that Bitcoin Core does not have.
var own = []string{
	"dismisspeer", "findids", "generatereorg", "getaddresscoins", "getaddresshistory", "getaddresssummary", "getbranch",
	"getchangedaddresses", "getconvergence", "getdeposits", "getdepths", "getevidence", "getheldtransactions", "getload",
	"getnetworkparams", "getreorgs", "getrisk", "getstatus", "getstory", "gettimeline", "listclassmates", "resumevoting", "revertstate",
	"savestate", "sethashrate",
}

// TestSuiteCoversEveryMethodSharedWithBitcoinCore checks that questions contains every method of the node that Bitcoin
// Core also has.
func TestSuiteCoversEveryMethodSharedWithBitcoinCore(t *testing.T) {
	asked := map[string]bool{
		"submitblock": true, // tested by the node's own tests, because each block can be submitted only once
		"setmocktime": true, // tested by package regtest, because only nodes started by `cairn regtest` have it
	}
	for _, name := range own {
		asked[name] = true
	}
	s := newFixture(t)
	for _, q := range s.questions() {
		asked[q.method] = true
	}
	for line := range strings.Lines(testproc.Ask[string](s.node, "help")) {
		name, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name != "" && name != "==" && !asked[name] {
			t.Errorf("no client calls %s", name)
		}
	}
	testproc.Ask[string](s.node, "stop")
	s.awaitExit()
}
