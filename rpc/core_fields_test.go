package rpc

import (
	"encoding/json"
	"strings"
	"testing"

	"cairn/chain/chaintest"
)

// coreFields are the fields that Bitcoin Core 27 documents as required, or that its typed
// clients require, with the first letter of their types: boolean, number, string, array
// or object. A dot leads into an object, and into the first element of an array.
var coreFields = map[string]string{
	"getblockchaininfo": `chain:s blocks:n headers:n bestblockhash:s difficulty:n time:n mediantime:n verificationprogress:n
		initialblockdownload:b chainwork:s size_on_disk:n pruned:b warnings:s`,
	"getblockheader": `hash:s confirmations:n height:n version:n versionHex:s merkleroot:s time:n mediantime:n nonce:n bits:s
		difficulty:n chainwork:s nTx:n previousblockhash:s nextblockhash:s`,
	"getblock": `hash:s confirmations:n size:n strippedsize:n weight:n height:n version:n versionHex:s merkleroot:s time:n mediantime:n
		nonce:n bits:s difficulty:n chainwork:s nTx:n tx.txid:s tx.hash:s tx.version:n tx.size:n tx.vsize:n tx.weight:n tx.locktime:n
		tx.hex:s tx.vin.coinbase:s tx.vin.sequence:n tx.vout.value:n tx.vout.n:n tx.vout.scriptPubKey.asm:s tx.vout.scriptPubKey.desc:s
		tx.vout.scriptPubKey.hex:s tx.vout.scriptPubKey.address:s tx.vout.scriptPubKey.type:s`,
	"getblockstats": `avgfee:n avgfeerate:n avgtxsize:n blockhash:s feerate_percentiles:a height:n ins:n maxfee:n maxfeerate:n
		maxtxsize:n medianfee:n mediantime:n mediantxsize:n minfee:n minfeerate:n mintxsize:n outs:n subsidy:n swtotal_size:n
		swtotal_weight:n swtxs:n time:n total_out:n total_size:n total_weight:n totalfee:n txs:n utxo_increase:n utxo_size_inc:n
		utxo_increase_actual:n utxo_size_inc_actual:n`,
	"getchaintips":    `height:n hash:s branchlen:n status:s`,
	"getchaintxstats": `time:n txcount:n window_final_block_hash:s window_final_block_height:n window_block_count:n`,
	"getrawtransaction": `in_active_chain:b blockhash:s confirmations:n blocktime:n time:n hex:s txid:s hash:s size:n vsize:n weight:n
		version:n locktime:n fee:n vin.txid:s vin.vout:n vin.scriptSig.asm:s vin.scriptSig.hex:s vin.sequence:n vin.prevout.generated:b
		vin.prevout.height:n vin.prevout.value:n vin.prevout.scriptPubKey.asm:s vin.prevout.scriptPubKey.hex:s vin.prevout.scriptPubKey.type:s`,
	"decoderawtransaction": `txid:s hash:s size:n vsize:n weight:n version:n locktime:n vin.txid:s vin.vout:n vin.scriptSig.hex:s
		vin.sequence:n vout.value:n vout.n:n vout.scriptPubKey.asm:s`,
	"getmempoolentry": `vsize:n weight:n time:n height:n descendantcount:n descendantsize:n ancestorcount:n ancestorsize:n wtxid:s
		fees.base:n fees.modified:n fees.ancestor:n fees.descendant:n depends:a spentby:a bip125-replaceable:b unbroadcast:b`,
	"getmempoolinfo": `loaded:b size:n bytes:n usage:n total_fee:n maxmempool:n mempoolminfee:n minrelaytxfee:n incrementalrelayfee:n
		unbroadcastcount:n fullrbf:b`,
	"gettxout": `bestblock:s confirmations:n value:n scriptPubKey.asm:s scriptPubKey.desc:s ` +
		`scriptPubKey.hex:s scriptPubKey.type:s coinbase:b`,
	"gettxoutsetinfo": `height:n bestblock:s txouts:n bogosize:n hash_serialized_3:s transactions:n disk_size:n total_amount:n`,
	"getpeerinfo": `id:n addr:s network:s services:s servicesnames:a relaytxes:b lastsend:n lastrecv:n last_transaction:n last_block:n
		bytessent:n bytesrecv:n conntime:n timeoffset:n version:n subver:s inbound:b bip152_hb_to:b bip152_hb_from:b startingheight:n
		presynced_headers:n synced_headers:n synced_blocks:n inflight:a addr_relay_enabled:b addr_processed:n addr_rate_limited:n
		permissions:a minfeefilter:n bytessent_per_msg:o bytesrecv_per_msg:o connection_type:s transport_protocol_type:s session_id:s`,
	"getnetworkinfo": `version:n subversion:s protocolversion:n localservices:s localservicesnames:a localrelay:b timeoffset:n
		connections:n connections_in:n connections_out:n networkactive:b networks:a relayfee:n incrementalfee:n localaddresses:a warnings:s`,
	"getnettotals": `totalbytesrecv:n totalbytessent:n timemillis:n uploadtarget.timeframe:n uploadtarget.target:n
		uploadtarget.target_reached:b uploadtarget.serve_historical_blocks:b uploadtarget.bytes_left_in_cycle:n
		uploadtarget.time_left_in_cycle:n`,
	"getmininginfo": `blocks:n difficulty:n networkhashps:n pooledtx:n chain:s warnings:s`,
	"getblocktemplate": `version:n rules:a vbavailable:o capabilities:a vbrequired:n previousblockhash:s transactions.data:s
		transactions.txid:s transactions.hash:s transactions.depends:a transactions.fee:n transactions.sigops:n transactions.weight:n
		coinbaseaux:o longpollid:s target:s mintime:n mutable:a noncerange:s sigoplimit:n sizelimit:n weightlimit:n curtime:n bits:s height:n`,
	"validateaddress": `isvalid:b address:s scriptPubKey:s isscript:b iswitness:b`,
	"getrpcinfo":      `active_commands.method:s active_commands.duration:n logpath:s`,
}

