package conformance

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	btcaddress "github.com/btcsuite/btcd/address/v2"
	"github.com/btcsuite/btcd/btcjson"
	"github.com/btcsuite/btcd/chainhash/v2"
	"github.com/btcsuite/btcd/rpcclient"
	"github.com/btcsuite/btcd/wire/v2"
)

// cairnAddress passes one of Cairn's addresses to functions that expect a Bitcoin address.
type cairnAddress struct {
	btcaddress.Address
	text string
}

func (a cairnAddress) EncodeAddress() string { return a.text }
func (a cairnAddress) String() string        { return a.text }

// call is a call of one of the client's functions, and a text that its result must contain.
type call struct {
	name string
	says string
	do   func(*rpcclient.Client) (any, error)
}

// TestRPCClientCallsEveryMethod calls the functions of btcd's rpcclient. If a function requires Bitcoin's encoding of
// transactions or blocks, which Cairn does not use, the test calls the same method with RawRequest.
func TestRPCClientCallsEveryMethod(t *testing.T) {
	s := newFixture(t)
	c, err := rpcclient.New(&rpcclient.ConnConfig{
		Host: s.RPC, User: user, Pass: password, HTTPPostMode: true, DisableTLS: true,
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Shutdown()
	answered := 0
	for _, group := range [][]call{s.chainCalls(), s.txCalls(), s.poolCalls(), s.networkCalls(), s.miningCalls(), s.rawCalls()} {
		for _, call := range group {
			answer, err := call.do(c)
			if err != nil {
				t.Errorf("%s: %v", call.name, err)
				continue
			}
			b, err := json.Marshal(answer)
			if err != nil || !strings.Contains(string(b), call.says) {
				t.Errorf("%s: %v, %q is not in %s", call.name, err, call.says, b)
			}
			answered++
			show(t, "rpcclient "+call.name, string(b))
		}
	}
	s.awaitExit()
	fmt.Printf("rpcclient: %d calls answered\n", answered)
}

func hashOf(t *testing.T, text string) *chainhash.Hash {
	t.Helper()
	h, err := chainhash.NewHashFromStr(text)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// nothing adapts a function that returns only an error.
func nothing(err error) (any, error) { return nil, err }

func (f *fixture) chainCalls() []call {
	b2 := hashOf(f.T, f.blocks[1])
	return []call{
		{"BackendVersion", "", func(c *rpcclient.Client) (any, error) {
			v, err := c.BackendVersion()
			return fmt.Sprint(v), err
		}},
		{"GetBestBlockHash", "", func(c *rpcclient.Client) (any, error) { return c.GetBestBlockHash() }},
		{"GetBlockCount", "4", func(c *rpcclient.Client) (any, error) { return c.GetBlockCount() }},
		{"GetBlockHash", "", func(c *rpcclient.Client) (any, error) { return c.GetBlockHash(2) }},
		{"GetBlockVerbose", f.paid.ID().String(), func(c *rpcclient.Client) (any, error) { return c.GetBlockVerbose(b2) }},
		{"GetBlockVerboseTx", address(1), func(c *rpcclient.Client) (any, error) { return c.GetBlockVerboseTx(b2) }},
		{"GetBlockHeader", `"Bits":545259519`, func(c *rpcclient.Client) (any, error) { return c.GetBlockHeader(b2) }},
		{"GetBlockHeaderVerbose", `"height":2`, func(c *rpcclient.Client) (any, error) { return c.GetBlockHeaderVerbose(b2) }},
		{"GetBlockChainInfo", `"blocks":4`, func(c *rpcclient.Client) (any, error) { return c.GetBlockChainInfo() }},
		{"GetBlockStats", `"avgfee":1000`, func(c *rpcclient.Client) (any, error) { return c.GetBlockStats(2, nil) }},
		{"GetBlockStats, two of them", `"txs":2`, func(c *rpcclient.Client) (any, error) {
			return c.GetBlockStats(*b2, &[]string{"txs", "ins"})
		}},
		{"GetChainTxStats", `"txcount":6`, func(c *rpcclient.Client) (any, error) { return c.GetChainTxStats() }},
		{"GetChainTxStatsNBlocks", `"window_tx_count":4`, func(c *rpcclient.Client) (any, error) { return c.GetChainTxStatsNBlocks(3) }},
		{"VerifyChain", "true", func(c *rpcclient.Client) (any, error) { return c.VerifyChain() }},
		{"VerifyChainBlocks", "true", func(c *rpcclient.Client) (any, error) { return c.VerifyChainBlocks(4, 4) }},
		{"GetHeaders", `"Bits":545259519`, func(c *rpcclient.Client) (any, error) { return c.GetHeaders([]chainhash.Hash{*b2}, nil) }},
		{"GetChainTips", "active", func(c *rpcclient.Client) (any, error) { return c.GetChainTips() }},
		{"GetDifficulty", "4.65", func(c *rpcclient.Client) (any, error) { return c.GetDifficulty() }},
		{"GetTxOutSetInfo", `"height":4`, func(c *rpcclient.Client) (any, error) { return c.GetTxOutSetInfo() }},
	}
}

func (f *fixture) txCalls() []call {
	paid := hashOf(f.T, f.paid.ID().String())
	return []call{
		{"GetRawTransactionVerbose", f.blocks[1], func(c *rpcclient.Client) (any, error) { return c.GetRawTransactionVerbose(paid) }},
		{"DecodeRawTransaction", paid.String(), func(c *rpcclient.Client) (any, error) { return c.DecodeRawTransaction(f.paid.Bytes()) }},
		{"GetTxOut", address(1), func(c *rpcclient.Client) (any, error) { return c.GetTxOut(paid, 0, true) }},
		{"GetTxOutProof", `"Transactions":2`, func(c *rpcclient.Client) (any, error) { return c.GetTxOutProof([]string{paid.String()}, nil) }},
		{"ValidateAddress", "true", func(c *rpcclient.Client) (any, error) { return c.ValidateAddress(cairnAddress{text: address(1)}) }},
	}
}

func (f *fixture) poolCalls() []call {
	economical := btcjson.EstimateModeEconomical
	return []call{
		{"GetRawMempool", "", func(c *rpcclient.Client) (any, error) { return c.GetRawMempool() }},
		{"GetRawMempoolVerbose", f.child.ID().String(), func(c *rpcclient.Client) (any, error) { return c.GetRawMempoolVerbose() }},
		{"GetMempoolEntry", `"ancestorcount":2`, func(c *rpcclient.Client) (any, error) { return c.GetMempoolEntry(f.child.ID().String()) }},
		{"GetTxSpendingPrevOut", f.child.ID().String(), func(c *rpcclient.Client) (any, error) {
			return c.GetTxSpendingPrevOut([]wire.OutPoint{{Hash: *hashOf(f.T, f.parent.ID().String())}})
		}},
		{"EstimateSmartFee", "feerate", func(c *rpcclient.Client) (any, error) { return c.EstimateSmartFee(6, &economical) }},
	}
}

func (f *fixture) networkCalls() []call {
	return []call{
		{"GetConnectionCount", "1", func(c *rpcclient.Client) (any, error) { return c.GetConnectionCount() }},
		{"GetPeerInfo", "subver", func(c *rpcclient.Client) (any, error) { return c.GetPeerInfo() }},
		{"GetNetworkInfo", "subversion", func(c *rpcclient.Client) (any, error) { return c.GetNetworkInfo() }},
		{"GetNetTotals", "totalbytesrecv", func(c *rpcclient.Client) (any, error) { return c.GetNetTotals() }},
		{"Ping", "", func(c *rpcclient.Client) (any, error) { return nothing(c.Ping()) }},
		{"AddNode add", "", func(c *rpcclient.Client) (any, error) { return nothing(c.AddNode(f.otherMultiaddr, rpcclient.ANAdd)) }},
		{"GetAddedNodeInfo", "connected", func(c *rpcclient.Client) (any, error) { return c.GetAddedNodeInfo(f.otherMultiaddr) }},
		{"GetAddedNodeInfoNoDNS", f.otherMultiaddr, func(c *rpcclient.Client) (any, error) { return c.GetAddedNodeInfoNoDNS(f.otherMultiaddr) }},
		{"GetNodeAddresses", "", func(c *rpcclient.Client) (any, error) { return c.GetNodeAddresses(nil) }},
		{"AddNode remove", "", func(c *rpcclient.Client) (any, error) {
			return nothing(c.AddNode(f.otherMultiaddr, rpcclient.ANRemove))
		}},
		{"AddNode onetry", "", func(c *rpcclient.Client) (any, error) {
			return nothing(c.AddNode(f.otherMultiaddr, rpcclient.ANOneTry))
		}},
	}
}

func (f *fixture) miningCalls() []call {
	b3 := hashOf(f.T, f.blocks[2])
	return []call{
		{"GetMiningInfo", `"blocks":4`, func(c *rpcclient.Client) (any, error) { return c.GetMiningInfo() }},
		{"GetNetworkHashPS", "", func(c *rpcclient.Client) (any, error) { return c.GetNetworkHashPS() }},
		{"GetNetworkHashPS3", "", func(c *rpcclient.Client) (any, error) { return c.GetNetworkHashPS3(2, 3) }},
		{"GetGenerate", "false", func(c *rpcclient.Client) (any, error) { return c.GetGenerate() }},
		{"GetHashesPerSec", "", func(c *rpcclient.Client) (any, error) { return c.GetHashesPerSec() }},
		{"SetGenerate", "", func(c *rpcclient.Client) (any, error) { return nothing(c.SetGenerate(false, 1)) }},
		{"GetBlockTemplate", "previousblockhash", func(c *rpcclient.Client) (any, error) {
			return c.GetBlockTemplate(&btcjson.TemplateRequest{Mode: "template", Capabilities: []string{"coinbasetxn"}})
		}},
		{"GetWork", "target", func(c *rpcclient.Client) (any, error) { return c.GetWork() }},
		{"InvalidateBlock", "", func(c *rpcclient.Client) (any, error) { return nothing(c.InvalidateBlock(b3)) }},
		{"GetBlockCount after it", "2", func(c *rpcclient.Client) (any, error) { return c.GetBlockCount() }},
		{"ReconsiderBlock", "", func(c *rpcclient.Client) (any, error) { return nothing(c.ReconsiderBlock(b3)) }},
		{"GetBlockCount after it", "4", func(c *rpcclient.Client) (any, error) { return c.GetBlockCount() }},
		{"Generate", "", func(c *rpcclient.Client) (any, error) { return c.Generate(1) }},
		{"GenerateToAddress", "", func(c *rpcclient.Client) (any, error) {
			tries := int64(1_000_000)
			return c.GenerateToAddress(1, cairnAddress{text: address(9)}, &tries)
		}},
	}
}

// rawCalls returns calls of methods for which the client has no function, or one that requires Bitcoin's encodings.
func (f *fixture) rawCalls() []call {
	ask := func(name, says string, args ...any) call {
		return call{"RawRequest " + name, says, func(c *rpcclient.Client) (any, error) {
			var list []json.RawMessage
			for _, a := range args {
				b, err := json.Marshal(a)
				if err != nil {
					return nil, err
				}
				list = append(list, b)
			}
			return c.RawRequest(name, list)
		}}
	}
	fresh := hex.EncodeToString(f.fresh.Bytes())
	return []call{
		ask("getblock", "01000000", f.blocks[1], 0),
		ask("getrawtransaction", raw(f.paid), f.paid.ID()),
		ask("testmempoolaccept", "true", []string{fresh, raw(f.orphan)}),
		ask("sendrawtransaction", f.fresh.ID().String(), fresh),
		ask("uptime", ""),
		ask("getmempoolinfo", "minrelaytxfee"),
		ask("setnetworkactive", "true", true),
		ask("waitforblockheight", "height", 5, 1000),
		ask("help", "getblock"),
		ask("stop", "stopping"),
	}
}