// The fields that typed clients of Bitcoin Core read are present and have the expected
// types.
func TestResultsHaveBitcoinCoreFields(t *testing.T) {
	w := newFakeNode(t)
	w.work = newMiningNode(t)
	s := serve(t, w)
	params := map[string][]any{
		"getblockheader": {w.names["a3"].ID()}, "getblock": {w.names["a3"].ID(), 3}, "getblockstats": {3},
		"getrawtransaction": {w.paid.ID(), 2}, "decoderawtransaction": {Hex(w.paid.Bytes()), false}, "getmempoolentry": {w.first.ID()},
		"gettxout": {w.first.ID(), 1}, "validateaddress": {w.p.FormatAddress(chaintest.Address(9))},
	}
	for method, fields := range coreFields {
		answer := get[any](t, s, method, params[method]...)
		for field := range strings.FieldsSeq(fields) {
			path, want, _ := strings.Cut(field, ":")
			if is := kindAt(answer, strings.Split(path, ".")); is != want {
				t.Errorf("%s: %s is %q, want %q", method, path, is, want)
			}
		}
	}
}

// kindAt returns the first letter of the type at a path, or "" if there is no value.
func kindAt(v any, path []string) string {
	if list, ok := v.([]any); ok && len(path) > 0 {
		if len(list) == 0 {
			return ""
		}
		return kindAt(list[0], path)
	}
	if len(path) > 0 {
		object, _ := v.(map[string]any)
		next, ok := object[path[0]]
		if !ok {
			return ""
		}
		return kindAt(next, path[1:])
	}
	switch v.(type) {
	case bool:
		return "b"
	case float64, json.Number:
		return "n"
	case string:
		return "s"
	case []any:
		return "a"
	case map[string]any:
		return "o"
	}
	return "null"
}

// Parameters have the same names as in Bitcoin Core.
func TestParameterNamesMatchBitcoinCore(t *testing.T) {
	w, s := serveFakeNode(t)
	block, paid := w.names["a3"].ID(), Hex(w.paid.Bytes())
	for _, c := range []struct {
		method string
		params map[string]any
	}{
		{"getblock", map[string]any{"blockhash": block, "verbose": false}},
		{"getblock", map[string]any{"blockhash": block, "verbosity": 3}},
		{"getrawtransaction", map[string]any{"txid": w.paid.ID(), "verbose": true}},
		{"getrawmempool", map[string]any{"mempool_sequence": true}},
		{"decoderawtransaction", map[string]any{"hexstring": paid, "iswitness": true}},
		{"sendrawtransaction", map[string]any{"hexstring": Hex(w.first.Bytes()), "maxburnamount": 0.5, "maxfeerate": 0}},
		{"addnode", map[string]any{"node": "/ip4/127.0.0.1/tcp/5", "command": "add", "v2transport": true}},
	} {
		if a, _ := askWith(t, s, c.method, c.params); a.Error != nil {
			t.Errorf("%s %v: %v", c.method, c.params, a.Error)
		}
	}
	if a, _ := askWith(t, s, "getblock", map[string]any{"blockhash": block, "verbose": true, "verbosity": 1}); a.Error == nil {
		t.Error("a parameter was given by both of its names")
	}
}

// getmempoolentry returns the height at which a transaction was received, however old it
// is.
func TestGetMempoolEntryReportsHeightAtArrival(t *testing.T) {
	w := newFakeNode(t)
	v := must(openView(w.open))
	defer v.Close()
	for h, id := range w.best {
		state := w.entries[id].State
		for _, later := range []int64{0, 1} {
			want := uint64(h)
			for want+1 < uint64(len(w.best)) && int64(w.entries[w.best[want+1]].State.Time) <= int64(state.Time)+later {
				want++
			}
			if got := must(newHeightFinder(v).heightAt(int64(state.Time) + later)); got != want {
				t.Errorf("%d s after block %d: %d, want %d", later, h, got, want)
			}
		}
	}
	if got := must(newHeightFinder(v).heightAt(0)); got != 0 {
		t.Errorf("before the genesis: %d", got)
	}
}
